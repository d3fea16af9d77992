/// The scenarios that `simulate 10 --faults` accepts.
public enum MembershipScenario: String, Hashable, Sendable, CaseIterable {
  /// Client traffic with no faults.
  case none
  /// The cluster starts with half of the servers. The rest join one at a time, and the first half
  /// leaves.
  case replaced
  /// Joint consensus replaces the first half of the servers with the second half (10.10).
  case jointConsensus = "joint-consensus"
  /// A server keeps running because it never learns that it was removed.
  case removedServer = "removed-server"
  /// A follower is isolated for a while and then returns, without deposing the leader.
  case followerReturns = "follower-returns"
  /// A partial partition leaves the leader connected to just one follower. That follower can still
  /// reach every server.
  case partialPartition = "partial-partition"
  /// Two leaders start competing changes, which reproduces the bug reported in 2015 (10.3).
  case competingChanges = "competing-changes"
  /// A server becomes the only voter, wins without a vote request, and immediately loses power.
  case soleLeader = "sole-leader"
  /// Random configuration changes, crashes and partitions, on an unreliable network.
  case random
  /// Like `random`, but with more clients, and reads go to any server (10.11).
  case reads
  /// Random conditions that are never repaired, such as a slow link or a constant load.
  case swarm
}

extension MembershipScenario {
  /// The cluster sizes that this scenario supports, including the servers that join later.
  public var clusterSizes: ClosedRange<Int> {
    switch self {
    case .none: 1...5
    case .replaced, .jointConsensus: 2...6
    case .removedServer, .followerReturns: 3...5
    case .partialPartition: 4...5
    case .competingChanges: 5...5
    case .soleLeader: 3...3
    case .random, .reads, .swarm: 2...6
    }
  }
}
