package import CLI

/// The commands that start real servers or serve a live page.
package enum ClusterCommands {
  /// The commands of `workbook`, with these implemented.
  package static let all = Subcommand.all.implementing([
    "cluster": cluster, "compose": compose, "finale": finale, "simulate": simulate, "soak": soak,
  ])

  private static func simulate(
    _ arguments: Arguments, _ context: CommandContext
  ) async throws -> Int32 {
    try await Subcommand.simulate(arguments, context) { options, port, opensBrowser in
      try await LiveSimulation(options, in: context).serve(port: port, opening: opensBrowser)
    }
  }
}

extension [Subcommand] {
  /// Returns the commands with the given actions, keyed by command name, replacing their own.
  package func implementing(_ actions: [String: Subcommand.Action]) -> [Subcommand] {
    map { command in actions[command.name].map(command.implemented) ?? command }
  }
}
