import Curriculum
import Foundation
import Grading
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

@Suite(.concurrent) struct CompileErrorTests {
  private let tasks = Curriculum.chapters[0]

  /// Returns a workbook with the given replacements made in its files.
  private func makeWorkbook(_ changes: [(path: String, old: String, new: String)]) throws
    -> TestWorkbook
  {
    let workbook = try TestWorkbook()
    try FileManager.default.createSymbolicLink(
      at: workbook.url.appendingPathComponent("Sources"),
      withDestinationURL: TestWorkbook.repositoryRoot.appendingPathComponent("Sources"))
    for change in changes {
      let text = try workbook.read(change.path)
      try #require(text.contains(change.old))
      try workbook.write(text.replacing(change.old, with: change.new), to: change.path)
    }
    return workbook
  }

  /// Compiles a chapter's files and returns the error output.
  private func errorLines(
    _ chapter: Chapter, _ workbook: TestWorkbook, style: String = "swift"
  ) async throws -> [String] {
    let files = workbook.context.swiftFiles(in: "Chapters/\(chapter.folder)")
    let lines = try await TestCompiler().diagnostics(
      for: files.map { workbook.url.appendingPathComponent($0) }, module: "Chapter", style: style)
    // A build reports most diagnostics twice.
    let log = BuildLog(lines: lines + lines, root: workbook.url)
    let errors = CompileErrorAnalyzer(
      compilerErrors: log.errors, chapter: chapter, context: workbook.context
    )
    .errors
    try #require(!errors.isEmpty)
    let problem = ChapterProblem.doesNotCompile(errors)
    return problem.lines(for: chapter, style: TextStyle(width: 300, usesColor: false)).dropFirst()
      .map { $0.trimmingCharacters(in: .whitespaces) }
  }

  private func errors(_ log: String, in workbook: TestWorkbook) -> [String] {
    let lines = log.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
    return CompileErrorAnalyzer(
      compilerErrors: BuildLog(lines: lines, root: URL(fileURLWithPath: "/home/me/workbook"))
        .errors,
      chapter: tasks, context: workbook.context
    ).errors.map { "\($0.position.line): \($0.message)" }
  }

  @Test func `an error in an unchanged provided file sends the learner to State.swift`() throws {
    let workbook = try makeWorkbook([])
    defer { workbook.remove() }
    let chapter = try workbook.chapter(10)
    let file = workbook.url.appending(path: "Chapters/10-Membership/Changed.swift").path
    let log = BuildLog(
      lines: ["\(file):30:5: error: cannot find 'canCampaign' in scope"], root: workbook.url)
    let errors = CompileErrorAnalyzer(
      compilerErrors: log.errors, chapter: chapter, context: workbook.context
    ).errors
    #expect(errors.map(\.fileToFix) == [chapter.statePath])
  }

  @Test(arguments: [
    (
      "func readConcurrently", "func readTogether",
      "6: readConcurrently is missing, but chapter 1 requires it. Run `swift run workbook diff 1` to see "
        + "its signature."
    ),
    (
      "func value() async ->", "func value() async throws ->",
      "87: value() can't throw, because it must always return a result. Remove `throws`."
    ),
    (
      "func restartTimer() {", "func restartTimer() async {",
      "119: restartTimer() can't be `async`. It's a handler, so it must run from start to finish "
        + "without suspending."
    ),
  ])
  func `a conformance error is reworded in either diagnostic style`(
    _ old: String, _ new: String, _ expected: String
  ) async throws {
    let workbook = try makeWorkbook([(tasks.statePath, old, new)])
    defer { workbook.remove() }
    for style in ["swift", "llvm"] {
      let lines = try await errorLines(tasks, workbook, style: style)
      #expect(lines.first == "\(tasks.statePath):\(expected)")
      #expect(lines.last?.contains("State.swift:6: type 'State' does not conform") == true)
    }
  }

  @Test(arguments: ["_ = Task.isCanceled", "try Task.checkCancelation()", "await Task.yeild()"])
  func `every error on the first line is shown, and the others are counted`(_ typo: String)
    async throws
  {
    let workbook = try makeWorkbook([
      (tasks.statePath, "todo(\"1.3 Task groups\")", "\(typo); return []"),
      (tasks.statePath, "todo(\"1.5 Yielding\")", "_ = (one, other, third); return 0"),
    ])
    defer { workbook.remove() }
    let lines: [String] = try await errorLines(tasks, workbook)
    #expect(lines[0].contains("has no member"))
    #expect(lines.contains("error: generic parameter 'Success' could not be inferred"))
    #expect(lines.last == "… and 3 more errors, which may be caused by this one.")
  }

  @Test func `other errors come before missing requirements`() async throws {
    let workbook = try makeWorkbook([
      (tasks.statePath, "func readConcurrently", "func readTogether"),
      (tasks.statePath, "todo(\"1.3 Task groups\")", "return nil"),
    ])
    defer { workbook.remove() }
    for style in ["swift", "llvm"] {
      let lines = try await errorLines(tasks, workbook, style: style)
      #expect(lines[0].hasPrefix("\(tasks.statePath):61: error: "))
      #expect(
        lines.dropFirst() == [
          "return nil", "^", "… and 1 more error, which may be caused by this one.",
        ])
    }
  }

  @Test func `an async handler in an inherited file is reported in that file`() async throws {
    let chapter = Curriculum.chapters[3]
    let path = "Chapters/04-Replication/Elections.swift"
    let workbook = try makeWorkbook([
      (path, "observe(_ term: Term) {", "observe(_ term: Term) async {")
    ]
    )
    defer { workbook.remove() }
    let lines = try await errorLines(chapter, workbook)
    #expect(lines[0].hasPrefix("\(path):7: observe can't be `async`."))
  }

  @Test(arguments: [
    "no type named 'State' in module 'Chapter01'",
    "type 'State' does not conform to protocol 'TasksContract'",
    "'State' is inaccessible due to 'internal' protection level",
  ])
  func `an unusable State is reported with the required declaration`(_ message: String) throws {
    let workbook = try makeWorkbook([])
    defer { workbook.remove() }
    let runner = "Sources/Curriculum/01-Tasks/Runner.swift"
    let lines = try workbook.read(runner).split(separator: "\n", omittingEmptySubsequences: false)
    let line = try #require(lines.firstIndex { $0.contains("Chapter01.State") }) + 1
    let log = "/home/me/workbook/\(runner):\(line):47: error: \(message)"
    #expect(
      errors(log, in: workbook) == [
        "6: This file must declare `public actor State: TasksContract` so that the graders can find "
          + "your code."
      ])
    let other = log.replacing("01-Tasks", with: "02-Counter").replacing("01", with: "02")
    #expect(errors(other, in: workbook) == [])
  }

  @Test func `other chapters' errors are dropped, and each line gets one error`() throws {
    let workbook = try makeWorkbook([])
    defer { workbook.remove() }
    let log = """
      /home/me/workbook/Chapters/02-Counter/State.swift:9:1: error: something of another chapter
      /home/me/workbook/Chapters/01-Tasks/State.swift:42:12: error: another thing
      /home/me/workbook/Chapters/01-Tasks/State.swift:32:12: error: one thing [#SomePage]
       32 |     todo("1.1 Sequential awaits")
          |            `- error: one thing
      /home/me/workbook/Chapters/01-Tasks/State.swift:32:16: error: the same in other words
      error: emit-module command failed with exit code 1 (use -v to see invocation)
      /home/me/workbook/Chapters/01-Tasks/State.swift:40:1: warning: unused
      """
    #expect(errors(log, in: workbook) == ["32: error: one thing", "42: error: another thing"])
  }

  // MARK: - Other files in the folder

  @Test func `an error in a file that the learner added is reported in that file`() async throws {
    let workbook = try makeWorkbook([])
    defer { workbook.remove() }
    try workbook.write("func help() -> Int { nil }\n", to: "Chapters/01-Tasks/Helpers.swift")
    let lines = try await errorLines(tasks, workbook)
    #expect(lines[0].hasPrefix("Chapters/01-Tasks/Helpers.swift:1: error: "))
    #expect(lines[1] == "func help() -> Int { nil }")
  }

  @Test func `a renamed State file is detected`() throws {
    let workbook = try makeWorkbook([])
    defer { workbook.remove() }
    let text = try workbook.read(tasks.statePath)
    try FileManager.default.removeItem(at: workbook.url.appendingPathComponent(tasks.statePath))
    #expect(
      try ChapterProblem.find(in: tasks, context: workbook.context) == .missing(tasks.statePath))
    try workbook.write(text, to: "Chapters/01-Tasks/Tasks.swift")
    let problem = try ChapterProblem.find(in: tasks, context: workbook.context)
    #expect(problem == .renamed("Chapters/01-Tasks/Tasks.swift"))
    let board = ChapterScoreboard(
      chapter: tasks, result: .problem(try #require(problem)), style: .plain)
    #expect(board.nextSteps == ["Next: rename Tasks.swift to State.swift."])
  }

  @Test(arguments: [String.Encoding.utf16, .utf16LittleEndian, .isoLatin1])
  func `a file that isn't UTF-8 is reported`(_ encoding: String.Encoding) throws {
    let workbook = try makeWorkbook([])
    defer { workbook.remove() }
    let data = try #require("// one\n// größer\n".data(using: encoding))
    for name in ["State.swift", "Helpers.swift"] {
      let file = workbook.url.appendingPathComponent("Chapters/01-Tasks/\(name)")
      try data.write(to: file)
      defer { try? FileManager.default.removeItem(at: file) }
      #expect {
        _ = try ChapterProblem.find(in: tasks, context: workbook.context)
      } throws: {
        "\($0)".hasPrefix(
          "Chapters/01-Tasks/\(name) isn't valid UTF-8 (see line "
            + "\(encoding == .utf16 ? 1 : 2))."
        )
      }
      try? workbook.write("// nothing yet", to: "Chapters/01-Tasks/State.swift")
    }
  }

  // MARK: - Source excerpts

  @Test func `a long line is trimmed to the words around the caret`() {
    let line = "\tlet texts = try await readAll(names).map { text in text.uppercased() }"
    func shown(_ column: Int) -> [String] { SourceExcerpt(line, column: column).lines(width: 40) }
    #expect(shown(2) == ["let texts = try await …", "^"])
    #expect(
      shown(24) == [
        "… texts = try await readAll(names).map …",
        "                    ^",
      ])
    #expect(
      shown(53) == [
        "… { text in text.uppercased() }",
        "            ^",
      ])
  }

  @Test func `the caret lines up after multibyte characters`() {
    #expect(
      SourceExcerpt("  let größe = x", column: 17).lines(width: 40) == [
        "let größe = x", "            ^",
      ])
    #expect(SourceExcerpt("  }", column: 9).lines(width: 40) == ["}", " ^"])
  }

  @Test func `the caret lines up after wide characters`() {
    let excerpt: SourceExcerpt = SourceExcerpt("f(新しい任期, 任期, x)", column: 28)
    #expect(excerpt.lines(width: 40)[1] == String(repeating: " ", count: 20) + "^")
    #expect(excerpt.lines(width: 12) == ["… 任期, x)", "        ^"])
  }

  @Test func `no provided file depends on the names inside a session`() async throws {
    let workbook = try makeWorkbook([
      ("Chapters/09-Snapshots/Sessions.swift", "lastUsed", "lastSeen")
    ])
    defer { workbook.remove() }
    let files = workbook.context.swiftFiles(in: "Chapters/09-Snapshots").map(workbook.context.url)
    #expect(
      try await TestCompiler().output(of: ["-typecheck"], files: files, module: "Chapter") == [])
  }
}
