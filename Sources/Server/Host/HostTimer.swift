internal import Contracts
internal import Networking
internal import Platform
internal import Synchronization
internal import Tracing

/// A server timer that runs on the real clock.
///
/// Each call to `restart`, `stop`, or `fire` starts a new generation. An expiration is ignored if
/// the generation changes before the expiration reaches the server's actor.
final class HostTimer: RestartableTimer {
  typealias ExpiryHandler = @Sendable (HostTimer, _ generation: Int) -> Void

  private struct State {
    var generation = 0
    var deadline: Int64?
    /// The full duration in nanoseconds.
    var period: Int64 = 0
    /// When `checkExpiry` runs next. Many calls to `restart` can share one scheduled check.
    var nextCheck = Int64.max

    /// Cancels the pending expiration and returns the new generation.
    @discardableResult mutating func invalidate() -> Int {
      generation += 1
      deadline = nil
      return generation
    }
  }

  let kind: TimerKind
  private let state = Mutex(State())
  private let environment: HostEnvironment
  private let onExpiry: ExpiryHandler

  init(_ kind: TimerKind, _ environment: HostEnvironment, onExpiry: @escaping ExpiryHandler) {
    self.kind = kind
    self.environment = environment
    self.onExpiry = onExpiry
  }

  /// The deadline and full duration in nanoseconds, or nil if the timer isn't running.
  var schedule: (due: Int64, period: Int64)? {
    state.withLock { state in state.deadline.map { ($0, state.period) } }
  }

  func isCurrent(_ generation: Int) -> Bool { state.withLock { $0.generation == generation } }

  func restart() {
    let period = environment.nextDuration(for: kind)
    let due = MonotonicClock.nanoseconds + period
    let needsCheck = state.withLock { state in
      state.generation += 1
      (state.deadline, state.period) = (due, period)
      guard due < state.nextCheck else { return false }
      state.nextCheck = due
      return true
    }
    environment.tracer?.recordTimer(.timerSet, kind, dueIn: period)
    if needsCheck { scheduleCheck(at: due) }
  }

  func stop() {
    state.withLock { _ = $0.invalidate() }
    environment.tracer?.recordTimer(.timerStopped, kind)
  }

  func fire() {
    let generation = state.withLock { $0.invalidate() }
    environment.tracer?.recordTimer(.timerFiredManually, kind)
    onExpiry(self, generation)
  }

  /// Makes a running timer expire in a millisecond, which leaves time to handle a reply first.
  func hurry() {
    let delay: Int64 = 1_000_000
    let due: Int64 = MonotonicClock.nanoseconds + delay
    let isHurried: Bool = state.withLock { state in
      guard let deadline = state.deadline, deadline > due else { return false }
      state.deadline = due
      state.nextCheck = due
      return true
    }
    guard isHurried else { return }
    environment.tracer?.recordTimer(.timerSet, kind, dueIn: delay)
    scheduleCheck(at: due)
  }

  /// Expires the timer without calling `onExpiry`, and returns whether it was running.
  func expireEarly() -> Bool {
    let wasRunning = state.withLock { state in
      guard state.deadline != nil else { return false }
      state.invalidate()
      return true
    }
    if wasRunning { environment.tracer?.recordTimer(.timerFiredManually, kind) }
    return wasRunning
  }

  private func scheduleCheck(at time: Int64) {
    let loop = environment.loop
    loop.perform { [self] in
      loop.after(time - MonotonicClock.nanoseconds) { self.checkExpiry(scheduledFor: time) }
    }
  }

  private func checkExpiry(scheduledFor time: Int64) {
    let now = MonotonicClock.nanoseconds
    let (expiredGeneration, nextCheck) = state.withLock { state -> (Int?, Int64?) in
      // `restart` may have scheduled an earlier check, which supersedes this one.
      guard state.nextCheck == time else { return (nil, nil) }
      state.nextCheck = .max
      guard let due = state.deadline else { return (nil, nil) }
      if due > now {
        state.nextCheck = due
        return (nil, due)
      }
      state.deadline = nil
      return (state.generation, nil)
    }
    if let nextCheck { scheduleCheck(at: nextCheck) }
    if let expiredGeneration { onExpiry(self, expiredGeneration) }
  }
}
