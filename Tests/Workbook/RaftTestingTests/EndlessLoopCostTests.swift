import RaftTesting
import Simulator
import Testing

@testable import Grading

/// The work that a loop which awaits can cause is limited.
@Suite(.concurrent) struct EndlessLoopCostTests {
  @Test func `a short run doesn't wait long for a task that ignores cancellation`() throws {
    let simulation = Simulation(schedule: .inOrder)
    try simulation.run { simulation in
      _ = simulation.spawn { while true { try? await simulation.clock.sleep(for: .seconds(1)) } }
    }
    #expect((100..<2_000).contains(simulation.steps))
  }

  @Test func `a busy loop reaches its limit early, but a long run doesn't`() {
    var limits = SimulationLimits(maxSteps: 100_000)
    limits.maxStepsPerInstant = 100
    let simulation = Simulation(schedule: .inOrder, limits: limits)
    #expect(throws: SimulationError.self) {
      try simulation.run { simulation in
        for _ in 1...200 { try await simulation.clock.sleep(for: .seconds(1)) }
        while true { await simulation.spawn {}.value }
      }
    }
    #expect(simulation.now == .seconds(200) && simulation.steps < 5_000)
  }

  @Test func `a loop that writes doesn't get a copy of the disk for every write`() throws {
    let copies: Int = try Simulation(schedule: .inOrder).run { simulation in
      let folder = SimulatedFolder(simulation: simulation)
      return try await folder.crashPoints {
        for _ in 1...2 * SimulatedFolder.maxCrashPoints { try await folder.append([1], to: "wal") }
      }.count
    }
    #expect(copies == SimulatedFolder.maxCrashPoints)
  }

  @Test func `a report keeps only the end of a long run, and counts the rest`() throws {
    let check = CheckContext(rule: Rule("1.1.rule", "A rule.", section: ""), call: "f()")
    let violation = try #require(throws: RuleViolation.self) {
      try check.runOnce { simulation in
        for number in 1...RuleViolation.maxEvents + 7 { simulation.record("task", "\(number)") }
        throw check.violation("It failed.", expected: "a", actual: "b")
      }
    }
    #expect(violation.trace.first?.text == "8" && violation.droppedEventCount == 7)
  }
}
