internal import Feedback
internal import Grading
internal import Platform
internal import SwiftSource

/// Writes the solution for the unfinished steps through a given one, and keeps the others.
///
/// Afterward, those steps pass, and so does every step that passed before.
struct CatchUp {
  /// The reason why no use of the solution's functions gives that guarantee.
  enum Obstacle: Error {
    /// The files can't be rewritten, for the reason in this message.
    case unusableFiles(String)
    /// What's wrong with the code that comes closest.
    case remains(Regression)
  }

  /// Which of the solution's functions to write.
  private struct Plan {
    var solved: [Step]
    /// The steps whose "come back" parts those functions include.
    let included: [Step]
  }

  let original: Submission
  private let solution: ReferenceSolution
  private let verifier: RewriteVerifier
  /// The steps that the learner is catching up on.
  let targets: [Step]

  init(
    _ code: Submission, through last: Step, solution: ReferenceSolution, verifier: RewriteVerifier
  ) {
    (original, self.solution, self.verifier) = (code, solution, verifier)
    targets = code.chapter.steps.filter { $0.id < last.id && !$0.isOptional || $0.id == last.id }
  }

  /// Returns the new code, and the steps that it takes from the solution.
  ///
  /// - Throws: `Obstacle` if there's no such code.
  func result() async throws -> (code: Submission, solved: [Step]) {
    var (plan, required): (Plan, [Step]) = try await workingPlan()
    // A step can fail because of another one, so give back each one that turns out to work.
    for step in plan.solved where state(of: step) != .unwritten {
      var fewer: Plan = plan
      fewer.solved.removeAll { $0 == step }
      let code: Submission = try code(for: fewer)
      // Grading one step is enough to rule out most of them.
      if try await verifier.firstProblem(in: code, steps: [step]) == nil,
        try await verifier.firstProblem(in: code, steps: required) == nil
      {
        plan = fewer
      }
    }
    return (try code(for: plan), plan.solved)
  }

  /// Returns whether `result` would succeed, without finding the smallest change.
  func isPossible() async throws -> Bool {
    do { _ = try await workingPlan() } catch is Obstacle { return false }
    return true
  }

  /// Returns the steps after or beside the targets that the learner has written, but that fail.
  func brokenOtherSteps() async throws -> [Step] {
    let others: [Step] = original.chapter.steps.filter {
      !targets.contains($0) && state(of: $0) ?? .unwritten != .unwritten
    }
    return try await verifier.failingSteps(among: others, in: original)
  }

  /// Tries ever more of the solution, and returns the first plan with which every step that has to
  /// pass does, along with those steps.
  private func workingPlan() async throws -> (plan: Plan, required: [Step]) {
    let all: [Step] = original.chapter.steps
    let solvable: [Step] = targets.filter { !$0.functions.isEmpty }
    let unwritten: [Step] = solvable.filter { state(of: $0)?.hasUnwrittenFunction == true }
    // Report misplaced braces before spending time on grading.
    _ = try code(for: Plan(solved: unwritten, included: targets))
    let failed: [Step] = try await verifier.failingSteps(among: all, in: original)
    let required: [Step] = all.filter { targets.contains($0) || !failed.contains($0) }
    let written: [Step] = all.filter {
      required.contains($0) || state(of: $0) ?? .unwritten != .unwritten
    }
    var problems: [Regression] = []
    // A function that includes a later step's calls can't pass if that step is broken or waiting.
    for included in [written, required, targets].unique {
      let first: Submission = try code(for: Plan(solved: unwritten, included: included))
      let failing: [Step] = try await verifier.failingSteps(among: required, in: first)
      let unfinished: [Step] = solvable.filter { unwritten.contains($0) || failing.contains($0) }
      // A step that passes by itself can still have the bug that makes another one fail.
      for solved in [unwritten, unfinished, solvable] {
        let plan: Plan = Plan(solved: solved, included: included)
        guard let problem = try await verifier.firstProblem(in: code(for: plan), steps: required)
        else { return (plan, required) }
        if solved == solvable { problems.append(problem) }
      }
    }
    throw Obstacle.remains(problems[0])
  }

  private func state(of step: Step) -> ImplementationState? {
    solution.state(ofStep: step.number, in: original.sourceFiles)
  }

  private func code(for plan: Plan) throws -> Submission {
    let (files, included) = (original.sourceFiles, plan.included.map(\.number))
    // A design of the learner's own needn't have all of the skeleton's functions.
    let regions: [ReferenceSolution.Region] = solution.regions.filter { region in
      plan.solved.contains { region.isNeeded(by: $0.number, isOptional: $0.isOptional) }
        && !solution.implementations(of: region, in: files).isEmpty
    }
    do {
      return try StepReset(original, solution: solution).replacing(regions) { region, function in
        let lines: [String] = region.lines(
          asOf: region.steps.last(where: included.contains) ?? region.step)
        return function.hasBody(lines) ? nil : lines
      }
    } catch let error as WorkbookError {
      throw Obstacle.unusableFiles("\(error)")
    }
  }
}
