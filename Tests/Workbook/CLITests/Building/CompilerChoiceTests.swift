import Curriculum
import Foundation
import Grading
import Platform
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// Every command uses the clone's compiler, and tells that compiler's faults from the learner's.
@Suite(.concurrent) struct CompilerChoiceTests {
  private let tasks: Chapter = Curriculum.chapters[0]

  /// Returns a workbook whose trial has passed, and whose compiler has been a script since then.
  private func prepare(_ workbook: TestWorkbook, swiftc: String) async throws -> CommandContext {
    let context: CommandContext = try workbook.withProducts()
    try workbook.replaceCompiler(with: swiftc)
    try await ProgramBuilder(context).trial(for: tasks).save(nil)
    try workbook.answerFirstStep("return []")
    return context
  }

  @Test(
    arguments: [
      "exit 127", "echo 'Chapters/01-Tasks/State.swift:1:8: error: no such module'; exit 1",
    ], [("check 1.1", 1), ("diff 1.1", 0), ("reset 1.2 --catch-up", 1)] as [(String, Int32)])
  func `a compiler that can't run is never the learner's error`(
    swiftc: String, command: (line: String, code: Int32)
  ) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try await prepare(workbook, swiftc: swiftc)
    #expect(await workbook.run(command.line, in: context) == command.code)
    #expect(workbook.errors.text.collapsingWhitespace.contains("Can't run the compiler"))
    #expect(!(workbook.output.text + workbook.errors.text).contains("n't compile"))
    #expect(workbook.builds.count == 1)
  }

  @Test func `code that crashes the compiler doesn't start SwiftPM`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try await prepare(
      workbook, swiftc: "[ $1 = -typecheck ] || { echo 'Stack dump:'; exit 1; }")
    #expect(await workbook.run("check 1.1", in: context) == 1)
    let report: String = workbook.output.text.collapsingWhitespace
    #expect(report.contains("The compiler failed without naming a line in Chapters/01-Tasks."))
    #expect(workbook.builds.count == 1)
  }

  @Test func `a crash of the compiler names an unowned self, and deleting it helps`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let crash: String = "if grep -qs unowned \(tasks.statePath) && [ $1 != -typecheck ]"
    let context: CommandContext = try await prepare(
      workbook, swiftc: "\(crash); then exit 1; else real \"$@\"; fi")
    let solution: String = try TestWorkbook.solution(of: tasks)
    let line: Int = try #require(
      solution.components(separatedBy: "\n").firstIndex { $0.hasSuffix("timer = Task {") })
    try workbook.write(
      solution.replacing("timer = Task {", with: "timer = Task { [unowned self] in"),
      to: tasks.statePath)
    #expect(await workbook.run("check 1.9", in: context) == 1)
    let advice: String = "Next: delete `[unowned self]` at \(tasks.statePath):\(line + 1)."
    #expect(workbook.output.text.collapsingWhitespace.contains(advice))
    try workbook.write(solution, to: tasks.statePath)
    #expect(await workbook.run("check 1.9", in: context) == 0)
  }

  @Test func `an error that the compiler loses when it crashes is still shown`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let error: String = "Chapters/01-Tasks/State.swift:3:1: error: held back"
    let context: CommandContext = try await prepare(
      workbook,
      swiftc: "case \"$*\" in -typecheck*) ;; *llvm) echo '\(error)'; exit 1 ;; *) exit 1 ;; esac")
    #expect(await workbook.run("check 1.1", in: context) == 1)
    #expect(workbook.output.text.contains("State.swift:3"))
    #expect(workbook.output.text.contains("held back"))
  }

  @Test func `a crash costs the board only that learner's chapter`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let crash: String = "if grep -qs crash Chapters/01-Tasks/State.swift && [ $1 != -typecheck ]"
    let context: CommandContext = try await prepare(
      workbook, swiftc: "\(crash); then exit 1; else real \"$@\"; fi")
    let solution: String = try TestWorkbook.solution(of: tasks)
    try workbook.write(solution + "// crash\n", to: ".workbook/ben/\(tasks.statePath)")
    try workbook.write(try workbook.read(tasks.statePath), to: ".workbook/ada/\(tasks.statePath)")
    let room: String = workbook.url.path + "/.workbook"
    #expect(await workbook.run("board --chapters 1 \(room)/ben \(room)/ada", in: context) == 0)
    let board: String = workbook.output.text.collapsingWhitespace
    #expect(board.contains("ben build error ✗ The compiler failed without naming"), "\(board)")
    #expect(!board.contains("It said:"), "\(board)")
    #expect(board.contains(#/ada 0 of \d+ ✗ failed 1\.1/#), "\(board)")
  }

  @Test(arguments: [false, true])
  func `a proxy's choice for the clone is used, wherever the build folder is`(isElsewhere: Bool)
    async throws
  {
    let workbook = try TestWorkbook()
    let disk = try TestWorkbook()
    defer { for made in [workbook, disk] { made.remove() } }
    if isElsewhere { try workbook.link(".build", to: disk.url.path) }
    let clone: String = workbook.url.path.shellQuoted
    let context: CommandContext = try await prepare(
      workbook, swiftc: "case $(pwd -P)/ in \(clone)/*) real \"$@\" ;; *) exit 1 ;; esac")
    let submission = Submission(chapter: tasks, context: context)
    #expect(try await SubmissionCompiler(context).diagnose(submission).errors == [])
  }

  @Test func `a temporary folder that can't be created is explained`() async {
    let error = await #expect(throws: WorkbookError.self) {
      try await withTemporaryFolder(in: URL(fileURLWithPath: "/dev/null/tmp")) { _ in }
    }
    #expect(error?.description.contains("Set TMPDIR") == true)
  }
}
