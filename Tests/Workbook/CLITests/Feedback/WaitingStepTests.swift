import Curriculum
import Foundation
import TestSupport
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback
@testable import Grading

/// Tests checking one step whose code the checks of earlier steps were waiting for.
@Suite(.concurrent) struct WaitingStepTests {
  private func check(_ number: String, deleting lines: String? = nil) async throws
    -> (exitCode: Int32, screen: String)
  {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    let chapter: Chapter = try #require(Curriculum.chapter(3))
    var code: String = try TestWorkbook.solution(of: chapter)
    if let lines {
      try #require(code.contains(lines))
      code = code.replacing(lines, with: String(lines.drop { $0 != "\n" }.dropFirst()))
    }
    try workbook.write(code, to: chapter.statePath)
    let exitCode: Int32 = await workbook.run("check \(number)", in: context)
    return (exitCode, workbook.output.text.collapsingWhitespace)
  }

  @Test(arguments: ["3.4", "3.5"])
  func `an earlier step that now fails is shown, and fails the command`(step: String) async throws {
    // Without this, a candidate doesn't step down when it hears from the winner.
    let (exitCode, screen) = try await check(
      step, deleting: "    role = .follower\n    electionTimer.restart()\n")
    #expect(exitCode == 1)
    #expect(screen.contains("✗ 3.3") && screen.contains("✓ \(step)"))
    #expect(screen.contains("Next: fix 3.3") && !screen.contains("Passed."))
  }

  @Test func `a step that fails is shown alone, even if an earlier one fails too`() async throws {
    let lines: String = "    votedFor = nil\n    role = .follower"
    #expect(try await check("3.1", deleting: lines).screen.contains("✗ 3.1"))
    let (exitCode, screen) = try await check("3.2", deleting: lines)
    #expect(exitCode == 1)
    #expect(screen.contains("✗ 3.2") && !screen.contains("✗ 3.1"))
  }

  @Test func `a step that's written last also unlocks the checks that need later ones`()
    async throws
  {
    // Only a server that can win an election, in step 3.5, shows this bug of step 3.3.
    let start: String = "func receive(_ request: AppendEntries) -> AppendEntries.Reply {\n"
    let bug: String = "if role == .leader { return .init(term: currentTerm, success: false) }\n"
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let chapter: Chapter = try #require(Curriculum.chapter(3))
    let code: String = try TestWorkbook.solution(of: chapter)
    try #require(code.contains(start))
    try workbook.write(code.replacing(start, with: start + bug), to: chapter.statePath)
    #expect(await workbook.run("check 3.4", in: try workbook.withProducts()) == 1)
    #expect(workbook.output.text.contains("✗ 3.3"))
  }

  @Test func `a step that passes so far isn't next, even with a todo that's never reached`()
    async throws
  {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    let chapter: Chapter = try #require(Curriculum.chapter(3))
    try workbook.write(TestWorkbook.solution(of: chapter), to: chapter.statePath)
    for step in ["3.7", "3.6", "3.5", "3.4"] { #expect(await workbook.run("reset \(step)") == 0) }
    let start: String = "func receive(_ request: RequestVote) -> RequestVote.Reply {\n"
    let code: String = try workbook.read(chapter.statePath)
    try #require(code.contains(start))
    try workbook.write(
      code.replacing(start, with: start + "    if peers.count > 99 { todo(\"later\") }\n"),
      to: chapter.statePath)
    #expect(await workbook.run("check 3.3", in: context) == 0)
    #expect(workbook.output.text.collapsingWhitespace.contains("next step is 3.4"))
  }

  @Test func `earlier steps that still pass aren't listed, and no written step is next`()
    async throws
  {
    let (exitCode, screen) = try await check("3.4")
    #expect(exitCode == 0)
    #expect(!screen.contains("3.3") && !screen.contains("3.5"))
    #expect(screen.contains("Passed. The later steps are written too"))
  }
}
