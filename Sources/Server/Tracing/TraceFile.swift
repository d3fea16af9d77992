internal import Foundation
internal import Platform
internal import Raft
internal import Synchronization
internal import Tracing

/// A trace file that's written on a background thread, so the server never waits for it.
///
/// If the process is killed, the latest events are lost and the last line may be incomplete.
final class TraceFile: @unchecked Sendable {
  private struct Queue {
    var pendingEvents: [Trace.Event] = []
    var isWriting = false
    var isClosed = false
  }

  private let id: ServerID
  private let start: Int64
  private let maxBytes, maxPendingEvents: Int
  private let queue = Mutex(Queue())
  private let worker = BlockingWorker("trace")

  // Only the worker thread touches the remaining properties.

  private let file: FileHandle
  private let writer = Trace.LineWriter()
  private var size = 0

  /// Creates the file. If a limit is reached, the trace ends with an event that gives the reason.
  ///
  /// - Parameters:
  ///   - start: The `MonotonicClock` reading to use as time 0.
  ///   - maxPendingEvents: The maximum number of events waiting to be written.
  init(
    _ url: URL, server id: ServerID, header: Trace.Header, startTime start: Int64,
    maxBytes: Int = 64 << 20, maxPendingEvents: Int = 50_000
  ) throws(StorageError) {
    self.id = id
    self.start = start
    self.maxBytes = maxBytes
    self.maxPendingEvents = maxPendingEvents
    do {
      try Data().write(to: url)
      file = try FileHandle(forWritingTo: url)
      try append(writer.line(header))
    } catch {
      throw .failed(
        "Couldn't write the trace \(url.path). The folder may be missing or the disk may be full.")
    }
  }

  /// Adds an event with the current time. Events from any thread are written in time order.
  func add(_ makeEvent: (_ time: Int64) -> Trace.Event) {
    let shouldStartWriter = queue.withLock { queue -> Bool in
      guard !queue.isClosed else { return false }
      let time = MonotonicClock.nanoseconds - start
      if queue.pendingEvents.count < maxPendingEvents {
        queue.pendingEvents.append(makeEvent(time))
      } else {
        let reason = "events arrive faster than they can be written"
        queue.pendingEvents.append(truncationEvent(time, reason))
        queue.isClosed = true
      }
      return !exchange(&queue.isWriting, with: true)
    }
    if shouldStartWriter { worker.run { self.writePendingEvents() } }
  }

  private func truncationEvent(_ time: Int64, _ reason: String) -> Trace.Event {
    var event = Trace.Event(time: time, .recordingStopped, id)
    event.text = "\(id)'s trace ends here: \(reason)"
    return event
  }

  private func writePendingEvents() {
    while let events = takePending() {
      var lines = Data()
      do {
        for event in events {
          guard size + lines.count < maxBytes else {
            let reason = "it reached the limit of \(maxBytes) bytes"
            try append(lines + writer.line(truncationEvent(event.time, reason)))
            return close()
          }
          lines += writer.line(event)
          if lines.count > 64 << 10 {
            try append(lines)
            lines.removeAll(keepingCapacity: true)
          }
        }
        try append(lines)
      } catch {
        // A tracing failure must not stop the server.
        return close()
      }
    }
  }

  private func append(_ lines: Data) throws {
    try file.write(contentsOf: lines)
    size += lines.count
  }

  private func takePending() -> [Trace.Event]? {
    queue.withLock { queue in
      defer { queue.pendingEvents = [] }
      queue.isWriting = !queue.pendingEvents.isEmpty
      return queue.isWriting ? queue.pendingEvents : nil
    }
  }

  private func close() { queue.withLock { $0 = Queue(isClosed: true) } }
}
