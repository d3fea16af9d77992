internal import Contracts
internal import Grading
internal import Simulator

/// Step 1.6: a value that's set once and awaited by many tasks.
extension TasksChecks {
  @Checks static var continuationChecks: [Check] {
    Checks.defaults(section: "chapter 1, Continuations")

    Check(
      "1.6.set-before", "Once the value is set, value() returns it immediately.",
      call: "value(), called after the value was set,"
    ) { check in
      // These values catch code that uses 0 or -1 to mean "not set."
      for number in [7, 0, -1] {
        try runScenario(seeds: 3) { state, env in
          env.record("setter", "fulfill(with: \(number))")
          _ = await state.fulfill(with: number)
          for ordinal in ["first", "second"] {
            env.record("waiter", "value()")
            let value = await state.value()
            try check.expect(
              value == number && env.now == .zero,
              "The value was already set, but the \(ordinal) call didn't return it immediately.",
              expected: "returns \(number) at 0 s", actual: "returns \(value) at \(format(env.now))"
            )
          }
        }
      }
    }

    Check(
      "1.6.set-after", "A task that's waiting for the value resumes as soon as the value is set.",
      call: "value()"
    ) { check in
      try runScenario(seeds: 3) { state, env in
        let received = startWaiters(1, state: state, env: env)
        // Use an irregular time, so that code that polls every millisecond can't pass by luck.
        try await env.clock.sleep(for: .microseconds(1_234_567))
        let setTime = env.now
        env.record("setter", "fulfill(with: 7)")
        _ = await state.fulfill(with: 7)
        try await env.clock.sleep(for: .seconds(1))
        try check.expect(
          received.values == [7] && received.times == [setTime],
          received.values.isEmpty
            ? "The value was set to 7, but the task waiting for it never resumed."
            : "The waiting task didn't receive the value at the moment it was set.",
          expected: "returns 7 at \(format(setTime))", actual: describeFirst(of: received))
      }
    }

    Check(
      "1.6.no-polling", "A task that's waiting for the value is suspended, and doesn't poll.",
      call: "value()"
    ) { check in
      try runScenario(seeds: 1) { state, env in
        _ = startWaiters(3, state: state, env: env)
        try await env.clock.sleep(for: .seconds(1))
        let count: Int = env.simulation.pollingTaskCount
        _ = await state.fulfill(with: 7)
        try check.expect(
          count == 0, "value() waits by polling, which keeps a core busy.",
          expected: "suspends until it's resumed", actual: "checks for the value in a loop")
      }
    }

    Check(
      "1.6.resumes-all", "Every task that's waiting for the value resumes exactly once.",
      call: "value(), called by three tasks,"
    ) { check in
      try runScenario(seeds: 5) { state, env in
        let received = startWaiters(3, state: state, env: env)
        try await env.clock.sleep(for: .seconds(1))
        env.record("setter", "fulfill(with: 7)")
        _ = await state.fulfill(with: 7)
        try await env.clock.sleep(for: .seconds(1))
        try check.expect(
          "Three tasks were waiting when the value was set to 7, but not all of them received it.",
          equal: ComparedValue("received", expected: [7, 7, 7], actual: received.values))
      }
    }

    Check(
      "1.6.once", "Only the first call sets the value and returns true. Later calls do nothing.",
      call: "fulfill(with:), called repeatedly,"
    ) { check in
      try runScenario(seeds: 3) { state, env in
        _ = startWaiters(1, state: state, env: env)
        try await env.clock.sleep(for: .seconds(1))
        for (number, isFirst) in [(7, true), (7, false), (8, false)] {
          env.record("setter", "fulfill(with: \(number))")
          try check.expectReturned(
            await state.fulfill(with: number), isFirst,
            isFirst
              ? "fulfill(with: \(number)) was the first call, but it returned false."
              : "The value was already set, but fulfill(with: \(number)) returned true.")
        }
        try check.expectReturned(
          await state.value(), 7, "A later call to fulfill(with:) changed the value.")
      }
    }

    Check(
      "1.6.any-order", "In every interleaving, all tasks receive the value that was set first.",
      call: "value(), racing with fulfill(with:),"
    ) { check in
      for (waiters, setters) in [(2, [7]), (1, [7, 8])] {
        try check.runEverySchedule {
          try await checkRace(waiters: waiters, setters: setters, env: TasksEnvironment($0), check)
        }
      }
    }

    Check(
      "1.6.not-cancelled",
      "A canceled task keeps waiting until the value is set, as do the others.",
      call: "value(), when canceled,"
    ) { check in
      try check.runCancelingAtEveryPoint(seeds: 16) { simulation, canceler in
        let env = TasksEnvironment(simulation)
        let state = env.makeState(State.self)
        let setTime = Duration.seconds(simulation.rng.pick(0, 1, 1))
        let received = startWaiters(1, state: state, env: env)
        simulation.spawn {
          try? await env.clock.sleep(for: setTime)
          env.record("setter", "fulfill(with: 7)")
          _ = await state.fulfill(with: 7)
        }
        await canceler.run(as: "waiter 2") {
          env.record("waiter 2", "value()")
          let value = await state.value()
          env.record("waiter 2", "receives \(value)")
          received.add(value)
        }
        try await env.clock.sleep(for: .seconds(2))
        try check.expect(
          "Waiter 2 \(canceler.summary). Both waiters should get the value when it's set.",
          equal: ComparedValue("received", expected: [7, 7], actual: received.values),
          ComparedValue("at", expected: [setTime, setTime], actual: received.times) {
            list($0.map(format))
          })
      }
    }.asEngine()

    futureHistories
  }

  private static var futureHistories: Check {
    histories(
      "1.6", "After any series of calls, every task gets the first value, whatever that value is.",
      section: "chapter 1, Continuations", call: "value() or fulfill(with:)", count: 60, length: 10
    ) { history, property, env in
      let state = env.makeState(State.self)
      let received = SharedVariable<[Int]>([])
      var waiters: [Task<Void, Never>] = []
      var firstValue: Int?
      for var rng in history.events {
        switch rng.int(in: 1...8) {
        case 1...3:
          let count: Int = rng.oneIn(20) ? 130 : rng.pick(1, 1, 2)
          history.record(count == 1 ? "a task calls value()" : "\(count) tasks call value()")
          for _ in 1...count {
            waiters.append(
              Task {
                let value: Int = await state.value()
                received.value.append(value)
              })
          }
        case 4...6:
          let number: Int = rng.pick(0, 0, -1, 7, 8, .min, .max)
          history.record("fulfill(with: \(number))")
          let isFirst: Bool = await state.fulfill(with: number)
          try history.expect(
            property.suspecting(["fulfill"]), "Only the first call to fulfill should return true.",
            equal: ComparedValue("returns", expected: firstValue == nil, actual: isFirst))
          firstValue = firstValue ?? number
        case 7 where !waiters.isEmpty:
          history.record("a task that called value() is canceled")
          rng.pick(from: waiters).cancel()
        default:
          history.record("a day passes")
          try await env.clock.sleep(for: .seconds(86_400))
        }
        await env.simulation.waitUntilIdle()
        try history.expect(
          property, "value() should return as soon as the value is set, and no sooner.",
          equal: ComparedValue(
            "calls that returned:", expected: firstValue == nil ? 0 : waiters.count,
            actual: received.value.count))
        guard let firstValue, let other = received.value.first(where: { $0 != firstValue }) else {
          continue
        }
        try history.expect(
          property, "A task didn't get the value that was set first.",
          equal: ComparedValue("returns", expected: firstValue, actual: other))
      }
      // The runtime prints a warning about every continuation that's never resumed.
      _ = await state.fulfill(with: 7)
    }
  }

  private static func describeFirst(of received: TimedValues<Int>) -> String {
    received.first.map { "returns \($0.value) at \(format($0.time))" } ?? "still waiting"
  }

  /// Starts waiters and setters at the same time, and checks that they all agree on the value.
  private static func checkRace(
    waiters: Int, setters: [Int], env: TasksEnvironment, _ check: CheckContext
  ) async throws {
    let state = env.makeState(State.self)
    let received = startWaiters(waiters, state: state, env: env)
    let winners = TimedValues<Int>(env)
    for number in setters {
      Task {
        let isFirst = await state.fulfill(with: number)
        if isFirst { winners.add(number) }
        env.record("setter \(number)", "fulfill(with: \(number)) returns \(isFirst)")
      }
    }
    try await env.clock.sleep(for: .seconds(1))
    guard let winningValue = winners.values.first, winners.values.count == 1 else {
      throw check.violation(
        "In this interleaving, fulfill(with:) didn't return true exactly once.",
        expected: "1 call returns true", actual: "\(winners.values.count) calls return true")
    }
    let expected = Array(repeating: winningValue, count: waiters)
    try check.expect(
      received.values.count == waiters
        ? "The value \(winningValue) was set first, but not every task received it."
        : "A task called value() while the value was being set, and never resumed.",
      equal: ComparedValue("received", expected: expected, actual: received.values))
  }

  /// Starts tasks that wait for the value, and returns a record of what they receive.
  private static func startWaiters(
    _ count: Int, state: State, env: TasksEnvironment
  ) -> TimedValues<Int> {
    let received = TimedValues<Int>(env)
    for number in 1...count {
      Task {
        env.record("waiter \(number)", "value()")
        let value = await state.value()
        env.record("waiter \(number)", "receives \(value)")
        received.add(value)
      }
    }
    return received
  }
}
