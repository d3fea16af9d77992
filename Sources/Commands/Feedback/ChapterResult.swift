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

extension [StepResult] {
  package var passingSteps: [Step] { filter { $0.status == .passed }.map(\.step) }

  /// The result that a report is mainly about: the failure that it explains, or else the next step.
  package var reported: StepResult? { first(where: \.isFailure) ?? firstUnfinished }

  /// The result of the step to work on next, or nil if the chapter is done.
  ///
  /// A step that already calls a later step's code only has to wait for it, so the unfinished steps
  /// in between come first.
  package var firstUnfinished: StepResult? {
    let unfinished: [StepResult] = filter { !$0.isComplete }
    return unfinished.first { result in
      !unfinished.contains {
        $0.step.id > result.step.id && $0.step.id == result.unfinishedStep?.id
      }
    }
  }
}
