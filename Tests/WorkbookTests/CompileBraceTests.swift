import Curriculum
import Foundation
import Grading
import SwiftSource
import Testing

@testable import CLI

/// A brace that is missing, or one too many, is named where it is, and nothing else is blamed.
@Suite(.concurrent) struct CompileBraceTests {
  private func solution(_ path: String) throws -> String {
    try MarkedSource(
      String(contentsOf: TestWorkbook.repositoryRoot.appendingPathComponent(path), encoding: .utf8)
    ).stripped
  }

  @Test(arguments: Curriculum.chapters.map(\.number))
  func `each brace that is left out is missed in its function`(_ number: Int) throws {
    let chapter = try #require(Curriculum.chapter(number))
    var removed = 0
    for path in chapter.solutionPaths {
      let text = try solution(path)
      #expect(BraceMismatch(in: text, comparedTo: text) == nil)
      let source = SourceFile(text)
      for (index, line) in source.lines.enumerated()
      where line.trimmingCharacters(in: .whitespaces) == "}" {
        guard let function = source.function(around: index) else { continue }
        var lines = source.lines
        lines.remove(at: index)
        let braces = try #require(
          BraceMismatch(in: lines.joined(separator: "\n"), comparedTo: text))
        // A function inside of another one is a part of it.
        let name = function.hasPrefix("goOn(") ? "order" : function.prefix { $0 != "(" }
        #expect(
          braces.message.contains(", in `\(name)`")
            || braces.message.contains("ends `\(name)`"))
        #expect(braces.line >= index)
        removed += 1
      }
    }
    #expect(removed > 0)
  }

  /// What is wrong with chapter 1 or 3, as the screen says it, with `code` in place of a `todo`.
  private func screen(_ todo: String, _ code: String) async throws -> [String] {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    let chapter = try #require(Curriculum.chapter(todo.first?.wholeNumberValue ?? 0))
    let text = try folder.read(chapter.statePath)
    let place = try #require(text.range(of: "todo(\"\(todo)"))
    let end = try #require(text[place.upperBound...].firstIndex(of: "\n"))
    let lines = code.split(separator: "\n").joined(separator: "\n    ")
    try folder.write(
      text.replacingCharacters(in: place.lowerBound..<end, with: lines), to: chapter.statePath)
    let log = BuildLog(
      lines: try await TestCompiler().diagnostics(
        for: [folder.url.appendingPathComponent(chapter.statePath)], module: "Chapter"),
      root: folder.url)
    let errors = CompileErrorAnalyzer(log: log, chapter: chapter, surroundings: folder.context)
      .errors
    try #require(!errors.isEmpty)
    let problem = ChapterProblem.doesNotCompile(errors)
    return problem.lines(for: chapter, style: TextStyle(width: 200, usesColor: false))
      .dropFirst().map { $0.trimmingCharacters(in: .whitespaces) }
  }

  @Test func `a brace that is missing in 1.1`() async throws {
    let lines = try await screen(
      "1.1",
      """
      var contents: [String] = []
      for name in names {
        contents.append(try await files.read(name))
      return contents
      """)
    #expect(
      lines[0] == "Chapters/01-Tasks/State.swift:39: A `}` is missing above this line, in "
        + "`readInTurn`: that for the `{` in line 33.")
    #expect(lines[1] == "public func readAtOnce(")
  }

  @Test func `a brace too many in 1.1`() async throws {
    let lines = try await screen(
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
        == "Chapters/01-Tasks/State.swift:37: There is one `}` too many in `readInTurn`: with "
        + "that in line 36, the function is over.")
    #expect(lines[1] == "return contents")
  }

  @Test func `a brace that is missing in a closure of 1.3`() async throws {
    let lines = try await screen(
      "1.3",
      """
      try await withThrowingTaskGroup(of: (Int, String).self) { group in
        for (place, name) in names.enumerated() {
          group.addTask { (place, try await self.files.read(name))
        }
        return []
      }
      """)
    #expect(lines[1] == "public func load(_ name: String) async throws -> String {")
    #expect(
      lines[0].hasSuffix("missing above this line, in `readAll`: that for the `{` in line 46."))
  }

  @Test func `a brace that is missing at the end of 3.2`() async throws {
    let lines = try await screen(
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
    ("print(\"hello)", "unterminated string literal", nil),
    (
      "print(\"hello\"\nlet x = 1", "expected ')' in expression list",
      "The `(` in line 32 is not closed."
    ),
    ("print(\"hello\"))", "consecutive statements", "There is one `)` too many."),
    (
      "/* print(\"hello\")", "unterminated '/*' comment",
      "It begins in line 32. Write `*/` where it ends."
    ),
  ])
  func `a sign that is missing is named first`(
    _ code: String, _ message: String, _ meaning: String?
  ) async throws {
    let lines = try await screen("1.1", code + "\nreturn names")
    #expect(lines[0].contains("error: \(message)"))
    if let meaning { #expect(lines[3] == meaning) }
  }
}
