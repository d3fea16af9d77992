internal import Networking

/// An error that invites a client to resend its command, which has had no effect.
enum Refusal {
  case moved(to: SocketAddress)
  case clusterDown(reason: String)
  case tryAgain(reason: String)

  static let noLeader: Refusal = .clusterDown(reason: "There is no known leader. Try again soon.")
  static let noQuorum: Refusal = .clusterDown(
    reason: "This server can't reach a quorum. Too many servers are down, or the network is "
      + "partitioned.")
  static let timedOut: Refusal = .clusterDown(reason: "The request timed out. Try again.")

  /// Returns whether a client resends the commands that get these two refusals in the same way.
  func isSameKind(as other: Refusal) -> Bool {
    switch (self, other) {
    case (.moved(let address), .moved(let otherAddress)): address == otherAddress
    case (.clusterDown, .clusterDown), (.tryAgain, .tryAgain): true
    default: false
    }
  }

  /// The same kind of refusal, for a command that's refused only to keep its pipeline in order.
  var forRestOfPipeline: Refusal {
    let reason: String = "Another command on this connection was just refused. Try again."
    return switch self {
    case .moved: self
    case .clusterDown: .clusterDown(reason: reason)
    case .tryAgain: .tryAgain(reason: reason)
    }
  }

  /// Returns the response to a command whose key is in the given hash slot.
  func response(slot: Int) -> RedisValue {
    switch self {
    case .moved(let address): .error("MOVED \(slot) \(address)")
    case .clusterDown(let reason): .error("CLUSTERDOWN \(reason)")
    case .tryAgain(let reason): .error("TRYAGAIN \(reason)")
    }
  }
}
