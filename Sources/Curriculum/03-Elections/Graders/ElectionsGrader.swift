package import Contracts
internal import Curriculum
package import Grading
internal import RaftTesting
internal import Simulator

extension ElectionsChapter {
  package static var grader: any ChapterGrader.Type { ElectionsChecks<Self>.self }
}

extension ElectionsChecks {
  /// Runs so many clusters for so many virtual seconds each, with every invariant checked.
  ///
  /// - Throws: where a run finds a mistake, since it ends early then, and did less work.
  static func benchmark(_ options: RunOptions) throws -> RunOutput? {
    var hosts = ClusterOptions()
    hosts.isTraced = options["trace"] == "all"
    for seed in 1...max(options.number("runs", default: 1 as UInt64), 1) {
      let run = ClusterRun(
        Array(repeating: State.self, count: options.number("servers", default: 5)), seed: seed,
        duration: .seconds(options.number("seconds", default: 10)), options: hosts,
        limits: SimulationLimits(maxSteps: .max))
      if let broken = try run.outcome().violations.first {
        throw Rule.safe.violation(broken.summary)
      }
    }
    return .lines([])
  }

  static func modelCheck(
    _ options: RunOptions, clock: @escaping @Sendable () -> Int64, report: (String) -> Void
  ) throws -> Bool? {
    try search(SearchSetup.elections, rules: .elections, options, clock: clock, tell: report)
  }
}
