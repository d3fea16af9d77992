import Curriculum
import Foundation
import Grading
import Testing

@testable import CLI
@testable import Feedback

@Suite(.concurrent) struct WatchTests {
  private let tasks = Curriculum.chapters[0]

  private func lines(_ stepResults: [StepResult], rows: Int) throws -> [String] {
    let console = Console(style: .plain, height: { rows }, output: { _ in }, errors: { _ in })
    return try console.lines(watching: ChapterSelection("1"), .graded(stepResults))
  }

  /// Returns a failure in 1.1 with the given number of facts, followed by unimplemented steps.
  private func stepResults(facts: Int) -> [StepResult] {
    let violation = RuleViolation(
      Rule("1.1.rule", "The rule.", section: "§1"), "It happened.",
      facts: (0..<facts).map { Fact("\($0)", "value") }, expected: "right", actual: "wrong")
    return tasks.steps.enumerated().map { index, step in
      index == 0
        ? StepResult(step: step, status: .failed, violation: violation)
        : StepResult(step: step, status: .todo, diagnosis: .unfinished(UnfinishedStep(step)))
    }
  }

  @Test func `the first failure stays visible in a 24-row terminal`() throws {
    let short = try lines(stepResults(facts: 3), rows: 24)
    #expect(short.count < 24)
    #expect(short.contains("  ○ 1.2 to 1.10: not implemented yet"))
    let long = try lines(stepResults(facts: 30), rows: 24)
    #expect(long.count == 23)
    #expect(long[1] == "  ✗ 1.1  Sequential awaits")
    #expect(long.contains("  … `swift run workbook check 1` shows the rest."))
    #expect(long.last?.hasPrefix("Watching ") == true)
    // If the terminal is too small for a useful scoreboard, nothing is truncated.
    #expect(try lines(stepResults(facts: 30), rows: 8).count > 40)
  }
}
