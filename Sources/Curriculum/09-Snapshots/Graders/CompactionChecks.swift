internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting

/// Step 9.2: taking a snapshot as the leader, which the histories do only from step 9.6 on.
extension SnapshotsChecks {
  @Checks static var takingSnapshots: [Check] {
    Checks.defaults(call: "takeSnapshot()", section: "§7")

    Check("9.2.leader", "A leader compacts too, without advancing matchIndex or commitIndex.") {
      check in
      try check.withServer(State.self) { harness in
        let entries = Array(repeating: LogEntry(term: 1, command: "get k1"), count: 9)
        await harness.deliver(
          AppendEntries(term: 1, leaderID: 2, entries: entries, leaderCommit: 6))
        await harness.makeLeader()
        await harness.invoke(handler: "propose") { _ = $0.propose("get k1") }
        await harness.takeSnapshot()
        let report = await harness.server.report
        let history = Fact("history", "S1 applied six gets, won an election, and appended entry 10")
        try check.expect(
          "As the leader, S1 didn't take a snapshot of its applied entries.",
          [history, report.stateFact], equal: report.comparedSnapshotIndex(expected: 6))
        try check.expect(
          "Taking a snapshot advanced S1's matchIndex for S2, which hasn't replied yet.", [history],
          equal: ComparedValue("matchIndex", expected: 0, actual: report.matchIndex[2] ?? 0))
        let request = await harness.server.makeAppendEntries(for: 2)
        await harness.server.receive(
          AppendEntries.Reply(term: 2, success: true), from: 2, to: request)
        let reportAfterReply = await harness.server.report
        try check.expect(
          "S1 took a snapshot, then changed its commitIndex although only S2 had stored entry 10.",
          [history, reportAfterReply.stateFact],
          equal: ComparedValue("commitIndex", expected: 6, actual: reportAfterReply.commitIndex))
      }
    }
  }
}
