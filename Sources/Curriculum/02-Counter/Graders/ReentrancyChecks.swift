internal import Contracts
internal import Grading
internal import Platform
internal import Simulator

extension CounterChapter {
  /// Asks and increments once, recorded on the actor.
  func recordIncrement(
    upTo limit: Int, asking permission: SimulatedWait, into answers: TaskResults<Bool>
  ) async {
    permission.record("calls increment")
    let counted = await increment(upTo: limit, asking: permission)
    permission.record("returns \(counted), value is \(value)")
    answers[permission.task] = counted
  }
}

/// Several tasks that ask and increment one counter up to a limit, and what came of it.
struct LimitedRun: Sendable {
  let limit: Int
  let answers: [Bool]
  let returned: [Bool]
  let askCounts: [Int]
  let value: Int
  let duration: Duration

  init<State: CounterChapter>(
    of state: State, in simulation: Simulation, limit: Int, answers: [Bool],
    asking duration: Duration = .zero, first: Duration? = nil
  ) async {
    let permissions = answers.enumerated().map {
      SimulatedWait(
        simulation: simulation, task: $0 + 1, duration: $0 == 0 ? first ?? duration : duration,
        answer: $1)
    }
    let start = simulation.now
    let results = TaskResults<Bool>()
    await runConcurrently(answers.count) { number in
      { await state.recordIncrement(upTo: limit, asking: permissions[number - 1], into: results) }
    }
    returned = results.inOrder
    value = await state.value
    self.duration = simulation.now - start
    self.limit = limit
    self.answers = answers
    askCounts = permissions.map(\.callCount.value)
  }

  /// How many of the tasks were allowed to count.
  var permittedCount: Int { answers.count { $0 } }
  var successCount: Int { returned.count { $0 } }
}

/// 2.3: the counter may have changed while the task waited for the answer, so the limit is checked
/// after it.
extension CounterChecks {
  @Checks static var reentrancyChecks: [Check] {
    Checks.defaults(
      calling: "increment(upTo: limit, asking: permission)", section: "chapter 2, Reentrancy")

    Check("2.3.asks", "Each increment asks once before it counts.") { runs in
      try runs.runOnce { simulation in
        let run = await LimitedRun(of: makeState(), in: simulation, limit: 3, answers: [true])
        try runs.expect(
          run.askCounts == [1],
          run.askCounts == [0]
            ? "There was room for one more, and it did not ask for permission."
            : "One increment asked \(run.askCounts[0]) times.",
          [Fact("it asked", "\(run.askCounts[0]) times")], reference: "once")
        if run.returned != [true] || run.value != 1 {
          throw runs.violation(
            "There was room, the answer was yes, and the increment did not count.",
            [Fact("it said", "\(run.returned[0]), value \(run.value)")], reference: "true, value 1")
        }
      }
      try forEachLimitedRun(runs) { run in
        if let task = run.askCounts.firstIndex(where: { $0 > 1 }) {
          throw runs.violation(
            "\(run.answers.count) tasks incremented at once, and task \(task + 1) asked "
              + "\(run.askCounts[task]) times.",
            [Fact("each asked", list(run.askCounts))], reference: "once at the most")
        }
      }
    }

    Check("2.3.refused", "Without permission nothing is counted.") { runs in
      for before in [0, 1] {
        try runs.runOnce { simulation in
          let state = makeState()
          for _ in 0..<before {
            _ = await LimitedRun(of: state, in: simulation, limit: 3, answers: [true])
          }
          let run = await LimitedRun(of: state, in: simulation, limit: 3, answers: [false])
          if run.value != before || run.returned != [false] {
            throw runs.violation(
              "The answer was no, and the increment counted all the same.",
              [Fact("it said", "\(run.returned[0]), value \(run.value)")],
              reference: "false, value \(before)")
          }
        }
      }
    }

    Check("2.3.limit", "The limit holds when the counter rises, not when the question was asked.") {
      runs in
      @Sendable func judge(_ run: LimitedRun) throws {
        if run.value > run.limit {
          throw runs.violation(
            "\(run.answers.count) tasks asked, and the counter rose past its limit, "
              + "\(run.limit).",
            [Fact("value", "\(run.value)")], reference: "\(run.limit) at the most")
        }
      }
      try forEachLimitedRun(runs, judge)
      try runs.runEverySchedule { simulation in
        try judge(
          await LimitedRun(
            of: makeState(), in: simulation, limit: 2, answers: [true, true, true]))
      }
      try runs.runOnce { simulation in
        let state = makeState()
        for (limit, value) in [(2, 1), (2, 2), (1, 2), (3, 3)] {
          let run = await LimitedRun(of: state, in: simulation, limit: limit, answers: [true])
          try runs.expect(
            run.value == value,
            "Four calls had the limits 2, 2, 1 and 3, one after another. Each has its own.",
            [Fact("value after limit \(limit)", "\(run.value)")], reference: "\(value)")
        }
      }
    }

    Check("2.3.counts", "It says true exactly when it has counted.") { runs in
      try forEachLimitedRun(runs) { run in
        try runs.expect(
          run.value == run.successCount,
          "\(run.successCount) of \(run.answers.count) increments said true, "
            + "and the value is \(run.value).",
          [Fact("it said", run.returned.map { "\($0)" }.joined(separator: ", "))],
          reference: "as often true as it counted")
      }
    }

    Check("2.3.room", "A task that has permission counts as long as there is room.") { runs in
      try forEachLimitedRun(runs) { run in
        let due = min(run.limit, run.permittedCount)
        if run.value < due {
          throw runs.violation(
            "\(run.permittedCount) of \(run.answers.count) tasks may count, there is room for"
              + " \(run.limit), and yet a task was turned away.",
            [Fact("value", "\(run.value)")], reference: "\(due)")
        }
      }
    }

    Check("2.3.together", "No task waits for another task's answer.") { runs in
      try runs.runOnce { simulation in
        let run = await LimitedRun(
          of: makeState(), in: simulation, limit: 10, answers: Array(repeating: true, count: 10),
          asking: .seconds(1))
        if run.duration > .seconds(1) {
          throw runs.violation(
            "Ten tasks asked, each answer took 1 s, and they asked one after the other.",
            [Fact("it took", ResultFormatter.describe(run.duration))], reference: "1 s")
        }
      }
      try runs.runOnce { simulation in
        let state = makeState()
        let early = await withDiscardingTaskGroup { group in
          group.addTask {
            _ = await LimitedRun(
              of: state, in: simulation, limit: 3, answers: [true, true, true],
              asking: .seconds(1), first: .seconds(3))
          }
          await simulation.sleep(untilSecond: 2)
          return await state.value
        }
        try runs.expect(
          early == 2,
          "Task 1 has its answer after 3 s, tasks 2 and 3 after 1 s. They waited for task 1.",
          [Fact("value after 2 s", "\(early)")], reference: "2")
      }
    }

    // Kills: a count of its own calls, instead of `value`.
    Check("2.3.one-counter", "Both functions raise the same counter, `value`.") { runs in
      try runs.runOnce { simulation in
        let state = makeState()
        var said: [String] = []
        for limit in [nil, 2, nil, 3] {
          if let limit {
            let run = await LimitedRun(of: state, in: simulation, limit: limit, answers: [true])
            said.append("\(run.returned[0])")
          } else {
            let pause = SimulatedWait(simulation: simulation, task: 1)
            said.append("\(await state.increment(pausing: pause))")
          }
        }
        let value = await state.value
        try runs.expect(
          said == ["1", "true", "3", "false"] && value == 3,
          "The increments of steps 2.2 and 2.3 were called in turn. The last one had the limit 3.",
          [Fact("it said", said.joined(separator: ", ")), Fact("value", "\(value)")],
          reference: "1, true, 3, false, and value 3")
      }
    }
  }

  /// Runs `judge` for each number of tasks, limit and set of answers worth telling apart.
  private static func forEachLimitedRun(
    _ runs: CheckContext, _ judge: @escaping @Sendable (LimitedRun) throws -> Void
  ) throws {
    let cases: [(limit: Int, answers: [Bool])] = [
      (1, [true, true]), (2, [true, true]), (1, [false, true]), (0, [true, true]),
    ]
    for (limit, answers) in cases {
      try runs.runEverySchedule { simulation in
        try judge(
          await LimitedRun(of: makeState(), in: simulation, limit: limit, answers: answers))
      }
    }
    try runs.runSeeds(50) { simulation in
      let answers = (1...10).map { $0 % 3 != 0 }
      try judge(await LimitedRun(of: makeState(), in: simulation, limit: 4, answers: answers))
    }
  }
}
