internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting

/// Step 4.6: the paper's Figure 8, on three servers.
extension HarmfulCase {
  static var committing: [Self] {
    [
      Self(
        ruleID: "4.6.current-term-only",
        summary: "S1 committed entry 1, from term 1, while leading term 3. If S1 crashes now, S2 "
          + "votes for S3, whose log ends in a higher term, and S3 overwrites that entry.",
        facts: [
          Fact("history", "S1 led term 1 and S3 led term 2, but neither sent its entry"),
          Fact("then", "S1 won term 3, and S2 acknowledged entry 1"),
          Fact("entry 1", "from term 1 on S1 and S2, but from term 2 on S3"),
        ], term: 2, log: [1]
      ) { harness in
        await harness.makeLeader()
        await harness.acknowledge(exactly: 1, from: 2)
        await harness.invoke(handler: "advanceCommitIndex") { $0.advanceCommitIndex() }
        return await harness.server.report.commitIndex == 1
          ? ("commitIndex 0", "commitIndex 1") : nil
      }
    ]
  }
}
