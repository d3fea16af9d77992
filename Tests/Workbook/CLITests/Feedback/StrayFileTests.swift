import Curriculum
import Foundation
import Grading
import Platform
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// Files that break a chapter's build, and what the commands say about them.
@Suite(.concurrent) struct StrayFileTests {
  private let tasks = Curriculum.chapters[0]
  private let folder = "Chapters/01-Tasks"

  private func problem(in workbook: TestWorkbook) throws -> ChapterProblem {
    try #require(try ChapterProblem.find(in: tasks, context: workbook.context))
  }

  @Test(arguments: [
    ("main.swift", "turns the chapter into a program"),
    ("old/Main.swift", "turns the chapter into a program"),
    ("Backup/State.swift", "has the same name as Chapters/01-Tasks/State.swift."),
    ("notes.c", "keeps the whole workbook from building"),
    ("en.lproj/a.strings", "keeps the whole workbook from building"),
  ])
  func `a file that can't be built is named`(_ name: String, _ reason: String) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let path = "\(folder)/\(name)"
    try workbook.write("", to: path)
    for command in ["check 1", "check 1 --of \(workbook.url.path)", "board --chapters 1"] {
      let start = workbook.output.text.count
      _ = await workbook.run(command)
      let output = String(workbook.output.text.dropFirst(start)).collapsingWhitespace
      #expect(output.contains("\(path) \(reason)"), "\(command)")
    }
    let advice = try problem(in: workbook).nextSteps(for: tasks, style: .plain)
    #expect(advice.joined(separator: " ").contains(path))
  }

  @Test(arguments: [".", "..", "/"])
  func `a circular link is blamed, not the files behind it`(_ destination: String) throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.link("\(folder)/loop", to: destination)
    let link = StrayFile(path: "\(folder)/loop", reason: .circularLink)
    #expect(try problem(in: workbook) == .stray(link))
  }

  @Test func `a file in iCloud isn't called missing`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.move(tasks.statePath, to: "\(folder)/.State.swift.icloud")
    #expect(try problem(in: workbook) == .notDownloaded(tasks.statePath))
  }

  @Test func `control characters in a file's name never reach the terminal`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.write("", to: "\(folder)/\u{1B}[2J.c")
    let problem = try problem(in: workbook)
    let advice = problem.nextSteps(for: tasks, style: .plain).joined()
    for text in [problem.message(for: tasks), problem.summary, advice] {
      #expect(text.contains("\\u{1B}[2J.c"))
    }
  }

  @Test func `the status screen shows every chapter's problem`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try Data([0xFF]).write(to: workbook.url.appending(path: "\(folder)/Binary.swift"))
    try workbook.write("", to: "Chapters/03-Elections/main.swift")
    #expect(await workbook.run("") == 0)
    #expect(workbook.output.text.contains("\(folder)/Binary.swift isn't valid UTF-8"))
    #expect(workbook.output.text.contains("Also failing: chapter 1."))
    #expect(workbook.output.text.contains("main.swift turns the chapter into a program"))
  }

  @Test func `the board notices when a stray file is replaced`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let workshop = Workshop(
      folders: [workbook.url.path], chapters: [tasks], context: workbook.context)
    for name in ["first.c", "second.c"] {
      try workbook.write("", to: "\(folder)/\(name)")
      try await workshop.refresh()
      let table = WorkshopScoreboard(learners: workshop.learners, style: .plain).table
      #expect(table.joined().contains(name))
      try workbook.delete("\(folder)/\(name)")
    }
  }

  @Test func `a C file in another chapter is named when it breaks the full build`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context = try workbook.withProducts()
    try workbook.writeScript("exit 1", to: "bin/swift")
    try workbook.write("", to: "Chapters/02-Counter/notes.c")
    #expect(await workbook.run("check 1", in: context) == 1)
    #expect(workbook.errors.text.contains("Chapters/02-Counter/notes.c keeps the whole workbook"))
  }

  // MARK: - Copies

  private func grade(_ workbook: TestWorkbook) async throws -> ChapterProblem? {
    let context = try workbook.withProducts()
    _ = try await ProgramBuilder(context).bareRunner(for: tasks)
    let result = try await GradingPipeline(context).grade(tasks, step: tasks.steps[0])
    return if case .problem(let problem) = result { problem } else { nil }
  }

  @Test func `every copy is named, whichever program made it`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let names = [
      "State 2.swift", "State copy.swift", "State-LAPTOP.swift", "State_BACKUP_123.swift",
      "State (Ada's conflicted copy 2026-01-01).swift",
      "State.sync-conflict-20260101-120000-ABCDEFG.swift",
    ]
    let solved = try #require(try tasks.solvedSources(in: workbook.context)[tasks.statePath])
    for name in names { try workbook.write(solved, to: "\(folder)/\(name)") }
    try workbook.write("func helper() {}", to: "\(folder)/StateHelpers.swift")
    let others = names.dropFirst().map { "\(folder)/\($0)" }
    guard case .stray(let copy) = try await grade(workbook) else {
      throw WorkbookError("Expected a stray file.")
    }
    #expect(copy.path == "\(folder)/\(names[0])")
    #expect(copy.reason == .copy(of: tasks.statePath, others: others))
    #expect(copy.message(style: .plain).contains("invalid redeclaration"))
    #expect(names.allSatisfy(copy.message(style: .plain).contains))
  }

  @Test func `a helper that repeats one function isn't called a copy`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.write(try workbook.read(tasks.statePath) + "func help() {}", to: tasks.statePath)
    try workbook.write("func help() {}", to: "\(folder)/StateHelpers.swift")
    guard case .doesNotCompile = try await grade(workbook) else {
      throw WorkbookError("Expected an ordinary compile error.")
    }
  }

  @Test func `a copy of any given file is matched with its original`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    for chapter in Curriculum.chapters {
      let files = Submission(chapter: chapter, context: workbook.context).sources
      for (original, text) in files {
        let copy = original.replacing(".swift", with: " 2.swift")
        let submission = Submission(files.merging([copy: text]) { $1 }, chapter: chapter)
        let log = BuildLog(
          lines: ["\(original):1:1: error: invalid redeclaration of 'x'"], root: workbook.url)
        #expect(
          StrayFile.findCopy(in: submission, errors: log.errors)
            == StrayFile(
              path: copy, reason: .copy(of: original, others: []), diagnostic: log.errors[0]))
      }
    }
  }
}
