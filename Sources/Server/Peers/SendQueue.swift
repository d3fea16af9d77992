internal import Networking
internal import Platform

/// What leaves over one connection, in its order, and later where the server is slow. On the loop's
/// thread.
final class SendQueue: @unchecked Sendable {
  private let connection: Connection
  private let environment: HostEnvironment
  private var delayed: [(due: Int64, frame: [UInt8])] = []
  private var delayedBytes = 0

  init(_ connection: Connection, _ world: HostEnvironment) {
    self.connection = connection
    self.environment = world
  }

  /// Whether the other side takes too little of what is sent to it.
  var isFull: Bool { connection.unsentByteCount > environment.limits.maxUnsentBytes }

  /// Sends a frame, at once or in a while; false where there is no room for it.
  func send(_ frame: [UInt8]) -> Bool {
    guard !isFull else { return false }
    let delay = environment.traffic.delay
    if delay == 0, delayed.isEmpty {
      connection.send(frame)
      return true
    }
    // What is held counts, and not the new frame: a snapshot may be longer than the limit.
    guard delayedBytes <= environment.limits.maxUnsentBytes,
      delayed.count < environment.limits.maxPendingRPCs
    else { return false }
    let now = MonotonicClock.nanoseconds
    // After a change of delay, no message may overtake an earlier one.
    let due = max(now + delay, delayed.last?.due ?? 0)
    delayed.append((due, frame))
    delayedBytes += frame.count
    environment.loop.after(due - now) { [weak self] in
      self?.flushDelayed(until: MonotonicClock.nanoseconds)
    }
    return true
  }

  /// Sends all that is held, since the delay has changed.
  func flushDelayed() { flushDelayed(until: .max) }

  private func flushDelayed(until time: Int64) {
    let count = delayed.prefix { $0.due <= time }.count
    for (_, frame) in delayed.prefix(count) {
      delayedBytes -= frame.count
      connection.send(frame)
    }
    delayed.removeFirst(count)
  }
}
