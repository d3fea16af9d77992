package import Contracts
internal import Curriculum
package import Lab
internal import RaftLab
internal import Simulator

extension ElectionsChapter {
  package static var grader: any ChapterGrader.Type { ElectionsChecks<Self>.self }
}

extension ElectionsChecks {
  /// Runs so many clusters for so many virtual seconds each, with every invariant checked.
  ///
  /// - Throws: where a run finds a mistake, since it ends early then, and did less work.
  static func pace(_ options: RunOptions) throws -> ShownRun? {
    var hosts = ClusterOptions()
    hosts.isTraced = options["trace"] == "all"
    for seed in 1...max(options.number("runs", or: 1 as UInt64), 1) {
      let run = ClusterRun(
        Array(repeating: State.self, count: options.number("servers", or: 5)), seed: seed,
        duration: .seconds(options.number("seconds", or: 10)), options: hosts,
        limits: Limits(steps: .max))
      if let broken = try run.outcome().broken.first { throw Rule.safe.broken(broken.sentence) }
    }
    return .lines([])
  }

  static func search(
    _ options: RunOptions, clock: @escaping @Sendable () -> Int64, tell: (String) -> Void
  ) throws -> Bool? {
    try search(SearchStart.elections, rules: .elections, options, clock: clock, tell: tell)
  }
}
