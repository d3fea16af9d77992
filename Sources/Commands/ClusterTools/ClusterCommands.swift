package import CLI
internal import Feedback

/// The commands that start real servers or serve a live page.
package enum ClusterCommands {
  /// All `workbook` commands, with this module's implementations filled in.
  package static let all = Subcommand.all.implementing([
    "cluster": cluster, "compose": compose, "explore": explore, "finale": finale,
    "simulate": simulate, "soak": soak,
  ])

  private static func explore(
    _ arguments: Arguments, _ context: CommandContext
  ) async throws -> Int32 {
    try await Subcommand.explore(arguments, context) { step, port in
      arguments.warn(
        ignoring: ["--seed", "--tasks", "--threads", "--model", "--solution"], with: "'explore 4'",
        on: context.console)
      try await PuzzlePage(hints: try context.proseHints(forPuzzlesOf: step))
        .serve(port: port, opensBrowser: arguments.has("--open"), context: context)
    }
  }

  private static func simulate(
    _ arguments: Arguments, _ context: CommandContext
  ) async throws -> Int32 {
    try await Subcommand.simulate(arguments, context) { options, port, opensBrowser in
      try Subcommand.warnAboutSimulationOptions(arguments, in: context)
      try await LiveSimulation(options, context: context).serve(
        port: port, opensBrowser: opensBrowser)
    }
  }
}
