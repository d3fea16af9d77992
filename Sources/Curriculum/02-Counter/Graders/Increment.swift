internal import Contracts
internal import Lab
internal import Platform
internal import Simulator

extension CounterChapter {
  /// Increments once, and records that on the actor, so that the events stand in their real order.
  func tellIncrement(pausing pause: SimulatedWait, to answers: Answers<Int>) async {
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
  let stray: Int?
  let pauses: [Int]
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
    let answers = Answers<Int>()
    await atOnce(tasks) { number in
      { await state.tellIncrement(pausing: pauses[number - 1], to: answers) }
    }
    stray = answers.inOrder.count > tasks ? answers.inOrder[0] : nil
    returned = answers.inOrder.suffix(tasks)
    value = await state.value
    self.duration = simulation.now - start
    self.pauses = pauses.map(\.calls.value)
  }

  /// With such a pause, all tasks are in it at once: so their lines stand side by side in a table.
  static let shownPause = Duration.seconds(1)
}

/// 2.2: the new value is written before another task can read the old one.
extension CounterChecks {
  @Checks static var increment: [Check] {
    Checks.all(calling: "increment(pausing: pause)", section: "chapter 2, No suspension inside")

    Check("2.2.pauses", "Each increment waits out its pause once.") { runs in
      try runs.once { simulation in
        let run = await IncrementRun(of: makeState(), in: simulation, tasks: 1)
        try runs.expect(
          run.pauses == [1],
          run.pauses == [0]
            ? "One increment, and its pause was never called."
            : "One increment, and its pause was called \(run.pauses[0]) times.",
          [Fact("it called", "pause() \(run.pauses[0]) times")], reference: "once")
      }
      try runs.once { simulation in
        let run = await IncrementRun(of: makeState(), in: simulation, tasks: 3, pause: .seconds(1))
        if let task = run.pauses.firstIndex(where: { $0 != 1 }) {
          throw runs.broken(
            "Three increments at once, and the pause of task \(task + 1) was called "
              + "\(run.pauses[task]) times.",
            [Fact("calls of each", list(run.pauses))], reference: "1, 1, 1")
        }
        if run.duration < .seconds(1) {
          throw runs.broken(
            "The pause lasts 1 s, and the increment did not wait until it was over.",
            [Fact("it took", Messages.describe(run.duration))], reference: "1 s")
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
      try runs.seeds(20, replay: exploreCommand) {
        try await judge($0, 2, pause: IncrementRun.shownPause)
      }
      for tasks in 2...3 { try runs.everySchedule { try await judge($0, tasks) } }
      try runs.seeds(100) { try await judge($0, 10) }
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
        if let stray = run.stray {
          throw runs.broken(
            "A call returned \(stray), and the counter did not come to \(stray) during this call.",
            [Fact("it returned", list(run.returned))], reference: "the value that it made")
        }
      }
      try runs.seeds(20, replay: exploreCommand) {
        try await judge($0, 2, pause: IncrementRun.shownPause)
      }
      try runs.everySchedule { try await judge($0, 2) }
      try runs.seeds(50) { try await judge($0, 10) }
    }

    Check("2.2.together", "No task waits for another task's pause.") { runs in
      try runs.once { simulation in
        let run = await IncrementRun(
          of: makeState(), in: simulation, tasks: 10, pause: .seconds(1))
        if run.duration > .seconds(1) {
          throw runs.broken(
            "Ten increments that each pause for 1 s were done one after the other.",
            [Fact("it took", Messages.describe(run.duration))], reference: "1 s")
        }
      }
      try runs.once { simulation in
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
