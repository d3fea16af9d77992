import Contracts
import Testing

@testable import Simulator

/// Code that does not come to its end: either all its tasks wait, or it goes on for ever.
@Suite(.concurrent) struct StuckTests {
  @Test func `a continuation that is never resumed is a deadlock`() throws {
    let simulation = Simulation(schedule: .inOrder)
    let error = #expect(throws: SimulationError.self) {
      try simulation.run { simulation in
        try await simulation.clock.sleep(for: .seconds(2))
        let (stream, _) = AsyncStream<Int>.makeStream()
        let held = stream
        for await _ in held {}
        await withUnsafeContinuation { (_: UnsafeContinuation<Void, Never>) in }
      }
    }
    #expect(error == .deadlock(after: .seconds(2)))
  }

  @Test func `two tasks that wait for each other are a deadlock`() throws {
    actor Pair {
      var first: Task<Void, Never>?
      func set(_ task: Task<Void, Never>) { first = task }
      func wait() async { await first?.value }
    }
    #expect(throws: SimulationError.deadlock(after: .zero)) {
      try Simulation(schedule: .inOrder).run { _ in
        let pair = Pair()
        let task = Task {
          await Task.yield()
          await pair.wait()
        }
        await pair.set(task)
        await task.value
      }
    }
  }

  @Test func `yielding for ever ends at the limit of steps`() throws {
    let simulation = Simulation(schedule: .inOrder, limits: SimulationLimits(maxSteps: 1000))
    #expect(throws: SimulationError.stepLimitExceeded(after: 1000)) {
      try simulation.run { _ in while !Task.isCancelled { await Task.yield() } }
    }
  }

  @Test func `a job that computes on is told from one that blocks`() throws {
    /// What is said of a job in the end, and at which look. The thread has computed before.
    func end(_ share: Double) -> (look: Int, stuck: HangDetector.Hang)? {
      var patience = HangDetector(seconds: 1)
      for look in 0...99 {
        let used = 5 + Double(look) * patience.sampleInterval * share
        if let stuck = patience.sample(step: 7, cpuSeconds: used) { return (look, stuck) }
      }
      return nil
    }
    #expect(try #require(end(1)) == (4, .loop))
    #expect(try #require(end(0.1)) == (16, .loop))
    #expect(try #require(end(0)) == (16, .blocked))
    // Jobs that end are no trouble, however much they compute together.
    var patience = HangDetector(seconds: 1)
    for look in 0...99 {
      #expect(patience.sample(step: look / 4, cpuSeconds: Double(look) / 4) == nil)
    }
  }

  @Test func `an error of the body is thrown on`() throws {
    struct Refused: Error {}
    #expect(throws: Refused.self) {
      try Simulation(schedule: .inOrder).run { _ in throw Refused() }
    }
  }

  @Test func `what is said of each is a sentence`() {
    #expect(
      SimulationError.deadlock(after: .zero).description
        == "Every task waits, and nothing is left that could wake one of them.")
    #expect(
      SimulationError.stepLimitExceeded(after: 7).description
        == "Still not finished after 7 steps: it suspends again and again and never ends.")
    #expect(
      SimulationLeak.realSleep.description
        == "It sleeps on the machine's own clock.")
  }
}
