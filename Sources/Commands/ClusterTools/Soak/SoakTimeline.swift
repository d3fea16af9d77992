internal import Contracts
internal import Foundation
internal import Platform
internal import Synchronization
internal import Tracing

/// A timeline of the injected faults, shown when a soak test fails.
final class SoakTimeline: Sendable {
  private struct Event {
    /// A `MonotonicClock` reading, so that faults and client operations can be sorted together.
    let time: Int64
    let text: String
    /// Whether this is a client operation involved in the failure.
    var isOperation = false
  }

  private let start: Int64
  private let events = Mutex<[Event]>([])

  /// The number of lines to show if the failure involves no particular operation.
  private static let maxLines = 12
  /// The number of lines to show before and after each operation.
  private static let contextLines = 2

  init(start: Int64 = MonotonicClock.nanoseconds) { self.start = start }

  var elapsedSeconds: Int { Int((MonotonicClock.nanoseconds - start) / 1_000_000_000) }

  func record(_ text: String, at time: Int64) {
    events.withLock { $0.append(Event(time: time, text: text)) }
  }

  func add(_ operations: [ClientOperation]) {
    for operation in operations {
      let milliseconds = (operation.returnTime - operation.callTime) / 1_000_000
      let text = "client \(operation.client): \(operation.summary), after \(milliseconds) ms"
      events.withLock { $0.append(Event(time: operation.callTime, text: text, isOperation: true)) }
    }
  }

  /// The lines around the operations, or the last lines if there are no operations.
  var lines: [String] {
    let events = events.withLock { $0 }.sorted { $0.time < $1.time }
    let operations = events.indices.filter { events[$0].isOperation }
    let shownIndices = events.indices.filter { index in
      operations.isEmpty
        ? index >= events.count - Self.maxLines
        : operations.contains { abs($0 - index) <= Self.contextLines }
    }
    var lines: [String] = []
    var nextIndex = 0
    for index in shownIndices {
      if index > nextIndex { lines.append("       …") }
      nextIndex = index + 1
      let time = String(format: "%7.3f s", Double(events[index].time - start) / 1e9)
      lines.append("\(time)  \(events[index].text)")
    }
    if nextIndex < events.count, !shownIndices.isEmpty { lines.append("       …") }
    return lines
  }
}
