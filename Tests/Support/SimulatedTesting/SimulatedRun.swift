import Contracts
import Foundation
import Grading
package import Platform
package import Simulator
public import Testing

/// One run of a simulated test, with one seed.
package final class SimulatedRun: Sendable {
  /// The run in progress. It isn't task-local, because detached tasks need it too.
  static let active: Locked<SimulatedRun?> = Locked(nil)
  package static var current: SimulatedRun? { active.value }

  package let seed: UInt64
  package let simulation: Simulation
  package let clusters: Locked<[any SimulatedSystem]> = Locked([])

  /// - Parameter isTrial: Whether to allow only as many jobs as a grader's run gets.
  init(seed: UInt64, isTrial: Bool) {
    self.seed = seed
    let limits: SimulationLimits = isTrial ? .grading : .grading(maxSteps: 5_000_000)
    simulation = Simulation(schedule: .seeded(seed), seed: seed, limits: limits)
  }

  /// Returns the current run, or throws an error that says how to get one.
  package static func require() throws -> SimulatedRun {
    guard let current else {
      throw RunFailure(
        "This test needs the simulator. Put it in a suite marked @Suite(.simulated).")
    }
    return current
  }
}

/// Something that runs beside a test's body, and that's checked when the body ends.
package protocol SimulatedSystem: Sendable {
  /// The latest events and the current state, to show with a failure.
  var failureContext: [String] { get }
  /// The first invariant that was violated, if any.
  var violation: String? { get }
  /// Why a run that ends now proves less than the test meant it to, if it does.
  var warning: String? { get }
  func shutDown()
}

/// An error that explains why a simulated test can't continue.
public struct RunFailure: Error, Codable, Sendable, CustomStringConvertible {
  public internal(set) var description: String
  /// The call that failed, if it's known.
  public let location: SourceLocation?

  package init(_ description: String, at location: SourceLocation? = nil) {
    self.description = description
    self.location = location
  }
}

/// The virtual time since the current simulated test began.
public var elapsedTime: Duration { SimulatedRun.current?.simulation.now ?? .zero }

/// Lets everything else in the simulation run for this much virtual time.
public func advanceTime(by duration: Duration) async throws {
  try await SimulatedRun.require().simulation.clock.sleep(for: duration)
}
