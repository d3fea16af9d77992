internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting

/// The log of a cluster in which S2 leads. Its entries put values, delete one, register clients,
/// and have a client's numbers. So it shows in the store if one is left out, or carried out twice.
enum LogFixture {
  /// S2 leads in this term. The entries are older.
  static let currentTerm: Term = 9

  static func term(at index: Int) -> Term { index == 0 ? 0 : Term(min(index / 4 + 1, 8)) }

  static func entry(_ index: Int) -> LogEntry {
    let put = KeyValue.Operation.put(key: "k\(index % 5)", value: "\(index)")
    let command =
      switch index % 10 {
      // With more clients, each registration would search a full session table for the oldest.
      case 0 where index <= 2_000, 5 where index <= 2_000: ClientRequest.register.command
      case 6: KeyValue.Operation.delete(key: "k1").command
      case 7: sessionCommand(1, index, put)
      default: put.command
      }
    return LogEntry(term: term(at: index), command: command)
  }

  static func sessionCommand(
    _ client: Int, _ number: Int, awaiting first: Int? = nil, _ operation: KeyValue.Operation
  ) -> Command {
    let command = NumberedCommand(
      client: client, number: number, firstAwaited: first ?? number, operation)
    return ClientRequest.command(command).command
  }

  /// A store to which the entries up to `last` were applied.
  static func store<Store: StateMachine>(upTo last: Int, of _: Store.Type) -> Store {
    var store = Store()
    for index in stride(from: 1, through: last, by: 1) { _ = store.apply(entry(index).command) }
    return store
  }

  /// A snapshot whose contents no store has made.
  static let unreadableSnapshot = Snapshot(
    lastIncludedIndex: 6, lastIncludedTerm: term(at: 6), servers: [1, 2, 3],
    contents: [UInt8](repeating: 0xFF, count: 50))

  /// A snapshot of S2's, with a store of this type.
  static func snapshot<Store: SnapshotMachine>(
    upTo last: Int, term: Term? = nil, of _: Store.Type
  ) -> Snapshot {
    Snapshot(
      lastIncludedIndex: LogIndex(last), lastIncludedTerm: term ?? Self.term(at: last),
      servers: [1, 2, 3], contents: store(upTo: last, of: Store.self).contents)
  }
}

extension StateMachine {
  /// What a client would read at each of the four keys, and what it knows of clients.
  var storeDescription: String {
    var copy = self
    let values = (1...4).map { key in
      if case .value(let value?) = copy.apply(.get(key: "k\(key)")) { return "k\(key) \(value)" }
      return "k\(key) nothing"
    }
    let next =
      if case .registered(let client) = copy.apply(ClientRequest.register.command) { client } else {
        0
      }
    let again = copy.apply(LogFixture.sessionCommand(1, 7, .get(key: "none")))
    return values.joined(separator: ", ") + ", \(next - 1) clients"
      + (again == .value(nil) || next == 1
        ? "" : ", \(again == .done ? "an" : "a later") answer for client 1")
  }
}

extension CheckContext {
  /// Expects of S1 what `reference` says, or tells what it has.
  func expect(
    _ isRight: Bool, _ happened: String, _ report: ServerReport, reference: String
  ) throws {
    try expect(
      isRight, happened, [Fact("S1 has", report.snapshotDescription)], reference: reference)
  }

  /// Expects a store to which the entries up to `last` were applied, each of them once.
  func expect<Store: StateMachine>(_ happened: String, _ store: Store?, upTo last: LogIndex) throws
  {
    let told = store?.storeDescription ?? "not to be read"
    let right = LogFixture.store(upTo: last.number, of: Store.self).storeDescription
    try expect(told == right, happened, [Fact("its store has", told)], reference: right)
  }
}

extension ServerHarness where State: SnapshotsChapter {
  /// S2 sends S1 what it lacks up to `last`, and says up to where that is committed.
  @discardableResult
  func follow(upTo last: Int, applying commit: Int) async -> AppendEntries.Reply? {
    let (log, term) = (await log, await server.report.currentTerm)
    let new = stride(from: log.lastIndex.number + 1, through: last, by: 1)
    return await deliver(
      AppendEntries(
        term: max(LogFixture.currentTerm, term), leaderID: 2, prevLogIndex: log.lastIndex,
        prevLogTerm: LogFixture.term(at: log.lastIndex.number),
        entries: new.map(LogFixture.entry), leaderCommit: LogIndex(commit)))
  }

  /// S2 sends S1 the entries `first` to `last`, whatever S1 has of them.
  @discardableResult
  func receiveEntries(_ first: Int, through last: Int, applying commit: Int) async -> AppendEntries
    .Reply?
  {
    await deliver(
      AppendEntries(
        term: LogFixture.currentTerm, leaderID: 2, prevLogIndex: LogIndex(first - 1),
        prevLogTerm: LogFixture.term(at: first - 1),
        entries: stride(from: first, through: last, by: 1).map(LogFixture.entry),
        leaderCommit: LogIndex(commit)))
  }

  /// S1 saves a snapshot up to 3, and then the entries up to `last`.
  func saveSnapshot(andEntriesUpTo last: Int, applying commit: Int) async throws {
    await follow(upTo: 4, applying: 3)
    await takeSnapshot()
    try await server.save()
    await follow(upTo: last, applying: commit)
    try await server.save()
  }
}

extension ServerReport {
  /// What it has of S2's log: where its snapshot ends, and where its log begins and ends.
  var snapshotDescription: String {
    let snapshot = persistent.snapshot.map { "a snapshot up to \($0.lastIncludedIndex)" }
    return (snapshot ?? "no snapshot")
      + (log.isEmpty ? ", no entries" : ", entries \(log.baseIndex.next) to \(log.lastIndex)")
      + ", committed to \(commitIndex)"
  }

  /// The first entry after `index` that is not the one that S2 has sent, up to `last`.
  func firstMismatch(after index: LogIndex, upTo last: Int) -> Int? {
    stride(from: index.number + 1, through: last, by: 1).first {
      log[LogIndex($0)] != LogFixture.entry($0)
    }
  }
}
