internal import Feedback
internal import Grading
internal import Platform
internal import SwiftSource

/// Writes the solution for the unfinished steps through a given one, and keeps the others.
struct CatchUp {
  private let original: Submission
  private let last: Step
  private let solution: ReferenceSolution
  private let verifier: RewriteVerifier
  /// The steps with code of their own that must pass afterward.
  private let steps: [Step]

  init(_ submission: Submission, through last: Step, context: CommandContext) throws {
    if let names = LegacyNames(submission) {
      throw WorkbookError(
        "The solution doesn't fit your edition, so nothing was changed. \(names.updateAdvice)"
      )
    }
    (original, self.last, verifier) = (submission, last, RewriteVerifier(context))
    solution = try context.solution(of: submission.chapter)
    steps = submission.chapter.steps.filter {
      !$0.functions.isEmpty && ($0.id < last.id && !$0.isOptional || $0.id == last.id)
    }
  }

  /// Returns the new code, the steps that it takes from the solution, and any that still fail.
  func result() async throws -> (code: Submission, solved: [Step], failing: [Step]) {
    let unwritten: [Step] = steps.filter(isUnwritten)
    let unfinished: [Step] = try await failingSteps(solving: unwritten)
    var solved: [Step] = steps.filter { unwritten.contains($0) || unfinished.contains($0) }
    var failing: [Step] = try await failingSteps(solving: solved)
    // A step that passes by itself can still have the bug that makes another one fail.
    if !failing.isEmpty, try await failingSteps(solving: steps).isEmpty {
      (solved, failing) = (steps, [])
    }
    guard try !verifier.foundErrors(in: code(solving: solved)) else {
      let command: String = Invocation.of("check \(last.id.chapter)")
      throw WorkbookError(
        "Chapter \(last.id.chapter) wouldn't compile even with the solution for those steps, so "
          + "nothing was changed. Run `\(command)`, and fix the error first.")
    }
    // A step can also fail because of another one, so give back each one that turns out to work.
    for step in solved where !unwritten.contains(step) {
      let fewer: [Step] = solved.filter { $0 != step }
      if try await failingSteps(solving: fewer) == failing,
        try !verifier.foundErrors(in: code(solving: fewer))
      {
        solved = fewer
      }
    }
    return (try code(solving: solved), solved, failing)
  }

  private func isUnwritten(_ step: Step) -> Bool {
    let files: [String: SourceFile] = original.sourceFiles
    return solution.regions.filter { $0.step == step.number }.contains { region in
      solution.implementations(of: region, in: files).compactMap(\.declaration.function)
        .contains(where: region.isUnwritten)
    }
  }

  private func failingSteps(solving solved: [Step]) async throws -> [Step] {
    try await verifier.failingSteps(among: steps, in: code(solving: solved))
  }

  /// A finished function may call later steps, so each gets its version as of the last step.
  private func code(solving solved: [Step]) throws -> Submission {
    let regions = solution.regions.filter {
      $0.steps.contains(where: solved.map(\.number).contains)
    }
    return try StepReset(original, solution: solution).replacing(regions) { region, _ in
      region.lines(asOf: last.number)
    }
  }
}
