import Contracts
import Raft

/// Chapter 5: a server that persists its own state in a write-ahead log and recovers after a crash.
///
/// Elections.swift and Replication.swift contain the solutions to chapters 3 and 4. Run `carry 5`
/// to replace them with your own.
public actor State: DisksChapter {
  let id: ServerID
  let peers: [ServerID]
  let electionTimer, heartbeatTimer: any RestartableTimer
  /// The underlying transport. Requests sent on `network` pass through your `Door` first.
  let wire: any Network
  nonisolated var network: Door { Door(server: self) }

  /// The data directory, the name of the write-ahead log, and the temporary file for `rewrite`.
  let folder: any DataFolder
  let file = "log", draft = "log.new"
  /// The latest state known to be durable.
  var saved = PersistentState()
  /// The most recently started save.
  var saving: Task<Void, any Error>?

  // Persistent state, which `save` writes to disk (Figure 2).
  /// The latest term this server has seen. Changing it clears `leader`.
  var currentTerm: Term = 0 { didSet { if currentTerm != oldValue { leader = nil } } }
  var votedFor: ServerID?
  var log = Log()
  var persistent: PersistentState {
    PersistentState(currentTerm: currentTerm, votedFor: votedFor, log: log)
  }

  // Volatile state, as in chapter 4. A crash erases it.
  var role = Role.follower {
    didSet {
      if role == .leader, oldValue != .leader { leadershipWon() }
      if role != .leader, !waiting.isEmpty { leadershipLost() }
    }
  }
  var votes: Set<ServerID> = []
  var leader: ServerID?
  var commitIndex: LogIndex = 0, lastApplied: LogIndex = 0
  var nextIndex: [ServerID: LogIndex] = [:], matchIndex: [ServerID: LogIndex] = [:]
  public nonisolated let commits: AsyncStream<Commit>
  let committed: AsyncStream<Commit>.Continuation
  public var store = KeyValueStore()
  var waiting: [LogIndex: CheckedContinuation<Outcome, Never>] = [:]

  public init(_ setup: ServerSetup) {
    (id, peers, wire, folder) = (setup.id, setup.peers, setup.network, setup.folder)
    (electionTimer, heartbeatTimer) = (setup.electionTimer, setup.heartbeatTimer)
    (commits, committed) = AsyncStream.makeStream()
  }

  public var report: ServerReport {
    ServerReport(
      persistent: persistent, role: role, votes: votes, leader: role == .leader ? id : leader,
      commitIndex: commitIndex, lastApplied: lastApplied, nextIndex: nextIndex,
      matchIndex: matchIndex)
  }

  // MARK: - The write-ahead log

  /// Encodes a change as a record that `records(in:)` can read back and verify.
  public func record(of change: Change) -> [UInt8] {
    // BEGIN 5.1 Encoding a record
    let bytes = change.bytes
    let length = UInt32(bytes.count).bytes
    return length + checksum(length).bytes + checksum(bytes).bytes + bytes
    // END 5.1
  }

  /// Returns a file's changes and its valid length, which excludes any torn write.
  public func records(in bytes: [UInt8]) throws -> (changes: [Change], length: Int) {
    // BEGIN 5.2 Torn writes
    var changes: [Change] = []
    var offset = 0
    // Each record starts with a 12-byte header. An incomplete last record is a torn write.
    while offset + 12 <= bytes.count {
      let length = bytes[offset..<offset + 4]
      guard UInt32(bytes[offset + 4..<offset + 8]) == checksum(length) else {
        throw Damage(at: offset, "length checksum mismatch")
      }
      // 0xFFFFFFFF is its own checksum, so a header of all ones would look like a torn write.
      guard UInt32(length) != .max else { throw Damage(at: offset, "invalid length") }
      let end = offset + 12 + Int(UInt32(length))
      guard end <= bytes.count else { break }
      let change = bytes[offset + 12..<end]
      guard UInt32(bytes[offset + 8..<offset + 12]) == checksum(change) else {
        throw Damage(at: offset, "payload checksum mismatch")
      }
      changes.append(try Change(change))
      offset = end
    }
    return (changes, offset)
    // END 5.2
  }

  /// Returns the changes that turn `earlier` into `later`, or none if the states are equal.
  public func changes(from earlier: PersistentState, to later: PersistentState) -> [Change] {
    // BEGIN 5.3 Computing changes
    var changes: [Change] = []
    if earlier.currentTerm != later.currentTerm || earlier.votedFor != later.votedFor {
      changes.append(.promise(term: later.currentTerm, votedFor: later.votedFor))
    }
    let common = later.log.lastCommonIndex(with: earlier.log)
    if common < earlier.log.lastIndex || common < later.log.lastIndex {
      changes.append(.entries(later.log.suffix(from: common.next), after: common))
    }
    return changes
    // END 5.3
  }

  /// Rebuilds the persistent state by applying `changes` in order, starting from an empty state.
  public func replay(_ changes: [Change]) throws -> PersistentState {
    // BEGIN 5.4 Replaying the write-ahead log
    var state = PersistentState()
    for change in changes {
      switch change {
      case .promise(let term, let votedFor):
        state.currentTerm = term
        state.votedFor = votedFor
      case .entries(let entries, let index):
        guard index <= state.log.lastIndex else {
          throw Gap(after: state.log.lastIndex, before: index.next)
        }
        state.log.truncate(after: index)
        state.log.append(contentsOf: entries)
      }
    }
    return state
    // END 5.4
  }

  // MARK: - Persistence and recovery

  /// Persists the current state, and returns once the state at the time of the call is durable.
  public func save() async throws {
    // BEGIN 5.5 Persisting state
    let earlier = saving
    let needed = persistent
    let save = Task {
      // Chaining the saves runs them one at a time, and a failure propagates to later saves.
      try await earlier?.value
      // Optional (5.11): skip redundant saves, so that the queue drains under steady writes.
      if saved.covers(needed) { return }
      let state = persistent
      let changes = changes(from: saved, to: state)
      if changes.isEmpty { return }
      try await folder.append(changes.flatMap(record), to: file)
      try await folder.sync(file)
      saved = state
      advanceCommitIndex()
    }
    saving = save
    try await save.value
    // END 5.5
  }

  /// Recovers the persistent state from disk. A server with no log file starts out empty.
  public func open() async throws {
    // BEGIN 5.6 Crash recovery
    let bytes = try await folder.read(file) ?? []
    let (changes, length) = try records(in: bytes)
    saved = try replay(changes)
    // Truncate any torn write, or the next record would land after it and be unreadable. This also
    // creates the file if it doesn't exist.
    try await folder.cut(file, to: length)
    try await folder.sync(file)
    try await folder.syncFolder()
    (currentTerm, votedFor, log) = (saved.currentTerm, saved.votedFor, saved.log)
    // END 5.6
  }

  /// Passes a request to its handler, and replies once the state it depends on is durable.
  public func answer(_ request: AnyMessage) async throws -> AnyMessage? {
    // BEGIN 5.7 Persisting before sending
    let reply = deliver(request)
    try await save()
    return reply
    // END 5.7
  }

  // MARK: - The leader's own disk

  /// Commits the last entry that's durable on a quorum, if it's from this term (§5.3, §5.4.2).
  public func advanceCommitIndex() {
    // BEGIN 5.8 The leader's own disk
    guard role == .leader else { return }
    let own = log.lastCommonIndex(with: saved.log)
    let held = (peers.map { matchIndex[$0] ?? 0 } + [own]).sorted(by: >)
    let majority = held[held.count / 2]
    guard majority > commitIndex, log.term(at: majority) == currentTerm else { return }
    commitIndex = majority
    applyCommitted()
    // Optional: send any entries that arrived in the meantime right away.
    if commitIndex < log.lastIndex { heartbeatTimer.fire() }
    // END 5.8
  }

  /// Submits a client's command to the cluster and waits for the outcome (§8).
  public func submit(_ command: Command) async -> Outcome {
    // BEGIN 5.8 The leader's own disk
    guard role == .leader else { return .refused(leader: leader) }
    return await withCheckedContinuation { client in
      waiting[log.lastIndex.next] = client
      _ = propose(command)
      // Persist in parallel with replication. If the disk fails, the host stops the server.
      Task { try? await save() }
    }
    // END 5.8
  }

  /// Atomically replaces the log file with a new file that contains only the current state.
  public func rewrite() async throws {
    // BEGIN 5.9 Rewriting the log file
    let state = persistent
    // A power failure during an earlier rewrite may have left a temporary file behind.
    try await folder.cut(draft, to: 0)
    try await folder.append(
      changes(from: PersistentState(), to: state).flatMap(record), to: draft)
    try await folder.sync(draft)
    try await folder.replace(file, with: draft)
    try await folder.syncFolder()
    saved = state
    // END 5.9
  }
}

/// A network wrapper that persists state before a request goes out, as `answer` does for replies.
struct Door: Network {
  let server: State

  func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    // BEGIN 5.7 Persisting before sending
    // A leader can send entries while it's still writing them (5.8). Its term is already durable,
    // because it had to send RequestVote to win. Only a server with no peers skips that step.
    if !(request is AppendEntries) { try await server.save() }
    return try await server.wire.send(request, to: peer)
    // END 5.7
  }
}

/// The key-value store from chapter 4, already implemented.
public struct KeyValueStore: StateMachine {
  var values: [String: String] = [:]
  public init() {}

  public mutating func apply(_ operation: KeyValue.Operation) -> KeyValue.Answer {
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
