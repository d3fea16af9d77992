internal import Contracts
internal import Grading
internal import Simulator

/// 1.4: a blocking call, on a thread that may be blocked.
extension TasksChecks {
  @Checks static var blockingCallChecks: [Check] {
    Checks.defaults(calling: #"load("a")"#, section: "chapter 1, never block")

    Check("1.4.pool", "No thread of the pool is blocked: other tasks go on meanwhile.") { runs in
      try runWithSeeds(5) { simulation in
        let world = TasksEnvironment(simulation)
        let beats = TimedValues<Int>(world)
        let period = Duration.milliseconds(100)
        let heartbeat = Task {
          for beat in 1... {
            beats.add(beat)
            world.record("heartbeat", "beats")
            try await world.clock.sleep(for: period)
          }
        }
        try await world.clock.sleep(for: .milliseconds(50))
        _ = await world.outcome { try await world.makeState(State.self).load("a") }
        await world.settle()
        heartbeat.cancel()
        for (before, next) in zip(beats.times, beats.times.dropFirst()) where next - before > period
        {
          throw runs.violation(
            "The disk held a thread of the pool. A heartbeat that should come every 100 ms "
              + "came at \(format(before)), and then not before \(format(next)).")
        }
      }
    }

    Check("1.4.contents", "What comes back is what the disk has under that name.") { runs in
      try runScenario(seeds: 3) { state, _ in
        let said = try await state.load("a")
        try runs.expect(
          said == TasksEnvironment.diskContents("a"),
          "The call returned something else than the disk has.", [Fact("it returned", said)],
          reference: TasksEnvironment.diskContents("a"))
      }
      // Nor a text: the file may have changed.
      try runScenario(seeds: 1) { state, world in
        for _ in 1...2 { _ = try await state.load("a") }
        let count = world.simulation.trace.count { $0.text == "reads a" }
        try runs.expect(
          count == 2,
          "a was loaded twice, and the disk was asked \(count) times.",
          [Fact("it was asked", "\(count) times")], reference: "2 times")
      }
      // An error must not be kept for the next call: the file may be there by then.
      try runScenario(seeds: 3, missing: ["a"]) { state, world in
        _ = await world.outcome { try await state.load("a") }
        world.createFile("a")
        let outcome = await world.outcome { try await state.load("a") }
        guard case .success(TasksEnvironment.diskContents("a")) = outcome.result else {
          throw runs.violation(
            "a was missing from the disk and was put there. The next load did not return it.",
            [outcome.fact],
            reference: TasksEnvironment.diskContents("a"))
        }
      }
    }

    Check("1.4.failure", "If the disk fails, its error is thrown on.") { runs in
      try runScenario(seeds: 3, missing: ["a"]) { state, world in
        let outcome = await world.outcome { try await state.load("a") }
        try runs.expect(
          outcome.threw(.noSuchFile("a")),
          "a is missing from the disk, and the caller did not get the error.",
          [outcome.fact], reference: "NoSuchFile(\"a\")")
      }
    }

    Check(
      "1.4.side-by-side", "Loads do not wait for one another: each has a thread of its own.",
      calling: "load(name), many times at once,"
    ) { runs in
      // Three make a trace that can be read. Forty leave no room for a bound.
      for names in [["a", "b", "c"], (1...40).map { "\($0)" }] {
        try runScenario(seeds: 5) { state, world in
          try await withThrowingTaskGroup(of: Void.self) { group in
            for name in names { group.addTask { _ = try await state.load(name) } }
            try await group.waitForAll()
          }
          try runs.expect(
            world.now == .seconds(1),
            "Each of the \(names.count) loads takes 1 s, and they were asked for together. "
              + "The last was there after \(format(world.now)).",
            [Fact("in all", format(world.now))], reference: format(.seconds(1)))
        }
      }
    }
  }
}
