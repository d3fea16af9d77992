internal import Contracts
internal import Grading
internal import Simulator

/// 1.6: a value that is set once, and that many tasks wait for.
extension TasksChecks {
  @Checks static var continuationChecks: [Check] {
    Checks.defaults(section: "chapter 1, a value handed over")

    Check(
      "1.6.set-before", "A task that asks for the value after it was set gets it at once.",
      calling: "value(), after the value was set,"
    ) { runs in
      // 0 is a value, as good as any other, and so is -1.
      for number in [7, 0, -1] {
        try runScenario(seeds: 3) { state, world in
          world.record("setter", "fulfill(with: \(number))")
          _ = await state.fulfill(with: number)
          for asking in ["asked for", "asked for a second time"] {
            world.record("waiter", "value()")
            let value = await state.value()
            try runs.expect(
              value == number && world.now == .zero,
              "The value was set to \(number), and after that \(asking).",
              [Fact("it returned", "\(value) at \(format(world.now))")],
              reference: "\(number) at 0 s")
          }
        }
      }
    }

    Check(
      "1.6.set-after", "A task that waits for the value is woken at the moment when it is set.",
      calling: "value()"
    ) { runs in
      try runScenario(seeds: 3) { state, world in
        let woken = startWaiters(1, on: state, in: world)
        // Not a round number: polling every millisecond must not hit it by chance.
        try await world.clock.sleep(for: .microseconds(1_234_567))
        let set = world.now
        world.record("setter", "fulfill(with: 7)")
        _ = await state.fulfill(with: 7)
        try await world.clock.sleep(for: .seconds(1))
        guard let first = woken.first else {
          throw runs.violation(
            "A task waited for the value. It was set to 7 and the task was not woken.")
        }
        try runs.expect(
          first.value == 7 && first.time == set,
          "The value was set to 7 at \(format(set)), and a task that waited did not get it then.",
          [Fact("it got", "\(first.value) at \(format(first.time))")],
          reference: "7 at \(format(set))")
      }
    }

    Check(
      "1.6.all", "All tasks that wait for the value are woken, each once.",
      calling: "value(), by three tasks,"
    ) { runs in
      try runScenario(seeds: 5) { state, world in
        let woken = startWaiters(3, on: state, in: world)
        try await world.clock.sleep(for: .seconds(1))
        world.record("setter", "fulfill(with: 7)")
        _ = await state.fulfill(with: 7)
        try await world.clock.sleep(for: .seconds(1))
        try runs.expectEqual(
          "they got", woken.values, to: [7, 7, 7],
          "Three tasks waited for the value. It was set to 7, and not each of them got it.")
      }
    }

    Check(
      "1.6.once", "Only the first call sets the value and returns true. Later ones change nothing.",
      calling: "fulfill(with: 7), and again,"
    ) { runs in
      try runScenario(seeds: 3) { state, world in
        _ = startWaiters(1, on: state, in: world)
        try await world.clock.sleep(for: .seconds(1))
        for (number, isFirst) in [(7, true), (7, false), (8, false)] {
          world.record("setter", "fulfill(with: \(number))")
          let said = await state.fulfill(with: number)
          try runs.expectEqual(
            "it returned", said, to: isFirst,
            isFirst
              ? "fulfill(with: \(number)) was the first call, and it returned false."
              : "The value was already set, and fulfill(with: \(number)) returned true.")
        }
        let value = await state.value()
        try runs.expectEqual(
          "it is", value, to: 7, "The value was set to 7, and a later call changed it.")
      }
    }

    Check(
      "1.6.not-cancelled", "Waiting for the value cannot be cancelled: it goes on until it is set.",
      calling: "value(), cancelled at 1 s,"
    ) { runs in
      // Cancelled while it waits, and asking when it has been cancelled already.
      for asked in [Duration.zero, .milliseconds(1500)] {
        try runScenario(seeds: 3) { state, world in
          let woken = TimedValues<Int>(world)
          let waiter = Task {
            await world.sleepIgnoringCancellation(asked)
            world.record("waiter", "value()")
            woken.add(await state.value())
          }
          try await world.clock.sleep(for: .seconds(1))
          world.record("waiter", "is cancelled")
          waiter.cancel()
          try await world.clock.sleep(for: .seconds(1))
          world.record("setter", "fulfill(with: 7)")
          _ = await state.fulfill(with: 7)
          try await world.clock.sleep(for: .seconds(1))
          guard woken.values == [7], woken.times == [.seconds(2)] else {
            let told = woken.first.map { "\($0.value) at \(format($0.time))" } ?? "nothing"
            throw runs.violation(
              "A task was cancelled at 1 s and asked for the value at \(format(asked)). "
                + "The value was set to 7 at 2 s, and the task did not get it then.",
              [Fact("it got", told)], reference: "7 at 2 s")
          }
        }
      }
    }

    Check(
      "1.6.any-order",
      "In whatever order tasks come, all of them get the value that was set first.",
      calling: "value() and fulfill(with:), at one time,"
    ) { runs in
      for (waiters, setters) in [(2, [7]), (1, [7, 8])] {
        try runs.runEverySchedule {
          try await checkRace(waiters: waiters, setters: setters, in: TasksEnvironment($0), runs)
        }
      }
    }
  }

  /// Waiters and setters set off together; afterwards all must agree.
  private static func checkRace(
    waiters: Int, setters: [Int], in world: TasksEnvironment, _ runs: CheckContext
  ) async throws {
    let state = world.makeState(State.self)
    let woken = startWaiters(waiters, on: state, in: world)
    let firsts = TimedValues<Int>(world)
    for number in setters {
      Task {
        let isFirst = await state.fulfill(with: number)
        if isFirst { firsts.add(number) }
        world.record("setter \(number)", isFirst ? "was first" : "came late")
      }
    }
    try await world.clock.sleep(for: .seconds(1))
    guard let first = firsts.values.first, firsts.values.count == 1 else {
      throw runs.violation(
        "\(firsts.values.count) of \(setters.count) calls of fulfill returned true, and one should."
      )
    }
    let facts = [Fact("they got", "\(woken.values)")]
    let expected = "\(Array(repeating: first, count: waiters))"
    try runs.expect(
      woken.values.count == waiters,
      "A task asked for the value while it was being set, and waits for ever.", facts,
      reference: expected)
    try runs.expect(
      woken.values.allSatisfy({ $0 == first }),
      "The value \(first) was set first, and not every task got it.", facts,
      reference: expected)
  }

  /// - Returns: what the waiters get, as they get it.
  private static func startWaiters(
    _ count: Int, on state: State, in world: TasksEnvironment
  ) -> TimedValues<Int> {
    let woken = TimedValues<Int>(world)
    for number in 1...count {
      Task {
        world.record("waiter \(number)", "value()")
        let value = await state.value()
        world.record("waiter \(number)", "got \(value)")
        woken.add(value)
      }
    }
    return woken
  }
}
