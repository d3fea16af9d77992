package import Grading

package enum ChapterResult: Sendable {
  case graded([StepResult])
  case problem(ChapterProblem)

  /// The result of each step, or an empty array if the chapter couldn't be graded.
  package var stepResults: [StepResult] {
    if case .graded(let stepResults) = self { stepResults } else { [] }
  }

  package var passesRequiredSteps: Bool {
    guard case .graded(let results) = self else { return false }
    return results.allSatisfy { $0.status == .passed || $0.step.isOptional }
  }
}

extension ChapterResult {
  /// Returns the result of a chapter's skeleton, without grading it.
  package static func unwritten(_ chapter: Chapter) -> ChapterResult {
    .graded(chapter.steps.map(StepResult.unwritten))
  }
}

extension StepResult {
  package static func unwritten(_ step: Step) -> StepResult {
    StepResult(step: step, status: .todo, diagnosis: .unfinished(UnfinishedStep(step)))
  }
}

extension [StepResult] {
  package var passingSteps: [Step] { filter { $0.status == .passed }.map(\.step) }
}
