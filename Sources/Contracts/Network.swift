public import Raft

/// A server's connection to its peers. It can lose, delay, duplicate, and reorder messages.
public protocol Network: Sendable {
  /// Sends `request` to `peer` and waits for the reply.
  ///
  /// Send only to peers. The grader fails a server that sends to itself or to an unknown server.
  ///
  /// - Throws: `CancellationError` if the calling task is canceled, or `RPCTimeout` if no reply
  ///   arrives before the host's timeout. The peer might still have received the request, but a
  ///   task that's already canceled sends nothing.
  func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply
}

/// An error indicating that an RPC timed out. The peer may or may not have received the request.
public struct RPCTimeout: Error, Hashable, Sendable, CustomStringConvertible {
  /// The server that didn't reply.
  public let peer: ServerID

  /// Creates the error for a peer that didn't reply.
  public init(_ peer: ServerID) { self.peer = peer }

  public var description: String { "timed out waiting for a reply from \(peer)" }
}

/// A one-shot timer provided by the host.
///
/// The host chooses the timeout and calls the server when the timer fires. The election timer gets
/// a new random timeout on every call to `restart()` (§5.2). These methods never suspend, so
/// handlers can call them.
public protocol RestartableTimer: Sendable {
  /// Starts a full timeout from now, replacing any countdown in progress.
  ///
  /// A real host fires the heartbeat timer early after a peer fails the consistency check.
  func restart()

  /// Stops the timer. If it has just fired, the host discards the pending callback.
  func stop()

  /// Fires the timer immediately. The host calls the server after the current handler returns.
  func fire()
}
