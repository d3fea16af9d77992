package import Grading

/// What a step's test reports under `swift test`.
package enum TestVerdict: Equatable, Sendable {
  /// The step passed or failed its checks.
  case graded
  case skipped
  /// The step can't be graded yet, and it's what keeps the run from passing.
  case unfinished
}

extension SelectedSteps {
  /// Decides what a step's test reports.
  ///
  /// - Parameter results: The results of all the chapter's selected steps. They matter only if this
  ///   step is unwritten or blocked.
  package func verdict(for result: StepResult, among results: [StepResult], in chapter: Chapter)
    -> TestVerdict
  {
    guard result.status == .todo else { return .graded }
    guard isAbout(chapter) else { return .unfinished }
    if toleratesUnwrittenSteps(of: chapter) || results.contains(where: \.isFailure) {
      return .skipped
    }
    // Something has to fail, since a run with only skipped tests would pass.
    return NextStep(in: .graded(results)) == .write(result) ? .unfinished : .skipped
  }

  /// Returns the steps that are probably blocked, and that wouldn't fail the run if they were.
  ///
  /// - Parameter unwritten: The steps that the learner hasn't started, judging by the source code.
  package func skippable(in chapter: Chapter, unwritten: [Step]) -> [Step] {
    guard isAbout(chapter) else { return [] }
    let next: Step? = firstRequired(of: unwritten)
    return steps(of: chapter).filter { step in
      if step == next { return toleratesUnwrittenSteps(of: chapter) }
      if let next, next.id < step.id { return true }
      return unwritten.contains(step)
    }
  }

  package func firstRequired(of steps: [Step]) -> Step? {
    steps.first { !$0.isOptional && ids.contains($0.id) }
  }

  /// Returns whether the run can pass while a chapter has required steps that aren't written.
  ///
  /// A run of the workbook covers chapters that the learner hasn't reached, so it can, as long as
  /// something has been written.
  private func toleratesUnwrittenSteps(of chapter: Chapter) -> Bool {
    isAboutWorkbook && (chapter.number > 1 || hasWrittenAnyStep)
  }
}
