internal import Curriculum03
internal import Grading
package import Raft
package import RaftTesting

extension ReplicationTransitions {
  // MARK: - 4.4 The consistency check

  package static let receivingEntries: [TransitionRule<AppendEntries>] = transitionRules {
    ElectionTransitions.leadingHeartbeatRules("4.4")
    acceptingLeader
    failingConsistencyCheck
    mergingEntries
    followingLeaderCommit
    ElectionTransitions.trailingHeartbeatRules("4.4")
    applyRules(
      "4.7.follower-applies",
      "A follower applies what it commits, so appendEntries calls applyCommitted.")
  }

  private static let acceptingLeader: [TransitionRule<AppendEntries>] = transitionRules {
    ElectionTransitions.staleTermRule("4.4").then(.success, is: false)
    TransitionRule(
      "4.4.steps-down", "§5.2", "A server becomes a follower when it hears from the current leader."
    )
    .when(\.isFromCurrentLeader)
    .then(.role, is: .follower)
    TransitionRule(
      "4.4.leader-hint", "§8",
      "A follower records who the current leader is, so that it can redirect clients."
    )
    .when(\.isFromCurrentLeader)
    .then(.leader, is: \.call.leaderID)
  }

  private static let failingConsistencyCheck: [TransitionRule<AppendEntries>] = transitionRules {
    given({ $0.isFromCurrentLeader && !$0.passesConsistencyCheck }) {
      TransitionRule(
        "4.4.previous-index", "Figure 2, AppendEntries RPC",
        "A follower rejects a request if it has no entry at prevLogIndex."
      )
      .when { $0.call.prevLogIndex > $0.before.log.lastIndex && !$0.call.entries.isEmpty }
      .then(.success, is: false)
      TransitionRule(
        "4.4.previous-term", "Figure 2, AppendEntries RPC",
        "A follower rejects a request if its entry at prevLogIndex has a different term."
      )
      .when { !$0.call.entries.isEmpty }
      .then(.success, is: false)
      TransitionRule(
        "4.4.heartbeats-are-checked", "Figure 2, AppendEntries RPC",
        "The consistency check also applies to requests with no entries."
      )
      .then(.success, is: false)
      TransitionRule(
        "4.4.failed-check-keeps-log", "§5.3",
        "A rejected request doesn't add entries or remove entries that might be valid."
      )
      // The entry at `prevLogIndex` conflicts with the leader's, so it may be removed right away.
      .then(.log, isOneOf: { [$0.before.log] + ($0.logBeforeMismatch.map { [$0] } ?? []) })
      TransitionRule(
        "4.4.failed-check-commits-nothing", "§5.3", "A rejected request commits nothing."
      )
      .whenOutcome { $0.after.commitIndex >= $0.before.commitIndex }
      .keeps(.commitIndex)
      TransitionRule(
        "4.4.failed-check-restarts-timer", "§5.2",
        "The leader's request restarts the election timer even if the consistency check fails."
      )
      .then(.electionTimer, is: .restarted)
    }
  }

  private static let mergingEntries: [TransitionRule<AppendEntries>] = transitionRules {
    given({ $0.isFromCurrentLeader && $0.passesConsistencyCheck }) {
      TransitionRule(
        "4.4.accepts", "§5.3", "A follower accepts a request if its log matches at prevLogIndex."
      )
      .then(.success, is: true)
      TransitionRule(
        "4.4.keeps-matching", "Figure 2, AppendEntries RPC 3",
        "An entry that's already in the log stays there, and isn't appended again."
      )
      .when { $0.conflictIndex == nil && $0.call.prevLogIndex < $0.before.log.lastIndex }
      .whenOutcome { $0.after.log.lastIndex > max($0.call.lastIndex, $0.before.log.lastIndex) }
      .then(.log, is: \.mergedLog)
      TransitionRule(
        "4.4.truncates-on-conflict-only", "Figure 2, AppendEntries RPC 3",
        "Only a conflict removes entries, because a delayed request may lack the newest entries."
      )
      .when { $0.conflictIndex == nil && $0.call.lastIndex < $0.before.log.lastIndex }
      .keeps(.log)
      TransitionRule(
        "4.4.replaces-conflict", "Figure 2, AppendEntries RPC 3",
        "If the terms at an index differ, the leader's entry replaces the follower's."
      )
      .when { $0.conflictIndex != nil }
      .whenOutcome { transition in
        guard let index = transition.conflictIndex else { return false }
        return transition.after.log.term(at: index) == transition.before.log.term(at: index)
      }
      .then(.log, is: \.mergedLog)
      TransitionRule(
        "4.4.drops-tail", "Figure 2, AppendEntries RPC 3",
        "Removing a conflicting entry also removes everything after it."
      )
      .when { $0.conflictIndex != nil }
      .whenOutcome { $0.after.log.lastIndex > $0.call.lastIndex }
      .then(.log, is: \.mergedLog)
      TransitionRule(
        "4.4.appends", "§5.3", "A follower appends the missing entries at the leader's indexes."
      )
      .then(.log, is: \.mergedLog)
    }
  }

  private static let followingLeaderCommit: [TransitionRule<AppendEntries>] = transitionRules {
    TransitionRule(
      "4.4.commit-monotonic", "chapter 4, The consistency check",
      "commitIndex never decreases. Both leaderCommit and the end of a request can be below it, "
        + "so the formula in the paper's Figure 2 needs a `max`."
    )
    .whenOutcome { $0.after.commitIndex < $0.before.commitIndex }
    .then(.commitIndex) {
      $0.isFromCurrentLeader && $0.passesConsistencyCheck
        ? $0.minCommitIndex : $0.before.commitIndex
    }
    TransitionRule(
      "4.4.commits-up-to-last-new", "Figure 2, AppendEntries RPC 5",
      "commitIndex never passes the last entry known to match the leader's log."
    )
    .when { $0.isFromCurrentLeader && $0.passesConsistencyCheck }
    .whenOutcome {
      $0.after.commitIndex > $0.maxCommitIndex && $0.after.commitIndex <= $0.call.leaderCommit
    }
    .then(.commitIndex) { $0.minCommitIndex...$0.maxCommitIndex }
    TransitionRule(
      "4.4.commits", "Figure 2, AppendEntries RPC 5",
      "A follower commits what the leader has committed, up to the entries it has received."
    )
    .when { $0.isFromCurrentLeader && $0.passesConsistencyCheck }
    .then(.commitIndex) { $0.minCommitIndex...$0.maxCommitIndex }
  }
}

// MARK: - Conditions

extension Transition<AppendEntries> {
  fileprivate var isFromCurrentLeader: Bool { call.term >= before.currentTerm }

  fileprivate var passesConsistencyCheck: Bool {
    before.log.term(at: call.prevLogIndex) == call.prevLogTerm
  }

  /// The log before `prevLogIndex`, or `nil` if the entry at that index is missing or committed.
  fileprivate var logBeforeMismatch: Log? {
    guard before.log.term(at: call.prevLogIndex) != nil, call.prevLogIndex > before.commitIndex
    else { return nil }
    var log = before.log
    log.truncate(after: call.prevLogIndex.previous)
    return log
  }

  /// The first index where the log and the request have different terms.
  fileprivate var conflictIndex: LogIndex? {
    var index = call.prevLogIndex
    for entry in call.entries {
      index = index.next
      if let term = before.log.term(at: index), term != entry.term { return index }
    }
    return nil
  }

  fileprivate var mergedLog: Log {
    var log = before.log
    if let conflictIndex { log.truncate(after: conflictIndex.previous) }
    let overlap = log.lastIndex.number - call.prevLogIndex.number
    log.append(contentsOf: call.entries.dropFirst(max(0, overlap)))
    return log
  }

  fileprivate var minCommitIndex: LogIndex {
    max(before.commitIndex, min(call.leaderCommit, call.lastIndex))
  }

  /// The highest safe commit index. It can't exceed the highest `leaderCommit` seen, or the last
  /// entry known to match this leader's log. The logs match through the end of every request
  /// accepted from this leader, and through every entry from this leader's term.
  fileprivate var maxCommitIndex: LogIndex {
    let currentTermEnd = after.log.lastTerm == call.term ? after.log.lastIndex : 0
    let matchEnd = max(call.lastIndex, history.matchedIndices[call.term] ?? 0, currentTermEnd)
    return max(minCommitIndex, min(max(call.leaderCommit, history.highestLeaderCommit), matchEnd))
  }
}
