internal import Contracts
internal import Curriculum
internal import Grading
internal import Simulator

/// Step 2.1: predicting the outcomes of a race condition.
///
/// The expected answers aren't hard-coded. They come from running a racy counter under different
/// interleavings of its reads and writes, so they're the same for every `State`.
extension CounterChecks {
  @Checks static var racePredictionChecks: [Check] {
    boundCheck("2.1.lower-bound", "lower bound", \.lowerBound, adjective: "worst") {
      $0.min { $0.value < $1.value }
    }
    boundCheck("2.1.upper-bound", "upper bound", \.upperBound, adjective: "best") {
      $0.max { $0.value < $1.value }
    }

    Check(
      "2.1.no-task", "With no tasks, the counter stays at 0.",
      section: "chapter 2, Predicting a race", call: "finalValues(tasks: 0)"
    ) { check in
      let range = try predictedRange(tasks: 0)
      try check.expect(
        "finalValues(tasks: 0) predicts a value other than 0.",
        equal: ComparedValue("returns", expected: 0...0, actual: range))
    }

    losingScheduleChecks
  }

  private static func predictedRange(tasks: Int) throws -> ClosedRange<Int> {
    let simulation = Simulation(schedule: .inOrder, limits: .grading)
    return try simulation.run { _ in await makeState().finalValues(tasks: tasks) }
  }

  /// Returns every interleaving, or only the best and worst cases for more than three tasks.
  private static func interleavings(tasks: Int) -> [[CounterEvent]] {
    guard tasks > 3 else { return ReadWaitWriteCounter.interleavings(tasks: tasks) }
    let numbers = 1...tasks
    return [
      numbers.map { .read($0) } + numbers.map { .write($0) },
      numbers.flatMap { [CounterEvent.read($0), .write($0)] },
    ]
  }

  private typealias ReplayedRun = (value: Int, trace: [TaskEvent])

  /// Returns a check that a predicted bound equals the final value of the best or worst run.
  private static func boundCheck(
    _ id: String, _ name: String, _ bound: @escaping @Sendable (ClosedRange<Int>) -> Int,
    adjective: String, _ mostExtreme: @escaping @Sendable ([ReplayedRun]) -> ReplayedRun?
  ) -> Check {
    Check(
      id, "The \(name) is the final value after the \(adjective) interleaving.",
      section: "chapter 2, Predicting a race", call: "finalValues(tasks: n)"
    ) { check in
      for tasks in [1, 2, 3, 10] {
        let range = try predictedRange(tasks: tasks)
        let runs = try RunLog.withSideRun {
          try interleavings(tasks: tasks).map(ReadWaitWriteCounter.replay)
        }
        guard let extreme = mostExtreme(runs), bound(range) != extreme.value else { continue }
        let taskCount = tasks == 1 ? "1 task" : "\(tasks) tasks"
        let (expected, actual) = ("\(name) \(extreme.value)", "\(name) \(bound(range))")
        let returned = Fact("returned", "\(range)")
        if range.contains(extreme.value) {
          throw check.violation(
            "With \(taskCount), no interleaving leaves the counter at \(bound(range)).",
            [Fact("tried", describeSearch(tasks: tasks, runs.count)), returned], expected: expected,
            actual: actual)
        }
        var violation = check.violation(
          "With \(taskCount), the interleaving below yields \(extreme.value), outside your range.",
          [returned], expected: expected, actual: actual)
        violation.trace = extreme.trace
        throw violation
      }
    }
  }

  private static func describeSearch(tasks: Int, _ count: Int) -> String {
    if tasks > 3 { return "the interleavings that lose the most and the fewest updates" }
    return count == 1 ? "the only interleaving" : "all \(count) interleavings"
  }
}

extension CounterChecks {
  private static func lostUpdateInterleaving() throws -> [CounterEvent] {
    let simulation = Simulation(schedule: .inOrder, limits: .grading)
    return try simulation.run { _ in await makeState().lostUpdateInterleaving() }
  }

  @Checks private static var losingScheduleChecks: [Check] {
    Checks.defaults(call: "lostUpdateInterleaving()", section: "chapter 2, Predicting a race")

    Check("2.1.legal", "Each task reads once and then writes once.") { check in
      let order = try lostUpdateInterleaving()
      if let problem = validationError(in: order) {
        throw check.violation(
          problem, expected: "two or more tasks, each with a read and then a write",
          actual: describe(order))
      }
    }

    Check("2.1.lost-update", "An update is lost when two tasks read the same value and both write.")
    {
      check in
      let order = try lostUpdateInterleaving()
      let replay = try RunLog.withSideRun { try ReadWaitWriteCounter.replay(order) }
      if replay.value == order.count / 2 {
        var violation = check.violation(
          "This interleaving doesn't lose an update.", [Fact("returned", describe(order))],
          expected: "final value below \(replay.value)", actual: "final value \(replay.value)")
        violation.trace = replay.trace
        throw violation
      }
    }
  }

  private static func describe(_ order: [CounterEvent]) -> String {
    order.isEmpty ? "an empty schedule" : order.map(\.description).joined(separator: ", ")
  }

  private static func validationError(in order: [CounterEvent]) -> String? {
    var hasWritten: [Int: Bool] = [:]
    for event in order {
      switch event {
      case .read(let number):
        if hasWritten[number] != nil { return "Task \(number) reads twice." }
        hasWritten[number] = false
      case .write(let number):
        guard let done = hasWritten[number] else { return "Task \(number) writes before it reads." }
        if done { return "Task \(number) writes twice." }
        hasWritten[number] = true
      }
    }
    if let unfinished = hasWritten.filter({ !$0.value }).keys.min() {
      return "Task \(unfinished) reads but never writes."
    }
    return hasWritten.count < 2 ? "It takes at least two tasks to lose an update." : nil
  }
}
