import Contracts
import Raft
import Simulator
import Solution04
import Testing

@testable import Curriculum04
@testable import Grading
@testable import ModelVariants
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

  private static let allMoves: [PuzzleMove] = PuzzleMove.servers.flatMap { server in
    [.write(to: server)]
      + PuzzleMove.servers.filter { $0 != server }.flatMap { peer -> [PuzzleMove] in
        [.elect(server, asking: peer), .replicate(from: server, to: peer)]
      }
  }

  /// Searches breadth first for up to eight moves that lose a committed entry.
  private func shortestLoss<Variant: ModelVariant>(on _: Variant.Type) async -> [PuzzleMove]? {
    var seen: Set<Position> = []
    var frontier = [(cluster: Variant.puzzleCluster, moves: [PuzzleMove]())]
    for depth in 1...8 {
      // Only an election does anything at first, and the servers are all alike.
      let choices: [PuzzleMove] = depth == 1 ? [.elect(1, asking: 2)] : Self.allMoves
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
      #expect(await puzzle.play(try #require(answer)).last?.loss != nil)
    }
  }

  @Test func `no eight moves break a correct cluster`() async {
    #expect(await shortestLoss(on: StandardModel.self) == nil)
  }

  @Test func `the solution to a puzzle solves no later one`() async {
    for (index, puzzle) in Puzzle.allCases.enumerated() {
      for later in Puzzle.allCases[(index + 1)...] {
        #expect(await later.play(puzzle.moves(of: Solution04.State.self)).last?.loss == nil)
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
    let report = await Puzzle.longerLog.report(of: Puzzle.longerLog.play(Self.start + moves))
    #expect(report.rows.last?.remark == remark)
    #expect(!report.isSolved)
  }

  @Test func `a rejection gives the reason that these voters go by`() async {
    let moves: [PuzzleMove] = Self.start + [.elect(3, asking: 1)]
    let report = await Puzzle.oldTerm.report(of: Puzzle.oldTerm.play(moves))
    #expect(report.rows.last?.remark == "S1 rejects S3, whose log ends in a lower term.")
  }

  @Test(arguments: Puzzle.allCases)
  func `no part of a solution is called a dead end`(puzzle: Puzzle) async {
    let played: [PlayedMove] = await puzzle.play(puzzle.moves(of: Solution04.State.self))
    for move in played.dropLast() where !move.commits.isEmpty {
      let progress: String = await puzzle.progress(after: Array(played.prefix(move.number)))
      #expect(progress == "Entry 1 is committed, but not safe yet. Keep going.")
    }
  }

  @Test func `a commit is safe once the only server without it can't win`() async {
    let commit: [PuzzleMove] = Self.start + [.replicate(from: 1, to: 2)]
    #expect(await Puzzle.anyLog.canOverwrite(after: commit))
    #expect(await !Puzzle.anyLog.canOverwrite(after: commit + [.replicate(from: 1, to: 3)]))
    #expect(await !Puzzle.longerLog.canOverwrite(after: commit))
    #expect(await !Puzzle.oldTerm.canOverwrite(after: commit))
    // S3 still believes that it's the leader, so its log can grow.
    let withStaleLeader: [PuzzleMove] = [.elect(3, asking: 2)] + commit
    #expect(await Puzzle.longerLog.canOverwrite(after: withStaleLeader))
    #expect(await !Puzzle.oldTerm.canOverwrite(after: withStaleLeader))
  }

  @Test func `moves after the loss are ignored`() async {
    let moves: [PuzzleMove] = Solution04.State.anyLogPuzzle()
    #expect(await Puzzle.anyLog.play(moves + moves).count == moves.count)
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
        return await ReplicationChecks<VariantNode<Variant>>.playOnOwnServers(moves, in: simulation)
          .comparison(with: await puzzle.play(moves))
      }
    }
  }

  private let refusals: [PuzzleReport.OwnServers] = [
    .refused(move: 4, reason: "S2 rejects S3, whose log is behind"),
    .refused(move: 7, reason: "S2 rejects S1, whose log is behind"),
    .refused(move: 6, reason: "S1 doesn't commit an old term's entry"),
  ]

  @Test func `correct designs refuse the move that needs the missing rule`() throws {
    #expect(try outcomes(on: StandardModel.self) == refusals)
    #expect(try outcomes(on: UsesLeaderStickiness.self) == refusals)
    #expect(try outcomes(on: SendsOneEntry.self) == refusals)
    #expect(try outcomes(on: SendsFromTheFirstEntry.self) == refusals)
    #expect(try outcomes(on: BacksUpByHalf.self) == refusals)
    #expect(try outcomes(on: AppliesLater.self) == refusals)
  }

  @Test func `a no-op commits the old entry safely, so the last election is refused`() throws {
    let election = PuzzleReport.OwnServers.refused(
      move: 7, reason: "S2 rejects S3, whose log is behind")
    #expect(try outcomes(on: AppendsNoOpWhenElected.self) == refusals.dropLast() + [election])
  }

  @Test func `servers that have the puzzle's flaw lose the entry too`() throws {
    #expect(try outcomes(on: CommitsOldTerms.self) == refusals.dropLast() + [.lostEntry(move: 8)])
  }
}
