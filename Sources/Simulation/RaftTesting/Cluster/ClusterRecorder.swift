internal import Contracts
internal import Raft
package import Simulator
internal import Tracing

/// What the code printed in a run, keyed by the number of events that came before it.
package typealias PrintedLines = [Int: [TranscriptLine]]

/// Records a run's events, and links each event to its cause.
final class ClusterRecorder {
  private(set) var events: [Trace.Event] = []
  private(set) var printedLines: PrintedLines = [:]
  /// The timestamp for subsequent events.
  var time: Int64 = 0
  /// The number of the last message delivered to each server. Cleared by a timeout or command.
  private var lastDelivered: [ServerID: Int] = [:]
  private var receivedSnapshots = ReceivedSnapshots()

  func add(_ event: consuming Trace.Event?) {
    guard var event = consume event else { return }
    event.time = time
    guard let id = event.server else { return events.append(event) }
    event.installedSnapshotIndex = receivedSnapshots.process(event)?.lastIncludedIndex
    switch event.kind {
    case .started, .unreachable, .timerExpired, .submitted: lastDelivered[id] = nil
    case .delivered: lastDelivered[id] = event.number
    case .changed, .called: if event.command == nil { event.number = lastDelivered[id] }
    case .misuse: event.number = events.last { $0.kind == .sent && $0.server == id }?.number
    default: break
    }
    if event.kind == .called { insert(event) } else { events.append(event) }
  }

  func addOutput(_ line: TranscriptLine) { printedLines[events.count, default: []].append(line) }

  /// Inserts a call before the events that it caused. Those events are already in the trace,
  /// because the host records a call only after it returns.
  private func insert(_ call: Trace.Event) {
    let lastUnrelatedIndex = events.lastIndex {
      $0.time != call.time || $0.server != call.server
        || ($0.kind != .roleChanged && $0.kind != .invariantViolated)
    }
    let index = (lastUnrelatedIndex ?? -1) + 1
    for later in events.indices[index...] { events[later].number = call.number }
    events.insert(call, at: index)
  }

  /// Returns an event for a violation, linked to the responsible server and its latest message.
  func event(for violation: InvariantViolation) -> Trace.Event {
    let last = events.last {
      $0.kind != .invariantViolated && $0.server.map(violation.servers.contains) == true
    }
    let id = last?.server ?? violation.servers.first
    let previousEvent = events.last { $0.kind != .invariantViolated }
    let isSending = previousEvent?.kind == .sent && previousEvent?.server == id
    return Trace.Event(.invariantViolated, id, peer: violation.servers.first { $0 != id }) {
      $0.number = isSending ? previousEvent?.number : id.flatMap { lastDelivered[$0] }
      ($0.detail, $0.text) = (violation.name, violation.summary)
    }
  }
}

extension Trace.Event {
  static func sent(_ envelope: Envelope) -> Self {
    .sent(
      envelope.message, envelope.number, from: envelope.from, to: envelope.to,
      inReplyTo: envelope.requestNumber)
  }

  static func delivered(_ envelope: Envelope) -> Self {
    Self(.delivered, envelope.to, peer: envelope.from, number: envelope.number)
  }

  static func lost(_ envelope: Envelope, _ reason: LossReason) -> Self {
    .lost(envelope.number, from: envelope.from, to: envelope.to, reason)
  }

  static func called(
    _ id: ServerID, _ call: HostCall, before: ServerState, after: ServerState
  ) -> Self {
    var event = changed(id, handler: "propose", from: before.report, to: after.report)
    switch call {
    case .deliver(let request, let peer, let reply):
      (event.detail, event.peer) = (request.kind.request, peer)
      event.message = Trace.Message(reply.base)
    case .propose(let command, .accepted(let index, _)):
      (event.command, event.index) = (Trace.abbreviated(command), index)
      event.text = "\(id) accepts “\(Trace.abbreviated(command))” at index \(index)"
    case .propose(let command, .refused(let leader)):
      event.command = Trace.abbreviated(command)
      event.text = Trace.describeResponse(id, command, .refused(leader: leader))
    }
    return event
  }

  static func clientResponse(
    _ id: ServerID, _ command: Command, _ result: SubmitResult, number: Int
  ) -> Self {
    if case .answered(let outcome) = result {
      return answered(id, command, outcome, number: number)
    }
    var event = answered(id, command, nil, number: number)
    if result == .timedOut {
      event.outcome = .timedOut
      event.text =
        "a client times out waiting for \(id) to answer “\(Trace.abbreviated(command))”"
    }
    return event
  }
}
