internal import Platform
internal import SwiftSource

/// Tells a step that's wrong from one that can't be graded yet.
///
/// The source code shows only which steps look unwritten. An answer of another design can pass such
/// a step, so the step's own checks have the last word.
extension StepLauncher {
  /// Returns the steps whose functions still have only their `todo` or their placeholder.
  package func unwrittenSteps(of chapter: Chapter, target: GradingTarget) -> [Step] {
    chapter.steps.filter(locator(for: chapter, target: target).lacksCode)
  }

  /// Returns the first step that a server needs, and whose checks need code that it doesn't have.
  package func firstUnfinishedStep(of chapter: Chapter) async throws -> Step? {
    let locator: StepLocator = locator(for: chapter, target: .learner)
    for step in chapter.prerequisiteSteps where locator.state(of: step) != .written {
      if try await !isFinished(step, of: chapter, target: .learner) { return step }
    }
    return nil
  }

  /// Returns the required steps that a learner has yet to write, given that one has just passed.
  ///
  /// Only a step that seems to have been skipped is run to make sure, since that takes time.
  package func stepsToWrite(of chapter: Chapter, afterPassing passed: Step) async throws -> [Step] {
    let locator: StepLocator = locator(for: chapter, target: .learner)
    var steps: [Step] = []
    for step in chapter.requiredSteps where step != passed && locator.state(of: step) != .written {
      let isSkipped: Bool = step.id < passed.id && steps.isEmpty
      if isSkipped, try await isFinished(step, of: chapter, target: .learner) { continue }
      steps.append(step)
    }
    return steps
  }

  /// Returns the last step before the first unwritten one that follows `step`.
  ///
  /// If the steps were written out of order, `step` also unlocks the checks that need those.
  package func lastStepWritten(from step: Step, in chapter: Chapter) -> Step {
    let unwritten: [Step] = unwrittenSteps(of: chapter, target: .learner)
    return chapter.steps.drop { $0.id <= step.id }.prefix { !unwritten.contains($0) }.last ?? step
  }

  /// Returns the earlier steps whose checks need `step`, and no step after `onlyUnlockedBy`.
  ///
  /// The commands don't link the graders, so this asks the runner.
  package func steps(waitingFor step: Step, in chapter: Chapter) async throws -> [Step] {
    let request = RunnerRequest(.waiting, chapter, step: step, [.unlockedBy: onlyUnlockedBy])
    let (lines, status) = try await program.process(
      request.arguments, environment: Self.environment
    ).output(timeout: timeout)
    try Task.checkCancellation()
    guard status == .exited(0) else { throw RunnerError(output: lines.joined(separator: "\n")) }
    return chapter.steps.filter { lines.contains($0.number) }
  }

  /// Returns a step's result, which is `todo` if the state of another step explains its failure.
  func result(
    of process: FinishedProcess, for step: Step, of chapter: Chapter, target: GradingTarget
  )
    async throws -> StepResult
  {
    let locator: StepLocator = locator(for: chapter, target: target)
    var others: [Step] = step.isPuzzle ? [] : chapter.prerequisiteSteps.filter { $0 != step }
    var result: StepResult = process.result(for: step, locator: locator, prerequisites: others)
    while !process.hasReachedTodo,
      let blocker = others.first(where: { $0.id == result.unfinishedStep?.id }),
      try await isFinished(blocker, of: chapter, target: target)
    {
      others.removeAll { $0 == blocker }
      result = process.result(for: step, locator: locator, prerequisites: others)
    }
    // If the step that has a `todo` passes, nothing else would lead the learner to it.
    if case .passingSoFar(let unfinished, _) = result.diagnosis, let todo = unfinished.ownTodo,
      let owner = others.first(where: { $0.id == unfinished.id }),
      try await gradeAlone(owner, of: chapter, target: target).status == .passed
    {
      return StepResult(
        step: step, status: .todo, position: todo, diagnosis: .unfinished(unfinished))
    }
    // Only its checks can tell whether such a step has been started, and they need working code.
    guard result.isFailure, step.isOptional, locator.onlyExtendsEarlierSteps(step) else {
      return result
    }
    for earlier in others where !earlier.functions.isEmpty {
      guard try await gradeAlone(earlier, of: chapter, target: target).isFailure else { continue }
      return StepResult(step: step, status: .todo, diagnosis: .blockedByFailure(of: earlier))
    }
    return result
  }

  /// Returns whether a step that looks unfinished passes, or fails without reaching its `todo`.
  private func isFinished(_ step: Step, of chapter: Chapter, target: GradingTarget) async throws
    -> Bool
  {
    let result: StepResult = try await gradeAlone(step, of: chapter, target: target)
    let state: ImplementationState = locator(for: chapter, target: target).state(of: step)
    return result.status == .passed || result.isFailure && !state.hasUnwrittenFunction
  }

  /// Runs all of a step's usual checks, without regard to the other steps.
  private func gradeAlone(_ step: Step, of chapter: Chapter, target: GradingTarget) async throws
    -> StepResult
  {
    let options: RunOptions = [.subject: target.rawValue, .trial: "all"]
    return try await execute(RunnerRequest(.check, chapter, step: step, options)).process
      .result(for: step, locator: locator(for: chapter, target: target))
  }
}
