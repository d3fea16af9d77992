import Contracts
import Raft

/// Chapter 4: a server that replicates a log (Raft, §5.3 and §5.4).
///
/// Elections.swift holds the solution to chapter 3. Run `carry 4` to replace it with your own.
public actor State: ReplicationChapter {
  let id: ServerID
  let peers: [ServerID]
  let network: any Network
  let electionTimer, heartbeatTimer: any RestartableTimer

  // Persistent state: the host writes it to disk before sending any message (Figure 2).
  /// The highest term this server has seen. Changing it clears `leader`.
  var currentTerm: Term { didSet { if currentTerm != oldValue { leader = nil } } }
  var votedFor: ServerID?
  var log: Log

  // Volatile state: lost in a crash.
  /// Becoming the leader calls `leadershipWon` (4.3). Stepping down calls `leadershipLost` (4.9).
  var role = Role.follower {
    didSet {
      if role == .leader, oldValue != .leader { leadershipWon() }
      if role != .leader, !waiting.isEmpty { leadershipLost() }
    }
  }
  var votes: Set<ServerID> = []
  /// The leader of `currentTerm`, or `nil` until this server hears from it.
  var leader: ServerID?
  /// The indexes of the last entry known to be committed and the last entry applied.
  var commitIndex: LogIndex = 0, lastApplied: LogIndex = 0
  /// For each peer, the next entry the leader will send and the last one known to be replicated.
  var nextIndex: [ServerID: LogIndex] = [:], matchIndex: [ServerID: LogIndex] = [:]

  /// The stream of committed entries. Add to it with `committed.yield`.
  public nonisolated let commits: AsyncStream<Commit>
  let committed: AsyncStream<Commit>.Continuation
  /// The state machine, and the clients awaiting a result, keyed by their entry's index.
  public var store = KeyValueStore()
  var waiting: [LogIndex: CheckedContinuation<Outcome, Never>] = [:]

  public init(_ setup: ServerSetup) {
    let saved = setup.saved
    (id, peers, network) = (setup.id, setup.peers, setup.network)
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

  // MARK: - The election restriction

  /// Whether the candidate's log is at least as up to date as this server's (§5.4.1).
  public func isUpToDate(_ request: RequestVote) -> Bool {
    // BEGIN 4.1 The election restriction
    (request.lastLogTerm, request.lastLogIndex) >= (log.lastTerm, log.lastIndex)
    // END 4.1
  }

  /// Returns a candidate's request, which includes the index and term of its last entry.
  func requestForVotes() -> RequestVote {
    // BEGIN 4.1 The election restriction
    RequestVote(
      term: currentTerm, candidateID: id, lastLogIndex: log.lastIndex, lastLogTerm: log.lastTerm)
    // END 4.1
  }

  // MARK: - Log replication

  /// Appends a client's command to the log if this server is the leader (§5.3).
  public func propose(_ command: Command) -> Proposal {
    // BEGIN 4.2 Accepting commands
    guard role == .leader else { return .refused(leader: leader) }
    // Optional (4.11): `isFirst` starts a round early. If an entry from this term is still
    // uncommitted, its commit will trigger the next round instead.
    let isFirst = commitIndex == log.lastIndex || log.lastTerm != currentTerm
    log.append(LogEntry(term: currentTerm, command: command))
    advanceCommitIndex()
    if isFirst, commitIndex < log.lastIndex { heartbeatTimer.fire() }
    return .accepted(index: log.lastIndex, term: currentTerm)
    // END 4.2
  }

  /// Resets `nextIndex` and `matchIndex`, because a new leader knows nothing about its peers' logs.
  func leadershipWon() {
    // BEGIN 4.3 Sending entries
    for peer in peers {
      nextIndex[peer] = log.lastIndex.next
      matchIndex[peer] = 0
    }
    // END 4.3
  }

  /// Returns a request with the entries `peer` is missing and the position just before them (§5.3).
  public func entries(for peer: ServerID) -> AppendEntries {
    // BEGIN 4.3 Sending entries
    let next = nextIndex[peer] ?? log.lastIndex.next
    return AppendEntries(
      term: currentTerm, leaderID: id, prevLogIndex: next.previous,
      prevLogTerm: log.term(at: next.previous) ?? 0, entries: log.batch(from: next),
      leaderCommit: commitIndex)
    // END 4.3
  }

  /// Runs the consistency check and, if it passes, merges the leader's entries into the log (§5.3).
  func takeEntries(of request: AppendEntries) -> AppendEntries.Reply {
    // BEGIN 4.4 The consistency check
    leader = request.leaderID
    guard log.term(at: request.prevLogIndex) == request.prevLogTerm else {
      // Optional (4.11): the `conflict` hint.
      return AppendEntries.Reply(
        term: currentTerm, success: false, conflict: conflict(at: request.prevLogIndex))
    }
    var last = request.prevLogIndex
    for entry in request.entries {
      last = last.next
      if log.term(at: last) == entry.term { continue }
      log.truncate(after: last.previous)
      log.append(entry)
    }
    commitIndex = max(commitIndex, min(request.leaderCommit, last))
    applyCommitted()
    return AppendEntries.Reply(term: currentTerm, success: true)
    // END 4.4
  }

  /// Updates `nextIndex` and `matchIndex` from `peer`'s reply to `request` (§5.3).
  public func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries
  ) {
    // BEGIN 4.5 Handling replies
    observe(reply.term)
    guard role == .leader, request.term == currentTerm else { return }
    if reply.success {
      let match = LogIndex(request.prevLogIndex.number + request.entries.count)
      matchIndex[peer] = max(matchIndex[peer] ?? 0, match)
      nextIndex[peer] = max(nextIndex[peer] ?? 1, match.next)
      advanceCommitIndex()
    } else if nextIndex[peer] == request.prevLogIndex.next {
      // Optional (4.11): without `backingUp`, go back one entry, to `request.prevLogIndex`.
      nextIndex[peer] = backingUp(from: request.prevLogIndex, to: reply.conflict)
    }
    // END 4.5
  }

  /// Commits up to the last entry stored on a quorum, if it's from the current term (§5.3, §5.4.2).
  public func advanceCommitIndex() {
    // BEGIN 4.6 The commit rule
    guard role == .leader else { return }
    // With the indexes sorted in descending order, a quorum has reached the middle one.
    let held = (peers.map { matchIndex[$0] ?? 0 } + [log.lastIndex]).sorted(by: >)
    let majority = held[held.count / 2]
    guard majority > commitIndex, log.term(at: majority) == currentTerm else { return }
    commitIndex = majority
    applyCommitted()
    // Optional (4.11): send any commands that arrived in the meantime right away.
    if commitIndex < log.lastIndex { heartbeatTimer.fire() }
    // END 4.6
  }

  /// Applies newly committed entries in order and yields them to `commits` (Figure 2, All Servers).
  func applyCommitted() {
    // BEGIN 4.7 Applying entries
    while lastApplied < commitIndex, let entry = log[lastApplied.next] {
      lastApplied = lastApplied.next
      committed.yield(Commit(index: lastApplied, term: entry.term, command: entry.command))
      let answer = store.apply(entry.command)
      waiting.removeValue(forKey: lastApplied)?.resume(returning: .applied(answer))
    }
    // END 4.7
  }

  /// Proposes a client's command and waits for its outcome (§8).
  public func submit(_ command: Command) async -> Outcome {
    // BEGIN 4.9 Responding to clients
    guard role == .leader else { return .refused(leader: leader) }
    return await withCheckedContinuation { client in
      waiting[log.lastIndex.next] = client
      _ = propose(command)
    }
    // END 4.9
  }

  /// Responds `.unknown` to every waiting client, because its command may or may not be committed.
  func leadershipLost() {
    // BEGIN 4.9 Responding to clients
    let clients = waiting.sorted { $0.key < $1.key }
    waiting = [:]
    for (_, client) in clients { client.resume(returning: .unknown) }
    // END 4.9
  }

  // MARK: - Optional: fast log backtracking

  /// Returns the hint for a leader whose consistency check failed at `index` (end of §5.3).
  func conflict(at index: LogIndex) -> AppendEntries.Conflict {
    // BEGIN 4.11 Fast log backtracking
    guard let term = log.term(at: index) else {
      return AppendEntries.Conflict(term: nil, firstIndex: log.lastIndex.next)
    }
    var first = index
    while first > 1, log.term(at: first.previous) == term { first = first.previous }
    return AppendEntries.Conflict(term: term, firstIndex: first)
    // END 4.11
  }

  /// Returns the new `nextIndex` for a follower that failed the consistency check at `index`.
  func backingUp(from index: LogIndex, to conflict: AppendEntries.Conflict?) -> LogIndex {
    // BEGIN 4.11 Fast log backtracking
    guard let conflict else { return max(1, index) }
    var last = index
    while last > conflict.firstIndex, log.term(at: last.previous) != conflict.term {
      last = last.previous
    }
    return max(1, min(last, index))
    // END 4.11
  }
}

/// The replicated key-value store.
public struct KeyValueStore: StateMachine {
  var values: [String: String] = [:]
  public init() {}

  public mutating func apply(_ operation: KeyValue.Operation) -> KeyValue.Answer {
    // BEGIN 4.8 The key-value store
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
    // END 4.8
  }
}
