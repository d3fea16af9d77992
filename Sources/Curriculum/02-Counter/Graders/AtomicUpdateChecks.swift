internal import Contracts
internal import Grading
internal import Platform
internal import Simulator

extension CounterChapter {
  /// Increments once, and records that on the actor, so that the events stand in their real order.
  func recordIncrement(pausing pause: SimulatedWait, into answers: TaskResults<Int>) async {
    let before = value
    pause.record("calls increment, value is \(before)")
    let result = await increment(pausing: pause)
    pause.record("returns \(result), value is \(value)")
    answers[pause.task] = result
    // What it made itself came up while it ran.
    if !(before + 1...max(before + 1, value)).contains(result) { answers[-pause.task] = result }
  }
}

/// Several tasks that increment one counter, and what came of it.
struct IncrementRun: Sendable {
  let value: Int
  let returned: [Int]
  /// A value that a call returned, and that the counter did not reach during the call.
  let foreignValue: Int?
  let pauseCounts: [Int]
  let duration: Duration

  init<State: CounterChapter>(
    of state: State, in simulation: Simulation, tasks: Int, pause duration: Duration = .zero,
    first: Duration? = nil
  ) async {
    let pauses = (1...tasks).map {
      SimulatedWait(
        simulation: simulation, task: $0, duration: $0 == 1 ? first ?? duration : duration)
    }
    let start = simulation.now
    let answers = TaskResults<Int>()
    await runConcurrently(tasks) { number in
      { await state.recordIncrement(pausing: pauses[number - 1], into: answers) }
    }
    foreignValue = answers.inOrder.count > tasks ? answers.inOrder[0] : nil
    returned = answers.inOrder.suffix(tasks)
    value = await state.value
    self.duration = simulation.now - start
    self.pauseCounts = pauses.map(\.callCount.value)
  }

  /// With such a pause, all tasks are in it at once: so their lines stand side by side in a table.
  static let displayPause = Duration.seconds(1)
}

/// 2.2: the new value is written before another task can read the old one.
extension CounterChecks {
  @Checks static var atomicUpdateChecks: [Check] {
    Checks.defaults(
      calling: "increment(pausing: pause)", section: "chapter 2, No suspension inside")

    Check("2.2.pauses", "Each increment waits out its pause once.") { runs in
      try runs.runOnce { simulation in
        let run = await IncrementRun(of: makeState(), in: simulation, tasks: 1)
        try runs.expect(
          run.pauseCounts == [1],
          run.pauseCounts == [0]
            ? "One increment, and its pause was never called."
            : "One increment, and its pause was called \(run.pauseCounts[0]) times.",
          [Fact("it called", "pause() \(run.pauseCounts[0]) times")], reference: "once")
      }
      try runs.runOnce { simulation in
        let run = await IncrementRun(of: makeState(), in: simulation, tasks: 3, pause: .seconds(1))
        if let task = run.pauseCounts.firstIndex(where: { $0 != 1 }) {
          throw runs.violation(
            "Three increments at once, and the pause of task \(task + 1) was called "
              + "\(run.pauseCounts[task]) times.",
            [Fact("calls of each", list(run.pauseCounts))], reference: "1, 1, 1")
        }
        if run.duration < .seconds(1) {
          throw runs.violation(
            "The pause lasts 1 s, and the increment did not wait until it was over.",
            [Fact("it took", ResultFormatter.describe(run.duration))], reference: "1 s")
        }
      }
    }

    Check("2.2.nothing-lost", "Every increment counts, in whatever order the tasks take turns.") {
      runs in
      @Sendable func judge(
        _ simulation: Simulation, _ tasks: Int, pause: Duration = .zero
      ) async throws {
        let run = await IncrementRun(of: makeState(), in: simulation, tasks: tasks, pause: pause)
        try runs.expect(
          run.value == tasks,
          "\(tasks) tasks incremented the counter once each, and it stands at \(run.value).",
          [Fact("it returned", list(run.returned)), Fact("value", "\(run.value)")],
          reference: "\(tasks)")
      }
      try runs.runSeeds(20, replay: exploreCommand) {
        try await judge($0, 2, pause: IncrementRun.displayPause)
      }
      for tasks in 2...3 { try runs.runEverySchedule { try await judge($0, tasks) } }
      try runs.runSeeds(100) { try await judge($0, 10) }
    }

    Check("2.2.own-value", "Each increment returns the value that it made itself.") { runs in
      @Sendable func judge(
        _ simulation: Simulation, _ tasks: Int, pause: Duration = .zero
      ) async throws {
        let run = await IncrementRun(of: makeState(), in: simulation, tasks: tasks, pause: pause)
        try runs.expect(
          run.returned.sorted() == Array(1...tasks),
          "\(tasks) calls made the values 1 to \(tasks), and did not each return its own.",
          [Fact("it returned", list(run.returned))],
          reference: "\(list(Array(1...tasks))), each to one task")
        if let stray = run.foreignValue {
          throw runs.violation(
            "A call returned \(stray), and the counter did not come to \(stray) during this call.",
            [Fact("it returned", list(run.returned))], reference: "the value that it made")
        }
      }
      try runs.runSeeds(20, replay: exploreCommand) {
        try await judge($0, 2, pause: IncrementRun.displayPause)
      }
      try runs.runEverySchedule { try await judge($0, 2) }
      try runs.runSeeds(50) { try await judge($0, 10) }
    }

    Check("2.2.together", "No task waits for another task's pause.") { runs in
      try runs.runOnce { simulation in
        let run = await IncrementRun(
          of: makeState(), in: simulation, tasks: 10, pause: .seconds(1))
        if run.duration > .seconds(1) {
          throw runs.violation(
            "Ten increments that each pause for 1 s were done one after the other.",
            [Fact("it took", ResultFormatter.describe(run.duration))], reference: "1 s")
        }
      }
      try runs.runOnce { simulation in
        let state = makeState()
        let early = await withDiscardingTaskGroup { group in
          group.addTask {
            _ = await IncrementRun(
              of: state, in: simulation, tasks: 3, pause: .seconds(1), first: .seconds(3))
          }
          await simulation.sleep(untilSecond: 2)
          return simulation.trace.count { $0.text.hasPrefix("returns") }
        }
        try runs.expect(
          early == 2,
          "Task 1 pauses for 3 s, tasks 2 and 3 for 1 s, and these two waited for task 1.",
          [Fact("back after 2 s", "\(early) tasks")], reference: "2 tasks")
      }
    }
  }

  static func list(_ numbers: [Int]) -> String {
    numbers.map(\.description).joined(separator: ", ")
  }
}
