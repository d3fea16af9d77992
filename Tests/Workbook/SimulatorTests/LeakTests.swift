import Contracts
import Foundation
import Simulator
import Testing

/// Tests that attempts to escape the simulation are contained where possible, and always reported.
@Suite(.concurrent) struct LeakTests {
  private func leaks(_ body: @escaping @Sendable (Simulation) async throws -> Void) throws
    -> [SimulationLeak]
  {
    let simulation = Simulation(schedule: .inOrder)
    try simulation.run(body)
    return simulation.leaks
  }

  @Test func `ordinary code doesn't escape the simulation`() throws {
    #expect(try leaks(exerciseAllConstructs).isEmpty)
  }

  @Test func `a sleep on a real clock runs in virtual time and is reported`() throws {
    let simulation = Simulation(schedule: .inOrder)
    try simulation.run { _ in try await Task.sleep(for: .seconds(100)) }
    #expect(simulation.leaks == [.realSleep])
    #expect(simulation.now >= .seconds(99) && simulation.now <= .seconds(100))
  }

  @Test func `a sleep in nanoseconds is reported too`() throws {
    #expect(try leaks { _ in try await Task.sleep(nanoseconds: 5_000_000) } == [.realSleep])
  }

  @Test func `an unstructured task stays in the simulation when it yields inside an actor`() throws
  {
    #expect(
      try leaks { _ in
        let counter = RacyCounter()
        let tasks = (0..<2).map { _ in Task { await counter.increment() } }
        for task in tasks { await task.value }
      }.isEmpty)
  }

  @Test func `a task may sleep on the injected clock`() throws {
    let simulation = Simulation(schedule: .inOrder)
    try simulation.run { try await Task.sleep(for: .seconds(3), clock: $0.clock) }
    #expect(simulation.leaks.isEmpty)
    #expect(simulation.now == .seconds(3))
  }

  private actor Sleeper {
    /// Returns whether the sleep was canceled. It traps if that's reported off the actor.
    func sleep(on clock: some Clock<Duration>) async -> Bool {
      do { try await Task.sleep(for: .seconds(3), clock: clock) } catch {
        preconditionIsolated()
        return true
      }
      return false
    }
  }

  @Test(arguments: [true, false])
  func `a canceled sleep throws on its caller's actor`(isInjected: Bool) throws {
    let wasCanceled: Bool = try Simulation(schedule: .inOrder).run { simulation in
      let clock: any Clock<Duration> = isInjected ? simulation.clock : ContinuousClock()
      let task = Task { await Sleeper().sleep(on: clock) }
      try await simulation.clock.sleep(for: .seconds(1))
      task.cancel()
      return await task.value
    }
    #expect(wasCanceled)
  }

  @Test func `a canceled task still yields`() throws {
    let simulation = Simulation(schedule: .inOrder)
    try simulation.run { simulation in
      let canceledTask = Task {
        while !Task.isCancelled { await Task.yield() }
        await Task.yield()
        simulation.record("cancelled", "continues")
      }
      canceledTask.cancel()
      let other = Task { simulation.record("other", "runs") }
      await canceledTask.value
      await other.value
    }
    #expect(simulation.trace.map(\.lane) == ["other", "cancelled"])
  }

  @Test func `a wake-up by a real thread is reported`() throws {
    @Sendable func resumeOnAnotherThread(_ continuation: CheckedContinuation<Void, Never>) {
      let done = DispatchSemaphore(value: 0)
      Thread {
        continuation.resume()
        done.signal()
      }.start()
      done.wait()
    }
    let leaks = try leaks { simulation in
      await withCheckedContinuation { continuation in
        // A separate job runs only after this task has suspended.
        simulation.spawn { resumeOnAnotherThread(continuation) }
      }
    }
    #expect(leaks == [.realThread])
  }

  @Test func `tasks run normally outside a simulation`() async throws {
    try Simulation(schedule: .inOrder).run(exerciseAllConstructs)
    await Task.yield()
    let start = ContinuousClock.now
    try await Task.sleep(for: .milliseconds(1))
    try await Task.sleep(nanoseconds: 1_000_000)
    #expect(ContinuousClock.now - start >= .milliseconds(2))
    #expect(await Task { 1 }.value + Task.detached { 2 }.value == 3)
    await MainActor.run { MainActor.assertIsolated() }
  }
}
