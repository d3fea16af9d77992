internal import Contracts
internal import Grading
internal import Platform
internal import Simulator

/// 2.4, the difficult half: a task that waits for the lock is cancelled.
extension CounterChecks {
  @Checks static var lockCancellationChecks: [Check] {
    Checks.defaults(calling: lockCall, section: "chapter 2, A lock that suspends")

    Check(
      "2.4.cancelled",
      "A task that is cancelled while it waits is woken at once, with CancellationError."
    ) { runs in
      try checkCancelledWaiter(runs) { _ in .ignored }
    }

    Check(
      "2.4.resumed",
      "A task that leaves the queue is resumed with CancellationError, or it waits for ever."
    ) { runs in
      try checkCancelledWaiter(runs) {
        .violatesRuleBecause(
          "\($0) and it waits for ever: its continuation was never resumed.", in: ["leaveQueue"])
      }
    }

    Check(
      "2.4.leaves", "A task that was cancelled is no longer in the queue: the next one is served."
    ) { runs in
      let hang = CheckContext.DeadlockPolicy.violatesRuleBecause(
        "The lock went to a task that had left the queue, and those behind it wait for ever.")
      try runs.runOnce(onDeadlock: hang) { simulation in
        let watch = LockMonitor(makeState(), in: simulation)
        await simulation.runScheduled([
          watch.task(1, at: 0, holding: 10),
          watch.task(2, at: 1),
          watch.task(3, at: 2, cancelledAt: 5),
          watch.task(4, at: 3),
          watch.task(5, at: 4),
          watch.task(6, at: 20),
        ])
        try expectMutualExclusion(runs, watch)
        try expectOrder(runs, watch, cancelling: 3, order: [1, 2, 4, 5, 6])
      }
      // Task 5 comes when task 2 has been served: the queue is as long as it was for task 4.
      try runs.runOnce(onDeadlock: hang) { simulation in
        let watch = LockMonitor(makeState(), in: simulation)
        await simulation.runScheduled([
          watch.task(1, at: 0, holding: 4),
          watch.task(2, at: 1, holding: 10),
          watch.task(3, at: 2),
          watch.task(4, at: 3),
          watch.task(5, at: 6, cancelledAt: 8),
        ])
        try expectOrder(runs, watch, cancelling: 5, order: [1, 2, 3, 4])
      }
      // All that wait are cancelled, one after the other. Task 1 still has the lock.
      try runs.runOnce(onDeadlock: hang) { simulation in
        let watch = LockMonitor(makeState(), in: simulation)
        await simulation.runScheduled([
          watch.task(1, at: 0, holding: 10),
          watch.task(2, at: 1, cancelledAt: 5),
          watch.task(3, at: 2, cancelledAt: 6),
          watch.task(4, at: 7),
        ])
        try expectMutualExclusion(runs, watch)
        try expectOrder(runs, watch, cancelling: 3, order: [1, 4])
      }
    }

    Check(
      "2.4.never-lost",
      "Cancelled at the moment of the hand-over, a task has the lock or it threw; never neither."
    ) { runs in
      let hang = CheckContext.DeadlockPolicy.violatesRuleBecause(
        "The lock is lost: no task holds it, and a task that asks for it waits for ever.")
      @Sendable func judgeOthers(_ watch: LockMonitor<State>) throws {
        try expectMutualExclusion(runs, watch)
        if let number = watch.failures.value.keys.first(where: { $0 != 2 }) {
          throw runs.violation("Task 2 was cancelled, and task \(number) was turned away.")
        }
      }
      // The task is cancelled as the lock is handed to it, with and without another task in the
      // queue; and once it arrives at that very moment.
      for (arrival, next) in [(1, nil), (1, 3), (1, 5), (5, nil)] as [(Int, Int?)] {
        try runs.runEverySchedule(onDeadlock: hang) { simulation in
          let watch = LockMonitor(makeState(), in: simulation)
          var entrances = [
            watch.task(1, at: 0, holding: 5),
            watch.task(2, at: 1, acquiringAt: arrival, cancelledAt: 5),
          ]
          if let next { entrances.append(watch.task(3, at: next)) }
          await simulation.runScheduled(entrances)
          await watch.state.holdLock(task: 4, monitor: watch)
          try judgeOthers(watch)
        }
      }
      // The cancellation comes so late that the lock has been free, and others wait for it.
      try runs.runSeeds(300, onDeadlock: hang) { simulation in
        let watch = LockMonitor(makeState(), in: simulation)
        await simulation.runScheduled([
          watch.task(1, at: 0, holding: 5),
          watch.task(2, at: 1, cancelledAt: 5),
          watch.task(3, at: 5, holding: 1),
          watch.task(4, at: 5, holding: 1),
        ])
        try judgeOthers(watch)
      }
    }
  }

  /// Cancels task 2 at 2 s, while task 1 has the lock. If task 2 has thrown nothing at 10 s, task 1
  /// releases the lock, to see whether task 2 is still in the queue.
  ///
  /// - Parameter hang: what it means if task 2 gets neither an error nor the lock.
  private static func checkCancelledWaiter(
    _ runs: CheckContext, _ hang: (_ who: String) -> CheckContext.DeadlockPolicy
  ) throws {
    for arrival in [1, 3] {
      let who =
        arrival < 2
        ? "Task 2 was cancelled while it waited for the lock,"
        : "Task 2 asked for the lock when it had been cancelled already,"
      try runs.runOnce(onDeadlock: hang(who)) { simulation in
        let watch = LockMonitor(makeState(), in: simulation)
        await simulation.runScheduled([
          ScheduledTask(0) { [state = watch.state] in await state.takeLock(task: 1, monitor: watch)
          },
          watch.task(2, at: 0, acquiringAt: arrival, cancelledAt: 2),
          ScheduledTask(10) { [state = watch.state] in
            guard watch.failures.value[2] == nil else { return }
            watch.willRelease(1)
            await state.release()
          },
        ])
        try expectCancellationError(runs, watch, who)
      }
    }
  }

  private static func expectCancellationError(
    _ runs: CheckContext, _ watch: LockMonitor<State>, _ who: String
  ) throws {
    let cancellation = Fact("cancelled", "at 2 s")
    guard let refusal = watch.failures.value[2] else {
      let end =
        watch.overlap.value == nil
        ? "waited on, until the lock was released."
        : "went on without an error, as if it had the lock."
      throw runs.violation(
        "\(who) and \(end)", [cancellation], reference: "throws CancellationError at 2 s")
    }
    if refusal.error != "\(CancellationError())" || refusal.time != .seconds(2) {
      let time = ResultFormatter.describe(refusal.time)
      throw runs.violation(
        "\(who) and did not throw CancellationError at once.",
        [cancellation, Fact("it threw", "\(refusal.error) at \(time)")],
        reference: "CancellationError() at 2 s")
    }
  }

  /// Judges which tasks had the lock, one of those that waited having been cancelled.
  private static func expectOrder(
    _ runs: CheckContext, _ watch: LockMonitor<State>, cancelling number: Int, order: [Int]
  ) throws {
    if watch.order.value == order { return }
    let other = watch.failures.value.keys.sorted().first { $0 != number }
    var finding = runs.violation(
      "Task \(number) was cancelled while it waited, and "
        + (other.map { "task \($0) left the queue in its place." }
          ?? "the others did not get the lock in their order."),
      [Fact("order", list(watch.order.value))], reference: list(order))
    finding.functions = ["leaveQueue"]
    throw finding
  }
}
