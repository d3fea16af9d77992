internal import Contracts
internal import Grading
internal import Platform

/// 1.3: any number of files at once.
extension TasksChecks {
  @Checks static var taskGroupChecks: [Check] {
    Checks.defaults(calling: #"readAll(["a", "b", "c"])"#, section: "chapter 1, many")

    Check(
      "1.3.at-once", "All readings are under way together: it takes as long as the slowest.",
      calling: #"readAll(["a", "b", "c", "d", "e"])"#
    ) { runs in
      // Five names make a trace that can be read. Forty leave no room for a bound.
      for names in [["a", "b", "c", "d", "e"], (1...40).map { "\($0)" }] {
        try runScenario(seeds: 3, durations: ["b": .seconds(2), "2": .seconds(2)]) { state, world in
          _ = try await state.readAll(names)
          let total = world.now
          let facts = [Fact("in all", "it took \(format(total))")]
          if let late = world.reads.first(where: { $0.start > .zero }) {
            throw runs.violation(
              "Of \(names.count) files, \(late.name) was asked for only at \(format(late.start)).",
              facts, reference: format(.seconds(2)))
          }
          try runs.expect(
            total == .seconds(2),
            "The slowest file takes 2 s, and the call took \(format(total)).", facts,
            reference: format(.seconds(2)))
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
        try runScenario(seeds: 3, durations: durations(finishingInOrder: order)) { state, _ in
          let said = try await state.readAll(asked)
          try runs.expectEqual(
            "it returned", said, to: contents(of: asked),
            "It was asked for \(list(asked)), and returned them in another order.")
        }
      }
      try checkCallsAreIndependent(runs) { try await $0.readAll($1) }
    }

    Check(
      "1.3.every-place",
      "Every name asked for has its place in the list, even one that comes twice.",
      calling: #"readAll(["a", "b", "a"])"#
    ) { runs in
      try runScenario(seeds: 5) { state, _ in
        let said = try await state.readAll(["a", "b", "a"])
        try runs.expectEqual(
          "it returned", said, to: contents(of: ["a", "b", "a"]),
          "a was asked for twice, and does not stand in both of its places.")
      }
    }

    Check("1.3.first-failure", "The failure that comes first in time is the one that is thrown.") {
      runs in
      // A cancelled reading may throw an error of its own: that is still not the first failure.
      for saysInOwnWords in [false, true] {
        for order in [["b", "c", "a"], ["c", "b", "a"], ["c", "a", "b"]] {
          try runScenario(
            seeds: 5, durations: durations(finishingInOrder: order), missing: ["a", "b"],
            throwsCustomError: saysInOwnWords
          ) { state, world in
            let outcome = await world.outcome { try await state.readAll(["a", "b", "c"]) }
            guard let index = order.firstIndex(where: { $0 != "c" }) else { return }
            let first = WorkbookError.noSuchFile(order[index])
            try runs.expect(
              outcome.threw(first),
              outcome.error == nil
                ? "a and b are missing, and the call returned as if nothing had happened."
                : "\(order[index]) was the first to fail, at \(index + 1) s. The caller got "
                  + "another error.",
              [outcome.fact], reference: "\(first)")
          }
        }
      }
    }

    Check("1.3.cancels-rest", "The first failure cancels the readings that are still under way.") {
      runs in
      try runScenario(seeds: 5, durations: ["a": .seconds(5), "c": .seconds(9)], missing: ["b"]) {
        state, world in
        let outcome = await world.outcome { try await state.readAll(["a", "b", "c"]) }
        await world.settle()
        for reading in world.reads where reading.name != "b" {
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
      try checkAwaitsCleanup(runs, durations: ["a": .seconds(5), "c": .seconds(9)]) {
        try await $0.readAll(["a", "b", "c"])
      }
      try runScenario(seeds: 5, cleanupTime: .milliseconds(500)) { state, world in
        let (outcome, names) = try await world.cancel(after: .milliseconds(500)) {
          let outcome = await world.outcome { try await state.readAll(["a", "b", "c"]) }
          return (outcome, world.readsInFlight)
        }
        await world.sleepIgnoringCancellation(.seconds(1))
        try runs.expect(
          names.isEmpty,
          "The caller was cancelled at 500 ms, and a reading here takes 500 ms to close its "
            + "file then. The call was over while \(list(names)) had not closed.",
          [outcome.fact], reference: "CancellationError() at 1 s")
      }
    }

    Check("1.3.cancelled", "Cancelling the caller cancels the readings.") { runs in
      try checkCancellationPropagates(runs) { try await $0.readAll(["a", "b", "c"]) }
    }

    Check(
      "1.3.none", "Asked for nothing, it reads nothing and returns an empty list.",
      calling: "readAll([])"
    ) { runs in
      try runScenario(seeds: 1) { state, _ in
        let said = try await state.readAll([])
        try runs.expect(
          said.isEmpty,
          "It was asked for nothing, and returned \(said).", [Fact("it returned", "\(said)")],
          reference: "[]")
      }
    }
  }
}
