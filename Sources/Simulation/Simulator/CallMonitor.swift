internal import Platform
internal import Synchronization

/// Lets a watchdog on another thread see whether a thread's simulations are still in the same call.
///
/// Each job starts a new call. But one job can make many calls to the code under test, because an
/// `await` needn't suspend, and an actor runs all of its waiting tasks in one job. So the graders
/// also mark where their calls begin.
package final class CallMonitor: Sendable {
  /// An uninterrupted stretch of work in a simulation that has a `jobTimeout`.
  package struct Call: Equatable, Sendable {
    /// The number of marks before it.
    let mark: Int
    /// The number of the simulation's job.
    let job: Int
    /// The simulation's `jobTimeout`, in seconds.
    package let timeout: Double
  }

  static let installed: ThreadLocal<CallMonitor> = ThreadLocal()
  /// The simulations in progress. There are several if one runs inside another.
  private let runs: Mutex<[(simulation: Simulation, timeout: Double)]> = Mutex([])
  private let markCount: Atomic<Int> = Atomic(0)

  /// Starts monitoring the calling thread, until the process exits.
  package static func install() -> CallMonitor {
    let monitor = Unmanaged.passRetained(CallMonitor()).takeUnretainedValue()
    installed.value = monitor
    return monitor
  }

  /// Marks that the grader has control, so that the work so far doesn't count toward the next call.
  ///
  /// Don't call this from anything that a learner's code can call, or a loop there would go unseen.
  package static func beginCall() { installed.value?.mark() }

  /// The call that's running, or nil if there's none with a limit.
  package var call: Call? {
    runs.withLock { runs in
      guard let run = runs.first else { return nil }
      let mark: Int = markCount.load(ordering: .relaxed)
      return Call(mark: mark, job: run.simulation.steps, timeout: run.timeout)
    }
  }

  func begin(_ simulation: Simulation, timeout: Double) {
    runs.withLock { runs in
      if runs.isEmpty { mark() }
      runs.append((simulation, timeout))
    }
  }

  func end(_ simulation: Simulation) {
    runs.withLock { $0.removeAll { $0.simulation === simulation } }
  }

  private func mark() { markCount.wrappingAdd(1, ordering: .relaxed) }
}
