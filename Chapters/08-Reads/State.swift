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
    // TODO: 8.1 Start your term with an entry of its own, and remember where it is.
    todo("8.1 The no-op entry")
  }

  /// Returns the index that must be applied before a read that starts now can be served (§8).
  public func readIndex() -> LogIndex {
    // TODO: 8.2 Return an index that covers every completed write, even if you were just elected.
    todo("8.2 The read index")
  }

  /// If this server is the leader, schedules the next round and sends all heartbeats concurrently.
  public func heartbeatIntervalElapsed() async {
    // TODO: 8.3 Send a numbered round of heartbeats, and pass each reply to `handleReply`.
    // TODO: 8.9 Optional: come back and record when each round begins.
    //
    // To start from the solution to step 3.7, uncomment it:
    //
    // guard role == .leader else { return }
    // heartbeatTimer.restart()
    // await withDiscardingTaskGroup { group in
    //   for peer in peers {
    //     let request = makeAppendEntries(for: peer)
    //     group.addTask {
    //       guard let reply = try? await self.network.send(request, to: peer) else { return }
    //       await self.receive(reply, from: peer, to: request)
    //     }
    //   }
    // }
    todo("8.3 Confirming leadership")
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
    // TODO: 8.3 Keep `ackedRounds` and `confirmedRound` current. Replies can arrive out of order.
    todo("8.3 Confirming leadership")
  }

  /// Returns whether a quorum confirms that this server was still the leader after the call began.
  public func confirmLeadership() async -> Bool {
    // TODO: 8.3 Wait for a quorum to acknowledge a round that began after this call.
    // TODO: 8.8 Optional: come back and let concurrent reads share a round.
    // TODO: 8.9 Optional: come back and skip the round while your lease is valid.
    todo("8.3 Confirming leadership")
  }

  /// Performs a linearizable read of `key` without appending to the log (§8).
  public func read(_ key: String) async -> Outcome {
    // TODO: 8.4 Answer from your own store, once it's sure to reflect every completed write.
    todo("8.4 Serving reads")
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
    // TODO: 8.5 Step down if you've gone a whole election timeout without hearing from a quorum.
  }

  // MARK: - Follower reads

  /// Tells a follower which index it must apply before serving a read (dissertation, §6.4).
  public func receive(_ request: ReadIndex) async -> ReadIndex.Reply {
    // TODO: 8.6 Reply with a read index, but only if a quorum confirms that you're the leader.
    todo("8.6 Follower reads")
  }

  /// Performs a linearizable read of `key` from this follower's own store.
  public func readAsFollower(_ key: String) async -> Outcome {
    // TODO: 8.6 Get a read index from the leader, and answer once your store has reached it.
    todo("8.6 Follower reads")
  }
}
