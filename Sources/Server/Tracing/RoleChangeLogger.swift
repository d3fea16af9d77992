internal import Raft
internal import Synchronization
internal import Tracing

/// Logs a line whenever a server changes its role or follows a new leader.
final class RoleChangeLogger: Sendable {
  /// The relevant parts of a report. Storing the whole report would keep the Raft log in memory.
  private struct RoleState: Hashable {
    var role = Role.follower
    var term: Term = 0
    var leader: ServerID?
  }

  private let id: ServerID
  private let log: @Sendable (String) -> Void
  private let lastState = Mutex(RoleState())

  init(server id: ServerID, log: @escaping @Sendable (String) -> Void) {
    self.id = id
    self.log = log
  }

  /// Logs any role change. Call this method on the server's actor, so that changes arrive in order.
  func observe(_ report: ServerReport) {
    let current = RoleState(role: report.role, term: report.currentTerm, leader: report.leader)
    let previous = lastState.withLock { exchange(&$0, with: current) }
    guard current != previous else { return }
    switch (current.role, current.leader) {
    case (.follower, let leader?): log("\(id) follows \(leader) in term \(current.term)")
    // The follower has only adopted a higher term or granted a vote.
    case (.follower, nil) where previous.role == .follower: break
    // A new leader might set `leader` just after it sets `role`. Don't log the change twice.
    case (.leader, _) where previous.role == .leader && previous.term == current.term: break
    case (.candidate, _) where previous.role == .candidate && previous.term == current.term: break
    default:
      let votes = current.role == .leader ? report.votes.sorted() : []
      log(Trace.describeRoleChange(id, current.role, current.term, previous.role, votes))
    }
  }
}
