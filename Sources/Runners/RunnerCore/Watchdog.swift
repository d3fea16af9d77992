internal import Foundation
internal import Grading
internal import Platform
internal import Simulator

/// Stops code that never finishes.
///
/// A simulation can't interrupt a loop that never suspends, so the watchdog has its own thread. It
/// traps inside the loop, so that the backtrace points to the learner's code.
package enum Watchdog {
  /// Watches the calling thread until the process exits.
  package static func start(cpuLimit: Duration?) {
    let thread = WatchedThread.current
    let monitor = JobMonitor.install()
    Thread {
      var detector = HangDetector(cpuLimit: cpuLimit)
      while true {
        Thread.sleep(forTimeInterval: HangDetector.sampleInterval)
        let job = monitor.job
        let cpuSeconds = thread.cpuSeconds
        let isBlocked = thread.isBlocked && !isOutputFull
        // This thread can be delayed too. If the job has changed, the readings may not be its own.
        let hang = detector.sample(
          job: monitor.job == job ? job : nil, cpuSeconds: cpuSeconds, isBlocked: isBlocked)
        if let hang { return thread.trap(hang.rawValue) }
      }
    }.start()
  }

  /// Whether `print` has to wait for a slow reader, which isn't the fault of the code that prints.
  private static var isOutputFull: Bool {
    var output = pollfd(fd: STDOUT_FILENO, events: Int16(POLLOUT), revents: 0)
    return poll(&output, 1, 0) == 0
  }
}
