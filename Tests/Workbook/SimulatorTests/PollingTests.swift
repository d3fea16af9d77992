import Contracts
import Testing

@testable import Simulator

/// Tests loops that wait by yielding or by sleeping briefly.
@Suite(.concurrent) struct PollingTests {
  enum Pause: CaseIterable {
    case yield, sleep

    func callAsFunction() async {
      switch self {
      case .yield: await Task.yield()
      case .sleep: try? await Task.sleep(for: .milliseconds(10))
      }
    }
  }

  /// Has `count` tasks poll for a flag that's set after an hour, and record when they see it.
  private func pollForFlag(_ simulation: Simulation, count: Int = 3, pause: Pause = .yield)
    async throws
  {
    let isSet = SharedVariable(false)
    try await withThrowingDiscardingTaskGroup { group in
      for number in 1...count {
        group.addTask {
          while !isSet.value { await pause() }
          simulation.record("task \(number)", "sees the flag")
        }
      }
      try await simulation.clock.sleep(for: .seconds(3600))
      isSet.value = true
    }
  }

  @Test(arguments: Pause.allCases, [1, 500])
  func `time passes while tasks poll, and they see a change at once`(pause: Pause, count: Int)
    throws
  {
    let simulation = Simulation(schedule: .seeded(1))
    try simulation.run { try await pollForFlag($0, count: count, pause: pause) }
    #expect(simulation.trace.map(\.time) == Array(repeating: .seconds(3600), count: count))
    #expect(simulation.leaks.isEmpty)
  }

  @Test func `a seed gives the same run, whatever ran before it`() throws {
    func run(seed: UInt64) throws -> [Decision] {
      let simulation = Simulation(schedule: .seeded(seed))
      try simulation.run { try await pollForFlag($0) }
      return simulation.decisions
    }
    let alone: [Decision] = try run(seed: 7)
    var limits = SimulationLimits()
    limits.sharesPollingRecord = true
    try PollingRecord().keep {
      try Simulation(schedule: .inOrder, limits: limits).run { try await pollForFlag($0) }
      let afterOthers: [Decision] = try run(seed: 7)
      #expect(afterOthers == alone)
    }
    #expect(try run(seed: 8) != alone)
  }

  @Test func `a long loop that ends takes no time, and isn't called polling`() throws {
    var limits = SimulationLimits()
    limits.maxYieldingSteps = .max
    let simulation = Simulation(schedule: .seeded(1), limits: limits)
    let record = PollingRecord()
    try record.keep {
      try simulation.run { simulation in
        simulation.spawn { try? await simulation.clock.sleep(for: .seconds(1)) }
        for _ in 1...30_000 { await Task.yield() }
      }
    }
    #expect(simulation.now == .zero)
    #expect(!record.hasPolled)
  }

  @Test func `a task that watches the clock stops exactly at its deadline`() throws {
    let simulation = Simulation(schedule: .inOrder)
    let wait: Duration = .microseconds(1_234_567)
    try simulation.run { simulation in
      let first = simulation.clock.now.advanced(by: wait)
      while simulation.clock.now < first { await Task.yield() }
      let second = first.advanced(by: wait)
      while simulation.clock.now <= second { await Task.yield() }
    }
    #expect(simulation.now == wait * 2)
  }

  @Test func `a search covers every order in which polling tasks are started`() throws {
    var runCount: Int = 0
    let coverage = try Simulation.explore(maxSchedules: 1_000) {
      try await pollForFlag($0, count: 2)
    } shouldContinue: { _, result in
      try result.get()
      runCount += 1
      return true
    }
    #expect(coverage == Coverage(schedules: runCount, isComplete: true))
  }

  @Test func `in order, the task that has polled longest goes first`() throws {
    let simulation = Simulation(schedule: .inOrder)
    try simulation.run { try await pollForFlag($0, count: 4, pause: .sleep) }
    #expect(simulation.trace.map(\.lane) == ["task 1", "task 2", "task 3", "task 4"])
  }

  @Test func `a canceled task can go on polling`() throws {
    let simulation = Simulation(schedule: .inOrder)
    try simulation.run { simulation in
      let isSet = SharedVariable(false)
      let task = Task { while !isSet.value { await Pause.sleep() } }
      task.cancel()
      try await simulation.clock.sleep(for: .seconds(1))
      isSet.value = true
      await task.value
    }
    #expect(simulation.now == .seconds(1))
  }

  @Test func `a short sleep throws if its task is canceled`() throws {
    let simulation = Simulation(schedule: .inOrder)
    #expect(throws: CancellationError.self) {
      try simulation.run { simulation in
        let task = Task { while true { try await Task.sleep(for: .milliseconds(1)) } }
        try await simulation.clock.sleep(for: .seconds(1))
        task.cancel()
        try await task.value
      }
    }
    #expect(simulation.now == .seconds(1))
  }
}
