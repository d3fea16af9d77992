internal import Platform

/// What leaves over one connection, in its order, and later where the server is slow. On the loop's
/// thread.
final class SendQueue: @unchecked Sendable {
  private let connection: Connection
  private let world: HostWorld
  private var held: [(due: Int64, frame: [UInt8])] = []
  private var bytes = 0

  init(_ connection: Connection, _ world: HostWorld) {
    self.connection = connection
    self.world = world
  }

  /// Whether the other side takes too little of what is sent to it.
  var isFull: Bool { connection.unsent > world.limits.backlog }

  /// Sends a frame, at once or in a while; false where there is no room for it.
  func send(_ frame: [UInt8]) -> Bool {
    guard !isFull else { return false }
    let delay = world.traffic.delay
    if delay == 0, held.isEmpty {
      connection.send(frame)
      return true
    }
    // What is held counts, and not the new frame: a snapshot may be longer than the limit.
    guard bytes <= world.limits.backlog, held.count < world.limits.questions else { return false }
    let now = MonotonicClock.nanoseconds
    // After a change of delay, no message may overtake an earlier one.
    let due = max(now + delay, held.last?.due ?? 0)
    held.append((due, frame))
    bytes += frame.count
    world.loop.after(due - now) { [weak self] in self?.release(until: MonotonicClock.nanoseconds) }
    return true
  }

  /// Sends all that is held, since the delay has changed.
  func release() { release(until: .max) }

  private func release(until time: Int64) {
    let count = held.prefix { $0.due <= time }.count
    for (_, frame) in held.prefix(count) {
      bytes -= frame.count
      connection.send(frame)
    }
    held.removeFirst(count)
  }
}
