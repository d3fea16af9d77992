internal import Grading
internal import Platform
internal import Simulator

/// The clock that's injected into chapter 1's `State`. It records how the learner's code sleeps.
struct RecordingClock: Clock {
  let sleepCount: SharedVariable<Int> = SharedVariable(0)
  private let simulation: Simulation
  private let loops: SleepLoops? = SleepLoops.current.value

  init(_ simulation: Simulation) {
    self.simulation = simulation
    loops?.beginRun()
  }

  var now: VirtualClock.Instant { simulation.clock.now }
  var minimumResolution: Duration { simulation.clock.minimumResolution }

  func sleep(until deadline: VirtualClock.Instant, tolerance: Duration?) async throws {
    sleepCount.value += 1
    let start: Duration = simulation.now
    let length: Duration = .nanoseconds(now.duration(to: deadline).nanoseconds)
    if let loops, loops.recordSleep(at: start, for: length), isNearStepLimit {
      // Stop the loop here, because the simulator would report it as one that never ends.
      loops.hasGivenUp = true
      await withUnsafeContinuation { (_: UnsafeContinuation<Void, Never>) in }
    }
    try await simulation.clock.sleep(until: deadline, tolerance: tolerance)
  }

  private var isNearStepLimit: Bool { simulation.steps > SimulationLimits.grading.maxSteps - 1_000 }
}

/// Finds the loops that poll by sleeping, in a check's latest run. It's confined to one thread.
private final class SleepLoops: @unchecked Sendable {
  /// Sleeps of one length, each of which began just as the one before it ended.
  struct Loop {
    let length: Duration
    var count: Int = 0
  }

  static let current: ThreadLocal<SleepLoops> = ThreadLocal()
  /// The number of sleeps in a row that show that the code is polling.
  private static let minCount: Int = 5

  /// The longest loop that has enough sleeps.
  private(set) var longest: Loop?
  var hasGivenUp: Bool = false
  /// The lengths that the step's checks never ask the code to sleep for repeatedly.
  private let lengths: Range<Duration>
  /// The loops that are asleep, by when they wake.
  private var sleeping: [Duration: Loop] = [:]

  init(step: StepID) {
    let repeatsSleeps: Bool = step == "1.7" || step == "1.9"
    lengths =
      repeatsSleeps ? .milliseconds(1) ..< .milliseconds(100) : .nanoseconds(1) ..< .seconds(1)
  }

  func beginRun() {
    guard !hasGivenUp else { return }
    longest = nil
    sleeping = [:]
  }

  /// Returns whether the sleep is part of a loop that polls.
  func recordSleep(at start: Duration, for length: Duration) -> Bool {
    guard lengths.contains(length) else { return false }
    var loop = Loop(length: length)
    if let earlier = sleeping.removeValue(forKey: start), earlier.length == length {
      loop = earlier
    }
    loop.count += 1
    // Several tasks may be sleeping in step with each other.
    if loop.count > sleeping[start + length]?.count ?? 0 { sleeping[start + length] = loop }
    guard loop.count >= Self.minCount else { return false }
    if loop.count > longest?.count ?? 0 { longest = loop }
    return true
  }
}

extension Check {
  /// Returns a check whose failures say so if the code polls by sleeping on the injected clock.
  func explainingClockPolling(in step: StepID) -> Check {
    wrapped { run in
      let loops = SleepLoops(step: step)
      SleepLoops.current.value = loops
      defer { withExtendedLifetime(loops) { SleepLoops.current.value = nil } }
      let result: Result<String?, any Error> = Result(catching: run)
      guard let loop = loops.longest else { return try result.get() }
      let length: String = ResultFormatter.describe(loop.length)
      if loops.hasGivenUp {
        throw rule.violation(
          "Your code polls with clock.sleep, and woke up too often for the grader to finish.",
          expected: "one sleep for the whole wait", actual: "\(loop.count) sleeps of \(length)")
      }
      let advice: String =
        " Your code polls with clock.sleep, so it can be up to \(length) late. Wait with a "
        + "continuation."
      @Sendable func explained(_ violation: RuleViolation) -> RuleViolation {
        var violation: RuleViolation = violation
        violation.summary += advice
        return violation
      }
      do {
        return try result.get()
      } catch let violation as RuleViolation {
        throw explained(violation)
      } catch let shrinkable as ShrinkableViolation {
        throw ShrinkableViolation(violation: explained(shrinkable.violation)) {
          try shrinkable.shrink().map(explained)
        }
      }
    }
  }
}
