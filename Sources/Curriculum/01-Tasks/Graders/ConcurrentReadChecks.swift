internal import Contracts
internal import Grading

/// 1.2: three files at once.
extension TasksChecks {
  @Checks static var concurrentReadChecks: [Check] {
    Checks.defaults(calling: #"readAtOnce("a", "b", "c")"#, section: "chapter 1, at once")

    Check(
      "1.2.contents", "Each of the three files is read once, and its contents are returned.",
      calling: #"readAtOnce("a", "b", "c"), or of a, b and a again,"#
    ) { runs in
      try runScenario(seeds: 3) { state, world in
        let said = try await state.readAtOnce("a", "b", "c")
        let read = world.reads.map(\.name).sorted()
        try runs.expect(
          read == ["a", "b", "c"],
          "It was asked for a, b and c, and read \(list(read)).",
          [Fact("it read", list(read))], reference: "a, b and c")
        try runs.expect(
          said.sorted() == contents(of: ["a", "b", "c"]),
          "What it returned is not what is in the three files.",
          [Fact("it returned", "\(said)")], reference: "\(contents(of: ["a", "b", "c"]))")
      }
      try runScenario(seeds: 1) { state, _ in
        let said = try await state.readAtOnce("a", "b", "a")
        try runs.expectEqual(
          "it returned", said, to: contents(of: ["a", "b", "a"]),
          "It was asked for a, b and a again, and did not return that.")
      }
    }

    Check(
      "1.2.at-once", "All three readings are under way together: it takes as long as the slowest."
    ) { runs in
      try runScenario(seeds: 5, durations: ["a": .seconds(1), "b": .seconds(3), "c": .seconds(2)]) {
        state, world in
        _ = try await state.readAtOnce("a", "b", "c")
        let total = world.now
        let facts = [Fact("in all", "it took \(format(total))")]
        if let late = world.reads.first(where: { $0.start > .zero }) {
          throw runs.violation(
            "\(late.name) was asked for only at \(format(late.start)).", facts,
            reference: format(.seconds(3)))
        }
        try runs.expect(
          total == .seconds(3),
          "The slowest file takes 3 s, and the call took \(format(total)).", facts,
          reference: format(.seconds(3)))
      }
    }

    Check("1.2.order", "The contents are returned in the order asked, whichever arrives first.") {
      runs in
      for order in [["a", "b", "c"], ["b", "c", "a"], ["c", "a", "b"], ["c", "b", "a"]] {
        try runScenario(seeds: 3, durations: durations(finishingInOrder: order)) { state, _ in
          let said = try await state.readAtOnce("a", "b", "c")
          try runs.expectEqual(
            "it returned", said, to: contents(of: ["a", "b", "c"]),
            "It was asked for a, b and c, and returned them in another order.")
        }
      }
    }

    Check("1.2.failure", "If one of the readings fails, its error is thrown on.") { runs in
      for missing in ["a", "b", "c"] {
        try runScenario(seeds: 2, missing: [missing]) { state, world in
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
      try runScenario(seeds: 5, durations: ["c": .seconds(5)], missing: ["b"]) { state, world in
        let outcome = await world.outcome { try await state.readAtOnce("a", "b", "c") }
        world.record("caller", "has the error")
        await world.settle()
        try runs.expect(
          world.readsInFlight.isEmpty,
          "b failed, and the error was thrown at \(format(outcome.time)); "
            + "\(list(world.readsInFlight)) was still being read.",
          [Fact("under way", list(world.readsInFlight))], reference: "nothing")
      }
      try checkAwaitsCleanup(runs, durations: ["c": .seconds(5)]) {
        try await $0.readAtOnce("a", "b", "c")
      }
    }

    Check("1.2.cancelled", "Cancelling the caller cancels the readings.") { runs in
      try checkCancellationPropagates(runs) { try await $0.readAtOnce("a", "b", "c") }
    }
  }

  /// b is missing, and a reading takes 500 ms to close its file once it is cancelled: the call must
  /// wait for that.
  static func checkAwaitsCleanup(
    _ runs: CheckContext, durations: [String: Duration],
    _ read: @escaping @Sendable (State) async throws -> [String]
  ) throws {
    try runScenario(seeds: 5, durations: durations, missing: ["b"], cleanupTime: .milliseconds(500))
    {
      state, world in
      let outcome = await world.outcome { try await read(state) }
      let underWay = world.readsInFlight
      world.record("caller", "has the error")
      await world.sleepIgnoringCancellation(.seconds(1))
      try runs.expect(
        underWay.isEmpty,
        "A reading here takes 500 ms to close its file once it is cancelled. "
          + "The call was over while \(list(underWay)) had not closed.",
        [outcome.fact], reference: "NoSuchFile(\"b\") at 1.5 s")
    }
  }

  /// The caller is cancelled at 500 ms: the readings must be cancelled, and the call must end.
  static func checkCancellationPropagates(
    _ runs: CheckContext, _ read: @escaping @Sendable (State) async throws -> [String]
  ) throws {
    try runScenario(seeds: 5) { state, world in
      let outcome = try await world.cancel(after: .milliseconds(500)) {
        await world.outcome { try await read(state) }
      }
      await world.settle()
      if let reading = world.reads.first(where: { !$0.wasCancelled }) {
        throw runs.violation(
          "The caller was cancelled at 500 ms, and \(reading.name) was read on to its end.")
      }
      try runs.expect(
        outcome.error is CancellationError,
        "The caller was cancelled at 500 ms, and with it the readings, and no error was thrown.",
        [outcome.fact], reference: "CancellationError()")
    }
  }

  /// Durations that let the files arrive in this order, a second apart.
  static func durations(finishingInOrder order: [String]) -> [String: Duration] {
    Dictionary(
      uniqueKeysWithValues: order.enumerated().map { ($0.element, .seconds($0.offset + 1)) })
  }
}
