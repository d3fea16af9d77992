internal import Dispatch
internal import Foundation

/// A thread for what blocks, such as waiting for a disk: one thing after another, in order.
public struct BlockingWorker: Sendable {
  private let queue: DispatchQueue

  public init(_ name: String) {
    queue = DispatchQueue(label: name, qos: .userInitiated)
  }

  public func run(_ body: @escaping @Sendable () -> Void) { queue.async(execute: body) }
}

/// A clock that only goes forward, even where the date is set back.
public enum MonotonicClock {
  /// Nanoseconds since some moment in the past.
  public static var nanoseconds: Int64 {
    var time = timespec()
    clock_gettime(CLOCK_MONOTONIC, &time)
    return Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
  }
}
