internal import Contracts
internal import Grading
internal import Platform
internal import Raft
internal import Tracing

extension RuleViolation {
  private static let diagramRowCount: Int = 10
  /// Each command takes two rows: one for its entry, and one for its response.
  private static let clientDiagramRowCount: Int = 14
  private static let maxDuplicates: Int = 2

  /// Adds a diagram of the run's last events, and whatever else it shows about a client's failure.
  mutating func addEvidence(from trace: Trace) {
    if showsClientOperations {
      facts += trace.duplicateCommands.suffix(Self.maxDuplicates)
      diagram = SequenceDiagram(trace, showing: .clients).tail(Self.clientDiagramRowCount)
    } else if let operation = impossibleOperation, let untilResponse = trace.ending(at: operation) {
      facts += untilResponse.responderFacts
      diagram = SequenceDiagram(untilResponse, showing: .both).tail(Self.diagramRowCount)
    } else {
      diagram = SequenceDiagram(trace).tail(Self.diagramRowCount)
    }
  }
}

extension Trace {
  /// Returns the trace up to the event in which a server responds to an operation.
  fileprivate func ending(at operation: ClientOperation) -> Trace? {
    guard let response = operation.response else { return nil }
    let last: Int? = events.lastIndex { event in
      guard event.kind == .answered, event.time <= operation.returnTime, let id = event.server,
        let number = event.number
      else { return false }
      let expected = Event.answered(
        id, operation.operation.command, .applied(response), number: number)
      return event == expected.at(event.time)
    }
    return last.map { Trace(header: header, events: Array(events[...$0])) }
  }

  /// Describes the server that sent the last event's response, and the newest leader at the time.
  fileprivate var responderFacts: [Fact] {
    guard let response = events.last, let id = response.server else { return [] }
    let states: [(id: ServerID, state: State)] = events.compactMap { event in
      guard let server = event.server, let state = event.after, state.role != nil else {
        return nil
      }
      return (server, state)
    }
    guard let own = states.last(where: { $0.id == id })?.state, let role = own.role else {
      return []
    }
    var facts: [Fact] = [
      Fact(
        "answered",
        "“\(response.command ?? "")” by \(id), a \(role.rawValue) in term \(own.term), at "
          + Self.formatTime(response.time))
    ]
    let leaders = states.filter { $0.state.role == .leader }
    if let newest = leaders.max(by: { $0.state.term < $1.state.term }) {
      facts.append(Fact("newest leader", "\(newest.id), in term \(newest.state.term)"))
    }
    return facts
  }

  /// Describes each command that's in the log more than once, in the order of its last entry.
  fileprivate var duplicateCommands: [Fact] {
    var log: [LogEntry] = []
    for event in events where event.after?.role == .leader {
      guard let change = event.log else { continue }
      log.removeLast(max(0, log.count - change.lastCommonIndex.number))
      log += change.appended
    }
    var indexes: [Command: [Int]] = [:]
    // Every client's request to register is the same, so those aren't retries.
    for (offset, entry) in log.enumerated() where entry.command != ClientRequest.register.command {
      indexes[entry.command, default: []].append(offset + 1)
    }
    return indexes.filter { $0.value.count > 1 }
      .sorted { $0.value.last ?? 0 < $1.value.last ?? 0 }
      .map { command, indexes in
        Fact("duplicate", "“\(command.text)” at indexes \(indexes.joined(conjunction: "and"))")
      }
  }
}
