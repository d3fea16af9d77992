internal import Lab
internal import Raft
package import RaftLab
internal import Simulator

extension ReplicationClauses {
  // MARK: - 4.6 The commit rule

  package static let advancing: [Clause<Advance>] = clauses {
    tooMuch()
    tooLittle
    exactly()

    Clause(
      "4.6.nothing-else", "§5.3",
      "Committing changes commitIndex, and nothing else that is remembered."
    )
    .keepsLeading()
    .keepsProgress()
    .keeps(.log)
    applying("4.7.leader-applies", "What a leader commits, it applies.")
  }

  /// What another call than `advanceCommitIndex()` commits.
  ///
  /// - Parameter id: the rule that it commits at all.
  @ListBuilder<Clause<Got>>
  static func committing<Got>(_ id: String, _ sentence: String) -> [Clause<Got>] {
    Clause(id, "§5.3", sentence)
      .when(\.canCommit)
      .ifThen { $0.has.commitIndex == $0.had.commitIndex }
      .then(.commitIndex, is: \.committable)
    tooMuch()
    exactly()
  }

  @ListBuilder<Clause<Got>> private static func tooMuch<Got>() -> [Clause<Got>] {
    Clause("4.6.never-falls", "§5.3", "commitIndex never falls.")
      .ifThen { $0.has.commitIndex < $0.had.commitIndex }
      .then(.commitIndex, is: \.committable)
    Clause("4.6.half-is-not-enough", "§5.3", "Half of the servers are no majority.")
      .when { !$0.canCommit && $0.heldByHalf > $0.held }
      .ifThen { $0.has.commitIndex > $0.held && $0.has.commitIndex <= $0.heldByHalf }
      .keeps(.commitIndex)
    Clause(
      "4.6.current-term-only", "§5.4.2, Figure 8",
      "Only an entry of the current term is committed by counting."
    )
    .when { !$0.canCommit && $0.held > $0.had.commitIndex }
    .ifThen { $0.has.commitIndex <= $0.held }
    .keeps(.commitIndex)
  }

  private static let tooLittle: [Clause<Advance>] = clauses {
    given(\.canCommit) {
      Clause(
        "4.6.majority-is-enough", "§5.3",
        "An entry is committed once a majority holds it: not all have to."
      )
      .when { $0.canCommitAll && $0.heldByOthers == $0.held && !$0.isHeldByAll }
      .then(.commitIndex, is: \.committable)
      Clause("4.6.counts-itself", "§5.3", "The leader holds its own entries: it counts, and once.")
        .when { $0.canCommitAll && $0.heldByOthers < $0.held }
        .then(.commitIndex, is: \.committable)
      majority.when { !$0.isFirstOfTerm }.then(.commitIndex, is: \.committable)
      Clause(
        "4.6.earlier-entries-too", "§5.4.2, Figure 8",
        "With an entry, everything before it is committed."
      )
      .then(.commitIndex, is: \.committable)
    }
  }

  @ListBuilder<Clause<Got>> private static func exactly<Got>() -> [Clause<Got>] {
    Clause("4.6.majority", majority.rule.section, majority.rule.sentence)
      .when { $0.has.role == .leader }
      .then(.commitIndex, is: \.committable)
  }

  private static let majority = Clause<Advance>(
    "4.6.majority", "§5.3", "An entry is committed once more than half of all servers hold it.")

  // MARK: - 4.7 Applying

  @ListBuilder<Clause<Got>>
  static func applying<Got>(_ id: String, _ sentence: String) -> [Clause<Got>] {
    Clause(
      "4.7.only-committed", "Figure 2, All Servers",
      "Nothing is applied before it is committed, and nothing twice."
    )
    .ifThen {
      $0.has.commitIndex == $0.had.commitIndex || $0.has.lastApplied > $0.has.commitIndex
    }
    .then(.lastApplied) { min($0.had.lastApplied, $0.has.commitIndex)...$0.has.commitIndex }
    Clause(
      "4.7.everything-committed", "Figure 2, All Servers",
      "All that is committed is applied, not only the next entry."
    )
    .when { $0.has.commitIndex > $0.had.commitIndex.next }
    .ifThen { $0.has.lastApplied > $0.had.lastApplied }
    .then(.lastApplied, is: \.has.commitIndex)
    Clause(id, "Figure 2, All Servers", sentence)
      .when { $0.has.commitIndex > $0.had.commitIndex }
      .then(.lastApplied, is: \.has.commitIndex)
  }
}

// MARK: - Conditions of these clauses

extension Clause {
  /// Demands that a leader goes on leading. It may send at once.
  func keepsLeading() -> Self {
    keeps(.role).keeps(.currentTerm).keeps(.votedFor)
      .then(.electionTimer, isOneOf: { _ in [nil, .restarted, .stopped] })
      .then(.heartbeatTimer, isOneOf: { _ in [nil, .fired] })
  }

  /// Demands that the leader's knowledge of its peers stays as it was.
  func keepsProgress() -> Self { keeps(.matchIndex).keeps(.nextIndex) }
}

extension Field where Value == [ServerID: LogIndex] {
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

extension Turn {
  /// Up to where each server's log is known to agree with this leader's, the furthest first.
  private var matches: [LogIndex] {
    (peers.map { has.match(of: $0) } + [has.log.lastIndex]).sorted(by: >)
  }

  /// The last entry that a majority holds.
  fileprivate var held: LogIndex { matches[servers / 2] }

  /// The last entry that half of the servers hold, or more.
  fileprivate var heldByHalf: LogIndex { matches[(servers - 1) / 2] }

  /// The last entry that a majority would hold without this leader.
  fileprivate var heldByOthers: LogIndex { (Array(matches.dropFirst()) + [0])[servers / 2] }

  fileprivate var isHeldByAll: Bool { matches.last == held }

  /// How far this leader has to commit, and no further.
  fileprivate var committable: LogIndex {
    has.role == .leader && held > had.commitIndex && has.log.term(at: held) == has.currentTerm
      ? held : had.commitIndex
  }

  fileprivate var canCommit: Bool { committable > had.commitIndex }

  /// What is committed next is of an earlier term: an entry of this one brings it along.
  fileprivate var isFirstOfTerm: Bool {
    has.log.term(at: had.commitIndex.next) != has.currentTerm
  }

  fileprivate var canCommitAll: Bool {
    canCommit && committable == has.log.lastIndex && !isFirstOfTerm
  }
}
