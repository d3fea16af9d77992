internal import Contracts
internal import Grading
internal import Simulator

/// 1.9: a timer that can be stopped and started anew.
extension TasksChecks {
  @Checks static var timerChecks: [Check] {
    Checks.defaults(
      calling: "startTimer(.seconds(3)) { … }", section: "chapter 1, a restartable timer")

    Check("1.9.fires-once", "The action runs once, a period after the start.") { runs in
      try runScenario(seeds: 3) { state, world in
        let bell = ActionRecorder(world)
        world.record("you", "startTimer(3 s)")
        await state.startTimer(.seconds(3), bell.action)
        try await world.clock.sleep(for: .seconds(10))
        try bell.expectFirings(
          at: [.seconds(3)], runs, "A timer of 3 s was started at 0 s and left alone.")
      }
      // Not a round number: code that looks at the clock now and then must not hit it by chance.
      try runScenario(seeds: 3) { state, world in
        let bell = ActionRecorder(world)
        let period = Duration.microseconds(1_234_567)
        await state.startTimer(period, bell.action)
        try await world.clock.sleep(for: .seconds(10))
        try bell.expectFirings(
          at: [period], runs, "A timer of \(format(period)) was started at 0 s and left alone.")
      }
    }

    Check(
      "1.9.reset", "A reset begins the period anew: one firing, a period after the last reset.",
      calling: "resetTimer()"
    ) { runs in
      try runScenario(seeds: 3) { state, world in
        let bell = ActionRecorder(world)
        world.record("you", "startTimer(3 s)")
        await state.startTimer(.seconds(3), bell.action)
        for _ in 1...3 {
          try await world.clock.sleep(for: .seconds(2))
          world.record("you", "resetTimer()")
          await state.resetTimer()
        }
        try await world.clock.sleep(for: .seconds(20))
        try bell.expectFirings(
          at: [.seconds(9)], runs,
          "A timer of 3 s was started at 0 s, and reset at 2 s, 4 s and 6 s.")
      }
    }

    Check(
      "1.9.stop", "Once stopTimer() has returned, the action does not run.", calling: "stopTimer()"
    ) { runs in
      try runScenario(seeds: 3) { state, world in
        let bell = ActionRecorder(world)
        world.record("you", "startTimer(3 s)")
        await state.startTimer(.seconds(3), bell.action)
        try await world.clock.sleep(for: .seconds(2))
        world.record("you", "stopTimer()")
        await state.stopTimer()
        try await world.clock.sleep(for: .seconds(20))
        try bell.expectFirings(
          at: [], runs, "A timer of 3 s was started at 0 s and stopped at 2 s.")
        // Stopping a timer that does not run is allowed.
        await state.stopTimer()
        await world.makeState(State.self).stopTimer()
      }
    }

    Check(
      "1.9.start-anew",
      "A start counts, whatever was before: a timer running, stopped or fired is replaced.",
      calling: "startTimer(.seconds(3)) { … }, again,"
    ) { runs in
      try runScenario(seeds: 3) { state, world in
        let old = ActionRecorder(world, lane: "old bell")
        let new = ActionRecorder(world)
        world.record("you", "startTimer(5 s)")
        await state.startTimer(.seconds(5), old.action)
        try await world.clock.sleep(for: .seconds(1))
        world.record("you", "startTimer(3 s)")
        await state.startTimer(.seconds(3), new.action)
        try await world.clock.sleep(for: .seconds(1))
        world.record("you", "resetTimer()")
        await state.resetTimer()
        try await world.clock.sleep(for: .seconds(8))
        try old.expectFirings(
          at: [], runs, "A timer was started at 0 s, and at 1 s started with another action.")
        try new.expectFirings(
          at: [.seconds(5)], runs,
          "While a timer ran, one of 3 s was started at 1 s, and reset at 2 s.")
        world.record("you", "startTimer(3 s)")
        await state.startTimer(.seconds(3), new.action)
        try await world.clock.sleep(for: .seconds(10))
        try new.expectFirings(
          at: [.seconds(5), .seconds(13)], runs,
          "A timer had fired at 5 s, and one of 3 s was started at 10 s.")
        await state.startTimer(.seconds(3), old.action)
        await state.stopTimer()
        world.record("you", "stopTimer(), startTimer(3 s)")
        await state.startTimer(.seconds(3), new.action)
        try await world.clock.sleep(for: .seconds(10))
        try new.expectFirings(
          at: [.seconds(5), .seconds(13), .seconds(23)], runs,
          "A timer was stopped at 20 s, and one of 3 s started after that.")
      }
    }

    Check(
      "1.9.on-the-actor",
      "The action runs on the actor: between looking whether to fire and firing, no stop can come."
    ) { runs in
      try runScenario(seeds: 3) { state, world in
        let wasBeside = TimedValues<Bool>(world)
        await state.startTimer(.seconds(3)) { wasBeside.add(state.isCurrentExecutor == false) }
        try await world.clock.sleep(for: .seconds(10))
        try runs.expect(
          !wasBeside.values.contains(true),
          "The action ran beside the actor. On a machine with several threads a stop can come "
            + "between the last look and the action.",
          [Fact("it ran", "beside the actor")], reference: "on the actor")
      }
    }

    Check(
      "1.9.stop-wins",
      "Once stopTimer() has returned, the action does not run, even if the period is just over.",
      calling: "stopTimer(), just when the timer fires,"
    ) { runs in
      try runs.runEverySchedule { simulation in
        let world = TasksEnvironment(simulation)
        let bell = ActionRecorder(world)
        let before = try await firingCount(of: bell, before: "stopTimer()", in: world) {
          $0.stopTimer()
        }
        try runs.expect(
          bell.times.count == before,
          "A timer of 3 s was stopped at 3 s, when it had woken but not fired yet. "
            + "The action ran after stopTimer() had returned.")
      }
    }

    Check(
      "1.9.reset-wins",
      "Once resetTimer() has returned, the action does not run before a whole period has passed.",
      calling: "resetTimer(), just when the timer fires,"
    ) { runs in
      @Sendable func judge(_ world: TasksEnvironment, resets: Int) async throws {
        let bell = ActionRecorder(world)
        let before = try await firingCount(of: bell, before: "resetTimer()", in: world) {
          for _ in 1...resets { $0.resetTimer() }
        }
        let after = bell.times.dropFirst(before)
        try runs.expect(
          after.allSatisfy({ $0 == .seconds(6) }) && after.count <= 1 && before + after.count > 0,
          "A timer of 3 s was reset at 3 s, when it had woken but not fired yet. It did not run "
            + "for 3 s more.",
          [Fact("it fired", after.isEmpty ? "never" : "at " + list(after.map(format)))],
          reference: "at 6 s")
      }
      try runs.runEverySchedule { try await judge(TasksEnvironment($0), resets: 1) }
      try runWithSeeds(50) { try await judge(TasksEnvironment($0), resets: 2) }
    }

    Check(
      "1.9.start-wins",
      "Once startTimer() has returned, only its own action runs, when its own period has passed.",
      calling: "startTimer(.seconds(2)) { … }, just when another timer fires,"
    ) { runs in
      try runs.runEverySchedule { simulation in
        let world = TasksEnvironment(simulation)
        let old = ActionRecorder(world, lane: "old bell")
        let new = ActionRecorder(world)
        let before = try await firingCount(of: old, before: "startTimer(2 s)", in: world) {
          $0.startTimer(.seconds(2), new.action)
        }
        let situation = "A timer of 3 s had woken but not fired yet when one of 2 s was started."
        try runs.expect(
          old.times.count == before,
          "\(situation) The old action ran after startTimer() had returned.")
        try new.expectFirings(at: [.seconds(5)], runs, situation)
      }
    }

    Check(
      "1.9.from-the-action",
      "The action may start the timer anew, and that timer is one like any other.",
      calling: "startTimer(.seconds(3)) { startTimer(.seconds(2)) { … } }"
    ) { runs in
      for stopped in [false, true] {
        try runScenario(seeds: 3) { state, world in
          let bell = ActionRecorder(world)
          await state.startTimer(.seconds(3)) {
            guard state.isCurrentExecutor != false else { return }
            world.record("action", "startTimer(2 s)")
            state.assumeIsolated { $0.startTimer(.seconds(2), bell.action) }
          }
          try await world.clock.sleep(for: .seconds(4))
          if stopped {
            world.record("you", "stopTimer()")
            await state.stopTimer()
          }
          try await world.clock.sleep(for: .seconds(10))
          let situation = "A timer fired at 3 s, and its action started one of 2 s"
          try bell.expectFirings(
            at: stopped ? [] : [.seconds(5)], runs,
            situation + (stopped ? ", which was stopped at 4 s." : "."))
        }
      }
    }
  }

  /// Starts a timer of 3 s, makes a call when it has woken but not fired yet, and waits for 10 s.
  ///
  /// - Returns: how often the bell had rung when the call returned.
  private static func firingCount(
    of bell: ActionRecorder, before name: String, in world: TasksEnvironment,
    _ call: @Sendable (isolated State) -> Void
  ) async throws -> Int {
    let state = world.makeState(State.self)
    await state.startTimer(.seconds(3), bell.action)
    try await world.clock.sleep(for: .seconds(3))
    let count = await state.visit { state in
      call(state)
      world.record("you", "\(name) returned")
      return bell.times.count
    }
    try await world.clock.sleep(for: .seconds(10))
    return count
  }
}

/// What a timer sets going, and a record of when it did.
private struct ActionRecorder: Sendable {
  private let world: TasksEnvironment
  private let name: String
  private let firings: TimedValues<Void>

  init(_ world: TasksEnvironment, lane name: String = "bell") {
    self.world = world
    self.name = name
    firings = TimedValues(world)
  }

  var times: [Duration] { firings.times }

  var action: @Sendable () -> Void {
    {
      world.record(name, "rings")
      firings.add(())
    }
  }

  /// - Throws: a finding that begins with `situation`, and says when the action ran.
  func expectFirings(at expected: [Duration], _ runs: CheckContext, _ situation: String) throws {
    func told(_ times: [Duration]) -> String {
      times.isEmpty ? "never" : "at " + times.map(ResultFormatter.describe).joined(separator: ", ")
    }
    guard times != expected else { return }
    let ran = times.isEmpty ? "The action never ran." : "The action ran \(told(times))."
    throw runs.violation("\(situation) \(ran)", reference: told(expected))
  }
}
