internal import Contracts
internal import Grading
internal import Platform
internal import Simulator

/// 1.8: a value, or an error when the time is up.
extension TasksChecks {
  @Checks static var deadlineChecks: [Check] {
    Checks.defaults(section: "chapter 1, a deadline")

    Check(
      "1.8.in-time", "A value that is there before the limit is returned as soon as it is there.",
      calling: "withDeadline(.milliseconds(1_500)) { 7, after 1.2 s }"
    ) { runs in
      // A year is a limit like any other.
      try runScenario(seeds: 1) { state, world in
        let operation = SimulatedOperation(world: world, duration: .seconds(300 * 86_400))
        let outcome = await operation.outcome(within: .seconds(365 * 86_400), on: state)
        guard case .success(7) = outcome.result else {
          throw runs.violation(
            "The operation had its value, 7, after 300 days. The limit was a year.", [outcome.fact],
            reference: "7")
        }
      }
      try runScenario(seeds: 5) { state, world in
        // Not whole seconds: code that drops the rest must not be right by chance.
        let operation = SimulatedOperation(world: world, duration: .milliseconds(1_200))
        let outcome = await operation.outcome(within: .milliseconds(1_500), on: state)
        guard case .success(7) = outcome.result, outcome.time == .milliseconds(1_200) else {
          throw runs.violation(
            "The operation had its value, 7, at 1.2 s, and the caller did not get it then. The "
              + "limit was 1.5 s.", [outcome.fact], reference: "7 at 1.2 s")
        }
      }
    }

    Check(
      "1.8.own-error", "If the operation fails before the limit, its own error is thrown on.",
      calling: "withDeadline(.seconds(3)) { throws NoSuchFile, after 1 s }"
    ) { runs in
      // The operation may throw a CancellationError by itself, although no task was cancelled and
      // no limit passed.
      for error in [WorkbookError.noSuchFile("a") as any Error, CancellationError()] {
        try runScenario(seeds: 5) { state, world in
          let outcome = await world.outcome {
            try await state.withDeadline(.seconds(3)) { () -> Int in
              try await world.clock.sleep(for: .seconds(1))
              throw error
            }
          }
          guard let thrown = outcome.error, "\(thrown)" == "\(error)" else {
            throw runs.violation(
              "The operation failed at 1 s, with \(error), and the caller did not get this error.",
              [outcome.fact], reference: "\(error) at 1 s")
          }
        }
      }
    }

    Check(
      "1.8.exceeded", "If the value is not there at the limit, DeadlineExceeded is thrown.",
      calling: "withDeadline(.seconds(1)) { 7, after 3 s }"
    ) { runs in
      for manner in SimulatedOperation.CancellationBehavior.allCases {
        try runScenario(seeds: 5) { state, world in
          let operation = SimulatedOperation(world: world, duration: .seconds(3), onCancel: manner)
          let outcome = await operation.outcome(within: .seconds(1), on: state)
          let detail =
            switch manner {
            case .throwsCancellationError: ""
            case .ignoresCancellation:
              " The operation ignored that it was cancelled, and had its value at 3 s."
            case .throwsAnotherError: " The operation was cancelled, and threw an error of its own."
            }
          try runs.expect(
            outcome.error is DeadlineExceeded,
            "The limit of 1 s was over, and the caller did not get DeadlineExceeded.\(detail)",
            [outcome.fact], reference: "DeadlineExceeded()")
        }
      }
      try runScenario(seeds: 5) { state, world in
        let operation = SimulatedOperation(world: world, duration: .seconds(3))
        let outcome = await operation.outcome(within: .zero, on: state)
        try runs.expect(
          outcome.error is DeadlineExceeded,
          "The limit was 0 s, and DeadlineExceeded was not thrown.", [outcome.fact],
          reference: "DeadlineExceeded() at 0 s")
      }
    }

    Check(
      "1.8.cancels-loser", "At the limit the operation is cancelled, and the caller gets on.",
      calling: "withDeadline(.seconds(1)) { 7, after 9 s }"
    ) { runs in
      try runScenario(seeds: 5) { state, world in
        let operation = SimulatedOperation(world: world, duration: .seconds(9))
        let outcome = await operation.outcome(within: .seconds(1), on: state)
        world.record("caller", "gets on")
        await world.settle()
        try runs.expect(
          operation.cancellationTime.value == .seconds(1),
          "The limit passed at 1 s, and the operation was not cancelled then.",
          [outcome.fact], reference: "DeadlineExceeded() at 1 s")
        try runs.expect(
          outcome.time == .seconds(1),
          "The limit passed at 1 s, and the caller had to wait until \(format(outcome.time)).",
          [outcome.fact], reference: "DeadlineExceeded() at 1 s")
      }
    }

    Check(
      "1.8.awaits-loser", "The operation has ended before withDeadline returns or throws.",
      calling: "withDeadline(.seconds(1)) { 7, after 9 s; 500 ms to clean up if cancelled }"
    ) { runs in
      for limit in [1, 3] {
        try runScenario(seeds: 5) { try await checkAwaitsOperation(limit: limit, $0, $1, runs) }
      }
    }

    Check(
      "1.8.leaves-nothing", "Once it has returned or thrown, no task waits for the limit.",
      calling: "withDeadline(.seconds(60)) { 7, after 1 s }"
    ) { runs in
      try runWithSeeds(5) { simulation in
        let world = TasksEnvironment(simulation)
        let operation = SimulatedOperation(world: world, duration: .seconds(1))
        _ = await operation.outcome(within: .seconds(60), on: world.makeState(State.self))
        world.record("caller", "has 7")
        try await checkNoTaskSleeps("The value was there at 1 s.", world, runs)
      }
      try runScenario(seeds: 5) { state, world in
        _ = await world.outcome {
          try await state.withDeadline(.seconds(60)) { () -> Int in
            try await world.clock.sleep(for: .seconds(1))
            throw WorkbookError.noSuchFile("a")
          }
        }
        world.record("caller", "has the error")
        try await checkNoTaskSleeps("The operation failed at 1 s.", world, runs)
      }
      try runWithSeeds(5) { simulation in
        let world = TasksEnvironment(simulation)
        let operation = SimulatedOperation(world: world, duration: .seconds(9))
        _ = try await world.cancel(after: .seconds(1), recording: "is cancelled") {
          await operation.outcome(within: .seconds(60), on: world.makeState(State.self))
        }
        try await checkNoTaskSleeps("The caller was cancelled at 1 s.", world, runs)
      }
    }

    Check(
      "1.8.cancelled", "Cancelling the caller cancels the operation; that is not a deadline.",
      calling: "withDeadline(.seconds(3)) { 7, after 2 s }, cancelled at 1 s,"
    ) { runs in
      try runScenario(seeds: 5) { state, world in
        let operation = SimulatedOperation(world: world, duration: .seconds(2))
        let outcome = try await world.cancel(after: .seconds(1), recording: "is cancelled") {
          await world.outcome {
            try await state.withDeadline(.seconds(3)) { try await operation.run() }
          }
        }
        await world.settle()
        try runs.expect(
          operation.cancellationTime.value == .seconds(1),
          "The caller was cancelled at 1 s, and the operation went on.", [outcome.fact],
          reference: "CancellationError() at 1 s")
        try runs.expect(
          !(outcome.error is DeadlineExceeded),
          "The caller was cancelled at 1 s and got DeadlineExceeded, although the limit was 3 s.",
          [outcome.fact], reference: "CancellationError() at 1 s")
      }
    }

    Check(
      "1.8.independent", "Each call has a deadline of its own.",
      calling: "withDeadline(_:_:), three times side by side,"
    ) { runs in
      try runScenario(seeds: 5) { state, world in
        let calls = [1, 2, 3].map { limit in
          Task {
            await world.outcome {
              try await state.withDeadline(.seconds(limit)) {
                try await world.clock.sleep(for: .seconds(9))
              }
            }
          }
        }
        var times: [Duration] = []
        for call in calls { times.append(await call.value.time) }
        try runs.expect(
          times == [.seconds(1), .seconds(2), .seconds(3)],
          "Three operations had limits of 1 s, 2 s and 3 s, and did not all end at their limits.",
          [Fact("they ended", "at " + list(times.map(format)))], reference: "at 1 s, 2 s and 3 s")
        let next = await world.outcome { try await state.withDeadline(.seconds(1)) { 7 } }
        guard case .success(7) = next.result else {
          throw runs.violation(
            "Three operations had come to their limits. The next one had its value at once.",
            [next.fact], reference: "7")
        }
      }
    }
  }

  /// The operation is cancelled at 1 s: by a limit of 1 s, or with its caller.
  private static func checkAwaitsOperation(
    limit: Int, _ state: State, _ world: TasksEnvironment, _ runs: CheckContext
  ) async throws {
    let operation = SimulatedOperation(
      world: world, duration: .seconds(9), cleanup: .milliseconds(500))
    let caller = Task {
      let outcome = await world.outcome {
        try await state.withDeadline(.seconds(limit)) { try await operation.run() }
      }
      world.record("caller", "gets on")
      return (outcome, operation.hasFinished.value)
    }
    if limit > 1 {
      try await world.clock.sleep(for: .seconds(1))
      world.record("caller", "is cancelled")
      caller.cancel()
    }
    let (outcome, hadEnded) = await caller.value
    await world.sleepIgnoringCancellation(.seconds(1))
    try runs.expect(
      hadEnded,
      "Cancelled at 1 s\(limit > 1 ? ", with its caller" : ""), the operation takes 500 ms to "
        + "clean up. The caller got on at \(format(outcome.time)), in the middle of that.",
      [outcome.fact],
      reference: "\(limit > 1 ? "CancellationError()" : "DeadlineExceeded()") at 1.5 s")
  }

  private static func checkNoTaskSleeps(
    _ happened: String, _ world: TasksEnvironment, _ runs: CheckContext
  ) async throws {
    await world.settle()
    try runs.expectEqual(
      "asleep", world.simulation.sleepingTaskCount, to: 0,
      "\(happened) After that a task still slept towards the limit, at 60 s.")
  }
}
