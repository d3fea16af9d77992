internal import Contracts
internal import Grading
internal import Platform
internal import Simulator

/// Step 1.8: running an operation with a timeout.
extension TasksChecks {
  @Checks static var timeoutChecks: [Check] {
    Checks.defaults(section: "chapter 1, Timeouts")

    Check(
      "1.8.in-time", "A value produced before the timeout is returned immediately.",
      call: "withTimeout(.milliseconds(1_500)) { /* returns 7 after 1.2 s */ }"
    ) { check in
      // A one-year limit catches code that caps the timeout.
      try runScenario(seeds: 1) { state, env in
        let operation = SimulatedOperation(env: env, duration: .seconds(300 * 86_400))
        let outcome = await operation.runWithTimeout(.seconds(365 * 86_400), state: state)
        try check.expect(
          outcome, returns: 7,
          "The operation took 300 days and the limit was a year, but its value wasn't returned.")
      }
      try runScenario(seeds: 5) { state, env in
        // Fractional times catch code that truncates to whole seconds.
        let operation = SimulatedOperation(env: env, duration: .milliseconds(1_200))
        let outcome = await operation.runWithTimeout(.milliseconds(1_500), state: state)
        guard case .success(7) = outcome.result, outcome.time == .milliseconds(1_200) else {
          throw check.violation(
            "The operation returned 7 at 1.2 s, but the caller didn't get that value then.",
            [Fact("timeout", "1.5 s")], expected: "returns 7 at 1.2 s", actual: outcome.timedSummary
          )
        }
      }
    }

    Check(
      "1.8.own-error", "If the operation fails before the timeout, its error propagates at once.",
      call: "withTimeout(.seconds(3)) { /* throws NoSuchFile after 1 s */ }"
    ) { check in
      // An operation can throw CancellationError on its own, with no cancellation or timeout.
      for error in [WorkbookError.noSuchFile("a") as any Error, CancellationError()] {
        try runScenario(seeds: 5) { state, env in
          let outcome = await env.outcome {
            try await state.withTimeout(.seconds(3)) { () -> Int in
              try await env.clock.sleep(for: .seconds(1))
              throw error
            }
          }
          try check.expect(
            outcome.error.map { "\($0)" } == "\(error)" && outcome.time == .seconds(1),
            "The operation threw \(error) at 1 s, but the caller didn't get that error then.",
            expected: "throws \(error) at 1 s", actual: outcome.timedSummary)
        }
      }
    }

    Check(
      "1.8.times-out", "If the timeout expires first, the call throws TimeoutError.",
      call: "withTimeout(.seconds(1)) { /* returns 7 after 3 s */ }"
    ) { check in
      for behavior in SimulatedOperation.CancellationBehavior.allCases {
        try runScenario(seeds: 5) { state, env in
          let operation = SimulatedOperation(env: env, duration: .seconds(3), onCancel: behavior)
          let outcome = await operation.runWithTimeout(.seconds(1), state: state)
          let detail =
            switch behavior {
            case .throwsCancellationError: ""
            case .ignoresCancellation: " The operation ignored cancellation and returned at 3 s."
            case .throwsAnotherError: " The canceled operation threw a custom error."
            }
          try check.expect(
            outcome.error is TimeoutError,
            "The 1 s timeout expired, but the caller didn't get TimeoutError.\(detail)",
            expected: "throws TimeoutError()", actual: outcome.summary)
        }
      }
      try runScenario(seeds: 5) { state, env in
        let operation = SimulatedOperation(env: env, duration: .seconds(3))
        let outcome = await operation.runWithTimeout(.zero, state: state)
        try check.expect(
          outcome.error is TimeoutError, "The limit was 0 s, but the call didn't time out.",
          expected: "throws TimeoutError() at 0 s", actual: outcome.timedSummary)
      }
    }

    Check(
      "1.8.cancels-loser", "At the timeout, the operation is canceled and the caller resumes.",
      call: "withTimeout(.seconds(1)) { /* returns 7 after 9 s */ }"
    ) { check in
      try runScenario(seeds: 5) { state, env in
        let operation = SimulatedOperation(env: env, duration: .seconds(9))
        let outcome = await operation.runWithTimeout(.seconds(1), state: state)
        env.record("caller", "resumes")
        await env.simulation.waitUntilIdle()
        try check.expect(
          operation.cancellationTime.value == .seconds(1),
          "The timeout expired at 1 s, but the operation wasn't canceled then.",
          [outcome.fact], expected: "operation canceled at 1 s",
          actual: operation.cancellationSummary)
        try check.expect(
          outcome.time == .seconds(1),
          "The timeout expired at 1 s, but the caller had to wait until \(format(outcome.time)).",
          expected: "throws TimeoutError() at 1 s", actual: outcome.timedSummary)
      }
    }

    Check(
      "1.8.awaits-loser", "The operation finishes before withTimeout returns or throws.",
      call: "withTimeout(.seconds(1)) { /* takes 9 s, or 500 ms to clean up if canceled */ }"
    ) { check in
      try runScenario(seeds: 5) { state, env in
        let operation = SimulatedOperation(
          env: env, duration: .seconds(9), cleanup: .milliseconds(500))
        let outcome = await operation.runWithTimeout(.seconds(1), state: state)
        let hadFinished = operation.hasFinished.value
        env.record("caller", "resumes")
        await env.sleepIgnoringCancellation(.seconds(1))
        try check.expect(
          hadFinished,
          "The operation was canceled at 1 s. It needs 500 ms to clean up, but the caller resumed "
            + "at \(format(outcome.time)).",
          [outcome.fact], expected: "operation finished", actual: "operation still running")
      }
    }

    Check(
      "1.8.no-leaks", "Once the call returns or throws, no task is waiting for the timeout.",
      call: "withTimeout(.seconds(60)) { /* returns 7 after 1 s */ }"
    ) { check in
      try runWithSeeds(5) { simulation in
        let env = TasksEnvironment(simulation)
        let operation = SimulatedOperation(env: env, duration: .seconds(1))
        _ = await operation.runWithTimeout(.seconds(60), state: env.makeState(State.self))
        env.record("caller", "receives 7")
        try await checkNoTaskSleeps(after: "The operation returned at 1 s", env, check)
      }
      try runScenario(seeds: 5) { state, env in
        _ = await env.outcome {
          try await state.withTimeout(.seconds(60)) { () -> Int in
            try await env.clock.sleep(for: .seconds(1))
            throw WorkbookError.noSuchFile("a")
          }
        }
        env.record("caller", "catches the error")
        try await checkNoTaskSleeps(after: "The operation failed at 1 s", env, check)
      }
    }

    Check(
      "1.8.independent", "Each call has its own timeout.",
      call: "withTimeout(_:_:), called three times concurrently,"
    ) { check in
      try runScenario(seeds: 5) { state, env in
        let calls = [1, 2, 3].map { limit in
          Task {
            await env.outcome {
              try await state.withTimeout(.seconds(limit)) {
                try await env.clock.sleep(for: .seconds(9))
              }
            }
          }
        }
        var times: [Duration] = []
        for call in calls { times.append(await call.value.time) }
        try check.expect(
          times == [.seconds(1), .seconds(2), .seconds(3)],
          "Three concurrent calls with limits of 1 s, 2 s, and 3 s ended at the wrong times.",
          expected: "end at 1 s, 2 s, and 3 s", actual: "end at " + list(times.map(format)))
        let next = await env.outcome { try await state.withTimeout(.seconds(1)) { 7 } }
        try check.expect(
          next, returns: 7, "After three calls timed out, the next call didn't return its result.")
      }
    }

    Check(
      "1.8.cancelled",
      "Canceling the caller cancels the operation and isn't a timeout. Nothing outlives the call.",
      call: "withTimeout(.seconds(3)) { … }, when canceled,"
    ) { check in
      try check.runCancelingAtEveryPoint(seeds: 24) {
        try await checkCancellation(TasksEnvironment($0), $1, check)
      }
    }.asEngine()

    timeoutHistories
  }

  private static var timeoutHistories: Check {
    histories(
      "1.8",
      "In any series of calls, each runs its operation once and ends with it or at the timeout.",
      section: "chapter 1, Timeouts", call: "withTimeout(_:_:)", count: 30, length: 10
    ) { history, property, env in
      let state = env.makeState(State.self)
      var verifications: [() async throws -> Void] = []
      for var rng in history.events {
        try await env.clock.sleep(for: .seconds(rng.pick(0, 0, 1, 20)))
        let limit = Duration.microseconds(
          rng.pick(0, 500, 250_000, 2_000_000, 2_000_000, 90_000_000))
        let duration: Duration = rng.pick(.zero, limit / 2, limit + .milliseconds(1), .seconds(600))
        // At the deadline itself, either outcome is correct.
        guard duration != limit else { continue }
        let result: Result<Int?, WorkbookError> = rng.pick(
          .success(7), .success(0), .success(nil), .failure(.noSuchFile("a")))
        let ownOutcome = CallOutcome(result: result.mapError { $0 }, time: env.now + duration)
        let timedOut = CallOutcome<Int?>(result: .failure(TimeoutError()), time: env.now + limit)
        let expected: CallOutcome<Int?> = duration < limit ? ownOutcome : timedOut
        let call = "withTimeout(\(format(limit))) at \(format(env.now))"
        history.record("\(call), whose operation \(ownOutcome.summary) after \(format(duration))")
        let runCount = SharedVariable(0)
        let runningCount = SharedVariable(0)
        let caller = Task {
          let outcome = await env.outcome {
            try await state.withTimeout(limit) { () -> Int? in
              runCount.value += 1
              runningCount.value += 1
              defer { runningCount.value -= 1 }
              if duration > .zero { try await env.clock.sleep(for: duration) }
              return try result.get()
            }
          }
          return (outcome, runningCount.value)
        }
        verifications.append {
          let (outcome, leftRunning) = await caller.value
          try history.expect(
            property, "The call to \(call) didn't end as it should.",
            equal: ComparedValue("it", expected: expected.summary, actual: outcome.summary),
            ComparedValue(
              "ends at", expected: expected.time, actual: outcome.time, describe: format),
            ComparedValue("operations still running:", expected: 0, actual: leftRunning))
          try history.expect(
            runCount.value <= 1, property, "The call to \(call) repeated its operation.",
            expected: "runs once", actual: "runs \(runCount.value) times")
        }
      }
      for verify in verifications { try await verify() }
    }
  }

  private static func checkCancellation(
    _ env: TasksEnvironment, _ canceler: Canceler, _ check: CheckContext
  ) async throws {
    let limit = Duration.seconds(3)
    let operation = SimulatedOperation(
      env: env, duration: .seconds(env.simulation.rng.pick(2, 2, 3, 9)),
      cleanup: env.simulation.rng.pick(.zero, .milliseconds(500)),
      onCancel: env.simulation.rng.pick(from: SimulatedOperation.CancellationBehavior.allCases))
    let state = env.makeState(State.self)
    let (outcome, hadFinished) = await canceler.run(as: "caller") {
      let outcome = await operation.runWithTimeout(limit, state: state)
      env.record("caller", "resumes")
      return (outcome, operation.hasFinished.value)
    }
    await env.simulation.waitUntilIdle()
    let context = "The caller \(canceler.summary)"
    // A call that's already canceled doesn't have to start the operation.
    if operation.hasStarted.value {
      if let time = canceler.time, time < min(limit, operation.duration),
        operation.onCancel != .ignoresCancellation
      {
        try check.expect(
          operation.cancellationTime.value == time, "\(context), but the operation kept running.",
          [outcome.fact], expected: "operation canceled at \(format(time))",
          actual: operation.cancellationSummary)
      }
      try check.expect(
        hadFinished, "\(context), and it resumed before the operation had finished.",
        [outcome.fact], expected: "operation finished", actual: "operation still running")
    }
    try check.expect(
      outcome.time >= limit || !(outcome.error is TimeoutError),
      "\(context) and got TimeoutError, but the limit was 3 s.",
      expected: "throws CancellationError()", actual: outcome.timedSummary)
    try await checkNoTaskSleeps(after: "\(context) and its call has ended", env, check)
  }

  private static func checkNoTaskSleeps(
    after event: String, _ env: TasksEnvironment, _ check: CheckContext
  ) async throws {
    await env.simulation.waitUntilIdle()
    try check.expect(
      "\(event), but a task was still waiting for the timeout.",
      equal: ComparedValue("tasks waiting:", expected: 0, actual: env.simulation.sleepingTaskCount))
  }
}
