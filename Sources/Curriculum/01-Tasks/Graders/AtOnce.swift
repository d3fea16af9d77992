internal import Contracts
internal import Lab

/// 1.2: three files at once.
extension TasksChecks {
  @Checks static var atOnce: [Check] {
    Checks.all(calling: #"readAtOnce("a", "b", "c")"#, section: "chapter 1, at once")

    Check(
      "1.2.contents", "Each of the three files is read once, and its contents are returned.",
      calling: #"readAtOnce("a", "b", "c"), or of a, b and a again,"#
    ) { runs in
      try play(seeds: 3) { state, world in
        let said = try await state.readAtOnce("a", "b", "c")
        let read = world.readings.map(\.name).sorted()
        try runs.expect(
          read == ["a", "b", "c"],
          "It was asked for a, b and c, and read \(list(read)).",
          [Fact("it read", list(read))], reference: "a, b and c")
        try runs.expect(
          said.sorted() == contents(of: ["a", "b", "c"]),
          "What it returned is not what is in the three files.",
          [Fact("it returned", "\(said)")], reference: "\(contents(of: ["a", "b", "c"]))")
      }
      try play(seeds: 1) { state, _ in
        let said = try await state.readAtOnce("a", "b", "a")
        try runs.compare(
          "it returned", said, with: contents(of: ["a", "b", "a"]),
          "It was asked for a, b and a again, and did not return that.")
      }
    }

    Check(
      "1.2.at-once", "All three readings are under way together: it takes as long as the slowest."
    ) { runs in
      try play(seeds: 5, durations: ["a": .seconds(1), "b": .seconds(3), "c": .seconds(2)]) {
        state, world in
        _ = try await state.readAtOnce("a", "b", "c")
        let total = world.now
        let facts = [Fact("in all", "it took \(at(total))")]
        if let late = world.readings.first(where: { $0.start > .zero }) {
          throw runs.broken(
            "\(late.name) was asked for only at \(at(late.start)).", facts,
            reference: at(.seconds(3)))
        }
        try runs.expect(
          total == .seconds(3),
          "The slowest file takes 3 s, and the call took \(at(total)).", facts,
          reference: at(.seconds(3)))
      }
    }

    Check("1.2.order", "The contents are returned in the order asked, whichever arrives first.") {
      runs in
      for order in [["a", "b", "c"], ["b", "c", "a"], ["c", "a", "b"], ["c", "b", "a"]] {
        try play(seeds: 3, durations: durations(arriving: order)) { state, _ in
          let said = try await state.readAtOnce("a", "b", "c")
          try runs.compare(
            "it returned", said, with: contents(of: ["a", "b", "c"]),
            "It was asked for a, b and c, and returned them in another order.")
        }
      }
    }

    Check("1.2.failure", "If one of the readings fails, its error is thrown on.") { runs in
      for missing in ["a", "b", "c"] {
        try play(seeds: 2, missing: [missing]) { state, world in
          let outcome = await world.outcome { try await state.readAtOnce("a", "b", "c") }
          try runs.expect(
            outcome.threw(.noSuchFile(missing)),
            "\(missing) is missing, and the caller did not get the error.", [outcome.fact],
            reference: "NoSuchFile(\"\(missing)\")")
        }
      }
    }

    Check("1.2.nothing-left", "When it returns or throws, none of its readings is still under way.")
    { runs in
      try play(seeds: 5, durations: ["c": .seconds(5)], missing: ["b"]) { state, world in
        let outcome = await world.outcome { try await state.readAtOnce("a", "b", "c") }
        world.record("caller", "has the error")
        await world.settle()
        try runs.expect(
          world.underWay.isEmpty,
          "b failed, and the error was thrown at \(at(outcome.time)); "
            + "\(list(world.underWay)) was still being read.",
          [Fact("under way", list(world.underWay))], reference: "nothing")
      }
      try judgeClosing(runs, taking: ["c": .seconds(5)]) { try await $0.readAtOnce("a", "b", "c") }
    }

    Check("1.2.cancelled", "Cancelling the caller cancels the readings.") { runs in
      try judgeCancelling(runs) { try await $0.readAtOnce("a", "b", "c") }
    }
  }

  /// b is missing, and a reading takes 500 ms to close its file once it is cancelled: the call must
  /// wait for that.
  static func judgeClosing(
    _ runs: CheckRuns, taking durations: [String: Duration],
    _ read: @escaping @Sendable (State) async throws -> [String]
  ) throws {
    try play(seeds: 5, durations: durations, missing: ["b"], windingDown: .milliseconds(500)) {
      state, world in
      let outcome = await world.outcome { try await read(state) }
      let underWay = world.underWay
      world.record("caller", "has the error")
      await world.sleepThrough(.seconds(1))
      try runs.expect(
        underWay.isEmpty,
        "A reading here takes 500 ms to close its file once it is cancelled. "
          + "The call was over while \(list(underWay)) had not closed.",
        [outcome.fact], reference: "NoSuchFile(\"b\") at 1.5 s")
    }
  }

  /// The caller is cancelled at 500 ms: the readings must be cancelled, and the call must end.
  static func judgeCancelling(
    _ runs: CheckRuns, _ read: @escaping @Sendable (State) async throws -> [String]
  ) throws {
    try play(seeds: 5) { state, world in
      let outcome = try await world.cancel(after: .milliseconds(500)) {
        await world.outcome { try await read(state) }
      }
      await world.settle()
      if let reading = world.readings.first(where: { !$0.wasCancelled }) {
        throw runs.broken(
          "The caller was cancelled at 500 ms, and \(reading.name) was read on to its end.")
      }
      try runs.expect(
        outcome.error is CancellationError,
        "The caller was cancelled at 500 ms, and with it the readings, and no error was thrown.",
        [outcome.fact], reference: "CancellationError()")
    }
  }

  /// Durations that let the files arrive in this order, a second apart.
  static func durations(arriving order: [String]) -> [String: Duration] {
    Dictionary(
      uniqueKeysWithValues: order.enumerated().map { ($0.element, .seconds($0.offset + 1)) })
  }
}
