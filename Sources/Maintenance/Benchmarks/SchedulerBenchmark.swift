internal import Simulator

/// Fixed workloads for measuring the speed of the scheduler and of schedule exploration.
enum SchedulerBenchmark {
  private actor Counter {
    private(set) var value = 0
    func increment() { value += 1 }
  }

  /// Runs one task that alternates between two actors, and returns the number of jobs it took.
  static func countJobs(calls: Int) throws -> Int {
    let simulation = Simulation(schedule: .seeded(1), limits: SimulationLimits(maxSteps: .max))
    try simulation.run { _ in
      let left = Counter()
      let right = Counter()
      for _ in 0..<calls / 2 {
        await left.increment()
        await right.increment()
      }
    }
    return simulation.steps
  }

  /// Explores every schedule for the given number of concurrent atomic increments.
  static func exploreSchedules(tasks: Int) throws -> Coverage {
    try Simulation.explore(
      { _ in
        let counter = Counter()
        await withDiscardingTaskGroup { group in
          for _ in 0..<tasks { group.addTask { await counter.increment() } }
        }
        return await counter.value
      },
      shouldContinue: { _, value in try value.get() == tasks })
  }
}
