package import Grading

package enum ChapterResult: Sendable {
  case graded([StepResult])
  case problem(ChapterProblem)

  /// The result of each step, or an empty array if the chapter couldn't be graded.
  package var stepResults: [StepResult] {
    if case .graded(let stepResults) = self { stepResults } else { [] }
  }
}

extension StepResult {
  /// Whether the step is implemented but doesn't pass.
  package var isFailure: Bool { status != .passed && status != .todo }
}
