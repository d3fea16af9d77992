internal import Platform

/// A simulation's clock. Sleeping on it takes no real time.
public struct VirtualClock: Clock {
  public struct Instant: InstantProtocol {
    let nanoseconds: Int64
    /// Whether a polling task read it from the clock.
    ///
    /// On a real clock, time would have passed since the last pass of the loop, so such an instant
    /// is just after a deadline at the same time. Otherwise `now > deadline` would be true late.
    var isPolled: Bool = false

    public func advanced(by duration: Duration) -> Instant {
      Instant(nanoseconds: nanoseconds.saturatingAdd(duration.nanoseconds))
    }

    public func duration(to other: Instant) -> Duration {
      let duration: Duration = .nanoseconds(other.nanoseconds - nanoseconds)
      return other.isPolled
        ? duration + Duration(secondsComponent: 0, attosecondsComponent: 1) : duration
    }

    public static func < (left: Instant, right: Instant) -> Bool {
      Simulation.running.value?.noteDeadline(max(left.nanoseconds, right.nanoseconds))
      guard left.nanoseconds == right.nanoseconds else {
        return left.nanoseconds < right.nanoseconds
      }
      return right.isPolled && !left.isPolled
    }
  }

  private let simulation: Simulation

  init(_ simulation: Simulation) { self.simulation = simulation }

  public var now: Instant {
    Instant(nanoseconds: simulation.readClock(), isPolled: simulation.pollers.turn != nil)
  }

  public var minimumResolution: Duration { .nanoseconds(1) }

  public func sleep(until deadline: Instant, tolerance: Duration? = nil) async throws {
    try Task.checkCancellation()
    let sleeperID = SharedVariable<Int?>(nil)
    try await withTaskCancellationHandler {
      try await withUnsafeThrowingContinuation {
        (continuation: UnsafeContinuation<Void, any Error>) in
        if Task.isCancelled { return continuation.resume(throwing: CancellationError()) }
        sleeperID.value = simulation.sleepers.add(due: deadline.nanoseconds) { isCancelled in
          continuation.resume(with: isCancelled ? .failure(CancellationError()) : .success(()))
        }
      }
    } onCancel: {
      guard let id = sleeperID.value else { return }
      simulation.sleepers.cancel(id)?(true)
    }
  }
}

extension Int64 {
  fileprivate func saturatingAdd(_ other: Int64) -> Int64 {
    let (sum, overflow) = addingReportingOverflow(other)
    return overflow ? (other > 0 ? .max - 1 : .min) : sum
  }
}
