internal import Contracts
internal import Curriculum
internal import Grading
internal import Simulator

/// 2.1: what can happen, before anything is repaired.
///
/// The right answers are not written down here. They are found by running a counter of the mistaken
/// kind in every order of its reads and writes, and are the same for every `State`.
extension CounterChecks {
  @Checks static var racePredictionChecks: [Check] {
    boundsChecks

    Check(
      "2.1.no-task", "A counter that no task increments stays where it was.",
      section: "chapter 2, Predict", calling: "finalValues(tasks: 0)"
    ) { runs in
      let said = try predictedRange(tasks: 0)
      try runs.expect(
        said == 0...0,
        "Without any task the counter stays at 0.", [Fact("it said", "\(said)")],
        reference: "0...0")
    }

    losingScheduleChecks
  }

  private static func predictedRange(tasks: Int) throws -> ClosedRange<Int> {
    let simulation = Simulation(schedule: .inOrder, limits: .grading)
    return try simulation.run { _ in await makeState().finalValues(tasks: tasks) }
  }

  /// The orders to try: all of them for few tasks, and the two extremes for many.
  private static func interleavings(tasks: Int) -> [[CounterEvent]] {
    guard tasks > 3 else { return ReadWaitWriteCounter.interleavings(tasks: tasks) }
    let numbers = 1...tasks
    return [
      numbers.map { .read($0) } + numbers.map { .write($0) },
      numbers.flatMap { [CounterEvent.read($0), .write($0)] },
    ]
  }

  @Checks private static var boundsChecks: [Check] {
    Checks.defaults(calling: "finalValues(tasks: n)", section: "chapter 2, Predict")

    Check(
      "2.1.least", "The least value is the one that the worst order of reads and writes leaves."
    ) { runs in
      for tasks in [1, 2, 3, 10] {
        let said = try predictedRange(tasks: tasks)
        let seen = try replays(tasks)
        guard let least = seen.min(by: { $0.value < $1.value }) else { continue }
        if least.value < said.lowerBound {
          throw counterexample(runs, tasks, said, least, "is left with \(least.value)")
        }
        if said.lowerBound < least.value {
          throw runs.violation(
            "No order of \(describeTasks(tasks)) leaves the counter at \(said.lowerBound).",
            [
              Fact("tried", describeSearch(tasks: tasks, seen.count)),
              Fact("least seen", "\(least.value)"), Fact("it said", "\(said)"),
            ], reference: "\(least.value)...")
        }
      }
    }

    Check(
      "2.1.greatest",
      "The greatest value is the one that the best order of reads and writes leaves."
    ) { runs in
      for tasks in [1, 2, 3, 10] {
        let said = try predictedRange(tasks: tasks)
        let seen = try replays(tasks)
        guard let most = seen.max(by: { $0.value < $1.value }) else { continue }
        if most.value > said.upperBound {
          throw counterexample(runs, tasks, said, most, "gets to \(most.value)")
        }
        if said.upperBound > most.value {
          throw runs.violation(
            "No order of \(describeTasks(tasks)) brings the counter to \(said.upperBound).",
            [
              Fact("tried", describeSearch(tasks: tasks, seen.count)),
              Fact("greatest seen", "\(most.value)"), Fact("it said", "\(said)"),
            ], reference: "...\(most.value)")
        }
      }
    }
  }

  private typealias ReplayedRun = (value: Int, trace: [TaskEvent])

  private static func replays(_ tasks: Int) throws -> [ReplayedRun] {
    try interleavings(tasks: tasks).map(ReadWaitWriteCounter.replay)
  }

  private static func counterexample(
    _ runs: CheckContext, _ tasks: Int, _ said: ClosedRange<Int>, _ replay: ReplayedRun,
    _ end: String
  ) -> RuleViolation {
    var finding = runs.violation(
      "In the order below, a counter that \(describeTasks(tasks)) increment \(end).",
      [Fact("it said", "\(said)")])
    finding.trace = replay.trace
    return finding
  }

  private static func describeTasks(_ tasks: Int) -> String {
    tasks == 1 ? "1 task" : "\(tasks) tasks"
  }

  private static func describeSearch(tasks: Int, _ count: Int) -> String {
    if tasks > 3 { return "the order that loses most and the one that loses nothing" }
    return count == 1 ? "the one order there is" : "all \(count) orders"
  }
}

// MARK: - The schedule that loses an update

extension CounterChecks {
  private static func losingSchedule() throws -> [CounterEvent] {
    let simulation = Simulation(schedule: .inOrder, limits: .grading)
    return try simulation.run { _ in await makeState().losingSchedule() }
  }

  @Checks private static var losingScheduleChecks: [Check] {
    Checks.defaults(calling: "losingSchedule()", section: "chapter 2, Predict")

    Check("2.1.legal", "Each task reads once, and then writes once.") { runs in
      let order = try losingSchedule()
      if let problem = validationError(in: order) {
        throw runs.violation(problem, [Fact("it said", describe(order))])
      }
    }

    Check("2.1.loses", "An update is lost when two tasks read the same value and both write.") {
      runs in
      let order = try losingSchedule()
      let replay = try ReadWaitWriteCounter.replay(order)
      if replay.value == order.count / 2 {
        var finding = runs.violation(
          "In this order nothing is lost: the counter ends at \(replay.value), as it should.",
          [Fact("it said", describe(order))])
        finding.trace = replay.trace
        throw finding
      }
    }
  }

  private static func describe(_ order: [CounterEvent]) -> String {
    order.isEmpty ? "nothing at all" : order.map(\.description).joined(separator: ", ")
  }

  /// What is wrong with an order before it is even run.
  private static func validationError(in order: [CounterEvent]) -> String? {
    var hasWritten: [Int: Bool] = [:]
    for event in order {
      switch event {
      case .read(let number):
        if hasWritten[number] != nil { return "Task \(number) reads a second time." }
        hasWritten[number] = false
      case .write(let number):
        guard let done = hasWritten[number] else {
          return "Task \(number) writes before it has read."
        }
        if done { return "Task \(number) writes a second time." }
        hasWritten[number] = true
      }
    }
    if let unfinished = hasWritten.filter({ !$0.value }).keys.min() {
      return "Task \(unfinished) reads and never writes."
    }
    if hasWritten.count < 2 { return "It takes at least two tasks to lose an update." }
    return nil
  }
}
