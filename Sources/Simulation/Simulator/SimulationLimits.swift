/// The limits beyond which a run is abandoned.
public struct SimulationLimits: Hashable, Sendable {
  /// The maximum number of jobs in one run.
  public var maxSteps: Int

  /// The maximum number of jobs while the clock stands still, or nil if only `maxSteps` applies.
  ///
  /// A long run needs a high `maxSteps`, which a busy loop would take many seconds to reach.
  package var maxStepsPerInstant: Int?

  /// Whether the run assumes that the code polls, if an earlier run of its check found that out.
  ///
  /// That saves time in a check with many runs. Leave it off if a run can be replayed by itself.
  package var sharesPollingRecord: Bool = false

  /// Whether to trap instead of throwing when a run reaches `maxSteps`.
  ///
  /// The trap happens inside the runaway code, so the backtrace points to it. Enable this only in a
  /// process that's dedicated to the run.
  public var trapsAtStepLimit: Bool

  /// The number of seconds of CPU time that any job may use, or nil for no limit.
  ///
  /// A simulation can't interrupt a job, so this applies only in a process that has a watchdog. The
  /// watchdog allows more as the process goes on.
  public var jobTimeout: Double?

  public init(maxSteps: Int = 1_000_000, trapsAtStepLimit: Bool = false, jobTimeout: Double? = nil)
  {
    self.maxSteps = maxSteps
    self.trapsAtStepLimit = trapsAtStepLimit
    self.jobTimeout = jobTimeout
  }

  /// Returns the total number of jobs that a run may reach before its clock advances again.
  func stepLimit(forInstantAfter steps: Int) -> Int {
    guard let maxStepsPerInstant else { return maxSteps }
    return min(maxSteps, steps + maxStepsPerInstant)
  }
}

/// A reason why a run couldn't finish.
public enum SimulationError: Error, Hashable, Sendable, CustomStringConvertible {
  /// No task is ready or sleeping, because of a deadlock or a continuation that's never resumed.
  case deadlock(after: Duration)
  /// Like `deadlock`, except that some tasks are polling for something that can no longer happen.
  case livelock(after: Duration)
  /// The code keeps suspending and resuming without ever finishing.
  case stepLimitExceeded(after: Int)
  /// The code keeps yielding without ever finishing, and does more than poll in between.
  case endlessPolling(after: Int)
  /// Replaying the same decisions led to a different run.
  case notReproducible

  /// The end of `stepLimitExceeded`'s description, by which a parent process recognizes its trap.
  package static let stepLimitMarker: String = "it keeps suspending without ever finishing"
  /// The same for `endlessPolling`.
  package static let pollingMarker: String =
    "it keeps yielding without ever finishing. Simulated time can't pass if every pass of a loop "
    + "starts more work"

  public var description: String {
    switch self {
    case .deadlock: "Deadlock: every task is waiting, and nothing is left to wake one."
    case .livelock: "A task keeps polling, but nothing is left to happen that could end its loop."
    case .stepLimitExceeded(let steps):
      "The code is still running after \(steps) steps: \(Self.stepLimitMarker)."
    case .endlessPolling(let steps):
      "The code is still running after \(steps) steps: \(Self.pollingMarker)."
    case .notReproducible:
      "The same schedule produced a different run. The code has its own source of randomness."
    }
  }
}

/// A way in which code escaped, or tried to escape, the simulation.
public enum SimulationLeak: Error, Hashable, Sendable, CustomStringConvertible {
  /// A task slept on a real clock. The sleep ran in virtual time.
  case realSleep
  /// A thread outside the simulation woke a task.
  case realThread

  public var description: String {
    switch self {
    case .realSleep: "The code sleeps on the system clock."
    case .realThread: "A thread outside the simulator resumed one of the code's tasks."
    }
  }
}

/// An event in a task's trace, with its virtual time.
public struct TaskEvent: Hashable, Codable, Sendable {
  public let time: Duration
  public let lane: String
  public let text: String

  public init(time: Duration, lane: String, text: String) {
    self.time = time
    self.lane = lane
    self.text = text
  }
}

extension Duration {
  /// The duration in whole nanoseconds, clamped to fit comfortably in 64 bits.
  public var nanoseconds: Int64 {
    let parts = components
    let (whole, overflow) = parts.seconds.multipliedReportingOverflow(by: 1_000_000_000)
    if overflow { return parts.seconds > 0 ? .max / 4 : .min / 4 }
    return min(max(whole, .min / 4), .max / 4) + parts.attoseconds / 1_000_000_000
  }
}
