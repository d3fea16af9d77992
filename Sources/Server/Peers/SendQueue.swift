internal import Networking
internal import Platform

/// Sends frames over one connection in order, applying any injected delay.
///
/// Use only on the event loop's thread.
final class SendQueue: @unchecked Sendable {
  private let connection: Connection
  private let environment: HostEnvironment
  private var delayedFrames: [(due: Int64, frame: [UInt8])] = []
  private var delayedBytes = 0

  init(_ connection: Connection, _ environment: HostEnvironment) {
    self.connection = connection
    self.environment = environment
  }

  /// Whether the other side has fallen too far behind in reading.
  var isFull: Bool { connection.unsentByteCount > environment.limits.maxUnsentBytes }

  /// Sends a frame now or after the delay. Returns false if the queue is full.
  func send(_ frame: [UInt8]) -> Bool {
    environment.loop.assertInLoop()
    guard !isFull else { return false }
    let delay = environment.traffic.delay
    if delay == 0, delayedFrames.isEmpty {
      connection.send(frame)
      return true
    }
    // Don't count the new frame, or a snapshot larger than the limit could never be sent.
    guard delayedBytes <= environment.limits.maxUnsentBytes,
      delayedFrames.count < environment.limits.maxPendingRPCs
    else { return false }
    let now = MonotonicClock.nanoseconds
    // Keep the frames in order even if the delay has changed.
    let due = max(now + delay, delayedFrames.last?.due ?? 0)
    delayedFrames.append((due, frame))
    delayedBytes += frame.count
    environment.loop.after(due - now) { [weak self] in
      self?.flushDelayed(until: MonotonicClock.nanoseconds)
    }
    return true
  }

  /// Sends the delayed frames that are due by `time`. By default, sends all of them.
  func flushDelayed(until time: Int64 = .max) {
    let count = delayedFrames.prefix { $0.due <= time }.count
    for (_, frame) in delayedFrames.prefix(count) {
      delayedBytes -= frame.count
      connection.send(frame)
    }
    delayedFrames.removeFirst(count)
  }
}
