internal import Raft
internal import Synchronization
internal import Tracing

/// Says what becomes of a server, for a person who reads along: once for each change.
final class RoleChangeLogger: Sendable {
  /// The parts of a report that it speaks of. The whole report would keep the log in memory.
  private struct RoleState: Hashable {
    var role = Role.follower
    var term: Term = 0
    var leader: ServerID?
  }

  private let id: ServerID
  private let log: @Sendable (String) -> Void
  private let last = Mutex(RoleState())

  init(of id: ServerID, _ say: @escaping @Sendable (String) -> Void) {
    self.id = id
    self.log = say
  }

  /// In a visit to the server, so that its changes come in their order.
  func observe(_ report: ServerReport) {
    let now = RoleState(role: report.role, term: report.currentTerm, leader: report.leader)
    let before = last.withLock { last in
      defer { last = now }
      return last
    }
    guard now != before else { return }
    switch (now.role, now.leader) {
    case (.follower, let leader?): log("\(id) follows \(leader) in term \(now.term)")
    // It has only heard of a later term, or given its vote.
    case (.follower, nil) where before.role == .follower: break
    // A server may note only a moment later that it is the leader itself: that is no news.
    case (.leader, _) where before.role == .leader && before.term == now.term: break
    case (.candidate, _) where before.role == .candidate && before.term == now.term: break
    default:
      let votes = now.role == .leader ? report.votes.sorted() : []
      log(Trace.describeRoleChange(id, now.role, now.term, before.role, votes))
    }
  }
}
