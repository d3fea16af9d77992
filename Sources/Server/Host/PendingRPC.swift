internal import Contracts
internal import Raft
internal import Synchronization

/// A request on its way, and the conversation that waits for the reply.
final class PendingRPC: Sendable {
  private enum State {
    case open
    case awaited(CheckedContinuation<AnyMessage, any Error>)
    case completed(Result<AnyMessage, any Error>)
  }

  let request: AnyMessage
  let peer: ServerID
  private let state = Mutex(State.open)

  init(_ request: AnyMessage, to peer: ServerID) {
    self.request = request
    self.peer = peer
  }

  /// Answers it, unless that has been done. From any thread.
  func complete(with result: Result<AnyMessage, any Error>) {
    let waiting = state.withLock { state -> CheckedContinuation<AnyMessage, any Error>? in
      switch state {
      case .open:
        state = .completed(result)
        return nil
      case .awaited(let continuation):
        state = .completed(result)
        return continuation
      case .completed: return nil
      }
    }
    waiting?.resume(with: result)
  }

  /// Waits for the answer. Once only.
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

/// One server's way to its peers.
struct PeerNetwork: Network {
  /// Saves, and then sends.
  let dispatch: @Sendable (PendingRPC) async -> Void
  /// Called before the server's conversation gets the reply or the error.
  let onEnd: @Sendable () -> Void

  func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    try Task.checkCancellation()
    guard let request = request as? any RaftRequest else { throw Unreachable(peer) }
    let question = PendingRPC(AnyMessage(request), to: peer)
    await dispatch(question)
    defer { onEnd() }
    guard let reply = try await question.reply().base as? R.Reply else { throw Unreachable(peer) }
    return reply
  }
}
