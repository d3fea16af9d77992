import Contracts
import Raft

/// Provided helpers for reading and writing the server's two files.
extension State {
  /// Returns the contents of a snapshot file: a checksum, followed by the encoded snapshot.
  func encodeSnapshot(_ snapshot: Snapshot) -> [UInt8] {
    var bytes = snapshot.bytes
    bytes.insert(contentsOf: checksum(bytes).bytes, at: 0)
    return bytes
  }

  /// Decodes a snapshot file, and throws if it's corrupt.
  public func decodeSnapshot(_ bytes: [UInt8]) throws -> Snapshot {
    guard bytes.count > 4, UInt32(bytes[..<4]) == checksum(bytes[4...]) else {
      throw CorruptionError(at: 0, "the snapshot doesn't match its checksum")
    }
    return try Snapshot(bytes[4...])
  }

  /// Atomically replaces a file's contents, as in step 5.9.
  func writeAtomically(_ bytes: [UInt8], to file: String) async throws {
    let temporary = file + ".new"
    try await directory.truncate(temporary, to: 0)
    try await directory.append(bytes, to: temporary)
    try await directory.sync(temporary)
    try await directory.rename(temporary, to: file)
    try await directory.syncDirectory()
  }

  /// Rewrites the WAL so that it holds only the given term, vote and entries.
  func rewriteWAL(with state: PersistentState) async throws {
    let changes: [WALChange] = [
      .promise(term: state.currentTerm, votedFor: state.votedFor),
      .entries(state.log.entries, after: state.log.baseIndex),
    ]
    try await writeAtomically(changes.flatMap(encodeRecord), to: walFile)
  }

  /// Rewrites the WAL at the host's request, by taking a snapshot and persisting it.
  public func compactWAL() async throws {
    takeSnapshot()
    try await persist()
  }
}

/// Chapter 5's network wrapper, which persists state before a request is sent.
struct PersistingNetwork: Network {
  /// The server whose requests this network sends.
  let server: State

  /// Sends a request once the state it depends on is durable, and returns the reply.
  func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    // A leader can send entries while it's still writing them. Its term is already durable, because
    // it had to send RequestVote to win, and a snapshot contains only committed entries.
    if request is RequestVote { try await server.persist() }
    return try await server.transport.send(request, to: peer)
  }
}

/// The state machine: chapter 4's key-value store behind chapter 7's client sessions.
public struct SessionStore: StateMachine {
  typealias Session = AtMostOnce<KeyValueStore>.Session

  /// A tag to put at the start of a snapshot, so that its format can change later.
  static let formatVersion = "v2"

  /// The entire state. See Sessions.swift, and Store.swift for `machine.store`.
  var machine = AtMostOnce<KeyValueStore>(maxSessions: 1_000)

  public init() {}

  /// The number of values and sessions that a snapshot would hold.
  var size: Int { machine.store.values.count + machine.sessions.count }

  public mutating func apply(_ operation: KeyValue.Operation) -> KeyValue.Response {
    machine.store.apply(operation)
  }

  /// Applies a committed command. A registered client's command takes effect at most once.
  public mutating func apply(_ command: Command) -> KeyValue.Response {
    if let request = ClientRequest(command) { return machine.apply(request) }
    return KeyValue.Operation(command).map { apply($0) } ?? .notUnderstood
  }

  /// An error indicating that the bytes aren't a serialized store.
  struct InvalidSnapshotError: Error {}

  /// Parses a nonnegative integer, such as a count.
  func parseCount(_ field: String?) throws -> Int {
    guard let number = field.flatMap({ Int($0) }), number >= 0 else { throw InvalidSnapshotError() }
    return number
  }
}
