package import Simulator

/// How requests to one scripted peer fare.
package enum ScriptedLink: String, CaseIterable, Sendable {
  case fast = "replies within 5 ms"
  case slow = "takes 70 to 300 ms to reply"
  case erratic = "delays some of its replies by up to 300 ms"
  case lossy = "loses some requests and replies"
  case down = "is unreachable"

  /// Returns what becomes of one request.
  ///
  /// - Parameters:
  ///   - timeout: How long a request takes to fail if it or its reply is lost.
  ///   - deliver: Delivers the request to the peer, and returns its reply with the given delay.
  package func outcome(
    in simulation: Simulation, timeout: Duration, deliver: (Duration) -> ScriptedPeers.Reply
  ) -> ScriptedPeers.Reply {
    let loss: Int? = self == .lossy ? simulation.randomInt(below: 4) : nil
    let isReplyLost: Bool = loss == 1
    if self == .down || loss == 0 { return .unreachable(after: timeout) }
    let isSlow: Bool = self == .slow || self == .erratic && simulation.randomInt(below: 2) == 0
    let delay: Int =
      isSlow ? 70 + simulation.randomInt(below: 231) : 1 + simulation.randomInt(below: 5)
    let reply: ScriptedPeers.Reply = deliver(.milliseconds(delay))
    return isReplyLost ? .unreachable(after: timeout) : reply
  }
}
