import Contracts
import Raft

/// Chapter 10: one server of a cluster whose servers come and go.
///
/// Given.swift has the code that's provided for you, and Changed.swift has the earlier functions
/// that this chapter changes. `carry 10` puts your own earlier code into the other files.
public actor State: MembershipChapter {
  let id: ServerID
  /// The servers with which the cluster began.
  let founders: [ServerID]
  let electionTimer: StopwatchTimer, heartbeatTimer: any RestartableTimer
  let clock: ServerClock
  let wire: any Network
  nonisolated var network: Door { Door(server: self) }
  let folder: any DataFolder
  let file = "log", snapshotFile = "snapshot"
  var saved = PersistentState()
  var saving: Task<Void, any Error>?

  // Persistent state, as in chapter 9.
  var currentTerm: Term = 0 { didSet { if currentTerm != oldValue { leader = nil } } }
  var votedFor: ServerID?
  var log = Log() { didSet { noteServers(since: oldValue) } }
  var snapshot: Snapshot? { didSet { servers = servers(upTo: log.lastIndex) } }
  var persistent: PersistentState {
    PersistentState(currentTerm: currentTerm, votedFor: votedFor, log: log, snapshot: snapshot)
  }

  // Volatile state, as in chapter 9.
  var role = Role.follower {
    didSet {
      if role == .leader, oldValue != .leader { leadershipWon() }
      if role != .leader, !waiting.isEmpty { leadershipLost() }
      if role != .leader { newcomer = nil }
      wake()
    }
  }
  var votes: Set<ServerID> = []
  /// The server that this one takes for the leader. New: nil again when the election timer elapses.
  var leader: ServerID? { didSet { if leader != oldValue { wake() } } }
  var commitIndex: LogIndex = 0
  var lastApplied: LogIndex = 0 { didSet { wake() } }
  var nextIndex: [ServerID: LogIndex] = [:], matchIndex: [ServerID: LogIndex] = [:]
  public nonisolated let commits: AsyncStream<Commit>
  let committed: AsyncStream<Commit>.Continuation
  public var store = SessionStore()
  var waiting: [LogIndex: CheckedContinuation<Outcome, Never>] = [:]

  // New in this chapter.
  /// The servers of the cluster, by the whole log. It is kept up to date for you.
  var servers: [ServerID]
  /// The list that is to follow, while both count (10.10); else it is empty.
  var next: [ServerID] = []
  /// The non-voting member that this leader is bringing up to date.
  var newcomer: ServerID?
  /// The newcomer's current round: the index that ends it, and when it began (10.4).
  var goal: LogIndex = 0, roundStart = Duration.zero
  /// Whether its previous round took less than an election timeout (10.4).
  var lastRoundWasFast = false
  /// The servers that have answered this leader since its election timer was restarted, and itself.
  var answered: Set<ServerID> = []
  /// All to whom this server sends: the others of the cluster, and a leader's newcomer.
  var peers: [ServerID] {
    let others = (servers + next.filter { !servers.contains($0) }).filter { $0 != id }
    guard role == .leader, let newcomer, !others.contains(newcomer) else { return others }
    return others + [newcomer]
  }

  // Reads, as in chapter 8. `answeredRounds` was called `answered` there.
  var termStart: LogIndex = 0
  var round = 0, answeredRounds: [ServerID: Int] = [:]
  var lastAnsweredRound = 0 { didSet { if lastAnsweredRound != oldValue { wake() } } }
  var readers: [CheckedContinuation<Void, Never>] = []
  public static var readsAside: Bool { usesReadIndex() }

  public init(_ setup: ServerSetup) {
    (id, founders, wire, folder) = (setup.id, setup.founders, setup.network, setup.folder)
    (clock, heartbeatTimer) = (setup.clock, setup.heartbeatTimer)
    electionTimer = StopwatchTimer(setup.electionTimer, on: setup.clock)
    (commits, committed) = AsyncStream.makeStream()
    servers = setup.founders
  }

  public var report: ServerReport {
    ServerReport(
      persistent: persistent, role: role, votes: votes, leader: role == .leader ? id : leader,
      commitIndex: commitIndex, lastApplied: lastApplied, nextIndex: nextIndex,
      matchIndex: matchIndex)
  }

  // MARK: - Who belongs to the cluster

  /// The servers of the cluster, as the entries up to `index` leave them.
  public func servers(upTo index: LogIndex) -> [ServerID] {
    todo("10.1 The current configuration")
  }

  /// Whether these are more than half of the cluster's servers.
  public func isMajority(_ voters: Set<ServerID>) -> Bool {
    todo("10.2 Quorums")
  }

  /// Commits what a majority of disks holds, if it ends with an entry of this term (§5.3, §5.4.2).
  public func advanceCommitIndex() {
    todo("10.2 Quorums")
  }

  // MARK: - A change

  /// Whether this leader may begin now to change the cluster to these servers.
  public func mayChange(to new: [ServerID]) -> Bool {
    todo("10.3 Single-server changes")
  }

  /// Starts or continues replicating to a non-voting member, and returns whether it has caught up.
  public func teach(_ newcomer: ServerID) -> Bool {
    todo("10.4 Catching up a new server")
  }

  /// Lets a round end as soon as the reply arrives, even if no client is asking.
  func newcomerReplied() { if let newcomer { _ = teach(newcomer) } }

  /// Whether this server belongs to the cluster, or will until the entry that removes it is
  /// committed.
  public func isMember() -> Bool {
    todo("10.5 Joining and leaving")
  }

  // MARK: - Elections that disturb nobody

  /// Whether there is a leader, as far as this server knows: itself, or another one.
  public func hearsLeader() -> Bool {
    todo("10.6 Granting pre-votes")
  }

  /// Says whether this server would vote for the sender, and changes nothing.
  public func receive(_ request: PreVote) -> PreVote.Reply {
    todo("10.6 Granting pre-votes")
  }

  /// Asks every peer whether it would vote for this server; true as soon as a majority would.
  public func wouldWin() async -> Bool {
    todo("10.7 Requesting pre-votes")
  }

  /// Stands for election, if it would win. A leader looks whether a majority still answers it.
  public func electionTimeoutElapsed() async {
    todo("10.8 The election timeout")
  }

  // MARK: - Extra: all at once

  /// Lets the new list follow, when the entry with both lists is committed (§6).
  func goOnWithNewServers() {
    todo("10.10 Joint consensus")
  }

  // MARK: - Extra: reads in a changing cluster

  /// Whether reads use ReadIndex. If not, they go through the log.
  static func usesReadIndex() -> Bool {
    false  // TODO: 10.11 Reads during reconfiguration
  }

  /// Records that a server has acknowledged a round of heartbeats, and updates `lastAnsweredRound`.
  func noteAnswer(of server: ServerID, in number: Int) {
    todo("10.11 Reads during reconfiguration")
  }
}
