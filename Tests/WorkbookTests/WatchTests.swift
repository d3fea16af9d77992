import Curriculum
import Foundation
import Grading
import Testing

@testable import CLI

@Suite(.concurrent) struct WatchTests {
  private let tasks = Curriculum.chapters[0]

  private func lines(_ verdicts: [StepResult], rows: Int) throws -> [String] {
    let screen = Console(style: .plain, height: { rows }, output: { _ in }, errors: { _ in })
    return try screen.lines(watching: ChapterSelection("1"), .graded(verdicts))
  }

  /// A mistake in 1.1 with so many facts, and nothing else is written yet.
  private func verdicts(facts: Int) -> [StepResult] {
    let finding = RuleViolation(
      Rule("1.1.rule", "The rule.", section: "§1"), "It happened.",
      facts: (0..<facts).map { Fact("\($0)", "so") })
    return tasks.steps.enumerated().map { place, step in
      place == 0
        ? StepResult(step: step, status: .failed, violation: finding)
        : StepResult(step: step, status: .todo, unimplementedStep: step.heading)
    }
  }

  @Test func `what is wrong stays on a screen of 24 rows`() throws {
    let short = try lines(verdicts(facts: 3), rows: 24)
    #expect(short.count < 24)
    #expect(short.contains("  ○ 1.2 to 1.10: not written yet"))
    let long = try lines(verdicts(facts: 30), rows: 24)
    #expect(long.count == 23)
    #expect(long[1] == "  ✗ 1.1  In turn")
    #expect(long.contains("  … `swift run workbook check 1` shows the rest."))
    #expect(long.last?.hasPrefix("Watching ") == true)
    // Where there is no room for anything, all of it is written.
    #expect(try lines(verdicts(facts: 30), rows: 8).count > 40)
  }
}
