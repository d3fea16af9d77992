public import Contracts
public import Raft

/// Event factories for simulated clusters, test harnesses and real servers. The time is filled in
/// when an event is recorded.
extension Trace.Event {
  package static func started(
    _ id: ServerID, _ report: ServerReport, initialConfiguration: [ServerID]? = nil
  ) -> Self {
    Self(.started, id) {
      $0.initialConfiguration = initialConfiguration
      ($0.after, $0.log) = (Trace.State(report), Trace.change(in: report.log, since: Log()))
    }
  }

  /// Returns a send event. For a reply, `requestNumber` is the request's message number.
  package static func sent(
    _ message: AnyMessage, _ number: Int, from id: ServerID, to peer: ServerID,
    inReplyTo requestNumber: Int?
  ) -> Self {
    Self(.sent, id, peer: peer, number: number) {
      ($0.message, $0.inReplyTo) = (Trace.Message(message.base), requestNumber)
    }
  }

  package static func lost(_ number: Int, from: ServerID, to: ServerID, _ loss: LossReason) -> Self
  {
    Self(.lost, to, peer: from, number: number) { $0.detail = loss.rawValue }
  }

  package static func timer(
    _ kind: Trace.Kind, _ timer: TimerKind, server id: ServerID, due: Int64? = nil
  ) -> Self {
    Self(kind, id) { ($0.timer, $0.due) = (timer, due) }
  }

  /// Returns a state change event. `handler` is nil if the server's own tasks made the change.
  package static func changed(
    _ id: ServerID, handler: String? = nil, from before: ServerReport, to after: ServerReport
  ) -> Self {
    Self(handler == nil ? .changed : .called, id) {
      ($0.detail, $0.before, $0.after) = (handler, Trace.State(before), Trace.State(after))
      if $0.after == $0.before { $0.after = nil }
      $0.log = Trace.change(in: after.log, since: before.log)
    }
  }

  /// Returns an event if the role changed, or if a candidate or leader entered a new term.
  package static func roleChange(
    _ id: ServerID, from before: ServerReport, to after: ServerReport
  ) -> Self? {
    let isNewTerm = before.currentTerm != after.currentTerm
    guard before.role != after.role || (isNewTerm && after.role != .follower) else { return nil }
    let votes = after.role == .leader ? after.votes.sorted() : []
    return Self(.roleChanged, id) {
      ($0.detail, $0.votes) = (after.role.rawValue, votes)
      $0.text = Trace.describeRoleChange(id, after.role, after.currentTerm, before.role, votes)
    }
  }

  /// Returns a save event. Pass the previous disk state if the server manages its own storage.
  package static func saved(
    _ id: ServerID, _ disk: PersistentState, before: PersistentState? = nil
  ) -> Self {
    Self(.saved, id) {
      $0.after = Trace.State(disk)
      guard let before else { return }
      // Even an empty change is recorded, so that viewers know this server has a disk.
      $0.log =
        Trace.change(in: disk.log, since: before.log)
        ?? Log.Difference(lastCommonIndex: disk.log.lastIndex, appended: [])
    }
  }

  package static func submitted(_ id: ServerID, _ command: Command, number: Int) -> Self {
    Self(.submitted, id, number: number) { $0.command = Trace.abbreviated(command) }
  }

  /// Returns a response event. `outcome` is nil if the client never got a response.
  package static func answered(
    _ id: ServerID, _ command: Command, _ outcome: Outcome?, number: Int
  ) -> Self {
    Self(.answered, id, number: number) {
      $0.command = Trace.abbreviated(command)
      $0.text = outcome.map { Trace.describeResponse(id, command, $0) }
      $0.outcome =
        switch outcome {
        case .applied: .applied
        case .refused: .rejected
        case .unknown: .unknown
        case nil: .noResponse
        }
      if case .refused = outcome { $0.detail = "refused" }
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

/// Why a message was lost or arrived too late.
public enum LossReason: String, Hashable, Sendable {
  /// The network dropped the message, or a queue was full.
  case dropped
  /// A partition separated the two servers.
  case cut
  /// The receiver was down or unreachable.
  case down
  /// A reply arrived after its RPC had completed, been abandoned, or been lost in a crash.
  case unawaited
  /// The message was addressed to its own sender, or to a server that isn't a peer.
  case misaddressed
}

extension Trace {
  /// Appends a final event that names the violated rule.
  ///
  /// The event refers to the message and servers involved in the first invariant violation or
  /// misuse. If the trace has neither, the event refers to `server`.
  package mutating func recordFailure(
    _ rule: String, _ sentence: String, at time: Duration, server: ServerID? = nil
  ) {
    let cause = events.first { $0.kind == .invariantViolated || $0.kind == .misuse }
    // The model checker has no clock, so make sure that this event sorts last.
    let end = max(Int64(clamping: time.attoseconds / 1_000_000_000), events.last?.time ?? 0)
    events.append(
      Event(time: end, .failed, cause?.server ?? server, peer: cause?.peer, number: cause?.number) {
        ($0.detail, $0.text) = (rule, sentence)
      })
  }

  /// Describes a server's new role. For a leader, `votes` are the servers that elected it.
  public static func describeRoleChange(
    _ id: ServerID, _ role: Role, _ term: Term, _ oldRole: Role, _ votes: [ServerID]
  ) -> String {
    switch role {
    case .candidate: return "\(id) starts an election in term \(term)"
    case .leader:
      // The workbook's clusters have at most nine servers, so list only nine and count the rest.
      var voters = votes.prefix(9).map(\.description).joined(separator: ", ")
      if votes.count > 9 { voters += " and \(votes.count - 9) more" }
      return "\(id) wins term \(term)" + (votes.isEmpty ? "" : " with votes from \(voters)")
    case .follower:
      return "\(id) \(oldRole == .leader ? "steps down" : "becomes a follower") in term \(term)"
    }
  }

  public static func describeResponse(
    _ id: ServerID, _ command: Command, _ outcome: Outcome
  ) -> String {
    let text = abbreviated(command)
    return switch outcome {
    case .applied(let answer): "\(id) responds to “\(text)”: \(describe(answer))"
    case .refused(id?): "\(id) rejects “\(text)” for now"
    case .refused(let leader?): "\(id) rejects “\(text)”: \(leader) is the leader"
    case .refused(nil): "\(id) rejects “\(text)”: no known leader"
    case .unknown: "\(id) doesn't know the outcome of “\(text)”"
    }
  }

  /// Describes the key-value store's answer in a word or two.
  public static func describe(_ answer: KeyValue.Response) -> String {
    switch answer {
    case .done: "done"
    case .value(nil): "no value"
    case .value(let value?): "“\(abbreviated(Command(value)))”"
    case .deleted(let hadValue): hadValue ? "deleted" : "nothing to delete"
    case .swapped(let isSwapped): isSwapped ? "swapped" : "not swapped"
    case .notUnderstood: "invalid command"
    case .registered(let client): "client \(client)"
    case .expired: "expired"
    }
  }

  /// Describes a change in the extra latency of a server's messages, given in nanoseconds.
  public static func describeDelay(_ id: ServerID, nanoseconds delay: Int64) -> String {
    delay == 0
      ? "\(id)'s messages are no longer delayed"
      : "\(id)'s messages are delayed by \(delay / 1_000_000) ms"
  }
}

extension ClientOperation {
  /// The operation and its result, such as "put x 1 → done".
  public var summary: String {
    let answer =
      switch completion {
      case .ok(let answer): Trace.describe(answer)
      case .failed: "rejected"
      case .unknown: "no response"
      }
    return "\(Trace.abbreviated(operation.command)) → \(answer)"
  }
}
