internal import Contracts
internal import Curriculum03
internal import Lab
package import Raft
package import RaftLab
internal import Simulator

extension ReplicationClauses {
  // MARK: - 4.2 A command arrives

  package static let proposing: [Clause<Command>] = clauses {
    given({ $0.had.role != .leader }) {
      Clause(
        "4.2.refuses", "§8",
        "Only the leader takes commands; on any other server nothing changes."
      )
      .then(\.isRefused)
      .changesNothing()
      Clause(
        "4.2.hint", "§8",
        "A refusal names the leader that the server knows, or none where it knows none."
      )
      .then(.answer, isOneOf: \.refusals)
    }

    given({ $0.had.role == .leader }) {
      Clause("4.2.answer", "§8", "The answer names the index and the term of the new entry.")
        .ifThen { !$0.isRefused }
        .then(.answer) {
          .accepted(index: $0.had.log.lastIndex.next, term: $0.had.currentTerm)
        }
      Clause("4.2.current-term", "§5.3", "A new entry carries the leader's current term.")
        .when { $0.had.log.lastTerm != $0.had.currentTerm }
        .ifThen { $0.has.log.lastIndex == $0.had.log.lastIndex.next }
        .then(.lastTerm, is: \.had.currentTerm)
      Clause("4.2.appends", "§5.3", "A command becomes one new entry, after the leader's last.")
        .then { !$0.isRefused }
        .then(.log) {
          Log($0.had.log.entries + [LogEntry(term: $0.had.currentTerm, command: $0.got)])
        }
      Clause("4.2.nothing-else", "§5.3", "Taking a command changes the log, and nothing else.")
        .keepsLeading()
        .keepsProgress()
    }
    committing(
      "4.6.alone",
      "A server without peers is a majority: propose calls advanceCommitIndex for the new entry.")
    applying("4.7.alone-applies", "What a server without peers commits, it applies.")
  }

  // MARK: - 4.3 What a peer is missing

  /// What a new leader has, in whatever way it won.
  ///
  /// - Parameter before: what chapter 3 asks of the same call.
  static func winning<Got>(
    _ before: [Clause<Got>], when wins: @escaping Clause<Got>.Condition
  ) -> [Clause<Got>] {
    given(wins) {
      Clause(
        "4.3.keeps-log", "§5.3, Leader Append-Only",
        "A new leader leaves its log as it is: it only appends, whatever is in it."
      )
      .when { !$0.had.log.isEmpty && !$0.hasAddedItsOwn }
      .keeps(.log)
      Clause(
        "4.3.match-zero", "Figure 2, State",
        "A new leader knows of no peer what it holds: matchIndex is 0."
      )
      .when { $0.has.role == .leader }
      .then(.matchIndex) { $0.peers.reduce(into: [:]) { $0[$1] = 0 } }
      Clause(
        "4.3.starts-after-last", "Figure 2, State",
        "A new leader's nextIndex is the index after its last entry."
      )
      .when { $0.has.role == .leader }
      // A lower one is right, too: the peer's replies raise it.
      .then(.nextIndex) { turn in
        let end = turn.has.log.lastIndex.next
        return turn.has.nextIndex(for: turn.peers).mapValues {
          (1...end).contains($0) ? $0 : end
        }
      }
      Clause(
        "4.3.winning-commits-nothing", "Figure 2, State", "Winning an election commits nothing."
      )
      .then(.commitIndex, isOneOf: \.commitIndexesAtWinning)
      Clause(
        "4.3.leads-as-before", "§5.2",
        "Winning is what it was in chapter 3; notes about the peers come with it."
      )
      .then(before)
      .then(where: { !$0.hasAddedItsOwn }) { $0.keeps(.log) }
    }
  }

  package static let counting = winning(ElectionClauses.counting, when: \.wins)

  package static let sending: [Clause<Write>] = clauses {
    Clause("4.3.term-and-leader", "§5.3", "A message carries the leader's term and name.")
      .then(.messageTerm, is: \.had.currentTerm)
      .then(.leaderID, is: \.me)
    Clause(
      "4.3.previous", "§5.3",
      "A message names the entry before its first: index and term of nextIndex - 1."
    )
    .then(.prevLogIndex) { 0...max(0, $0.next.previous) }
    .then(.prevLogTerm) { $0.had.log.term(at: $0.said.prevLogIndex) ?? 0 }
    .then(where: \.bringsNext) { $0.then(.prevLogIndex, is: \.next.previous) }
    Clause(
      "4.3.sends-what-is-missing", "§5.3",
      "A message brings what the peer is missing, from nextIndex on."
    )
    .when { $0.next == $0.had.log.lastIndex }
    .then { $0.said.lastIndex >= $0.next }
    Clause(
      "4.3.batch-contiguous", "§5.3",
      "A message's entries stand one after the other, as in the leader's log."
    )
    .when { $0.next < $0.had.log.lastIndex || !$0.said.entries.isEmpty }
    .then { $0.said.lastIndex >= min($0.next, $0.had.log.lastIndex) }
    .then(.entries) {
      Log(
        Array(
          $0.had.log.suffix(from: $0.said.prevLogIndex.next).prefix($0.said.entries.count)))
    }
    Clause(
      "4.3.commit-index", "§5.3", "A message tells the peer how far the leader has committed."
    )
    .when { $0.had.commitIndex > 0 || $0.said.leaderCommit > 0 }
    // A lower one is late, and not wrong, down to the last entry that the peer is known to hold.
    .then(.leaderCommit) {
      min($0.had.commitIndex, $0.had.match(of: $0.got.peer))...$0.had.commitIndex
    }
    Clause(
      "4.3.changes-nothing", "§5.3", "Writing a message changes nothing: it may get lost."
    )
    .changesNothing()
  }
}

// MARK: - Conditions of these clauses

extension Field where Value == Term {
  fileprivate static var lastTerm: Self { Self("lastTerm", \.log.lastTerm) }
}

extension Field where Got == Write {
  static var messageTerm: Field<Got, Term> { .init(said: "term") { $0.term } }
  static var leaderID: Field<Got, ServerID> { .init(said: "leaderID") { $0.leaderID } }
  static var prevLogIndex: Field<Got, LogIndex> { .init(said: "prevLogIndex") { $0.prevLogIndex } }
  static var prevLogTerm: Field<Got, Term> { .init(said: "prevLogTerm") { $0.prevLogTerm } }
  static var entries: Field<Got, Log> { .init(said: "entries") { Log($0.entries) } }
  static var leaderCommit: Field<Got, LogIndex> { .init(said: "leaderCommit") { $0.leaderCommit } }
}

extension Turn<Command> {
  fileprivate var isRefused: Bool { if case .refused = said { true } else { false } }

  fileprivate var refusals: [Proposal] {
    let known = had.leader == nil ? [self.known.leaders[had.currentTerm]] : []
    return ([had.leader] + known).map { .refused(leader: $0) }
  }
}

extension Turn<Write> {
  /// The next entry for the peer.
  fileprivate var next: LogIndex { had.next(for: got.peer) }

  /// The message brings it, and maybe more.
  fileprivate var bringsNext: Bool {
    !said.entries.isEmpty
      && Array(had.log.suffix(from: next).prefix(said.entries.count)) == said.entries
  }
}

extension Turn {
  /// There is one entry more, which no client has sent: a new leader may begin its term with it.
  fileprivate var hasAddedItsOwn: Bool {
    guard has.log.lastIndex == had.log.lastIndex.next, has.log.lastTerm == has.currentTerm,
      let own = has.log[has.log.lastIndex], KeyValue.Operation(own.command) == nil
    else { return false }
    var rest = has.log
    rest.truncate(after: had.log.lastIndex)
    return rest == had.log
  }

  /// A server without peers commits its own entry at once.
  fileprivate var commitIndexesAtWinning: [LogIndex] {
    [had.commitIndex] + (isAlone ? [has.log.lastIndex] : [])
  }
}
