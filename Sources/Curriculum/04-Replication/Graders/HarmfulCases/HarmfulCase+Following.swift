internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting

/// Step 4.4: a follower whose log isn't what it tells the leader, or what it applies.
extension HarmfulCase {
  static var following: [Self] {
    [
      delayedRequest(AppendEntries(term: 1, leaderID: 2, entries: entries([1]))),
      delayedRequest(AppendEntries(term: 1, leaderID: 2, prevLogIndex: 1, prevLogTerm: 1)),
      failedCheck("4.4.previous-index", log: []), failedCheck("4.4.previous-term", log: [1]),
      missingEntry("4.4.appends", log: []), missingEntry("4.4.replaces-conflict", log: [1]),
      uncheckedHeartbeat, unprovenCommit,
    ]
  }

  private static func delayedRequest(_ delayed: AppendEntries) -> Self {
    Self(
      ruleID: "4.4.truncates-on-conflict-only",
      summary: "S1 removed committed entry 2 when a delayed request arrived. If S2 crashes now, "
        + "the next leader lacks that entry and overwrites it.",
      facts: [
        Fact("history", "S2 leads term 1, and committed entry 2 once S1 had it"),
        Fact("logs", "S1 [1 1], S2 [1 1], S3 []"), Fact("received", delayed.shortDescription),
      ], term: 1, log: []
    ) { harness in
      await harness.deliver(AppendEntries(term: 1, leaderID: 2, entries: entries([1, 1])))
      guard await harness.log.lastIndex == 2 else { return nil }
      await harness.deliver(delayed)
      let log: Log = await harness.log
      return log.lastIndex < 2 ? ("log [1 1]", "log \(log.shortDescription)") : nil
    }
  }

  private static func failedCheck(_ ruleID: String, log: [Term]) -> Self {
    let request = AppendEntries(
      term: 3, leaderID: 2, prevLogIndex: 1, prevLogTerm: 2, entries: entries([3]))
    return Self(
      ruleID: ruleID,
      summary: "S1 replied with success, although it lacks S2's entry 1. S2 now commits that "
        + "entry with no second copy, so one crash can lose it.",
      facts: [
        Fact("logs", "S1 \(Log(entries(log)).shortDescription), S2 [2 3], S3 []"),
        Fact("received", request.shortDescription),
      ], term: 1, log: log
    ) { harness in
      await harness.deliver(request)?.success == true ? ("success false", "success true") : nil
    }
  }

  private static func missingEntry(_ ruleID: String, log: [Term]) -> Self {
    let request = AppendEntries(term: 2, leaderID: 2, entries: entries([2]))
    return Self(
      ruleID: ruleID,
      summary: "S1 replied with success, but didn't store S2's entry 1. S2 now commits that "
        + "entry with no second copy, so one crash can lose it.",
      facts: [
        Fact("logs", "S1 \(Log(entries(log)).shortDescription), S2 [2], S3 []"),
        Fact("received", request.shortDescription),
      ], term: 1, log: log
    ) { harness in
      let isAccepted: Bool = await harness.deliver(request)?.success == true
      let log: Log = await harness.log
      return isAccepted && log.term(at: 1) != 2 ? ("log [2]", "log \(log.shortDescription)") : nil
    }
  }

  private static var uncheckedHeartbeat: Self {
    let request = AppendEntries(
      term: 3, leaderID: 2, prevLogIndex: 1, prevLogTerm: 2, leaderCommit: 1)
    return Self(
      ruleID: "4.4.heartbeats-are-checked",
      summary: "S1 accepted a heartbeat, although its entry 1 isn't the committed one. It applies "
        + "the wrong command, so its store loses a committed write.",
      facts: [
        Fact("logs", "S1 [1], S2 [2], S3 [2]"), Fact("received", request.shortDescription),
      ], term: 1, log: [1]
    ) { harness in
      let isAccepted: Bool = await harness.deliver(request)?.success == true
      let commitIndex: LogIndex = await harness.server.report.commitIndex
      return isAccepted && commitIndex == 1 ? ("success false", "success true") : nil
    }
  }

  private static var unprovenCommit: Self {
    let request = AppendEntries(
      term: 2, leaderID: 2, prevLogIndex: 0, prevLogTerm: 0, entries: entries([1]), leaderCommit: 2)
    return Self(
      ruleID: "4.4.commits-up-to-last-new",
      summary: "S1 committed its own entry 2, but the leader's is different. It applies the wrong "
        + "command, so its store loses a committed write.",
      facts: [
        Fact("logs", "S1 [1 1], S2 [1 2], S3 [1 2]"), Fact("received", request.shortDescription),
      ], term: 1, log: [1, 1]
    ) { harness in
      await harness.deliver(request)
      let report: ServerReport = await harness.server.report
      return report.commitIndex == 2 && report.log.lastIndex == 2
        ? ("commitIndex 1", "commitIndex 2") : nil
    }
  }
}
