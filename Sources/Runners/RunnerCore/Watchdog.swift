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
  ///
  /// - Parameter cpuLimit: The seconds of CPU time for all of the thread's work.
  package static func start(cpuLimit: Double) {
    let thread = WatchedThread.current
    let monitor = CallMonitor.install()
    let hasStarted = DispatchSemaphore(value: 0)
    Thread {
      hasStarted.signal()
      var detector = HangDetector(cpuLimit: cpuLimit)
      while true {
        Thread.sleep(forTimeInterval: HangDetector.sampleInterval)
        let call = monitor.call
        let cpuSeconds = thread.cpuSeconds
        let isBlocked = thread.isBlocked && !isOutputFull
        // This thread can be delayed too. If the call has changed, the readings may not be its own.
        let limit = detector.sample(
          call: monitor.call == call ? call : nil, cpuSeconds: cpuSeconds, isBlocked: isBlocked)
        if let limit { return thread.trap(limit.marker) }
      }
    }.start()
    // While the runtime prints a crash's backtrace, it suspends the other threads, except for any
    // that has yet to start. If it missed this one, a slow backtrace would count as a blocked call.
    hasStarted.wait()
  }

  /// Whether `print` has to wait for a slow reader, which isn't the fault of the code that prints.
  private static var isOutputFull: Bool {
    var output = pollfd(fd: STDOUT_FILENO, events: Int16(POLLOUT), revents: 0)
    return poll(&output, 1, 0) == 0
  }
}
