public import Contracts
public import Raft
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

  package static func lost(_ number: Int, from: ServerID, to: ServerID, _ loss: LossReason) -> Self
  {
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
      $0.sentence = Trace.describeRoleChange(id, after.role, after.currentTerm, before.role, votes)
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
    Self(.submitted, id, number: number) { $0.command = Trace.abbreviated(command) }
  }

  /// - Parameter outcome: nil where the client has heard nothing.
  package static func answered(
    _ id: ServerID, _ command: Command, _ outcome: Outcome?, number: Int
  ) -> Self {
    Self(.answered, id, number: number) {
      $0.command = Trace.abbreviated(command)
      $0.sentence = outcome.map { Trace.describeResponse(id, command, $0) }
      if case .refused = outcome { $0.word = "refused" }
    }
  }

  package static func applied(_ id: ServerID, _ command: Command, at index: LogIndex) -> Self {
    Self(.applied, id) { ($0.index, $0.command) = (index, Trace.abbreviated(command)) }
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

  package func recordEvent(_ event: Trace.Event) { attach(event.at(nanoseconds)) }
}

/// Why a message did not arrive, or came too late.
public enum LossReason: String, Hashable, Sendable {
  /// The network dropped it, or had no room for it.
  case dropped
  /// The way was cut.
  case cut
  /// Its receiver was down, or could not be reached.
  case down
  /// A reply to a conversation that has ended: answered before, given up, or lost in a crash.
  case unawaited
  /// It was addressed to its sender, or to a server that is not a peer.
  case misaddressed
}

extension Trace {
  /// Says, as the last event, which rule the run breaks.
  ///
  /// The trace names the message and the servers of the invariant that noticed it, if one did, and
  /// else `server`.
  package mutating func fail(
    _ rule: String, _ sentence: String, at time: Duration, by server: ServerID? = nil
  ) {
    let cause = events.first { $0.kind == .broken || $0.kind == .misuse }
    // A search has no clock of its own: so this event must not come before the last one.
    let end = max(time.nanoseconds, events.last?.time ?? 0)
    events.append(
      Event(at: end, .failed, cause?.server ?? server, peer: cause?.peer, number: cause?.number) {
        ($0.word, $0.sentence) = (rule, sentence)
      })
  }
}

extension Trace {
  /// The sentence that a person reads about a server's new role.
  ///
  /// - Parameter votes: those that a leader was elected with.
  public static func describeRoleChange(
    _ id: ServerID, _ role: Role, _ term: Term, _ before: Role, _ votes: [ServerID]
  ) -> String {
    switch role {
    case .candidate:
      return "\(id) stands in term \(term)"
    case .leader:
      // Nine are more than a cluster of this book has: beyond them, a count says as much.
      var voters = votes.prefix(9).map(\.description).joined(separator: ", ")
      if votes.count > 9 { voters += " and \(votes.count - 9) more" }
      return "\(id) leads term \(term)" + (votes.isEmpty ? "" : " with \(voters)")
    case .follower:
      return before == .leader
        ? "\(id) leads no longer: it is in term \(term)"
        : "\(id) stands no longer: it is in term \(term)"
    }
  }

  /// The sentence that a person reads about a server's answer to a client.
  public static func describeResponse(
    _ id: ServerID, _ command: Command, _ outcome: Outcome
  ) -> String {
    let text = abbreviated(command)
    return switch outcome {
    case .applied(let answer): "\(id) answers “\(text)”: \(describe(answer))"
    case .refused(id?): "\(id) refuses “\(text)” for now"
    case .refused(let leader?): "\(id) refuses “\(text)”: \(leader) leads"
    case .refused(nil): "\(id) refuses “\(text)”: it knows no leader"
    case .unknown: "\(id) cannot say what becomes of “\(text)”"
    }
  }

  /// What a store answered, in a word or two.
  public static func describe(_ answer: KeyValue.Answer) -> String {
    switch answer {
    case .done: "done"
    case .value(nil): "no value"
    case .value(let value?): "“\(abbreviated(Command(value)))”"
    case .deleted(let hadValue): hadValue ? "deleted" : "nothing to delete"
    case .swapped(let isSwapped): isSwapped ? "swapped" : "not swapped"
    case .notUnderstood: "not understood"
    case .registered(let client): "client \(client)"
    case .expired: "expired"
    }
  }

  /// The sentence that a person reads when a server's messages begin to arrive later than others,
  /// by so many nanoseconds, or on time again.
  public static func describeDelay(_ id: ServerID, by delay: Int64) -> String {
    delay == 0
      ? "\(id) is slow no longer" : "what \(id) sends arrives \(delay / 1_000_000) ms later"
  }
}

extension ClientOperation {
  /// What was asked and answered: "put x 1 → done".
  public var summary: String {
    let answer =
      switch ending {
      case .ok(let answer): Trace.describe(answer)
      case .failed: "refused"
      case .unknown: "no answer"
      }
    return "\(Trace.abbreviated(operation.command)) → \(answer)"
  }
}
