/// What happens to a cluster whose servers come and go, by the name that `simulate 10 --faults`
/// takes.
public enum MembershipScenario: String, Hashable, Sendable, CaseIterable {
  /// Nothing, and clients.
  case none
  /// Half of the servers begin. The others join, one after another, and then the first ones leave.
  case replaced
  /// The first half of the servers is replaced by the other half, all at once (10.10).
  case jointConsensus = "at-once"
  /// A server is removed. It is not told, and goes on running.
  case removedServer = "removed-server"
  /// A follower is isolated for a while and then returns, without deposing the leader.
  case followerReturns = "follower-returns"
  /// A leader reaches one server only, which reaches all. Nothing is healed.
  case partialPartition = "partly-cut"
  /// Two leaders each start a change: the bug that was reported in 2015 (10.3).
  case run2015 = "run-of-2015"
  /// A server becomes the only voter, wins without a vote request, and loses power at once.
  case soleLeader = "sole-leader"
  /// Changes, crashes and cuts by chance, on a rough network.
  case random
  /// Like `random`, with more clients, which read from any server (10.11).
  case reads
}

extension MembershipScenario {
  /// How many servers it takes, those that join later included.
  public var sizes: ClosedRange<Int> {
    switch self {
    case .none: 1...5
    case .replaced, .jointConsensus: 2...6
    case .removedServer, .followerReturns: 3...5
    case .partialPartition: 4...5
    case .run2015: 5...5
    case .soleLeader: 3...3
    case .random, .reads: 2...6
    }
  }
}
