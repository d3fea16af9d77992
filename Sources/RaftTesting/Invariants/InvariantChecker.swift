internal import Contracts
internal import Raft

/// The invariants whose breach no correct cluster can show, checked as things happen.
///
/// Each looks at what a step has changed and at a history of what was before, never at whole
/// states. `changed` sees every difference between two reports, `saved` every disk, `leaving` every
/// message with its sender's disk, and `applied` every commit that was read. What concerns
/// elections stands in Invariants+Elections, what concerns logs in Invariants+Logs, what concerns
/// commits in Invariants+Commits, and what concerns messages in Invariants+Messages.
struct InvariantChecker {
  enum Kind {
    case electionSafety, leaderAppendOnly, logMatching, leaderCompleteness, stateMachineSafety
    case monotonicTerm, monotonicIndices, oneVotePerTerm, committedOnQuorum, accurateMatchIndex
    case durableTermAndVote, durableEntries, recoverableDisk
    case validVote, messageMatchesSender, idempotentDelivery, appliedInOrder

    /// The numbers are those of the list that the graders share.
    var number: Int {
      switch self {
      case .electionSafety: 1
      case .leaderAppendOnly: 2
      case .logMatching: 3
      case .leaderCompleteness: 4
      case .stateMachineSafety: 5
      case .monotonicTerm, .monotonicIndices: 6
      case .oneVotePerTerm: 7
      case .committedOnQuorum: 8
      case .accurateMatchIndex: 9
      case .durableTermAndVote, .durableEntries: 10
      case .validVote: 11
      case .messageMatchesSender: 12
      case .idempotentDelivery: 13
      case .appliedInOrder: 14
      case .recoverableDisk: 15
      }
    }

    var name: String {
      switch self {
      case .electionSafety: "Election Safety"
      case .leaderAppendOnly: "Leader Append-Only"
      case .logMatching: "Log Matching"
      case .leaderCompleteness: "Leader Completeness"
      case .stateMachineSafety: "State Machine Safety"
      case .monotonicTerm: "a server's term never falls"
      case .monotonicIndices: "commitIndex and lastApplied never fall"
      case .oneVotePerTerm: "one vote per server and term"
      case .committedOnQuorum: "what is committed, a majority holds"
      case .accurateMatchIndex: "matchIndex is never ahead of the truth"
      case .durableTermAndVote: "the disk covers every promise sent"
      case .durableEntries: "the disk covers every entry sent or acknowledged"
      case .validVote: "a vote granted was a vote to grant"
      case .messageMatchesSender: "a message fits its sender"
      case .idempotentDelivery: "a message delivered again changes nothing"
      case .appliedInOrder: "every commit in order, each once"
      case .recoverableDisk: "a server can start from what it has synced"
      }
    }
  }

  /// What is known of a term.
  struct TermRecord {
    var leader: ServerID?
    /// The leader's log, as last seen while it led.
    var leaderLog: Log?
    /// Whom each server has promised its vote, by messages that have left it.
    var votes: [ServerID?]
    /// How far each server's disk held the log of this term's leader, with an entry of this term at
    /// the end, while the server was in this term.
    var stored: [LogIndex]
    /// How far each server has acknowledged that log, truly.
    var acknowledged: [LogIndex]

    init(servers: Int) {
      votes = Array(repeating: nil, count: servers)
      stored = Array(repeating: 0, count: servers)
      acknowledged = stored
    }
  }

  private(set) var violations: [InvariantViolation] = []
  var time = Duration.zero
  private var terms: [Term: TermRecord] = [:]
  /// The last terms whose leader's log is kept. Messages of earlier terms no longer leave a server.
  private var recentTerms: [Term] = []
  /// The highest term in which each server has sent a message.
  var highestSentTerms: [Term]
  var logs: LogHistory
  var commits = CommitHistory()
  /// The logs on the disks of servers that save by themselves.
  var durableLogs: [ServerID: Log] = [:]

  /// No more breaches of one kind than these are kept: a broken server makes many, and they say
  /// nothing new.
  private static let maxViolationsPerKind = 5

  /// - Parameter founders: the servers that begin the cluster; nil for all.
  init(servers: Int, initialMembers: [ServerID]? = nil) {
    highestSentTerms = Array(repeating: 0, count: servers)
    let all = (1...servers).map { ServerID($0) }
    logs = LogHistory(servers: servers, initialMembers: initialMembers ?? all)
  }

  mutating func report(_ kind: Kind, _ sentence: String, _ servers: [ServerID]) {
    let known = violations.count { $0.name == kind.name }
    guard known < Self.maxViolationsPerKind else { return }
    violations.append(
      InvariantViolation(
        number: kind.number, name: kind.name, summary: sentence, servers: servers, time: time))
  }

  mutating func withTerm<Result>(
    _ term: Term, _ body: (inout TermRecord) -> Result
  ) -> Result {
    body(&terms[term, default: TermRecord(servers: highestSentTerms.count)])
  }

  /// Notes that a term has a leader, and lets go of the log of a leader of long ago.
  mutating func recordLeaderTerm(_ term: Term) {
    recentTerms.append(term)
    if recentTerms.count > 2 * highestSentTerms.count {
      terms[recentTerms.removeFirst()]?.leaderLog = nil
    }
  }
}

// MARK: - What a server is

extension InvariantChecker {
  /// A server begins a life, with what was on its disk.
  ///
  /// - Parameter savesItself: whether it has files of its own. Such a server may ask for votes, and
  ///   a leader may send entries, before its own disk knows of them, as long as it does not count
  ///   itself.
  mutating func checkStart(_ id: ServerID, _ situation: ServerState, savesItself: Bool = false) {
    if savesItself { durableLogs[id] = situation.log }
    // A server alone tells no other server of its entries. One that it had not saved never was.
    if savesItself, highestSentTerms.count == 1 {
      logs = LogHistory(servers: 1, initialMembers: [id])
    }
    let log = situation.log
    // With the first look at a server, the run begins: a snapshot is from the time before it.
    if log.baseIndex > 0, logs.log(of: id).lastIndex == 0 {
      commits.recordCommit(log.baseIndex, in: log.baseTerm, from: log)
    }
    if let snapshot = situation.persistent.snapshot { logs.restore(id, from: snapshot) }
    checkStartingTerm(id, situation)
    checkLog(id, to: situation, mayBeAhead: savesItself)
    recordStored(id, situation.persistent)
  }

  /// A server is seen to be different from the last time in this life.
  mutating func checkChange(_ id: ServerID, from before: ServerState, to after: ServerState) {
    if let snapshot = after.persistent.snapshot, snapshot != before.persistent.snapshot {
      logs.restore(id, from: snapshot)
    }
    let change = checkLog(id, to: after)
    if after.currentTerm < before.currentTerm {
      report(
        .monotonicTerm,
        "\(id) went from term \(before.currentTerm) back to term \(after.currentTerm).", [id])
    }
    if before.role == .leader || after.role == .leader {
      checkLeadership(id, from: before, to: after, kept: change.kept)
    }
    checkIndices(id, from: before, to: after)
  }

  /// What a server's disk holds is another than before.
  mutating func recordSave(_ id: ServerID, _ disk: PersistentState) {
    if durableLogs[id] != nil { durableLogs[id] = disk.log }
    recordStored(id, disk)
  }

  /// A server that saves by itself would not start from what it has synced.
  mutating func reportOpenFailure(_ id: ServerID, because error: any Error) {
    report(.recoverableDisk, "\(id) cannot start from what it has synced: \(error).", [id])
  }
}
