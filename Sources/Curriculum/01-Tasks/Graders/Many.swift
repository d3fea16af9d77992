internal import Contracts
internal import Lab
internal import Simulator

/// 1.3: any number of files at once.
extension TasksChecks {
  @Checks static var many: [Check] {
    Checks.all(calling: #"readAll(["a", "b", "c"])"#, section: "chapter 1, many")

    Check(
      "1.3.at-once", "All readings are under way together: it takes as long as the slowest.",
      calling: #"readAll(["a", "b", "c", "d", "e"])"#
    ) { runs in
      // Five names make a trace that can be read. Forty leave no room for a bound.
      for names in [["a", "b", "c", "d", "e"], (1...40).map { "\($0)" }] {
        try underSeeds(3) { simulation in
          let world = TasksWorld(simulation, durations: ["b": .seconds(2), "2": .seconds(2)])
          _ = try await world.makeState(State.self).readAll(names)
          let total = simulation.now
          let facts = [Fact("in all", "it took \(at(total))")]
          if let late = world.files.readings.first(where: { $0.start > .zero }) {
            throw runs.broken(
              "Of \(names.count) files, \(late.name) was asked for only at \(at(late.start)).",
              facts, reference: at(.seconds(2)))
          }
          try runs.expect(
            total == .seconds(2),
            "The slowest file takes 2 s, and the call took \(at(total)).", facts,
            reference: at(.seconds(2)))
        }
      }
    }

    Check(
      "1.3.order", "The contents are returned in the order asked, whichever arrives first.",
      calling: #"readAll(["c", "a", "b"])"#
    ) { runs in
      let asked = ["c", "a", "b"]
      for order in [
        ["a", "b", "c"], ["a", "c", "b"], ["b", "a", "c"], ["b", "c", "a"], ["c", "a", "b"],
        ["c", "b", "a"],
      ] {
        try underSeeds(3) { simulation in
          let world = TasksWorld(simulation, durations: durations(arriving: order))
          let said = try await world.makeState(State.self).readAll(asked)
          try runs.expect(
            said == contents(of: asked),
            "It was asked for \(list(asked)), and returned them in another order.",
            [Fact("it returned", "\(said)")], reference: "\(contents(of: asked))")
        }
      }
      try judgeTwice(runs) { try await $0.readAll($1) }
    }

    Check(
      "1.3.every-place",
      "Every name asked for has its place in the list, even one that comes twice.",
      calling: #"readAll(["a", "b", "a"])"#
    ) { runs in
      try underSeeds(5) { simulation in
        let world = TasksWorld(simulation)
        let said = try await world.makeState(State.self).readAll(["a", "b", "a"])
        try runs.expect(
          said == contents(of: ["a", "b", "a"]),
          "a was asked for twice, and does not stand in both of its places.",
          [Fact("it returned", "\(said)")], reference: "\(contents(of: ["a", "b", "a"]))")
      }
    }

    Check("1.3.first-failure", "The failure that comes first in time is the one that is thrown.") {
      runs in
      let orders = [["b", "c", "a"], ["c", "b", "a"], ["c", "a", "b"]]
      for order in orders {
        try underSeeds(5) { simulation in
          let world = TasksWorld(
            simulation, durations: durations(arriving: order), missing: ["a", "b"])
          try await judgeFirstFailure(order, world, runs)
        }
      }
      // A cancelled reading may throw an error of its own: that is still not the first failure.
      for order in orders {
        try underSeeds(5) { simulation in
          let world = TasksWorld(
            simulation, durations: durations(arriving: order), missing: ["a", "b"],
            saysInOwnWords: true)
          try await judgeFirstFailure(order, world, runs)
        }
      }
    }

    Check("1.3.cancels-rest", "The first failure cancels the readings that are still under way.") {
      runs in
      try underSeeds(5) { simulation in
        let world = TasksWorld(
          simulation, durations: ["a": .seconds(5), "c": .seconds(9)], missing: ["b"])
        let state = world.makeState(State.self)
        let outcome = await simulation.outcome { try await state.readAll(["a", "b", "c"]) }
        await simulation.settle()
        for reading in world.files.readings where reading.name != "b" {
          try runs.expect(
            reading.wasCancelled
              && reading.end.map({ $0 <= .seconds(1) + .nanoseconds(1) }) ?? false,
            "b failed at 1 s, and \(reading.name) was still read, and not cancelled.",
            [outcome.fact], reference: "NoSuchFile(\"b\") at 1 s")
        }
      }
    }

    Check("1.3.awaits-rest", "It does not return before every reading that it began has ended.") {
      runs in
      try judgeClosing(runs, taking: ["a": .seconds(5), "c": .seconds(9)]) {
        try await $0.readAll(["a", "b", "c"])
      }
      try underSeeds(5) { simulation in
        let world = TasksWorld(simulation, windingDown: .milliseconds(500))
        let state = world.makeState(State.self)
        let underWay = Task {
          let outcome = await simulation.outcome { try await state.readAll(["a", "b", "c"]) }
          return (outcome, world.files.underWay)
        }
        try await simulation.clock.sleep(for: .milliseconds(500))
        simulation.record("caller", "cancelled")
        underWay.cancel()
        let (outcome, names) = await underWay.value
        await simulation.sleepThrough(.seconds(1))
        try runs.expect(
          names.isEmpty,
          "The caller was cancelled at 500 ms, and a reading here takes 500 ms to close its "
            + "file then. The call was over while \(list(names)) had not closed.",
          [outcome.fact], reference: "CancellationError() at 1 s")
      }
    }

    Check("1.3.cancelled", "Cancelling the caller cancels the readings.") { runs in
      try judgeCancelling(runs) { try await $0.readAll(["a", "b", "c"]) }
    }

    Check(
      "1.3.none", "Asked for nothing, it reads nothing and returns an empty list.",
      calling: "readAll([])"
    ) { runs in
      try underSeeds(1) { simulation in
        let world = TasksWorld(simulation)
        let said = try await world.makeState(State.self).readAll([])
        try runs.expect(
          said.isEmpty,
          "It was asked for nothing, and returned \(said).", [Fact("it returned", "\(said)")],
          reference: "[]")
      }
    }
  }

  /// The files arrive in this order, a second apart, and a and b are missing.
  private static func judgeFirstFailure(
    _ order: [String], _ world: TasksWorld, _ runs: CheckRuns
  ) async throws {
    let state = world.makeState(State.self)
    let outcome = await world.simulation.outcome { try await state.readAll(["a", "b", "c"]) }
    guard let place = order.firstIndex(where: { $0 != "c" }) else { return }
    let first = NoSuchFile(name: order[place])
    guard let error = outcome.error else {
      throw runs.broken(
        "a and b are missing, and the call returned as if nothing had happened.",
        [outcome.fact], reference: "\(first)")
    }
    try runs.expect(
      error as? NoSuchFile == first,
      "\(first.name) was the first to fail, at \(place + 1) s. The caller got another error.",
      [outcome.fact], reference: "\(first)")
  }
}
