internal import Contracts
internal import Raft
internal import Synchronization

/// An outgoing RPC that's waiting for its reply.
final class PendingRPC: Sendable {
  private enum State {
    case pending
    case awaited(CheckedContinuation<AnyMessage, any Error>)
    case completed(Result<AnyMessage, any Error>)
  }

  let request: AnyMessage
  let peer: ServerID
  private let state = Mutex(State.pending)

  init(_ request: AnyMessage, peer: ServerID) {
    self.request = request
    self.peer = peer
  }

  /// Completes the RPC unless it's already complete. Safe to call from any thread.
  func complete(with result: Result<AnyMessage, any Error>) {
    let waiter = state.withLock { state -> CheckedContinuation<AnyMessage, any Error>? in
      if case .completed = state { return nil }
      defer { state = .completed(result) }
      return if case .awaited(let continuation) = state { continuation } else { nil }
    }
    waiter?.resume(with: result)
  }

  /// Waits for the reply. Call this only once.
  func reply() async throws -> AnyMessage {
    try await withTaskCancellationHandler {
      try await withCheckedThrowingContinuation { continuation in
        let result = state.withLock { state -> Result<AnyMessage, any Error>? in
          if case .completed(let result) = state { return result }
          state = .awaited(continuation)
          return nil
        }
        if let result { continuation.resume(with: result) }
      }
    } onCancel: {
      complete(with: .failure(CancellationError()))
    }
  }
}

/// The `Network` through which a hosted server reaches its peers.
struct PeerNetwork: Network {
  /// Persists the server's state and then sends the RPC.
  let dispatch: @Sendable (PendingRPC) async -> Void
  /// Called just before `send` returns the reply or throws.
  let onEnd: @Sendable () -> Void
  /// Called with the peer and `prevLogIndex` when a peer's log fails the consistency check.
  let onMismatch: @Sendable (ServerID, LogIndex) -> Void

  func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    try Task.checkCancellation()
    guard let request = request as? any RaftRequest else { throw RPCTimeout(peer) }
    let rpc = PendingRPC(AnyMessage(request), peer: peer)
    await dispatch(rpc)
    defer { onEnd() }
    guard let reply = try await rpc.reply().base as? R.Reply else { throw RPCTimeout(peer) }
    if let reply = reply as? AppendEntries.Reply, !reply.success,
      let request = request as? AppendEntries, reply.term == request.term
    {
      onMismatch(peer, request.prevLogIndex)
    }
    return reply
  }
}
