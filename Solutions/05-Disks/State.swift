// If your code doesn't compile, run `swift run workbook check 5`, which explains the error.

import Contracts
import Raft

/// Chapter 5: a server that persists its own state in a write-ahead log and recovers after a crash.
///
/// Elections.swift and Replication.swift have the code from chapters 3 and 4: the solution's, until
/// `carry 5` replaces it with yours.
public actor State: DisksContract {
  /// This server's ID.
  let id: ServerID
  /// The other servers in the cluster.
  let peers: [ServerID]
  /// The underlying network, which sends a request without persisting anything.
  let transport: any Network
  /// The network for sending RPCs to peers. It persists state first when necessary.
  nonisolated var network: PersistingNetwork { PersistingNetwork(server: self) }
  /// The timer that calls `electionTimeoutElapsed` when it fires.
  let electionTimer: any RestartableTimer
  /// The timer that calls `heartbeatIntervalElapsed` when it fires.
  let heartbeatTimer: any RestartableTimer

  // Storage.

  /// The directory that holds this server's files.
  let directory: any DataDirectory
  /// The name of the write-ahead log (WAL).
  let walFile = "log"
  /// The name under which a replacement for the WAL is written (5.9).
  let temporaryFile = "log.new"
  /// The latest state known to be durable.
  var durableState = PersistentState()
  /// The task of the most recent call to `persist`.
  var lastPersist: Task<Void, any Error>?

  // Persistent state: `persist` writes it to disk (Figure 2).

  /// The highest term this server has seen. Changing it clears `leader`.
  var currentTerm: Term = 0 {
    didSet { if currentTerm != oldValue { leader = nil } }
  }
  /// The candidate this server voted for in `currentTerm`, or `nil` if it hasn't voted.
  var votedFor: ServerID?
  /// The log, whose first entry has index 1.
  var log = Log()
  /// The persistent state as it is in memory, which may be ahead of `durableState`.
  var persistentState: PersistentState {
    PersistentState(currentTerm: currentTerm, votedFor: votedFor, log: log)
  }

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
    transport = setup.network
    electionTimer = setup.electionTimer
    heartbeatTimer = setup.heartbeatTimer
    directory = setup.directory
    (commits, commitContinuation) = AsyncStream.makeStream()
  }

  /// This server's state, for the host and the grader to inspect.
  public var report: ServerReport {
    ServerReport(
      persistent: persistentState, role: role, votes: votes, leader: role == .leader ? id : leader,
      commitIndex: commitIndex, lastApplied: lastApplied, nextIndex: nextIndex,
      matchIndex: matchIndex)
  }

  // MARK: - The write-ahead log

  /// Encodes a change as a record that `decodeRecords` can read back and verify.
  public func encodeRecord(_ change: WALChange) -> [UInt8] {
    let payload = change.bytes
    let length = UInt32(payload.count).bytes
    return length + checksum(length).bytes + checksum(payload).bytes + payload
  }

  /// Returns a file's changes and its valid length, which excludes any torn write.
  public func decodeRecords(_ bytes: [UInt8]) throws -> (changes: [WALChange], validLength: Int) {
    var changes: [WALChange] = []
    var offset = 0
    // Each record starts with a 12-byte header. An incomplete last record is a torn write.
    while offset + 12 <= bytes.count {
      let length = bytes[offset..<offset + 4]
      guard UInt32(bytes[offset + 4..<offset + 8]) == checksum(length) else {
        throw CorruptionError(at: offset, "length checksum mismatch")
      }
      // 0xFFFFFFFF is its own checksum, so a header of all ones would look like a torn write.
      guard UInt32(length) != .max else { throw CorruptionError(at: offset, "invalid length") }
      let end = offset + 12 + Int(UInt32(length))
      guard end <= bytes.count else { break }
      let payload = bytes[offset + 12..<end]
      guard UInt32(bytes[offset + 8..<offset + 12]) == checksum(payload) else {
        throw CorruptionError(at: offset, "payload checksum mismatch")
      }
      changes.append(try WALChange(payload))
      offset = end
    }
    return (changes, offset)
  }

  /// Returns the changes that turn `earlier` into `later`, or none if the states are equal.
  public func changes(from earlier: PersistentState, to later: PersistentState) -> [WALChange] {
    var changes: [WALChange] = []
    if earlier.currentTerm != later.currentTerm || earlier.votedFor != later.votedFor {
      changes.append(.promise(term: later.currentTerm, votedFor: later.votedFor))
    }
    let commonIndex = later.log.lastCommonIndex(with: earlier.log)
    if commonIndex < earlier.log.lastIndex || commonIndex < later.log.lastIndex {
      changes.append(.entries(later.log.suffix(from: commonIndex.next), after: commonIndex))
    }
    return changes
  }

  /// Rebuilds the persistent state by applying `changes` in order, starting from an empty state.
  public func replay(_ changes: [WALChange]) throws -> PersistentState {
    var state = PersistentState()
    for change in changes {
      switch change {
      case .promise(let term, let votedFor):
        state.currentTerm = term
        state.votedFor = votedFor
      case .entries(let entries, let index):
        guard index <= state.log.lastIndex else {
          throw LogGapError(after: state.log.lastIndex, before: index.next)
        }
        state.log.truncate(after: index)
        state.log.append(contentsOf: entries)
      }
    }
    return state
  }

  // MARK: - Persistence and recovery

  /// Persists the current state, and returns once the state at the time of the call is durable.
  public func persist() async throws {
    let previous = lastPersist
    let required = persistentState
    let task = Task {
      // Chaining the tasks runs them one at a time, and a failure propagates to later calls.
      try await previous?.value
      // Optional (5.11): skip redundant writes, so that the queue drains under steady writes.
      let isSuperseded = durableState.currentTerm > required.currentTerm
      if durableState.covers(required) || isSuperseded { return }
      let state = persistentState
      let changes = changes(from: durableState, to: state)
      if changes.isEmpty { return }
      try await directory.append(changes.flatMap(encodeRecord), to: walFile)
      try await directory.sync(walFile)
      durableState = state
      advanceCommitIndex()
    }
    lastPersist = task
    try await task.value
  }

  /// Recovers the persistent state from disk. A server with no WAL starts out empty.
  public func recover() async throws {
    let bytes = try await directory.read(walFile) ?? []
    durableState = try replay(decodeRecords(bytes).changes)
    currentTerm = durableState.currentTerm
    votedFor = durableState.votedFor
    log = durableState.log
    // Write a new file (5.9), which also drops any torn write. Truncating this one isn't enough
    // after a failed fsync: the page cache can hold records that no later fsync will write.
    try await compactWAL()
  }

  /// Passes a request to its handler, and replies once the state it depends on is durable.
  public func handleRequest(_ request: AnyMessage) async throws -> AnyMessage? {
    let reply = deliver(request)
    try await persist()
    return reply
  }

  // MARK: - The leader's own disk

  /// Commits the last entry that's durable on a quorum, if it's from this term (§5.3, §5.4.2).
  public func advanceCommitIndex() {
    guard role == .leader else { return }
    let durableIndex = log.lastCommonIndex(with: durableState.log)
    let matchIndexes = (peers.map { matchIndex[$0] ?? 0 } + [durableIndex]).sorted(by: >)
    let quorumIndex = matchIndexes[matchIndexes.count / 2]
    guard quorumIndex > commitIndex, log.term(at: quorumIndex) == currentTerm else { return }
    commitIndex = quorumIndex
    applyCommitted()
    // Optional: send any entries that arrived in the meantime right away.
    if commitIndex < log.lastIndex { heartbeatTimer.fire() }
  }

  /// Submits a client's command to the cluster and waits for the outcome (§8).
  public func submit(_ command: Command) async -> Outcome {
    guard role == .leader else { return .refused(leader: leader) }
    return await withCheckedContinuation { client in
      pendingClients[log.lastIndex.next] = client
      _ = propose(command)
      // Persist in parallel with replication. If the disk fails, the host stops the server.
      Task { try? await persist() }
    }
  }

  /// Atomically replaces the WAL with a new file that contains only the current state.
  public func compactWAL() async throws {
    let state = persistentState
    // A power failure during an earlier rewrite may have left a temporary file behind.
    try await directory.truncate(temporaryFile, to: 0)
    try await directory.append(
      changes(from: PersistentState(), to: state).flatMap(encodeRecord), to: temporaryFile)
    try await directory.sync(temporaryFile)
    try await directory.rename(temporaryFile, to: walFile)
    try await directory.syncDirectory()
    durableState = state
  }
}

/// A network that persists state before a request goes out, as `handleRequest` does for replies.
struct PersistingNetwork: Network {
  /// The server whose requests this network sends.
  let server: State

  /// Sends a request once the state it depends on is durable, and returns the reply.
  func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    // A leader can send entries while it's still writing them (5.8). Its term is already durable,
    // because it had to send RequestVote to win. Only a server with no peers skips that step.
    if !(request is AppendEntries) { try await server.persist() }
    return try await server.transport.send(request, to: peer)
  }
}

/// The key-value store from chapter 4, already implemented.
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
