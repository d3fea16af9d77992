internal import Curriculum03
internal import Grading
package import Raft
package import RaftTesting
internal import Simulator

extension ReplicationTransitions {
  // MARK: - 4.4 The consistency check

  package static let receivingEntries: [TransitionRule<AppendEntries>] = transitionRules {
    ElectionTransitions.leadingHeartbeatRules("4.4")
    acceptingLeader
    failingConsistencyCheck
    mergingEntries
    followingLeaderCommit
    ElectionTransitions.trailingHeartbeatRules("4.4")
    applying(
      "4.7.follower-applies",
      "What a follower commits, it applies: takeEntries calls applyCommitted.")
  }

  private static let acceptingLeader: [TransitionRule<AppendEntries>] = transitionRules {
    ElectionTransitions.staleTerm("4.4").then(.success, is: false)
    TransitionRule(
      "4.4.yields", "§5.2", "A server that hears from this term's leader is its follower."
    )
    .when(\.isFromCurrentLeader)
    .then(.role, is: .follower)
    TransitionRule(
      "4.4.leader-hint", "§8",
      "The sender of this term's entries is the leader: a follower notes its name, for clients."
    )
    .when(\.isFromCurrentLeader)
    .then(.leader, is: \.call.leaderID)
  }

  /// The entry before the message's own is not the leader's.
  private static let failingConsistencyCheck: [TransitionRule<AppendEntries>] = transitionRules {
    given({ $0.isFromCurrentLeader && !$0.passesConsistencyCheck }) {
      TransitionRule(
        "4.4.previous-index", "Figure 2, AppendEntries RPC",
        "Entries are refused where the one before them is missing."
      )
      .when { $0.call.prevLogIndex > $0.before.log.lastIndex && !$0.call.entries.isEmpty }
      .then(.success, is: false)
      TransitionRule(
        "4.4.previous-term", "Figure 2, AppendEntries RPC",
        "Entries are refused where the one before them is of another term."
      )
      .when { !$0.call.entries.isEmpty }
      .then(.success, is: false)
      TransitionRule(
        "4.4.heartbeats-are-checked", "Figure 2, AppendEntries RPC",
        "A message without entries is checked like any other."
      )
      .then(.success, is: false)
      TransitionRule(
        "4.4.failed-check-keeps-log", "§5.3",
        "A message that is refused adds no entry, and takes no good one."
      )
      // The entry there is not the leader's, and may go as soon as that is known.
      .then(.log, isOneOf: { [$0.before.log] + ($0.logBeforeMismatch.map { [$0] } ?? []) })
      TransitionRule(
        "4.4.failed-check-commits-nothing", "§5.3", "A message that is refused commits nothing."
      )
      .whenOutcome { $0.after.commitIndex >= $0.before.commitIndex }
      .keeps(.commitIndex)
      TransitionRule(
        "4.4.failed-check-restarts-timer", "§5.2",
        "A message that fails the check still comes from the leader: it restarts the timer."
      )
      .then(.electionTimer, is: .restarted)
    }
  }

  private static let mergingEntries: [TransitionRule<AppendEntries>] = transitionRules {
    given({ $0.isFromCurrentLeader && $0.passesConsistencyCheck }) {
      TransitionRule(
        "4.4.accepts", "§5.3",
        "A message is accepted where the entry before its own is the leader's."
      )
      .then(.success, is: true)
      TransitionRule(
        "4.4.keeps-matching", "Figure 2, AppendEntries RPC 3",
        "An entry that is there already is left where it is, and not added again."
      )
      .when { $0.conflictIndex == nil && $0.call.prevLogIndex < $0.before.log.lastIndex }
      .whenOutcome { $0.after.log.lastIndex > max($0.call.lastIndex, $0.before.log.lastIndex) }
      .then(.log, is: \.mergedLog)
      TransitionRule(
        "4.4.truncates-on-conflict-only", "Figure 2, AppendEntries RPC 3",
        "Only a conflict removes entries: a message may be old, and the rest of the log newer."
      )
      .when { $0.conflictIndex == nil && $0.call.lastIndex < $0.before.log.lastIndex }
      .keeps(.log)
      TransitionRule(
        "4.4.replaces-conflict", "Figure 2, AppendEntries RPC 3",
        "Where the terms differ, the leader's entry takes the place."
      )
      .when { $0.conflictIndex != nil }
      .whenOutcome { turn in
        turn.conflictIndex.map { turn.after.log.term(at: $0) == turn.before.log.term(at: $0) }
          ?? false
      }
      .then(.log, is: \.mergedLog)
      TransitionRule(
        "4.4.drops-tail", "Figure 2, AppendEntries RPC 3",
        "What follows a conflicting entry goes with it."
      )
      .when { $0.conflictIndex != nil }
      .whenOutcome { $0.after.log.lastIndex > $0.call.lastIndex }
      .then(.log, is: \.mergedLog)
      TransitionRule(
        "4.4.appends", "§5.3",
        "Entries that are missing are appended, in order, at their indices."
      )
      .then(.log, is: \.mergedLog)
    }
  }

  private static let followingLeaderCommit: [TransitionRule<AppendEntries>] = transitionRules {
    TransitionRule(
      "4.4.commit-never-falls", "Figure 2, AppendEntries RPC 5",
      "commitIndex never falls: an old message takes nothing back."
    )
    .whenOutcome { $0.after.commitIndex < $0.before.commitIndex }
    .then(.commitIndex) {
      $0.isFromCurrentLeader && $0.passesConsistencyCheck
        ? $0.minCommitIndex : $0.before.commitIndex
    }
    TransitionRule(
      "4.4.commits-up-to-last-new", "Figure 2, AppendEntries RPC 5",
      "commitIndex goes no further than the last entry that is known to be the leader's."
    )
    .when { $0.isFromCurrentLeader && $0.passesConsistencyCheck }
    .whenOutcome {
      $0.after.commitIndex > $0.maxCommitIndex && $0.after.commitIndex <= $0.call.leaderCommit
    }
    .then(.commitIndex) { $0.minCommitIndex...$0.maxCommitIndex }
    TransitionRule(
      "4.4.commits", "Figure 2, AppendEntries RPC 5",
      "A follower commits what the leader has committed, as far as it holds it."
    )
    .when { $0.isFromCurrentLeader && $0.passesConsistencyCheck }
    .then(.commitIndex) { $0.minCommitIndex...$0.maxCommitIndex }
  }
}

// MARK: - Conditions of these clauses

extension Transition<AppendEntries> {
  /// The message is not of an earlier term's leader.
  fileprivate var isFromCurrentLeader: Bool { call.term >= before.currentTerm }

  /// The entry before the message's own is the leader's.
  fileprivate var passesConsistencyCheck: Bool {
    before.log.term(at: call.prevLogIndex) == call.prevLogTerm
  }

  /// The log up to the entry that is not the leader's; nil where there is none, or it is committed.
  fileprivate var logBeforeMismatch: Log? {
    guard before.log.term(at: call.prevLogIndex) != nil, call.prevLogIndex > before.commitIndex
    else {
      return nil
    }
    var rest = before.log
    rest.truncate(after: call.prevLogIndex.previous)
    return rest
  }

  /// The first index at which the log has an entry of another term than the message.
  fileprivate var conflictIndex: LogIndex? {
    var index = call.prevLogIndex
    for entry in call.entries {
      index = index.next
      if let term = before.log.term(at: index), term != entry.term { return index }
    }
    return nil
  }

  /// The log as it must be after this message.
  fileprivate var mergedLog: Log {
    var log = before.log
    if let conflictIndex { log.truncate(after: conflictIndex.previous) }
    let known = log.lastIndex.number - call.prevLogIndex.number
    log.append(contentsOf: call.entries.dropFirst(max(0, known)))
    return log
  }

  fileprivate var minCommitIndex: LogIndex {
    max(before.commitIndex, min(call.leaderCommit, call.lastIndex))
  }

  /// How far the log may be committed: as far as any leader has said, and as the log is known to be
  /// this leader's. What agreed with an earlier message of this leader still agrees, and so does
  /// all that stands before an entry of this term.
  fileprivate var maxCommitIndex: LogIndex {
    let own = after.log.lastTerm == call.term ? after.log.lastIndex : 0
    let agreed = max(call.lastIndex, history.matchedIndices[call.term] ?? 0, own)
    return max(minCommitIndex, min(max(call.leaderCommit, history.highestLeaderCommit), agreed))
  }
}
