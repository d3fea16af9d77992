internal import Foundation
internal import Platform
internal import Raft
internal import Synchronization
internal import Tracing

/// A trace that is written while it happens, by a thread of its own, so that the server does not
/// wait for the disk.
///
/// If the process is killed, the last moment is missing, and the last line may be cut off.
final class TraceFile: @unchecked Sendable {
  private struct Queue {
    var pending: [Trace.Event] = []
    var isWriting = false
    var isClosed = false
  }

  private let id: ServerID
  private let start: Int64
  private let maxBytes, maxPendingEvents: Int
  private let queue = Mutex(Queue())
  private let worker = BlockingWorker("trace")

  // Only the worker touches the rest.

  private let file: FileHandle
  private let writer = Trace.LineWriter()
  private var size = 0

  /// Begins a new file. Once it reaches a limit, a last line says so, and later events are left
  /// out.
  ///
  /// - Parameters:
  ///   - start: time 0, as `MonotonicClock` counts.
  ///   - mostOfWaiting: how many events may wait for the disk.
  init(
    _ url: URL, of id: ServerID, header: Trace.Header, since start: Int64,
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
        "The trace \(url.path) cannot be written: the folder may be missing, or the disk full.")
    }
  }

  /// Adds an event that happens now. From any thread; events stand in the order of their times.
  func add(_ event: (_ time: Int64) -> Trace.Event) {
    let mustWrite = queue.withLock { queue -> Bool in
      guard !queue.isClosed else { return false }
      let time = MonotonicClock.nanoseconds - start
      if queue.pending.count < maxPendingEvents {
        queue.pending.append(event(time))
      } else {
        queue.pending.append(truncationEvent(time, "more happens than can be written"))
        queue.isClosed = true
      }
      defer { queue.isWriting = true }
      return !queue.isWriting
    }
    if mustWrite { worker.run { self.write() } }
  }

  private func truncationEvent(_ time: Int64, _ reason: String) -> Trace.Event {
    var event = Trace.Event(at: time, .untold, id)
    event.sentence = "\(id) tells no more of itself: \(reason)"
    return event
  }

  /// Writes as long as events wait.
  private func write() {
    while let events = takePending() {
      var lines = Data()
      do {
        for event in events {
          guard size + lines.count < maxBytes else {
            let last = truncationEvent(event.time, "its trace is \(maxBytes) bytes long")
            lines += writer.line(last)
            try append(lines)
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
        // The servers go on without a trace.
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
      defer { queue.pending = [] }
      queue.isWriting = !queue.pending.isEmpty
      return queue.isWriting ? queue.pending : nil
    }
  }

  private func close() {
    queue.withLock { queue in
      queue.pending = []
      (queue.isClosed, queue.isWriting) = (true, false)
    }
  }
}
