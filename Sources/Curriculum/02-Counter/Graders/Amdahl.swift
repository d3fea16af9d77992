internal import Contracts
internal import Lab
internal import Platform
internal import Simulator

/// A measurement that takes its time, and knows whether its task holds the total meanwhile.
struct SimulatedSample: Sample {
  /// The error of a measurement that fails.
  static let unreadable = Trouble("Unreadable()")

  let task: Int
  let ledger: Ledger
  let value: Int
  var duration: Duration = .zero
  var fails = false
  let evaluations = Shared(0)
  let wasUnderLock = Shared(false)

  func evaluate() async throws -> Int {
    evaluations.value += 1
    if ledger.holders.value[1] == task { wasUnderLock.value = true }
    ledger.tell(task, "evaluates")
    try await ledger.simulation.clock.sleep(for: duration)
    if fails { throw Self.unreadable }
    ledger.tell(task, "has \(value)")
    return value
  }
}

/// 2.8: work that can be done side by side is done before the lock is taken.
extension CounterChecks {
  @Checks static var amdahl: [Check] {
    Checks.all(calling: "add(sample, to: total)", section: "chapter 2, Amdahl again")

    Check("2.8.adds", "The result of the sample is added to the total.") { runs in
      try runs.once { simulation in
        let ledger = Ledger(simulation, balances: [1: 10])
        await addAll(1, to: ledger)
        try judgeTotal(runs, ledger, 11, "The total was 10, and a sample of 1 was added.")
      }
    }

    Check("2.8.once", "A sample is evaluated once.") { runs in
      for fails in [false, true] {
        try runs.once { simulation in
          let ledger = Ledger(simulation, balances: [1: 10])
          let count = await addAll(1, to: ledger, fails: fails)[0].evaluations.value
          try runs.expect(
            count == 1,
            "One sample was evaluated \(count) times.", [Fact("evaluated", "\(count) times")],
            reference: "once")
        }
      }
    }

    Check("2.8.holds", "The total is read and written only by the task that holds its lock.") {
      runs in
      try runs.once { simulation in
        let ledger = Ledger(simulation, balances: [1: 10])
        await addAll(1, to: ledger)
        try ledger.judgeMisuse(runs)
      }
    }

    Check("2.8.lets-go", "The lock is always given back; a failure is thrown on, and adds nothing.")
    { runs in
      for fails in [false, true] {
        try runs.once { simulation in
          let ledger = Ledger(simulation, balances: [1: 10])
          let failures = Shared<[String]>([])
          await addAll(1, to: ledger, fails: fails, listing: failures)
          let outcome = fails ? "The sample could not be evaluated" : "A sample was added"
          try ledger.judgeHeld(runs, "\(outcome), and afterwards the lock was still held.")
          try judgeTotal(runs, ledger, fails ? 10 : 11, "\(outcome), and the total is wrong.")
          let expected = fails ? ["\(SimulatedSample.unreadable)"] : []
          if failures.value != expected {
            let silence = failures.value.isEmpty ? "said nothing of it" : "threw another error"
            let happened = fails ? silence : "threw an error"
            throw runs.broken(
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
        await addAll(tasks, to: ledger)
        try ledger.judgeMisuse(runs)
        try judgeTotal(
          runs, ledger, 10 + tasks * (tasks + 1) / 2,
          "\(tasks) tasks added a sample each, and not all of them are in the total.")
      }
      for tasks in 2...3 { try runs.everySchedule { try await judge($0, tasks) } }
      try runs.seeds(50) { try await judge($0, 10) }
    }

    Check("2.8.outside", "The lock is held only for what must be done one at a time.") { runs in
      try runs.once { simulation in
        let ledger = Ledger(simulation, balances: [1: 0], access: .milliseconds(5))
        let samples = Shared<[SimulatedSample]>([])
        let early = await withDiscardingTaskGroup { group in
          group.addTask {
            samples.value = await addAll(3, to: ledger, slow: [1: .seconds(3)], taking: .seconds(1))
          }
          try? await simulation.clock.sleep(for: .milliseconds(1500))
          return ledger.balances[1] ?? 0
        }
        // Two samples of 1 s, side by side, and twice 10 ms with the lock: there by 1.02 s.
        if early != 2 + 3 {
          let isUnderLock = samples.value.contains(where: \.wasUnderLock.value)
          var finding = runs.broken(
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
      try runs.once { simulation in
        let ledger = Ledger(simulation, balances: [1: 10])
        let failures = Shared<[String]>([])
        let state = makeState()
        await simulation.play([
          ledger.occupy(1, by: 2),
          Entrance(1) {
            await simulation.cancel(atSecond: 2, saying: { ledger.tell(1, "is cancelled") }) {
              await addAll(1, by: state, to: ledger, listing: failures)
            }
          },
        ])
        try ledger.judgeMisuse(runs)
        let happened = "Task 1 was cancelled while it waited for the total's lock"
        try ledger.judgeHeld(runs, "\(happened), and the lock is still held.")
        try judgeTotal(runs, ledger, 10, "\(happened), and the total changed.")
        try runs.expect(
          !failures.value.isEmpty,
          "\(happened), and its caller does not get to know it.",
          [Fact("it threw", "nothing")], reference: "CancellationError()")
        await addAll(1, by: state, to: ledger)
        try judgeTotal(runs, ledger, 11, "\(happened). Then another sample of 1 was added.")
      }
      // Reading and writing take 2 s each, and it is cancelled in the middle of both.
      for second in [1, 3] {
        try runs.once { simulation in
          let ledger = Ledger(simulation, balances: [1: 10], access: .seconds(2))
          let failures = Shared<[String]>([])
          await simulation.cancel(atSecond: second, saying: { ledger.tell(1, "is cancelled") }) {
            await addAll(1, to: ledger, listing: failures)
          }
          try judgeTotal(
            runs, ledger, failures.value.isEmpty ? 11 : 10,
            "Cancelled while it added 1 to 10, it "
              + (failures.value.isEmpty ? "threw nothing." : "threw an error."))
        }
      }
    }
  }

  /// Adds a sample for each task, all at once: task 1 the value 1, task 2 the value 2, and so on.
  @discardableResult
  private static func addAll(
    _ tasks: Int, by state: State = makeState(), to ledger: Ledger, slow: [Int: Duration] = [:],
    taking duration: Duration = .zero, fails: Bool = false,
    listing failures: Shared<[String]> = Shared([])
  ) async -> [SimulatedSample] {
    let samples = (1...tasks).map {
      SimulatedSample(
        task: $0, ledger: ledger, value: $0, duration: slow[$0] ?? duration, fails: fails)
    }
    await atOnce(tasks) { number in
      {
        do { try await state.add(samples[number - 1], to: ledger.account(1, for: number)) } catch {
          failures.value.append("\(error)")
        }
      }
    }
    return samples
  }

  private static func judgeTotal(
    _ runs: CheckRuns, _ ledger: Ledger, _ expected: Int, _ happened: String
  ) throws {
    let total = ledger.balances[1] ?? 0
    try runs.expect(
      total == expected, happened, [Fact("total", "\(total)")], reference: "\(expected)")
  }
}
