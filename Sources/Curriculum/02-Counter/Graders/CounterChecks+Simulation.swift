internal import Grading
internal import Simulator

/// Prints runs of the learner's counter as tables. The same seed always gives the same table.
extension CounterChecks {
  /// Shows several tasks calling `increment(pausing:)` concurrently, as graded in step 2.2.
  static func explore(_ options: RunOptions) throws -> RunOutput? {
    let seed = options.number(.seed, default: UInt64(1))
    let tasks = options.number(.tasks, default: 2)
    let title =
      "\(tasks) tasks call your increment(pausing:) concurrently, scheduled by seed \(seed):"
    return try render(title, seed: seed, style: options.style, command: exploreCommand) {
      await IncrementRun(
        state: makeState(), simulation: $0, tasks: tasks, pause: IncrementRun.displayPause)
    } summary: { run, style in
      let isCorrect = run.value == tasks && run.returnValues.sorted() == Array(1...max(tasks, 1))
      return style.wrapped(
        "The value is \(run.value), and the calls returned \(list(run.returnValues)). "
          + (isCorrect
            ? "No updates were lost in this run."
            : "\(tasks) increments should leave the counter at \(tasks), with distinct results."),
        indent: 0)
    }
  }

  /// Shows servers exchanging counts over an unreliable network, as graded in step 2.7.
  static func simulate(_ options: RunOptions) throws -> RunOutput? {
    let seed = options.number(.seed, default: UInt64(1))
    let servers = options.number(.servers, default: 3)
    let title =
      "\(servers) servers each run \(CounterCluster<State>.rounds) exchanges over a network that "
      + "loses, delays, duplicates, and reorders messages. A final exchange has no faults. "
      + "Seed \(seed):"
    return try render(title, seed: seed, style: options.style, command: simulateCommand) {
      await CounterCluster<State>(servers: servers, simulation: $0)
    } summary: { cluster, style in
      let conclusion =
        cluster.hasConverged
        ? "No server ever overestimated another server's count, and they all agree at the end."
        : "At least one server still has the wrong count for a peer."
      return ["What each server knows at the end:", ""] + cluster.table.map { "  " + $0 } + [""]
        + style.wrapped(cluster.firstViolation.value?.summary ?? conclusion, indent: 0)
    }
  }

  static func exploreCommand(_ seed: UInt64) -> WorkbookCommand {
    "explore 2.2 --seed \(seed)"
  }

  static func simulateCommand(_ seed: UInt64) -> WorkbookCommand {
    "simulate 2 --seed \(seed)"
  }

  private static func render<Run: Sendable>(
    _ title: String, seed: UInt64, style: TextStyle, command: (UInt64) -> WorkbookCommand,
    _ body: @escaping @Sendable (Simulation) async -> Run, summary: (Run, TextStyle) -> [String]
  ) throws -> RunOutput {
    let simulation = Simulation(schedule: .seeded(seed), seed: seed, limits: .replayable)
    simulation.onPrint = { [unowned simulation] in simulation.record($0.lane, $0.markedText) }
    let conclusion: [String]
    do {
      conclusion = summary(try simulation.run(body), style)
    } catch let error as SimulationError {
      conclusion = style.wrapped(error.description, indent: 0)
    }
    let table = TraceTable(simulation.trace, width: style.width - 2, maxRows: .max).lines.map {
      "  " + $0
    }
    let next: [String] = [""] + style.lines("Another run", command: command(seed &+ 1))
    return .lines(style.wrapped(title, indent: 0) + [""] + table + [""] + conclusion + next)
  }
}
