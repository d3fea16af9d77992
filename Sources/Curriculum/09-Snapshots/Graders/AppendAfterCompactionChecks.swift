internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting

/// Step 9.4: AppendEntries requests that overlap the follower's snapshot.
extension SnapshotsChecks {
  @Checks static var appendAfterCompaction: [Check] {
    Checks.defaults(calling: "withoutCompacted(request)", section: "§7")

    overlapCheck(
      "9.4.overlap",
      "If a request overlaps the snapshot, the follower appends only the entries after it.",
      [(4, 12, 12), (1, 9, 9), (6, 9, 7), (7, 11, 11), (2, 30, 20), (3, 9, 12), (5, 9, 2)])
    overlapCheck(
      "9.4.old", "A request whose entries are all in the snapshot succeeds and changes nothing.",
      [(1, 3, 3), (4, 6, 6), (6, 6, 6), (1, 0, 0), (3, 2, 8)])
    overlapCheck(
      "9.4.keeps-rest", "A delayed request doesn't remove entries that arrived after it was sent.",
      [(1, 7, 7), (5, 6, 6), (7, 7, 7), (8, 8, 8), (5, 7, 8)])

    Check("9.4.same-sender", "The trimmed request keeps the original's term and leader.") { check in
      for (term, count) in [(8, 7), (8, 3), (11, 7), (11, 3)] as [(Term, Int)] {
        try check.withServer(State.self) { harness in
          await harness.follow(upTo: 8, applying: 6)
          await harness.takeSnapshot()
          let entries = (1...6).map(LogFixture.entry) + [LogEntry(term: term, command: "no-op")]
          let reply = await harness.deliver(
            AppendEntries(term: term, leaderID: 3, entries: Array(entries.prefix(count))))
          let (report, isHigher) = (await harness.server.report, term > LogFixture.currentTerm)
          try check.expect(
            "S1 mishandled entries 1 to \(count), which S3 sent in term \(term).",
            [
              Fact("S1 before", "follower of S2, term 9, snapshot up to 6, entries 7 to 8"),
              Fact("S3's log", "has a different entry 7"),
            ], equal: ComparedValue("success", expected: isHigher, actual: reply?.success == true),
            ComparedValue("currentTerm", expected: isHigher ? term : 9, actual: report.currentTerm),
            ComparedValue("leader", expected: isHigher ? 3 : 2, actual: report.leader) {
              $0.shortDescription
            },
            ComparedValue(
              "lastIndex", expected: isHigher && count == 7 ? 7 : 8, actual: report.log.lastIndex))
        }
      }
    }
  }

  /// Returns a check that delivers each request to a follower that has a snapshot up to 6, followed
  /// by two entries.
  private static func overlapCheck(
    _ id: String, _ statement: String, _ requests: [(first: Int, last: Int, commit: Int)]
  ) -> Check {
    Check(id, statement) { check in
      for (first, last, commit) in requests {
        try check.withServer(State.self) { harness in
          await harness.follow(upTo: 6, applying: 6)
          await harness.takeSnapshot()
          await harness.follow(upTo: 8, applying: 6)
          let reply = await harness.receiveEntries(first, through: last, applying: commit)
          let report = await harness.server.report
          let end = max(8, last)
          try check.expect(
            last < first
              ? "S1 mishandled a heartbeat with prevLogIndex \(first - 1)."
              : "S1 mishandled a request with entries \(first) to \(last).",
            [
              Fact("S1 before", "snapshot up to 6, entries 7 to 8, commitIndex 6"),
              Fact("leaderCommit", "\(commit)"), Fact("S1 after", report.snapshotDescription),
            ], equal: ComparedValue("success", expected: true, actual: reply?.success == true),
            ComparedValue("lastIndex", expected: end, actual: report.log.lastIndex.number),
            report.comparedEntries(after: 6, upTo: end),
            ComparedValue(
              "commitIndex", expected: max(6, min(commit, last)), actual: report.commitIndex.number)
          )
        }
      }
    }
  }
}
