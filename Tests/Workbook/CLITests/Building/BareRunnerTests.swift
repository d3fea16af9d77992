import Curriculum
import Foundation
import Grading
import Platform
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// The runner that loads libraries depends neither on the learner's files nor on other builds.
@Suite(.concurrent) struct BareRunnerTests {
  private let tasks: Chapter = Curriculum.chapters[0]

  @Test(arguments: [nil, "", "not Swift", "<<<<<<< HEAD\n"], ["check 1.1", "check 1.1.contents"])
  func `the solution is graded whatever the learner's file holds`(text: String?, command: String)
    async throws
  {
    let workbook = try TestWorkbook(solutions: .current)
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    try FileManager.default.removeItem(at: context.url(tasks.statePath))
    if let text { try workbook.write(text, to: tasks.statePath) }
    try workbook.writeScript("echo $3 >>builds", to: "bin/swift")
    #expect(await workbook.run("\(command) --solution", in: context) == 0)
    #expect(workbook.builds == [tasks.bareRunnerName])
  }

  @Test(arguments: ["0", "1"])
  func `a session survives another build's relinking of the runners`(fullBuild: String) async throws
  {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    var context: CommandContext = try workbook.withProducts()
    context.environment["WORKBOOK_FULL_BUILD"] = fullBuild
    let session = try await GradingPipeline(context).session(for: tasks, target: .learner).get()
    for name in [tasks.runnerName, tasks.bareRunnerName] {
      try FileManager.default.removeItem(at: workbook.products.appending(path: name))
    }
    #expect(try await session.grade(tasks.steps[0]).status == .todo)
  }

  @Test func `a damaged runner is built again`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    let runner: URL = try await ProgramBuilder(context).bareRunner(for: tasks)
    try FileManager.default.removeItem(at: runner)
    try workbook.writeScript("exit 1", to: context.displayPath(of: runner))
    #expect(await workbook.run("check 1.1 --solution", in: context) == 0)
    #expect(workbook.builds.count == 2)
  }

  @Test func `without a library, it refuses to grade the learner's code`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    let session = try GradingSession(
      ChapterProgram(executable: await ProgramBuilder(context).bareRunner(for: tasks)),
      running: Submission(chapter: tasks, context: context), context: context)
    await #expect(throws: RunnerError.self) { try await session.grade(tasks.steps[0]) }
  }

  @Test func `a kept runner isn't a hard link`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.write("program", to: "runner")
    let kept: URL = try workbook.url.appending(path: "runner").kept()
    let attributes = try FileManager.default.attributesOfItem(atPath: kept.path)
    #expect((attributes[.referenceCount] as? NSNumber)?.intValue == 1)
  }
}
