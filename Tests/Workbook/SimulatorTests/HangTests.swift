import Contracts
import Foundation
import Platform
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

  @Test func `polling for something that never happens is a livelock`() throws {
    #expect(throws: SimulationError.livelock(after: .seconds(2))) {
      try Simulation(schedule: .inOrder).run { simulation in
        simulation.spawn { try? await simulation.clock.sleep(for: .seconds(2)) }
        while !Task.isCancelled { await Task.yield() }
      }
    }
  }

  @Test(arguments: [Duration.zero, .seconds(1)])
  func `a loop that does more than poll hits the step limit`(sleep: Duration) {
    let simulation = Simulation(schedule: .inOrder, limits: SimulationLimits(maxSteps: 20_000))
    let error = #expect(throws: SimulationError.self) {
      try simulation.run { simulation in
        while !Task.isCancelled {
          await simulation.yield()
          try await simulation.clock.sleep(for: sleep)
        }
      }
    }
    let marker: String =
      sleep == .zero ? SimulationError.pollingMarker : SimulationError.stepLimitMarker
    #expect(error?.description.contains(marker) == true)
  }

  @Test func `a monitor tells apart the jobs of simulations that have a limit`() throws {
    let monitor = CallMonitor()
    CallMonitor.installed.value = monitor
    defer { CallMonitor.installed.value = nil }
    func jobs(limit: Double?) throws -> [CallMonitor.Call?] {
      try Simulation(schedule: .inOrder, limits: SimulationLimits(jobTimeout: limit)).run { _ in
        let first = monitor.call
        try Simulation(schedule: .inOrder).run { _ in }
        let afterNestedRun = monitor.call
        await Task.yield()
        return [first, afterNestedRun, monitor.call]
      }
    }
    let seen = try jobs(limit: 2)
    #expect(seen.map { $0?.timeout } == [2, 2, 2])
    #expect(seen[0] == seen[1] && seen[1] != seen[2])
    #expect(try jobs(limit: 2)[0] != seen[0])
    #expect(try jobs(limit: nil) == [nil, nil, nil])
    #expect(monitor.call == nil)
  }

  @Test func `a side run that ends after a trap keeps the watchdog's message`() async throws {
    let log: URL = URL.temporaryDirectory.appendingPathComponent("workbook-log-\(UUID())")
    defer { try? FileManager.default.removeItem(at: log) }
    await #expect(processExitsWith: .signal(SIGKILL)) { [path = log.path as String] in
      let file: Int32 = open(path, O_WRONLY | O_CREAT, 0o600)
      dup2(file, STDOUT_FILENO)
      dup2(file, STDERR_FILENO)
      // The runtime's handler also lets the thread continue.
      signal(SIGTRAP, SIG_IGN)
      RunLog.start(.grading)
      let thread: WatchedThread = .current
      RunLog.withSideRun {
        Thread { thread.trap("too slow") }.start()
        while lseek(file, 0, SEEK_CUR) == 0 { sched_yield() }
      }
      kill(getpid(), SIGKILL)
    }
    #expect(try String(contentsOf: log, encoding: .utf8) == "too slow\n")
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
