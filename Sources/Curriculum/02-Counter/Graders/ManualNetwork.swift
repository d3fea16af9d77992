internal import Contracts
internal import Raft
internal import Simulator

/// A network in which every request stays in flight until a history decides its outcome.
final class ManualNetwork: Network {
  enum Outcome: Sendable {
    case reply(Int)
    case loss
  }

  struct Send: Sendable {
    let request: Count
    let peer: ServerID
    let gate = Gate<Outcome>()
  }

  /// The first request whose sender stopped waiting for it.
  let firstCanceled = SharedVariable<Send?>(nil)
  /// Whether every new request gets a reply of 0 right away.
  let repliesImmediately = SharedVariable(false)
  private let newSends = SharedVariable<[Send]>([])

  /// Returns the requests that were sent since the last call, sorted by count and then by peer.
  func takeNewSends() -> [Send] {
    defer { newSends.value = [] }
    return newSends.value.sorted { ($0.request.value, $0.peer) < ($1.request.value, $1.peer) }
  }

  func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    guard let count = request as? Count else { throw RPCTimeout(peer) }
    let send = Send(request: count, peer: peer)
    if !Task.isCancelled {
      newSends.value.append(send)
      if repliesImmediately.value { send.gate.open(with: .reply(0)) }
    }
    guard let outcome = await send.gate.wait() else {
      if firstCanceled.value == nil { firstCanceled.value = send }
      throw CancellationError()
    }
    guard case .reply(let value) = outcome, let reply = Count.Reply(value: value) as? R.Reply else {
      throw RPCTimeout(peer)
    }
    return reply
  }
}
