/// The scenarios that `simulate 9 --faults` accepts.
public enum SnapshotsScenario: String, Hashable, Sendable, CaseIterable {
  /// Client traffic with no faults.
  case none
  /// A follower is unavailable until the entries it needs have been compacted.
  case followerOffline = "follower-offline"
  /// One server loses power just before a disk operation. The seed selects which one.
  case powerFailure = "power-failure"
  /// All servers lose power at the same moment.
  case allLosePower = "all-lose-power"
  /// A disk fails, and the host stops its server.
  case diskFails = "disk-fails"
  /// Random crashes and partitions, on an unreliable network.
  case random
  /// Random conditions that are never repaired, such as a slow link or a constant load.
  case swarm
}

extension SnapshotsScenario {
  /// The cluster sizes that this scenario supports.
  public var clusterSizes: ClosedRange<Int> {
    switch self {
    case .followerOffline: 3...5
    default: 1...5
    }
  }
}
