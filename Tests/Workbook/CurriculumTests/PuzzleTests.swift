import Contracts
import Raft
import Simulator
import Solution04
import Testing

@testable import Curriculum04
@testable import Grading
@testable import ModelVariants
@testable import Puzzles
@testable import RaftTesting

/// Tests the moves of step 4.12, on the flawed servers and on correct ones.
@Suite(.concurrent) struct PuzzleTests {
  // MARK: - Searching

  /// All that can affect later moves. Every election is in a new term, so votes don't matter.
  private struct Position: Hashable {
    var servers: [[Int]] = []
    let commits: Set<[Int]>

    init(after move: PlayedMove) {
      commits = Set(move.commits.map { [$0.index.number, $0.entry.term.number] })
      for report in PuzzleMove.servers.compactMap({ move.after[$0] }) {
        let matches: [Int] = PuzzleMove.servers.map {
          report.role == .leader ? report.matchIndex[$0, default: 0].number : -1
        }
        servers.append(
          [report.currentTerm.number, report.commitIndex.number] + matches
            + report.log.entries.map(\.term.number))
      }
    }
  }

  /// Searches breadth first for up to eight moves that lose a committed entry.
  private func shortestLoss<Variant: ModelVariant>(on _: Variant.Type) async -> [PuzzleMove]? {
    var seen: Set<Position> = []
    var frontier = [(cluster: Variant.puzzleCluster, moves: [PuzzleMove]())]
    for depth in 1...8 {
      // Only an election does anything at first, and the servers are all alike.
      let choices: [PuzzleMove] = depth == 1 ? [.elect(1, asking: 2)] : PuzzleMove.all
      let positions = frontier
      frontier = []
      for (start, moves) in positions {
        for move in choices {
          var cluster = start
          let played: PlayedMove = await cluster.play(move)
          if played.loss != nil { return moves + [move] }
          if depth < 8, seen.insert(Position(after: played)).inserted {
            frontier.append((cluster, moves + [move]))
          }
        }
      }
    }
    return nil
  }

  @Test func `each flawed cluster can be broken, and each takes a move more`() async throws {
    let answers: [[PuzzleMove]?] = [
      await shortestLoss(on: SkipsUpToDateCheck.self),
      await shortestLoss(on: ComparesLengthOnly.self), await shortestLoss(on: CommitsOldTerms.self),
    ]
    #expect(answers.map(\.?.count) == [6, 7, 8])
    for (puzzle, answer) in zip(Puzzle.allCases, answers) {
      #expect(await PuzzleGame(puzzle, moves: try #require(answer)).isWon)
    }
  }

  @Test func `no eight moves break a correct cluster`() async {
    #expect(await shortestLoss(on: StandardModel.self) == nil)
  }

  @Test func `the solution to a puzzle solves no later one`() async {
    for (index, puzzle) in Puzzle.allCases.enumerated() {
      for later in Puzzle.allCases[(index + 1)...] {
        #expect(await !PuzzleGame(later, moves: puzzle.moves(of: Solution04.State.self)).isWon)
      }
    }
  }

  // MARK: - Explaining moves

  private static let start: [PuzzleMove] = [.elect(1, asking: 2), .write(to: 1)]
  private static let remarks: [(moves: [PuzzleMove], remark: String?)] = [
    ([.replicate(from: 1, to: 2)], nil),
    ([.write(to: 2)], "S2 isn't a leader, so nothing happens."),
    ([.replicate(from: 2, to: 1)], "S2 isn't a leader, so nothing happens."),
    ([.elect(1, asking: 3)], "S1 is already the leader."),
    ([.elect(3, asking: 1)], "S1 rejects S3, whose log is shorter."),
    ([.replicate(from: 1, to: 2), .replicate(from: 1, to: 2)], "S1 has no entry that S2 lacks."),
    (
      [.elect(3, asking: 2), .replicate(from: 1, to: 2)],
      "S2 is in a higher term, so S1 steps down."
    ),
    (
      [.elect(3, asking: 2), .replicate(from: 3, to: 1)],
      "S3 has no entry that conflicts with S1's."
    ),
    (
      [.elect(3, asking: 2), .write(to: 3), .replicate(from: 3, to: 1)],
      "What S1 lost wasn't committed."
    ),
    (
      [.elect(3, asking: 2), .elect(1, asking: 2), .replicate(from: 1, to: 2)],
      "S1 doesn't count copies of old terms' entries."
    ),
  ]

  @Test(arguments: remarks)
  func `a move that falls short says why`(moves: [PuzzleMove], remark: String?) async {
    let game: PuzzleGame = await PuzzleGame(.longerLog, moves: Self.start + moves)
    #expect(game.rows.last?.remark == remark)
    #expect(!game.isWon)
  }

  @Test func `a rejection gives the reason that these voters go by`() async {
    let moves: [PuzzleMove] =
      Self.start + [.write(to: 1), .elect(3, asking: 2), .write(to: 3), .elect(3, asking: 1)]
    func remark(_ puzzle: Puzzle, _ last: PuzzleMove) async -> String? {
      await PuzzleGame(puzzle, moves: moves + [last]).rows.last?.remark
    }
    #expect(
      await remark(.oldTerm, .elect(1, asking: 3))
        == "S3 rejects S1, whose log is longer but ends in a lower term.")
    #expect(
      await remark(.longerLog, .elect(2, asking: 3)) == "S3 rejects S2, whose log is shorter.")
  }

  @Test func `the page has a sentence for each move`() async {
    let game: PuzzleGame = await PuzzleGame(nil, moves: Solution04.State.oldTermPuzzle())
    let unheard: String = "hasn't heard, and still acts as a leader."
    let withheld: String = "but commits nothing, because no entry from its current term"
    #expect(
      game.played.map(game.narration) == [
        "S1 runs in term 1 and wins S2's vote.",
        "S1 appends write A to its own log, and the client waits for a quorum.",
        "S3 learns of term 1 from S2, then runs in term 2 and wins S2's vote; S1 \(unheard)",
        "S3 appends write B to its own log, and the client waits for a quorum.",
        "S1 learns of term 2 from S2, steps down, then runs in term 3 and wins S2's vote; S3 "
          + unheard,
        "S1 copies write A to S2, \(withheld) (3) is on a quorum.",
        "S3 learns of term 3 from S2, steps down, then runs in term 4 and wins S2's vote; S1 "
          + unheard,
        "S3 replaces S2's uncommitted write A with write B, \(withheld) (4) is on a quorum.",
      ])
  }

  @Test(arguments: Puzzle.allCases)
  func `no part of a solution is called safe`(puzzle: Puzzle) async {
    let moves: [PuzzleMove] = puzzle.moves(of: Solution04.State.self)
    for count in 1..<moves.count {
      let game: PuzzleGame = await PuzzleGame(puzzle, moves: Array(moves.prefix(count)))
      guard game.played.last?.commits.isEmpty == false else { continue }
      #expect(
        await game.progress() == "Entry 1 is committed, but you can still get it overwritten.")
    }
  }

  @Test func `a commit is safe once the only server without it can't win`() async {
    func canOverwrite(_ puzzle: Puzzle, _ moves: [PuzzleMove]) async -> Bool {
      await PuzzleGame(puzzle, moves: moves).canOverwrite()
    }
    let commit: [PuzzleMove] = Self.start + [.replicate(from: 1, to: 2)]
    #expect(await canOverwrite(.anyLog, commit))
    #expect(await !canOverwrite(.anyLog, commit + [.replicate(from: 1, to: 3)]))
    #expect(await !canOverwrite(.longerLog, commit))
    #expect(await !canOverwrite(.oldTerm, commit))
    // S3 still believes that it's the leader, so its log can grow.
    let withStaleLeader: [PuzzleMove] = [.elect(3, asking: 2)] + commit
    #expect(await canOverwrite(.longerLog, withStaleLeader))
    #expect(await !canOverwrite(.oldTerm, withStaleLeader))
  }

  @Test(arguments: Puzzle.allCases)
  func `a safe entry is no dead end`(puzzle: Puzzle) async {
    let safe: [PuzzleMove] = [
      .elect(2, asking: 1), .write(to: 2), .replicate(from: 2, to: 1), .replicate(from: 2, to: 3),
    ]
    #expect(
      await PuzzleGame(puzzle, moves: safe).progress()
        == "Entry 1 is committed and safe. Aim for a later one, or undo some moves.")
    #expect(await PuzzleGame(puzzle, moves: safe + puzzle.moves(of: Solution04.State.self)).isWon)
  }

  /// Returns won games, each made by adding random moves among the solution's.
  private func wanderingWins(of puzzle: Puzzle, attempts: UInt64) async -> [PuzzleGame] {
    var wins: [PuzzleGame] = []
    for seed in 0..<attempts {
      var rng = SeededGenerator(seed: seed)
      var moves: [PuzzleMove] = puzzle.moves(of: Solution04.State.self)
      for extra in PuzzleMove.all.shuffled(using: &rng).prefix(Int(seed % 6)) {
        moves.insert(extra, at: Int.random(in: moves.indices, using: &rng))
      }
      let game: PuzzleGame = await PuzzleGame(puzzle, moves: moves)
      if game.isWon { wins.append(game) }
    }
    return wins
  }

  @Test(arguments: Puzzle.allCases)
  func `however a puzzle is won, its own rule is what saves correct servers`(puzzle: Puzzle) async {
    let wins: [PuzzleGame] = await wanderingWins(of: puzzle, attempts: 600)
    #expect(wins.count > 150)
    let expected: String = puzzle == .oldTerm ? "They overwrite that" : "They stop this"
    for game in wins {
      let correct: PuzzleGame = await PuzzleGame(nil, moves: game.moves)
      let verdict = PuzzleReplay(of: game, played: correct.played).verdict(on: "They")
      guard case .safe(let sentence) = verdict, sentence.hasPrefix(expected) else {
        Issue.record("\(verdict) after \(game.moves.map(\.label))")
        return
      }
      #expect(await PuzzleGame(puzzle, moves: game.moves.dropLast()).canOverwrite())
      #expect(!game.played.map(game.narration).contains(""))
    }
  }

  @Test func `moves after the loss are ignored`() async {
    let moves: [PuzzleMove] = Solution04.State.anyLogPuzzle()
    #expect(await PuzzleGame(.anyLog, moves: moves + moves).moves == moves)
  }

  @Test func `moves that can't be played are rejected`() {
    func actual(_ moves: [PuzzleMove]) -> String? {
      #expect(throws: RuleViolation.self) { try Puzzle.anyLog.validate(moves) }?.mismatch?.actual
    }
    #expect(actual([.write(to: 0)]) == "server 0")
    #expect(actual([.elect(1, asking: 4)]) == "server 4")
    #expect(actual([.replicate(from: -1, to: 2)]) == "server -1")
    #expect(actual([.elect(2, asking: 2)]) == "elect S2 asking S2")
    #expect(actual(Array(repeating: .write(to: 1), count: 21)) == "21 moves")
    #expect(throws: Never.self) {
      try Puzzle.anyLog.validate(Array(repeating: .write(to: 1), count: 20))
    }
  }

  // MARK: - The learner's own servers

  /// Returns what the solution's moves do on a variant, for each puzzle.
  private func outcomes<Variant: ModelVariant>(on _: Variant.Type) throws
    -> [PuzzleReport.OwnServers]
  {
    try Puzzle.allCases.map { puzzle in
      try Simulation(schedule: .inOrder).run { simulation in
        let moves: [PuzzleMove] = puzzle.moves(of: Solution04.State.self)
        let own: [PlayedMove] = await ReplicationChecks<VariantNode<Variant>>.playOnOwnServers(
          moves, in: simulation)
        return PuzzleReplay(of: await PuzzleGame(puzzle, moves: moves), played: own)
          .verdict(on: "They")
      }
    }
  }

  private let rescues: [PuzzleReport.OwnServers] = [
    .safe("They stop this at move 4: S2 rejects S3, whose log is empty."),
    .safe("They stop this at move 7: S2 rejects S1, whose log is longer but ends in a lower term."),
    .safe(
      "They overwrite that entry too, but they didn't commit it at move 6, so its client was never "
        + "told “done”."),
  ]

  @Test func `correct designs are saved by the missing rule`() throws {
    #expect(try outcomes(on: StandardModel.self) == rescues)
    #expect(try outcomes(on: UsesLeaderStickiness.self) == rescues)
    #expect(try outcomes(on: SendsOneEntry.self) == rescues)
    #expect(try outcomes(on: SendsFromTheFirstEntry.self) == rescues)
    #expect(try outcomes(on: BacksUpByHalf.self) == rescues)
    #expect(try outcomes(on: AppliesLater.self) == rescues)
  }

  @Test func `a no-op commits the old entry safely, so the last election is lost`() throws {
    let outcomes: [PuzzleReport.OwnServers] = try outcomes(on: AppendsNoOpWhenElected.self)
    #expect(!outcomes.contains { $0.revealsBug })
    #expect(
      outcomes.last
        == .safe(
          "They stop this at move 7: S2 rejects S3, whose log ends in a lower term, counting the "
            + "leaders' no-ops."))
  }

  @Test func `servers that have the puzzle's flaw lose the entry too`() throws {
    let loss = PuzzleReport.OwnServers.faulty("They lose a committed entry too, at move 8.")
    #expect(try outcomes(on: CommitsOldTerms.self) == rescues.dropLast() + [loss])
  }
}
