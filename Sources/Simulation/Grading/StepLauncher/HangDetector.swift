package import Simulator

/// Decides from periodic samples of a thread whether the code on it will never finish.
///
/// It adds up CPU time and counts the samples in which the thread is blocked. Neither grows while
/// the thread waits for a core or the process is suspended, so load can't change the verdict.
package struct HangDetector {
  /// A kind of hang. The watchdog prints the raw value so that the parent process can identify it.
  package enum Hang: String, CaseIterable, Sendable {
    case loop = "watchdog: this job computes without ever suspending"
    case blocked = "watchdog: this job blocks its thread"
    case outOfCPUTime = "watchdog: this process used up its CPU time"
  }

  /// The number of seconds between samples.
  package static let sampleInterval: Double = 0.125
  /// How many seconds the thread may be blocked for, in one job and in total.
  private static let blockingLimit: (job: Double, total: Double) = (4, 30)

  private let cpuLimit: Double
  private var blockedSeconds: Double = 0
  private var job: JobMonitor.Job?
  /// The totals when the current job was first seen.
  private var jobStart: (cpuSeconds: Double, blockedSeconds: Double) = (0, 0)

  /// - Parameter cpuLimit: The CPU time for all jobs together, or nil for no limit.
  package init(cpuLimit: Duration?) {
    self.cpuLimit = cpuLimit.map { $0 / .seconds(1) } ?? .infinity
  }

  /// Records a sample, and returns the kind of hang if a limit has been reached.
  ///
  /// - Parameter cpuSeconds: The thread's total CPU time.
  package mutating func sample(job: JobMonitor.Job?, cpuSeconds: Double, isBlocked: Bool) -> Hang? {
    if isBlocked { blockedSeconds += Self.sampleInterval }
    if job != self.job {
      self.job = job
      jobStart = (cpuSeconds, blockedSeconds)
    }
    if let job {
      if cpuSeconds - jobStart.cpuSeconds >= job.cpuLimit { return .loop }
      if blockedSeconds - jobStart.blockedSeconds >= Self.blockingLimit.job { return .blocked }
    }
    if blockedSeconds >= Self.blockingLimit.total { return .blocked }
    return cpuSeconds >= cpuLimit ? .outOfCPUTime : nil
  }
}
