package import Contracts
package import Raft
package import Simulator

/// The events of simulated clusters, scripted scenes and real servers. The time is added when an
/// event is recorded.
extension Trace.Event {
  package static func started(_ id: ServerID, _ report: ServerReport) -> Self {
    Self(.started, id) {
      ($0.after, $0.log) = (Trace.State(report), Trace.change(of: report.log, since: Log()))
    }
  }

  /// - Parameter request: the number of the message that this one answers.
  package static func sent(
    _ message: AnyMessage, _ number: Int, from id: ServerID, to peer: ServerID,
    answering request: Int?
  ) -> Self {
    Self(.sent, id, peer: peer, number: number) {
      ($0.message, $0.answers) = (Trace.Message(message.base), request)
    }
  }

  package static func lost(_ number: Int, from: ServerID, to: ServerID, _ loss: Loss) -> Self {
    Self(.lost, to, peer: from, number: number) { $0.word = loss.rawValue }
  }

  package static func timer(
    _ kind: Trace.Kind, _ timer: TimerKind, of id: ServerID, due: Int64? = nil
  ) -> Self {
    Self(kind, id) { ($0.timer, $0.due) = (timer, due) }
  }

  /// - Parameter rule: the rule that the host called; nil where the server's own tasks made the
  ///   change.
  package static func changed(
    _ id: ServerID, by rule: String? = nil, from before: ServerReport, to after: ServerReport
  ) -> Self {
    Self(rule == nil ? .changed : .called, id) {
      ($0.word, $0.before, $0.after) = (rule, Trace.State(before), Trace.State(after))
      if $0.after == $0.before { $0.after = nil }
      $0.log = Trace.change(of: after.log, since: before.log)
    }
  }

  /// Nil unless the server has another role, or stands or leads in another term.
  package static func role(
    _ id: ServerID, from before: ServerReport, to after: ServerReport
  ) -> Self? {
    let isNewTerm = before.currentTerm != after.currentTerm
    guard before.role != after.role || (isNewTerm && after.role != .follower) else { return nil }
    let votes = after.role == .leader ? after.votes.sorted() : []
    return Self(.role, id) {
      ($0.word, $0.votes) = (after.role.rawValue, votes)
      $0.sentence = Trace.roleSentence(id, after.role, after.currentTerm, before.role, votes)
    }
  }

  /// - Parameter before: what the disk had, where the server saves by itself.
  package static func saved(
    _ id: ServerID, _ disk: PersistentState, before: PersistentState? = nil
  ) -> Self {
    Self(.saved, id) {
      $0.after = Trace.State(disk)
      guard let before else { return }
      // It stands there even if it is empty: so a reader knows that this server has a disk.
      $0.log =
        Trace.change(of: disk.log, since: before.log)
        ?? Log.Change(kept: disk.log.lastIndex, appended: [])
    }
  }

  package static func submitted(_ id: ServerID, _ command: Command, number: Int) -> Self {
    Self(.submitted, id, number: number) { $0.command = Trace.short(command) }
  }

  /// - Parameter outcome: nil where the client has heard nothing.
  package static func answered(
    _ id: ServerID, _ command: Command, _ outcome: Outcome?, number: Int
  ) -> Self {
    Self(.answered, id, number: number) {
      $0.command = Trace.short(command)
      $0.sentence = outcome.map { Trace.answerSentence(id, command, $0) }
      if case .refused = outcome { $0.word = "refused" }
    }
  }

  package static func applied(_ id: ServerID, _ command: Command, at index: LogIndex) -> Self {
    Self(.applied, id) { ($0.index, $0.command) = (index, Trace.short(command)) }
  }

  package func at(_ time: Int64) -> Self {
    var event = self
    event.time = time
    return event
  }
}

extension Simulation {
  /// The events of servers that a check has noted.
  package var events: [Trace.Event] { attachments.compactMap { $0 as? Trace.Event } }

  package func note(_ event: Trace.Event) { attach(event.at(nanoseconds)) }
}
