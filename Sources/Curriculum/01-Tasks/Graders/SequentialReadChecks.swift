internal import Contracts
internal import Grading

/// Step 1.1: reading files one at a time.
extension TasksChecks {
  @Checks static var sequentialReadChecks: [Check] {
    Checks.defaults(
      call: #"readSequentially(["a", "b", "c"])"#, section: "chapter 1, Sequential awaits")

    Check("1.1.one-at-a-time", "Each read starts when the previous read finishes.") { check in
      try runScenario(seeds: 3, durations: ["b": .seconds(2)]) { state, env in
        _ = try await state.readSequentially(["a", "b", "c"])
        let reads = env.reads
        for (previous, next) in zip(reads, reads.dropFirst())
        where previous.end.map({ next.start < $0 }) ?? true {
          throw check.violation(
            "The read of file \(next.name) started before file \(previous.name) had been read.",
            expected: "starts after file \(previous.name) is read",
            actual: "starts at \(format(next.start))")
        }
        try check.expect(
          env.now == .seconds(4) || reads.count != 3,
          "The reads take 1 s, 2 s, and 1 s, but the call didn't take 4 s in total.",
          expected: "takes 4 s", actual: "takes \(format(env.now))")
      }
    }

    Check(
      "1.1.order", "The files are read in the order that they appear in the array.",
      call: #"readSequentially(["c", "a", "b"])"#
    ) { check in
      try runScenario(seeds: 3) { state, env in
        let names = ["c", "a", "b"]
        _ = try await state.readSequentially(names)
        let namesRead = env.reads.map(\.name)
        try check.expect(
          namesRead.sorted() != names.sorted() || namesRead == names,
          "The files were read in the wrong order.",
          expected: "reads \(files(names))", actual: "reads \(files(namesRead))")
      }
    }

    Check(
      "1.1.contents", "Each requested file is read once, and its contents are returned.",
      call: #"readSequentially(["c", "a", "b"])"#
    ) { check in
      try runScenario(seeds: 3) { state, env in
        let names = ["c", "a", "b"]
        let result = try await state.readSequentially(names)
        let namesRead = env.reads.map(\.name)
        try check.expect(
          namesRead == names, "readSequentially didn't read each file exactly once.",
          expected: "reads \(files(names))", actual: "reads \(files(namesRead))")
        try check.expectReturned(
          result, contents(of: names), "readSequentially returned the wrong contents.")
      }
      try runScenario(seeds: 1) { state, _ in
        try check.expectReturned(
          await state.readSequentially(["a", "b", "a"]), contents(of: ["a", "b", "a"]),
          "readSequentially returned the wrong contents when file a was requested twice.")
      }
      try checkCallsAreIndependent(check) { try await $0.readSequentially($1) }
    }

    Check("1.1.failure", "An error propagates to the caller, and no further files are read.") {
      check in
      try runScenario(seeds: 3, missing: ["b"]) { state, env in
        let outcome = await env.outcome { try await state.readSequentially(["a", "b", "c"]) }
        let namesRead = env.reads.map(\.name)
        let problem = outcome.error == nil ? "returned normally" : "threw a different error"
        try check.expect(
          outcome, throws: .noSuchFile("b"), "File b is missing, but the call \(problem).")
        try check.expect(
          namesRead == ["a", "b"], "File b is missing, but the call kept reading.",
          expected: "reads \(files(["a", "b"]))", actual: "reads \(files(namesRead))")
      }
      try check.runCancelingAtEveryPoint(seeds: 2) {
        try await checkStopsAfterCanceledRead(TasksEnvironment($0), $1, check)
      }
    }

    Check(
      "1.1.empty", "An empty array causes no reads and returns [].", call: "readSequentially([])"
    ) {
      check in
      try runScenario(seeds: 1) { state, env in
        let result = try await state.readSequentially([])
        try check.expect(
          "readSequentially was given no names, but it read a file or returned a nonempty array.",
          equal: ComparedValue("returns", expected: [], actual: result),
          ComparedValue("reads", expected: [], actual: env.reads.map(\.name)))
      }
    }

    ReadHistory<State>.check(
      .readSequentially, step: "1.1", section: "chapter 1, Sequential awaits")
  }

  /// Checks that two concurrent calls and a later call each read and return their own files.
  static func checkCallsAreIndependent(
    _ check: CheckContext, _ read: @escaping @Sendable (State, [String]) async throws -> [String]
  ) throws {
    try runScenario(seeds: 3, durations: ["b": .seconds(2)]) { state, env in
      async let firstResult = read(state, ["c", "a", "b"])
      async let secondResult = read(state, ["b", "c"])
      let result = try await [firstResult, secondResult, read(state, ["a"])]
      let expected = [["c", "a", "b"], ["b", "c"], ["a"]].map(contents)
      let namesRead = env.reads.map(\.name).sorted()
      try check.expect(
        "Each call should read and return only its own files, but three calls got mixed up.",
        [Fact("calls", "[c, a, b] and [b, c] concurrently, then [a]")],
        equal: ComparedValue("returns", expected: expected, actual: result),
        ComparedValue(
          "reads", expected: ["a", "a", "b", "b", "c", "c"], actual: namesRead, describe: files))
    }
  }

  /// Checks that `readSequentially` throws and stops reading once a read is canceled.
  ///
  /// The check also passes if canceling the caller doesn't cancel the read.
  private static func checkStopsAfterCanceledRead(
    _ env: TasksEnvironment, _ canceler: Canceler, _ check: CheckContext
  ) async throws {
    let outcome = await canceler.run(as: "caller") {
      await env.outcome { try await env.makeState(State.self).readSequentially(["a", "b", "c"]) }
    }
    guard let index = env.reads.firstIndex(where: \.wasCanceled) else {
      guard outcome.error == nil else { return }
      return try check.expect(
        outcome, returns: contents(of: ["a", "b", "c"]),
        "The caller \(canceler.summary), and got an incomplete result instead of an error.")
    }
    let names = env.reads.map(\.name)
    let context = "The read of file \(names[index]) was canceled"
    try check.expectCancellationError(outcome, "\(context), but the error didn't propagate.")
    try check.expect(
      index == names.count - 1, "\(context), but the call kept reading.",
      expected: "reads \(files(Array(names[...index])))", actual: "reads \(files(names))")
  }
}
