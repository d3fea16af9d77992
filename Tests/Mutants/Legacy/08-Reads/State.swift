import Contracts
import Raft

/// Chapter 8: a server that serves linearizable reads without appending them to the log (§8).
///
/// Elections.swift and Replication.swift contain the solutions to chapters 3 and 4. Run `carry 8`
/// to replace them with your own.
public actor State: ReadsChapter {
  let id: ServerID
  let peers: [ServerID]
  let network: any Network
  let electionTimer, heartbeatTimer: any RestartableTimer
  let lease: Lease?

  // Persistent state, as in chapter 4. The host persists it for you.
  var currentTerm: Term { didSet { if currentTerm != oldValue { leader = nil } } }
  var votedFor: ServerID?
  var log: Log

  // Volatile state, as in chapter 4. Becoming leader also calls `beginTerm` (8.1).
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
  /// The index of the no-op entry that began this leader's term (8.1).
  var termStart: LogIndex = 0
  /// The latest heartbeat round, and the latest round that each server has acknowledged (8.3).
  var round = 0, answered: [ServerID: Int] = [:]
  /// The latest round that a quorum has acknowledged (8.3).
  var lastAnsweredRound = 0 { didSet { if lastAnsweredRound != oldValue { wake() } } }
  /// The value of `lastAnsweredRound` when the election timer last fired (8.5).
  var answeredBefore = 0
  /// The start time of each round, according to the lease's clock (8.9).
  var began: [Int: Duration] = [:]
  /// The tasks suspended in `news()`.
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

  /// Waits for `role`, `leader`, `lastApplied`, or `lastAnsweredRound` to change. Use it in a loop.
  func news() async { await withCheckedContinuation { readers.append($0) } }

  private func wake() {
    let all = readers
    readers = []
    for reader in all { reader.resume() }
  }

  // MARK: - Reads on the leader

  /// Appends a no-op entry at the start of this leader's term (§8).
  func beginTerm() {
    // BEGIN 8.1 The no-op entry
    _ = propose("no-op")
    termStart = log.lastIndex
    // END 8.1
  }

  /// Returns the index that must be applied before a read that starts now can be served (§8).
  public func readIndex() -> LogIndex {
    // BEGIN 8.2 The read index
    max(commitIndex, termStart)
    // END 8.2
  }

  /// If this server is the leader, schedules the next round and sends all heartbeats concurrently.
  public func heartbeatIntervalElapsed() async {
    // BEGIN 8.3 Confirming leadership
    guard role == .leader else { return }
    heartbeatTimer.restart()
    round += 1
    let number = round
    // Optional (8.9): a lease runs from the time when its round began.
    began = began.filter { $0.key >= lastAnsweredRound }
    began[number] = lease?.now()
    noteAnswer(of: id, in: number)
    await withDiscardingTaskGroup { group in
      for peer in peers {
        let request = entries(for: peer)
        group.addTask {
          guard let reply = try? await self.network.send(request, to: peer) else { return }
          await self.receive(reply, from: peer, to: request)
          await self.noteAnswer(of: peer, in: number)
        }
      }
    }
    // END 8.3
  }

  /// Records that `server`, which may be this server, has acknowledged the given round.
  func noteAnswer(of server: ServerID, in number: Int) {
    // BEGIN 8.3 Confirming leadership
    answered[server] = max(answered[server] ?? 0, number)
    let rounds = (peers + [id]).map { answered[$0] ?? 0 }.sorted(by: >)
    lastAnsweredRound = rounds[rounds.count / 2]
    // END 8.3
  }

  /// Returns whether a quorum confirms that this server was still the leader after the call began.
  public func isStillLeader() async -> Bool {
    // BEGIN 8.3 Confirming leadership
    // Optional (8.9): while the lease is valid, no other server can win an election.
    if role == .leader, let lease, let start = began[lastAnsweredRound],
      lease.now() < start + lease.duration
    {
      return true
    }
    let (term, next) = (currentTerm, round + 1)
    while role == .leader, lastAnsweredRound < next {
      // Optional (8.8): only the first waiter starts a round, and only if none is in flight.
      if readers.isEmpty, lastAnsweredRound == round { heartbeatTimer.fire() }
      await news()
    }
    return role == .leader && currentTerm == term
    // END 8.3
  }

  /// Performs a linearizable read of `key` without appending to the log (§8).
  public func read(_ key: String) async -> Outcome {
    // BEGIN 8.4 Serving reads
    let index = readIndex()
    guard await isStillLeader() else { return .refused(leader: leader) }
    while role == .leader, lastApplied < index { await news() }
    guard lastApplied >= index else { return .refused(leader: leader) }
    return .applied(store.apply(.get(key: key)))
    // END 8.4
  }

  // MARK: - CheckQuorum

  /// Becomes leader as in chapter 3, but keeps the election timer running for CheckQuorum.
  func becomeLeader() {
    role = .leader
    electionTimer.restart()
    heartbeatTimer.fire()
  }

  /// Starts an election as in chapter 3, or calls `leaderTimeoutElapsed` if this server is leader.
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

  /// Steps down unless a quorum has replied since the timer last fired (dissertation, §6.2).
  func leaderTimeoutElapsed() {
    // BEGIN 8.5 CheckQuorum
    if lastAnsweredRound == answeredBefore { role = .follower }
    answeredBefore = lastAnsweredRound
    electionTimer.restart()
    // END 8.5
  }

  // MARK: - Follower reads

  /// Tells a follower which index it must apply before serving a read (dissertation, §6.4).
  public func receive(_ request: ReadIndex) async -> ReadIndex.Reply {
    // BEGIN 8.6 Follower reads
    observe(request.term)
    let index = readIndex()
    let isLeader = await isStillLeader()
    return ReadIndex.Reply(term: currentTerm, index: isLeader ? index : nil)
    // END 8.6
  }

  /// Performs a linearizable read of `key` from this follower's own store.
  public func readAsFollower(_ key: String) async -> Outcome {
    // BEGIN 8.6 Follower reads
    let request = ReadIndex(term: currentTerm, readerID: id)
    guard let leader, let reply = try? await network.send(request, to: leader) else {
      return .refused(leader: leader)
    }
    observe(reply.term)
    guard let index = reply.index else { return .refused(leader: self.leader) }
    // Stop waiting if the term changes: the new leader's log may never reach this index.
    while currentTerm == reply.term, lastApplied < index { await news() }
    guard lastApplied >= index else { return .refused(leader: self.leader) }
    return .applied(store.apply(.get(key: key)))
    // END 8.6
  }
}
