package import Contracts
package import Grading
internal import Simulator

extension TasksChapter {
  package static var grader: any ChapterGrader.Type { TasksChecks<Self>.self }
}

/// The checks of chapter 1, on any `State` that keeps its contract.
enum TasksChecks<State: TasksChapter>: ChapterGrader {
  /// The checks of one step, in the order in which they are made.
  ///
  /// The order matters: the verdict shows the first broken rule, and that should be the mistake
  /// itself and not one of its consequences.
  static func checks(for step: String, extraRuns: Int = 0) -> [Check] {
    switch step {
    case "1.1": sequentialReadChecks
    case "1.2": concurrentReadChecks
    case "1.3": taskGroupChecks
    case "1.4": blockingCallChecks
    case "1.5": yieldingChecks
    case "1.6": continuationChecks
    case "1.7": countdownChecks
    case "1.8": deadlineChecks
    case "1.9": timerChecks
    case "1.10": speedupChecks
    default: []
    }
  }

  /// Runs `body` under so many seeds, each time on a new `State` in a new `TasksEnvironment`.
  static func runScenario(
    seeds: Int, durations: [String: Duration] = [:], missing: Set<String> = [],
    cleanupTime: Duration = .zero, throwsCustomError: Bool = false,
    _ body: @escaping @Sendable (State, TasksEnvironment) async throws -> Void
  ) throws {
    try runWithSeeds(seeds) { simulation in
      let world = TasksEnvironment(
        simulation, durations: durations, missing: missing, cleanupTime: cleanupTime,
        throwsCustomError: throwsCustomError)
      try await body(world.makeState(State.self), world)
    }
  }

  /// A virtual time as people say it.
  static func format(_ time: Duration) -> String { ResultFormatter.describe(time) }

  /// "a", "a and b", "a, b and c".
  static func list(_ names: [String]) -> String {
    guard let last = names.last, names.count > 1 else { return names.first ?? "nothing" }
    return names.dropLast().joined(separator: ", ") + " and " + last
  }

  /// What there is under `names` in the files.
  static func contents(of names: [String]) -> [String] { names.map(TasksEnvironment.fileContents) }
}

extension CheckContext {
  /// Throws a finding that shows both values, unless they are equal.
  func expectEqual<Value: Equatable>(
    _ label: String, _ found: Value, to right: Value, _ happened: String
  ) throws {
    try expect(found == right, happened, [Fact(label, "\(found)")], reference: "\(right)")
  }
}
