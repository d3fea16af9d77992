import Curriculum
import Foundation
import Grading
import Platform
import SwiftSource
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

@Suite(.concurrent) struct CurrentChapterTests {
  private let tasks: Chapter = Curriculum.chapters[0]

  private func reportedChapter(in context: CommandContext) throws -> Int {
    LearnerPosition(try context.chapterStates()).reported.number
  }

  /// Saves a chapter with an explicit time, since two saves in a row can get the same one.
  private func save(_ text: String, as number: Int, at seconds: Double, in workbook: TestWorkbook)
    throws
  {
    let path: String = try workbook.chapter(number).statePath
    try workbook.write(text, to: path)
    try FileManager.default.setAttributes(
      [.modificationDate: Date(timeIntervalSince1970: seconds)],
      ofItemAtPath: workbook.url.appending(path: path).path)
  }

  private func copyHints(to workbook: TestWorkbook) throws {
    for chapter in Curriculum.chapters { try workbook.copyHints(of: chapter) }
  }

  @Test func `any change to the code starts a chapter, but a comment doesn't`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let elections: String = try workbook.read(workbook.chapter(3).statePath)
    #expect(try reportedChapter(in: workbook.context) == 1)
    try save(elections + "// A note.\n", as: 3, at: 2, in: workbook)
    #expect(try reportedChapter(in: workbook.context) == 1)
    try save(elections + "{", as: 3, at: 2, in: workbook)
    #expect(try reportedChapter(in: workbook.context) == 3)
    try save(TestWorkbook.solution(of: tasks), as: 1, at: 3, in: workbook)
    #expect(try reportedChapter(in: workbook.context) == 1)
    // Sent work goes by the steps that are written, whatever its times.
    try save(TestWorkbook.solution(of: workbook.chapter(2)), as: 2, at: 1, in: workbook)
    #expect(try reportedChapter(in: workbook.context.forLearner(in: workbook.url.path)) == 2)
  }

  @Test func `a file that's dated in the future doesn't outrank later saves`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try save(TestWorkbook.solution(of: workbook.chapter(2)), as: 2, at: 4e9, in: workbook)
    try await waitUntil {
      try? workbook.write(TestWorkbook.solution(of: tasks), to: tasks.statePath)
      return (try? reportedChapter(in: workbook.context)) == 1
    }
  }

  @Test func `a finished chapter is reported, and leads to the first that isn't`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    try copyHints(to: workbook)
    // Only grading shows that this chapter isn't finished.
    let wrong: String = try TestWorkbook.solution(of: workbook.chapter(2))
      .replacing("min(tasks, 1)...tasks", with: "tasks...tasks")
    try save(wrong, as: 2, at: 1, in: workbook)
    try save(TestWorkbook.solution(of: tasks), as: 1, at: 2, in: workbook)
    #expect(await workbook.run("check", in: context) == 0)
    #expect(workbook.output.text.hasPrefix("You're on chapter 1, Tasks.\n01 Tasks"))
    #expect(workbook.output.text.contains("resume chapter 2: Counter"))
    // This context has no graders, so the hint depends on the last grades.
    #expect(await workbook.run("hint") == 0)
    #expect(workbook.output.text.contains("2.1 Predicting a race: hint 1 of 3"))
  }

  @Test(arguments: [
    ("[files.read(names[0])]", "1.1 Sequential awaits: hint 1 of 3"),
    ("if names.isEmpty { return []", "1.1 Sequential awaits: hint 1 of 3"),
    ("[] }\n  var broken: Int { \"\"", "so there's no hint"),
  ])
  func `a hint is for the step that doesn't compile, or isn't spent`(code: String, text: String)
    async throws
  {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    try copyHints(to: workbook)
    try workbook.answerFirstStep(code)
    #expect(await workbook.run("hint", in: context) == 0)
    #expect(workbook.output.text.contains(text))
    #expect(workbook.exists(HintProvider.progressPath) == text.hasPrefix("1.1"))
  }

  @Test func `a named chapter leads to the first that may be failing`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    for number in [2, 1] {
      let chapter: Chapter = try workbook.chapter(number)
      try workbook.write(TestWorkbook.solution(of: chapter), to: chapter.statePath)
    }
    for command in ["check 1", "check 2", "check 1"] {
      #expect(await workbook.run(command, in: context) == 0)
    }
    let text: String = workbook.output.text.collapsingWhitespace
    // Chapter 2 is passed over only once it's known to pass.
    #expect(text.matches(of: /Continue with Chapters\/(\d+)/).map(\.1) == ["02", "03", "03"])
  }

  @Test(arguments: Curriculum.chapters.map(\.number))
  func `every line of a step's function belongs to the steps that work on it`(number: Int) throws {
    let chapter: Chapter = Curriculum.chapters[number - 1]
    let solution = try SolutionSet.current.reference(for: chapter)
    let code = Submission([chapter.statePath: solution.text], chapter: chapter)
    let context = CommandContext(root: TestWorkbook.repositoryRoot, console: .silent)
    for region in solution.regions {
      for line in [region.body.lowerBound, region.body.upperBound] {
        let position = SourcePosition(file: chapter.statePath, line: line)
        let steps: [Step] = code.steps(holding: position, context: context)
        #expect(steps.map(\.number) == region.steps, "\(region.function)")
      }
    }
  }

  @Test func `a hint is for a failing step before an unwritten one`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    try copyHints(to: workbook)
    let wrong: String = try workbook.read(tasks.statePath)
      .replacing("todo(\"\(tasks.steps[1].heading)\")", with: "[]")
    try workbook.write(wrong, to: tasks.statePath)
    for (level, command) in zip(1..., ["hint", "hint 1"]) {
      #expect(await workbook.run(command, in: context) == 0)
      #expect(workbook.output.text.contains("1.2 Concurrent reads: hint \(level) of 3"))
    }
  }

  @Test func `grading a step first changes no result`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    try workbook.answerFirstStep("names")
    let order = OutputRecorder()
    var options = GradingSession.Options()
    options.firstStep = (tasks.steps[0], { order.add("\($0.step.number) \($0.status);") })
    options.onVerdict = { _, verdict in order.add(" \(verdict.step.number);") }
    let result: ChapterResult = try await GradingPipeline(context, options: options).grade(tasks)
    #expect(order.text.hasPrefix("1.1 failed;") && !order.text.contains(" 1.1;"))
    let usual: ChapterResult = try await GradingPipeline(context).grade(tasks)
    #expect(result.stepResults == usual.stepResults)
  }
}
