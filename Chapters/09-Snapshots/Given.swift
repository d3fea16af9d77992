import Contracts
import Raft

/// Provided helpers for reading and writing the server's two files.
extension State {
  /// Returns the contents of a snapshot file: a checksum, followed by the encoded snapshot.
  func file(of snapshot: Snapshot) -> [UInt8] {
    var bytes = snapshot.bytes
    bytes.insert(contentsOf: checksum(bytes).bytes, at: 0)
    return bytes
  }

  /// Decodes a snapshot file, and throws if it's corrupt.
  public func snapshot(in bytes: [UInt8]) throws -> Snapshot {
    guard bytes.count > 4, UInt32(bytes[..<4]) == checksum(bytes[4...]) else {
      throw Damage(at: 0, "the snapshot doesn't match its checksum")
    }
    return try Snapshot(bytes[4...])
  }

  /// Atomically replaces a file's contents, using the four calls from step 5.9.
  func write(_ bytes: [UInt8], toNew file: String) async throws {
    let temporary = file + ".new"
    try await folder.cut(temporary, to: 0)
    try await folder.append(bytes, to: temporary)
    try await folder.sync(temporary)
    try await folder.replace(file, with: temporary)
    try await folder.syncFolder()
  }

  /// Rewrites the log file so that it holds only the given term, vote and entries.
  func writeLog(of state: PersistentState) async throws {
    let changes: [Change] = [
      .promise(term: state.currentTerm, votedFor: state.votedFor),
      .entries(state.log.entries, after: state.log.baseIndex),
    ]
    try await write(changes.flatMap(record), toNew: file)
  }

  /// Rewrites the log file at the host's request, by taking a snapshot and saving it.
  public func rewrite() async throws {
    takeSnapshot()
    try await save()
  }
}

/// Chapter 5's network wrapper, which persists state before a request is sent.
struct Door: Network {
  let server: State

  func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    // A leader can send entries while it's still writing them. Its term is already durable, because
    // it had to send RequestVote to win, and a snapshot contains only committed entries.
    if request is RequestVote { try await server.save() }
    return try await server.wire.send(request, to: peer)
  }
}

/// The state machine: chapter 4's key-value store behind chapter 7's client sessions.
public struct SessionStore: StateMachine {
  typealias Session = AtMostOnce<KeyValueStore>.Session

  /// The entire state. See Sessions.swift, and Store.swift for `machine.store`.
  var machine = AtMostOnce<KeyValueStore>(most: 1_000)
  /// Not part of the state. See the end of this file.
  var last: [Int: SessionRow.Row] = [:]

  public init() {}

  /// The number of values and sessions that a snapshot would hold.
  var size: Int { machine.store.values.count + machine.sessions.count }

  public mutating func apply(_ operation: KeyValue.Operation) -> KeyValue.Answer {
    machine.store.apply(operation)
  }

  /// Applies a committed command. A registered client's command takes effect at most once.
  public mutating func apply(_ command: Command) -> KeyValue.Answer {
    if let request = ClientRequest(command) {
      importRows()
      return machine.apply(request)
    }
    return KeyValue.Operation(command).map { apply($0) } ?? .notUnderstood
  }

  public var contents: [UInt8] { withRows.makeContents() }

  struct NotAStore: Error {}

  /// Parses a nonnegative integer, such as a count.
  func number(_ text: String?) throws -> Int {
    guard let number = text.flatMap({ Int($0) }), number >= 0 else { throw NotAStore() }
    return number
  }
}

// You can stop reading here. In the workbook's first edition, the store consisted of `values`,
// `clients` and `last`. This extension keeps code and snapshots from that edition working.
extension SessionStore {
  /// The format tag that starts the reference solution's snapshots. First-edition snapshots start
  /// with a number instead.
  static let format = "v2"

  var values: [String: String] {
    get { machine.store.values }
    // A setter would copy the whole dictionary for each key.
    _modify { yield &machine.store.values }
  }

  var clients: Int {
    get { machine.registered }
    set { machine.registered = newValue }
  }

  mutating func readFirstFormat(_ all: ArraySlice<String>) throws {
    var rest = all
    clients = try number(rest.popFirst())
    for _ in 0..<(try number(rest.popFirst())) {
      let (id, sequence) = (try number(rest.popFirst()), try number(rest.popFirst()))
      guard let reply = rest.popFirst().flatMap(KeyValue.Answer.init) else { throw NotAStore() }
      last[id] = (sequence, reply)
    }
    guard rest.count.isMultiple(of: 2) else { throw NotAStore() }
    while let key = rest.popFirst() { values[key] = rest.popFirst() }
  }

  private var withRows: SessionStore {
    var copy = self
    copy.importRows()
    copy.last = copy.machine.sessions.mapValues {
      SessionRow(answers: $0.answers, firstAwaited: $0.firstAwaited, lastRequest: $0.lastRequest)
        .row
    }
    return copy
  }

  private mutating func importRows() {
    guard machine.sessions.isEmpty, clients > 0 || !last.isEmpty else { return }
    let rows = SessionRow.sessions(in: last, registered: clients, most: machine.most)
    machine.sessions = rows.mapValues {
      Session(answers: $0.answers, firstAwaited: $0.firstAwaited, lastRequest: $0.lastRequest)
    }
    machine.requests = rows.values.map(\.lastRequest).max() ?? 0
    last = [:]
  }
}
