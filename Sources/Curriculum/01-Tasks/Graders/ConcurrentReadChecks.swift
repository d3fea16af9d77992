internal import Contracts
internal import Grading
internal import Platform
internal import Simulator

/// Step 1.2: reading three files concurrently.
extension TasksChecks {
  @Checks static var concurrentReadChecks: [Check] {
    Checks.defaults(
      call: #"readConcurrently("a", "b", "c")"#, section: "chapter 1, Concurrent reads")

    Check(
      "1.2.contents", "Each of the three files is read once, and its contents are returned.",
      call: #"readConcurrently("a", "b", "c") or readConcurrently("a", "b", "a")"#
    ) { check in
      try runScenario(seeds: 3) { state, env in
        let result = try await state.readConcurrently("a", "b", "c")
        let namesRead = env.reads.map(\.name).sorted()
        try check.expect(
          namesRead == ["a", "b", "c"], "readConcurrently didn't read each file exactly once.",
          expected: "reads \(files(["a", "b", "c"]))", actual: "reads \(files(namesRead))")
        try check.expect(
          result.sorted() == contents(of: namesRead),
          "readConcurrently returned the wrong contents.",
          expected: "returns \(contents(of: namesRead))", actual: "returns \(result)")
      }
      try runScenario(seeds: 1) { state, _ in
        try check.expectReturned(
          await state.readConcurrently("a", "b", "a"), contents(of: ["a", "b", "a"]),
          "readConcurrently returned the wrong contents when file a was requested twice.")
      }
    }

    Check("1.2.concurrent", "The reads overlap, so the call takes as long as the slowest read.") {
      check in
      try runScenario(seeds: 5, durations: ["a": .seconds(1), "b": .seconds(3), "c": .seconds(2)]) {
        state, env in
        _ = try await state.readConcurrently("a", "b", "c")
        try expectConcurrentReads(env: env, duration: .seconds(3), check)
      }
    }

    Check("1.2.order", "The contents are in argument order, no matter which read finishes first.") {
      check in
      for order in [["a", "b", "c"], ["b", "c", "a"], ["c", "a", "b"], ["c", "b", "a"]] {
        try runScenario(seeds: 3, durations: durations(finishingInOrder: order)) { state, _ in
          try check.expectReturned(
            await state.readConcurrently("a", "b", "c"), contents(of: ["a", "b", "c"]),
            "readConcurrently returned the contents in the wrong order.")
        }
      }
    }

    Check("1.2.failure", "If a read fails, its error propagates to the caller.") { check in
      for missing in ["a", "b", "c"] {
        try runScenario(seeds: 2, missing: [missing]) { state, env in
          let outcome = await env.outcome { try await state.readConcurrently("a", "b", "c") }
          try check.expect(
            outcome, throws: .noSuchFile(missing),
            "File \(missing) is missing, but the caller didn't get the read's error.")
        }
      }
    }

    Check("1.2.no-leaks", "No reads are still in flight when the call returns or throws.") {
      check in
      try runScenario(seeds: 5, durations: ["c": .seconds(5)], missing: ["b"]) { state, env in
        let outcome = await env.outcome { try await state.readConcurrently("a", "b", "c") }
        env.record("caller", "catches the error")
        await env.simulation.waitUntilIdle()
        try check.expect(
          env.readsInFlight.isEmpty,
          "The call failed at \(format(outcome.time)), but left one of its reads running.",
          expected: "no reads in flight", actual: "still reading \(files(env.readsInFlight))")
      }
      try checkAwaitsCleanup(check, durations: ["c": .seconds(5)]) {
        try await $0.readConcurrently("a", "b", "c")
      }
    }

    canceledReadsCheck("1.2.cancelled") { try await $0.readConcurrently("a", "b", "c") }
    ReadHistory<State>.check(.readConcurrently, step: "1.2", section: "chapter 1, Concurrent reads")
  }

  /// Checks that every read started at 0 s, and that the call ended when the slowest read did.
  static func expectConcurrentReads(
    env: TasksEnvironment, duration slowest: Duration, _ check: CheckContext
  ) throws {
    if let lateRead = env.reads.first(where: { $0.start > .zero }) {
      throw check.violation(
        "The read of file \(lateRead.name) didn't start until \(format(lateRead.start)).",
        expected: "starts at 0 s", actual: "starts at \(format(lateRead.start))")
    }
    try check.expect(
      env.now == slowest, "The call didn't end when its slowest read finished.",
      expected: "takes \(format(slowest))", actual: "takes \(format(env.now))")
  }

  /// Checks that after file b fails, the call waits for the canceled reads to close their files.
  static func checkAwaitsCleanup(
    _ check: CheckContext, durations: [String: Duration],
    _ read: @escaping @Sendable (State) async throws -> [String]
  ) throws {
    let cleanupTime = Duration.milliseconds(500)
    try runScenario(seeds: 5, durations: durations, missing: ["b"], cleanupTime: cleanupTime) {
      state, env in
      let outcome = await env.outcome { try await read(state) }
      let inFlight = env.readsInFlight
      env.record("caller", "catches the error")
      await env.sleepIgnoringCancellation(.seconds(1))
      try check.expect(
        inFlight.isEmpty,
        "The call didn't wait for its canceled reads, which take 500 ms to clean up.",
        [outcome.fact], expected: "no reads in flight", actual: "still reading \(files(inFlight))")
    }
  }

  /// Returns a check that cancels `read`, which reads files a, b, and c, at every point.
  static func canceledReadsCheck(
    _ id: String, _ read: @escaping @Sendable (State) async throws -> [String]
  ) -> Check {
    Check(
      id,
      "Canceling the caller cancels the reads. The call waits for them, and throws unless they "
        + "all succeeded."
    ) { check in
      try check.runCancelingAtEveryPoint(seeds: 16) { simulation, canceler in
        let names = ["a", "b", "c"]
        let durations = names.map { ($0, Duration.seconds(simulation.rng.int(in: 1...3))) }
        let env = TasksEnvironment(
          simulation, durations: Dictionary(uniqueKeysWithValues: durations),
          missing: simulation.rng.pick([], [], ["b"]),
          cleanupTime: simulation.rng.pick(.zero, .milliseconds(500)))
        let state = env.makeState(State.self)
        let (outcome, finishedCount) = await canceler.run(as: "caller") {
          let outcome = await env.outcome { try await read(state) }
          env.record("caller", outcome.error == nil ? "returns" : "throws")
          return (outcome, env.reads.count { $0.end != nil })
        }
        try await env.clock.sleep(for: .seconds(5))
        let context = "The caller \(canceler.summary)"
        for read in env.reads where !read.wasCanceled {
          try check.expect(
            (read.end ?? env.now) <= canceler.time ?? env.now,
            "\(context), but the read of file \(read.name) kept running.",
            expected: "read is canceled", actual: "read keeps running")
        }
        try check.expect(
          "\(context), and the call ended before its reads did.", [outcome.fact],
          equal: ComparedValue("reads finished:", expected: env.reads.count, actual: finishedCount))
        if env.reads.contains(where: \.wasMissing) {
          try check.expect(
            outcome.error != nil, "\(context) and file b is missing, but the call didn't throw.",
            expected: "throws an error", actual: outcome.summary)
        } else if canceler.time != nil,
          outcome.error != nil || env.reads.isEmpty || env.reads.contains(where: \.wasCanceled)
        {
          try check.expectCancellationError(
            outcome, "\(context), but the call didn't throw CancellationError.")
        } else {
          try check.expect(
            outcome, returns: contents(of: names), "\(context), and the result is wrong.")
        }
        env.createFile("b")
        env.record("next caller", "reads the same files")
        try check.expect(
          await env.outcome { try await read(state) }, returns: contents(of: names),
          "\(context), and the next call got the wrong result.")
      }
    }.asEngine()
  }

  static func durations(finishingInOrder order: [String]) -> [String: Duration] {
    Dictionary(uniqueKeysWithValues: order.enumerated().map { ($1, .seconds($0 + 1)) })
  }
}
