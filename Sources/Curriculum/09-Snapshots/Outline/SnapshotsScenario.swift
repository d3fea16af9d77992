/// What happens to a cluster whose servers take snapshots, by the name that `simulate 9 --faults`
/// takes.
public enum SnapshotsScenario: String, Hashable, Sendable, CaseIterable {
  /// Nothing, and clients.
  case none
  /// A follower is away until what it lacks is in no log any more.
  case followerAway = "follower-away"
  /// One server loses its power before one of its disk's next operations. The seed says which.
  case powerCut = "power-cut"
  /// All servers lose their power at the same moment.
  case allLosePower = "all-lose-power"
  /// A disk fails, and the host stops its server.
  case diskFails = "disk-fails"
  /// Random crashes and partitions, on an unreliable network.
  case random
}

extension SnapshotsScenario {
  /// How many servers it takes.
  public var sizes: ClosedRange<Int> {
    switch self {
    case .followerAway: 3...5
    default: 1...5
    }
  }
}
