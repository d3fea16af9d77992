import Curriculum
import Grading
import SwiftSource
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// Follows the compile advice that decides how code behaves, and grades the result.
@Suite(.concurrent) struct FollowedAdviceTests {
  struct Mistake: CustomTestStringConvertible {
    let step: String
    let function: String
    /// The function's body, with `SLOT` where the advice applies.
    let body: String
    /// What's in the slot at first.
    let wrong: String
    /// What's there afterward, with `ADVICE` for a piece of code that the advice quotes.
    var right: String = "ADVICE"
    /// What a learner would write for the "…" in that code.
    var ellipsis: String = ""
    /// How the piece of code starts. Of those that match, the last one is used.
    var quotation: String = ""

    var testDescription: String { "\(step): \(wrong)" }
  }

  private static let mistakes: [Mistake] = [
    Mistake(
      step: "1.9", function: "restartTimer",
      body: """
        timer?.cancel()
        timer = Task {
          SLOT
          if !Task.isCancelled { action() }
        }
        """, wrong: "try await clock.sleep(for: timeout)", ellipsis: "clock.sleep(for: timeout)"),
    Mistake(
      step: "2.7", function: "tick",
      body: """
        counts[id] = counts.values.max()
        countsSLOT += 1
        return counts[id, default: 0]
        """, wrong: "[id]", ellipsis: "id"),
    Mistake(
      step: "4.12", function: "anyLogPuzzle",
      body: "[.write(to: 3)SLOT.write(to: 3)] + longerLogPuzzle()",
      wrong: "\n"),
    Mistake(
      step: "4.12", function: "anyLogPuzzle", body: "[.write(to: SLOT)] + longerLogPuzzle()",
      wrong: "S1"),
  ]

  @Test(arguments: mistakes + logMistakes + pythonMistakes)
  func `code that follows the advice passes its step`(_ mistake: Mistake) async throws {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    let (chapter, step) = try #require(Curriculum.step(mistake.step))
    let file: SourceFile = SourceFile(try TestWorkbook.solution(of: chapter))
    func write(_ slot: String) throws -> Submission {
      let body: String = mistake.body.replacing("SLOT", with: slot)
      try workbook.write(
        file.replacingBodies([(try #require(file.find(mistake.function)), [body])]),
        to: chapter.statePath)
      return Submission(chapter: chapter, context: context)
    }
    let lines: [String] = try await TestCompiler().diagnostics(
      for: write(mistake.wrong).files.keys.map(context.url), module: "Chapter")
    let errors: [CompileError] = CompileErrorAnalyzer(
      compilerErrors: BuildLog(lines: lines, root: workbook.url).errors, chapter: chapter,
      context: context
    ).errors
    let explanation: String = try #require(errors.first?.explanation)
    let quotations: [Substring] = explanation.matches(of: /`([^`]+)`/).map(\.1)
    let advice: Substring = try #require(quotations.last { $0.hasPrefix(mistake.quotation) })
    let followed: String = String(advice.replacing("…", with: mistake.ellipsis))
    let code: Submission = try write(mistake.right.replacing("ADVICE", with: followed))
    #expect(
      try await ToolchainEvaluator().passingSteps(among: [step], in: code, context: context) == [
        step
      ])
  }
}
