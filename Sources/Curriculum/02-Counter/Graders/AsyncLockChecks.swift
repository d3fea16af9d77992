internal import Grading
internal import Simulator

/// Step 2.4: an async lock that is exclusive, fair, and free of deadlocks.
extension CounterChecks {
  @Checks static var asyncLockChecks: [Check] {
    Checks.defaults(call: lockCall, section: "chapter 2, An async lock")

    Check("2.4.free", "A task acquires a free lock immediately.") { check in
      let summary = "acquire() never returned, even though no task held the lock."
      try check.runOnce(onDeadlock: .violatesRuleBecause(summary)) { simulation in
        let monitor = LockMonitor(makeState(), simulation: simulation)
        for _ in 1...3 { await monitor.state.holdLock(task: 1, monitor: monitor) }
        try expectNoErrors(check, monitor)
      }
    }

    Check("2.4.wakes", "Releasing the lock hands it to a waiting task.") { check in
      let policy = CheckContext.DeadlockPolicy.violatesRuleBecause(
        "The lock was released, but a task waiting for it never resumed.")
      try check.runOnce(onDeadlock: policy) {
        try expectNoErrors(check, await contend($0, tasks: 3, holdingFor: 1))
      }
      try check.runEverySchedule(onDeadlock: policy) {
        try expectNoErrors(check, await contend($0, tasks: 2))
      }
      try check.runSeeds(50, onDeadlock: policy) {
        try expectNoErrors(check, await contend($0, tasks: 10))
      }
    }

    Check("2.4.no-polling", "A task that's waiting for the lock is suspended, and doesn't poll.") {
      check in
      try check.runOnce(onDeadlock: .ignored) { simulation in
        let monitor = LockMonitor(makeState(), simulation: simulation)
        simulation.spawn {
          await simulation.runScheduled(
            (1...3).map { monitor.task($0, startingAt: $0 - 1, holdingFor: 5) })
        }
        try await simulation.clock.sleep(for: .seconds(3))
        try check.expect(
          simulation.pollingTaskCount == 0, "acquire() waits by polling, which keeps a core busy.",
          expected: "suspends until it's resumed", actual: "checks the lock in a loop")
        try await simulation.clock.sleep(for: .seconds(15))
      }
    }

    Check("2.4.exclusive", "Only one task holds the lock at a time.") { check in
      for tasks in 2...3 {
        try check.runEverySchedule(onDeadlock: .ignored) {
          try expectMutualExclusion(check, await contend($0, tasks: tasks))
        }
      }
      try check.runSeeds(50, onDeadlock: .ignored) {
        try expectMutualExclusion(check, await contend($0, tasks: 10))
      }
    }

    Check("2.4.fair", "The lock goes to the task that has waited longest.") { check in
      try check.runOnce { simulation in
        let monitor = LockMonitor(makeState(), simulation: simulation)
        await simulation.runScheduled(
          (1...4).map { monitor.task($0, startingAt: $0 - 1, holdingFor: 5) })
        try expectOrder(check, [1, 2, 3, 4], actual: monitor.acquisitionOrder.value)
      }
      // Just as task 2's turn comes, task 1 asks for the lock again and task 3 arrives.
      try check.runEverySchedule { simulation in
        let monitor = LockMonitor(makeState(), simulation: simulation)
        await simulation.runScheduled([
          ScheduledTask(atSecond: 0) { [state = monitor.state] in
            await state.holdLockTwice(task: 1, for: 5, monitor: monitor)
          },
          monitor.task(2, startingAt: 1), monitor.task(3, startingAt: 5),
        ])
        try expectOrder(check, [1, 2], actual: Array(monitor.acquisitionOrder.value.prefix(2)))
      }
    }

    lockCancellationChecks
    LockHistory<State>.check
  }

  static var lockCall: String { "acquire()" }

  /// Runs several tasks that all try to acquire the lock at the same time.
  private static func contend(
    _ simulation: Simulation, tasks: Int, holdingFor seconds: Int = 0
  ) async -> LockMonitor<State> {
    let monitor = LockMonitor(makeState(), simulation: simulation)
    await runConcurrently(tasks) { number in
      { [state = monitor.state] in
        await state.holdLock(task: number, for: seconds, monitor: monitor)
      }
    }
    return monitor
  }

  /// Throws a violation if `acquire()` threw. Use this only when no task was canceled.
  private static func expectNoErrors(_ check: CheckContext, _ monitor: LockMonitor<State>) throws {
    if let (number, failure) = monitor.failures.value.min(by: { $0.key < $1.key }) {
      throw check.violation(
        "Task \(number) wasn't canceled, but its call to acquire() threw an error.",
        expected: "acquires the lock", actual: "throws \(failure.error)")
    }
  }

  static func expectMutualExclusion(_ check: CheckContext, _ monitor: LockMonitor<State>) throws {
    guard let overlap = monitor.overlap.value else { return }
    throw check.violation(
      "Task \(overlap.second) acquired the lock while task \(overlap.first) still held it.",
      expected: "held by task \(overlap.first) only",
      actual: "held by tasks \(overlap.first) and \(overlap.second)",
      function: overlap.wasWoken ? "release" : nil)
  }

  private static func expectOrder(_ check: CheckContext, _ expected: [Int], actual: [Int]) throws {
    let index = actual.indices.first { actual[$0] != $0 + 1 } ?? 0
    try check.expect(
      "Task \(actual[index]) acquired the lock before task \(index + 1), which had waited longer.",
      equal: ComparedValue("held by tasks", expected: expected, actual: actual, describe: list))
  }
}
