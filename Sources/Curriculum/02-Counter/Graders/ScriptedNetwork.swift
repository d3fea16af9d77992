internal import Contracts
internal import Raft
internal import Simulator

/// A network that records every request and returns scripted replies.
final class ScriptedNetwork: Network {
  /// A peer's reply and how long it takes. A nil reply means that the message is lost.
  struct PeerScript: Sendable {
    let delay: Duration
    let reply: Int?
  }

  struct SentRequest: Sendable {
    let request: Count
    let peer: ServerID
    let time: Duration
  }

  private let simulation: Simulation
  private let scripts: [ServerID: PeerScript]
  private let log = SharedVariable<[SentRequest]>([])

  init(_ simulation: Simulation, _ scripts: [ServerID: PeerScript]) {
    self.simulation = simulation
    self.scripts = scripts
  }

  var sentRequests: [SentRequest] { log.value }

  /// The recipient of each request so far, as a list for a failure message.
  var recipients: String {
    sentRequests.isEmpty ? "nobody" : sentRequests.map(\.peer.description).joined(separator: ", ")
  }

  func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    guard let count = request as? Count else { throw RPCTimeout(peer) }
    log.value.append(SentRequest(request: count, peer: peer, time: simulation.now))
    simulation.record("\(count.sender)", "sends \(count.value) to \(peer)")
    guard let script = scripts[peer] else { throw RPCTimeout(peer) }
    try await simulation.clock.sleep(for: script.delay)
    guard let value = script.reply, let reply = Count.Reply(value: value) as? R.Reply else {
      simulation.record("\(peer)", "is unreachable")
      throw RPCTimeout(peer)
    }
    simulation.record("\(peer)", "replies \(value)")
    return reply
  }
}
