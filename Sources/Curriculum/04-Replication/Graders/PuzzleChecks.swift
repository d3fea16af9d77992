internal import Contracts
internal import Grading
internal import Puzzles
internal import Raft
internal import RaftTesting
internal import Simulator

/// Step 4.12. Only the moves decide its verdict, so these checks never start a learner's server.
extension ReplicationChecks {
  /// The first failure is the puzzle that the learner sees. That should be the one that they're
  /// working on, even if they've skipped another, so the last one with any moves comes first.
  static var puzzleChecks: [Check] {
    [validMovesCheck]
      + Puzzle.allCases.reversed().map { check($0, onlyIfStarted: true) }
      + Puzzle.allCases.map { check($0, onlyIfStarted: false) }
  }

  private static var validMovesCheck: Check {
    Check(Puzzle.validMovesRule, call: Puzzle.anyLog.call) {
      try runWithSeeds(1) { _ in
        for puzzle in Puzzle.allCases { try puzzle.validate(puzzle.moves(of: State.self)) }
      }
      return nil
    }.alsoChecking(Puzzle.allCases.map(\.rule))
  }

  private static func check(_ puzzle: Puzzle, onlyIfStarted: Bool) -> Check {
    Check(puzzle.rule, call: puzzle.call) {
      try runWithSeeds(1) { _ in
        let moves: [PuzzleMove] = puzzle.moves(of: State.self)
        try puzzle.validate(moves)
        if moves.isEmpty, onlyIfStarted { return }
        let game: PuzzleGame = await PuzzleGame(puzzle, moves: moves)
        guard !game.isWon else { return }
        throw puzzle.rule.violation(
          await game.progress(), expected: "a committed entry is overwritten",
          actual: "no committed entry is overwritten")
      }
      return nil
    }
  }
}

extension ReplicationChecks: PuzzleProvider {
  static func playPuzzles(publish: (PuzzleReport) throws -> Void) throws {
    var report = PuzzleReport()
    var games: [PuzzleGame] = []
    for puzzle in Puzzle.allCases {
      let (game, progress) = try simulate { _ in
        let moves: [PuzzleMove] = puzzle.moves(of: State.self)
        try puzzle.validate(moves)
        let game: PuzzleGame = await PuzzleGame(puzzle, moves: moves)
        return (game, await game.progress())
      }
      games.append(game)
      report.puzzles.append(
        PuzzleReport.Puzzle(
          ruleID: puzzle.rule.id, call: puzzle.call, flaw: puzzle.flaw, lesson: puzzle.lesson,
          rows: game.rows, progress: progress, isSolved: game.isWon))
    }
    try publish(report)
    for (index, game) in games.enumerated() where game.isWon {
      let own: [PlayedMove] = try simulate { await playOnOwnServers(game.moves, in: $0) }
      report.puzzles[index].ownServers =
        PuzzleReplay(of: game, played: own).verdict(on: "Your servers")
      try publish(report)
    }
  }

  static func playOnOwnServers(_ moves: [PuzzleMove], in simulation: Simulation) async
    -> [PlayedMove]
  {
    var cluster = PuzzleCluster { id, peers in
      HostedPuzzleServer<State>(
        ServerHarness(simulation, servers: peers.count + 1, id: id) { _, _ in .unreachable() })
    }
    return await cluster.play(moves)
  }

  private static func simulate<Value: Sendable>(
    _ body: @escaping @Sendable (Simulation) async throws -> Value
  ) throws -> Value {
    try Simulation(schedule: .inOrder, limits: .grading).run(body)
  }
}
