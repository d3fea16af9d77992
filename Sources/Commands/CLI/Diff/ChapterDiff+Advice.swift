internal import Feedback
internal import Grading

extension ChapterDiff {
  private static let caveat: String = "Different doesn't mean wrong."

  /// Returns the lines that end the output.
  ///
  /// - Parameter problem: Why the code doesn't compile, if it doesn't.
  func advice(for selection: ChapterSelection, problem: ChapterProblem?, style: TextStyle)
    -> [String]
  {
    if let problem { return [Self.caveat] + problem.nextSteps(for: chapter, style: style) }
    var lines: [String] = []
    if let step = selection.step {
      if steps.contains(where: { $0.step == step && $0.state == .noCode }) {
        lines = style.advice(
          "This step tests the code of the other steps.",
          commands: [Suggestion("diff \(chapter.number)", "compare the whole chapter")])
      }
    } else if let pending = steps.first(where: { $0.state == .unimplemented })?.step {
      lines = style.advice(
        "To see the solution to a step that you haven't implemented, ask for that step.",
        commands: [Suggestion("diff \(pending.number)", "show one step")])
    }
    return lines + adviceOnGrade(for: selection, style: style)
  }

  private func adviceOnGrade(for selection: ChapterSelection, style: TextStyle) -> [String] {
    let shown: [StepResult] = grade.filter {
      selection.step == nil || $0.step.id == selection.step?.id
    }
    guard shown.contains(where: { $0.status != .todo }) else {
      return style.advice(
        "\(Self.caveat) To find out whether your code is correct:",
        commands: [Suggestion("check \(selection.number)", "grade it")])
    }
    var commands: [Suggestion] = []
    if case .fix(let failure) = NextStep(in: .graded(shown)) {
      commands.append(Suggestion("check \(failure.step.number)", "see why it fails"))
      let cause: StepID = cause(of: failure)
      if selection.step != nil, cause != failure.step.id {
        commands.append(Suggestion("diff \(cause)", "compare the likely cause"))
      }
    }
    return style.advice(
      "\(Self.caveat) The marks are from this code's last grade.", commands: commands)
  }
}
