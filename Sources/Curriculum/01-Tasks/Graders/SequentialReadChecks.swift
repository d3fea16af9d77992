internal import Contracts
internal import Grading

/// Step 1.1: reading files one at a time.
extension TasksChecks {
  @Checks static var sequentialReadChecks: [Check] {
    Checks.defaults(
      calling: #"readInTurn(["a", "b", "c"])"#, section: "chapter 1, Sequential awaits")

    Check("1.1.one-at-a-time", "Each read starts when the previous one finishes.") { check in
      try runScenario(seeds: 3, durations: ["b": .seconds(2)]) { state, env in
        _ = try await state.readInTurn(["a", "b", "c"])
        let reads = env.reads
        for (previous, next) in zip(reads, reads.dropFirst())
        where previous.end.map({ next.start < $0 }) ?? true {
          throw check.violation(
            "The read of \(next.name) started while \(previous.name) was still being read.",
            expected: "starts after \(previous.name) finishes",
            actual: "starts at \(format(next.start))")
        }
        try check.expect(
          env.now == .seconds(4) || reads.count != 3,
          "The reads take 1 s, 2 s, and 1 s, but the call didn't take the sum of those times.",
          expected: "takes 4 s", actual: "takes \(format(env.now))")
      }
    }

    Check(
      "1.1.order", "The files are read in the order of their names in the array.",
      calling: #"readInTurn(["c", "a", "b"])"#
    ) { check in
      try runScenario(seeds: 3) { state, env in
        let names = ["c", "a", "b"]
        _ = try await state.readInTurn(names)
        let read = env.reads.map(\.name)
        try check.expect(
          read.sorted() != names.sorted() || read == names,
          "readInTurn read the files in the wrong order.", expected: "reads \(list(names))",
          actual: "reads \(list(read))")
      }
    }

    Check(
      "1.1.contents", "Each requested file is read once, and its contents are returned.",
      calling: #"readInTurn(["c", "a", "b"])"#
    ) { check in
      try runScenario(seeds: 3) { state, env in
        let names = ["c", "a", "b"]
        let result = try await state.readInTurn(names)
        let read = env.reads.map(\.name)
        try check.expect(
          read == names, "readInTurn didn't read each file exactly once.",
          expected: "reads \(list(names))", actual: "reads \(list(read))")
        try check.expectReturned(
          result, contents(of: names), "readInTurn didn't return the contents of the three files.")
      }
      try runScenario(seeds: 1) { state, _ in
        let names = ["a", "b", "a"]
        let result = try await state.readInTurn(names)
        try check.expectReturned(
          result, contents(of: names),
          "readInTurn returned the wrong contents when a was requested twice.")
      }
      try checkCallsAreIndependent(check) { try await $0.readInTurn($1) }
    }

    Check("1.1.failure", "An error propagates to the caller, and no further files are read.") {
      check in
      try runScenario(seeds: 3, missing: ["b"]) { state, env in
        let outcome = await env.outcome { try await state.readInTurn(["a", "b", "c"]) }
        let read = env.reads.map(\.name)
        try check.expect(
          outcome.threw(.noSuchFile("b")),
          outcome.error == nil
            ? "File b is missing, but the call returned normally."
            : "File b is missing, but the call threw a different error.",
          expected: "throws NoSuchFile(\"b\")", actual: outcome.summary)
        try check.expect(
          read == ["a", "b"], "File b is missing, but the call kept reading.",
          expected: "reads a and b", actual: "reads \(list(read))")
      }
      try runScenario(seeds: 3) { try await checkStopsAfterCancelledRead($0, $1, check) }
    }

    Check(
      "1.1.none", "Given no names, it reads nothing and returns an empty array.",
      calling: "readInTurn([])"
    ) { check in
      try runScenario(seeds: 1) { state, env in
        let result = try await state.readInTurn([])
        try check.expect(
          "readInTurn([]) read or returned something.",
          equal: ComparedValue("returns", expected: [], actual: result),
          ComparedValue("reads", expected: [], actual: env.reads.map(\.name)))
      }
    }
  }

  /// Checks that two concurrent calls and a later one each read and return their own files.
  static func checkCallsAreIndependent(
    _ check: CheckContext, _ read: @escaping @Sendable (State, [String]) async throws -> [String]
  ) throws {
    try runScenario(seeds: 3, durations: ["b": .seconds(2)]) { state, env in
      async let one = read(state, ["c", "a", "b"])
      async let two = read(state, ["b", "c"])
      let result = try await [one, two, read(state, ["a"])]
      let expected = [["c", "a", "b"], ["b", "c"], ["a"]].map(contents)
      let read = env.reads.map(\.name).sorted()
      try check.expect(
        "Two concurrent calls and a later third call didn't each read and return their own files.",
        [Fact("calls", "[c, a, b] and [b, c], then [a]")],
        equal: ComparedValue("returns", expected: expected, actual: result),
        ComparedValue(
          "reads", expected: ["a", "a", "b", "b", "c", "c"], actual: read, describe: list))
    }
  }

  /// Checks that a cancelled read counts as a failure.
  ///
  /// This doesn't require that cancelling the caller cancels the read.
  private static func checkStopsAfterCancelledRead(
    _ state: State, _ env: TasksEnvironment, _ check: CheckContext
  ) async throws {
    let outcome = try await env.cancel(after: .milliseconds(1500)) {
      await env.outcome { try await state.readInTurn(["a", "b", "c"]) }
    }
    guard let failed = env.reads.first(where: \.wasCancelled) else { return }
    try check.expect(
      outcome.error is CancellationError,
      "The caller was cancelled at 1.5 s and the read of \(failed.name) threw CancellationError, "
        + "but the call didn't propagate it.",
      expected: "throws CancellationError()", actual: outcome.summary)
    guard let last = env.reads.last, last.wasCancelled else {
      throw check.violation(
        "The read of \(failed.name) was cancelled, but the call kept reading.",
        expected: "reads a and b", actual: "reads \(list(env.reads.map(\.name)))")
    }
  }
}
