internal import Raft

extension Trace {
  /// Returns the last `count` events, preceded by each server's state at that point.
  ///
  /// Viewers rebuild state from changes, so each server's dropped events are merged into one.
  public func tail(_ count: Int) -> Trace {
    guard events.count > count else { return self }
    var servers: [ServerID: ServerSummary] = [:]
    for event in events.dropLast(count) {
      if let id = event.server { servers[id, default: ServerSummary()].apply(event) }
    }
    let keptEvents = events.suffix(count)
    let time = keptEvents.first?.time ?? 0
    let prologue = servers.sorted { $0.key < $1.key }.flatMap { $1.events(for: $0, at: time) }
    return Trace(header: header, events: prologue + keptEvents)
  }

  private struct ServerSummary {
    var state: State?
    var log = Log()
    var isPaused = false
    var initialConfiguration: [ServerID]?

    mutating func apply(_ event: Event) {
      switch event.kind {
      case .saved: return
      case .crashed, .started:
        self = ServerSummary(initialConfiguration: event.initialConfiguration)
      case .paused: isPaused = true
      case .resumed: isPaused = false
      default: break
      }
      if let after = event.after { state = after }
      if let base = state?.baseIndex, base > log.baseIndex {
        log = Log(log.suffix(from: base.next), baseIndex: base)
      }
      if let change = event.log {
        log.truncate(after: change.lastCommonIndex)
        log.append(contentsOf: change.appended)
      }
    }

    func events(for id: ServerID, at time: Int64) -> [Event] {
      guard let state else { return [] }
      var event = Event(time: time, .changed, id)
      event.before = state
      event.after = state
      event.initialConfiguration = initialConfiguration
      event.log = Log.Difference(lastCommonIndex: log.baseIndex, appended: log.entries)
      return [event] + (isPaused ? [Event(time: time, .paused, id)] : [])
    }
  }
}
