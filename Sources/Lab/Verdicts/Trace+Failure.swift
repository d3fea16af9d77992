package import Raft
internal import Simulator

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
    var event = Event(at: end, .failed, cause?.server ?? server, number: cause?.number)
    event.peer = cause?.peer
    event.word = rule
    event.sentence = sentence
    events.append(event)
  }
}
