public import Raft

// The released protocols for state machines, storage and networks. See `LegacyContract`.

@_documentation(visibility: internal) @available(swift, deprecated: 100000)
public protocol SessionMachine: SessionStateMachine {
  init(most: Int)
}

@_documentation(visibility: internal)
extension SessionMachine {
  public init(maxSessions: Int) { self.init(most: maxSessions) }
}

@_documentation(visibility: internal) @available(swift, deprecated: 100000)
public protocol SnapshotMachine: SnapshottableStateMachine {
  init(contents: [UInt8]) throws
  var contents: [UInt8] { get }
}

@_documentation(visibility: internal)
extension SnapshotMachine {
  public init(serialized: [UInt8]) throws { try self.init(contents: serialized) }

  @_implements(SnapshottableStateMachine,serialize())
  public func _serialize() -> [UInt8] { contents }
}

/// The released names, for code that's generic over `SnapshotsChapter`.
///
/// This extends the base protocol, so that the `contents` in StoreCompatibility.swift outranks it.
@_documentation(visibility: internal)
extension StateMachine where Self: SnapshottableStateMachine {
  @available(swift, deprecated: 100000)
  public var contents: [UInt8] { serialize() }

  @available(swift, deprecated: 100000)
  public init(contents: [UInt8]) throws { try self.init(serialized: contents) }
}

@_documentation(visibility: internal) @available(swift, deprecated: 100000)
public protocol DataFolder: DataDirectory {
  nonisolated(nonsending) func replace(_ file: String, with draft: String) async throws
  nonisolated(nonsending) func cut(_ file: String, to length: Int) async throws
  nonisolated(nonsending) func syncFolder() async throws
}

@_documentation(visibility: internal)
extension DataFolder {
  @_implements(DataDirectory,rename(_:to:))
  nonisolated(nonsending) public func _rename(_ source: String, to destination: String) async throws
  { try await replace(destination, with: source) }

  @_implements(DataDirectory,truncate(_:to:))
  nonisolated(nonsending) public func _truncate(_ file: String, to length: Int) async throws {
    try await cut(file, to: length)
  }

  @_implements(DataDirectory,syncDirectory())
  nonisolated(nonsending) public func _syncDirectory() async throws { try await syncFolder() }
}

/// Presents the host's directory to a legacy server.
struct LegacyFolder: DataFolder {
  let base: any DataDirectory

  nonisolated(nonsending) func read(_ file: String) async throws -> [UInt8]? {
    try await base.read(file)
  }

  nonisolated(nonsending) func append(_ bytes: [UInt8], to file: String) async throws {
    try await base.append(bytes, to: file)
  }

  nonisolated(nonsending) func cut(_ file: String, to length: Int) async throws {
    try await base.truncate(file, to: length)
  }

  nonisolated(nonsending) func sync(_ file: String) async throws { try await base.sync(file) }

  nonisolated(nonsending) func replace(_ file: String, with draft: String) async throws {
    try await base.rename(draft, to: file)
  }

  nonisolated(nonsending) func syncFolder() async throws { try await base.syncDirectory() }
}

@_documentation(visibility: internal) @available(swift, deprecated: 100000)
public protocol ClientNetwork: ClientTransport {
  func pause() async throws
}

@_documentation(visibility: internal)
extension ClientNetwork {
  @_implements(ClientTransport,backOff())
  public func _backOff() async throws { try await pause() }
}

/// Presents the host's transport to a legacy client.
struct LegacyClientNetwork: ClientNetwork {
  let base: any ClientTransport

  func send(_ request: ClientRequest, to server: ServerID) async throws -> Outcome {
    try await base.send(request, to: server)
  }

  func pause() async throws { try await base.backOff() }
}

/// The network type that a legacy `State` expects from the provided files of chapters 9 and 10.
///
/// It's declared here so that a chapter with its own `Door` shadows it without a conflict.
@_documentation(visibility: internal) @available(swift, deprecated: 100000)
public struct Door: Network {
  private let base: any Network

  public init(wrapping base: any Network) { self.base = base }

  public func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    try await base.send(request, to: peer)
  }
}
