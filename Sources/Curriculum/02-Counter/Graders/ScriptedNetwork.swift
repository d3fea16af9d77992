internal import Contracts
internal import Grading
internal import Platform
internal import Raft
internal import Simulator

/// A network whose answers are settled beforehand, and a record of what was sent.
final class ScriptedNetwork: Network {
  /// What comes back from one peer, and after how long; nil where the message is lost.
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
  private let log = Locked<[SentRequest]>([])

  init(_ simulation: Simulation, _ lines: [ServerID: PeerScript]) {
    self.simulation = simulation
    self.scripts = lines
  }

  var sentRequests: [SentRequest] { log.value }

  var recipients: Fact {
    Fact("sent to", sentRequests.map(\.peer.description).joined(separator: ", "))
  }

  func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    guard let count = request as? Count else { throw Unreachable(peer) }
    log.value.append(SentRequest(request: count, peer: peer, time: simulation.now))
    simulation.record("\(count.sender)", "sends \(count.value) to \(peer)")
    guard let line = scripts[peer] else { throw Unreachable(peer) }
    try await simulation.clock.sleep(for: line.delay)
    guard let value = line.reply, let reply = Count.Reply(value: value) as? R.Reply else {
      simulation.record("\(peer)", "is out of reach")
      throw Unreachable(peer)
    }
    simulation.record("\(peer)", "replies \(value)")
    return reply
  }
}
