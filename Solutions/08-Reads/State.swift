// If your code doesn't compile, run `swift run workbook check 8`, which explains the error.

import Contracts
import Raft

/// Chapter 8: a server that serves linearizable reads without appending them to the log (§8).
///
/// Elections.swift and Replication.swift have the code from chapters 3 and 4: the solution's, until
/// `carry 8` replaces it with yours.
public actor State: ReadsContract {
  /// This server's ID.
  let id: ServerID
  /// The other servers in the cluster.
  let peers: [ServerID]
  /// The network for sending RPCs to peers.
  let network: any Network
  /// The timer that calls `electionTimeoutElapsed` when it fires.
  let electionTimer: any RestartableTimer
  /// The timer that calls `heartbeatIntervalElapsed` when it fires.
  let heartbeatTimer: any RestartableTimer
  /// The leader lease, or `nil` if every read needs a round of heartbeats (8.9).
  let lease: Lease?

  // Persistent state: the host writes it to disk before sending any message (Figure 2).

  /// The highest term this server has seen. Changing it clears `leader`.
  var currentTerm: Term {
    didSet { if currentTerm != oldValue { leader = nil } }
  }
  /// The candidate this server voted for in `currentTerm`, or `nil` if it hasn't voted.
  var votedFor: ServerID?
  /// The log, whose first entry has index 1.
  var log: Log

  // Volatile state: lost in a crash.

  /// This server's role in `currentTerm`.
  var role = Role.follower {
    didSet {
      if role == .leader, oldValue != .leader {
        didBecomeLeader()
        appendNoOp()
      }
      if role != .leader, !pendingClients.isEmpty { didStepDown() }
      resumeWaiters()
    }
  }
  /// The servers that voted for this one in its latest election, including itself.
  var votes: Set<ServerID> = []
  /// The leader of `currentTerm`, or `nil` until this server hears from it.
  var leader: ServerID? {
    didSet { if leader != oldValue { resumeWaiters() } }
  }
  /// The index of the last entry known to be committed.
  var commitIndex: LogIndex = 0
  /// The index of the last entry applied to the state machine.
  var lastApplied: LogIndex = 0 {
    didSet { resumeWaiters() }
  }
  /// On a leader, the index of the next entry to send to each peer.
  var nextIndex: [ServerID: LogIndex] = [:]
  /// On a leader, the index of the last entry known to be replicated on each peer.
  var matchIndex: [ServerID: LogIndex] = [:]

  // The state machine and its clients.

  /// The stream of committed entries.
  public nonisolated let commits: AsyncStream<CommittedEntry>
  /// The continuation that feeds `commits`.
  let commitContinuation: AsyncStream<CommittedEntry>.Continuation
  /// The state machine.
  public var store = KeyValue.Store()
  /// The clients that are waiting for a result, keyed by their entry's index.
  var pendingClients: [LogIndex: CheckedContinuation<Outcome, Never>] = [:]

  // Reads: new in this chapter.

  /// The index of the no-op entry that began this leader's term (8.1).
  var noOpIndex: LogIndex = 0
  /// The latest heartbeat round that this server has started (8.3).
  var round = 0
  /// The latest round that each server has acknowledged (8.3).
  var ackedRounds: [ServerID: Int] = [:]
  /// The latest round that a quorum has acknowledged (8.3).
  var confirmedRound = 0 {
    didSet { if confirmedRound != oldValue { resumeWaiters() } }
  }
  /// The value of `confirmedRound` when the election timer last fired (8.5).
  var confirmedRoundAtLastCheck = 0
  /// The start time of each round, according to the lease's clock (8.9).
  var roundStartTimes: [Int: Duration] = [:]
  /// The tasks that are suspended in `waitForChange()`.
  var waiters: [CheckedContinuation<Void, Never>] = []

  public init(_ setup: ServerSetup) {
    id = setup.id
    peers = setup.peers
    network = setup.network
    electionTimer = setup.electionTimer
    heartbeatTimer = setup.heartbeatTimer
    lease = setup.lease
    currentTerm = setup.persistedState.currentTerm
    votedFor = setup.persistedState.votedFor
    log = setup.persistedState.log
    (commits, commitContinuation) = AsyncStream.makeStream()
  }

  /// This server's state, for the host and the grader to inspect.
  public var report: ServerReport {
    ServerReport(
      persistent: PersistentState(currentTerm: currentTerm, votedFor: votedFor, log: log),
      role: role, votes: votes, leader: role == .leader ? id : leader, commitIndex: commitIndex,
      lastApplied: lastApplied, nextIndex: nextIndex, matchIndex: matchIndex)
  }

  /// Waits for `role`, `leader`, `lastApplied`, or `confirmedRound` to change. Use it in a loop.
  func waitForChange() async { await withCheckedContinuation { waiters.append($0) } }

  /// Resumes every task that's suspended in `waitForChange()`.
  private func resumeWaiters() {
    let suspended = waiters
    waiters = []
    for waiter in suspended { waiter.resume() }
  }

  // MARK: - Reads on the leader

  /// Appends a no-op entry at the start of this leader's term (§8).
  func appendNoOp() {
    _ = propose("no-op")
    noOpIndex = log.lastIndex
  }

  /// Returns the index that must be applied before a read that starts now can be served (§8).
  public func readIndex() -> LogIndex {
    max(commitIndex, noOpIndex)
  }

  /// If this server is the leader, schedules the next round and sends all heartbeats concurrently.
  public func heartbeatIntervalElapsed() async {
    guard role == .leader else { return }
    heartbeatTimer.restart()
    round += 1
    let thisRound = round
    // Optional (8.9): a lease runs from the time when its round began.
    roundStartTimes = roundStartTimes.filter { $0.key >= confirmedRound }
    roundStartTimes[thisRound] = lease?.now()
    recordAck(from: id, round: thisRound)
    await withDiscardingTaskGroup { group in
      for peer in peers {
        let request = makeAppendEntries(for: peer)
        group.addTask {
          guard let reply = try? await self.network.send(request, to: peer) else { return }
          await self.handleReply(reply, from: peer, to: request, round: thisRound)
        }
      }
    }
  }

  /// Handles `peer`'s reply to a round of heartbeats.
  ///
  /// A reply with a higher term is counted too, but it makes this server step down before any
  /// waiting read can resume.
  func handleReply(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries, round: Int
  ) {
    receive(reply, from: peer, to: request)
    recordAck(from: peer, round: round)
  }

  /// Records that `server`, which may be this server, has acknowledged the given round.
  func recordAck(from server: ServerID, round ackedRound: Int) {
    ackedRounds[server] = max(ackedRounds[server] ?? 0, ackedRound)
    let rounds = (peers + [id]).map { ackedRounds[$0] ?? 0 }.sorted(by: >)
    confirmedRound = rounds[rounds.count / 2]
  }

  /// Returns whether a quorum confirms that this server was still the leader after the call began.
  public func confirmLeadership() async -> Bool {
    // Optional (8.9): while the lease is valid, no other server can win an election. It ends early
    // here, in case a follower's clock runs up to 10% faster than this one (dissertation, §6.4.1).
    let clockDriftBound = 1.1
    if role == .leader, let lease, let start = roundStartTimes[confirmedRound],
      lease.now() < start + lease.duration / clockDriftBound
    {
      return true
    }
    let term = currentTerm
    // Replies to a round that's already in flight may have been sent before this call.
    let requiredRound = round + 1
    while role == .leader, confirmedRound < requiredRound {
      // Optional (8.8): only the first waiter starts a round, and only if none is in flight.
      if waiters.isEmpty, confirmedRound == round { heartbeatTimer.fire() }
      await waitForChange()
    }
    return role == .leader && currentTerm == term
  }

  /// Performs a linearizable read of `key` without appending to the log (§8).
  public func read(_ key: String) async -> Outcome {
    let term = currentTerm
    let index = readIndex()
    guard await confirmLeadership() else { return .refused(leader: leader) }
    // A leader that has been deposed and reelected may have a log that no longer reaches `index`.
    while role == .leader, currentTerm == term, lastApplied < index { await waitForChange() }
    guard lastApplied >= index else { return .refused(leader: leader) }
    return .applied(store.apply(.get(key: key)))
  }

  // MARK: - CheckQuorum

  /// Becomes leader as in chapter 3, but keeps the election timer running for CheckQuorum.
  func becomeLeader() {
    role = .leader
    electionTimer.restart()
    heartbeatTimer.fire()
  }

  /// Starts an election as in chapter 3, or calls `checkQuorum` if this server is leader.
  public func electionTimeoutElapsed() async {
    guard role != .leader else { return checkQuorum() }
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
  func checkQuorum() {
    if confirmedRound == confirmedRoundAtLastCheck { role = .follower }
    confirmedRoundAtLastCheck = confirmedRound
    electionTimer.restart()
  }

  // MARK: - Follower reads

  /// Tells a follower which index it must apply before serving a read (dissertation, §6.4).
  public func receive(_ request: ReadIndex) async -> ReadIndex.Reply {
    observe(request.term)
    let index = readIndex()
    let isLeader = await confirmLeadership()
    return ReadIndex.Reply(term: currentTerm, index: isLeader ? index : nil)
  }

  /// Performs a linearizable read of `key` from this follower's own store.
  public func readAsFollower(_ key: String) async -> Outcome {
    let request = ReadIndex(term: currentTerm, followerID: id)
    guard let leader, let reply = try? await network.send(request, to: leader) else {
      return .refused(leader: leader)
    }
    observe(reply.term)
    guard let index = reply.index else { return .refused(leader: self.leader) }
    // Stop waiting if the term changes: the new leader's log may never reach this index.
    while currentTerm == reply.term, lastApplied < index { await waitForChange() }
    guard lastApplied >= index else { return .refused(leader: self.leader) }
    return .applied(store.apply(.get(key: key)))
  }
}
