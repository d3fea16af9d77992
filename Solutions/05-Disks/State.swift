import Contracts
import Raft

/// Chapter 5: one server that saves by itself, and forgets nothing that it has promised.
///
/// What chapters 3 and 4 had to say is in Elections.swift and Replication.swift, solved; `carry 5`
/// puts your own there.
public actor State: DisksChapter {
  let id: ServerID
  let peers: [ServerID]
  let electionTimer, heartbeatTimer: any RestartableTimer
  /// The way to the peers, and in front of it the door that you write: `network` leads through it.
  let wire: any Network
  nonisolated var network: Door { Door(server: self) }

  /// The server's folder, its file there, and the name of a new one that is not whole yet.
  let folder: any DataFolder
  let file = "log", draft = "log.new"
  /// What the disk has, as far as this server knows.
  var saved = PersistentState()
  /// The save that began last.
  var saving: Task<Void, any Error>?

  // Persistent state: what `save` is for (Figure 2).
  /// A new term has no leader yet.
  var currentTerm: Term = 0 { didSet { if currentTerm != oldValue { leader = nil } } }
  var votedFor: ServerID?
  var log = Log()
  var persistent: PersistentState {
    PersistentState(currentTerm: currentTerm, votedFor: votedFor, log: log)
  }

  // Volatile state, as in chapter 4: gone after a crash.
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

  // MARK: - A file of records

  /// A change as it stands in the file, so that `records` can read it.
  public func record(of change: Change) -> [UInt8] {
    // BEGIN 5.1 A record
    let bytes = change.bytes
    let length = UInt32(bytes.count).bytes
    return length + checksum(length).bytes + checksum(bytes).bytes + bytes
    // END 5.1
  }

  /// The changes whose records stand in a file, and how long the file is without a torn end.
  public func records(in bytes: [UInt8]) throws -> (changes: [Change], length: Int) {
    // BEGIN 5.2 The torn end
    var changes: [Change] = []
    var place = 0
    // A record begins with three numbers. Where the file ends before a record does, it was torn.
    while place + 12 <= bytes.count {
      let length = bytes[place..<place + 4]
      guard UInt32(bytes[place + 4..<place + 8]) == checksum(length) else {
        throw Damage(at: place, "the length does not fit its checksum")
      }
      let end = place + 12 + Int(UInt32(length))
      guard end <= bytes.count else { break }
      let change = bytes[place + 12..<end]
      guard UInt32(bytes[place + 8..<place + 12]) == checksum(change) else {
        throw Damage(at: place, "the change does not fit its checksum")
      }
      changes.append(try Change(change))
      place = end
    }
    return (changes, place)
    // END 5.2
  }

  /// What leads from one state to the next: nothing where nothing has changed.
  public func changes(from earlier: PersistentState, to later: PersistentState) -> [Change] {
    // BEGIN 5.3 What has changed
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

  /// What the changes lead to, from a new server on.
  public func replay(_ changes: [Change]) throws -> PersistentState {
    // BEGIN 5.4 Once more from the start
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

  // MARK: - Writing and reading

  /// Returns once the disk has everything that the server knows at the call.
  public func save() async throws {
    // BEGIN 5.5 Saving
    let earlier = saving
    let needed = persistent
    let save = Task {
      // One after the other. If one fails, so do all that come later.
      try await earlier?.value
      // Under steady writes there's always something new, so the queue would never drain.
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

  /// Goes on from what the files say. A server without files is a new one.
  public func open() async throws {
    // BEGIN 5.6 Opening
    let bytes = try await folder.read(file) ?? []
    let (changes, length) = try records(in: bytes)
    saved = try replay(changes)
    // The torn end has to go on the disk, too: the next record would stand behind it. Where there
    // is no file yet, this begins it.
    try await folder.cut(file, to: length)
    try await folder.sync(file)
    try await folder.syncFolder()
    (currentTerm, votedFor, log) = (saved.currentTerm, saved.votedFor, saved.log)
    // END 5.6
  }

  /// Hands a request to its rule, and returns the reply once the disk covers it.
  public func answer(_ request: AnyMessage) async throws -> AnyMessage? {
    // BEGIN 5.7 Save before you speak
    let reply = deliver(request)
    try await save()
    return reply
    // END 5.7
  }

  // MARK: - The leader's own disk

  /// Commits what a majority of disks holds, if it ends with an entry of this term (§5.3, §5.4.2).
  public func advanceCommitIndex() {
    // BEGIN 5.8 The leader's own disk
    guard role == .leader else { return }
    let own = log.lastCommonIndex(with: saved.log)
    let held = (peers.map { matchIndex[$0] ?? 0 } + [own]).sorted(by: >)
    let majority = held[held.count / 2]
    guard majority > commitIndex, log.term(at: majority) == currentTerm else { return }
    commitIndex = majority
    applyCommitted()
    // What has come meanwhile need not wait for the next heartbeat.
    if commitIndex < log.lastIndex { heartbeatTimer.fire() }
    // END 5.8
  }

  /// Hands a client's command to the cluster, and waits for what becomes of it (§8).
  public func submit(_ command: Command) async -> Outcome {
    // BEGIN 5.8 The leader's own disk
    guard role == .leader else { return .refused(leader: leader) }
    return await withCheckedContinuation { client in
      waiting[log.lastIndex.next] = client
      _ = propose(command)
      // Write to this disk while the peers write to theirs. If it fails, the host stops the server.
      Task { try? await save() }
    }
    // END 5.8
  }

  /// Writes the file anew, with the present state and nothing else.
  public func rewrite() async throws {
    // BEGIN 5.9 A new file
    let state = persistent
    // A draft may be there still, from a server that lost power while it wrote one.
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

/// The way to the peers. A request goes through it as a reply goes through `answer`.
struct Door: Network {
  let server: State

  func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    // BEGIN 5.7 Save before you speak
    // A leader's entries may leave while its own disk writes them (5.8). Its term is durable, since
    // it had to send RequestVote to win. Only a server without peers wins without that.
    if !(request is AppendEntries) { try await server.save() }
    return try await server.wire.send(request, to: peer)
    // END 5.7
  }
}

/// The store of chapter 4, solved.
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
