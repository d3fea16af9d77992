import Contracts
import Testing

@testable import Simulator

/// Tests code that never finishes, because it deadlocks or loops forever.
@Suite(.concurrent) struct HangTests {
  @Test func `a continuation that is never resumed causes a deadlock`() throws {
    let simulation = Simulation(schedule: .inOrder)
    let error = #expect(throws: SimulationError.self) {
      try simulation.run { simulation in
        try await simulation.clock.sleep(for: .seconds(2))
        let (stream, _) = AsyncStream<Int>.makeStream()
        let retainedStream = stream
        for await _ in retainedStream {}
        await withUnsafeContinuation { (_: UnsafeContinuation<Void, Never>) in }
      }
    }
    #expect(error == .deadlock(after: .seconds(2)))
  }

  @Test func `two tasks that wait for each other cause a deadlock`() throws {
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

  @Test func `yielding forever hits the step limit`() throws {
    let simulation = Simulation(schedule: .inOrder, limits: SimulationLimits(maxSteps: 1000))
    #expect(throws: SimulationError.stepLimitExceeded(after: 1000)) {
      try simulation.run { _ in while !Task.isCancelled { await Task.yield() } }
    }
  }

  @Test func `a busy loop is distinguished from a blocked thread`() throws {
    /// Simulates a job with the given CPU utilization. Returns the hang and when it was detected.
    func diagnose(_ utilization: Double) -> (sample: Int, hang: HangDetector.Hang)? {
      var detector = HangDetector(cpuLimit: 1)
      for sample in 0...99 {
        // The thread had already used five seconds of CPU time before this job started.
        let cpuTime = 5 + Double(sample) * detector.sampleInterval * utilization
        if let hang = detector.sample(step: 7, cpuSeconds: cpuTime) { return (sample, hang) }
      }
      return nil
    }
    #expect(try #require(diagnose(1)) == (4, .loop))
    #expect(try #require(diagnose(0.1)) == (16, .loop))
    #expect(try #require(diagnose(0)) == (16, .blocked))
    // Jobs that finish are never reported as hung, however long they take in total.
    var detector = HangDetector(cpuLimit: 1)
    for sample in 0...99 {
      #expect(detector.sample(step: sample / 4, cpuSeconds: Double(sample) / 4) == nil)
    }
  }

  @Test func `an error thrown by the body is propagated`() throws {
    struct TestError: Error {}
    #expect(throws: TestError.self) {
      try Simulation(schedule: .inOrder).run { _ in throw TestError() }
    }
  }

  @Test func `errors and leaks are described in full sentences`() {
    #expect(
      SimulationError.deadlock(after: .zero).description
        == "Deadlock: every task is waiting, and nothing is left to wake one.")
    #expect(
      SimulationError.stepLimitExceeded(after: 7).description
        == "The code is still running after 7 steps: it keeps suspending without ever finishing.")
    #expect(
      SimulationLeak.realSleep.description
        == "The code sleeps on the system clock.")
  }
}
