internal import Contracts
internal import Lab
internal import Simulator

/// 1.4: a blocking call, on a thread that may be blocked.
extension TasksChecks {
  @Checks static var neverBlock: [Check] {
    Checks.all(calling: #"load("a")"#, section: "chapter 1, never block")

    Check("1.4.pool", "No thread of the pool is blocked: other tasks go on meanwhile.") { runs in
      try underSeeds(5) { simulation in
        let world = TasksWorld(simulation)
        let beats = Arrivals<Int>(world)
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
          throw runs.broken(
            "The disk held a thread of the pool. A heartbeat that should come every 100 ms "
              + "came at \(at(before)), and then not before \(at(next)).")
        }
      }
    }

    Check("1.4.contents", "What comes back is what the disk has under that name.") { runs in
      try play(seeds: 3) { state, _ in
        let said = try await state.load("a")
        try runs.expect(
          said == TasksWorld.onDisk("a"),
          "The call returned something else than the disk has.", [Fact("it returned", said)],
          reference: TasksWorld.onDisk("a"))
      }
      // Nor a text: the file may have changed.
      try play(seeds: 1) { state, world in
        for _ in 1...2 { _ = try await state.load("a") }
        let count = world.simulation.trace.count { $0.text == "reads a" }
        try runs.expect(
          count == 2,
          "a was loaded twice, and the disk was asked \(count) times.",
          [Fact("it was asked", "\(count) times")], reference: "2 times")
      }
      // An error must not be kept for the next call: the file may be there by then.
      try play(seeds: 3, missing: ["a"]) { state, world in
        _ = await world.outcome { try await state.load("a") }
        world.put("a")
        let outcome = await world.outcome { try await state.load("a") }
        guard case .success(TasksWorld.onDisk("a")) = outcome.result else {
          throw runs.broken(
            "a was missing from the disk and was put there. The next load did not return it.",
            [outcome.fact],
            reference: TasksWorld.onDisk("a"))
        }
      }
    }

    Check("1.4.failure", "If the disk fails, its error is thrown on.") { runs in
      try play(seeds: 3, missing: ["a"]) { state, world in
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
        try play(seeds: 5) { state, world in
          try await withThrowingTaskGroup(of: Void.self) { group in
            for name in names { group.addTask { _ = try await state.load(name) } }
            try await group.waitForAll()
          }
          try runs.expect(
            world.now == .seconds(1),
            "Each of the \(names.count) loads takes 1 s, and they were asked for together. "
              + "The last was there after \(at(world.now)).",
            [Fact("in all", at(world.now))], reference: at(.seconds(1)))
        }
      }
    }
  }
}
