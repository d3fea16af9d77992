internal import Grading
internal import Raft
package import RaftTesting

extension ReplicationTransitions {
  // MARK: - 4.6 The commit rule

  package static let advancingCommitIndex: [TransitionRule<AdvanceCommitCall>] = transitionRules {
    commitSafety()
    commitProgress
    exactCommitIndex()

    TransitionRule(
      "4.6.nothing-else", "§5.3",
      "Committing changes commitIndex, but not the log, role, timers, or peer progress."
    )
    .remainsLeader()
    .keepsProgress()
    .keeps(.log)
    leaderApplyRules()
  }

  /// Returns the commit rules for a handler that should call `advanceCommitIndex()`.
  ///
  /// - Parameters:
  ///   - id: The ID of the rule to report if the handler fails to advance `commitIndex`.
  ///   - isCovered: Whether `statement` is about a transition. The others get the general rules.
  @ListBuilder<TransitionRule<Call>>
  static func commitRules<Call>(
    _ id: String, _ statement: String,
    where isCovered: @escaping TransitionRule<Call>.Condition = { _ in true }
  ) -> [TransitionRule<Call>] {
    TransitionRule(id, "§5.3", statement)
      .when(\.canCommit)
      // With an older entry in the way, the handler may have made the call, and the scan stopped.
      .whenOutcome {
        isCovered($0) && $0.after.commitIndex == $0.before.commitIndex
          && !$0.hasUncommittedOlderEntry
      }
      .then(.commitIndex, is: \.expectedCommitIndex)
    (commitSafety() + exactCommitIndex()).map { (rule: TransitionRule<Call>) in
      rule.blaming("advanceCommitIndex")
    }
  }

  @ListBuilder<TransitionRule<Call>>
  private static func commitSafety<Call>() -> [TransitionRule<Call>] {
    TransitionRule("4.6.monotonic", "§5.3", "commitIndex never decreases.")
      .whenOutcome { $0.after.commitIndex < $0.before.commitIndex }
      .then(.commitIndex, is: \.expectedCommitIndex)
    TransitionRule("4.6.half-is-not-enough", "§5.3", "Exactly half of the servers isn't a quorum.")
      .when { !$0.canCommit && $0.halfClusterIndex > $0.quorumIndex }
      .whenOutcome {
        $0.after.commitIndex > $0.quorumIndex && $0.after.commitIndex <= $0.halfClusterIndex
      }
      .keeps(.commitIndex)
    TransitionRule(.currentTermOnly)
      .when { !$0.canCommit && $0.quorumIndex > $0.before.commitIndex }
      .whenOutcome { $0.after.commitIndex <= $0.quorumIndex }
      .keeps(.commitIndex)
  }

  private static let commitProgress: [TransitionRule<AdvanceCommitCall>] = transitionRules {
    given(\.canCommit) {
      TransitionRule(
        "4.6.majority-is-enough", "§5.3",
        "An entry is committed once it's on a quorum, even if other servers lack it."
      )
      .when {
        $0.canCommitAll && $0.quorumIndexWithoutLeader == $0.quorumIndex && !$0.isOnAllServers
      }
      .then(.commitIndex, is: \.expectedCommitIndex)
      TransitionRule(
        "4.6.counts-itself", "§5.3", "The leader's own copy counts toward the quorum, exactly once."
      )
      .when { $0.canCommitAll && $0.quorumIndexWithoutLeader < $0.quorumIndex }
      .then(.commitIndex, is: \.expectedCommitIndex)
      quorumRule.when { !$0.hasUncommittedOlderEntry }.then(.commitIndex, is: \.expectedCommitIndex)
      TransitionRule(
        "4.6.earlier-entries-too", "§5.4.2, Figure 8",
        "Committing an entry also commits everything before it."
      )
      .then(.commitIndex, is: \.expectedCommitIndex)
    }
  }

  @ListBuilder<TransitionRule<Call>>
  private static func exactCommitIndex<Call>() -> [TransitionRule<Call>] {
    TransitionRule(quorumRule.rule)
      .when { $0.after.role == .leader }
      .then(.commitIndex, is: \.expectedCommitIndex)
  }

  private static let quorumRule = TransitionRule<AdvanceCommitCall>(
    "4.6.majority", "§5.3", "An entry is committed once more than half of all servers have it.")

  // MARK: - 4.7 Applying entries

  static func leaderApplyRules<Call>() -> [TransitionRule<Call>] {
    applyRules("4.7.leader-applies", "A leader applies the entries that it commits.")
  }

  @ListBuilder<TransitionRule<Call>>
  static func applyRules<Call>(
    _ id: String, _ statement: String,
    where isCovered: @escaping TransitionRule<Call>.Condition = { _ in true }
  ) -> [TransitionRule<Call>] {
    TransitionRule(
      "4.7.only-committed", "Figure 2, All Servers",
      "An entry is applied only after it's committed, and only once."
    )
    .whenOutcome {
      $0.after.commitIndex == $0.before.commitIndex || $0.after.lastApplied > $0.after.commitIndex
    }
    .blaming("applyCommitted")
    .then(.lastApplied) { min($0.before.lastApplied, $0.after.commitIndex)...$0.after.commitIndex }
    .given(.commitIndex)
    TransitionRule(
      "4.7.everything-committed", "Figure 2, All Servers",
      "A server applies every committed entry, not just the next entry."
    )
    .when { $0.after.commitIndex > $0.before.commitIndex.next }
    .whenOutcome { $0.after.lastApplied > $0.before.lastApplied }
    .blaming("applyCommitted")
    .then(.lastApplied, is: \.after.commitIndex).given(.commitIndex)
    TransitionRule(id, "Figure 2, All Servers", statement)
      .when { isCovered($0) && $0.after.commitIndex > $0.before.commitIndex }
      .then(.lastApplied, is: \.after.commitIndex).given(.commitIndex)
  }
}

// MARK: - Conditions

extension TransitionRule {
  /// Requires that the server remains the leader. Firing the heartbeat timer is allowed.
  func remainsLeader() -> Self {
    keeps(.role).keeps(.currentTerm).keeps(.votedFor)
      .then(.electionTimer, isOneOf: { _ in [nil, .restarted, .stopped] })
      .then(.heartbeatTimer, isOneOf: { _ in [nil, .fired] })
  }

  func keepsProgress() -> Self { keeps(.matchIndex).keeps(.nextIndex) }
}

extension TransitionField where Value == [ServerID: LogIndex] {
  static var matchIndex: Self { Self("matchIndex") { $0.matchIndexes(for: $1.peers) } }
  static var nextIndex: Self { Self("nextIndex") { $0.nextIndexes(for: $1.peers) } }
}

extension Transition {
  /// The match index of every server, including the leader, in descending order.
  private var sortedMatchIndexes: [LogIndex] { after.sortedMatchIndexes(for: peers) }

  fileprivate var quorumIndex: LogIndex { sortedMatchIndexes.quorumValue }

  /// The highest index stored on at least half of the servers.
  fileprivate var halfClusterIndex: LogIndex { sortedMatchIndexes[(clusterSize - 1) / 2] }

  /// What `quorumIndex` would be if the leader's own copy didn't count.
  fileprivate var quorumIndexWithoutLeader: LogIndex {
    (Array(sortedMatchIndexes.dropFirst()) + [0])[clusterSize / 2]
  }

  fileprivate var isOnAllServers: Bool { sortedMatchIndexes.last == quorumIndex }

  fileprivate var expectedCommitIndex: LogIndex {
    guard after.role == .leader else { return before.commitIndex }
    let index: LogIndex = quorumIndex
    return index > before.commitIndex && after.log.term(at: index) == after.currentTerm
      ? index : before.commitIndex
  }

  fileprivate var canCommit: Bool { expectedCommitIndex > before.commitIndex }

  /// Whether the first uncommitted entry is from an earlier term, so it commits only indirectly.
  fileprivate var hasUncommittedOlderEntry: Bool {
    after.log.term(at: before.commitIndex.next) != after.currentTerm
  }

  fileprivate var canCommitAll: Bool {
    canCommit && expectedCommitIndex == after.log.lastIndex && !hasUncommittedOlderEntry
  }
}
