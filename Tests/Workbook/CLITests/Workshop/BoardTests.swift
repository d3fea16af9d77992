import Curriculum
import Foundation
import Grading
import Platform
import SwiftSource
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// The mentor's table of learners. `.ci/release board` covers grading real learners.
@Suite(.concurrent) struct BoardTests {
  private func graded(
    _ chapter: Chapter, passedCount count: Int,
    nextResult stepResult: (Step) -> StepResult? = { _ in nil }
  ) -> (chapter: Chapter, result: ChapterResult) {
    let stepResults = chapter.steps.enumerated().map { index, step -> StepResult in
      if index < count { return StepResult(step: step, status: .passed) }
      if index == count, let stepResult = stepResult(step) { return stepResult }
      return StepResult(step: step, status: .todo, diagnosis: .unfinished(UnfinishedStep(step)))
    }
    return (chapter, .graded(stepResults))
  }

  private var learners: [LearnerProgress] {
    // The board has a column per chapter, and four chapters are enough to test its layout.
    let chapters = Array(Curriculum.chapters.prefix(4))
    let violation = RuleViolation(
      Rule("2.4.fair", "The lock is handed on in the order of arrival.", section: "chapter 2"),
      "Task 3 had the lock before task 2, which had waited longer for it.", expected: "task 2",
      actual: "task 3")
    let position = SourcePosition(file: chapters[1].statePath, line: 7)
    return [
      LearnerProgress(name: "ada", results: chapters.map { graded($0, passedCount: 0) }),
      LearnerProgress(
        name: "../room/ben",
        results: [
          graded(chapters[0], passedCount: 10),
          graded(chapters[1], passedCount: 3) {
            StepResult(step: $0, status: .failed, violation: violation, position: position)
          },
          (chapters[2], .problem(.missing(chapters[2].statePath))),
          graded(chapters[3], passedCount: 0),
        ], actualPaths: ["Chapters/03-Elections": "../room/ben/03"]),
      LearnerProgress(
        name: "cem", results: chapters.map { graded($0, passedCount: $0.steps.count) }),
    ]
  }

  @Test func `each learner gets a row that shows their progress and problems`() {
    let board = WorkshopScoreboard(learners: learners, style: .plain)
    #expect(
      board.table == [
        "     Tasks        Counter      Elections    Replication",
        "ada  –            –            –            –",
        "  next: 1.1 Sequential awaits",
        "",
        "ben  7 of 7       3 of 5       build error  –",
        "  ✗ failed 2.4.fair, Chapters/02-Counter/State.swift:7. Task 3 had the lock before task "
          + "2, which had",
        "    waited longer for it.",
        "    swift run workbook diff 2.4 --of ../room/ben",
        "  ✗ ../room/ben/03/State.swift is missing.",
        "    swift run workbook diff 3 --of ../room/ben",
        "",
        "cem  7 of 7       5 of 5       8 of 8       11 of 11",
        "  every chapter is done",
        "",
      ])
  }

  @Test func `a long name is truncated at the start`() {
    let name = String(repeating: "x", count: 80) + "-ada"
    let board = WorkshopScoreboard(
      learners: [LearnerProgress(name: name, results: [])], style: .plain)
    #expect(board.table[1].hasPrefix("…xxx"))
    #expect(board.table[1].hasSuffix("xx-ada  "))
  }

  @Test func `the JSON has a report for each learner and chapter`() throws {
    struct Report: Decodable {
      struct Entry: Decodable {
        struct Chapter: Decodable { let chapter: Int }
        let folder: String
        let chapters: [Chapter]
      }
      let learners: [Entry]
    }
    let text = try ["learners": learners.map(LearnerReport.init)].json
    let report = try JSONDecoder().decode(Report.self, from: Data(text.utf8))
    #expect(report.learners.map(\.folder) == ["ada", "../room/ben", "cem"])
    #expect(report.learners.allSatisfy { $0.chapters.map(\.chapter) == [1, 2, 3, 4] })
  }

  @Test func `a latecomer's next step is in the chapter that they've started`() {
    let results = Curriculum.chapters.prefix(4).map { graded($0, passedCount: $0.number / 4 * 6) }
    let board: WorkshopScoreboard = WorkshopScoreboard(
      learners: [LearnerProgress(name: "ada", results: results)], style: .plain)
    #expect(board.table[2] == "  next: 4.7 Applying entries")
  }

  @Test func `diff can compare another learner's copy`() async throws {
    let workbook = try TestWorkbook()
    let other = try TestWorkbook()
    defer { workbook.remove() }
    defer { other.remove() }
    let tasks = Curriculum.chapters[0]
    try other.write(
      try TestWorkbook.solution(of: tasks), to: tasks.statePath)
    #expect(await workbook.run("diff 1.1 --of \(other.url.path)") == 0)
    #expect(workbook.output.text.hasPrefix("1.1 Sequential awaits: same\n"))
    // A long folder name makes the line wrap.
    let words = workbook.output.text.collapsingWhitespace
    #expect(words.hasSuffix("swift run workbook check 1.1 --of \(other.url.path) grade it"))
  }
}

/// The live view for a workshop's projector.
@Suite(.concurrent) struct ProjectorViewTests {
  private func stepResults(_ chapter: Chapter, _ statuses: String) -> ChapterResult {
    let marks: [Character: StepResult.Status] = ["✓": .passed, "✗": .crashed, "○": .todo]
    return .graded(
      zip(chapter.steps, statuses).map { StepResult(step: $0, status: marks[$1] ?? .todo) })
  }

  @Test func `each learner gets a row, with a mark for each step`() {
    let chapters = Array(Curriculum.chapters.prefix(3))
    let learners = [
      LearnerProgress(
        name: "../room/ada/raft-workbook",
        results: [
          (chapters[0], stepResults(chapters[0], "✓✓✓✓✓✓✓✗✗○")),
          (chapters[1], .problem(.missing(chapters[1].statePath))),
        ]),
      LearnerProgress(name: "../room/ben/raft-workbook", results: []),
    ]
    let board = WorkshopScoreboard(learners: learners, style: .plain)
    #expect(
      board.projectorView(of: chapters) == [
        "     Tasks      Counter  Elections",
        "ada  ✓✓✓✓✓✓✓✗✗– ???????? ········ ",
        "ben  ·········· ········ ········ ",
        "✓ passed  ✗ failed  ○ to do  – optional  ? error",
      ])
  }

  @Test func `a skipped optional step doesn't look like an unwritten required one`() {
    let tasks: Chapter = Curriculum.chapters[0]
    let learners: [LearnerProgress] = [
      LearnerProgress(name: "ada", results: [(tasks, stepResults(tasks, "✓✓✓✓✓✓○○✓○"))]),
      LearnerProgress(name: "ben", results: [(tasks, stepResults(tasks, "✓✓✓✓✓✓✓✗○○"))]),
      LearnerProgress(name: "cem", results: [(tasks, .problem(.notSent(message: "")))]),
    ]
    let board = WorkshopScoreboard(learners: learners, style: .plain)
    #expect(
      board.projectorView(of: [tasks])[1...3] == [
        "ada  ✓✓✓✓✓✓––✓–", "ben  ✓✓✓✓✓✓✓✗○–", "cem  ○○○○○○––○–",
      ])
  }

  @Test func `work that was sent twice gets one notice, however many chapters it has`() {
    let paths: [String] = ["ben/new", "ben/old"]
    let learner = LearnerProgress(
      name: "ben", results: Curriculum.chapters.map { ($0, .problem(.ambiguous(message: ""))) },
      rivals: Dictionary(uniqueKeysWithValues: Curriculum.chapters.map { ($0.number, paths) }))
    let board = WorkshopScoreboard(learners: [learner], style: .plain)
    let view: [String] = board.projectorView(of: Array(Curriculum.chapters.prefix(4)))
    for (lines, last) in [(board.table, 10), (view, 4)] {
      #expect(lines.count { $0.contains("more than one answer") } == 1)
      #expect(lines.contains { $0.contains("for chapters 1 to \(last): `new` and `old`.") })
    }
    #expect(board.table[1] == "ben  ambiguous")
  }

  @Test(arguments: 1...13) func `notices never push a row off the screen`(learnerCount: Int) {
    let learners: [LearnerProgress] = (1...learnerCount).map {
      LearnerProgress(name: "learner\($0)", results: [])
    }
    var board = WorkshopScoreboard(learners: learners, style: TextStyle(width: 53, usesColor: true))
    board.errors = (1...5).map {
      "Notice \($0) is long enough to need a second row on this screen."
    }
    let lines: [String] = board.projectorView(of: Array(Curriculum.chapters.prefix(4)), height: 15)
    #expect(lines.fits(columns: 53, rows: 15))
    #expect(lines.count { $0.contains("learner") } == learnerCount)
    let hidden: Int = 5 - lines.count { $0.contains("Notice") }
    let isCounted: Bool = lines.contains { $0.contains("Enlarge the window to see \(hidden) ") }
    #expect(isCounted == (hidden > 0 && learnerCount < 13))
  }

  @Test func `twelve learners fit on a projector in a large font`() {
    let names = (1...12).map { "../room/learner-number-\($0)" }
    for chapters in [Curriculum.chapters.prefix(4), Curriculum.chapters.suffix(4)] {
      let learners = names.map { name in
        LearnerProgress(
          name: name,
          results: chapters.map { ($0, stepResults($0, String(repeating: "✓", count: 20))) })
      }
      let lines = WorkshopScoreboard(
        learners: learners, style: TextStyle(width: 53, usesColor: false)
      )
      .projectorView(of: Array(chapters))
      #expect(lines.count == 14)
      #expect(lines.allSatisfy { $0.count <= 53 })
    }
  }
}

/// Grading a learner's code from a mentor's workbook. `.ci/release room` covers building it.
@Suite(.concurrent) struct LearnerFolderTests {
  private let path = "Chapters/01-Tasks/State.swift"

  @Test func `a learner's folder is never changed, and their edits are picked up`() throws {
    let (workbook, other) = (try TestWorkbook(), try TestWorkbook())
    defer { workbook.remove() }
    defer { other.remove() }
    try workbook.write("// the mentor's own", to: "Chapters/01-Tasks/Mine.swift")
    try other.write("// a second file", to: "Chapters/01-Tasks/Helper.swift")
    try other.write("// macOS metadata", to: "Chapters/01-Tasks/._Helper.swift")
    let before = other.list("")
    let learnerContext = try workbook.context.forLearner(in: other.url.path)
    try other.write("// changed", to: path)
    let submission = Submission(chapter: Curriculum.chapters[0], context: learnerContext)
    #expect(
      submission.sources == [
        path: "// changed", "Chapters/01-Tasks/Helper.swift": "// a second file",
      ])
    try learnerContext.write("a log", to: ".workbook/finale/log")
    // The full build uses the same files in a scratch copy of the mentor's workbook.
    let copy = try ScratchCopy.shared(root: workbook.url)
    try copy.install(Submission(chapter: submission.chapter, context: workbook.context))
    try copy.install(submission)
    #expect(
      Submission(chapter: submission.chapter, context: learnerContext.withRoot(copy.folder))
        == submission)
    #expect(other.list("") == before)
    #expect(try workbook.read(".workbook/finale/log") == "a log")
    #expect(try workbook.read("Chapters/01-Tasks/Mine.swift") == "// the mentor's own")
  }

  @Test func `up to six commands can each claim a scratch copy`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let copies = try (1...6).map { _ in try ScratchCopy(root: workbook.url).folder }
    #expect(Set(copies).count == 6)
    #expect(throws: WorkbookError.self) { try ScratchCopy(root: workbook.url) }
  }

  @Test(arguments: ["0", "3-2", "99", "1-2-3", "one", "-2", ""])
  func `invalid chapter ranges are rejected`(_ chapters: String) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    #expect(await workbook.run("board . --chapters=\(chapters)") == 2)
  }
}
