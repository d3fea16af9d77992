package import Contracts
package import Grading
internal import Platform

extension TasksContract {
  package static var grader: any ChapterGrader.Type { TasksChecks<Self>.self }
}

/// The grader for chapter 1.
enum TasksChecks<State: TasksContract>: SimulationProvider {
  /// Returns the checks for a step, in the order they run.
  ///
  /// Only the first failure is shown, so a check that pinpoints a bug must come before the checks
  /// that would only see its symptoms.
  static func checks(for step: StepID, extraRuns: Int = 0) -> [Check] {
    stepChecks(for: step).map { $0.explainingClockPolling(in: step) }
  }

  private static func stepChecks(for step: StepID) -> [Check] {
    switch step {
    case "1.1": sequentialReadChecks
    case "1.2": concurrentReadChecks
    case "1.3": taskGroupChecks
    case "1.4": blockingCallChecks
    case "1.5": yieldingChecks
    case "1.6": continuationChecks
    case "1.7": countdownChecks
    case "1.8": timeoutChecks
    case "1.9": timerChecks
    case "1.10": speedupChecks
    default: []
    }
  }

  /// Runs `body` once per seed, each time with a new `State` and `TasksEnvironment`.
  ///
  /// A violation points at `functions`, or at the call under test if there are none.
  static func runScenario(
    seeds: Int, durations: [String: Duration] = [:], missing: Set<String> = [],
    cleanupTime: Duration = .zero, throwsCustomError: Bool = false,
    suspecting functions: [String] = [],
    _ body: @escaping @Sendable (State, TasksEnvironment) async throws -> Void
  ) throws {
    try runWithSeeds(seeds) { simulation in
      let env = TasksEnvironment(
        simulation, durations: durations, missing: missing, cleanupTime: cleanupTime,
        throwsCustomError: throwsCustomError)
      do {
        try await body(env.makeState(State.self), env)
      } catch var violation as RuleViolation {
        violation.functions += functions
        throw violation
      }
    }
  }

  /// Returns a check of random histories that all test one statement.
  static func histories(
    _ step: StepID, _ statement: String, section: String, call: String, count: Int, length: Int,
    _ body:
      @escaping @Sendable (RandomHistory, RandomHistory.Property, TasksEnvironment) async throws ->
      Void
  ) -> Check {
    let property = RandomHistory.Property(statement, section: section)
    return .randomHistories(step: step, statement, call: call, count: count, length: length) {
      try await body($0, property, TasksEnvironment($0.simulation))
    }
  }

  static func format(_ time: Duration) -> String { ResultFormatter.describe(time) }

  /// Joins names into a list such as "a", "a and b", or "a, b, and c".
  static func list(_ names: [String]) -> String {
    guard let last = names.last, names.count > 1 else { return names.first ?? "nothing" }
    return names.dropLast().joined(separator: ", ") + (names.count > 2 ? ", and " : " and ") + last
  }

  static func files(_ names: [String]) -> String {
    names.isEmpty
      ? "no files" : "file\(names.count > 1 ? "s" : "") \(list(names.map { "\"\($0)\"" }))"
  }

  static func contents(of names: [String]) -> [String] { names.map(TasksEnvironment.fileContents) }
}

extension CheckContext {
  func expectReturned<Value: Equatable>(_ actual: Value, _ expected: Value, _ summary: String)
    throws
  {
    try expect(
      actual == expected, summary, expected: "returns \(String(reflecting: expected))",
      actual: "returns \(String(reflecting: actual))")
  }

  func expect<Value: Equatable>(
    _ outcome: CallOutcome<Value>, returns value: Value, _ summary: String
  ) throws {
    try expect(
      (try? outcome.result.get()) == value, summary,
      expected: "returns \(String(reflecting: value))", actual: outcome.summary)
  }

  func expect<Value>(_ outcome: CallOutcome<Value>, throws error: WorkbookError, _ summary: String)
    throws
  {
    try expect(
      outcome.error as? WorkbookError == error, summary, expected: "throws \(error)",
      actual: outcome.summary)
  }

  func expectCancellationError<Value>(_ outcome: CallOutcome<Value>, _ summary: String) throws {
    try expect(
      outcome.error is CancellationError, summary, expected: "throws CancellationError()",
      actual: outcome.summary)
  }
}
