package import Grading
internal import Platform

/// A failing optional step fails the command, but it mustn't look as if it blocks the way on.
extension ChapterScoreboard {
  /// Whether the whole chapter was graded, and no failure leads to a required step.
  var passesRequiredSteps: Bool {
    !isSingleStep && result.passesRequiredSteps && failures.allSatisfy(\.stepToFix.isOptional)
  }

  /// Returns a failure in full.
  package func explanation(of failure: StepResult) -> [String] {
    ResultFormatter.lines(for: failure, style: style) + optionalNote(on: failure)
  }

  /// Returns a note if a failing step is optional and the bug is its own, and otherwise nothing.
  package func optionalNote(on failure: StepResult) -> [String] {
    guard failure.step.isOptional, failure.stepToFix.isOptional else { return [] }
    let number: String = failure.step.number
    let ending: String = passesRequiredSteps ? ", so chapter \(chapter.number) is done." : "."
    let text: String = style.text(
      "Step \(number) is optional\(ending)", suggesting: Suggestion("reset \(number)", "drop it"))
    return style.wrapped(text, indent: 9)
  }
}
