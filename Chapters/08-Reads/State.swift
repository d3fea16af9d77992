import Contracts
import Raft

/// Chapter 8: one server that reads without writing, and never answers with an old value (§8).
///
/// What chapters 3 and 4 had to say is in Elections.swift and Replication.swift, solved; `carry 8`
/// puts your own there.
public actor State: ReadsChapter {
  let id: ServerID
  let peers: [ServerID]
  let network: any Network
  let electionTimer, heartbeatTimer: any RestartableTimer
  let lease: Lease?

  // Persistent state, as in chapter 4: the host saves it.
  var currentTerm: Term { didSet { if currentTerm != oldValue { leader = nil } } }
  var votedFor: ServerID?
  var log: Log

  // Volatile state, as in chapter 4. Winning the lead also calls `beginTerm` (8.1).
  var role = Role.follower {
    didSet {
      if role == .leader, oldValue != .leader {
        leadershipWon()
        beginTerm()
      }
      if role != .leader, !waiting.isEmpty { leadershipLost() }
      wake()
    }
  }
  var votes: Set<ServerID> = []
  var leader: ServerID? { didSet { if leader != oldValue { wake() } } }
  var commitIndex: LogIndex = 0
  var lastApplied: LogIndex = 0 { didSet { wake() } }
  var nextIndex: [ServerID: LogIndex] = [:], matchIndex: [ServerID: LogIndex] = [:]
  public nonisolated let commits: AsyncStream<Commit>
  let committed: AsyncStream<Commit>.Continuation
  public var store = KeyValue.Store()
  var waiting: [LogIndex: CheckedContinuation<Outcome, Never>] = [:]

  // New in this chapter.
  /// Where the entry stands with which this leader's term began (8.1).
  var termStart: LogIndex = 0
  /// The number of the last round of heartbeats, and the last that each server has answered (8.3).
  var round = 0, answered: [ServerID: Int] = [:]
  /// The last round that a majority has answered (8.3).
  var lastAnsweredRound = 0 { didSet { if lastAnsweredRound != oldValue { wake() } } }
  /// What `lastAnsweredRound` was when the election timer elapsed (8.5).
  var answeredBefore = 0
  /// When each round began, by the clock of `lease` (8.9).
  var began: [Int: Duration] = [:]
  /// The tasks that wait in `news`.
  var readers: [CheckedContinuation<Void, Never>] = []

  public init(_ setup: ServerSetup) {
    let saved = setup.saved
    (id, peers, network, lease) = (setup.id, setup.peers, setup.network, setup.lease)
    (electionTimer, heartbeatTimer) = (setup.electionTimer, setup.heartbeatTimer)
    (currentTerm, votedFor, log) = (saved.currentTerm, saved.votedFor, saved.log)
    (commits, committed) = AsyncStream.makeStream()
  }

  public var report: ServerReport {
    ServerReport(
      persistent: PersistentState(currentTerm: currentTerm, votedFor: votedFor, log: log),
      role: role, votes: votes, leader: role == .leader ? id : leader, commitIndex: commitIndex,
      lastApplied: lastApplied, nextIndex: nextIndex, matchIndex: matchIndex)
  }

  /// Returns when `role`, `leader`, `lastApplied` or `lastAnsweredRound` has changed. Look again.
  func news() async { await withCheckedContinuation { readers.append($0) } }

  private func wake() {
    let all = readers
    readers = []
    for reader in all { reader.resume() }
  }

  // MARK: - What a read has to wait for

  /// Begins this leader's term with an entry of its own (§8).
  func beginTerm() {
    todo("8.1 The no-op entry")
  }

  /// How far this leader must have applied its log before a read may look that begins now (§8).
  public func readIndex() -> LogIndex {
    todo("8.2 The read index")
  }

  /// Tells every peer at once that this server leads, if it does, and again an interval later.
  public func heartbeatIntervalElapsed() async {
    todo("8.3 Confirming leadership")
  }

  /// Notes that a server has answered the round with this number: a peer, or this one.
  func noteAnswer(of server: ServerID, in number: Int) {
    todo("8.3 Confirming leadership")
  }

  /// Asks a majority whether this server still leads, and returns true if it did after the call.
  public func isStillLeader() async -> Bool {
    todo("8.3 Confirming leadership")
  }

  /// Looks up a key without an entry in the log, as if the read had one (§8).
  public func read(_ key: String) async -> Outcome {
    todo("8.4 Serving reads")
  }

  // MARK: - A leader's election timer

  /// As in chapter 3, but a leader's election timer goes on: see `leaderTimeoutElapsed`.
  func becomeLeader() {
    role = .leader
    electionTimer.restart()
    heartbeatTimer.fire()
  }

  /// As in chapter 3, for a server that does not lead.
  public func electionTimeoutElapsed() async {
    guard role != .leader else { return leaderTimeoutElapsed() }
    let request = becomeCandidate()
    await withDiscardingTaskGroup { group in
      for peer in peers {
        group.addTask {
          guard let reply = try? await self.network.send(request, to: peer) else { return }
          await self.receive(reply, from: peer, to: request)
        }
      }
    }
  }

  /// Steps down if no majority has answered since the timer elapsed before (dissertation, §6.2).
  func leaderTimeoutElapsed() {
    todo("8.5 CheckQuorum")
  }

  // MARK: - Reading without leading

  /// Tells a server that reads from its own store how far that store must be (dissertation, §6.4).
  public func receive(_ request: ReadIndex) async -> ReadIndex.Reply {
    todo("8.6 Follower reads")
  }

  /// Looks up a key in this server's own store, while another server leads.
  public func readAsFollower(_ key: String) async -> Outcome {
    todo("8.6 Follower reads")
  }
}
