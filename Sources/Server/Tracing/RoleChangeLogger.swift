internal import Raft
internal import Synchronization
internal import Tracing

/// Logs one line each time a server's role, or the leader it follows, changes.
final class RoleChangeLogger: Sendable {
  /// The relevant parts of a report. Keeping the whole report would retain the log.
  private struct RoleState: Hashable {
    var role = Role.follower
    var term: Term = 0
    var leader: ServerID?
  }

  private let id: ServerID
  private let log: @Sendable (String) -> Void
  private let last = Mutex(RoleState())

  init(of id: ServerID, _ log: @escaping @Sendable (String) -> Void) {
    self.id = id
    self.log = log
  }

  /// Logs any change. Call it while isolated to the server, so that changes arrive in order.
  func observe(_ report: ServerReport) {
    let now = RoleState(role: report.role, term: report.currentTerm, leader: report.leader)
    let before = last.withLock { exchange(&$0, with: now) }
    guard now != before else { return }
    switch (now.role, now.leader) {
    case (.follower, let leader?): log("\(id) follows \(leader) in term \(now.term)")
    // The follower has only adopted a higher term or granted a vote.
    case (.follower, nil) where before.role == .follower: break
    // A new leader may set `leader` a moment after its role, which isn't worth another line.
    case (.leader, _) where before.role == .leader && before.term == now.term: break
    case (.candidate, _) where before.role == .candidate && before.term == now.term: break
    default:
      let votes = now.role == .leader ? report.votes.sorted() : []
      log(Trace.describeRoleChange(id, now.role, now.term, before.role, votes))
    }
  }
}
