internal import Contracts
internal import Grading
internal import Platform
internal import Simulator

/// Runs of a learner's own counter, as tables. The same seed gives the same table.
extension CounterChecks {
  /// Several tasks that call `increment(pausing:)` at once: the runs that step 2.2 judges.
  static func explore(_ options: RunOptions) throws -> RunOutput? {
    let (seed, tasks) = (
      options.number("seed", default: UInt64(1)), options.number("tasks", default: 2)
    )
    let title =
      "\(tasks) tasks call your increment(pausing:) at once. Seed \(seed) chose who goes on:"
    return try render(title, seed: seed, width: options.width, command: exploreCommand) {
      await IncrementRun(of: makeState(), in: $0, tasks: tasks, pause: IncrementRun.displayPause)
    } summary: { run, style in
      let isRight = run.value == tasks && run.returned.sorted() == Array(1...max(tasks, 1))
      return style.wrapped(
        "The value is \(run.value), and the calls returned \(list(run.returned)). "
          + (isRight
            ? "Nothing is lost in this run."
            : "\(tasks) increments should leave \(tasks), and return each number once."),
        indent: 0)
    }
  }

  /// Servers that exchange their counts over a bad network: the runs that step 2.7 judges.
  static func simulate(_ options: RunOptions) throws -> RunOutput? {
    let (seed, servers) = (
      options.number("seed", default: UInt64(1)), options.number("servers", default: 3)
    )
    let title =
      "\(servers) servers, \(CounterCluster<State>.rounds) exchanges each, over a network that loses,"
      + " delays, repeats and reorders; then one exchange each without faults. Seed \(seed):"
    return try render(title, seed: seed, width: options.width, command: simulateCommand) {
      await CounterCluster<State>(servers: servers, in: $0)
    } summary: { cluster, style in
      let end =
        cluster.hasConverged
        ? "No server ever knew more of another than the other had, and in the end all agree."
        : "Some server still does not know another's count."
      return ["What each server knows at the end:", ""] + cluster.table.map { "  " + $0 } + [""]
        + style.wrapped(cluster.firstViolation.value?.happened ?? end, indent: 0)
    }
  }

  static func exploreCommand(_ seed: UInt64) -> String {
    "swift run workbook explore 2.2 --seed \(seed)"
  }

  static func simulateCommand(_ seed: UInt64) -> String {
    "swift run workbook simulate 2 --seed \(seed)"
  }

  /// A title, the table of one run, how it ended, and the command for the next seed.
  private static func render<Run: Sendable>(
    _ title: String, seed: UInt64, width: Int, command: (UInt64) -> String,
    _ body: @escaping @Sendable (Simulation) async -> Run, summary: (Run, TextStyle) -> [String]
  ) throws -> RunOutput {
    let style = TextStyle(width: width, usesColor: false)
    let simulation = Simulation(schedule: .seeded(seed), seed: seed, limits: .grading)
    let end: [String]
    do {
      end = summary(try simulation.run(body), style)
    } catch SimulationError.deadlock {
      end = style.wrapped(
        "Here it ends: everything waits, and nothing is left that could wake it.", indent: 0)
    }
    let table = TraceTable(simulation.trace, width: width - 2, maxRows: .max).lines.map {
      "  " + $0
    }
    let next = "Another run: \(command(seed &+ 1))"
    return .lines(style.wrapped(title, indent: 0) + [""] + table + [""] + end + ["", next])
  }
}
