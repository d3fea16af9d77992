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
  /// Not part of the state. Only Compatibility.swift uses it.
  var last: [Int: SessionRow.Row] = [:]

  public init() {}

  /// The number of values and sessions that a snapshot would hold.
  var size: Int { machine.store.values.count + machine.sessions.count }

  public mutating func apply(_ operation: KeyValue.Operation) -> KeyValue.Answer {
    machine.store.apply(operation)
  }

  /// Applies a committed command. A registered client's command takes effect at most once.
  public mutating func apply(_ command: Command) -> KeyValue.Answer {
    if let answer = applyIfMigrated(command) { return answer }
    if let request = ClientRequest(command) { return machine.apply(request) }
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

// These conformances are for Compatibility.swift, which you don't need to read.
extension SessionStore: CompatibleStore {}
extension AtMostOnce: CompatibleMachine {}
extension AtMostOnce.Session: CompatibleSession {}
extension KeyValueStore: CompatibleValues {}
