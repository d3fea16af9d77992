import Curriculum
import Grading
import Testing

@testable import Feedback

/// What `swift test` reports for chapter 4, whose step 4.11 is optional.
@Suite(.concurrent) struct TestVerdictTests {
  enum Command { case everything, withChapter, filter, skip }

  /// A step has passed (✓), has failed (✗), is unwritten (○), or isn't selected (a space). Its test
  /// is then graded (g), skipped (s), or fails as unfinished (U).
  @Test(arguments: [
    (Command.everything, "✓✓○○○○○○○○○○", "ggssssssssss"),
    (.withChapter, "✓✓○○○○○○○○○○", "ggUsssssssss"),
    (.withChapter, "✓✗○○○○○○○○○○", "ggssssssssss"),
    (.withChapter, "○✓✓✓✓✓✓✗✓○○○", "sggggggggsss"),
    (.withChapter, "✓✓✓✓✓✓✓✓✓✓○○", "ggggggggggsU"),
    (.withChapter, "✓✓✓✓✓✓✓✓✓✓○✓", "ggggggggggsg"),
    (.withChapter, "✓         ○ ", "gs"),
    (.filter, "✓ ○○○○○○    ", "gUsssss"),
    (.filter, "✓ ○○○○○     ", "gUUUUU"),
    (.filter, "          ○ ", "U"),
    (.skip, "✓✓○○○○○○○○○○", "ggssssssssss"),
    (.skip, "✓ ○         ", "gs"),
  ])
  func `the selection and the results decide each verdict`(
    command: Command, marks: String, expected: String
  ) {
    let chapter: Chapter = Curriculum.chapters[3]
    let statuses: [Character: StepResult.Status] = ["✓": .passed, "✗": .failed, "○": .todo]
    let results: [StepResult] = zip(chapter.steps, marks).compactMap { step, mark in
      statuses[mark].map { StepResult(step: step, status: $0) }
    }
    var selected = SelectedSteps(
      hasOneChapter: command == .withChapter, hasFilter: command == .filter)
    selected.ids = command == .everything ? SelectedSteps.allIDs : Set(results.map(\.step.id))
    let letters: [TestVerdict: String] = [.graded: "g", .skipped: "s", .unfinished: "U"]
    let verdicts: [TestVerdict] = results.map {
      selected.verdict(for: $0, among: results, in: chapter)
    }
    #expect(verdicts.compactMap { letters[$0] }.joined() == expected)

    // Skipping a test early must never lose the failure that the run needs.
    let unwritten: [Step] = results.filter { $0.status == .todo }.map(\.step)
    let early: [Step] = selected.skippable(in: chapter, unwritten: unwritten)
    for (result, verdict) in zip(results, verdicts) where early.contains(result.step) {
      #expect(verdict != .unfinished)
    }
  }

  @Test(arguments: [true, false])
  func `a run of the workbook fails until some step is written`(hasWrittenAnyStep: Bool) {
    let tasks: Chapter = Curriculum.chapters[0]
    let results: [StepResult] = tasks.steps.map { StepResult(step: $0, status: .todo) }
    var selected = SelectedSteps(hasOneChapter: false, hasFilter: false)
    selected.ids = SelectedSteps.allIDs
    selected.hasWrittenAnyStep = hasWrittenAnyStep
    let verdict: TestVerdict = selected.verdict(for: results[0], among: results, in: tasks)
    #expect(verdict == (hasWrittenAnyStep ? .skipped : .unfinished))
  }
}
