import Curriculum
import Grading
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

@Suite(.concurrent) struct CurrentChapterTests {
  private let tasks: Chapter = Curriculum.chapters[0]

  @Test func `an unfinished chapter is chosen without grading anything`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    // This context has no graders, so grading would throw.
    #expect(try await ChapterWork.current(in: workbook.context).chapter.number == 1)
    try workbook.write(TestWorkbook.solution(of: tasks), to: tasks.statePath)
    let elections: Chapter = try workbook.chapter(3)
    let started: String = try workbook.read(elections.statePath)
      .replacing("todo(\"\(elections.steps[0].heading)\")", with: "currentTerm = term")
    try workbook.write(started, to: elections.statePath)
    #expect(try await ChapterWork.current(in: workbook.context).chapter.number == 3)
  }

  @Test func `a written chapter is current until it passes, and is graded once`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    let solution: String = try TestWorkbook.solution(of: tasks)
    try workbook.write(solution + "let broken: Int = \"\"\n", to: tasks.statePath)
    #expect(await workbook.run("check", in: context) == 1)
    #expect(workbook.output.text.hasPrefix("You're on chapter 1, Tasks.\n01 Tasks"))
    try workbook.write(solution, to: tasks.statePath)
    #expect(try await ChapterWork.current(in: context).chapter.number == 2)
    #expect(workbook.errors.text.contains("Chapter 1 is done."))
    #expect(try await ChapterWork.current(in: workbook.context).chapter.number == 2)
  }

  @Test func `a hint is for a failing step before an unwritten one`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    let hints: String = try context.withRoot(TestWorkbook.repositoryRoot).read(tasks.hintsPath)
    try workbook.write(hints, to: tasks.hintsPath)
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
