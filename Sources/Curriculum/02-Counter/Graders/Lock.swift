internal import Contracts
internal import Lab
internal import Platform
internal import Simulator

/// 2.4: one task at a time, in the order of arrival, and no task waits for ever.
extension CounterChecks {
  @Checks static var lock: [Check] {
    Checks.all(calling: lockCall, section: "chapter 2, A lock that suspends")

    Check("2.4.free", "A lock that no task holds is had at once.") { runs in
      let meaning = "acquire() of a free lock never came back, and no task held it."
      try runs.once(hang: .means(meaning)) { simulation in
        let watch = LockWatch(makeState(), in: simulation)
        for _ in 1...3 { await watch.state.holdLock(task: 1, watch: watch) }
        try judgeRefusals(runs, watch)
      }
    }

    Check("2.4.wakes", "A release gives the lock to a task that waits for it.") { runs in
      let meaning = "The lock was released, and a task that waits for it was not woken."
      let hang = CheckRuns.Hang.means(meaning)
      try runs.once(hang: hang) {
        try judgeRefusals(runs, await crowd($0, tasks: 3, each: 1))
      }
      try runs.everySchedule(hang: hang) { try judgeRefusals(runs, await crowd($0, tasks: 2)) }
      try runs.seeds(50, hang: hang) { try judgeRefusals(runs, await crowd($0, tasks: 10)) }
    }

    Check("2.4.exclusive", "One task at a time holds the lock.") { runs in
      for tasks in 2...3 {
        try runs.everySchedule(hang: .isJudgedElsewhere) {
          try judgeClash(runs, await crowd($0, tasks: tasks))
        }
      }
      try runs.seeds(50, hang: .isJudgedElsewhere) {
        try judgeClash(runs, await crowd($0, tasks: 10))
      }
    }

    Check("2.4.fair", "First come, first served: the task that has waited longest gets the lock.") {
      runs in
      try runs.once { simulation in
        let watch = LockWatch(makeState(), in: simulation)
        await simulation.play((1...4).map { watch.task($0, at: $0 - 1, holding: 5) })
        if watch.order.value != [1, 2, 3, 4] { throw unfair(runs, watch, reference: "1, 2, 3, 4") }
      }
      // Task 1 wants the lock again, and task 3 comes, at the moment when task 2 is due.
      try runs.everySchedule { simulation in
        let watch = LockWatch(makeState(), in: simulation)
        await simulation.play([
          Entrance(0) { [state = watch.state] in
            await state.holdLockAgain(task: 1, for: 5, watch: watch)
          },
          watch.task(2, at: 1),
          watch.task(3, at: 5),
        ])
        if watch.order.value.prefix(2) != [1, 2] {
          throw unfair(runs, watch, reference: "task 2 after task 1")
        }
      }
    }

    lockCancellation
  }

  static var lockCall: String { "acquire()" }

  /// Tasks 1 to `tasks`, which all want the lock at once.
  private static func crowd(
    _ simulation: Simulation, tasks: Int, each seconds: Int = 0
  ) async -> LockWatch<State> {
    let watch = LockWatch(makeState(), in: simulation)
    await atOnce(tasks) { number in
      { [state = watch.state] in await state.holdLock(task: number, for: seconds, watch: watch) }
    }
    return watch
  }

  /// No task is cancelled here, so none may go on without the lock.
  private static func judgeRefusals(_ runs: CheckRuns, _ watch: LockWatch<State>) throws {
    if let (number, refusal) = watch.refusals.value.min(by: { $0.key < $1.key }) {
      throw runs.broken(
        "Task \(number) asked for the lock, was not cancelled, and was turned away.",
        [Fact("it threw", refusal.error)])
    }
  }

  static func judgeClash(_ runs: CheckRuns, _ watch: LockWatch<State>) throws {
    if let clash = watch.clash.value {
      var finding = runs.broken(
        "Task \(clash.second) got the lock while task \(clash.first) still held it.")
      if clash.wasWoken { finding.functions = ["release"] }
      throw finding
    }
  }

  private static func unfair(
    _ runs: CheckRuns, _ watch: LockWatch<State>, reference: String
  ) -> Finding {
    let order = watch.order.value
    let place = order.indices.first { order[$0] != $0 + 1 } ?? 0
    return runs.broken(
      "Task \(order[place]) got the lock before task \(place + 1), which had waited longer.",
      [Fact("order", list(order))], reference: reference)
  }
}
