import Curriculum
import Foundation
import Grading
import Platform
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback
@testable import MutationTesting

/// What's left of each known bug's report in 21 rows of an 80-column terminal, counting the prompt.
@Suite(.concurrent) struct CatalogScreenTests {
  /// A seeded sample of each chapter's mutants, or all of them with `EXHAUSTIVE=1`.
  @Test(arguments: [4, 3, 2, 1])
  func `the last screen has the step, what happened, the rule, the values and the place`(
    _ number: Int
  )
    async throws
  {
    let workbook = try TestWorkbook(solutions: .current)
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    let chapter: Chapter = try workbook.chapter(number)
    let sample = EntrySample(count: Sweep.isExhaustive ? .max : 5, seed: 1)
    let (entries, _) = try Catalog.load([chapter], in: context.withRoot(.repositoryRoot)) { all in
      sample.draw(from: all.filter { $0.brokenRule != nil })
    }
    try #require(entries.count >= 5)
    for (mutant, job) in entries {
      for (path, text) in job.files { try workbook.write(text, to: path) }
      let result: ChapterResult = try await GradingPipeline(context).grade(
        chapter, step: mutant.step)
      let failure: StepResult = try #require(result.stepResults.first)
      try expectEssentials(of: failure, in: chapter, name: mutant.name)
      try expectEssentialsInPanel(of: failure, in: chapter, name: mutant.name)
    }
  }

  /// Checks `watch` in the 81 by 13 panel of VS Code on a small laptop.
  private func expectEssentialsInPanel(of failure: StepResult, in chapter: Chapter, name: String)
    throws
  {
    let output = OutputRecorder()
    let console = Console(
      style: .plain, width: { 81 }, height: { 13 }, output: output.add, errors: output.add)
    let context = CommandContext(root: .repositoryRoot, console: console)
    WatchScreen(nil, context: context, readsKeys: { true })
      .show(.result(LearnerPosition([ChapterState(chapter, result: .graded([failure]))])))
    let violation: RuleViolation = try #require(failure.violation)
    var essentials: [String] = ["✗ \(failure.step.heading)"]
    if failure.puzzleReport == nil {
      essentials.append(violation.rule.detail ?? violation.rule.statement)
      if violation.mismatch != nil { essentials += ["expected", "actual"] }
    }
    if let position = failure.position { essentials.append(console.style.location(position)) }
    let screen: String = output.text.components(separatedBy: "\n").suffix(13).joined()
    let missing: [String] = essentials.filter { !screen.collapsingWhitespace.contains($0) }
    #expect(missing == [], "\(name):\n\(output.text)")
  }

  private func expectEssentials(of failure: StepResult, in chapter: Chapter, name: String) throws {
    let violation: RuleViolation = try #require(failure.violation, "\(name)")
    var style = TextStyle(width: 80, usesColor: false)
    style.testCommand = .withChapter
    var essentials: [String] = ["✗ \(failure.step.heading)", violation.summary]
    // A puzzle's table takes the place of the rule and the values.
    if failure.puzzleReport == nil {
      essentials.append(violation.rule.detail ?? violation.rule.statement)
    }
    if let mismatch = violation.mismatch, failure.puzzleReport == nil {
      essentials += [
        "expected \(mismatch.expected.prefix(40))", "actual \(mismatch.actual.prefix(40))",
      ]
    }
    if let position = failure.position { essentials.append(style.location(position)) }
    let whole: [StepResult] = chapter.steps.map { step in
      step == failure.step ? failure : StepResult(step: step, status: .passed)
    }
    for results in [[failure], whole] {
      let scoreboard = ChapterScoreboard(
        chapter: chapter, result: .graded(results), style: style, isSingleStep: results.count == 1)
      var screen: [String] = scoreboard.report(height: 21).suffix(20)
      while !screen.fits(columns: 80, rows: 21) { screen.removeFirst() }
      let text: String = screen.joined().filter { !$0.isWhitespace }
      let missing: [String] = essentials.filter { !text.contains($0.filter { !$0.isWhitespace }) }
      #expect(missing == [], "\(name):\n\(screen.joined(separator: "\n"))")
    }
  }
}
