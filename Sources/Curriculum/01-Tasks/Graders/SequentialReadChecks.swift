internal import Contracts
internal import Grading

/// 1.1: one file after another.
extension TasksChecks {
  @Checks static var sequentialReadChecks: [Check] {
    Checks.defaults(calling: #"readInTurn(["a", "b", "c"])"#, section: "chapter 1, in turn")

    Check("1.1.one-at-a-time", "Each reading begins when the one before it has ended.") { runs in
      try runScenario(seeds: 3, durations: ["b": .seconds(2)]) { state, world in
        _ = try await state.readInTurn(["a", "b", "c"])
        let total = world.now
        let readings = world.reads
        for (before, next) in zip(readings, readings.dropFirst())
        where before.end.map({ next.start < $0 }) ?? true {
          throw runs.violation(
            "\(next.name) was asked for at \(format(next.start)), "
              + "while \(before.name) was still being read.",
            [Fact("in all", "it took \(format(total))")], reference: format(.seconds(4)))
        }
        try runs.expect(
          total == .seconds(4) || readings.count != 3,
          "The three files take 1 s, 2 s and 1 s, and reading them took \(format(total)).",
          [Fact("in all", "it took \(format(total))")], reference: format(.seconds(4)))
      }
    }

    Check(
      "1.1.order", "The files are read in the order asked.",
      calling: #"readInTurn(["c", "a", "b"])"#
    ) { runs in
      try runScenario(seeds: 3) { state, world in
        let asked = ["c", "a", "b"]
        _ = try await state.readInTurn(asked)
        let read = world.reads.map(\.name)
        try runs.expect(
          read.sorted() != asked.sorted() || read == asked,
          "It was asked for \(list(asked)), and read \(list(read)).",
          [Fact("it read", list(read))], reference: list(asked))
      }
    }

    Check(
      "1.1.contents", "Every file asked for is read once, and its contents are returned.",
      calling: #"readInTurn(["c", "a", "b"])"#
    ) { runs in
      try runScenario(seeds: 3) { state, world in
        let asked = ["c", "a", "b"]
        let said = try await state.readInTurn(asked)
        let read = world.reads.map(\.name)
        try runs.expect(
          read == asked,
          "It was asked for \(list(asked)), and read \(list(read)).",
          [Fact("it read", list(read))], reference: list(asked))
        try runs.expectEqual(
          "it returned", said, to: contents(of: asked),
          "What it returned is not what is in the three files.")
      }
      try runScenario(seeds: 1) { state, _ in
        let asked = ["a", "b", "a"]
        let said = try await state.readInTurn(asked)
        try runs.expectEqual(
          "it returned", said, to: contents(of: asked),
          "It was asked for a, b and a again, and did not return that.")
      }
      try checkCallsAreIndependent(runs) { try await $0.readInTurn($1) }
    }

    Check("1.1.failure", "A failure is thrown on, and nothing after it is read.") { runs in
      try runScenario(seeds: 3, missing: ["b"]) { state, world in
        let outcome = await world.outcome { try await state.readInTurn(["a", "b", "c"]) }
        let read = world.reads.map(\.name)
        try runs.expect(
          outcome.error != nil, "b is missing, and the call returned as if nothing had happened.",
          [outcome.fact], reference: "NoSuchFile(\"b\")")
        try runs.expect(
          outcome.threw(.noSuchFile("b")),
          "b is missing, and the call threw another error than the one it got.",
          [outcome.fact], reference: "NoSuchFile(\"b\")")
        try runs.expect(
          read == ["a", "b"],
          "b is missing, and after that it went on reading.", [Fact("it read", list(read))],
          reference: "a and b")
      }
      try runScenario(seeds: 3) { try await checkStopsAfterCancelledRead($0, $1, runs) }
    }

    Check(
      "1.1.none", "Asked for nothing, it reads nothing and returns an empty list.",
      calling: "readInTurn([])"
    ) { runs in
      try runScenario(seeds: 1) { state, world in
        let said = try await state.readInTurn([])
        try runs.expect(
          said.isEmpty && world.reads.isEmpty,
          "It was asked for nothing, and returned \(said).", [Fact("it returned", "\(said)")],
          reference: "[]")
      }
    }
  }

  /// Two calls at once and one afterwards: each reads its own files, and returns their contents.
  static func checkCallsAreIndependent(
    _ runs: CheckContext, _ read: @escaping @Sendable (State, [String]) async throws -> [String]
  ) throws {
    try runScenario(seeds: 3, durations: ["b": .seconds(2)]) { state, world in
      async let one = read(state, ["c", "a", "b"])
      async let two = read(state, ["b", "c"])
      let said = try await [one, two, read(state, ["a"])]
      let expected = [["c", "a", "b"], ["b", "c"], ["a"]].map(contents)
      let read = world.reads.map(\.name).sorted()
      try runs.expect(
        said == expected && read == ["a", "a", "b", "b", "c", "c"],
        "There were two calls at once, for c, a and b, and for b and c; and then one for a.",
        [Fact("they returned", "\(said)"), Fact("they read", list(read))],
        reference: "\(expected)")
    }
  }

  /// A reading that was cancelled has failed, too. This does not ask whether cancelling the caller
  /// also cancels its readings.
  private static func checkStopsAfterCancelledRead(
    _ state: State, _ world: TasksEnvironment, _ runs: CheckContext
  ) async throws {
    let outcome = try await world.cancel(after: .milliseconds(1500)) {
      await world.outcome { try await state.readInTurn(["a", "b", "c"]) }
    }
    guard let failed = world.reads.first(where: \.wasCancelled) else { return }
    try runs.expect(
      outcome.error is CancellationError,
      "The caller was cancelled at 1.5 s, and the reading of \(failed.name) failed with a "
        + "CancellationError. The call did not throw it.",
      [outcome.fact], reference: "CancellationError()")
    guard let last = world.reads.last, last.wasCancelled else {
      throw runs.violation(
        "The reading of \(failed.name) was cancelled, and after that it went on reading.",
        [Fact("it read", list(world.reads.map(\.name)))], reference: "a and b")
    }
  }
}
