// If your code doesn't compile, run `swift run workbook check 4`, which explains the error.

import Contracts
import Raft

/// Chapter 4: a server that replicates a log (Raft, §5.3 and §5.4).
///
/// Elections.swift has chapter 3's code: the solution's, until `carry 4` replaces it with yours.
public actor State: ReplicationContract {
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
      if role == .leader, oldValue != .leader { didBecomeLeader() }
      if role != .leader, !pendingClients.isEmpty { didStepDown() }
    }
  }
  /// The servers that voted for this one in its latest election, including itself.
  var votes: Set<ServerID> = []
  /// The leader of `currentTerm`, or `nil` until this server hears from it.
  var leader: ServerID?
  /// The index of the last entry known to be committed.
  var commitIndex: LogIndex = 0
  /// The index of the last entry applied to the state machine.
  var lastApplied: LogIndex = 0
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
  public var store = KeyValueStore()
  /// The clients that are waiting for a result, keyed by their entry's index.
  var pendingClients: [LogIndex: CheckedContinuation<Outcome, Never>] = [:]

  public init(_ setup: ServerSetup) {
    id = setup.id
    peers = setup.peers
    network = setup.network
    electionTimer = setup.electionTimer
    heartbeatTimer = setup.heartbeatTimer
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

  // MARK: - The election restriction

  /// Whether the candidate's log is at least as up to date as this server's (§5.4.1).
  public func isUpToDate(_ request: RequestVote) -> Bool {
    (request.lastLogTerm, request.lastLogIndex) >= (log.lastTerm, log.lastIndex)
  }

  /// Returns a candidate's request, which includes the index and term of its last entry.
  func makeRequestVote() -> RequestVote {
    RequestVote(
      term: currentTerm, candidateID: id, lastLogIndex: log.lastIndex, lastLogTerm: log.lastTerm)
  }

  // MARK: - Log replication

  /// Appends a client's command to the log if this server is the leader (§5.3).
  public func propose(_ command: Command) -> ProposalResult {
    guard role == .leader else { return .refused(leader: leader) }
    // Optional (4.11): an idle leader starts a round right away. If an entry from this term is
    // still uncommitted, its commit will trigger the next round instead.
    let isIdle = commitIndex == log.lastIndex || log.lastTerm != currentTerm
    log.append(LogEntry(term: currentTerm, command: command))
    advanceCommitIndex()
    if isIdle, commitIndex < log.lastIndex { heartbeatTimer.fire() }
    return .accepted(index: log.lastIndex, term: currentTerm)
  }

  /// Resets `nextIndex` and `matchIndex`, because a new leader knows nothing about its peers' logs.
  func didBecomeLeader() {
    for peer in peers {
      nextIndex[peer] = log.lastIndex.next
      matchIndex[peer] = 0
    }
  }

  /// Returns a request with the entries `peer` is missing and the position just before them (§5.3).
  public func makeAppendEntries(for peer: ServerID) -> AppendEntries {
    let next = nextIndex[peer] ?? log.lastIndex.next
    return AppendEntries(
      term: currentTerm, leaderID: id, prevLogIndex: next.previous,
      prevLogTerm: log.term(at: next.previous) ?? 0, entries: log.batch(from: next),
      leaderCommit: commitIndex)
  }

  /// Runs the consistency check and, if it passes, merges the leader's entries into the log (§5.3).
  func appendEntries(from request: AppendEntries) -> AppendEntries.Reply {
    leader = request.leaderID
    guard log.term(at: request.prevLogIndex) == request.prevLogTerm else {
      return AppendEntries.Reply(
        term: currentTerm, success: false, conflict: conflictHint(at: request.prevLogIndex))
    }
    var lastNewIndex = request.prevLogIndex
    for entry in request.entries {
      lastNewIndex = lastNewIndex.next
      // Truncate only at a conflict, or a delayed request could erase newer entries.
      if log.term(at: lastNewIndex) == entry.term { continue }
      log.truncate(after: lastNewIndex.previous)
      log.append(entry)
    }
    commitIndex = max(commitIndex, min(request.leaderCommit, lastNewIndex))
    applyCommitted()
    return AppendEntries.Reply(term: currentTerm, success: true)
  }

  /// Updates `nextIndex` and `matchIndex` from `peer`'s reply to `request` (§5.3).
  public func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries
  ) {
    observe(reply.term)
    guard role == .leader, request.term == currentTerm else { return }
    if reply.success {
      let match = request.prevLogIndex + request.entries.count
      matchIndex[peer] = max(matchIndex[peer] ?? 0, match)
      nextIndex[peer] = max(nextIndex[peer] ?? 1, match.next)
      advanceCommitIndex()
    } else if nextIndex[peer] == request.prevLogIndex.next {
      // A rejection of any other position is stale, because `nextIndex` has moved since.
      nextIndex[peer] = nextIndex(afterRejectionAt: request.prevLogIndex, hint: reply.conflict)
    }
  }

  /// Commits up to the last entry stored on a quorum, if it's from the current term (§5.3, §5.4.2).
  public func advanceCommitIndex() {
    guard role == .leader else { return }
    // With the indexes sorted in descending order, a quorum has reached the middle one.
    let matchIndexes = (peers.map { matchIndex[$0] ?? 0 } + [log.lastIndex]).sorted(by: >)
    let quorumIndex = matchIndexes[matchIndexes.count / 2]
    guard quorumIndex > commitIndex, log.term(at: quorumIndex) == currentTerm else { return }
    commitIndex = quorumIndex
    applyCommitted()
    // Optional (4.11): send any commands that arrived in the meantime right away.
    if commitIndex < log.lastIndex { heartbeatTimer.fire() }
  }

  /// Applies newly committed entries in order and yields them to `commits` (Figure 2, All Servers).
  func applyCommitted() {
    while lastApplied < commitIndex, let entry = log[lastApplied.next] {
      lastApplied = lastApplied.next
      commitContinuation.yield(
        CommittedEntry(index: lastApplied, term: entry.term, command: entry.command))
      let response = store.apply(entry.command)
      pendingClients.removeValue(forKey: lastApplied)?.resume(returning: .applied(response))
    }
  }

  /// Proposes a client's command and waits for its outcome (§8).
  public func submit(_ command: Command) async -> Outcome {
    guard role == .leader else { return .refused(leader: leader) }
    return await withCheckedContinuation { client in
      // Register first, because a server with no peers applies the entry inside `propose`.
      pendingClients[log.lastIndex.next] = client
      _ = propose(command)
    }
  }

  /// Responds `.unknown` to every waiting client, because its command may or may not be committed.
  func didStepDown() {
    let clients = pendingClients.sorted { $0.key < $1.key }
    pendingClients = [:]
    for (_, client) in clients { client.resume(returning: .unknown) }
  }

  // MARK: - Optional: fast log backtracking

  /// Returns the hint for a leader whose consistency check failed at `index` (end of §5.3).
  func conflictHint(at index: LogIndex) -> AppendEntries.ConflictHint? {
    guard let term = log.term(at: index) else {
      return AppendEntries.ConflictHint(term: nil, firstIndex: log.lastIndex.next)
    }
    var firstIndex = index
    while firstIndex > 1, log.term(at: firstIndex.previous) == term {
      firstIndex = firstIndex.previous
    }
    return AppendEntries.ConflictHint(term: term, firstIndex: firstIndex)
  }

  /// Returns the new `nextIndex` for a follower that failed the consistency check at `index`.
  func nextIndex(afterRejectionAt index: LogIndex, hint: AppendEntries.ConflictHint?) -> LogIndex {
    guard let hint else { return max(1, index) }
    // Skip the follower's conflicting term, except for any part of it that this log shares.
    var next = index
    while next > hint.firstIndex, log.term(at: next.previous) != hint.term {
      next = next.previous
    }
    return max(1, min(next, index))
  }
}

/// Three puzzles, in which you play the network against servers that lack one rule.
extension State {
  /// Returns moves that overwrite a committed entry if servers vote for any log.
  public static func anyLogPuzzle() -> [PuzzleMove] {
    return [
      .elect(1, asking: 2),
      .write(to: 1),
      .replicate(from: 1, to: 2),
      .elect(3, asking: 2),
      .write(to: 3),
      .replicate(from: 3, to: 2),
    ]
  }

  /// Returns moves that overwrite a committed entry if voters compare only the logs' lengths.
  public static func longerLogPuzzle() -> [PuzzleMove] {
    return [
      .elect(1, asking: 2),
      .write(to: 1),
      .write(to: 1),
      .elect(3, asking: 2),
      .write(to: 3),
      .replicate(from: 3, to: 2),
      .elect(1, asking: 2),
      .replicate(from: 1, to: 2),
    ]
  }

  /// Returns moves that overwrite a committed entry if leaders count copies of old terms' entries.
  public static func oldTermPuzzle() -> [PuzzleMove] {
    return [
      .elect(1, asking: 2),
      .write(to: 1),
      .elect(3, asking: 2),
      .write(to: 3),
      .elect(1, asking: 2),
      .replicate(from: 1, to: 2),
      .elect(3, asking: 2),
      .replicate(from: 3, to: 2),
    ]
  }
}

/// The replicated key-value store.
public struct KeyValueStore: StateMachine {
  /// The current value of each key.
  var values: [String: String] = [:]

  public init() {}

  /// Applies an operation and returns the response.
  public mutating func apply(_ operation: KeyValue.Operation) -> KeyValue.Response {
    switch operation {
    case .put(let key, let value):
      values[key] = value
      return .done
    case .get(let key):
      return .value(values[key])
    case .delete(let key):
      return .deleted(values.removeValue(forKey: key) != nil)
    case .compareAndSet(let key, let expected, let value):
      guard values[key] == expected else { return .swapped(false) }
      values[key] = value
      return .swapped(true)
    }
  }
}
