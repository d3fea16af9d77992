internal import Platform
internal import Synchronization

/// Lets a watchdog on another thread see which job a thread's simulations are running.
package final class JobMonitor: Sendable {
  /// One job of a simulation that has a `jobTimeout`.
  package struct Job: Equatable, Sendable {
    let run: Int
    let step: Int
    /// The number of seconds of CPU time that the job may use.
    package let cpuLimit: Double
  }

  private struct State {
    /// The simulations in progress. There are several if one runs inside another.
    var runs: [(number: Int, simulation: Simulation, cpuLimit: Double)] = []
    var runCount: Int = 0
  }

  static let installed: ThreadLocal<JobMonitor> = ThreadLocal()
  private let state: Mutex<State> = Mutex(State())

  /// Starts monitoring the calling thread, until the process exits.
  package static func install() -> JobMonitor {
    let monitor = Unmanaged.passRetained(JobMonitor()).takeUnretainedValue()
    installed.value = monitor
    return monitor
  }

  /// The job that's running, or nil if there's none with a limit.
  package var job: Job? {
    state.withLock { state in
      state.runs.first.map { Job(run: $0.number, step: $0.simulation.steps, cpuLimit: $0.cpuLimit) }
    }
  }

  func begin(_ simulation: Simulation, cpuLimit: Double) {
    state.withLock { state in
      state.runCount += 1
      state.runs.append((state.runCount, simulation, cpuLimit))
    }
  }

  func end(_ simulation: Simulation) {
    state.withLock { $0.runs.removeAll { $0.simulation === simulation } }
  }
}
