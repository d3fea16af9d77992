package import Raft
internal import RaftTesting

/// An order of replies that gives S1 a smallest quorum, by way of a largest non-quorum.
package struct BoundaryQuorum: Sendable {
  package let servers: Int
  package let replies: [(peer: ServerID, isAccepted: Bool)]

  /// Every smallest quorum of up to five servers, and one for each size up to nine. The other
  /// peers' rejections come at each position before the deciding reply.
  package static let all: [BoundaryQuorum] = (2...9).flatMap { servers in
    let others = peers(of: 1, clusterSize: servers)
    let count = Quorum(of: servers).size - 1
    let groups = others.subsets.filter { $0.count == count }
    return groups.prefix(servers <= 5 ? groups.count : 1).flatMap { group in
      let replies = others.map { (peer: $0, isAccepted: group.contains($0)) }
      return (0..<count).map { position in
        var ordered = replies.filter(\.isAccepted)
        ordered.insert(contentsOf: replies.filter { !$0.isAccepted }, at: position)
        return BoundaryQuorum(servers: servers, replies: ordered)
      }
    }
  }

  /// Describes the replies up to and including the one at `index`.
  package func description(through index: Int) -> String {
    replies[...index].map { "\($0.peer) \($0.isAccepted ? "accepts" : "rejects")" }.joined(
      separator: ", ")
  }
}
