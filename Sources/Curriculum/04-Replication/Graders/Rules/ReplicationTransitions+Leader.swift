internal import Contracts
internal import Curriculum03
internal import Grading
package import Raft
package import RaftTesting

extension ReplicationTransitions {
  // MARK: - 4.2 Accepting commands

  package static let proposing: [TransitionRule<Command>] = transitionRules {
    given({ $0.before.role != .leader }) {
      TransitionRule(
        "4.2.leader-only", "§8",
        "Only the leader accepts commands. Any other server rejects them and changes nothing."
      )
      .then(expecting: "rejected", \.isRejected)
      .changesNothing()
      TransitionRule(
        "4.2.hint", "§8",
        "A rejection names the current leader, or has a nil hint if the leader is unknown."
      )
      .then(.output, isOneOf: \.allowedRejections)
    }

    given({ $0.before.role == .leader }) {
      TransitionRule(
        "4.2.index-and-term", "§8", "An accepted proposal returns the new entry's index and term."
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
        "4.2.appends", "§5.3", "The leader appends each command to its log as one new entry."
      )
      .then(expecting: "accepted") { !$0.isRejected }
      .then(.log) {
        Log($0.before.log.entries + [LogEntry(term: $0.before.currentTerm, command: $0.call)])
      }
      TransitionRule("4.2.nothing-else", "§5.3", "Accepting a command changes only the log.")
        .remainsLeader()
        .keepsProgress()
    }
    commitRules(
      "4.6.single-server",
      "A single server is a quorum, so propose calls advanceCommitIndex for the new entry.",
      where: \.isSingleServer)
    applyRules(
      "4.7.single-server", "A server with no peers applies the entries that it commits.",
      where: \.isSingleServer)
  }

  // MARK: - 4.3 Sending entries

  /// Returns the rules for a new leader's state, with or without peers.
  ///
  /// - Parameter electionRules: Chapter 3's rules for the same call.
  static func becomingLeader<Call>(
    _ electionRules: [TransitionRule<Call>], when wins: @escaping TransitionRule<Call>.Condition
  ) -> [TransitionRule<Call>] {
    given(wins) {
      TransitionRule(
        "4.3.keeps-log", "§5.3, Leader Append-Only",
        "A leader never removes or changes entries in its own log. It only appends."
      )
      .when { !$0.before.log.isEmpty && !$0.didAppendNoOp }
      .keeps(.log)
      TransitionRule(
        "4.3.match-zero", "Figure 2, State",
        "A new leader knows nothing about its peers' logs, so every matchIndex is 0."
      )
      .when { $0.after.role == .leader }
      .then(.matchIndex) { $0.peers.reduce(into: [:]) { $0[$1] = 0 } }
      TransitionRule(
        "4.3.starts-after-last", "Figure 2, State",
        "A new leader's nextIndex is the index after its last entry."
      )
      .when { $0.after.role == .leader }
      // A lower `nextIndex` is also correct, because the peer's replies will raise it.
      .then(.nextIndex) { transition in
        let end = transition.after.log.lastIndex.next
        return transition.after.nextIndexes(for: transition.peers).mapValues {
          (1...end).contains($0) ? $0 : end
        }
      }
      TransitionRule(
        "4.3.winning-commits-nothing", "Figure 2, State", "Winning an election commits nothing."
      )
      .then(.commitIndex, isOneOf: \.allowedCommitIndexesAfterElection)
      TransitionRule(
        "4.3.becomes-leader", "§5.2",
        "Winning an election works as in chapter 3, and also resets the peers' progress."
      )
      .then(electionRules)
      .stating("A new leader may append one no-op, but otherwise leaves its log alone.")
      .then(where: { !$0.didAppendNoOp }) { $0.keeps(.log) }
    }
  }

  package static let countingVotes = becomingLeader(
    ElectionTransitions.countingVotes, when: \.winsElection)

  package static let buildingRequests: [TransitionRule<EntriesCall>] = transitionRules {
    TransitionRule("4.3.term-and-leader", "§5.3", "A request carries the leader's term and ID.")
      .then(.messageTerm, is: \.before.currentTerm)
      .then(.leaderID, is: \.serverID)
    TransitionRule(
      "4.3.previous", "§5.3",
      "prevLogIndex and prevLogTerm describe the entry just before nextIndex."
    )
    .then(.prevLogIndex) { 0...max(0, $0.peerNextIndex.previous) }
    .then(where: \.startsAtNextIndex) { $0.then(.prevLogIndex, is: \.peerNextIndex.previous) }
    .then(.prevLogTerm) { $0.before.log.term(at: $0.output.prevLogIndex) ?? 0 }
    .given(.prevLogIndex)
    TransitionRule(
      "4.3.sends-what-is-missing", "§5.3",
      "A request carries the entries that the peer is missing, starting at nextIndex."
    )
    .when { $0.peerNextIndex == $0.before.log.lastIndex }
    .then(expecting: "a request with the entry at nextIndex") {
      $0.output.lastIndex >= $0.peerNextIndex
    }
    TransitionRule(
      "4.3.batch-contiguous", "§5.3",
      "A request's entries are a contiguous slice of the leader's log."
    )
    .when { $0.peerNextIndex < $0.before.log.lastIndex || !$0.output.entries.isEmpty }
    .then(expecting: "a request that reaches the entry at nextIndex") {
      $0.output.lastIndex >= min($0.peerNextIndex, $0.before.log.lastIndex)
    }
    .then(.entries) {
      let suffix = $0.before.log.suffix(from: $0.output.prevLogIndex.next)
      return Log(Array(suffix.prefix($0.output.entries.count)))
    }
    .given(.prevLogIndex)
    TransitionRule(
      "4.3.commit-index", "§5.3", "A request carries the leader's commit index."
    )
    .when { $0.before.commitIndex > 0 || $0.output.leaderCommit > 0 }
    // A lower `leaderCommit` is safe, so allow any value down to the peer's `matchIndex`.
    .then(.leaderCommit) {
      min($0.before.commitIndex, $0.before.matchIndex(peer: $0.call.peer))...$0.before.commitIndex
    }
    TransitionRule(
      "4.3.changes-nothing", "§5.3", "Building a request changes nothing, since the RPC may fail."
    )
    .changesNothing()
  }
}

// MARK: - Conditions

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

  fileprivate var allowedRejections: [ProposalResult] {
    let actualLeader = before.leader == nil ? [history.leaders[before.currentTerm]] : []
    return ([before.leader] + actualLeader).map { .refused(leader: $0) }
  }
}

extension Transition<EntriesCall> {
  fileprivate var peerNextIndex: LogIndex { before.nextIndex(peer: call.peer) }

  fileprivate var startsAtNextIndex: Bool {
    !output.entries.isEmpty
      && Array(before.log.suffix(from: peerNextIndex).prefix(output.entries.count))
        == output.entries
  }
}

extension Transition {
  /// Whether the server appended exactly one entry that isn't a client operation.
  fileprivate var didAppendNoOp: Bool {
    guard after.log.lastIndex == before.log.lastIndex.next, after.log.lastTerm == after.currentTerm,
      let entry = after.log[after.log.lastIndex], KeyValue.Operation(entry.command) == nil
    else { return false }
    var log = after.log
    log.truncate(after: before.log.lastIndex)
    return log == before.log
  }

  /// A server with no peers may commit its no-op immediately.
  fileprivate var allowedCommitIndexesAfterElection: [LogIndex] {
    [before.commitIndex] + (isSingleServer ? [after.log.lastIndex] : [])
  }
}
