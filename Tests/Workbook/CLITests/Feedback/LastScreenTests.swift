import Curriculum
import Grading
import Platform
import Testing

@testable import CommandSupport
@testable import Feedback

/// What's left in an 80 by 24 terminal after a report.
@Suite(.concurrent) struct LastScreenTests {
  private let style: TextStyle = TextStyle(width: 80, usesColor: false)

  /// Returns a chapter whose first step passes, and whose second fails with this many facts.
  private func scoreboard(of chapter: Chapter, isStarted: Bool, factCount: Int? = nil)
    -> ChapterScoreboard
  {
    var results: [StepResult] = chapter.steps.map {
      StepResult(step: $0, status: .todo, diagnosis: .unfinished(UnfinishedStep($0)))
    }
    if isStarted { results[0] = StepResult(step: chapter.steps[0], status: .passed) }
    if let factCount {
      let step: Step = chapter.steps[1]
      var violation = RuleViolation(
        Rule("\(step.number).rule", "The rule.", section: "§1"), "It happened.", expected: "right",
        actual: "wrong")
      violation.facts = (0..<factCount).map { Fact("fact", "\($0)") }
      results[1] = StepResult(
        step: step, status: .failed, violation: violation,
        position: SourcePosition(file: chapter.statePath, line: 32))
    }
    return ChapterScoreboard(chapter: chapter, result: .graded(results), style: style)
  }

  @Test(arguments: 0...24)
  func `a failure is on the last screen, in full if it can fit`(factCount: Int) throws {
    let all: [ChapterScoreboard] = Curriculum.chapters.map {
      scoreboard(of: $0, isStarted: $0.number <= 3, factCount: $0.number == 3 ? factCount : nil)
    }
    let failure: StepResult = try #require(all[2].failures.first)
    let explanation: [String] = ResultFormatter.lines(for: failure, style: style)
    for report in [all.lines(style: style, height: 24), all[2].report(height: 24)] {
      let screen: [String] = report.suffix(23)
      #expect(report.allSatisfy { $0.displayWidth <= 80 })
      #expect(report.contains(explanation))
      #expect(report.contains("Next: fix 3.2 Granting votes."))
      #expect(screen.contains(explanation) == (explanation.count <= 23))
      for essential in ["✗ 3.2", "It happened.", "The rule.", "wrong", "State.swift:32"] {
        #expect(screen.contains { $0.contains(essential) })
      }
    }
  }

  @Test func `a failing optional step doesn't hide the way on`() {
    let tasks: Chapter = Curriculum.chapters[0]
    let results: [StepResult] = tasks.steps.map {
      StepResult(step: $0, status: $0.number == "1.7" ? .failed : .passed)
    }
    let all: [ChapterScoreboard] = [
      ChapterScoreboard(chapter: tasks, result: .graded(results), style: style),
      scoreboard(of: Curriculum.chapters[1], isStarted: false),
    ]
    #expect(!all[0].isDone)
    let text: String = all.lines(style: style).map(\.trimmed).joined(separator: " ")
    #expect(text.contains("Step 1.7 is optional, so chapter 1 is done."))
    #expect(text.contains("workbook reset 1.7") && text.contains("workbook check 2"))
  }

  @Test func `blocked steps don't share a row with unwritten ones`() {
    let elections: Chapter = Curriculum.chapters[2]
    let blocker = UnfinishedStep(elections.steps[3])
    let results: [StepResult] = elections.steps.dropFirst(3).map {
      StepResult(step: $0, status: .todo, diagnosis: .unfinished(blocker))
    }
    let compact = ChapterScoreboard(
      chapter: elections, result: .graded(results), style: .plain, isCompact: true)
    #expect(compact.lines.count == 3)
    #expect(
      compact.lines.last == "  ○ 3.5 to 3.8: blocked until you implement step \(blocker.heading)")
  }
}
