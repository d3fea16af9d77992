internal import Platform

/// The time of a simulation. A task that sleeps on it does not wait in real time.
public struct VirtualClock: Clock {
  public struct Instant: InstantProtocol {
    let nanoseconds: Int64

    public func advanced(by duration: Duration) -> Instant {
      Instant(nanoseconds: nanoseconds.saturatingAdd(duration.nanoseconds))
    }

    public func duration(to other: Instant) -> Duration {
      .nanoseconds(other.nanoseconds - nanoseconds)
    }

    public static func < (left: Instant, right: Instant) -> Bool {
      left.nanoseconds < right.nanoseconds
    }
  }

  private let simulation: Simulation

  init(_ simulation: Simulation) { self.simulation = simulation }

  public var now: Instant { Instant(nanoseconds: simulation.nanoseconds) }
  public var minimumResolution: Duration { .nanoseconds(1) }

  public func sleep(until deadline: Instant, tolerance: Duration? = nil) async throws {
    try Task.checkCancellation()
    // Which sleeper this has become, for its cancellation.
    let sleeper = Locked<Int?>(nil)
    try await withTaskCancellationHandler {
      try await withUnsafeThrowingContinuation {
        (continuation: UnsafeContinuation<Void, any Error>) in
        if Task.isCancelled { return continuation.resume(throwing: CancellationError()) }
        sleeper.value = simulation.sleepers.add(due: deadline.nanoseconds) { cancelled in
          if cancelled {
            continuation.resume(throwing: CancellationError())
          } else {
            continuation.resume()
          }
        }
      }
    } onCancel: {
      guard let number = sleeper.value else { return }
      simulation.sleepers.cancel(number)?.wake(true)
    }
  }
}

extension Int64 {
  fileprivate func saturatingAdd(_ other: Int64) -> Int64 {
    let (sum, overflow) = addingReportingOverflow(other)
    return overflow ? (other > 0 ? .max - 1 : .min) : sum
  }
}
