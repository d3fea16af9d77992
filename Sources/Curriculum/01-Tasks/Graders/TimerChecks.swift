internal import Contracts
internal import Grading
internal import Simulator

/// Step 1.9: a timer that can be stopped and restarted.
extension TasksChecks {
  @Checks static var timerChecks: [Check] {
    Checks.defaults(call: "startTimer(.seconds(3)) { … }", section: TimerStage.section)

    timerHistories(.start, count: 12, length: 4)
    timerHistories(.restart, count: 15, length: 10)

    // A history couldn't say which call crashed.
    Check(TimerStage.stop.property.rule(at: "1.9"), call: "stopTimer(), with no timer running,") {
      _ in
      try runScenario(seeds: 1) { state, _ in
        await state.stopTimer()
        await state.startTimer(.seconds(3)) {}
        for _ in 1...2 { await state.stopTimer() }
      }
    }

    timerHistories(.stop, count: 15, length: 10)
    timerHistories(.replace, count: 30, length: 16)
    timerRaceChecks
    timerHistories(.callFromAction, count: 30, length: 16)
    timerHistories(.restartWhenIdle, count: 30, length: 16)
    timerHistories(.anything, count: 160, length: 30)
    timerCostCheck
  }

  private static func timerHistories(_ stage: TimerStage, count: Int, length: Int) -> Check {
    .randomHistories(
      step: "1.9", TimerStage.anything.statement, call: "The timer in a random history",
      count: count, length: length, properties: [stage.property, TimerStage.onTheActor]
    ) { try await TimerHistory<State>($0, stage: stage).run() }
  }

  /// These try every schedule of a call that races with the timer, which a history only samples.
  @Checks private static var timerRaceChecks: [Check] {
    Check(
      "1.9.stop-wins",
      "The action never runs after stopTimer() returns, even if the timeout has just ended.",
      call: "stopTimer(), called just as the timer fires,"
    ) { check in
      try check.runEverySchedule { simulation in
        let env = TasksEnvironment(simulation)
        let recorder = ActionRecorder(env)
        let earlyFirings = try await raceWithTimer(
          recorder: recorder, callName: "stopTimer()", env: env
        ) { $0.stopTimer() }
        try check.expect(
          recorder.times.count == earlyFirings,
          "A 3 s timer was stopped at 3 s, after its sleep ended but before it fired. "
            + "The action ran after stopTimer() had returned.",
          expected: "action doesn't run", actual: "action runs")
      }
    }

    Check(
      "1.9.restart-wins",
      "After restartTimer() returns, the action doesn't run until a full timeout has passed.",
      call: "restartTimer(), called just as the timer fires,"
    ) { check in
      @Sendable func verify(_ env: TasksEnvironment, resets: Int) async throws {
        let recorder = ActionRecorder(env)
        let earlyFirings = try await raceWithTimer(
          recorder: recorder, callName: "restartTimer()", env: env
        ) {
          for _ in 1...resets { $0.restartTimer() }
        }
        let laterTimes = recorder.times.dropFirst(earlyFirings)
        try check.expect(
          laterTimes.allSatisfy({ $0 == .seconds(6) }) && laterTimes.count <= 1
            && earlyFirings + laterTimes.count > 0,
          "A 3 s timer was restarted just as it was about to fire. It should fire once, 3 s later.",
          expected: "fires at 6 s",
          actual: laterTimes.isEmpty ? "never fires" : "fires at " + list(laterTimes.map(format)))
      }
      try check.runEverySchedule { try await verify(TasksEnvironment($0), resets: 1) }
      try runWithSeeds(50) { try await verify(TasksEnvironment($0), resets: 2) }
    }

    Check(
      "1.9.start-wins",
      "After startTimer() returns, only the new action runs, and only after the new timeout.",
      call: "startTimer(.seconds(2)) { … }, called just as another timer fires,"
    ) { check in
      try check.runEverySchedule { simulation in
        let env = TasksEnvironment(simulation)
        let old = ActionRecorder(env, lane: "old action")
        let new = ActionRecorder(env)
        let earlyFirings = try await raceWithTimer(
          recorder: old, callName: "startTimer(2 s)", env: env
        ) {
          $0.startTimer(.seconds(2), new.action)
        }
        let context = "A 2 s timer was started just as a 3 s timer was about to fire."
        try check.expect(
          old.times.count == earlyFirings,
          "\(context) The old action ran after startTimer() had returned.",
          expected: "old action doesn't run", actual: "old action runs")
        try new.expectFirings(at: [.seconds(5)], check, context)
      }
    }
  }

  private static var timerCostCheck: Check {
    Check(
      "1.9.cost", "A timer that holds on to its old countdowns passes with a note.",
      call: "restartTimer()"
    ) { check in
      try runScenario(seeds: 1) { state, env in
        await state.startTimer(.seconds(3)) {}
        for _ in 1...20 { await state.restartTimer() }
        await env.simulation.waitUntilIdle()
        let count = env.simulation.sleepingTaskCount
        await state.stopTimer()
        guard count > 3 else { return }
        throw Advice(
          note: "your timer does much more work than the solution. After 20 restarts, \(count) "
            + "tasks were sleeping, although one is enough.")
      }
      try runScenario(seeds: 1) { state, env in
        try await check.noteGrowth(of: state, "while the timer was started 200 times") {
          for _ in 1...200 { await state.startTimer(.seconds(3)) {} }
          try await env.clock.sleep(for: .seconds(4))
        }
      }
    }
  }

  /// Starts a 3 s timer, runs `call` just as the timer is about to fire, and waits another 10 s.
  ///
  /// - Returns: The number of times the action had run when `call` returned.
  private static func raceWithTimer(
    recorder: ActionRecorder, callName name: String, env: TasksEnvironment,
    _ call: @Sendable (isolated State) -> Void
  ) async throws -> Int {
    let state = env.makeState(State.self)
    await state.startTimer(.seconds(3), recorder.action)
    try await env.clock.sleep(for: .seconds(3))
    let count = await state.withIsolation { state in
      call(state)
      env.record("you", "\(name) returned")
      return recorder.times.count
    }
    try await env.clock.sleep(for: .seconds(10))
    return count
  }
}

/// Provides a timer action and records when it runs.
private struct ActionRecorder: Sendable {
  private let env: TasksEnvironment
  private let lane: String
  private let firings: TimedValues<Void>

  init(_ env: TasksEnvironment, lane: String = "action") {
    self.env = env
    self.lane = lane
    firings = TimedValues(env)
  }

  var times: [Duration] { firings.times }

  var action: @Sendable () -> Void {
    {
      env.record(lane, "runs")
      firings.add(())
    }
  }

  /// Checks that the action ran at exactly these times. A failure message starts with `context`.
  func expectFirings(at expected: [Duration], _ check: CheckContext, _ context: String) throws {
    func describe(_ times: [Duration]) -> String {
      let list = times.map(ResultFormatter.describe).joined(separator: ", ")
      return times.isEmpty ? "never fires" : "fires at \(list)"
    }
    guard times != expected else { return }
    var problem = times.isEmpty ? "The action never ran." : "The action didn't run on schedule."
    if times.count > expected.count { problem = "The action ran too many times." }
    if expected.isEmpty { problem = "The timer's action ran anyway." }
    throw check.violation(
      "\(context) \(problem)", expected: describe(expected), actual: describe(times))
  }
}
