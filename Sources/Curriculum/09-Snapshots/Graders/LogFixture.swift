internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import ServerHistories

/// The log of a cluster that S2 leads.
///
/// It mixes puts, deletes, registrations and session commands, so skipping an entry or applying it
/// twice leaves the store in a different state.
enum LogFixture {
  /// The term in which S2 is the leader. Every entry is from an earlier term.
  static let currentTerm: Term = 9

  static func term(at index: Int) -> Term { index == 0 ? 0 : Term(min(index / 4 + 1, 8)) }

  static func entry(_ index: Int) -> LogEntry {
    let put = KeyValue.Operation.put(key: "k\(index % 5)", value: "\(index)")
    let command =
      switch index % 10 {
      // Stop registering after index 2,000, because registration is slow with a full session table.
      case 0 where index <= 2_000, 5 where index <= 2_000: ClientRequest.register.command
      case 6: KeyValue.Operation.delete(key: "k1").command
      case 7: sessionCommand(1, index, put)
      default: put.command
      }
    return LogEntry(term: term(at: index), command: command)
  }

  /// Returns whether the store has k1 at an index. It's the only key that's ever deleted.
  static func storesK1(at index: Int) -> Bool { (1...5).contains(index % 10) }

  static func entries(from first: Int = 1, through last: Int) -> [LogEntry] {
    stride(from: first, through: last, by: 1).map(entry)
  }

  static func sessionCommand(
    _ client: Int, _ number: Int, lowestInFlight first: Int? = nil, _ operation: KeyValue.Operation
  ) -> Command {
    let command = SessionCommand(
      clientID: client, sequenceNumber: number, lowestInFlight: first ?? number, operation)
    return ClientRequest.command(command).command
  }

  static func store<Store: StateMachine>(upTo last: Int, type _: Store.Type) -> Store {
    var store = Store()
    for entry in entries(through: last) { _ = store.apply(entry.command) }
    return store
  }

  static let unreadableSnapshot = Snapshot(
    lastIncludedIndex: 6, lastIncludedTerm: term(at: 6), configuration: [1, 2, 3],
    data: [UInt8](repeating: 0xFF, count: 50))

  static func snapshot<Store: SnapshottableStateMachine>(
    upTo last: Int, term: Term? = nil, storeType _: Store.Type
  ) -> Snapshot {
    Snapshot(
      lastIncludedIndex: LogIndex(last), lastIncludedTerm: term ?? Self.term(at: last),
      configuration: [1, 2, 3], data: store(upTo: last, type: Store.self).serialize())
  }
}

extension StateMachine {
  /// The values of four keys and a summary of the client sessions, for comparing stores.
  var storeDescription: String {
    var copy = self
    let values = (1...4).map { key in
      if case .value(let value?) = copy.apply(.get(key: "k\(key)")) { return "k\(key)=\(value)" }
      return "k\(key) unset"
    }
    var nextClient = 0
    if case .registered(let id) = copy.apply(ClientRequest.register.command) { nextClient = id }
    let retry = copy.apply(LogFixture.sessionCommand(1, 7, .get(key: "none")))
    let isUnseen = retry == .value(nil) || nextClient == 1
    return values.joined(separator: ", ") + ", clients registered: \(nextClient - 1)"
      + ", client 1's command 7: \(isUnseen ? "not seen" : retry == .done ? "cached" : "expired")"
  }
}

extension ComparedValue {
  /// Creates a comparison for a condition other than equality.
  init(
    _ name: String, isValid: Bool, expected: @autoclosure () -> String,
    actual: @autoclosure () -> String
  ) {
    self.init(name, expected: true, actual: isValid) { $0 ? expected() : actual() }
  }
}

extension CheckContext {
  /// Expects a snapshot's contents to reflect exactly the entries that it claims to cover.
  func expectStore<Store: SnapshottableStateMachine>(
    in snapshot: Snapshot, storeType _: Store.Type, history: String
  ) throws {
    let actual: String
    do { actual = try Store(serialized: snapshot.data).storeDescription } catch {
      actual = "contents that can't be decoded: \(error)"
    }
    let last = snapshot.lastIncludedIndex
    let expected = LogFixture.store(upTo: last.number, type: Store.self).storeDescription
    try expect(
      actual == expected,
      "The store in the snapshot isn't the result of applying the log through index \(last).",
      [Fact("history", history)], expected: expected, actual: actual)
  }
}

extension ServerHarness where State: SnapshotsContract {
  /// Has S2 extend S1's log through index `last`, with `commit` as `leaderCommit`.
  @discardableResult
  func replicate(through last: Int, commitIndex commit: Int) async -> AppendEntries.Reply? {
    let (log, term) = (await log, await server.report.currentTerm)
    return await deliver(
      AppendEntries(
        term: max(LogFixture.currentTerm, term), leaderID: 2, prevLogIndex: log.lastIndex,
        prevLogTerm: LogFixture.term(at: log.lastIndex.number),
        entries: LogFixture.entries(from: log.lastIndex.number + 1, through: last),
        leaderCommit: LogIndex(commit)))
  }

  /// Has S1 receive the entries through `lastIndex`, and take a snapshot at `index`.
  func takeSnapshot(at index: Int, lastIndex: Int) async {
    await replicate(through: lastIndex, commitIndex: index)
    await takeSnapshot()
  }

  /// Like `takeSnapshot(at:lastIndex:)`, but makes sure that S1's log loses its first entries.
  ///
  /// If S1 keeps covered entries, both indexes are raised by the most that it may keep.
  func compactLog(through index: Int, lastIndex: Int) async {
    await takeSnapshot(at: index, lastIndex: lastIndex)
    guard await log.baseIndex.number < index else { return }
    let offset: Int = KeptEntries.limit
    await takeSnapshot(at: index + offset, lastIndex: lastIndex + offset)
  }

  /// Has S1 persist a snapshot at index 3, and then the entries through `last`.
  func saveSnapshotAndLog(through last: Int, commitIndex commit: Int) async throws {
    await takeSnapshot(at: 3, lastIndex: 4)
    try await server.persist()
    await replicate(through: last, commitIndex: commit)
    try await server.persist()
  }
}

func entryRange(_ first: Int, _ last: Int) -> String {
  if last <= first { return last < first ? "no entries" : "entry \(first)" }
  return "entries \(first) \(last == first + 1 ? "and" : "through") \(last)"
}

extension ServerReport {
  var snapshotDescription: String {
    let snapshot = persistent.snapshot.map { "snapshot through index \($0.lastIncludedIndex)" }
    let entries = entryRange(log.baseIndex.number + 1, log.lastIndex.number)
    return "\(snapshot ?? "no snapshot"), \(entries), commitIndex \(commitIndex)"
  }

  var stateFact: Fact { Fact("S1 after", snapshotDescription) }

  /// Compares the snapshot's last index, which counts as 0 if there's no snapshot.
  func comparedSnapshotIndex(expected: LogIndex) -> ComparedValue {
    let actual = persistent.snapshot?.lastIncludedIndex ?? 0
    return ComparedValue("snapshot index", expected: expected, actual: actual)
  }

  func comparedLastIndex(expected: Int) -> ComparedValue {
    ComparedValue("lastIndex", expected: expected, actual: log.lastIndex.number)
  }

  /// Compares the entries after `index` with the fixture, and reports the first mismatch.
  func comparedEntries(after index: LogIndex, upTo last: Int) -> ComparedValue {
    let mismatch = firstMismatch(after: index, upTo: last)
    return ComparedValue(
      "entry \(mismatch ?? last)", expected: mismatch.map(LogFixture.entry),
      actual: mismatch.flatMap { log[LogIndex($0)] }
    ) { $0.map { "“\($0.command)” (term \($0.term))" } ?? "missing" }
  }

  /// Returns the first index in `index.next...last` where the log differs from the fixture.
  func firstMismatch(after index: LogIndex, upTo last: Int) -> Int? {
    stride(from: index.number + 1, through: last, by: 1).first {
      log[LogIndex($0)] != LogFixture.entry($0)
    }
  }
}
