internal import Contracts
internal import Grading
internal import Platform

/// Step 1.3: reading any number of files concurrently.
extension TasksChecks {
  @Checks static var taskGroupChecks: [Check] {
    Checks.defaults(call: #"readAll(["a", "b", "c"])"#, section: "chapter 1, Task groups")

    Check(
      "1.3.concurrent", "All the reads overlap, so the call takes as long as the slowest read.",
      call: #"readAll(["a", "b", "c", "d", "e"])"#
    ) { check in
      // Five files keep a failure's trace short. Forty catch code that limits concurrency.
      for names in [["a", "b", "c", "d", "e"], (1...40).map { "\($0)" }] {
        try runScenario(seeds: 3, durations: ["b": .seconds(2), "2": .seconds(2)]) { state, env in
          _ = try await state.readAll(names)
          try expectConcurrentReads(env: env, duration: .seconds(2), check)
        }
      }
    }

    Check(
      "1.3.order", "The contents are in array order, no matter which read finishes first.",
      call: #"readAll(["c", "a", "b"])"#
    ) { check in
      let names = ["c", "a", "b"]
      for order in [
        ["a", "b", "c"], ["a", "c", "b"], ["b", "a", "c"], ["b", "c", "a"], ["c", "a", "b"],
        ["c", "b", "a"],
      ] {
        try runScenario(seeds: 3, durations: durations(finishingInOrder: order)) { state, _ in
          try check.expectReturned(
            await state.readAll(names), contents(of: names),
            "readAll returned the contents of \(files(names)) in the wrong order.")
        }
      }
      try checkCallsAreIndependent(check) { try await $0.readAll($1) }
    }

    Check(
      "1.3.duplicates", "The result has one element for each name, even if a name appears twice.",
      call: #"readAll(["a", "b", "a"])"#
    ) { check in
      try runScenario(seeds: 5) { state, _ in
        try check.expectReturned(
          await state.readAll(["a", "b", "a"]), contents(of: ["a", "b", "a"]),
          "File a was requested twice, but its contents don't appear in both positions.")
      }
    }

    Check("1.3.first-failure", "The call throws the error from the read that fails first.") {
      check in
      // A canceled read may throw a custom error, which must not replace the original failure.
      for throwsCustomError in [false, true] {
        for order in [["b", "c", "a"], ["c", "b", "a"], ["c", "a", "b"]] {
          try runScenario(
            seeds: 5, durations: durations(finishingInOrder: order), missing: ["a", "b"],
            throwsCustomError: throwsCustomError
          ) { state, env in
            let outcome = await env.outcome { try await state.readAll(["a", "b", "c"]) }
            guard let name = order.first(where: { $0 != "c" }) else { return }
            try check.expect(
              outcome, throws: .noSuchFile(name),
              outcome.error == nil
                ? "Files a and b are missing, but the call returned normally."
                : "The read of file \(name) failed first, but the caller got a different error.")
          }
        }
      }
    }

    Check("1.3.cancels-rest", "The first failure cancels the reads that are still in flight.") {
      check in
      try runScenario(seeds: 5, durations: ["a": .seconds(5), "c": .seconds(9)], missing: ["b"]) {
        state, env in
        let outcome = await env.outcome { try await state.readAll(["a", "b", "c"]) }
        await env.simulation.waitUntilIdle()
        for read in env.reads where read.name != "b" {
          try check.expect(
            read.wasCanceled && read.end.map({ $0 <= .seconds(1) + .nanoseconds(1) }) ?? false,
            "When reading b failed at 1 s, readAll didn't cancel the read of file \(read.name).",
            [outcome.fact], expected: "read canceled at 1 s",
            actual: read.wasCanceled
              ? "read canceled at \(read.end.map(format) ?? "a later time")" : "read not canceled")
        }
      }
    }

    Check("1.3.awaits-rest", "The call doesn't end until every read it started has finished.") {
      check in
      try checkAwaitsCleanup(check, durations: ["a": .seconds(5), "c": .seconds(9)]) {
        try await $0.readAll(["a", "b", "c"])
      }
    }

    Check("1.3.empty", "An empty array causes no reads and returns [].", call: "readAll([])") {
      check in
      try runScenario(seeds: 1) { state, _ in
        try check.expectReturned(await state.readAll([]), [], "readAll([]) didn't return [].")
      }
    }

    canceledReadsCheck("1.3.cancelled") { try await $0.readAll(["a", "b", "c"]) }
    ReadHistory<State>.check(.readAll, step: "1.3", section: "chapter 1, Task groups")
  }
}
