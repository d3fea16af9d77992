package import Contracts
package import Lab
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
  static func checks(on step: String, runs: Int = 0) -> [Check] {
    switch step {
    case "1.1": inTurn
    case "1.2": atOnce
    case "1.3": many
    case "1.4": neverBlock
    case "1.5": giveWay
    case "1.6": handingOver
    case "1.7": stream
    case "1.8": deadline
    case "1.9": timer
    case "1.10": amdahlsLaw
    default: []
    }
  }

  /// Runs `body` under so many seeds, each time on a new `State` in a new `TasksWorld`.
  static func play(
    seeds: Int, durations: [String: Duration] = [:], missing: Set<String> = [],
    windingDown: Duration = .zero, saysInOwnWords: Bool = false,
    _ body: @escaping @Sendable (State, TasksWorld) async throws -> Void
  ) throws {
    try underSeeds(seeds) { simulation in
      let world = TasksWorld(
        simulation, durations: durations, missing: missing, windingDown: windingDown,
        saysInOwnWords: saysInOwnWords)
      try await body(world.makeState(State.self), world)
    }
  }

  /// A virtual time as people say it.
  static func at(_ time: Duration) -> String { Messages.describe(time) }

  /// "a", "a and b", "a, b and c".
  static func list(_ names: [String]) -> String {
    guard let last = names.last, names.count > 1 else { return names.first ?? "nothing" }
    return names.dropLast().joined(separator: ", ") + " and " + last
  }

  /// What there is under `names` in the files.
  static func contents(of names: [String]) -> [String] { names.map(TasksWorld.inFile) }
}

extension CheckRuns {
  /// Throws a finding that shows both values, unless they are equal.
  func compare<Value: Equatable>(
    _ label: String, _ found: Value, with right: Value, _ happened: String
  ) throws {
    try expect(found == right, happened, [Fact(label, "\(found)")], reference: "\(right)")
  }
}
