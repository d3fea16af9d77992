internal import Contracts
internal import Networking
internal import Platform
internal import Synchronization
internal import Tracing

/// A timer of the server, on the real clock.
///
/// Each restart, stop and expiry begins a new generation; an expiry counts only if its generation
/// is still the present one when the server is visited to deliver it.
final class HostTimer: RestartableTimer {
  private struct State {
    var generation = 0
    var due: Int64?
    /// How long it runs from its start, in nanoseconds.
    var period: Int64 = 0
    /// When this timer next looks whether it is due. One such look serves many restarts.
    var nextCheck = Int64.max

    /// Ends the present run, and returns the generation that begins.
    mutating func invalidate() -> Int {
      generation += 1
      due = nil
      return generation
    }
  }

  let kind: TimerKind
  private let state = Mutex(State())
  private let world: HostEnvironment
  private let onExpiry: @Sendable (HostTimer, Int) -> Void

  init(
    _ kind: TimerKind, _ world: HostEnvironment,
    onExpiry: @escaping @Sendable (HostTimer, _ generation: Int) -> Void
  ) {
    self.kind = kind
    self.world = world
    self.onExpiry = onExpiry
  }

  /// When it elapses, and after how long a run, in nanoseconds; nil where it does not run.
  var schedule: (due: Int64, period: Int64)? {
    state.withLock { state in state.due.map { ($0, state.period) } }
  }

  func isCurrent(_ generation: Int) -> Bool { state.withLock { $0.generation == generation } }

  func restart() {
    let period = world.period(of: kind)
    let due = MonotonicClock.nanoseconds + period
    let mustLook = state.withLock { state in
      state.generation += 1
      (state.due, state.period) = (due, period)
      guard due < state.nextCheck else { return false }
      state.nextCheck = due
      return true
    }
    world.tracer?.timer(.timerSet, kind, dueIn: period)
    if mustLook { scheduleCheck(at: due) }
  }

  func stop() {
    state.withLock { _ = $0.invalidate() }
    world.tracer?.timer(.timerStopped, kind)
  }

  func fire() {
    let generation = state.withLock { $0.invalidate() }
    world.tracer?.timer(.timerFired, kind)
    onExpiry(self, generation)
  }

  /// Takes its expiry before its time, if it runs; says whether it did.
  func expireEarly() -> Bool {
    let ran = state.withLock { state in
      guard state.due != nil else { return false }
      _ = state.invalidate()
      return true
    }
    if ran { world.tracer?.timer(.timerFired, kind) }
    return ran
  }

  private func scheduleCheck(at time: Int64) {
    world.loop.perform { [self] in
      world.loop.after(time - MonotonicClock.nanoseconds) { self.checkExpiry(scheduledFor: time) }
    }
  }

  private func checkExpiry(scheduledFor time: Int64) {
    let now = MonotonicClock.nanoseconds
    let (expired, later) = state.withLock { state -> (Int?, Int64?) in
      // A later restart may have asked for an earlier look: then this one is of no more use.
      guard state.nextCheck == time else { return (nil, nil) }
      state.nextCheck = .max
      guard let due = state.due else { return (nil, nil) }
      if due > now {
        state.nextCheck = due
        return (nil, due)
      }
      state.due = nil
      return (state.generation, nil)
    }
    if let later { scheduleCheck(at: later) }
    if let expired { onExpiry(self, expired) }
  }
}
