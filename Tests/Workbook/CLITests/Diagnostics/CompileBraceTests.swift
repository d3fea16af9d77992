import Curriculum
import Foundation
import Grading
import SwiftSource
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// Tests that the report points to a missing or extra brace rather than to the errors it causes.
@Suite(.concurrent) struct CompileBraceTests {
  private func solution(_ path: String) throws -> String {
    try String(
      contentsOf: TestWorkbook.repositoryRoot.appendingPathComponent(path), encoding: .utf8)
  }

  @Test(arguments: Curriculum.chapters.map(\.number))
  func `a missing closing brace is attributed to the enclosing function`(_ number: Int) throws {
    let chapter = try #require(Curriculum.chapter(number))
    var removedCount = 0
    for path in chapter.solutionPaths {
      let text = try solution(path)
      #expect(BraceMismatch(source: text, reference: text) == nil)
      let source = SourceFile(text)
      for (index, line) in source.lines.enumerated()
      where line.trimmingCharacters(in: .whitespaces) == "}" {
        guard let function = source.function(containingLine: index) else { continue }
        var lines = source.lines
        lines.remove(at: index)
        let mismatch = try #require(
          BraceMismatch(source: lines.joined(separator: "\n"), reference: text))
        // A nested function counts as part of its enclosing function.
        let name: String = source.declaration(containingLine: index)?.name ?? function
        #expect(
          mismatch.message.contains(", in `\(name)`")
            || mismatch.message.contains("ends `\(name)`"))
        #expect(mismatch.line >= index && mismatch.isInFunction)
        removedCount += 1
      }
    }
    #expect(removedCount > 0)
  }

  @Test(arguments: Curriculum.chapters.map(\.number), ["{", "{{", "extension State {", "if x {"])
  func `a brace that's opened after the last function isn't in it`(number: Int, ending: String)
    throws
  {
    let text: String = try solution(Curriculum.chapters[number - 1].solutionPath)
    let mismatch = try #require(BraceMismatch(source: text + ending, reference: text))
    #expect(mismatch.message == "The `{` on line \(SourceFile(text).lines.count) is never closed.")
    #expect(!mismatch.isInFunction)
  }

  @Test(arguments: [
    [], ["  var x: Int { 1 }"], ["  var x: Int {", "    1", "  }"],
    ["  enum Phase {", "    case idle", "  }", "  var x = 0 { didSet {} }"],
    ["  struct Pair {", "    func g() {}", "  }"],
  ])
  func `an extra brace after other members names the one that ends the type`(members: [String])
    throws
  {
    let start: [String] = ["actor State {", "  func f() {", "    g()", "  }"]
    let lines: [String] = start + members + ["}"]
    let mismatch = try #require(
      BraceMismatch(
        source: (lines + ["}"]).joined(separator: "\n"),
        reference: (start + ["}"]).joined(separator: "\n")))
    #expect(
      mismatch.message == "There's an extra `}`. The `}` on line \(lines.count) ends `State`.")
    #expect(mismatch.line == lines.count)
  }

  /// Returns the error output for chapter 1 or 3, with `code` in place of a `todo`.
  private func errorLines(_ todo: String, _ code: String) async throws -> [String] {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let chapter = try #require(Curriculum.chapter(todo.first?.wholeNumberValue ?? 0))
    let text = try workbook.read(chapter.statePath)
    let range = try #require(text.range(of: "todo(\"\(todo)"))
    let end = try #require(text[range.upperBound...].firstIndex(of: "\n"))
    let lines = code.split(separator: "\n").joined(separator: "\n    ")
    try workbook.write(
      text.replacingCharacters(in: range.lowerBound..<end, with: lines), to: chapter.statePath)
    let log = BuildLog(
      lines: try await TestCompiler().diagnostics(
        for: [workbook.url.appendingPathComponent(chapter.statePath)], module: "Chapter"),
      root: workbook.url)
    let errors = CompileErrorAnalyzer(
      compilerErrors: log.errors, chapter: chapter, context: workbook.context
    )
    .errors
    try #require(!errors.isEmpty)
    let problem = ChapterProblem.doesNotCompile(errors)
    return problem.lines(for: chapter, style: TextStyle(width: 200, usesColor: false))
      .dropFirst().map { $0.trimmingCharacters(in: .whitespaces) }
  }

  @Test func `the report points to a missing brace in step 1.1`() async throws {
    let lines = try await errorLines(
      "1.1",
      """
      var contents: [String] = []
      for name in names {
        contents.append(try await files.read(name))
      return contents
      """)
    #expect(
      lines[0] == "Chapters/01-Tasks/State.swift:54: A `}` is missing above this line, in "
        + "`readSequentially`. The `{` on line 48 is never closed.")
    #expect(lines[1] == "public func readConcurrently(")
  }

  @Test func `the report points to an extra brace in step 1.1`() async throws {
    let lines = try await errorLines(
      "1.1",
      """
      var contents: [String] = []
      for name in names {
        contents.append(try await files.read(name))
        }
      }
      return contents
      """)
    #expect(
      lines[0]
        == "Chapters/01-Tasks/State.swift:52: There's an extra `}` in `readSequentially`. The `}` on "
        + "line 51 ends the function."
    )
    #expect(lines[1] == "return contents")
  }

  @Test func `the report points to a missing brace in a closure in step 1.3`() async throws {
    let lines = try await errorLines(
      "1.3",
      """
      try await withThrowingTaskGroup(of: (Int, String).self) { group in
        for (index, name) in names.enumerated() {
          group.addTask { (index, try await self.files.read(name))
        }
        return []
      }
      """)
    #expect(lines[1] == "public func load(_ name: String) async throws -> String {")
    #expect(
      lines[0].hasSuffix(
        "missing above this line, in `readAll`. The `{` on line 63 is never closed."))
  }

  @Test func `the report points to a missing brace before else in step 3.2`() async throws {
    let lines = try await errorLines(
      "3.2",
      """
      if request.term == currentTerm {
        return RequestVote.Reply(term: currentTerm, voteGranted: true)
      else {
        return RequestVote.Reply(term: currentTerm, voteGranted: false)
      }
      """)
    #expect(lines[1] == "else {")
    #expect(lines[3] == "A `}` is missing before `else`.")
  }

  @Test(arguments: [
    ("print(\"hello)", nil),
    ("print(\"hello\"\nlet x = 1", "The `(` on line 47 is never closed."),
    ("print(\"hello\"))", "This `)` has no matching `(`."),
    ("/* print(\"hello\")", "The comment starts on line 47. Close it with `*/`."),
  ])
  func `an unbalanced delimiter is reported first`(_ code: String, _ explanation: String?)
    async throws
  {
    let lines = try await errorLines("1.1", code + "\nreturn names")
    #expect(explanation.map { lines[3] == $0 } ?? (lines[1] == code), "\(lines)")
  }
}
