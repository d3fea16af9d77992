internal import Contracts
internal import Grading
internal import Simulator

extension CounterContract {
  /// Increments once, recording the events on the actor so that they appear in their true order.
  func recordIncrement(pausing pause: SimulatedWait, into results: TaskResults<Int>) async {
    let oldValue = value
    pause.record("calls increment, value is \(oldValue)")
    let result = await increment(pausing: pause)
    pause.record("returns \(result), value is \(value)")
    results[pause.task] = result
    // A call must return a value that the counter reached during that call. If it doesn't, also
    // store the result under a negative key, where `IncrementRun` finds it as `impossibleValue`.
    if !(oldValue + 1...max(oldValue + 1, value)).contains(result) { results[-pause.task] = result }
  }
}

/// The outcome of several tasks incrementing one counter concurrently.
struct IncrementRun: Sendable {
  let value: Int
  let returnValues: [Int]
  /// A value that a call returned even though the counter didn't reach it during that call.
  let impossibleValue: Int?
  let pauseCounts: [Int]
  let duration: Duration

  init<State: CounterContract>(
    state: State, simulation: Simulation, tasks: Int, pause duration: Duration = .zero,
    firstPause: Duration? = nil
  ) async {
    let pauses = (1...tasks).map {
      SimulatedWait(
        simulation: simulation, task: $0, duration: $0 == 1 ? firstPause ?? duration : duration)
    }
    let start = simulation.now
    let results = TaskResults<Int>()
    await runConcurrently(tasks) { number in
      { await state.recordIncrement(pausing: pauses[number - 1], into: results) }
    }
    impossibleValue = results.inOrder.count > tasks ? results.inOrder[0] : nil
    returnValues = results.inOrder.suffix(tasks)
    value = await state.value
    self.duration = simulation.now - start
    pauseCounts = pauses.map(\.callCount.value)
  }

  /// A pause long enough for all the tasks to overlap, which makes the race visible in a trace.
  static let displayPause = Duration.seconds(1)
}

/// Step 2.2: an increment with no suspension point between its read and its write.
extension CounterChecks {
  @Checks static var atomicUpdateChecks: [Check] {
    Checks.defaults(call: "increment(pausing: pause)", section: "chapter 2, Atomic updates")

    Check("2.2.pauses", "Each increment awaits its pause exactly once.") { check in
      try check.runOnce { simulation in
        let run = await IncrementRun(state: makeState(), simulation: simulation, tasks: 1)
        try check.expect(
          run.pauseCounts == [1], "A single increment didn't call pause() exactly once.",
          expected: "1 call to pause()", actual: "\(run.pauseCounts[0]) calls to pause()")
      }
      try check.runOnce { simulation in
        let run = await IncrementRun(
          state: makeState(), simulation: simulation, tasks: 3, pause: .seconds(1))
        if let task = run.pauseCounts.firstIndex(where: { $0 != 1 }) {
          throw check.violation(
            "With three concurrent increments, task \(task + 1) didn't pause exactly once.",
            expected: "pause counts 1, 1, 1", actual: "pause counts \(list(run.pauseCounts))")
        }
        try check.expect(
          run.duration >= .seconds(1), "The increment returned before its 1 s pause had finished.",
          expected: "takes 1 s", actual: "takes \(ResultFormatter.describe(run.duration))")
      }
    }

    Check("2.2.no-lost-update", "No increment is lost, no matter how the tasks interleave.") {
      check in
      @Sendable func verify(_ simulation: Simulation, _ tasks: Int, pause: Duration = .zero)
        async throws
      {
        let run = await IncrementRun(
          state: makeState(), simulation: simulation, tasks: tasks, pause: pause)
        try check.expect(
          "\(tasks) tasks each incremented the counter once, but its value is \(run.value).",
          [Fact("returned", list(run.returnValues))],
          equal: ComparedValue("value", expected: tasks, actual: run.value))
      }
      try check.runSeeds(20, replay: exploreCommand) {
        try await verify($0, 2, pause: IncrementRun.displayPause)
      }
      for tasks in 2...3 { try check.runEverySchedule { try await verify($0, tasks) } }
      try check.runSeeds(100) { try await verify($0, 10) }
    }

    Check("2.2.own-value", "Each increment returns the value that it produced.") { check in
      @Sendable func verify(
        _ simulation: Simulation, _ tasks: Int, pause: Duration = .zero
      ) async throws {
        let run = await IncrementRun(
          state: makeState(), simulation: simulation, tasks: tasks, pause: pause)
        try check.expect(
          run.returnValues.sorted() == Array(1...tasks),
          "\(tasks) concurrent increments returned duplicate or incorrect values.",
          expected: "returns \(list(Array(1...tasks))) in any order",
          actual: "returns \(list(run.returnValues))")
        if let value = run.impossibleValue {
          throw check.violation(
            "A call returned \(value), but the counter didn't reach \(value) during that call.",
            expected: "returns the value it produced", actual: "returns \(value)")
        }
      }
      try check.runSeeds(20, replay: exploreCommand) {
        try await verify($0, 2, pause: IncrementRun.displayPause)
      }
      try check.runEverySchedule { try await verify($0, 2) }
      try check.runSeeds(50) { try await verify($0, 10) }
    }

    Check("2.2.concurrent", "No task waits for another task's pause.") { check in
      try check.runOnce { simulation in
        let run = await IncrementRun(
          state: makeState(), simulation: simulation, tasks: 10, pause: .seconds(1))
        if run.duration > .seconds(1) {
          var violation = check.violation(
            "Ten increments should overlap their 1 s pauses, but they ran one at a time.",
            expected: "takes 1 s",
            actual: "takes \(ResultFormatter.describe(run.duration))")
          // The first events show the tasks queuing up, and a long table would omit them.
          violation.trace = Array(simulation.trace.prefix(20))
          throw violation
        }
      }
      try check.runOnce { simulation in
        let state = makeState()
        let finishedCount = await withDiscardingTaskGroup { group in
          group.addTask {
            _ = await IncrementRun(
              state: state, simulation: simulation, tasks: 3, pause: .seconds(1),
              firstPause: .seconds(3))
          }
          await simulation.sleep(untilSecond: 2)
          return simulation.trace.count { $0.text.hasPrefix("returns") }
        }
        try check.expect(
          "Tasks 2 and 3 should have finished at 1 s, but they waited for task 1, which took 3 s.",
          equal: ComparedValue("tasks finished by 2 s:", expected: 2, actual: finishedCount))
      }
    }

    pausingHistories
  }

  static func list(_ numbers: [Int]) -> String { numbers.map { "\($0)" }.joined(separator: ", ") }
}
