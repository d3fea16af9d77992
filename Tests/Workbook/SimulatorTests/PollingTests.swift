import Contracts
import Testing

@testable import Simulator

/// Tests loops that wait by yielding.
@Suite(.concurrent) struct PollingTests {
  /// Has `count` tasks poll for a flag that's set after an hour, and record when they see it.
  private func pollForFlag(_ simulation: Simulation, count: Int = 3) async throws {
    let isSet = SharedVariable(false)
    try await withThrowingDiscardingTaskGroup { group in
      for number in 1...count {
        group.addTask {
          while !isSet.value { await Task.yield() }
          simulation.record("task \(number)", "sees the flag")
        }
      }
      try await simulation.clock.sleep(for: .seconds(3600))
      isSet.value = true
    }
  }

  @Test(arguments: [1, 500])
  func `time passes while tasks poll, and they see a change at once`(count: Int) throws {
    let simulation = Simulation(schedule: .seeded(1))
    try simulation.run { try await pollForFlag($0, count: count) }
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
    limits.sharesPollingRecord = true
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

  @Test func `a search reaches every order of the pollers, and doesn't claim to be complete`()
    throws
  {
    var orders: Set<[String]> = []
    let coverage = try Simulation.explore(Self.race(pollers: 3)) { _, result in
      orders.insert(try result.get())
      return true
    }
    #expect(Set(orders.map(\.first)) == ["1", "2", "3"])
    #expect(orders.count == 6)
    #expect(!coverage.isComplete)
  }

  @Test func `replaying a run's decisions repeats it`() throws {
    var orders: Set<[String]> = []
    for seed in UInt64(1)...20 {
      let first = Simulation(schedule: .seeded(seed))
      let order: [String] = try first.run(Self.race(pollers: 3))
      let replay = Simulation(schedule: .replay(first.decisions.map(\.pick)))
      #expect(try replay.run(Self.race(pollers: 3)) == order)
      #expect(replay.decisions == first.decisions)
      orders.insert(order)
    }
    #expect(orders.count > 1)
  }

  /// Returns a run in which tasks start polling one after another, and all see the flag at once.
  private static func race(pollers count: Int) -> @Sendable (Simulation) async throws -> [String] {
    { simulation in
      let isSet = SharedVariable(false)
      let order = SharedVariable<[String]>([])
      var tasks: [Task<Void, Never>] = []
      for number in 1...count {
        let task = simulation.spawn {
          while !isSet.value { await Task.yield() }
          order.value.append("\(number)")
        }
        tasks.append(task)
        try await simulation.clock.sleep(for: .seconds(1))
      }
      isSet.value = true
      for task in tasks { await task.value }
      return order.value
    }
  }

  /// A task checks a condition, yields, and acts on it, while a rival may change it in between.
  @Test(arguments: [true, false])
  func `a race behind a yield shows, whether its own task or another has polled`(isOwnLoop: Bool)
    throws
  {
    let outcomes: [Bool] = try (UInt64(1)...200).map { seed in
      try Simulation(schedule: .seeded(seed)).run { simulation in
        let (isReady, isLeader) = (SharedVariable(false), SharedVariable(true))
        let hasRaced = SharedVariable(false)
        @Sendable func poll() async { while !isReady.value { await Task.yield() } }
        @Sendable func act() async {
          await Task.yield()
          guard isLeader.value else { return }
          await Task.yield()
          hasRaced.value = !isLeader.value
        }
        let poller = simulation.spawn {
          await poll()
          if isOwnLoop { await act() }
        }
        try await simulation.clock.sleep(for: .seconds(1))
        isReady.value = true
        simulation.spawn { isLeader.value = false }
        if !isOwnLoop { await act() }
        await poller.value
        return hasRaced.value
      }
    }
    #expect(Set(outcomes) == [true, false])
  }

  @Test func `a loop whose work wakes no task holds the clock, if its progress is visible`() throws
  {
    actor Worker {
      let count = SharedVariable(0)

      func work() async {
        for _ in 1...1_000 {
          count.value += 1
          await Task.yield()
        }
      }
    }
    let simulation = Simulation(schedule: .seeded(1))
    let worker = Worker()
    var lastCount: Int = 0
    simulation.hasProgressed = { _ in
      defer { lastCount = worker.count.value }
      return lastCount != worker.count.value
    }
    try simulation.run { simulation in
      try await pollForFlag(simulation, count: 1)
      simulation.spawn { try? await simulation.clock.sleep(for: .seconds(1)) }
      await worker.work()
    }
    #expect(simulation.now == .seconds(3600))
  }

  @Test func `in order, the task that has polled longest goes first`() throws {
    let simulation = Simulation(schedule: .inOrder)
    try simulation.run { try await pollForFlag($0, count: 4) }
    #expect(simulation.trace.map(\.lane) == ["task 1", "task 2", "task 3", "task 4"])
  }

  @Test func `a canceled task can go on polling`() throws {
    let simulation = Simulation(schedule: .inOrder)
    try simulation.run { simulation in
      let isSet = SharedVariable(false)
      let task = Task { while !isSet.value { await Task.yield() } }
      task.cancel()
      try await simulation.clock.sleep(for: .seconds(1))
      isSet.value = true
      await task.value
    }
    #expect(simulation.now == .seconds(1))
  }

  @Test(arguments: [Duration.microseconds(100), .milliseconds(1), .milliseconds(10)])
  func `a short sleep lasts its length, and is reported`(length: Duration) throws {
    let simulation = Simulation(schedule: .inOrder)
    try simulation.run { _ in try await Task.sleep(for: length) }
    #expect(simulation.now == length)
    #expect(simulation.leaks == [.realSleep])
  }
}
