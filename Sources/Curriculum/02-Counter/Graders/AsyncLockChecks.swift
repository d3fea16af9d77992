internal import Contracts
internal import Grading
internal import Platform
internal import Simulator

/// 2.4: one task at a time, in the order of arrival, and no task waits for ever.
extension CounterChecks {
  @Checks static var asyncLockChecks: [Check] {
    Checks.defaults(calling: lockCall, section: "chapter 2, A lock that suspends")

    Check("2.4.free", "A lock that no task holds is had at once.") { runs in
      let meaning = "acquire() of a free lock never came back, and no task held it."
      try runs.runOnce(onDeadlock: .violatesRuleBecause(meaning)) { simulation in
        let watch = LockMonitor(makeState(), in: simulation)
        for _ in 1...3 { await watch.state.holdLock(task: 1, monitor: watch) }
        try expectNoErrors(runs, watch)
      }
    }

    Check("2.4.wakes", "A release gives the lock to a task that waits for it.") { runs in
      let meaning = "The lock was released, and a task that waits for it was not woken."
      let hang = CheckContext.DeadlockPolicy.violatesRuleBecause(meaning)
      try runs.runOnce(onDeadlock: hang) {
        try expectNoErrors(runs, await contend($0, tasks: 3, holding: 1))
      }
      try runs.runEverySchedule(onDeadlock: hang) {
        try expectNoErrors(runs, await contend($0, tasks: 2))
      }
      try runs.runSeeds(50, onDeadlock: hang) {
        try expectNoErrors(runs, await contend($0, tasks: 10))
      }
    }

    Check("2.4.exclusive", "One task at a time holds the lock.") { runs in
      for tasks in 2...3 {
        try runs.runEverySchedule(onDeadlock: .ignored) {
          try expectMutualExclusion(runs, await contend($0, tasks: tasks))
        }
      }
      try runs.runSeeds(50, onDeadlock: .ignored) {
        try expectMutualExclusion(runs, await contend($0, tasks: 10))
      }
    }

    Check("2.4.fair", "First come, first served: the task that has waited longest gets the lock.") {
      runs in
      try runs.runOnce { simulation in
        let watch = LockMonitor(makeState(), in: simulation)
        await simulation.runScheduled((1...4).map { watch.task($0, at: $0 - 1, holding: 5) })
        if watch.order.value != [1, 2, 3, 4] {
          throw fairnessViolation(runs, watch, expected: "1, 2, 3, 4")
        }
      }
      // Task 1 wants the lock again, and task 3 comes, at the moment when task 2 is due.
      try runs.runEverySchedule { simulation in
        let watch = LockMonitor(makeState(), in: simulation)
        await simulation.runScheduled([
          ScheduledTask(0) { [state = watch.state] in
            await state.holdLockTwice(task: 1, for: 5, monitor: watch)
          },
          watch.task(2, at: 1),
          watch.task(3, at: 5),
        ])
        if watch.order.value.prefix(2) != [1, 2] {
          throw fairnessViolation(runs, watch, expected: "task 2 after task 1")
        }
      }
    }

    lockCancellationChecks
  }

  static var lockCall: String { "acquire()" }

  /// Tasks 1 to `tasks`, which all want the lock at once.
  private static func contend(
    _ simulation: Simulation, tasks: Int, holding seconds: Int = 0
  ) async -> LockMonitor<State> {
    let watch = LockMonitor(makeState(), in: simulation)
    await runConcurrently(tasks) { number in
      { [state = watch.state] in await state.holdLock(task: number, for: seconds, monitor: watch) }
    }
    return watch
  }

  /// No task is cancelled here, so none may go on without the lock.
  private static func expectNoErrors(_ runs: CheckContext, _ watch: LockMonitor<State>) throws {
    if let (number, refusal) = watch.failures.value.min(by: { $0.key < $1.key }) {
      throw runs.violation(
        "Task \(number) asked for the lock, was not cancelled, and was turned away.",
        [Fact("it threw", refusal.error)])
    }
  }

  static func expectMutualExclusion(_ runs: CheckContext, _ watch: LockMonitor<State>) throws {
    if let clash = watch.overlap.value {
      var finding = runs.violation(
        "Task \(clash.second) got the lock while task \(clash.first) still held it.")
      if clash.wasWoken { finding.functions = ["release"] }
      throw finding
    }
  }

  private static func fairnessViolation(
    _ runs: CheckContext, _ watch: LockMonitor<State>, expected: String
  ) -> RuleViolation {
    let order = watch.order.value
    let place = order.indices.first { order[$0] != $0 + 1 } ?? 0
    return runs.violation(
      "Task \(order[place]) got the lock before task \(place + 1), which had waited longer.",
      [Fact("order", list(order))], reference: expected)
  }
}
