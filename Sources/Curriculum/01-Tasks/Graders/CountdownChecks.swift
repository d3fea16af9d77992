internal import Contracts
internal import Grading
internal import Platform
internal import Simulator

/// 1.7: numbers that come one after another.
extension TasksChecks {
  @Checks static var countdownChecks: [Check] {
    Checks.defaults(section: "chapter 1, a stream of values")

    Check(
      "1.7.values", "The numbers are start, start - 1, and so on down to 0.",
      calling: "countdown(from: 3, every: .seconds(1))"
    ) { runs in
      for start in [3, 0] {
        try runScenario(seeds: 3) { state, world in
          let numbers = TimedValues<Int>(world)
          let consumer = consume(
            await state.countdown(from: start, every: .seconds(1)), in: world, numbers)
          try await world.clock.sleep(for: .seconds(20))
          consumer.cancel()
          let expected = Array((0...start).reversed())
          try runs.expectEqual(
            "it gave", numbers.values, to: expected,
            "Asked to count from \(start), it gave other numbers.")
        }
      }
    }

    Check(
      "1.7.times", "The first number comes at once, and then one each interval.",
      calling: "countdown(from: 3, every: .milliseconds(250))"
    ) { runs in
      try runScenario(seeds: 3) { state, world in
        let numbers = TimedValues<Int>(world)
        let consumer = consume(
          await state.countdown(from: 3, every: .milliseconds(250)), in: world, numbers)
        try await world.clock.sleep(for: .seconds(20))
        consumer.cancel()
        let expected = (0...3).map { Duration.milliseconds($0 * 250) }
        try runs.expect(
          numbers.times == expected,
          "The numbers did not come when they were due.",
          [Fact("they came", "at " + list(numbers.times.map(format)))],
          reference: "at " + list(expected.map(format)))
      }
    }

    Check(
      "1.7.finishes", "After 0 the stream ends, and so does a loop over it.",
      calling: "countdown(from: 2, every: .seconds(1))"
    ) { runs in
      for start in [2, 0] {
        try runScenario(seeds: 3) { state, world in
          let numbers = TimedValues<Int>(world)
          let hasEnded = Locked(false)
          let stream = await state.countdown(from: start, every: .seconds(1))
          let consumer = Task {
            await consume(stream, in: world, numbers).value
            hasEnded.value = true
          }
          try await world.clock.sleep(for: .seconds(20))
          consumer.cancel()
          try runs.expect(
            hasEnded.value,
            "The stream did not end after 0: a loop over it still waited \(20 - start) s later.",
            [Fact("it gave", "\(numbers.values)")],
            reference: "\(Array((0...start).reversed())), and the end")
        }
      }
    }

    Check(
      "1.7.slow-consumer", "A consumer that is slower than the countdown loses nothing.",
      calling: "countdown(from: 5, every: .milliseconds(100))"
    ) { runs in
      // Six make a trace that can be read. A thousand are more than a buffer with a bound holds.
      for start in [5, 1000] {
        try runScenario(seeds: start < 10 ? 3 : 1) { state, world in
          let numbers = TimedValues<Int>(world)
          for await number in await state.countdown(from: start, every: .milliseconds(100)) {
            numbers.add(number)
            world.record("consumer", "works on \(number)")
            try await world.clock.sleep(for: .seconds(1))
          }
          let expected = Array((0...start).reversed())
          guard numbers.values == expected else {
            func told(_ values: [Int]) -> String {
              values.count < 10 ? "\(values)" : "\(values.count) numbers"
            }
            throw runs.violation(
              "The consumer took 1 s for each number from \(start) down, and missed some.",
              [Fact("it got", told(numbers.values))], reference: told(expected))
          }
        }
      }
    }

    Check(
      "1.7.stops",
      "When the consumer stops, so does the countdown, with its next number at latest.",
      calling: "countdown(from: 100, every: .seconds(1))"
    ) { runs in
      for isCancelled in [true, false] {
        try runWithSeeds(3) { simulation in
          let world = TasksEnvironment(simulation)
          let clock = CountingClock(clock: simulation.clock)
          let state = world.makeState(State.self, clock: clock)
          if isCancelled {
            let consumer = consume(await state.countdown(from: 100, every: .seconds(1)), in: world)
            try await world.clock.sleep(for: .milliseconds(2500))
            world.record("consumer", "is cancelled")
            consumer.cancel()
          } else {
            await consumeFirstThree(state, world)
          }
          let before = clock.sleepCount.value
          // Not a moment at which a number is due: then no task would be asleep.
          try await world.clock.sleep(for: .milliseconds(2300))
          let left = "The consumer \(isCancelled ? "was cancelled" : "left its loop") after 98."
          try runs.expect(
            world.simulation.sleepingTaskCount == 0,
            "\(left) At \(format(world.now)) the countdown still goes on.",
            [Fact("asleep", "a task, until the next number")], reference: "no task")
          // A sleep in a cancelled task returns at once: a loop that ignores that asks again and
          // again.
          let more = clock.sleepCount.value - before
          try runs.expect(
            more <= 1,
            "\(left) The countdown's task was cancelled too, but it ignored the error of the "
              + "sleep and counted on.",
            [Fact("it asked", "the clock for \(more) more sleeps")], reference: "none")
        }
      }
    }

    Check(
      "1.7.independent", "Each call counts for itself.",
      calling: "countdown(from: 3, every: .seconds(1)), twice,"
    ) { runs in
      try runScenario(seeds: 3) { state, world in
        let first = TimedValues<Int>(world)
        let second = TimedValues<Int>(world)
        let tasks = [
          consume(
            await state.countdown(from: 3, every: .seconds(1)), in: world, first, as: "first"),
          consume(
            await state.countdown(from: 3, every: .seconds(2)), in: world, second, as: "second"),
        ]
        // The consumer of a third one goes away while the two count.
        let third = consume(
          await state.countdown(from: 9, every: .seconds(1)), in: world, as: "third")
        try await world.clock.sleep(for: .milliseconds(1_500))
        third.cancel()
        try await world.clock.sleep(for: .seconds(20))
        for task in tasks { task.cancel() }
        try runs.expect(
          first.values == [3, 2, 1, 0] && second.values == [3, 2, 1, 0],
          "Two countdowns from 3 ran side by side. The consumer of a third one left after 1.5 s.",
          [Fact("they gave", "\(first.values) and \(second.values)")],
          reference: "[3, 2, 1, 0], both")
        try runs.expect(
          first.times.last == .seconds(3) && second.times.last == .seconds(6),
          "A countdown from 3 with 1 s and one with 2 s ran side by side.",
          [Fact("they ended", "at " + list([first, second].compactMap(\.times.last).map(format)))],
          reference: "at 3 s and 6 s")
      }
    }

    Check(
      "1.7.negative", "From below 0 there is nothing to count: the stream is empty, and ends.",
      calling: "countdown(from: -1, every: .seconds(1))"
    ) { runs in
      for start in [-1, -5] {
        try runScenario(seeds: 1) { state, _ in
          for await number in await state.countdown(from: start, every: .seconds(1)) {
            throw runs.violation(
              "Asked to count from \(start), it gave \(number).",
              [Fact("it gave", "\(number)")], reference: "nothing, and the end")
          }
        }
      }
    }
  }

  /// Takes every number of the stream as soon as it comes, in a task of its own.
  private static func consume(
    _ stream: AsyncStream<Int>, in world: TasksEnvironment, _ numbers: TimedValues<Int>? = nil,
    as name: String = "consumer"
  ) -> Task<Void, Never> {
    Task {
      for await number in stream {
        numbers?.add(number)
        world.record(name, "\(number)")
      }
      world.record(name, "the end")
    }
  }

  /// A loop that is left at the third number; nothing of the stream is kept.
  private static func consumeFirstThree(_ state: State, _ world: TasksEnvironment) async {
    for await number in await state.countdown(from: 100, every: .seconds(1)) {
      world.record("consumer", "\(number)")
      if number == 98 { break }
    }
    world.record("consumer", "leaves")
  }
}

/// The simulation's clock, with a count of the sleeps that were asked of it.
private struct CountingClock: Clock {
  let clock: VirtualClock
  let sleepCount = Locked(0)

  var now: VirtualClock.Instant { clock.now }
  var minimumResolution: Duration { clock.minimumResolution }

  func sleep(until deadline: VirtualClock.Instant, tolerance: Duration?) async throws {
    sleepCount.value += 1
    try await clock.sleep(until: deadline, tolerance: tolerance)
  }
}
