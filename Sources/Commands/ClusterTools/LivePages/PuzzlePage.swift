internal import CLI
internal import Contracts
internal import Dashboard
internal import Feedback
internal import Foundation
internal import Platform
internal import Puzzles
internal import Server

/// The page on which `explore 4` plays step 4.12's puzzles.
///
/// Each request lists all of a board's moves, such as `1: elect S1 asking S2; write to S1`, and the
/// response has all that the page draws. Nothing is kept here, so tabs can't disturb each other.
struct PuzzlePage: Sendable {
  /// The puzzles, followed by the servers that follow every rule.
  private static let boards: [Puzzle?] = Puzzle.allCases + [nil]

  /// Each puzzle's hints.
  let hints: [[String]]

  /// Serves the page until the process is stopped.
  ///
  /// - Parameter port: The port to listen on, or 0 for any free port.
  func serve(port: Int, opensBrowser: Bool, context: CommandContext) async throws {
    let page = try LivePage.serving(.puzzles, port: port) { await execute($0) }
    defer { page.stop() }
    context.console.write("Break Raft in a browser: \(page.address)")
    context.console.write("The page needs this command to keep running. Press Ctrl-C to stop.")
    if opensBrowser, let address = URL(string: page.address) { _ = await context.open(address) }
    while true { try await Task.sleep(for: .seconds(3_600)) }
  }

  func execute(_ line: String) async -> LivePage.CommandResult {
    do {
      let (index, moves) = try Self.parse(line)
      var result = LivePage.CommandResult(succeeded: true, lines: [])
      result.view = await view(ofBoard: index, moves: moves)
      return result
    } catch {
      return LivePage.CommandResult(succeeded: false, lines: ["\(error)"])
    }
  }

  private static func parse(_ line: String) throws(WorkbookError) -> (Int, [PuzzleMove]) {
    let parts: [Substring] = line.split(
      separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
    guard parts.count == 2, let number = Int(parts[0]), (1...boards.count).contains(number) else {
      throw WorkbookError(
        "Expected a board from 1 to \(boards.count) and its moves, as in `1: write to S1`.")
    }
    let labels: [String] = parts[1].split(separator: ";").map { String($0).trimmed }
      .filter { !$0.isEmpty }
    guard labels.count <= Puzzle.maxMoves else {
      throw WorkbookError("A puzzle takes at most \(Puzzle.maxMoves) moves. Undo some, or restart.")
    }
    var moves: [PuzzleMove] = []
    for label in labels {
      guard let move = PuzzleMove.all.first(where: { $0.label == label }) else {
        throw WorkbookError(
          "Move \(moves.count + 1) isn't like `elect S1 asking S2`, `write to S1` or "
            + "`replicate S1 to S2`, with servers from S1 to S3.")
      }
      moves.append(move)
    }
    return (number - 1, moves)
  }

  private func view(ofBoard index: Int, moves: [PuzzleMove]) async -> JSON {
    let puzzle: Puzzle? = Self.boards[index]
    let attempt: PuzzleGame = await PuzzleGame(puzzle, moves: moves)
    // A move that does nothing gets its sentence, but isn't kept.
    let game: PuzzleGame = await PuzzleGame(
      puzzle, moves: attempt.played.filter(\.hasEffect).map(\.move))
    let progress: String =
      game.played.isEmpty || game.isWon ? "" : await game.progress(namingWrites: true)
    return .object([
      ("titles", .array(Self.boards.map { .string($0?.title ?? "Every rule") })),
      ("brief", Self.brief(of: puzzle)),
      ("hints", .array(puzzle == nil ? [] : hints[index].map(JSON.string))),
      ("choices", .array(PuzzleMove.all.map(\.choice))),
      ("moves", .array(game.moves.map { .string($0.label) })),
      ("frame", attempt.frame(after: attempt.played.count)),
      ("progress", .string(progress)),
      ("call", JSON(puzzle?.call)),
      ("code", .string(Self.sourceCode(of: game.moves))),
      ("comparison", await Self.comparison(of: game)),
    ])
  }

  private static func brief(of puzzle: Puzzle?) -> JSON {
    let goal: String =
      "Get a committed write overwritten: one that's on a quorum, and whose client was told “done”."
    guard let puzzle else {
      return .array([
        pair("Goal", goal),
        pair("Missing rule", "None, so you can't win. Try anyway, and see which rule stops you."),
        pair("Afterward", "Build these rules into servers of your own, in chapter 4."),
      ])
    }
    return .array([
      pair("Goal", goal), pair("Missing rule", puzzle.missingRule), pair("The flaw", puzzle.flaw),
    ])
  }

  private static func pair(_ term: String, _ text: String) -> JSON {
    .array([.string(term), .string(text)])
  }

  private static func sourceCode(of moves: [PuzzleMove]) -> String {
    guard !moves.isEmpty else { return "return []" }
    return (["return ["] + moves.map { "  \($0.sourceCode)," } + ["]"]).joined(separator: "\n")
  }

  /// Returns a won game beside the same moves on correct servers, or `null` if it isn't won.
  private static func comparison(of game: PuzzleGame) async -> JSON {
    guard game.isWon, let puzzle = game.puzzle else { return .null }
    let correct: PuzzleGame = await PuzzleGame(nil, moves: game.moves)
    let replay = PuzzleReplay(of: game, played: correct.played)
    let positions: ClosedRange<Int> = 1...game.played.count
    return .object([
      ("flawed", .array(positions.map(game.frame))),
      ("correct", .array(positions.map(correct.frame))),
      ("decisiveMove", JSON(replay.decisiveMove?.number)),
      ("verdict", .string(replay.verdict(on: "Correct servers").description)),
      ("lesson", .string(puzzle.lesson)),
    ])
  }
}
