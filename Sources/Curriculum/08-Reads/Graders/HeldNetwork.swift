internal import Contracts
internal import Raft
internal import Simulator

/// A network that holds every RPC until a random history delivers or drops it.
///
/// Its state is confined to the simulation's thread.
final class HeldNetwork: Network, @unchecked Sendable {
  final class RPC: @unchecked Sendable {
    let request: AnyMessage
    let peer: ServerID
    /// How many RPCs were sent before this one.
    let number: Int
    let time: Duration
    /// The heartbeat round that sent this RPC, or nil if a read or an election sent it.
    let round: Int? = HeldNetwork.round.get()
    /// The peer's reply, once it has received the request.
    var reply: AnyMessage?
    /// Whether the sender has been told that the peer stored its entries or snapshot.
    fileprivate(set) var hasSucceeded: Bool = false
    fileprivate var continuation: UnsafeContinuation<AnyMessage?, Never>?

    fileprivate init(_ request: AnyMessage, to peer: ServerID, number: Int, time: Duration) {
      (self.request, self.peer, self.number, self.time) = (request, peer, number, time)
    }
  }

  /// The heartbeat round that the current task belongs to.
  static let round: TaskLocal<Int?> = TaskLocal(wrappedValue: nil)

  private let simulation: Simulation
  private(set) var sent: [RPC] = []
  var inFlight: [RPC] = []

  var sentCount: Int { sent.count }

  init(_ simulation: Simulation) { self.simulation = simulation }

  func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    try Task.checkCancellation()
    guard let request = request as? any RaftRequest else { throw RPCTimeout(peer) }
    let rpc = RPC(AnyMessage(request), to: peer, number: sentCount, time: simulation.now)
    sent.append(rpc)
    inFlight.append(rpc)
    let reply = await withTaskCancellationHandler {
      await withUnsafeContinuation { rpc.continuation = $0 }
    } onCancel: {
      finish(rpc, with: nil)
    }
    if let reply = reply?.base as? R.Reply { return reply }
    try Task.checkCancellation()
    throw RPCTimeout(peer)
  }

  /// Resumes the sender, whose call throws if `reply` is nil.
  func finish(_ rpc: RPC, with reply: AnyMessage?) {
    inFlight.removeAll { $0 === rpc }
    let isRejection: Bool = (reply?.base as? AppendEntries.Reply)?.success == false
    if rpc.isAcknowledged(by: reply), !isRejection { rpc.hasSucceeded = true }
    rpc.continuation.take()?.resume(returning: reply)
  }
}
