internal import Raft
internal import Tracing

/// What must happen in a run for it to live up to its scenario's name.
///
/// That can depend on the seed, the number of servers and the learner's code.
package enum ScenarioFault: Sendable {
  /// A crash, a pause, a partition, a blocked consumer, or a lost or duplicated message.
  case any
  /// A term with several candidates and no winner.
  case splitVote
  case powerFailure
  /// A disk error. The host stops the server, which the trace records as a crash.
  case diskFailure

  /// Whether the fault waits for a disk operation, which may never come.
  var awaitsDiskOperation: Bool { self == .powerFailure || self == .diskFailure }

  func occurs(in events: [Trace.Event]) -> Bool {
    switch self {
    case .any: events.contains(where: Self.isFault)
    case .splitVote: Self.hasSplitVote(events)
    case .powerFailure: events.contains { $0.kind == .crashed && $0.detail == "power" }
    case .diskFailure: events.contains { $0.kind == .crashed }
    }
  }

  /// The sentence for a run without the fault.
  var absenceDescription: String {
    switch self {
    case .any: "No fault was injected in this run."
    case .splitVote: "No vote was split in this run."
    case .powerFailure: "No server lost power in this run."
    case .diskFailure: "No disk failed in this run."
    }
  }

  private static func isFault(_ event: Trace.Event) -> Bool {
    switch event.kind {
    case .crashed, .paused, .cut, .consumerBlocked, .duplicated: true
    case .lost: event.detail == LossReason.dropped.rawValue
    default: false
    }
  }

  private static func hasSplitVote(_ events: [Trace.Event]) -> Bool {
    var candidates: [Term: Set<ServerID>] = [:]
    var wonTerms: Set<Term> = []
    for event in events {
      guard let id = event.server, let state = event.after else { continue }
      if state.role == .candidate { candidates[state.term, default: []].insert(id) }
      if state.role == .leader { wonTerms.insert(state.term) }
    }
    return candidates.contains { term, ids in ids.count > 1 && !wonTerms.contains(term) }
  }
}
