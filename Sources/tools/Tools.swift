internal import Commands

extension Result where Failure == any Error {
  /// What an asynchronous body gives or throws, so that there is time to tidy up.
  init(catching body: () async throws -> Success) async {
    do { self = .success(try await body()) } catch { self = .failure(error) }
  }
}

/// The part of the command line that a learner's first evening does without: servers as processes,
/// live pages, and the checks of the workbook itself.
///
/// `workbook` builds this program when it is first needed, and goes on as this one.
@main struct Tools {
  static func main() async { await CommandLineReader.main(commands) }

  /// Every command: those of `workbook`, too.
  static let commands = Subcommand.all.map { command in
    runs[command.name].map(command.done) ?? command
  }

  private static let runs: [String: Subcommand.Run] = [
    "bench": bench, "certify": certify, "cluster": cluster, "compose": compose, "finale": finale,
    "simulate": simulate, "soak": soak,
  ]

  private static func simulate(
    _ arguments: Arguments, _ surroundings: Surroundings
  ) async throws -> Int32 {
    try await Subcommand.simulate(arguments, surroundings) { cast, port, opens in
      try await LiveSimulation(cast, in: surroundings).serve(port: port, opening: opens)
    }
  }
}
