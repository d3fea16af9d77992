internal import Contracts
internal import Grading
internal import Platform

/// Step 1.3: reading any number of files concurrently.
extension TasksChecks {
  @Checks static var taskGroupChecks: [Check] {
    Checks.defaults(calling: #"readAll(["a", "b", "c"])"#, section: "chapter 1, Task groups")

    Check(
      "1.3.at-once", "All the reads run concurrently, so the call takes as long as the slowest.",
      calling: #"readAll(["a", "b", "c", "d", "e"])"#
    ) { check in
      // Five files give a readable trace, and forty expose any concurrency limit.
      for names in [["a", "b", "c", "d", "e"], (1...40).map { "\($0)" }] {
        try runScenario(seeds: 3, durations: ["b": .seconds(2), "2": .seconds(2)]) { state, env in
          _ = try await state.readAll(names)
          if let late = env.reads.first(where: { $0.start > .zero }) {
            throw check.violation(
              "With \(names.count) files, the read of file \(late.name) didn't start until "
                + "\(format(late.start)).",
              expected: "starts at 0 s", actual: "starts at \(format(late.start))")
          }
          try check.expect(
            env.now == .seconds(2), "The call didn't take as long as its slowest read.",
            expected: "takes 2 s", actual: "takes \(format(env.now))")
        }
      }
    }

    Check(
      "1.3.order", "The contents are in the order of the names, whichever read finishes first.",
      calling: #"readAll(["c", "a", "b"])"#
    ) { check in
      let names = ["c", "a", "b"]
      for order in [
        ["a", "b", "c"], ["a", "c", "b"], ["b", "a", "c"], ["b", "c", "a"], ["c", "a", "b"],
        ["c", "b", "a"],
      ] {
        try runScenario(seeds: 3, durations: durations(finishingInOrder: order)) { state, _ in
          let result = try await state.readAll(names)
          try check.expectReturned(
            result, contents(of: names),
            "readAll returned the contents of \(list(names)) in the wrong order.")
        }
      }
      try checkCallsAreIndependent(check) { try await $0.readAll($1) }
    }

    Check(
      "1.3.every-place",
      "The result has one element for each name, even if a name appears twice.",
      calling: #"readAll(["a", "b", "a"])"#
    ) { check in
      try runScenario(seeds: 5) { state, _ in
        let result = try await state.readAll(["a", "b", "a"])
        try check.expectReturned(
          result, contents(of: ["a", "b", "a"]),
          "File a was requested twice, but its contents don't appear in both positions.")
      }
    }

    Check("1.3.first-failure", "The call throws the error from the read that fails first.") {
      check in
      // A cancelled read may throw a custom error, which must not replace the original failure.
      for throwsCustomError in [false, true] {
        for order in [["b", "c", "a"], ["c", "b", "a"], ["c", "a", "b"]] {
          try runScenario(
            seeds: 5, durations: durations(finishingInOrder: order), missing: ["a", "b"],
            throwsCustomError: throwsCustomError
          ) { state, env in
            let outcome = await env.outcome { try await state.readAll(["a", "b", "c"]) }
            guard let index = order.firstIndex(where: { $0 != "c" }) else { return }
            let first = WorkbookError.noSuchFile(order[index])
            try check.expect(
              outcome.threw(first),
              outcome.error == nil
                ? "Files a and b are missing, but the call returned normally."
                : "The read of \(order[index]) failed first, at \(index + 1) s, but the caller got "
                  + "a different error.",
              expected: "throws \(first)", actual: outcome.summary)
          }
        }
      }
    }

    Check("1.3.cancels-rest", "The first failure cancels the reads that are still in flight.") {
      check in
      try runScenario(seeds: 5, durations: ["a": .seconds(5), "c": .seconds(9)], missing: ["b"]) {
        state, env in
        let outcome = await env.outcome { try await state.readAll(["a", "b", "c"]) }
        await env.settle()
        for read in env.reads where read.name != "b" {
          try check.expect(
            read.wasCancelled && read.end.map({ $0 <= .seconds(1) + .nanoseconds(1) }) ?? false,
            "The read of b failed at 1 s, but the read of \(read.name) wasn't cancelled then.",
            [outcome.fact], expected: "cancelled at 1 s",
            actual: read.wasCancelled
              ? "cancelled at \(read.end.map(format) ?? "a later time")" : "not cancelled")
        }
      }
    }

    Check("1.3.awaits-rest", "The call doesn't end until every read it started has finished.") {
      check in
      try checkAwaitsCleanup(check, durations: ["a": .seconds(5), "c": .seconds(9)]) {
        try await $0.readAll(["a", "b", "c"])
      }
      try runScenario(seeds: 5, cleanupTime: .milliseconds(500)) { state, env in
        let (outcome, names) = try await env.cancel(after: .milliseconds(500)) {
          let outcome = await env.outcome { try await state.readAll(["a", "b", "c"]) }
          return (outcome, env.readsInFlight)
        }
        await env.sleepIgnoringCancellation(.seconds(1))
        try check.expect(
          names.isEmpty,
          "The caller was cancelled at 500 ms, and the call ended without waiting for its reads, "
            + "which take 500 ms to close.",
          [outcome.fact], expected: "no reads in flight", actual: "\(list(names)) in flight")
      }
    }

    Check("1.3.cancelled", "Cancelling the caller cancels the reads.") { check in
      try checkCancellationPropagates(check) { try await $0.readAll(["a", "b", "c"]) }
    }

    Check(
      "1.3.none", "Given no names, it reads nothing and returns an empty array.",
      calling: "readAll([])"
    ) { check in
      try runScenario(seeds: 1) { state, _ in
        let result = try await state.readAll([])
        try check.expectReturned(result, [], "readAll([]) didn't return an empty array.")
      }
    }
  }
}
