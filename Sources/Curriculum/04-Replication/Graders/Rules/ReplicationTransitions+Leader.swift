internal import Contracts
internal import Curriculum03
internal import Grading
package import Raft
package import RaftTesting
internal import Simulator

extension ReplicationTransitions {
  // MARK: - 4.2 Accepting commands

  package static let proposing: [TransitionRule<Command>] = transitionRules {
    given({ $0.before.role != .leader }) {
      TransitionRule(
        "4.2.refuses", "§8",
        "Only the leader takes commands; on any other server nothing changes."
      )
      .then(\.isRejected)
      .changesNothing()
      TransitionRule(
        "4.2.hint", "§8",
        "A refusal names the leader that the server knows, or none where it knows none."
      )
      .then(.output, isOneOf: \.allowedRejections)
    }

    given({ $0.before.role == .leader }) {
      TransitionRule(
        "4.2.answer", "§8", "The answer names the index and the term of the new entry."
      )
      .whenOutcome { !$0.isRejected }
      .then(.output) {
        .accepted(index: $0.before.log.lastIndex.next, term: $0.before.currentTerm)
      }
      TransitionRule("4.2.current-term", "§5.3", "A new entry carries the leader's current term.")
        .when { $0.before.log.lastTerm != $0.before.currentTerm }
        .whenOutcome { $0.after.log.lastIndex == $0.before.log.lastIndex.next }
        .then(.lastTerm, is: \.before.currentTerm)
      TransitionRule(
        "4.2.appends", "§5.3", "A command becomes one new entry, after the leader's last."
      )
      .then { !$0.isRejected }
      .then(.log) {
        Log($0.before.log.entries + [LogEntry(term: $0.before.currentTerm, command: $0.call)])
      }
      TransitionRule(
        "4.2.nothing-else", "§5.3", "Taking a command changes the log, and nothing else."
      )
      .remainsLeader()
      .keepsProgress()
    }
    committing(
      "4.6.alone",
      "A server without peers is a majority: propose calls advanceCommitIndex for the new entry.")
    applying("4.7.alone-applies", "What a server without peers commits, it applies.")
  }

  // MARK: - 4.3 Sending entries

  /// What a new leader has, in whatever way it won.
  ///
  /// - Parameter before: what chapter 3 asks of the same call.
  static func becomingLeader<Got>(
    _ before: [TransitionRule<Got>], when wins: @escaping TransitionRule<Got>.Condition
  ) -> [TransitionRule<Got>] {
    given(wins) {
      TransitionRule(
        "4.3.keeps-log", "§5.3, Leader Append-Only",
        "A new leader leaves its log as it is: it only appends, whatever is in it."
      )
      .when { !$0.before.log.isEmpty && !$0.didAppendNoOp }
      .keeps(.log)
      TransitionRule(
        "4.3.match-zero", "Figure 2, State",
        "A new leader knows of no peer what it holds: matchIndex is 0."
      )
      .when { $0.after.role == .leader }
      .then(.matchIndex) { $0.peers.reduce(into: [:]) { $0[$1] = 0 } }
      TransitionRule(
        "4.3.starts-after-last", "Figure 2, State",
        "A new leader's nextIndex is the index after its last entry."
      )
      .when { $0.after.role == .leader }
      // A lower one is right, too: the peer's replies raise it.
      .then(.nextIndex) { turn in
        let end = turn.after.log.lastIndex.next
        return turn.after.nextIndex(for: turn.peers).mapValues {
          (1...end).contains($0) ? $0 : end
        }
      }
      TransitionRule(
        "4.3.winning-commits-nothing", "Figure 2, State", "Winning an election commits nothing."
      )
      .then(.commitIndex, isOneOf: \.allowedCommitIndexesAfterElection)
      TransitionRule(
        "4.3.leads-as-before", "§5.2",
        "Winning is what it was in chapter 3; notes about the peers come with it."
      )
      .then(before)
      .then(where: { !$0.didAppendNoOp }) { $0.keeps(.log) }
    }
  }

  package static let countingVotes = becomingLeader(
    ElectionTransitions.countingVotes, when: \.winsElection)

  package static let buildingRequests: [TransitionRule<EntriesCall>] = transitionRules {
    TransitionRule("4.3.term-and-leader", "§5.3", "A message carries the leader's term and name.")
      .then(.messageTerm, is: \.before.currentTerm)
      .then(.leaderID, is: \.serverID)
    TransitionRule(
      "4.3.previous", "§5.3",
      "A message names the entry before its first: index and term of nextIndex - 1."
    )
    .then(.prevLogIndex) { 0...max(0, $0.next.previous) }
    .then(.prevLogTerm) { $0.before.log.term(at: $0.output.prevLogIndex) ?? 0 }
    .then(where: \.startsAtNextIndex) { $0.then(.prevLogIndex, is: \.next.previous) }
    TransitionRule(
      "4.3.sends-what-is-missing", "§5.3",
      "A message brings what the peer is missing, from nextIndex on."
    )
    .when { $0.next == $0.before.log.lastIndex }
    .then { $0.output.lastIndex >= $0.next }
    TransitionRule(
      "4.3.batch-contiguous", "§5.3",
      "A message's entries stand one after the other, as in the leader's log."
    )
    .when { $0.next < $0.before.log.lastIndex || !$0.output.entries.isEmpty }
    .then { $0.output.lastIndex >= min($0.next, $0.before.log.lastIndex) }
    .then(.entries) {
      Log(
        Array(
          $0.before.log.suffix(from: $0.output.prevLogIndex.next).prefix($0.output.entries.count)))
    }
    TransitionRule(
      "4.3.commit-index", "§5.3", "A message tells the peer how far the leader has committed."
    )
    .when { $0.before.commitIndex > 0 || $0.output.leaderCommit > 0 }
    // A lower one is late, and not wrong, down to the last entry that the peer is known to hold.
    .then(.leaderCommit) {
      min($0.before.commitIndex, $0.before.match(of: $0.call.peer))...$0.before.commitIndex
    }
    TransitionRule(
      "4.3.changes-nothing", "§5.3", "Writing a message changes nothing: it may get lost."
    )
    .changesNothing()
  }
}

// MARK: - Conditions of these clauses

extension TransitionField where Value == Term {
  fileprivate static var lastTerm: Self { Self("lastTerm", \.log.lastTerm) }
}

extension TransitionField where Call == EntriesCall {
  static var messageTerm: TransitionField<Call, Term> { .init(output: "term") { $0.term } }
  static var leaderID: TransitionField<Call, ServerID> { .init(output: "leaderID") { $0.leaderID } }
  static var prevLogIndex: TransitionField<Call, LogIndex> {
    .init(output: "prevLogIndex") { $0.prevLogIndex }
  }
  static var prevLogTerm: TransitionField<Call, Term> {
    .init(output: "prevLogTerm") { $0.prevLogTerm }
  }
  static var entries: TransitionField<Call, Log> { .init(output: "entries") { Log($0.entries) } }
  static var leaderCommit: TransitionField<Call, LogIndex> {
    .init(output: "leaderCommit") { $0.leaderCommit }
  }
}

extension Transition<Command> {
  fileprivate var isRejected: Bool { if case .refused = output { true } else { false } }

  fileprivate var allowedRejections: [Proposal] {
    let known = before.leader == nil ? [self.history.leaders[before.currentTerm]] : []
    return ([before.leader] + known).map { .refused(leader: $0) }
  }
}

extension Transition<EntriesCall> {
  /// The next entry for the peer.
  fileprivate var next: LogIndex { before.next(for: call.peer) }

  /// The message brings it, and maybe more.
  fileprivate var startsAtNextIndex: Bool {
    !output.entries.isEmpty
      && Array(before.log.suffix(from: next).prefix(output.entries.count)) == output.entries
  }
}

extension Transition {
  /// There is one entry more, which no client has sent: a new leader may begin its term with it.
  fileprivate var didAppendNoOp: Bool {
    guard after.log.lastIndex == before.log.lastIndex.next, after.log.lastTerm == after.currentTerm,
      let own = after.log[after.log.lastIndex], KeyValue.Operation(own.command) == nil
    else { return false }
    var rest = after.log
    rest.truncate(after: before.log.lastIndex)
    return rest == before.log
  }

  /// A server without peers commits its own entry at once.
  fileprivate var allowedCommitIndexesAfterElection: [LogIndex] {
    [before.commitIndex] + (isSingleServer ? [after.log.lastIndex] : [])
  }
}
