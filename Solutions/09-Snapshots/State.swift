import Contracts
import Raft

/// Chapter 9: one server whose log does not grow for ever.
///
/// Given.swift has the new code that's provided for you. The other files have the solutions to
/// chapters 3, 4, 5 and 7, until `carry 9` puts your own code there.
public actor State: SnapshotsChapter {
  let id: ServerID
  let peers: [ServerID]
  let electionTimer, heartbeatTimer: any RestartableTimer
  /// The way to the peers, and in front of it the door that saves before anything leaves.
  let wire: any Network
  nonisolated var network: Door { Door(server: self) }

  /// The server's folder, and its two files there.
  let folder: any DataFolder
  let file = "log", snapshotFile = "snapshot"
  /// What the disk has, as far as this server knows.
  var saved = PersistentState()
  /// The save that began last.
  var saving: Task<Void, any Error>?

  // Persistent state: what `save` is for.
  /// A new term has no leader yet.
  var currentTerm: Term = 0 { didSet { if currentTerm != oldValue { leader = nil } } }
  var votedFor: ServerID?
  /// The entries after the snapshot.
  var log = Log()
  /// What the entries before the log have led to; nil where the log begins with the first of all.
  var snapshot: Snapshot?
  var persistent: PersistentState {
    PersistentState(currentTerm: currentTerm, votedFor: votedFor, log: log, snapshot: snapshot)
  }

  // Volatile state, as in chapter 5: gone after a crash.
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

  /// Puts everything that is applied into a snapshot, and takes these entries out of the log.
  public func takeSnapshot() {
    // BEGIN 9.2 Taking a snapshot
    guard lastApplied > log.baseIndex, let term = log.term(at: lastApplied) else { return }
    snapshot = Snapshot(
      lastIncludedIndex: lastApplied, lastIncludedTerm: term, servers: ([id] + peers).sorted(),
      contents: store.contents)
    log = Log(log.suffix(from: lastApplied.next), after: lastApplied, of: term)
    // END 9.2
  }

  /// Whether the log is so long by now that a snapshot is worth the work.
  public func isSnapshotDue() -> Bool {
    // BEGIN 9.3 When
    // Then a snapshot drops more entries than it writes values and sessions, so it pays for itself.
    lastApplied.number - log.baseIndex.number > store.size + 100
    // END 9.3
  }

  /// The same message, without the entries that are in this server's snapshot already. It begins
  /// before the log does.
  public func withoutCompacted(_ request: AppendEntries) -> AppendEntries {
    // BEGIN 9.4 A log that begins later
    let known = log.baseIndex.number - request.prevLogIndex.number
    return AppendEntries(
      term: request.term, leaderID: request.leaderID, prevLogIndex: log.baseIndex,
      prevLogTerm: log.baseTerm, entries: Array(request.entries.dropFirst(known)),
      leaderCommit: request.leaderCommit)
    // END 9.4
  }

  // MARK: - Two files

  /// Returns once the disk has everything that the server knows at the call.
  public func save() async throws {
    // BEGIN 9.5 Saved first, cut afterwards
    let earlier = saving
    let needed = persistent
    let save = Task {
      // One after the other. If one fails, so do all that come later.
      try await earlier?.value
      // Under steady writes there's always something new, so the queue would never drain.
      if saved.covers(needed), !isSnapshotDue() { return }
      if isSnapshotDue() { takeSnapshot() }
      let state = persistent
      if let snapshot = state.snapshot, snapshot != saved.snapshot {
        // A leader compares the two logs at every command. That takes no time if one is a beginning
        // of the other, so this is a beginning of the new log: as much of it as the disk has.
        let common = state.log.lastCommonIndex(with: saved.log)
        saved.log = state.log
        saved.log.truncate(after: common)
        try await write(file(of: snapshot), toNew: snapshotFile)
        // Only now may the file of the log lose what is in the snapshot.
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

  /// Goes on from what the files say. A server without files is a new one.
  public func open() async throws {
    // BEGIN 9.6 Starting from two files
    let logBytes = try await folder.read(file)
    if let bytes = try await folder.read(snapshotFile) {
      // The first start creates the log. Without it, the term, the vote and entries are lost.
      guard logBytes != nil else { throw MissingLog(file) }
      // Perhaps only the process had ended. Then the disk may not know the file's name yet.
      try await folder.syncFolder()
      let read = try snapshot(in: bytes)
      store = try SessionStore(contents: read.contents)
      (commitIndex, lastApplied) = (read.lastIncludedIndex, read.lastIncludedIndex)
      snapshot = read
    }
    saved = try replay(records(in: logBytes ?? []).changes)
    (currentTerm, votedFor, log) = (saved.currentTerm, saved.votedFor, saved.log)
    // What is saved next must not stand behind a torn end, or behind entries that count no more.
    try await writeLog(of: saved)
    // END 9.6
  }

  /// What the changes in the file of the log lead to, with the snapshot in place of what it has.
  public func replay(_ changes: [Change]) throws -> PersistentState {
    // BEGIN 9.6 Starting from two files
    let (last, term) = (snapshot?.lastIncludedIndex ?? 0, snapshot?.lastIncludedTerm ?? 0)
    var state = PersistentState(snapshot: snapshot)
    // The file begins where the log began when it was written: after this snapshot, or before.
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
    // Where the log has another entry at the end of the snapshot, nothing behind it counts.
    let rest = all?.term(at: last) == term ? all?.suffix(from: last.next) : nil
    state.log = Log(rest ?? [], after: last, of: term)
    return state
    // END 9.6
  }

  // MARK: - A peer that lacks more than the log has

  /// The snapshot for a peer that lacks entries which this log has no longer.
  public func snapshot(for peer: ServerID) -> InstallSnapshot? {
    // BEGIN 9.7 What a peer is missing
    guard let snapshot, let next = nextIndex[peer], next <= log.baseIndex else { return nil }
    return InstallSnapshot(term: currentTerm, leaderID: id, snapshot: snapshot)
    // END 9.7
  }

  /// Tells every peer at once that this server leads, if it does, and again an interval later.
  public func heartbeatIntervalElapsed() async {
    // BEGIN 9.7 What a peer is missing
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

  /// Takes the leader's snapshot in place of all that this server lacks.
  public func receive(_ request: InstallSnapshot) throws -> InstallSnapshot.Reply {
    // BEGIN 9.8 The leader's snapshot
    let new = request.snapshot
    let (last, term) = (new.lastIncludedIndex, new.lastIncludedTerm)
    // This may throw, so it comes before anything changes.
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

  /// Learns from the reply of `peer` to `request` that it has the snapshot.
  public func receive(
    _ reply: InstallSnapshot.Reply, from peer: ServerID, to request: InstallSnapshot
  ) {
    // BEGIN 9.9 Its reply
    observe(reply.term)
    guard role == .leader, request.term == currentTerm else { return }
    let match = request.snapshot.lastIncludedIndex
    matchIndex[peer] = max(matchIndex[peer] ?? 0, match)
    nextIndex[peer] = max(nextIndex[peer] ?? 1, match.next)
    advanceCommitIndex()
    // END 9.9
  }
}

/// The store of the servers: Given.swift has what it does with commands.
extension SessionStore: SnapshotMachine {
  /// Everything that a later answer may depend on: the store's `contents`.
  func makeContents() -> [UInt8] {
    // BEGIN 9.1 The store as bytes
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

  /// The store that had these contents.
  public init(contents: [UInt8]) throws {
    // BEGIN 9.1 The store as bytes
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
