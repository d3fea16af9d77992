internal import Foundation
internal import Platform
internal import Simulator

/// A limit at which a child process stops the code that it's running.
package enum ExceededLimit: CaseIterable, Sendable {
  /// One call computed for too long.
  case loop
  case blocked
  /// The whole step computed for too long.
  case cpuTime
  case memory
  /// One run took too many of the simulator's steps.
  case simulationSteps
  /// One run took too many steps, and spent the last of them in a loop that yields.
  case polling

  /// Whether it's the simulator's limit on steps, and not one on a real resource.
  package var isStepLimit: Bool { self == .simulationSteps || self == .polling }

  /// What the child prints before it traps, so that its parent can tell which limit it was.
  package var marker: String {
    switch self {
    case .loop: "watchdog: this job computes without ever suspending"
    case .blocked: "watchdog: this job blocks its thread"
    case .cpuTime: "watchdog: this process used up its CPU time"
    case .memory: ProcessGuard.memoryLimitMessage
    case .simulationSteps: SimulationError.stepLimitMarker
    case .polling: SimulationError.pollingMarker
    }
  }

  /// Finds the first marker in a child's output. The code can run on to another limit.
  package init?(markedIn output: String) {
    let found: [(limit: ExceededLimit, start: String.Index)] = Self.allCases.compactMap { limit in
      output.range(of: limit.marker).map { (limit, $0.lowerBound) }
    }
    guard let first = found.min(by: { $0.start < $1.start }) else { return nil }
    self = first.limit
  }

  /// Why a call never returned, or nil if this limit doesn't show that the code hung.
  package var hangReason: String? {
    switch self {
    case .loop: "it keeps running past the time limit (an infinite loop?)"
    case .blocked: "it blocks its thread, so nothing else can run"
    case .simulationSteps, .polling: marker
    case .cpuTime, .memory: nil
    }
  }
}
