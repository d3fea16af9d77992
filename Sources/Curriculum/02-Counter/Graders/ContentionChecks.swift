internal import Contracts
internal import Grading
internal import Platform
internal import Simulator

/// A measurement that takes its time, and knows whether its task holds the total meanwhile.
struct SimulatedSample: Sample {
  /// The error of a measurement that fails.
  static let unreadable = WorkbookError("Unreadable()")

  let task: Int
  let ledger: Ledger
  let value: Int
  var duration: Duration = .zero
  var fails = false
  let evaluationCount = Locked(0)
  let wasUnderLock = Locked(false)

  func evaluate() async throws -> Int {
    evaluationCount.value += 1
    if ledger.holders.value[1] == task { wasUnderLock.value = true }
    ledger.record(task, "evaluates")
    try await ledger.simulation.clock.sleep(for: duration)
    if fails { throw Self.unreadable }
    ledger.record(task, "has \(value)")
    return value
  }
}

/// 2.8: work that can be done side by side is done before the lock is taken.
extension CounterChecks {
  @Checks static var contentionChecks: [Check] {
    Checks.defaults(calling: "add(sample, to: total)", section: "chapter 2, Amdahl again")

    Check("2.8.adds", "The result of the sample is added to the total.") { runs in
      try runs.runOnce { simulation in
        let ledger = Ledger(simulation, balances: [1: 10])
        await addSamples(1, to: ledger)
        try expectTotal(runs, ledger, 11, "The total was 10, and a sample of 1 was added.")
      }
    }

    Check("2.8.once", "A sample is evaluated once.") { runs in
      for fails in [false, true] {
        try runs.runOnce { simulation in
          let ledger = Ledger(simulation, balances: [1: 10])
          let count = await addSamples(1, to: ledger, fails: fails)[0].evaluationCount.value
          try runs.expect(
            count == 1,
            "One sample was evaluated \(count) times.", [Fact("evaluated", "\(count) times")],
            reference: "once")
        }
      }
    }

    Check("2.8.holds", "The total is read and written only by the task that holds its lock.") {
      runs in
      try runs.runOnce { simulation in
        let ledger = Ledger(simulation, balances: [1: 10])
        await addSamples(1, to: ledger)
        try ledger.expectNoMisuse(runs)
      }
    }

    Check("2.8.lets-go", "The lock is always given back; a failure is thrown on, and adds nothing.")
    { runs in
      for fails in [false, true] {
        try runs.runOnce { simulation in
          let ledger = Ledger(simulation, balances: [1: 10])
          let failures = Locked<[String]>([])
          await addSamples(1, to: ledger, fails: fails, errors: failures)
          let outcome = fails ? "The sample could not be evaluated" : "A sample was added"
          try ledger.expectNoLocksHeld(runs, "\(outcome), and afterwards the lock was still held.")
          try expectTotal(runs, ledger, fails ? 10 : 11, "\(outcome), and the total is wrong.")
          let expected = fails ? ["\(SimulatedSample.unreadable)"] : []
          if failures.value != expected {
            let silence = failures.value.isEmpty ? "said nothing of it" : "threw another error"
            let happened = fails ? silence : "threw an error"
            throw runs.violation(
              "\(outcome), and add \(happened).",
              [Fact("it threw", failures.value.first ?? "nothing")],
              reference: expected.first ?? "nothing")
          }
        }
      }
    }

    Check("2.8.every-sample", "Every sample counts, in whatever order the tasks take turns.") {
      runs in
      @Sendable func judge(_ simulation: Simulation, _ tasks: Int) async throws {
        let ledger = Ledger(simulation, balances: [1: 10])
        await addSamples(tasks, to: ledger)
        try ledger.expectNoMisuse(runs)
        try expectTotal(
          runs, ledger, 10 + tasks * (tasks + 1) / 2,
          "\(tasks) tasks added a sample each, and not all of them are in the total.")
      }
      for tasks in 2...3 { try runs.runEverySchedule { try await judge($0, tasks) } }
      try runs.runSeeds(50) { try await judge($0, 10) }
    }

    Check("2.8.outside", "The lock is held only for what must be done one at a time.") { runs in
      try runs.runOnce { simulation in
        let ledger = Ledger(simulation, balances: [1: 0], accessTime: .milliseconds(5))
        let samples = Locked<[SimulatedSample]>([])
        let early = await withDiscardingTaskGroup { group in
          group.addTask {
            samples.value = await addSamples(
              3, to: ledger, slow: [1: .seconds(3)], taking: .seconds(1))
          }
          try? await simulation.clock.sleep(for: .milliseconds(1500))
          return ledger.balances[1] ?? 0
        }
        // Two samples of 1 s, side by side, and twice 10 ms with the lock: there by 1.02 s.
        if early != 2 + 3 {
          let isUnderLock = samples.value.contains(where: \.wasUnderLock.value)
          var finding = runs.violation(
            isUnderLock
              ? "A sample was evaluated while its task held the lock, and the others had to wait."
              : "One sample takes 3 s, two take 1 s, and the two had to wait for the one.",
            [Fact("total after 1.5 s", "\(early)")], reference: "5")
          finding.trace = simulation.trace.filter { $0.time <= .milliseconds(1500) }
          throw finding
        }
      }
    }

    Check("2.8.cancelled", "Cancelled while it waits for the lock, it throws, and adds nothing.") {
      runs in
      try runs.runOnce { simulation in
        let ledger = Ledger(simulation, balances: [1: 10])
        let failures = Locked<[String]>([])
        let state = makeState()
        await simulation.runScheduled([
          ledger.hold(1, by: 2),
          ScheduledTask(1) {
            await simulation.cancel(atSecond: 2, onCancel: { ledger.record(1, "is cancelled") }) {
              await addSamples(1, on: state, to: ledger, errors: failures)
            }
          },
        ])
        try ledger.expectNoMisuse(runs)
        let happened = "Task 1 was cancelled while it waited for the total's lock"
        try ledger.expectNoLocksHeld(runs, "\(happened), and the lock is still held.")
        try expectTotal(runs, ledger, 10, "\(happened), and the total changed.")
        try runs.expect(
          !failures.value.isEmpty,
          "\(happened), and its caller does not get to know it.",
          [Fact("it threw", "nothing")], reference: "CancellationError()")
        await addSamples(1, on: state, to: ledger)
        try expectTotal(runs, ledger, 11, "\(happened). Then another sample of 1 was added.")
      }
      // Reading and writing take 2 s each, and it is cancelled in the middle of both.
      for second in [1, 3] {
        try runs.runOnce { simulation in
          let ledger = Ledger(simulation, balances: [1: 10], accessTime: .seconds(2))
          let failures = Locked<[String]>([])
          await simulation.cancel(atSecond: second, onCancel: { ledger.record(1, "is cancelled") })
          {
            await addSamples(1, to: ledger, errors: failures)
          }
          try expectTotal(
            runs, ledger, failures.value.isEmpty ? 11 : 10,
            "Cancelled while it added 1 to 10, it "
              + (failures.value.isEmpty ? "threw nothing." : "threw an error."))
        }
      }
    }
  }

  /// Adds a sample for each task, all at once: task 1 the value 1, task 2 the value 2, and so on.
  @discardableResult
  private static func addSamples(
    _ tasks: Int, on state: State = makeState(), to ledger: Ledger, slow: [Int: Duration] = [:],
    taking duration: Duration = .zero, fails: Bool = false,
    errors failures: Locked<[String]> = Locked([])
  ) async -> [SimulatedSample] {
    let samples = (1...tasks).map {
      SimulatedSample(
        task: $0, ledger: ledger, value: $0, duration: slow[$0] ?? duration, fails: fails)
    }
    await runConcurrently(tasks) { number in
      {
        do { try await state.add(samples[number - 1], to: ledger.account(1, for: number)) } catch {
          failures.value.append("\(error)")
        }
      }
    }
    return samples
  }

  private static func expectTotal(
    _ runs: CheckContext, _ ledger: Ledger, _ expected: Int, _ happened: String
  ) throws {
    let total = ledger.balances[1] ?? 0
    try runs.expect(
      total == expected, happened, [Fact("total", "\(total)")], reference: "\(expected)")
  }
}
