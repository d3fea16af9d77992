import Contracts
import Raft

/// The solution to chapter 9. `carry 10` replaces these functions with your own.
extension State {
  // MARK: - Log compaction

  /// Whether the log is so long by now that a snapshot is worth the work.
  public func isSnapshotDue() -> Bool {
    // Then a snapshot drops more entries than it writes values and sessions, so it pays for itself.
    lastApplied.number - log.baseIndex.number > store.size + 100
  }

  /// The same message, without the entries that are in this server's snapshot already. It begins
  /// before the log does.
  public func withoutCompacted(_ request: AppendEntries) -> AppendEntries {
    let known = log.baseIndex.number - request.prevLogIndex.number
    return AppendEntries(
      term: request.term, leaderID: request.leaderID, prevLogIndex: log.baseIndex,
      prevLogTerm: log.baseTerm, entries: Array(request.entries.dropFirst(known)),
      leaderCommit: request.leaderCommit)
  }

  // MARK: - Persistence and recovery

  /// Returns once the disk has everything that the server knows at the call.
  public func save() async throws {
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
  }

  /// Goes on from what the files say. A server without files is a new one.
  public func open() async throws {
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
  }

  /// What the changes in the file of the log lead to, with the snapshot in place of what it has.
  public func replay(_ changes: [Change]) throws -> PersistentState {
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
  }

  // MARK: - InstallSnapshot

  /// The snapshot for a peer that lacks entries which this log has no longer.
  public func snapshot(for peer: ServerID) -> InstallSnapshot? {
    guard let snapshot, let next = nextIndex[peer], next <= log.baseIndex else { return nil }
    return InstallSnapshot(term: currentTerm, leaderID: id, snapshot: snapshot)
  }

  /// Takes the leader's snapshot in place of all that this server lacks.
  public func receive(_ request: InstallSnapshot) throws -> InstallSnapshot.Reply {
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
  }

  /// Learns from the reply of `peer` to `request` that it has the snapshot.
  public func receive(
    _ reply: InstallSnapshot.Reply, from peer: ServerID, to request: InstallSnapshot
  ) {
    observe(reply.term)
    guard role == .leader, request.term == currentTerm else { return }
    let match = request.snapshot.lastIncludedIndex
    matchIndex[peer] = max(matchIndex[peer] ?? 0, match)
    nextIndex[peer] = max(nextIndex[peer] ?? 1, match.next)
    advanceCommitIndex()
  }
}

/// Snapshot support for the state machine. Given.swift defines how it applies commands.
extension SessionStore: SnapshotMachine {
  /// Everything that a later answer may depend on: the store's `contents`.
  func makeContents() -> [UInt8] {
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
  }

  /// The store that had these contents.
  public init(contents: [UInt8]) throws {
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
  }
}
