/// A fault scenario for servers that persist their own state, selected with `simulate 5 --faults`.
public enum DisksScenario: String, Hashable, Sendable, CaseIterable {
  /// Client traffic with no faults.
  case none
  /// The chapter's opening example: two servers store a write, and one loses power while the other
  /// is down.
  case forgottenWrite = "forgotten-write"
  /// One server loses power just before a disk operation chosen by the seed.
  case powerFailure = "power-failure"
  /// All servers lose power at the same moment.
  case allLosePower = "all-lose-power"
  /// The leader loses power while a command is in flight.
  case leaderLosesPower = "leader-loses-power"
  /// A disk fails, and the host stops the affected server.
  case diskFails = "disk-fails"
  /// Random power failures and crashes on an unreliable network.
  case random
  /// Random conditions that are never repaired, such as a slow link or a constant load.
  case swarm

  /// The cluster sizes that the scenario supports.
  public var clusterSizes: ClosedRange<Int> {
    switch self {
    case .forgottenWrite: 3...3
    case .leaderLosesPower, .diskFails: 3...5
    default: 1...5
    }
  }
}
