internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 9.4: messages that begin before the log does.
extension SnapshotsChecks {
  @Checks static var appendAfterCompaction: [Check] {
    Checks.defaults(calling: "withoutCompacted(request)", section: "§7")

    overlapCheck(
      "9.4.overlap", "Of a message that begins too early, only the new entries count.",
      [(4, 12, 12), (1, 9, 9), (6, 9, 7), (7, 11, 11), (2, 30, 20), (3, 9, 12), (5, 9, 2)])
    overlapCheck(
      "9.4.old", "A message of old entries alone is right, and changes nothing.",
      [(1, 3, 3), (4, 6, 6), (6, 6, 6), (1, 0, 0), (3, 2, 8)])
    overlapCheck(
      "9.4.keeps-rest", "A late message does not remove what has come since.",
      [(1, 7, 7), (5, 6, 6), (7, 7, 7), (8, 8, 8), (5, 7, 8)])

    Check("9.4.same-sender", "The shorter message is of the same term, and of the same leader.") {
      runs in
      for (term, count) in [(8, 7), (8, 3), (11, 7), (11, 3)] as [(Term, Int)] {
        try runs.withServer(State.self) { scene in
          await scene.follow(upTo: 8, applying: 6)
          await scene.takeSnapshot()
          let entries = (1...6).map(LogFixture.entry) + [LogEntry(term: term, command: "no-op")]
          let reply = await scene.deliver(
            AppendEntries(term: term, leaderID: 3, entries: Array(entries.prefix(count))))
          let (report, isLater) = (await scene.server.report, term > LogFixture.currentTerm)
          func told(_ success: Bool, _ term: Term, _ leader: ServerID?, _ end: LogIndex) -> String {
            "success \(success), term \(term), leader \(leader.shortDescription), entries up to \(end)"
          }
          let has = told(
            reply?.success == true, report.currentTerm, report.leader, report.log.lastIndex)
          let right = isLater ? told(true, term, 3, count == 7 ? 7 : 8) : told(false, 9, 2, 8)
          try runs.expect(
            has == right,
            "S1 followed S2 in term 9, with a snapshot up to 6 and two entries. Then S3, which has "
              + "another entry 7, sent the entries 1 to \(count) in term \(term).",
            [Fact("S1 has", has)], reference: right)
        }
      }
    }
  }

  /// S1 has a snapshot up to 6, and two entries after it. Then an older message comes: from its
  /// first entry to its last, and up to where the leader had committed.
  private static func overlapCheck(
    _ id: String, _ sentence: String, _ messages: [(first: Int, last: Int, commit: Int)]
  ) -> Check {
    Check(id, sentence) { runs in
      for (first, last, commit) in messages {
        try runs.withServer(State.self) { scene in
          await scene.follow(upTo: 6, applying: 6)
          await scene.takeSnapshot()
          await scene.follow(upTo: 8, applying: 6)
          let reply = await scene.receiveEntries(first, through: last, applying: commit)
          let report = await scene.server.report
          let end = max(8, last)
          let committed = max(6, min(commit, last))
          try runs.expect(
            reply?.success == true && report.log.lastIndex.number == end
              && report.firstMismatch(after: 6, upTo: end) == nil
              && report.commitIndex.number == committed,
            "S1 had a snapshot up to 6, and the entries 7 and 8. Then its leader sent "
              + (last < first
                ? "no entries, after index \(first - 1)." : "it \(first) to \(last)."),
            [
              Fact("it said", reply.map { "success \($0.success)" } ?? "nothing"),
              Fact("S1 has", report.snapshotDescription),
            ], reference: "success, entries 7 to \(end), committed to \(committed)")
        }
      }
    }
  }
}
