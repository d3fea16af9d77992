internal import Contracts
internal import Grading
internal import Platform
internal import Simulator

/// A slow sample that records whether its task held the total's lock during the evaluation.
struct SimulatedSample: Sample {
  static let evaluationError = WorkbookError("Unreadable()")

  let task: Int
  let ledger: Ledger
  let value: Int
  var duration: Duration = .zero
  var fails = false
  let evaluationCount = SharedVariable(0)
  let wasUnderLock = SharedVariable(false)

  func evaluate() async throws -> Int {
    evaluationCount.value += 1
    if ledger.holders.value[1] == task { wasUnderLock.value = true }
    ledger.record(task, "starts evaluating")
    try await ledger.simulation.clock.sleep(for: duration)
    if fails { throw Self.evaluationError }
    ledger.record(task, "evaluates to \(value)")
    return value
  }
}

/// Step 2.8: keeping slow work outside the critical section.
extension CounterChecks {
  @Checks static var contentionChecks: [Check] {
    Checks.defaults(call: "add(sample, to: total)", section: "chapter 2, Lock contention")

    Check("2.8.adds", "The sample's result is added to the total.") { check in
      try check.runOnce { simulation in
        let ledger = Ledger(simulation, balances: [1: 10])
        await addSamples(1, to: ledger)
        try expectTotal(check, ledger, 11, "Adding 1 to a total of 10 gave the wrong result.")
      }
    }

    Check("2.8.once", "Each sample is evaluated exactly once.") { check in
      for fails in [false, true] {
        try check.runOnce { simulation in
          let ledger = Ledger(simulation, balances: [1: 10])
          let count = await addSamples(1, to: ledger, fails: fails)[0].evaluationCount.value
          try check.expect(
            count == 0 ? "The sample was never evaluated." : "The sample was evaluated repeatedly.",
            equal: ComparedValue("evaluation count", expected: 1, actual: count))
        }
      }
    }

    Check("2.8.holds-lock", "Only the lock's holder reads or writes the total (account 1).") {
      check in
      try check.runOnce { simulation in
        let ledger = Ledger(simulation, balances: [1: 10])
        await addSamples(1, to: ledger)
        try ledger.expectNoMisuse(check)
      }
    }

    Check("2.8.unlocks", "The lock is always released. On an error, add throws and adds nothing.") {
      check in
      for fails in [false, true] {
        try check.runOnce { simulation in
          let ledger = Ledger(simulation, balances: [1: 10])
          let errors = SharedVariable<[String]>([])
          await addSamples(1, to: ledger, fails: fails, errors: errors)
          let context = fails ? "The evaluation failed" : "The evaluation succeeded"
          try ledger.expectNoLocksHeld(check, "\(context), but add never released the lock.")
          try expectTotal(check, ledger, fails ? 10 : 11, "\(context), but the total is wrong.")
          let expected = fails ? ["\(SimulatedSample.evaluationError)"] : []
          var problem =
            errors.value.isEmpty ? "didn't propagate the error" : "threw a different error"
          if !fails { problem = "threw an error" }
          try check.expect(
            errors.value == expected, "\(context), but add \(problem).",
            expected: expected.first.map { "throws \($0)" } ?? "returns normally",
            actual: errors.value.first.map { "throws \($0)" } ?? "returns normally")
        }
      }
    }

    Check("2.8.every-sample", "No sample is lost, no matter how the tasks interleave.") { check in
      @Sendable func verify(_ simulation: Simulation, _ tasks: Int) async throws {
        let ledger = Ledger(simulation, balances: [1: 10])
        await addSamples(tasks, to: ledger)
        try ledger.expectNoMisuse(check)
        try expectTotal(
          check, ledger, 10 + tasks * (tasks + 1) / 2,
          "\(tasks) tasks each added a sample, but the total doesn't include them all.")
      }
      for tasks in 2...3 { try check.runEverySchedule { try await verify($0, tasks) } }
      try check.runSeeds(50) { try await verify($0, 10) }
    }

    Check("2.8.critical-section", "The lock is held only for work that needs exclusive access.") {
      check in
      try check.runOnce { simulation in
        let ledger = Ledger(simulation, balances: [1: 0], accessTime: .milliseconds(5))
        let samples = SharedVariable<[SimulatedSample]>([])
        let earlyTotal = await withDiscardingTaskGroup { group in
          group.addTask {
            samples.value = await addSamples(
              3, to: ledger, overrides: [1: .seconds(3)], duration: .seconds(1))
          }
          try? await simulation.clock.sleep(for: .milliseconds(1500))
          return ledger.balances[1] ?? 0
        }
        // The two 1 s samples overlap and then hold the lock for 10 ms each, finishing by 1.02 s.
        if earlyTotal != 2 + 3 {
          let isUnderLock = samples.value.contains(where: \.wasUnderLock.value)
          var violation = check.violation(
            isUnderLock
              ? "A sample was evaluated while its task held the lock, so the others had to wait."
              : "Two samples take only 1 s to evaluate, but they waited for one that takes 3 s.",
            expected: isUnderLock
              ? "evaluates without the lock" : "both 1 s samples (2 and 3) added by 1.5 s",
            actual: isUnderLock
              ? "evaluates while holding the lock" : "total \(earlyTotal) at 1.5 s")
          violation.trace = simulation.trace.filter { $0.time <= .milliseconds(1500) }
          throw violation
        }
      }
    }

    Check("2.8.cancelled", "A task canceled while waiting for the lock throws and adds nothing.") {
      check in
      try check.runOnce { simulation in
        let ledger = Ledger(simulation, balances: [1: 10])
        let errors = SharedVariable<[String]>([])
        let state = makeState()
        await simulation.runScheduled([
          ledger.holdLock(account: 1, task: 2),
          ScheduledTask(atSecond: 1) {
            await simulation.runAndCancel(atSecond: 2, onCancel: ledger.recordCancellation) {
              await addSamples(1, state: state, to: ledger, errors: errors)
            }
          },
        ])
        try ledger.expectNoMisuse(check)
        let context = "Task 1 was canceled while waiting for the total's lock"
        try ledger.expectNoLocksHeld(check, "\(context), but the lock is still held.")
        try expectTotal(check, ledger, 10, "\(context), but the total changed.")
        try check.expect(
          !errors.value.isEmpty, "\(context), but add didn't throw.",
          expected: "throws CancellationError()", actual: "returns normally")
        await addSamples(1, state: state, to: ledger)
        try expectTotal(check, ledger, 11, "\(context), and the next add gave the wrong total.")
      }
    }

    Check(
      "2.8.cancel-race",
      "Whenever add is canceled, it either finishes or throws without adding anything. Either way, "
        + "it releases the lock."
    ) { check in
      try check.runCancelingAtEveryPoint(seeds: 16) { try await checkCanceledAdd($0, $1, check) }
    }.asEngine()

    Check(
      "2.8.any-samples",
      "The same rules hold for any samples and totals, including results that are zero, negative, "
        + "or repeated."
    ) { check in
      // Single samples come first, because their failures are easier to read.
      for (counts, seeds) in [([1], 20), ([2, 3, 4], 20), ([70], 1)] as [([Int], UInt64)] {
        try check.runSeeds(seeds) { simulation in
          let ledger = Ledger(simulation, balances: [1: simulation.rng.pick(0, 10), 2: 0])
          let state = makeState()
          for _ in 1...3 {
            try await checkRandomAdds(simulation.rng.pick(from: counts), state, ledger, check)
          }
        }
      }
    }.asEngine()
  }

  /// Adds random samples concurrently, each to one of two totals.
  private static func checkRandomAdds(
    _ count: Int, _ state: State, _ ledger: Ledger, _ check: CheckContext
  ) async throws {
    let simulation: Simulation = ledger.simulation
    let samples = (1...count).map {
      SimulatedSample(
        task: $0, ledger: ledger, value: simulation.rng.pick(0, 0, 1, 7, 7, -7, -20, 1 << 40),
        duration: .seconds(simulation.rng.int(in: 0...2)), fails: simulation.rng.oneIn(4))
    }
    let totals: [Int] = samples.map { _ in simulation.rng.pick(1, 1, 2) }
    var expected: [Int: Int] = ledger.balances
    let start: Duration = simulation.now
    let outcomes = TaskResults<String>()
    @Sendable func outcome(_ error: (any Error)?, after time: Duration) -> String {
      "\(error.map { "throws \($0)" } ?? "returns") after \(ResultFormatter.describe(time))"
    }
    await runConcurrently(count) { number in
      {
        var failure: (any Error)?
        do {
          let total = ledger.account(totals[number - 1], task: number)
          try await state.add(samples[number - 1], to: total)
        } catch {
          failure = error
        }
        outcomes[number] = outcome(failure, after: simulation.now - start)
      }
    }
    try ledger.expectNoMisuse(check)
    try ledger.expectNoLocksHeld(check, "Every call has ended, but a lock is still held.")
    for (sample, total) in zip(samples, totals) {
      if !sample.fails { expected[total, default: 0] += sample.value }
      let error: WorkbookError? = sample.fails ? SimulatedSample.evaluationError : nil
      try check.expect(
        "Task \(sample.task)'s call should depend only on one evaluation of its own sample.",
        equal: ComparedValue(
          "it", expected: outcome(error, after: sample.duration),
          actual: outcomes[sample.task] ?? "never ends"),
        ComparedValue("evaluation count", expected: 1, actual: sample.evaluationCount.value))
    }
    try check.expect(
      "The totals don't match the samples that were added to them.",
      equal: balances(of: ledger, expected: expected))
  }

  private static func checkCanceledAdd(
    _ simulation: Simulation, _ canceler: Canceler, _ check: CheckContext
  ) async throws {
    let ledger = Ledger(
      simulation, balances: [1: 10], accessTime: .seconds(simulation.rng.pick(0, 1)))
    let samples = (1...simulation.rng.int(in: 1...3)).map {
      SimulatedSample(
        task: $0, ledger: ledger, value: $0, duration: .seconds(simulation.rng.int(in: 0...2)))
    }
    let state = makeState()
    let errors = TaskResults<String>()
    await canceler.runFirst(of: samples.count) { number in
      do { try await state.add(samples[number - 1], to: ledger.account(1, task: number)) } catch {
        errors[number] = "\(error)"
      }
      ledger.record(number, errors[number].map { "throws \($0)" } ?? "returns")
    }
    let context = "Task 1 \(canceler.summary)"
    try ledger.expectNoMisuse(check)
    try ledger.expectNoLocksHeld(check, "\(context), and the lock was never released.")
    for sample in samples.dropFirst(canceler.time == nil ? 0 : 1) {
      guard let error = errors[sample.task] else { continue }
      throw check.violation(
        "\(context), and task \(sample.task) got an error without being canceled.",
        expected: "returns normally", actual: "throws \(error)")
    }
    try expectTotal(
      check, ledger, samples.filter { errors[$0.task] == nil }.map(\.value).reduce(10, +),
      "\(context) and \(errors[1] == nil ? "returned" : "threw"). The total started at 10, and "
        + "should include the samples of exactly those calls that returned.")
  }

  /// Adds one sample per task, concurrently. Task 1 adds 1, task 2 adds 2, and so on.
  @discardableResult
  private static func addSamples(
    _ tasks: Int, state: State = makeState(), to ledger: Ledger, overrides: [Int: Duration] = [:],
    duration: Duration = .zero, fails: Bool = false,
    errors: SharedVariable<[String]> = SharedVariable([])
  ) async -> [SimulatedSample] {
    let samples = (1...tasks).map {
      SimulatedSample(
        task: $0, ledger: ledger, value: $0, duration: overrides[$0] ?? duration, fails: fails)
    }
    await runConcurrently(tasks) { number in
      {
        do { try await state.add(samples[number - 1], to: ledger.account(1, task: number)) } catch {
          errors.value.append("\(error)")
        }
      }
    }
    return samples
  }

  private static func expectTotal(
    _ check: CheckContext, _ ledger: Ledger, _ expected: Int, _ summary: String
  ) throws {
    try check.expect(
      summary, equal: ComparedValue("total", expected: expected, actual: ledger.balances[1] ?? 0))
  }
}
