import Curriculum
import Foundation
import Grading
import SwiftSource
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// A function that has been deleted from a solved chapter.
@Suite(.concurrent) struct DeletedFunctionTests {
  private let elections: Chapter = CarryFixture.elections

  private func text(of solution: ReferenceSolution, without lines: ClosedRange<Int>) -> String {
    var kept: [String] = solution.lines
    kept.removeSubrange(lines)
    return kept.joined(separator: "\n")
  }

  private func makeWorkbook(deleting name: String, commentingOut: Bool = false) throws
    -> TestWorkbook
  {
    let workbook = try TestWorkbook()
    let solution: ReferenceSolution = try TestWorkbook.reference(for: elections)
    let function: Declaration = try #require(
      solution.source.declarations.first { $0.function?.matches(name) == true })
    var lines: [String] = solution.lines
    for index in function.line - 1...function.lines.upperBound {
      lines[index] = commentingOut ? "//" + lines[index] : ""
    }
    try workbook.write(lines.joined(separator: "\n"), to: elections.statePath)
    return workbook
  }

  @Test(arguments: Curriculum.chapters.map(\.number), [false, true])
  func `any function can be put back, and nothing else changes`(number: Int, keepsComment: Bool)
    throws
  {
    let chapter: Chapter = Curriculum.chapters[number - 1]
    let solution: ReferenceSolution = try SolutionSet.current.reference(for: chapter)
    let context = CommandContext(root: TestWorkbook.repositoryRoot, console: .silent)
    var code = Submission(try chapter.solvedSources(in: context), chapter: chapter)
    for region in solution.regions {
      let lines: ClosedRange<Int> = region.declaration.lines
      let first: Int = keepsComment ? region.declaration.firstToken.line - 1 : lines.lowerBound
      let damaged: String = text(of: solution, without: first...lines.upperBound)
      code.setText(damaged, at: chapter.statePath)
      let deleted: [DeletedFunction] = DeletedFunction.all(in: code, solution: solution)
      #expect(deleted.map(\.declaration.key) == [region.declaration.key])
      let restored = try #require(deleted.restored(in: code).sourceFiles[chapter.statePath])
      let expected = SourceFile(
        solution.replacingBodies {
          $0.body == region.body ? $0.skeleton : Array(solution.lines[$0.body])
        })
      // Without its comment or an earlier neighbor, a function goes at the end of its type.
      // The first one in an extension goes there too.
      let mayMove: Bool =
        !keepsComment && ["serialize()", "anyLogPuzzle()"].contains(region.function)
      #expect(restored.code.sorted() == expected.code.sorted(), "\(region.function)")
      #expect(mayMove || restored.code == expected.code, "\(region.function)")
      #expect(restored.comments.sorted() == expected.comments.sorted(), "\(region.function)")
    }
  }

  @Test(arguments: [
    ("observe", false, "`observe(_:)` is missing", "reset 3.1"),
    ("observe", true, "`observe(_:)` is commented out", "Uncomment it."),
    ("becomeLeader", false, "`becomeLeader()` is missing", "reset 3.4"),
    ("receive(_: RequestVote)", false, "`receive(_: RequestVote)` is missing", "reset 3.2"),
  ])
  func `the error names it, and resetting its step keeps every other answer`(
    name: String, isCommentedOut: Bool, problem: String, advice: String
  ) async throws {
    let workbook: TestWorkbook = try makeWorkbook(deleting: name, commentingOut: isCommentedOut)
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    #expect(await workbook.run("check 3.1", in: context) == 1)
    let output: String = workbook.output.text.collapsingWhitespace
    #expect(output.contains(problem) && output.contains(advice), "\(output)")
    let reset: Substring = try #require(output.firstMatch(of: /reset 3\.\d/)).0
    #expect(await workbook.run(String(reset), in: context) == 0)
    #expect(try workbook.read(elections.statePath).ranges(of: "todo(").count == 1)
    let code = Submission(chapter: elections, context: context)
    #expect(try await RewriteVerifier(context).compileErrors(in: code) == [])
  }

  @Test(arguments: [("observe", "3.1", false), ("becomeLeader", "3.4", true)])
  func `reset says to run it again if the step has more to reset`(
    name: String, step: String, hasMore: Bool
  ) async throws {
    let workbook: TestWorkbook = try makeWorkbook(deleting: name)
    defer { workbook.remove() }
    #expect(await workbook.run("reset \(step)") == 0)
    #expect(workbook.output.text.collapsingWhitespace.contains("run this command again") == hasMore)
    #expect(await workbook.run("reset \(step)") == 0)
    #expect(try workbook.read(elections.statePath).ranges(of: "todo(").count == (hasMore ? 2 : 1))
  }

  @Test(arguments: Sweep.isExhaustive ? Curriculum.chapters.map(\.number) : [4, 9])
  func `any function that the code needs is named`(number: Int) async throws {
    let workbook = try TestWorkbook(solutions: .current)
    defer { workbook.remove() }
    let chapter: Chapter = try workbook.chapter(number)
    let verifier = RewriteVerifier(try workbook.withProducts())
    let solution: ReferenceSolution = try verifier.context.solution(of: chapter)
    // Each of these has a namesake: as a property, or with other labels.
    let sample: [String] = ["nextIndex", "init"]
    for region in solution.regions
    where Sweep.isExhaustive || sample.contains(region.declaration.name) {
      try workbook.write(
        text(of: solution, without: region.declaration.lines), to: chapter.statePath)
      let code = Submission(chapter: chapter, context: verifier.context)
      // A contract has defaults for a few functions, and `MissingFunction` names those.
      guard let problem = try await CompileDiagnoser(code, verifier: verifier).problem() else {
        continue
      }
      #expect(problem.message(for: chapter).contains("`\(region.function)` is missing"))
    }
  }

  @Test func `a misspelled func is a syntax error, not a deletion`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let code: String = try TestWorkbook.solution(of: elections)
    try workbook.write(
      code.replacing("func observe", with: "fnuc observe"), to: elections.statePath)
    #expect(await workbook.run("check 3.1", in: try workbook.withProducts()) == 1)
    #expect(workbook.output.text.contains("fnuc") && !workbook.output.text.contains("is missing"))
  }

  @Test func `a stub gets the file's indentation, whatever its line endings`() async throws {
    func converted(_ text: String) -> String { text.replacing("  ", with: "\t") }
    let workbook: TestWorkbook = try makeWorkbook(deleting: "observe")
    defer { workbook.remove() }
    let original: String = try workbook.read(elections.statePath)
    #expect(await workbook.run("reset 3.1") == 0)
    let expected: String = converted(try workbook.read(elections.statePath))
    try workbook.write(converted(original).replacing("\n", with: "\r\n"), to: elections.statePath)
    #expect(await workbook.run("reset 3.1") == 0)
    #expect(try workbook.read(elections.statePath) == expected)
  }

  @Test(arguments: [("observe", 0), ("becomeLeader", 1)])
  func `catching up puts it back, and solves it if it's among the steps`(name: String, todos: Int)
    async throws
  {
    let workbook: TestWorkbook = try makeWorkbook(deleting: name)
    defer { workbook.remove() }
    #expect(await workbook.run("reset 3.1 --catch-up", in: try workbook.withProducts()) == 0)
    #expect(workbook.output.text.hasPrefix("Put back `\(name)("))
    let text: String = try workbook.read(elections.statePath)
    #expect(text.contains("func \(name)") && text.ranges(of: "todo(").count == todos)
  }

  @Test func `a function that was renamed or moved isn't put back beside itself`() throws {
    let solution: ReferenceSolution = try TestWorkbook.reference(for: elections)
    for header in ["func observe(term: Term)", "func observe(_ term: Int)"] {
      let text: String = solution.text.replacing("func observe(_ term: Term)", with: header)
      let code = Submission([elections.statePath: text], chapter: elections)
      #expect(DeletedFunction.all(in: code, solution: solution).isEmpty)
    }
    let files: [String: String] = [
      elections.statePath: solution.text.replacing("func observe(", with: "func mine("),
      "Chapters/03-Elections/Mine.swift": "extension State { func observe(_ term: Term) {} }",
    ]
    #expect(
      DeletedFunction.all(in: Submission(files, chapter: elections), solution: solution).isEmpty)
  }
}
