internal import Raft

/// Checks Raft's safety invariants as a run unfolds.
///
/// The checks are incremental: each check compares the latest change with earlier observations.
/// Call `checkChange` for every state change, `recordSave` for every write to disk, `checkOutgoing`
/// for every message, and `checkApplied` for every applied entry.
package struct InvariantChecker {
  struct Invariant {
    /// The number by which graders and tests refer to the invariant.
    let number: Int
    let name: String

    init(_ number: Int, _ name: String) {
      self.number = number
      self.name = name
    }

    static let electionSafety = Self(1, "Election Safety")
    static let leaderAppendOnly = Self(2, "Leader Append-Only")
    static let logMatching = Self(3, "Log Matching")
    static let leaderCompleteness = Self(4, "Leader Completeness")
    static let stateMachineSafety = Self(5, "State Machine Safety")
    static let monotonicTerm = Self(6, "terms never decrease")
    static let monotonicIndices = Self(6, "commitIndex and lastApplied never decrease")
    static let oneVotePerTerm = Self(7, "one vote per term")
    static let committedOnQuorum = Self(8, "committed entries are on a quorum")
    static let commitsOwnTerm = Self(8, "only the leader's own term is committed by counting")
    static let accurateMatchIndex = Self(9, "matchIndex never overestimates")
    static let durableTermAndVote = Self(10, "terms and votes are persisted before sending")
    static let durableEntries = Self(
      10, "entries are persisted before they're sent or acknowledged")
    static let acknowledgesOwnLog = Self(10, "only entries in the log are acknowledged")
    static let validVote = Self(11, "only valid votes are granted")
    static let messageMatchesSender = Self(12, "messages match their sender's state")
    static let idempotentDelivery = Self(13, "duplicate messages change nothing")
    static let appliedInOrder = Self(14, "entries are applied once, in order")
    static let recoverableDisk = Self(15, "a server can recover from its disk")
  }

  struct TermRecord {
    var leader: ServerID?
    /// The leader's log when it was last observed as leader.
    var leaderLog: Log?
    /// The vote that each server has sent in a message.
    var votes: [ServerID?]
    /// Any further votes that a buggy server has granted.
    var extraVotes: [(voter: ServerID, candidate: ServerID)] = []
    /// For each server, the last index from this term that it persisted while still in this term.
    var storedIndices: [LogIndex]
    /// For each server, the highest index that it has both persisted and acknowledged.
    var acknowledgedIndices: [LogIndex]

    init(servers: Int) {
      votes = Array(repeating: nil, count: servers)
      storedIndices = Array(repeating: 0, count: servers)
      acknowledgedIndices = storedIndices
    }

    func hasVote(from voter: ServerID, for candidate: ServerID) -> Bool {
      votes[voter.number - 1] == candidate || extraVotes.contains { $0 == (voter, candidate) }
    }
  }

  private(set) var violations: [InvariantViolation] = []
  var time = Duration.zero
  private var terms: [Term: TermRecord] = [:]
  /// The terms whose `leaderLog` is kept. Older logs aren't needed, because no server still sends
  /// messages in those terms.
  private var recentTerms: [Term] = []
  var highestSentTerms: [Term]
  package var logs: LogHistory
  var commits = CommitHistory()
  /// Each server's on-disk log, if the server manages its own persistence.
  var durableLogs: [ServerID: Log] = [:]

  /// Limits duplicate reports, since a buggy server violates the same invariant repeatedly.
  private static let maxRepeats = 5

  /// - Parameter initialMembers: The initial configuration, or nil for all servers.
  init(servers: Int, initialMembers: [ServerID]? = nil) {
    highestSentTerms = Array(repeating: 0, count: servers)
    let all = (1...servers).map { ServerID($0) }
    logs = LogHistory(servers: servers, initialMembers: initialMembers ?? all)
  }

  mutating func report(
    _ kind: Invariant, _ summary: String, _ servers: [ServerID], expected: String, actual: String
  ) {
    guard violations.count(where: { $0.name == kind.name }) < Self.maxRepeats else { return }
    violations.append(
      InvariantViolation(
        number: kind.number, name: kind.name, summary: summary, expected: expected, actual: actual,
        servers: servers, time: time))
  }

  mutating func withTerm<Result>(_ term: Term, _ body: (inout TermRecord) -> Result) -> Result {
    body(&terms[term, default: TermRecord(servers: highestSentTerms.count)])
  }

  /// Records that a term has a leader, and discards the oldest `leaderLog` if too many are kept.
  mutating func recordLeaderTerm(_ term: Term) {
    recentTerms.append(term)
    if recentTerms.count > 2 * highestSentTerms.count {
      terms[recentTerms.removeFirst()]?.leaderLog = nil
    }
  }
}

extension InvariantChecker {
  /// Checks the state that a server recovered when it started.
  ///
  /// - Parameter ownsDisk: Whether the server manages its own persistence. If so, it may send
  ///   RequestVote or entries before saving, but can't count itself toward a quorum until it saves.
  mutating func checkStart(_ id: ServerID, _ state: ServerState, ownsDisk: Bool = false) {
    if ownsDisk { durableLogs[id] = state.log }
    // A single server loses any entries that it hadn't persisted, so forget its old log.
    if ownsDisk, highestSentTerms.count == 1 { logs = LogHistory(servers: 1, initialMembers: [id]) }
    if ownsDisk, logs.members(of: id) == [id] { forgetUnsavedTerms(of: id, state) }
    let log = state.log
    // If a server has a snapshot at its first startup, treat it as committed before the run began.
    if log.baseIndex > 0, logs.log(of: id).lastIndex == 0 {
      commits.recordCommit(log.baseIndex, term: log.baseTerm, log: log)
    }
    if let snapshot = state.persistent.snapshot { logs.restore(id, from: snapshot) }
    checkStartingTerm(id, state)
    checkLog(id, state: state, mayBeAhead: ownsDisk)
    recordStored(id, state.persistent)
  }

  /// Forgets the terms that a sole voter led without persisting them or telling another server.
  private mutating func forgetUnsavedTerms(of id: ServerID, _ state: ServerState) {
    let lastKnownTerm = max(state.currentTerm, highestSentTerms[id.number - 1])
    logs.forgetEntries(of: id, after: lastKnownTerm, missingFrom: state.log)
    for (term, record) in terms where term > lastKnownTerm && record.leader == id {
      withTerm(term) { ($0.leader, $0.leaderLog) = (nil, nil) }
    }
  }

  /// Checks a state change in a running server. For a restart, use `checkStart`.
  mutating func checkChange(_ id: ServerID, from before: ServerState, to after: ServerState) {
    if let snapshot = after.persistent.snapshot, snapshot != before.persistent.snapshot {
      logs.restore(id, from: snapshot)
    }
    let change = checkLog(id, state: after)
    if after.currentTerm < before.currentTerm {
      report(
        .monotonicTerm,
        "\(id) went from term \(before.currentTerm) back to term \(after.currentTerm).", [id],
        expected: "currentTerm at least \(before.currentTerm)",
        actual: "currentTerm \(after.currentTerm)")
    }
    if before.role == .leader || after.role == .leader {
      checkLeadership(id, from: before, to: after, lastKeptIndex: change.lastCommonIndex)
    }
    checkIndices(id, from: before, to: after)
  }

  mutating func recordSave(_ id: ServerID, _ disk: PersistentState) {
    if durableLogs[id] != nil { durableLogs[id] = disk.log }
    recordStored(id, disk)
  }

  /// Reports that a server couldn't recover from the data it had synced.
  mutating func reportOpenFailure(_ id: ServerID, error: any Error) {
    report(
      .recoverableDisk, "\(id) can't restart from the data it synced to disk.", [id],
      expected: "recover() succeeds", actual: "recover() throws: \(error)")
  }
}
