internal import Foundation
internal import Platform

/// Watches that jobs end, and traps on the simulation's thread when one does not.
///
/// A loop that never suspends cannot be seen from inside a single-threaded simulation. The trap
/// happens where the loop is, so the backtrace names the learner's line. Only for a process that
/// exists to run one check.
final class Watchdog: @unchecked Sendable {
  private let thread = WatchedThread.current
  private unowned let simulation: Simulation
  private let detector: HangDetector
  private let condition = NSCondition()
  private var isStopped = false

  init(watching simulation: Simulation, timeout: Double) {
    self.simulation = simulation
    self.detector = HangDetector(seconds: timeout)
    Thread { [self] in watch() }.start()
  }

  func stop() {
    condition.lock()
    isStopped = true
    condition.signal()
    condition.unlock()
  }

  private func watch() {
    var patience = detector
    condition.lock()
    defer { condition.unlock() }
    while !isStopped {
      if condition.wait(until: Date().addingTimeInterval(patience.sampleInterval)) { continue }
      // The step is read without a lock: an old value only costs one more look.
      let stuck = patience.sample(step: simulation.steps, cpuSeconds: thread.cpuSeconds)
      if let stuck {
        FileHandle.standardError.write(Data((stuck.rawValue + "\n").utf8))
        thread.trap()
        return
      }
    }
  }
}

/// How long one job may hold the simulation's thread, looked at again and again.
///
/// The looks are counted, and no clock is read: while the machine sleeps, a clock goes on, and the
/// job does not.
struct HangDetector {
  /// What the watchdog writes before it traps, so that the report of the crash can say which it
  /// was.
  enum Hang: String {
    case loop = "watchdog: this job computes on and on and never suspends"
    case blocked = "watchdog: this job blocks its thread"
  }

  /// Seconds of processor time that a job may take.
  let seconds: Double
  private var step: Int?
  private var sampleCount = 0
  private var cpuSecondsAtStart = 0.0

  /// Seconds from one look to the next.
  var sampleInterval: Double { seconds / 4 }

  /// A job that does nothing but wait burns no processor time; it is given this many times longer.
  private static let blockedTimeoutFactor = 4.0

  /// The share of the time below which a thread does nothing but wait.
  private static let idleThreshold = 0.02

  init(seconds: Double) { self.seconds = seconds }

  /// - Parameters:
  ///   - step: the number of the job that runs.
  ///   - processorSeconds: what the thread has used of them, for all its jobs.
  /// - Returns: what is wrong with the job, once it has taken too long.
  mutating func sample(step: Int, cpuSeconds: Double) -> Hang? {
    guard step == self.step else {
      (self.step, sampleCount, self.cpuSecondsAtStart) = (step, 0, cpuSeconds)
      return nil
    }
    sampleCount += 1
    let waited = Double(sampleCount) * sampleInterval
    let computed = cpuSeconds - self.cpuSecondsAtStart
    guard computed >= seconds || waited >= seconds * Self.blockedTimeoutFactor else { return nil }
    // On a busy machine a loop may have got little processor time; a blocked thread uses none.
    return computed >= waited * Self.idleThreshold ? .loop : .blocked
  }
}
