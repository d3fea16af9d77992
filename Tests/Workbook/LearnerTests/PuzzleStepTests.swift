import Foundation
import Grading
import Platform
import SwiftSource
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// Grades step 4.12 at each stage of a learner's work, and reads the screen.
@Suite(.concurrent) final class PuzzleStepTests {
  private let workbook: TestWorkbook
  private let context: CommandContext
  private let chapter: Chapter
  private let solution: ReferenceSolution

  init() throws {
    workbook = try TestWorkbook(solutions: .current)
    context = try workbook.withProducts()
    chapter = try workbook.chapter(4)
    solution = try context.solution(of: chapter)
  }

  deinit { workbook.remove() }

  /// Writes the solution, except for the functions that `bodies` names by how they start.
  private func write(_ bodies: [String: String]) throws {
    let text: String = solution.replacingBodies { region in
      bodies.first { region.function.hasPrefix($0.key) }.map { [$0.value] }
        ?? region.lines(asOf: "4.12")
    }
    try workbook.write(text, to: chapter.statePath)
  }

  private func grade() async throws -> ChapterResult {
    try await GradingPipeline(context).grade(chapter, step: chapter.steps.last)
  }

  /// Returns what `check 4.12` leaves on an 80 by 24 screen, without line numbers.
  private func screen(of result: ChapterResult) -> String {
    let scoreboard = ChapterScoreboard(
      chapter: chapter, result: result, style: TextStyle(width: 80, usesColor: false),
      isSingleStep: true)
    return scoreboard.report(height: 24).suffix(23).joined(separator: "\n")
      .trimmingCharacters(in: .newlines)
      .replacing(/swift:\d+/, with: "swift")
  }

  /// Returns what `watch` shows in an 80 by 13 panel, if every other step passes.
  private func panel(of result: ChapterResult) -> String {
    let output = OutputRecorder()
    let console = Console(
      style: .plain, width: { 80 }, height: { 13 }, output: output.add, errors: output.add)
    let others: [StepResult] = chapter.steps.dropLast().map {
      StepResult(step: $0, status: .passed)
    }
    let state = ChapterState(chapter, result: .graded(others + result.stepResults))
    WatchScreen(nil, context: CommandContext(root: workbook.url, console: console)) { true }
      .show(.result(LearnerPosition([state])))
    return output.text.trimmingCharacters(in: .newlines).replacing(/swift:\d+/, with: "swift")
  }

  private func nextHint() async -> String {
    let start: Int = workbook.output.text.count
    #expect(await workbook.run("hint 4.12", in: context) == 0)
    return String(workbook.output.text.dropFirst(start))
  }

  /// Returns what `watch 4.12` shows after a press of h.
  private func watchedHint(after result: ChapterResult) throws -> String {
    let latest: Locked<String> = Locked("")
    let console = Console(
      style: .plain, output: { text in latest.withLock { $0 = text } }, errors: { _ in })
    let screen = WatchScreen(
      try ChapterSelection("4.12"), context: CommandContext(root: workbook.url, console: console)
    ) { true }
    var state = ChapterState(chapter, result: result)
    state.startedSteps = ["4.12"]
    screen.show(.result(LearnerPosition([state])))
    screen.showNextHint()
    return latest.value
  }

  @Test func `a solved puzzle stays on the screen until the next one has a move`() async throws {
    try write(["longerLogPuzzle": "[]", "oldTermPuzzle": "return []"])
    #expect(
      screen(of: try await grade()) == """
        04 Replication
          ○ 4.12 Breaking Raft: 1 of 3 puzzles solved
            Puzzle 1: Servers vote for any candidate, whatever its log.
                                   S1             S2               S3
            1  elect S1 asking S2  leader 1 []    follower 1 []    follower 0 []
            2  write to S1         leader 1 [1]   follower 1 []    follower 0 []
            3  replicate S1 to S2  leader 1 [1|]  follower 1 [1|]  follower 0 []
            4  elect S3 asking S2  leader 1 [1|]  follower 2 [1|]  leader 2 []
            5  write to S3         leader 1 [1|]  follower 2 [1|]  leader 2 [2]
            6  replicate S3 to S2  leader 1 [1|]  follower 2 [2|]  leader 2 [2|]
            Each cell is role, term and [the log's terms]. Left of | is committed.
            ✓ Solved. Move 6 overwrote S2's entry 1, which move 3 had committed.
            Your servers stop this at move 4: S2 rejects S3, whose log is empty.
            Why the rule exists: A leader overwrites whatever conflicts with its log, so
              it must already have every committed entry. Any two quorums overlap, so
              one of a candidate's voters has each of them. The election restriction
              makes that voter reject a candidate that missed one.
            Next is puzzle 2: Voters compare the logs' lengths, but not their terms.
            Edit the moves in longerLogPuzzle(): Chapters/04-Replication/State.swift

        Next: solve puzzle 2 of 4.12 Breaking Raft.
          swift run workbook check 4.12   play your moves
          swift run workbook hint 4.12    if you're stuck
        """)
  }

  @Test func `a dozen moves fit the screen, and the last ones fit a panel`() async throws {
    let moves: String = """
      [.write(to: 1), .elect(1, asking: 2), .elect(1, asking: 3), .write(to: 1),
       .elect(3, asking: 1), .elect(3, asking: 2), .write(to: 3), .replicate(from: 3, to: 2),
       .replicate(from: 3, to: 2), .replicate(from: 3, to: 1), .write(to: 3), .elect(1, asking: 3)]
      """
    try write(["longerLogPuzzle": moves, "oldTermPuzzle": "return []"])
    let result: ChapterResult = try await grade()
    #expect(
      screen(of: result) == """
          ✗ 4.12 Breaking Raft: 1 of 3 puzzles solved
            ✓ Puzzle 1 is solved. Your servers stop this at move 4: S2 rejects S3, whose
              log is empty.
            Puzzle 2: Voters compare the logs' lengths, but not their terms.
                                   S1                S2               S3
            1  write to S1         S1 isn't a leader, so nothing happens.
            2  elect S1 asking S2  leader 1 []       follower 1 []    follower 0 []
            3  elect S1 asking S3  S1 is already the leader.
            4  write to S1         leader 1 [1]      follower 1 []    follower 0 []
            5  elect S3 asking S1  follower 2 [1]    follower 1 []    candidate 2 []
                                   S1 rejects S3, whose log is shorter.
            6  elect S3 asking S2  follower 2 [1]    follower 3 []    leader 3 []
            7  write to S3         follower 2 [1]    follower 3 []    leader 3 [3]
            8  replicate S3 to S2  follower 2 [1]    follower 3 [3|]  leader 3 [3|]
            9  replicate S3 to S2  S3 has no entry that S2 lacks.
           10  replicate S3 to S1  follower 3 [3|]   follower 3 [3|]  leader 3 [3|]
                                   What S1 lost wasn't committed.
           11  write to S3         follower 3 [3|]   follower 3 [3|]  leader 3 [3|3]
           12  elect S1 asking S3  candidate 4 [3|]  follower 3 [3|]  follower 4 [3|3]
                                   S3 rejects S1, whose log is shorter.
            Each cell is role, term and [the log's terms]. Left of | is committed.
            Entry 1 is committed and safe. Aim for a later one, or undo some moves.
            Edit the moves in longerLogPuzzle(): Chapters/04-Replication/State.swift
        """)
    #expect(
      panel(of: result) == """
          ✗ 4.12 Breaking Raft: 1 of 3 puzzles solved
            Puzzle 2: Voters compare the logs' lengths, but not their terms.
                                   S1                S2               S3
            9  replicate S3 to S2  S3 has no entry that S2 lacks.
           10  replicate S3 to S1  follower 3 [3|]   follower 3 [3|]  leader 3 [3|]
           11  write to S3         follower 3 [3|]   follower 3 [3|]  leader 3 [3|3]
           12  elect S1 asking S3  candidate 4 [3|]  follower 3 [3|]  follower 4 [3|3]
                                   S3 rejects S1, whose log is shorter.
            Entry 1 is committed and safe. Aim for a later one, or undo some moves.
            Edit the moves in longerLogPuzzle(): Chapters/04-Replication/State.swift
        … Make the terminal taller to see the rest.
        Watching Chapters/04-Replication. Save to regrade, h for a hint, q to quit.
        """)
  }

  @Test func `long logs are abbreviated, and a skipped puzzle isn't in the way`() async throws {
    let moves: String = """
      [.elect(1, asking: 2)] + Array(repeating: .write(to: 1), count: 9)
        + [.replicate(from: 1, to: 2), .replicate(from: 1, to: 3)]
      """
    try write(["longerLogPuzzle": "[.write(to: 1)]", "oldTermPuzzle": moves])
    let screen: String = screen(of: try await grade())
    #expect(screen.contains("\n   12  replicate S1 to S3  L1 [1×9|]  F1 [1×9|]  F1 [1×9|]\n"))
    #expect(screen.contains("Edit the moves in oldTermPuzzle()"))
    #expect(await workbook.run("check 4.12.longer-log", in: context) == 1)
    #expect(workbook.output.text.contains("Edit the moves in longerLogPuzzle()"))
  }

  @Test func `a whole chapter's report gives the solved step one line`() async throws {
    try write([:])
    let panel: String = panel(of: try await grade())
    #expect(panel.contains("  ✓ 4.1 to 4.12\n") && panel.contains("workbook finale"), "\(panel)")
    #expect(!panel.contains("Puzzle"), "\(panel)")
  }

  @Test func `the step ends with what correct servers do, and why each rule exists`() async throws {
    try write([:])
    #expect(await workbook.run("check 4.12", in: context) == 0)
    let output: String = workbook.output.text.collapsingWhitespace
    #expect(output.ranges(of: "Why the rule exists: ").count == 3)
    #expect(
      output.contains(
        "had committed. Your servers overwrite that entry too, but they didn't commit it at move 6, "
          + "so its client was never told “done”. Why the rule exists: The commit rule doesn't"))
  }

  @Test(arguments: [
    ("return []", ["  ○ 4.12 Breaking Raft: 2 of 3 puzzles solved"]),
    (
      "[.write(to: 1)]",
      [
        "  ✗ 4.12 Breaking Raft: 2 of 3 puzzles solved",
        "         Run `swift run workbook check 4.12` to see the moves.",
      ]
    ),
  ])
  func `unfinished puzzles leave an earlier step next, and show on the board`(
    moves: String, rows: [String]
  ) async throws {
    try write(["advanceCommitIndex": #"todo("4.6 The commit rule")"#, "oldTermPuzzle": moves])
    let result: ChapterResult = try await GradingPipeline(context).grade(chapter)
    #expect(NextStep(in: result)?.id == "4.6")
    let lines: [String] = ChapterScoreboard(chapter: chapter, result: result, style: .plain).lines
    #expect(lines.suffix(rows.count) == rows)

    let board = WorkshopScoreboard(
      learners: [LearnerProgress(name: "ada", results: [(chapter, result)])], style: .plain)
    #expect(board.table.contains("  4.12: 2 of 3 puzzles solved"))
    let projected: [String] = board.projectorView(of: [chapter])
    #expect(projected[1].hasSuffix("2"))
    #expect(projected.last == "2 means 2 of 3 puzzles solved.")
  }

  @Test func `a misspelled function isn't taken for a puzzle without moves`() async throws {
    try workbook.write(
      solution.text.replacing("func oldTermPuzzle", with: "func oldTermPuzle"),
      to: chapter.statePath)
    let result: ChapterResult = try await grade()
    #expect(result.stepResults.map(\.status) == [.failed])
    #expect(screen(of: result).contains("oldTermPuzzle() is missing"))
  }

  @Test func `a hint is only for the puzzle in hand`() async throws {
    try workbook.copyHints(of: chapter)
    try write(["anyLogPuzzle": "[.write(to: 1)]", "longerLogPuzzle": "[]", "oldTermPuzzle": "[]"])
    #expect(await nextHint().hasPrefix("4.12 Breaking Raft, puzzle 1: hint 1 of 3"))
    let second: String = await nextHint()
    #expect(second.hasPrefix("4.12 Breaking Raft, puzzle 1: hint 2 of 3"))
    #expect(!second.contains("longer") && !second.contains("term"))

    try write(["longerLogPuzzle": "[]", "oldTermPuzzle": "[]"])
    let next: String = await nextHint()
    #expect(next.hasPrefix("4.12 Breaking Raft, puzzle 2: hint 1 of 3") && next.contains("longer"))

    try workbook.write(solution.text + "}\n", to: chapter.statePath)
    let guess: String = await nextHint()
    #expect(guess.hasPrefix("Your moves can't be played, so this hint is for puzzle 1"))
    #expect(guess.contains("check 4.12") && guess.contains("puzzle 1: hint 3 of 3"))
  }

  @Test(arguments: [
    ("oldTermPuzzle", "[.elect(1, asking: 4)]", 3),
    ("longerLogPuzzle", "[.replicate(from: 1, to: 1)]", 2),
    ("longerLogPuzzle", "[.write(to: 1)].filter { _ in Bool.random() }", 2),
    ("oldTermPuzzle", "fatalError()", 3),
  ])
  func `moves that can't be played get their own puzzle's hint`(
    function: String, body: String, puzzle: Int
  ) async throws {
    try workbook.copyHints(of: chapter)
    try write([function: body])
    let heading: String = "4.12 Breaking Raft, puzzle \(puzzle)"
    let printed: String = await nextHint()
    #expect(printed.hasPrefix("\(heading): hint 1 of 3"), "\(printed)")
    let watched: String = try watchedHint(after: try await grade())
    #expect(watched.hasPrefix("\(heading): hint 2 of 3"), "\(watched)")
  }

  @Test func `a hint says so if nothing shows which puzzle is in hand`() async throws {
    try workbook.copyHints(of: chapter)
    try write(["oldTermPuzzle": #"todo("4.12 Breaking Raft")"#])
    let note: String = "Your moves can't be played, so this hint is for puzzle 1"
    let printed: String = await nextHint()
    #expect(printed.hasPrefix(note), "\(printed)")
    let watched: String = try watchedHint(after: try await grade())
    #expect(watched.hasPrefix(note) && watched.contains("puzzle 1: hint 2 of 3"), "\(watched)")
  }

  @Test(arguments: [
    (#"todo("4.4 The consistency check")"#, "can't play yet: step 4.4 is unfinished."),
    ("fatalError()", "crashed, hung, or reached a `todo`."),
    (
      "AppendEntries.Reply(term: currentTerm, success: true)",
      "go wrong at move 6: S2 doesn't get S1's entries."
    ),
  ])
  func `the verdict doesn't depend on the learner's servers`(body: String, outcome: String)
    async throws
  {
    try write(["appendEntries": body])
    let result: ChapterResult = try await grade()
    #expect(result.stepResults.map(\.status) == [.passed])
    #expect(screen(of: result).contains("\n    Your servers \(outcome)\n"))
  }

  @Test(arguments: [
    ("isUpToDate", "false", "move 1: S1 doesn't win, though its log is up to date."),
    ("propose", ".refused(leader: nil)", "move 2: S1 doesn't append the write."),
    ("advanceCommitIndex", "return", "move 3: S1 doesn't commit its own entry, though a quorum"),
  ])
  func `broken servers get no credit`(function: String, body: String, fault: String) async throws {
    try write([function: body])
    #expect(await workbook.run("check 4.12", in: context) == 0)
    let output: String = workbook.output.text.collapsingWhitespace
    #expect(output.contains("Puzzle 1 is solved. Your servers go wrong at \(fault)"), "\(output)")
    #expect(output.contains("Note: your own servers fail on these moves."))
  }

  @Test func `servers that lose an entry are sent to the chapter's check, but only once`()
    async throws
  {
    try write(["isUpToDate": "true"])
    let note: String = "Note: your own servers fail on these moves."
    #expect(await workbook.run("check 4.12", in: context) == 0)
    #expect(
      workbook.output.text.collapsingWhitespace
        .contains("\(note) Run `swift run workbook check 4` to find the bug."))

    #expect(await workbook.run("check 4", in: context) == 1)
    #expect(workbook.output.text.contains("Next: fix 4.1 The election restriction."))
    #expect(workbook.output.text.ranges(of: note).count == 1)
  }

  @Test func `an answer without the puzzles is told how to add them`() async throws {
    let old: String = solution.text.replacing(/(?s)\/\/\/ Three puzzles.*?\n}\n\n/, with: "")
    try #require(!old.contains("Puzzle"))
    try workbook.write(old, to: chapter.statePath)
    let result: ChapterResult = try await grade()
    #expect(result.stepResults.map(\.status) == [.todo])
    #expect(screen(of: result).contains("`swift run workbook reset 4.12`"))
    var style = TextStyle(width: 200, usesColor: false)
    style.actualPaths = [chapter.statePath: "ada/State.swift"]
    let advice: [String] = ChapterScoreboard(chapter: chapter, result: result, style: style)
      .nextSteps
    #expect(advice.joined().contains("the learner can run `swift run workbook reset 4.12`"))

    #expect(await workbook.run("reset 4.12", in: context) == 0)
    let new: String = try workbook.read(chapter.statePath)
    let changes = new.split(separator: "\n").difference(from: old.split(separator: "\n"))
    #expect(changes.removals.isEmpty)
    #expect(screen(of: try await grade()).contains("Next: implement 4.12 Breaking Raft in"))
  }
}
