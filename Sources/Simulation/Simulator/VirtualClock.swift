/// A simulation's clock. Sleeping on it takes no real time.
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
