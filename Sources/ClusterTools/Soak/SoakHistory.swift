internal import Contracts
internal import Foundation
internal import Platform
internal import Synchronization
internal import Tracing

/// What was done to the servers, and when: it is shown where a check of the answers fails.
final class SoakHistory: Sendable {
  private struct Event {
    /// On the clock of the clients' operations.
    let time: Int64
    let text: String
    /// Whether this is one of the operations that a failed check is about.
    var isOperation = false
  }

  private let start: Int64
  private let events = Mutex<[Event]>([])

  /// How many lines are told, where no operation says which ones matter.
  private static let maxLines = 12
  /// How many lines are told before and after each operation.
  private static let contextLines = 2

  init(start: Int64 = MonotonicClock.nanoseconds) { self.start = start }

  /// The seconds since the beginning.
  var elapsedSeconds: Int { Int((MonotonicClock.nanoseconds - start) / 1_000_000_000) }

  /// Notes what was done.
  func record(_ text: String, at time: Int64) {
    events.withLock { $0.append(Event(time: time, text: text)) }
  }

  /// Adds the operations that a failed check is about.
  func add(_ operations: [ClientOperation]) {
    let told = operations.map {
      Event(time: $0.called, text: Self.describe($0), isOperation: true)
    }
    events.withLock { $0 += told }
  }

  private static func describe(_ operation: ClientOperation) -> String {
    let milliseconds = (operation.returned - operation.called) / 1_000_000
    return "client \(operation.client): \(operation.summary), after \(milliseconds) ms"
  }

  /// The story in lines: all around the operations, or the last lines where there are none.
  var lines: [String] {
    let events = events.withLock { $0 }.sorted { $0.time < $1.time }
    let operations = events.indices.filter { events[$0].isOperation }
    let told = events.indices.filter { index in
      operations.isEmpty
        ? index >= events.count - Self.maxLines
        : operations.contains { abs($0 - index) <= Self.contextLines }
    }
    var lines: [String] = []
    var next = 0
    for index in told {
      if index > next { lines.append("       …") }
      next = index + 1
      let time = String(format: "%7.3f s", Double(events[index].time - start) / 1e9)
      lines.append("\(time)  \(events[index].text)")
    }
    if next < events.count, !told.isEmpty { lines.append("       …") }
    return lines
  }
}
