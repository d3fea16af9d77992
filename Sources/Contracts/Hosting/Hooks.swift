public import Raft

// Support code shared by simulated and real hosts. A host is the program that runs your `State`.

/// Identifies one of a server's two timers.
@_documentation(visibility: internal)
public enum TimerKind: String, Hashable, Codable, Sendable, CaseIterable {
  case election, heartbeat
}

@_documentation(visibility: internal)
extension ServerContract {
  /// Calls the server's method for a timer that has fired, unless `isDue` returns false.
  ///
  /// There's no suspension point between the two calls, so the result of `isDue` can't go stale.
  public func timerFired(_ kind: TimerKind, if isDue: @Sendable (isolated Self) -> Bool) async {
    guard isDue(self) else { return }
    switch kind {
    case .election: await electionTimeoutElapsed()
    case .heartbeat: await heartbeatIntervalElapsed()
    }
  }
}

/// The `ReplicationContract` operations, exposed to a host that is generic over `ServerContract`.
@_documentation(visibility: internal)
public struct CommandHooks<Server: ServerContract>: Sendable {
  public let propose: @Sendable (isolated Server, Command) -> ProposalResult
  public let submit: @Sendable (isolated Server, Command) async -> Outcome
  public let serve: @Sendable (isolated Server, Command) async -> Outcome
  /// Whether reads bypass the log, and so aren't ordered among the other commands.
  public let usesReadIndex: Bool
  public let commits: @Sendable (Server) -> AsyncStream<CommittedEntry>
}

@_documentation(visibility: internal)
extension CommandHooks where Server: ReplicationContract {
  public init() {
    propose = { $0.propose($1) }
    submit = { await $0.submit($1) }
    serve = { await $0.serve($1) }
    usesReadIndex = Server.usesReadIndex()
    commits = { $0.commits }
  }
}

/// The `DisksContract` operations, exposed to a host that is generic over `ServerContract`.
@_documentation(visibility: internal)
public struct PersistenceHooks<Server: ServerContract>: Sendable {
  public let recover: @Sendable (isolated Server) async throws -> Void
  public let compactWAL: @Sendable (isolated Server) async throws -> Void
  public let persist: @Sendable (isolated Server) async throws -> Void
  /// Takes a snapshot and persists it. This is nil if the server doesn't support snapshots.
  public var takeSnapshot: (@Sendable (isolated Server) async throws -> Void)?
}

@_documentation(visibility: internal)
extension PersistenceHooks where Server: DisksContract {
  public init() {
    recover = { try await $0.recover() }
    compactWAL = { try await $0.compactWAL() }
    persist = { try await $0.persist() }
  }
}

@_documentation(visibility: internal)
extension PersistenceHooks where Server: SnapshotsContract {
  public init() {
    recover = { try await $0.recover() }
    compactWAL = { try await $0.compactWAL() }
    persist = { try await $0.persist() }
    takeSnapshot = {
      $0.takeSnapshot()
      try await $0.persist()
    }
  }
}

/// Exposes the `State` of a dynamically loaded chapter to the runner.
///
/// The runtime can look up only classes by name, and a `State` isn't always a class. The workbook
/// generates the conforming class, so you never have to write it.
@_documentation(visibility: internal)
public protocol StateHolder: AnyObject {
  static var state: Any { get }
}
