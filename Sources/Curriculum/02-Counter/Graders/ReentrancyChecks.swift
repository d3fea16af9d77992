internal import Contracts
internal import Grading
internal import Simulator

extension CounterContract {
  /// Calls `increment(upTo:asking:)` once, recording the events on the actor.
  func recordIncrement(
    upTo limit: Int, asking permission: SimulatedWait, into results: TaskResults<Bool>
  ) async {
    permission.record("calls increment")
    let didIncrement = await increment(upTo: limit, asking: permission)
    permission.record("returns \(didIncrement), value is \(value)")
    results[permission.task] = didIncrement
  }
}

/// The outcome of several tasks concurrently incrementing one counter up to a limit.
struct BoundedIncrementRun: Sendable {
  let limit: Int
  let answers: [Bool]
  let returnValues: [Bool]
  let requestCounts: [Int]
  let value: Int
  let duration: Duration

  init<State: CounterContract>(
    state: State, simulation: Simulation, limit: Int, answers: [Bool],
    delay duration: Duration = .zero, firstDelay: Duration? = nil
  ) async {
    let permissions = answers.enumerated().map {
      SimulatedWait(
        simulation: simulation, task: $0 + 1, duration: $0 == 0 ? firstDelay ?? duration : duration,
        answer: $1)
    }
    let start = simulation.now
    let results = TaskResults<Bool>()
    await runConcurrently(answers.count) { number in
      { await state.recordIncrement(upTo: limit, asking: permissions[number - 1], into: results) }
    }
    returnValues = results.inOrder
    value = await state.value
    self.duration = simulation.now - start
    self.limit = limit
    self.answers = answers
    requestCounts = permissions.map(\.callCount.value)
  }

  var successCount: Int { returnValues.count { $0 } }
}

/// Step 2.3: checking the limit after an `await`, because the counter can change in the meantime.
extension CounterChecks {
  @Checks static var reentrancyChecks: [Check] {
    Checks.defaults(
      call: "increment(upTo: limit, asking: permission)", section: "chapter 2, Reentrancy")

    Check("2.3.asks", "Each call asks for permission exactly once before incrementing.") { check in
      try check.runOnce { simulation in
        let run = await BoundedIncrementRun(
          state: makeState(), simulation: simulation, limit: 3, answers: [true])
        try check.expect(
          run.requestCounts == [1], "A single increment didn't ask for permission exactly once.",
          expected: "1 request", actual: "\(run.requestCounts[0]) requests")
        try check.expect(
          "The counter was below its limit and permission was granted, but the increment failed.",
          equal: ComparedValue("returns", expected: true, actual: run.returnValues[0]),
          ComparedValue("value", expected: 1, actual: run.value))
      }
      try forEachBoundedRun(check) { run in
        if let task = run.requestCounts.firstIndex(where: { $0 > 1 }) {
          throw check.violation(
            "Task \(task + 1) of \(run.answers.count) asked for permission more than once.",
            expected: "at most 1 request", actual: "\(run.requestCounts[task]) requests")
        }
      }
    }

    Check("2.3.denied", "The counter doesn't change if permission is denied.") { check in
      for initialValue in [0, 1] {
        try check.runOnce { simulation in
          let state = makeState()
          for _ in 0..<initialValue {
            _ = await BoundedIncrementRun(
              state: state, simulation: simulation, limit: 3, answers: [true])
          }
          let run = await BoundedIncrementRun(
            state: state, simulation: simulation, limit: 3, answers: [false])
          try check.expect(
            "Permission was denied, but the increment went ahead anyway.",
            equal: ComparedValue("returns", expected: false, actual: run.returnValues[0]),
            ComparedValue("value", expected: initialValue, actual: run.value))
        }
      }
    }

    Check(
      "2.3.limit",
      "A call increments only if the value is still below its limit. Any await can change it."
    ) { check in
      @Sendable func verify(_ run: BoundedIncrementRun) throws {
        try check.expect(
          run.value <= run.limit,
          "\(run.answers.count) concurrent tasks exceeded the limit of \(run.limit).",
          expected: "value at most \(run.limit)", actual: "value \(run.value)")
      }
      try forEachBoundedRun(check, verify)
      try check.runEverySchedule { simulation in
        try verify(
          await BoundedIncrementRun(
            state: makeState(), simulation: simulation, limit: 2, answers: [true, true, true]))
      }
      try check.runOnce { simulation in
        let state = makeState()
        for (limit, value) in [(2, 1), (2, 2), (1, 2), (3, 3)] {
          let run = await BoundedIncrementRun(
            state: state, simulation: simulation, limit: limit, answers: [true])
          try check.expect(
            "Four calls in a row had limits of 2, 2, 1, and 3. One ignored its limit of \(limit).",
            equal: ComparedValue("value", expected: value, actual: run.value))
        }
      }
    }

    Check("2.3.counts", "A call returns true if and only if it incremented the counter.") { check in
      try forEachBoundedRun(check) { run in
        try check.expect(
          "The counter's final value doesn't match the number of calls that returned true.",
          [Fact("returned", run.returnValues.map { "\($0)" }.joined(separator: ", "))],
          equal: ComparedValue("value", expected: run.successCount, actual: run.value))
      }
    }

    Check(
      "2.3.below-limit", "If the counter is below the limit, a task with permission increments it."
    ) {
      check in
      try forEachBoundedRun(check) { run in
        let expected = min(run.limit, run.answers.count { $0 })
        try check.expect(
          run.value >= expected,
          "The counter was below \(run.limit), but a task with permission didn't increment it.",
          expected: "value \(expected)", actual: "value \(run.value)")
      }
    }

    Check("2.3.concurrent", "No task waits for another task's permission.") { check in
      try check.runOnce { simulation in
        let run = await BoundedIncrementRun(
          state: makeState(), simulation: simulation, limit: 10,
          answers: Array(repeating: true, count: 10), delay: .seconds(1))
        try check.expect(
          run.duration <= .seconds(1),
          "Ten concurrent tasks asked for permission one at a time, taking 1 s each.",
          expected: "takes 1 s", actual: "takes \(ResultFormatter.describe(run.duration))")
      }
      try check.runOnce { simulation in
        let state = makeState()
        let earlyValue = await withDiscardingTaskGroup { group in
          group.addTask {
            _ = await BoundedIncrementRun(
              state: state, simulation: simulation, limit: 3, answers: [true, true, true],
              delay: .seconds(1), firstDelay: .seconds(3))
          }
          await simulation.sleep(untilSecond: 2)
          return await state.value
        }
        try check.expect(
          "Tasks 2 and 3 should have finished at 1 s, but they waited for task 1, which took 3 s.",
          equal: ComparedValue("value at 2 s:", expected: 2, actual: earlyValue))
      }
    }

    // This check catches code that counts its own calls instead of using `value`.
    Check("2.3.one-counter", "Both increment methods update the same counter, `value`.") { check in
      try check.runOnce { simulation in
        let state = makeState()
        var results: [String] = []
        for limit in [nil, 2, nil, 3] {
          if let limit {
            let run = await BoundedIncrementRun(
              state: state, simulation: simulation, limit: limit, answers: [true])
            results.append("\(run.returnValues[0])")
          } else {
            let pause = SimulatedWait(simulation: simulation, task: 1)
            results.append("\(await state.increment(pausing: pause))")
          }
        }
        let value = await state.value
        try check.expect(
          "Alternating calls to the two increment methods didn't share one counter.",
          [Fact("calls", "increment(pausing:) and increment(upTo:) in turn, with limits 2 and 3")],
          equal: ComparedValue("returns", expected: ["1", "true", "3", "false"], actual: results) {
            $0.joined(separator: ", ")
          }, ComparedValue("value", expected: 3, actual: value))
      }
    }

    askingHistories
  }

  private static func forEachBoundedRun(
    _ check: CheckContext, _ verify: @escaping @Sendable (BoundedIncrementRun) throws -> Void
  ) throws {
    let cases: [(limit: Int, answers: [Bool])] = [
      (1, [true, true]), (2, [true, true]), (1, [false, true]), (0, [true, true]),
    ]
    for (limit, answers) in cases {
      try check.runEverySchedule { simulation in
        try verify(
          await BoundedIncrementRun(
            state: makeState(), simulation: simulation, limit: limit, answers: answers))
      }
    }
    try check.runSeeds(50) { simulation in
      let answers = (1...10).map { $0 % 3 != 0 }
      try verify(
        await BoundedIncrementRun(
          state: makeState(), simulation: simulation, limit: 4, answers: answers))
    }
  }
}
