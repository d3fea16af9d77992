package import Simulator

/// The limits on how long a learner's code may take, in seconds. Chapters/Debugging.md lists them.
package enum TimeLimit {
  /// The CPU time that any call may use without returning or suspending.
  static let call: Double = 2

  /// The CPU time for one step without extra runs.
  package static let step: Double = 240
  /// The additional CPU time for each of `--runs`.
  static let extraRun: Double = 4

  /// How long the thread may sleep or wait for a lock, in one call and in a whole step.
  static let blockedCall: Double = 4
  static let blockedStep: Double = 30

  /// Returns the CPU time that a call may use, given how much its step used before the call began.
  ///
  /// No fixed limit suits both a real loop, which should be reported quickly, and plain code that
  /// reads a large file on a slow laptop. But a step starts with its smallest cases, where nearly
  /// every loop shows, and the time that those take grows with the slowness of the code and of the
  /// machine. So the limit grows with it.
  static func cpuSeconds(for call: CallMonitor.Call, after usedSeconds: Double) -> Double {
    call.timeout + 2 * usedSeconds
  }
}

extension SimulationLimits {
  /// The limits for a grading process. Trapping is safe, because each process grades one step.
  package static var grading: SimulationLimits {
    var limits: SimulationLimits = .replayable
    limits.sharesPollingRecord = true
    return limits
  }

  /// The same limits, for a run that can also be replayed without the rest of its check.
  package static var replayable: SimulationLimits { grading(maxSteps: 200_000) }

  package static func grading(maxSteps: Int) -> SimulationLimits {
    SimulationLimits(maxSteps: maxSteps, trapsAtStepLimit: true, jobTimeout: TimeLimit.call)
  }
}
