/// A policy for choosing which ready job runs next.
public enum Schedule: Hashable, Sendable {
  /// First in, first out. This hides races, so it's better for demonstrations than for grading.
  case inOrder
  /// Pseudorandom choices determined by a seed.
  case seeded(UInt64)
  /// Replays a recorded list of choices, and then runs any remaining jobs in FIFO order.
  case replay([Int])
}

/// A choice among `count` ready jobs, sorted oldest first. `pick` is the index of the job that ran.
///
/// If tasks poll, some choices are about which of them goes next, and when.
public struct Decision: Hashable, Sendable {
  public let pick: Int
  public let count: Int
}

extension [Decision] {
  /// The estimated fraction of all schedules that a depth-first search has covered, including this
  /// one. This is Knuth's estimate, which assumes that sibling subtrees are the same size.
  package var exploredFraction: Double {
    reversed().reduce(1) { (Double($1.pick) + $0) / Double($1.count) }
  }
}

/// The number of schedules that a search has explored.
public struct Coverage: Hashable, Codable, Sendable, CustomStringConvertible {
  public let schedules: Int
  /// Whether the search covered every possible schedule.
  public let isComplete: Bool

  public init(schedules: Int, isComplete: Bool) {
    self.schedules = schedules
    self.isComplete = isComplete
  }

  public var description: String {
    isComplete ? "all \(schedules) schedules" : "\(schedules) schedules (not exhaustive)"
  }
}

extension Simulation {
  /// Runs `body` under one schedule after another, in a depth-first search of all decisions.
  ///
  /// A loop that polls can make any number of passes, so a search that meets one is never complete.
  /// From then on, `maxDelays` defaults to 2.
  ///
  /// - Parameters:
  ///   - maxSchedules: The maximum number of schedules to try.
  ///   - maxDelays: The total number of ready jobs that one run can skip over, or nil for no limit.
  ///     A small limit keeps a large search fast, and most bugs show up with only a few skips.
  ///   - shouldContinue: Receives each finished run and its result. Return false to stop.
  /// - Throws: `SimulationError.notReproducible` if the same decisions lead to a different run.
  public static func explore<Value: Sendable>(
    maxSchedules: Int = .max, maxDelays: Int? = nil,
    limits: SimulationLimits = SimulationLimits(maxSteps: 100_000),
    _ body: @escaping @Sendable (Simulation) async throws -> Value,
    shouldContinue: (Simulation, Result<Value, any Error>) throws -> Bool
  ) throws -> Coverage {
    var prefix: [Int] = []
    var expected: [Decision] = []
    var schedules = 0
    var maxDelays: Int? = maxDelays
    var hasPolled: Bool = false
    while schedules < maxSchedules {
      let simulation = Simulation(schedule: .replay(prefix), limits: limits)
      simulation.pollers.hasPolled = hasPolled
      let result = Result { try simulation.run(body) }
      if simulation.pollers.hasParked, maxDelays == nil { maxDelays = 2 }
      if simulation.pollers.hasPolled, !hasPolled {
        // Knowing that changes how long a loop runs before time passes, so the search starts over.
        hasPolled = true
        prefix = []
        expected = []
        schedules = 0
        continue
      }
      schedules += 1
      let decisions = simulation.decisions
      guard decisions.count >= prefix.count,
        zip(expected, decisions).allSatisfy({ $0.count == $1.count })
      else { throw SimulationError.notReproducible }
      guard try shouldContinue(simulation, result) else {
        return Coverage(schedules: schedules, isComplete: false)
      }
      simulation.discardRecords()
      guard let next = nextPrefix(after: decisions, maxDelays: maxDelays ?? .max) else {
        return Coverage(schedules: schedules, isComplete: maxDelays == nil)
      }
      expected = Array(decisions.prefix(next.count))
      prefix = next
    }
    return Coverage(schedules: schedules, isComplete: false)
  }

  /// Returns the choices that lead to the next unexplored branch, or nil if the search is complete.
  private static func nextPrefix(after decisions: [Decision], maxDelays bound: Int) -> [Int]? {
    var delays = decisions.reduce(0) { $0 + $1.pick }
    for index in decisions.indices.reversed() {
      let decision = decisions[index]
      delays -= decision.pick
      if decision.pick + 1 < decision.count, delays + decision.pick + 1 <= bound {
        return decisions[..<index].map(\.pick) + [decision.pick + 1]
      }
    }
    return nil
  }
}
