/// A fault scenario for clients and their cluster, selected with `simulate 7 --faults`.
public enum ClientsScenario: String, Hashable, Sendable, CaseIterable {
  /// No faults.
  case none
  /// The chapter's opening example: a response is lost, and the client retries.
  case lostResponse = "lost-response"
  /// The network drops 20 percent of client requests and responses.
  case lostResponses = "lost-responses"
  /// One leader after another crashes and restarts.
  case leaderCrashes = "leader-crashes"
  /// Random crashes, pauses, partitions, and dropped messages, including client responses.
  case random
  /// A few faults, drawn from the seed, that last for the whole run.
  case clientSwarm = "client-swarm"

  /// The cluster sizes that the scenario supports.
  public var clusterSizes: ClosedRange<Int> {
    switch self {
    case .leaderCrashes: 3...5
    default: 1...5
    }
  }
}
