import Contracts
import Raft

/// Chapter 9: a Raft server that compacts its log by taking snapshots.
///
/// Given.swift contains the new code that's provided for you. The other files contain the solutions
/// to chapters 3, 4, 5 and 7, until `carry 9` replaces them with your own code.
public actor State: SnapshotsChapter {
  let id: ServerID
  let peers: [ServerID]
  let electionTimer, heartbeatTimer: any RestartableTimer
  /// The underlying network. Send through `network`, which persists state first when necessary.
  let wire: any Network
  nonisolated var network: Door { Door(server: self) }

  /// The server's data directory, which holds the log file and the snapshot file.
  let folder: any DataFolder
  let file = "log", snapshotFile = "snapshot"
  /// The state that's known to be on disk.
  var saved = PersistentState()
  /// The most recently started save.
  var saving: Task<Void, any Error>?

  // Persistent state, which `save` writes to disk.
  /// The latest term this server has seen. Entering a new term clears `leader`.
  var currentTerm: Term = 0 { didSet { if currentTerm != oldValue { leader = nil } } }
  var votedFor: ServerID?
  /// The entries after the snapshot.
  var log = Log()
  /// The snapshot that replaces the compacted entries, or nil if the log still starts at index 1.
  var snapshot: Snapshot?
  var persistent: PersistentState {
    PersistentState(currentTerm: currentTerm, votedFor: votedFor, log: log, snapshot: snapshot)
  }

  // Volatile state, as in chapter 5. It's lost in a crash.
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
  public var store = SessionStore()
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

  // MARK: - Taking a snapshot

  /// Takes a snapshot of the applied state and removes the entries it covers from the log.
  public func takeSnapshot() {
    // BEGIN 9.2 Taking a snapshot
    guard lastApplied > log.baseIndex, let term = log.term(at: lastApplied) else { return }
    snapshot = Snapshot(
      lastIncludedIndex: lastApplied, lastIncludedTerm: term, servers: ([id] + peers).sorted(),
      contents: store.contents)
    log = Log(log.suffix(from: lastApplied.next), after: lastApplied, of: term)
    // END 9.2
  }

  /// Returns whether the log has grown long enough to be worth compacting.
  public func isSnapshotDue() -> Bool {
    // BEGIN 9.3 When to compact
    // A snapshot pays for itself once it discards more entries than it writes values and sessions.
    lastApplied.number - log.baseIndex.number > store.size + 100
    // END 9.3
  }

  /// Returns a copy of `request` without the entries that this server's snapshot already covers.
  /// It's called only for a request that starts before the beginning of the log.
  public func withoutCompacted(_ request: AppendEntries) -> AppendEntries {
    // BEGIN 9.4 Appending after compaction
    let known = log.baseIndex.number - request.prevLogIndex.number
    return AppendEntries(
      term: request.term, leaderID: request.leaderID, prevLogIndex: log.baseIndex,
      prevLogTerm: log.baseTerm, entries: Array(request.entries.dropFirst(known)),
      leaderCommit: request.leaderCommit)
    // END 9.4
  }

  // MARK: - Persistence and recovery

  /// Returns once all the state that the server had at the time of the call is durable.
  public func save() async throws {
    // BEGIN 9.5 Persisting a snapshot
    let earlier = saving
    let needed = persistent
    let save = Task {
      // Saves run one at a time. If one fails, every later one fails too.
      try await earlier?.value
      // Under steady writes there's always more to save. Without this, the queue would never drain.
      if saved.covers(needed), !isSnapshotDue() { return }
      if isSnapshotDue() { takeSnapshot() }
      let state = persistent
      if let snapshot = state.snapshot, snapshot != saved.snapshot {
        // A leader compares `log` with `saved.log` on every command, which is fast only if one is a
        // prefix of the other. So use the prefix of the compacted log that's already on disk.
        let common = state.log.lastCommonIndex(with: saved.log)
        saved.log = state.log
        saved.log.truncate(after: common)
        try await write(file(of: snapshot), toNew: snapshotFile)
        // The snapshot is durable, so it's safe to drop its entries from the log file.
        try await writeLog(of: state)
      } else {
        let changes = changes(from: saved, to: state)
        if changes.isEmpty { return }
        try await folder.append(changes.flatMap(record), to: file)
        try await folder.sync(file)
      }
      saved = state
      advanceCommitIndex()
    }
    saving = save
    try await save.value
    // END 9.5
  }

  /// Recovers the server's state from its files. If there are none, it starts as a new server.
  public func open() async throws {
    // BEGIN 9.6 Recovering from a snapshot
    let logBytes = try await folder.read(file)
    if let bytes = try await folder.read(snapshotFile) {
      // The first start creates the log file. If it's gone, so are the term, vote and entries.
      guard logBytes != nil else { throw MissingLog(file) }
      // If only the process crashed, the snapshot's directory entry may not be durable yet.
      try await folder.syncFolder()
      let read = try snapshot(in: bytes)
      store = try SessionStore(contents: read.contents)
      (commitIndex, lastApplied) = (read.lastIncludedIndex, read.lastIncludedIndex)
      snapshot = read
    }
    saved = try replay(records(in: logBytes ?? []).changes)
    (currentTerm, votedFor, log) = (saved.currentTerm, saved.votedFor, saved.log)
    // Rewrite the file, so that new records never follow a torn write or discarded entries.
    try await writeLog(of: saved)
    // END 9.6
  }

  /// Returns the state that results from replaying the log file's changes on top of the snapshot.
  public func replay(_ changes: [Change]) throws -> PersistentState {
    // BEGIN 9.6 Recovering from a snapshot
    let (last, term) = (snapshot?.lastIncludedIndex ?? 0, snapshot?.lastIncludedTerm ?? 0)
    var state = PersistentState(snapshot: snapshot)
    // The file may predate this snapshot, in which case it starts before the snapshot ends.
    var all: Log?
    for change in changes {
      switch change {
      case .promise(let term, let votedFor): (state.currentTerm, state.votedFor) = (term, votedFor)
      case .entries(let entries, let index):
        var log = all ?? Log([], after: min(index, last), of: index < last ? 0 : term)
        guard index <= log.lastIndex else { throw Gap(after: log.lastIndex, before: index.next) }
        log.truncate(after: index)
        log.append(contentsOf: entries)
        all = log
      }
    }
    // If the log conflicts with the snapshot's last entry, discard everything after that entry.
    let rest = all?.term(at: last) == term ? all?.suffix(from: last.next) : nil
    state.log = Log(rest ?? [], after: last, of: term)
    return state
    // END 9.6
  }

  // MARK: - InstallSnapshot

  /// Returns the request for a peer that needs compacted entries, or nil if the log is enough.
  public func snapshot(for peer: ServerID) -> InstallSnapshot? {
    // BEGIN 9.7 Sending a snapshot
    guard let snapshot, let next = nextIndex[peer], next <= log.baseIndex else { return nil }
    return InstallSnapshot(term: currentTerm, leaderID: id, snapshot: snapshot)
    // END 9.7
  }

  /// As the leader, sends every peer its entries or the snapshot, and schedules the next heartbeat.
  public func heartbeatIntervalElapsed() async {
    // BEGIN 9.7 Sending a snapshot
    guard role == .leader else { return }
    heartbeatTimer.restart()
    await withDiscardingTaskGroup { group in
      for peer in peers {
        if let request = snapshot(for: peer) {
          group.addTask {
            guard let reply = try? await self.network.send(request, to: peer) else { return }
            await self.receive(reply, from: peer, to: request)
          }
        } else {
          let request = entries(for: peer)
          group.addTask {
            guard let reply = try? await self.network.send(request, to: peer) else { return }
            await self.receive(reply, from: peer, to: request)
          }
        }
      }
    }
    // END 9.7
  }

  /// Installs the leader's snapshot, if it covers entries that this server hasn't committed.
  public func receive(_ request: InstallSnapshot) throws -> InstallSnapshot.Reply {
    // BEGIN 9.8 Installing a snapshot
    let new = request.snapshot
    let (last, term) = (new.lastIncludedIndex, new.lastIncludedTerm)
    // Decoding can throw, so do it before changing any state.
    let contents = last > commitIndex ? try SessionStore(contents: new.contents) : store
    observe(request.term)
    guard request.term == currentTerm else { return InstallSnapshot.Reply(term: currentTerm) }
    role = .follower
    leader = request.leaderID
    electionTimer.restart()
    if last > commitIndex {
      let rest = log.term(at: last) == term ? log.suffix(from: last.next) : []
      log = Log(rest, after: last, of: term)
      (snapshot, store, commitIndex, lastApplied) = (new, contents, last, last)
    }
    return InstallSnapshot.Reply(term: currentTerm)
    // END 9.8
  }

  /// Handles a peer's acknowledgment of the snapshot in `request`.
  public func receive(
    _ reply: InstallSnapshot.Reply, from peer: ServerID, to request: InstallSnapshot
  ) {
    // BEGIN 9.9 Handling the snapshot reply
    observe(reply.term)
    guard role == .leader, request.term == currentTerm else { return }
    let match = request.snapshot.lastIncludedIndex
    matchIndex[peer] = max(matchIndex[peer] ?? 0, match)
    nextIndex[peer] = max(nextIndex[peer] ?? 1, match.next)
    advanceCommitIndex()
    // END 9.9
  }
}

/// Snapshot support for the state machine. Given.swift defines how it applies commands.
extension SessionStore: SnapshotMachine {
  /// Serializes everything that a future response could depend on. It provides `contents`.
  func makeContents() -> [UInt8] {
    // BEGIN 9.1 Serializing the store
    var texts = [Self.format, "\(machine.registered)", "\(machine.requests)"]
    texts.append("\(machine.sessions.count)")
    for (client, session) in machine.sessions.sorted(by: { $0.key < $1.key }) {
      texts += ["\(client)", "\(session.firstAwaited)", "\(session.lastRequest)"]
      texts.append("\(session.answers.count)")
      for (number, answer) in session.answers.sorted(by: { $0.key < $1.key }) {
        texts += ["\(number)", answer.text]
      }
    }
    let values = machine.store.values
    for key in values.keys.sorted() { texts += [key, values[key, default: ""]] }
    return bytes(of: texts)
    // END 9.1
  }

  /// Restores a store from its serialized contents.
  public init(contents: [UInt8]) throws {
    // BEGIN 9.1 Serializing the store
    var texts = try texts(in: contents)[...]
    guard texts.first == Self.format else {
      try readFirstFormat(texts)
      return
    }
    texts.removeFirst()
    machine.registered = try number(texts.popFirst())
    machine.requests = try number(texts.popFirst())
    for _ in 0..<(try number(texts.popFirst())) {
      let client = try number(texts.popFirst())
      var session = Session()
      session.firstAwaited = try number(texts.popFirst())
      session.lastRequest = try number(texts.popFirst())
      for _ in 0..<(try number(texts.popFirst())) {
        let command = try number(texts.popFirst())
        guard let answer = KeyValue.Answer(text: texts.popFirst() ?? "") else { throw NotAStore() }
        session.answers[command] = answer
      }
      machine.sessions[client] = session
    }
    while let key = texts.popFirst() {
      guard let value = texts.popFirst() else { throw NotAStore() }
      machine.store.values[key] = value
    }
    // END 9.1
  }
}
