internal import Grading
internal import Raft
package import RaftTesting
internal import Simulator

extension ReplicationTransitions {
  // MARK: - 4.6 The commit rule

  package static let advancingCommitIndex: [TransitionRule<AdvanceCommitCall>] = transitionRules {
    commitSafety()
    commitProgress
    exactCommitIndex()

    TransitionRule(
      "4.6.nothing-else", "§5.3",
      "Committing changes commitIndex, and nothing else that is remembered."
    )
    .remainsLeader()
    .keepsProgress()
    .keeps(.log)
    applying("4.7.leader-applies", "What a leader commits, it applies.")
  }

  /// What another call than `advanceCommitIndex()` commits.
  ///
  /// - Parameter id: the rule that it commits at all.
  @ListBuilder<TransitionRule<Got>>
  static func committing<Got>(_ id: String, _ sentence: String) -> [TransitionRule<Got>] {
    TransitionRule(id, "§5.3", sentence)
      .when(\.canCommit)
      .whenOutcome { $0.after.commitIndex == $0.before.commitIndex }
      .then(.commitIndex, is: \.expectedCommitIndex)
    commitSafety()
    exactCommitIndex()
  }

  @ListBuilder<TransitionRule<Got>> private static func commitSafety<Got>() -> [TransitionRule<Got>]
  {
    TransitionRule("4.6.never-falls", "§5.3", "commitIndex never falls.")
      .whenOutcome { $0.after.commitIndex < $0.before.commitIndex }
      .then(.commitIndex, is: \.expectedCommitIndex)
    TransitionRule("4.6.half-is-not-enough", "§5.3", "Half of the servers are no majority.")
      .when { !$0.canCommit && $0.halfIndex > $0.quorumIndex }
      .whenOutcome { $0.after.commitIndex > $0.quorumIndex && $0.after.commitIndex <= $0.halfIndex }
      .keeps(.commitIndex)
    TransitionRule(
      "4.6.current-term-only", "§5.4.2, Figure 8",
      "Only an entry of the current term is committed by counting."
    )
    .when { !$0.canCommit && $0.quorumIndex > $0.before.commitIndex }
    .whenOutcome { $0.after.commitIndex <= $0.quorumIndex }
    .keeps(.commitIndex)
  }

  private static let commitProgress: [TransitionRule<AdvanceCommitCall>] = transitionRules {
    given(\.canCommit) {
      TransitionRule(
        "4.6.majority-is-enough", "§5.3",
        "An entry is committed once a majority holds it: not all have to."
      )
      .when {
        $0.canCommitAll && $0.quorumIndexWithoutLeader == $0.quorumIndex && !$0.isOnAllServers
      }
      .then(.commitIndex, is: \.expectedCommitIndex)
      TransitionRule(
        "4.6.counts-itself", "§5.3", "The leader holds its own entries: it counts, and once."
      )
      .when { $0.canCommitAll && $0.quorumIndexWithoutLeader < $0.quorumIndex }
      .then(.commitIndex, is: \.expectedCommitIndex)
      quorumRule.when { !$0.hasUncommittedOlderEntry }.then(.commitIndex, is: \.expectedCommitIndex)
      TransitionRule(
        "4.6.earlier-entries-too", "§5.4.2, Figure 8",
        "With an entry, everything before it is committed."
      )
      .then(.commitIndex, is: \.expectedCommitIndex)
    }
  }

  @ListBuilder<TransitionRule<Got>> private static func exactCommitIndex<Got>() -> [TransitionRule<
    Got
  >] {
    TransitionRule("4.6.majority", quorumRule.rule.section, quorumRule.rule.statement)
      .when { $0.after.role == .leader }
      .then(.commitIndex, is: \.expectedCommitIndex)
  }

  private static let quorumRule = TransitionRule<AdvanceCommitCall>(
    "4.6.majority", "§5.3", "An entry is committed once more than half of all servers hold it.")

  // MARK: - 4.7 Applying entries

  @ListBuilder<TransitionRule<Got>>
  static func applying<Got>(_ id: String, _ sentence: String) -> [TransitionRule<Got>] {
    TransitionRule(
      "4.7.only-committed", "Figure 2, All Servers",
      "Nothing is applied before it is committed, and nothing twice."
    )
    .whenOutcome {
      $0.after.commitIndex == $0.before.commitIndex || $0.after.lastApplied > $0.after.commitIndex
    }
    .then(.lastApplied) { min($0.before.lastApplied, $0.after.commitIndex)...$0.after.commitIndex }
    TransitionRule(
      "4.7.everything-committed", "Figure 2, All Servers",
      "All that is committed is applied, not only the next entry."
    )
    .when { $0.after.commitIndex > $0.before.commitIndex.next }
    .whenOutcome { $0.after.lastApplied > $0.before.lastApplied }
    .then(.lastApplied, is: \.after.commitIndex)
    TransitionRule(id, "Figure 2, All Servers", sentence)
      .when { $0.after.commitIndex > $0.before.commitIndex }
      .then(.lastApplied, is: \.after.commitIndex)
  }
}

// MARK: - Conditions of these clauses

extension TransitionRule {
  /// Demands that a leader goes on leading. It may send at once.
  func remainsLeader() -> Self {
    keeps(.role).keeps(.currentTerm).keeps(.votedFor)
      .then(.electionTimer, isOneOf: { _ in [nil, .restarted, .stopped] })
      .then(.heartbeatTimer, isOneOf: { _ in [nil, .fired] })
  }

  /// Demands that the leader's knowledge of its peers stays as it was.
  func keepsProgress() -> Self { keeps(.matchIndex).keeps(.nextIndex) }
}

extension TransitionField where Value == [ServerID: LogIndex] {
  static var matchIndex: Self { Self("matchIndex") { $0.matchIndex(of: $1.peers) } }
  static var nextIndex: Self { Self("nextIndex") { $0.nextIndex(for: $1.peers) } }
}

extension ServerReport {
  func match(of peer: ServerID) -> LogIndex { matchIndex[peer] ?? 0 }
  func next(for peer: ServerID) -> LogIndex { nextIndex[peer] ?? log.lastIndex.next }

  func matchIndex(of peers: [ServerID]) -> [ServerID: LogIndex] {
    Dictionary(uniqueKeysWithValues: peers.map { ($0, match(of: $0)) })
  }

  func nextIndex(for peers: [ServerID]) -> [ServerID: LogIndex] {
    Dictionary(uniqueKeysWithValues: peers.map { ($0, next(for: $0)) })
  }
}

extension Transition {
  /// Up to where each server's log is known to agree with this leader's, the furthest first.
  private var sortedMatchIndexes: [LogIndex] {
    (peers.map { after.match(of: $0) } + [after.log.lastIndex]).sorted(by: >)
  }

  /// The last entry that a majority holds.
  fileprivate var quorumIndex: LogIndex { sortedMatchIndexes[servers / 2] }

  /// The last entry that half of the servers hold, or more.
  fileprivate var halfIndex: LogIndex { sortedMatchIndexes[(servers - 1) / 2] }

  /// The last entry that a majority would hold without this leader.
  fileprivate var quorumIndexWithoutLeader: LogIndex {
    (Array(sortedMatchIndexes.dropFirst()) + [0])[servers / 2]
  }

  fileprivate var isOnAllServers: Bool { sortedMatchIndexes.last == quorumIndex }

  /// How far this leader has to commit, and no further.
  fileprivate var expectedCommitIndex: LogIndex {
    after.role == .leader && quorumIndex > before.commitIndex
      && after.log.term(at: quorumIndex) == after.currentTerm
      ? quorumIndex : before.commitIndex
  }

  fileprivate var canCommit: Bool { expectedCommitIndex > before.commitIndex }

  /// What is committed next is of an earlier term: an entry of this one brings it along.
  fileprivate var hasUncommittedOlderEntry: Bool {
    after.log.term(at: before.commitIndex.next) != after.currentTerm
  }

  fileprivate var canCommitAll: Bool {
    canCommit && expectedCommitIndex == after.log.lastIndex && !hasUncommittedOlderEntry
  }
}
