internal import Contracts
internal import Grading

/// Step 1.6: a value that's set once and awaited by many tasks.
extension TasksChecks {
  @Checks static var continuationChecks: [Check] {
    Checks.defaults(section: "chapter 1, Continuations")

    Check(
      "1.6.set-before", "Once the value is set, value() returns it immediately.",
      calling: "value(), called after the value was set,"
    ) { check in
      // Catches code that uses 0 or -1 to mean "not set."
      for number in [7, 0, -1] {
        try runScenario(seeds: 3) { state, env in
          env.record("setter", "fulfill(with: \(number))")
          _ = await state.fulfill(with: number)
          for ordinal in ["first", "second"] {
            env.record("waiter", "value()")
            let value = await state.value()
            try check.expect(
              value == number && env.now == .zero,
              "The value was already \(number), but the \(ordinal) call to value() didn't return "
                + "it immediately.",
              expected: "returns \(number) at 0 s",
              actual: "returns \(value) at \(format(env.now))")
          }
        }
      }
    }

    Check(
      "1.6.set-after", "A task that's waiting for the value resumes as soon as the value is set.",
      calling: "value()"
    ) { check in
      try runScenario(seeds: 3) { state, env in
        let resumed = startWaiters(1, on: state, in: env)
        // An irregular time, so that polling every millisecond can't hit it by luck.
        try await env.clock.sleep(for: .microseconds(1_234_567))
        let setTime = env.now
        env.record("setter", "fulfill(with: 7)")
        _ = await state.fulfill(with: 7)
        try await env.clock.sleep(for: .seconds(1))
        guard let first = resumed.first else {
          throw check.violation(
            "The value was set to 7, but the task waiting for it never resumed.",
            expected: "returns 7 at \(format(setTime))", actual: "still waiting")
        }
        try check.expect(
          first.value == 7 && first.time == setTime,
          "The waiting task didn't receive the value at the moment it was set.",
          expected: "returns 7 at \(format(setTime))",
          actual: "returns \(first.value) at \(format(first.time))")
      }
    }

    Check(
      "1.6.all", "Every task that's waiting for the value resumes exactly once.",
      calling: "value(), called by three tasks,"
    ) { check in
      try runScenario(seeds: 5) { state, env in
        let resumed = startWaiters(3, on: state, in: env)
        try await env.clock.sleep(for: .seconds(1))
        env.record("setter", "fulfill(with: 7)")
        _ = await state.fulfill(with: 7)
        try await env.clock.sleep(for: .seconds(1))
        try check.expect(
          "Three tasks were waiting when the value was set to 7, but not all of them received it.",
          equal: ComparedValue("received", expected: [7, 7, 7], actual: resumed.values))
      }
    }

    Check(
      "1.6.once",
      "Only the first call sets the value and returns true. Later calls have no effect.",
      calling: "fulfill(with:), called repeatedly,"
    ) { check in
      try runScenario(seeds: 3) { state, env in
        _ = startWaiters(1, on: state, in: env)
        try await env.clock.sleep(for: .seconds(1))
        for (number, isFirst) in [(7, true), (7, false), (8, false)] {
          env.record("setter", "fulfill(with: \(number))")
          let result = await state.fulfill(with: number)
          try check.expectReturned(
            result, isFirst,
            isFirst
              ? "fulfill(with: \(number)) was the first call, but it returned false."
              : "The value was already set, but fulfill(with: \(number)) returned true.")
        }
        let value = await state.value()
        try check.expect(
          "The value was set to 7, but a later call changed it.",
          equal: ComparedValue("value", expected: 7, actual: value))
      }
    }

    Check(
      "1.6.not-cancelled", "A cancelled task keeps waiting until the value is set.",
      calling: "value(), cancelled at 1 s,"
    ) { check in
      // The task is cancelled either while it's waiting or before it calls value().
      for callTime in [Duration.zero, .milliseconds(1500)] {
        try runScenario(seeds: 3) { state, env in
          let resumed = TimedValues<Int>(env)
          let waiter = Task {
            await env.sleepIgnoringCancellation(callTime)
            env.record("waiter", "value()")
            resumed.add(await state.value())
          }
          try await env.clock.sleep(for: .seconds(1))
          env.record("waiter", "is cancelled")
          waiter.cancel()
          try await env.clock.sleep(for: .seconds(1))
          env.record("setter", "fulfill(with: 7)")
          _ = await state.fulfill(with: 7)
          try await env.clock.sleep(for: .seconds(1))
          guard resumed.values == [7], resumed.times == [.seconds(2)] else {
            throw check.violation(
              "A task that called value() at \(format(callTime)) and was cancelled at 1 s didn't "
                + "receive the value when it was set.",
              expected: "returns 7 at 2 s",
              actual: resumed.first.map { "returns \($0.value) at \(format($0.time))" }
                ?? "still waiting")
          }
        }
      }
    }

    Check(
      "1.6.any-order",
      "In every interleaving, all tasks receive the value that was set first.",
      calling: "value(), racing with fulfill(with:),"
    ) { check in
      for (waiters, setters) in [(2, [7]), (1, [7, 8])] {
        try check.runEverySchedule {
          try await checkRace(waiters: waiters, setters: setters, in: TasksEnvironment($0), check)
        }
      }
    }
  }

  /// Starts waiters and setters at the same time, and checks that they all agree on the value.
  private static func checkRace(
    waiters: Int, setters: [Int], in env: TasksEnvironment, _ check: CheckContext
  ) async throws {
    let state = env.makeState(State.self)
    let resumed = startWaiters(waiters, on: state, in: env)
    let winners = TimedValues<Int>(env)
    for number in setters {
      Task {
        let isFirst = await state.fulfill(with: number)
        if isFirst { winners.add(number) }
        env.record("setter \(number)", isFirst ? "was first" : "was too late")
      }
    }
    try await env.clock.sleep(for: .seconds(1))
    guard let first = winners.values.first, winners.values.count == 1 else {
      throw check.violation(
        "fulfill(with:) must return true exactly once, but it didn't in this interleaving.",
        expected: "1 of \(setters.count) calls returns true",
        actual: "\(winners.values.count) of \(setters.count) calls return true")
    }
    let received = ComparedValue(
      "received", expected: Array(repeating: first, count: waiters), actual: resumed.values)
    try check.expect(
      resumed.values.count == waiters
        ? "The value \(first) was set first, but not every task received it."
        : "A task called value() while the value was being set, and never resumed.",
      equal: received)
  }

  /// Starts tasks that wait for the value, and returns a record of what they receive.
  private static func startWaiters(
    _ count: Int, on state: State, in env: TasksEnvironment
  ) -> TimedValues<Int> {
    let resumed = TimedValues<Int>(env)
    for number in 1...count {
      Task {
        env.record("waiter \(number)", "value()")
        let value = await state.value()
        env.record("waiter \(number)", "receives \(value)")
        resumed.add(value)
      }
    }
    return resumed
  }
}
