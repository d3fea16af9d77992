internal import Dispatch
internal import Foundation

/// A serial queue for blocking work, such as disk I/O.
public struct BlockingWorker: Sendable {
  private let queue: DispatchQueue

  public init(_ name: String) { queue = DispatchQueue(label: name, qos: .userInitiated) }

  public func run(_ body: @escaping @Sendable () -> Void) { queue.async(execute: body) }
}

/// A clock that never goes backward, even if the system time changes.
public enum MonotonicClock {
  /// The number of nanoseconds since an arbitrary point in the past.
  public static var nanoseconds: Int64 {
    var time = timespec()
    clock_gettime(CLOCK_MONOTONIC, &time)
    return Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
  }
}
