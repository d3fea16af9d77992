/// A majority of the servers in a cluster (Raft, §5.2).
///
/// Any two quorums have at least one server in common, which is why a term can't have two leaders.
/// A quorum is more than half of the whole cluster, so two servers out of four aren't enough.
public struct Quorum: Hashable, Codable, Sendable {
  /// The number of servers in the cluster, including any that are down.
  public let clusterSize: Int

  private enum CodingKeys: String, CodingKey {
    case clusterSize = "servers"
  }

  /// Creates the quorum for a cluster with this many servers in all.
  public init(of clusterSize: Int) { self.clusterSize = clusterSize }

  /// The smallest number of servers that make up a majority.
  public var size: Int { clusterSize / 2 + 1 }

  /// Returns whether `count` distinct servers form a quorum. Remember to count the caller itself.
  public func isReached(by count: Int) -> Bool { count >= size }

  /// Returns whether the given servers form a quorum.
  public func isReached(by servers: Set<ServerID>) -> Bool { isReached(by: servers.count) }
}

extension Quorum: CustomStringConvertible {
  public var description: String { "\(size) of \(clusterSize)" }
}
