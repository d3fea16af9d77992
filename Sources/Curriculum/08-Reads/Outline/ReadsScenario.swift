/// A fault scenario for a cluster that serves reads, selected with `simulate 8 --faults`.
public enum ReadsScenario: String, Hashable, Sendable, CaseIterable {
  /// Reads and writes with no faults.
  case none
  /// The chapter's opening example: the leader is isolated, a new leader accepts a write, and a
  /// client reads from the old leader.
  case oldLeader = "old-leader"
  /// The leader can't reach a quorum.
  case noQuorum = "no-quorum"
  /// The largest possible minority is isolated.
  case minorityIsolated = "minority-isolated"
  /// Random faults while clients read and write.
  case random
  /// Random faults, with leader leases enabled.
  case leases
  /// Random conditions that are never repaired, such as a slow link or a constant load.
  case swarm

  /// The cluster sizes that the scenario supports.
  public var clusterSizes: ClosedRange<Int> {
    switch self {
    case .none, .minorityIsolated, .random, .leases, .swarm: 1...5
    case .noQuorum: 2...5
    case .oldLeader: 3...5
    }
  }
}
