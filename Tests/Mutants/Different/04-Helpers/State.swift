import Contracts
import Raft

/// Chapter 4: a server that replicates a log (Raft, §5.3 and §5.4).
///
/// Leader election is in Elections.swift.
public actor State: ReplicationContract {
  /// This server's ID.
  let id: ServerID
  /// The other servers in the cluster.
  let peers: [ServerID]
  /// The number of servers that make a quorum.
  let quorumSize: Int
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
  /// On a leader, the index at which the entries of its own term begin.
  var termStartIndex: LogIndex = 1
  /// On a follower, the last index that the latest accepted request proved to match the leader.
  var lastVerifiedIndex: LogIndex = 0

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
    quorumSize = Quorum(of: setup.peers.count + 1).size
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

  /// Whether this server is the leader of `currentTerm`.
  var isLeader: Bool { role == .leader }

  /// The index that the next entry in the log will have.
  private var firstUnusedIndex: LogIndex { log.lastIndex.next }

  /// The last index that each server is known to share with the leader, including the leader.
  private var replicatedIndexes: [LogIndex] {
    peers.map { matchIndex[$0, default: 0] } + [log.lastIndex]
  }

  /// The highest index that a quorum has stored.
  private var quorumIndex: LogIndex {
    replicatedIndexes.sorted(by: >)[quorumSize - 1]
  }

  // MARK: - The election restriction

  /// Whether the candidate's log is at least as up to date as this server's (§5.4.1).
  public func isUpToDate(_ request: RequestVote) -> Bool {
    if request.lastLogTerm != log.lastTerm { return request.lastLogTerm > log.lastTerm }
    return request.lastLogIndex >= log.lastIndex
  }

  /// Returns a candidate's request, which includes the index and term of its last entry.
  func makeRequestVote() -> RequestVote {
    RequestVote(
      term: currentTerm, candidateID: id, lastLogIndex: log.lastIndex, lastLogTerm: log.lastTerm)
  }

  // MARK: - Log replication

  /// Appends a client's command to the log if this server is the leader (§5.3).
  public func propose(_ command: Command) -> ProposalResult {
    guard isLeader else { return .refused(leader: leader) }
    let index = appendToLog(command)
    // A server with no peers is a quorum by itself.
    advanceCommitIndex()
    return .accepted(index: index, term: currentTerm)
  }

  /// Resets `nextIndex` and `matchIndex`, because a new leader knows nothing about its peers' logs.
  func didBecomeLeader() {
    markTermStart()
    for peer in peers { resetProgress(of: peer) }
  }

  /// Returns a request with the entries `peer` is missing and the position just before them (§5.3).
  public func makeAppendEntries(for peer: ServerID) -> AppendEntries {
    let previous = prevLogIndex(for: peer)
    return AppendEntries(
      term: currentTerm, leaderID: id,
      prevLogIndex: previous, prevLogTerm: log.term(at: previous) ?? 0,
      entries: log.batch(from: previous.next), leaderCommit: commitIndex)
  }

  /// Runs the consistency check and, if it passes, merges the leader's entries into the log (§5.3).
  func appendEntries(from request: AppendEntries) -> AppendEntries.Reply {
    leader = request.leaderID
    guard hasEntry(at: request.prevLogIndex, term: request.prevLogTerm) else {
      return makeRejection(at: request.prevLogIndex)
    }
    merge(request.entries, after: request.prevLogIndex)
    followCommitIndex(request.leaderCommit)
    return AppendEntries.Reply(term: currentTerm, success: true)
  }

  /// Updates `nextIndex` and `matchIndex` from `peer`'s reply to `request` (§5.3).
  public func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries
  ) {
    observe(reply.term)
    guard isStillLeader(in: request.term) else { return }
    if reply.success {
      recordSuccess(of: request, from: peer)
      advanceCommitIndex()
    } else {
      recordRejection(of: request, from: peer, hint: reply.conflict)
    }
  }

  /// Commits up to the last entry stored on a quorum, if it's from the current term (§5.3, §5.4.2).
  public func advanceCommitIndex() {
    guard isLeader else { return }
    let index = quorumIndex
    if isFromCurrentTerm(index) { commit(through: index) }
  }

  /// Applies newly committed entries in order and yields them to `commits` (Figure 2, All Servers).
  func applyCommitted() {
    while lastApplied < commitIndex, let entry = log[lastApplied.next] {
      lastApplied = lastApplied.next
      applyEntry(entry, at: lastApplied)
    }
  }

  /// Proposes a client's command and waits for its outcome (§8).
  public func submit(_ command: Command) async -> Outcome {
    guard isLeader else { return .refused(leader: leader) }
    return await withCheckedContinuation { client in
      // With no peers, `propose` applies the command, so the client must already be waiting.
      pendingClients[firstUnusedIndex] = client
      _ = propose(command)
    }
  }

  /// Responds `.unknown` to every waiting client, because its command may or may not be committed.
  func didStepDown() {
    for index in pendingClients.keys.sorted() { respond(at: index, with: .unknown) }
  }

  // MARK: - Leader helpers

  /// Returns whether this server is currently the leader of `term`.
  private func isStillLeader(in term: Term) -> Bool {
    isLeader && term == currentTerm
  }

  /// Records where the inherited entries end and this leader's own begin.
  private func markTermStart() {
    termStartIndex = firstUnusedIndex
  }

  /// Returns whether this leader created the entry at `index`.
  private func isFromCurrentTerm(_ index: LogIndex) -> Bool {
    index >= termStartIndex
  }

  /// Appends `command` in the current term, and returns its index.
  private func appendToLog(_ command: Command) -> LogIndex {
    log.append(LogEntry(term: currentTerm, command: command))
    return log.lastIndex
  }

  /// Forgets what was known about `peer`'s log, and guesses that it has caught up.
  private func resetProgress(of peer: ServerID) {
    nextIndex[peer] = firstUnusedIndex
    matchIndex[peer] = 0
  }

  /// Returns the index just before the next entry to send to `peer`.
  private func prevLogIndex(for peer: ServerID) -> LogIndex {
    (nextIndex[peer] ?? firstUnusedIndex).previous
  }

  /// Records that `peer` has stored every entry in `request`.
  private func recordSuccess(of request: AppendEntries, from peer: ServerID) {
    let confirmed = request.prevLogIndex + request.entries.count
    let match = max(matchIndex[peer, default: 0], confirmed)
    matchIndex[peer] = match
    nextIndex[peer] = match.next
  }

  /// Moves `peer`'s `nextIndex` back, unless it has changed since `request` was sent.
  private func recordRejection(
    of request: AppendEntries, from peer: ServerID, hint: AppendEntries.ConflictHint?
  ) {
    guard request.prevLogIndex == prevLogIndex(for: peer) else { return }
    nextIndex[peer] = nextIndex(afterRejectionAt: request.prevLogIndex, hint: hint)
  }

  // MARK: - Follower helpers

  /// Returns whether the log has an entry from `term` at `index`.
  private func hasEntry(at index: LogIndex, term: Term) -> Bool {
    log.term(at: index) == term
  }

  /// Returns the reply to a request that failed the consistency check at `index`.
  private func makeRejection(at index: LogIndex) -> AppendEntries.Reply {
    AppendEntries.Reply(term: currentTerm, success: false, conflict: conflictHint(at: index))
  }

  /// Stores the leader's entries after `previous`, and records how far the logs now match.
  private func merge(_ entries: [LogEntry], after previous: LogIndex) {
    for (offset, entry) in entries.enumerated() {
      storeEntry(entry, at: previous.next + offset)
    }
    lastVerifiedIndex = previous + entries.count
  }

  /// Stores `entry` at `index`, replacing a conflicting entry and everything after it.
  private func storeEntry(_ entry: LogEntry, at index: LogIndex) {
    if hasEntry(at: index, term: entry.term) { return }
    log.truncate(after: index.previous)
    log.append(entry)
  }

  /// Commits the entries that the leader has committed and this server is known to share.
  private func followCommitIndex(_ leaderCommit: LogIndex) {
    commit(through: min(leaderCommit, lastVerifiedIndex))
  }

  // MARK: - Committing and applying

  /// Raises `commitIndex` to `index`, and applies the newly committed entries.
  private func commit(through index: LogIndex) {
    guard index > commitIndex else { return }
    commitIndex = index
    applyCommitted()
  }

  /// Applies one committed entry, and responds to its client if one is waiting.
  private func applyEntry(_ entry: LogEntry, at index: LogIndex) {
    publish(entry, at: index)
    let response = store.apply(entry.command)
    respond(at: index, with: .applied(response))
  }

  /// Yields a committed entry to `commits`.
  private func publish(_ entry: LogEntry, at index: LogIndex) {
    commitContinuation.yield(CommittedEntry(index: index, term: entry.term, command: entry.command))
  }

  /// Resumes the client that's waiting for the entry at `index`, if there is one.
  private func respond(at index: LogIndex, with outcome: Outcome) {
    pendingClients.removeValue(forKey: index)?.resume(returning: outcome)
  }

  // MARK: - Optional: fast log backtracking

  /// Returns the hint for a leader whose consistency check failed at `index` (end of §5.3).
  func conflictHint(at index: LogIndex) -> AppendEntries.ConflictHint? {
    nil
  }

  /// Returns the new `nextIndex` for a follower that failed the consistency check at `index`.
  func nextIndex(afterRejectionAt index: LogIndex, hint: AppendEntries.ConflictHint?) -> LogIndex {
    max(1, index)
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
      return .swapped(compareAndSet(key, from: expected, to: value))
    }
  }

  /// Sets `key` to `value` if its current value is `expected`, and returns whether it did.
  private mutating func compareAndSet(
    _ key: String, from expected: String?, to value: String
  ) -> Bool {
    guard holds(expected, forKey: key) else { return false }
    values[key] = value
    return true
  }

  /// Returns whether `key` has the expected value, where `nil` means that the key is missing.
  private func holds(_ expected: String?, forKey key: String) -> Bool {
    values[key] == expected
  }
}

extension State {
  public static func anyLogPuzzle() -> [PuzzleMove] {
    [
      .elect(1, asking: 2), .write(to: 1), .replicate(from: 1, to: 2),
      .elect(3, asking: 1), .write(to: 3), .replicate(from: 3, to: 1),
    ]
  }

  public static func longerLogPuzzle() -> [PuzzleMove] {
    [
      .elect(1, asking: 2), .elect(2, asking: 3), .write(to: 1),
      .write(to: 2), .replicate(from: 2, to: 3), .elect(1, asking: 2),
      .replicate(from: 1, to: 2),
    ]
  }

  public static func oldTermPuzzle() -> [PuzzleMove] {
    [
      .elect(1, asking: 2), .elect(2, asking: 3), .write(to: 1),
      .elect(1, asking: 3), .replicate(from: 1, to: 3), .write(to: 2),
      .elect(2, asking: 1), .replicate(from: 2, to: 1),
    ]
  }
}
