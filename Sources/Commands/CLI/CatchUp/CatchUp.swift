internal import Feedback
internal import Grading
internal import Platform
internal import SwiftSource

/// Finishes the steps through a given one with the solution, keeping every function that works.
///
/// Afterward, those steps pass, and so does every step that passed before.
struct CatchUp {
  private typealias Region = ReferenceSolution.Region

  /// What to take from the solution. The plans are tried in order, and each adds to the last.
  private enum Plan: CaseIterable {
    case unwrittenSteps
    case functionsWithErrors
    case failingSteps
    /// A step that passes by itself can still have the bug that makes another one fail.
    case allSteps

    var subject: String {
      switch self {
      case .unwrittenSteps: "the unwritten steps"
      case .functionsWithErrors: "the functions that don't compile"
      case .failingSteps: "the steps that fail"
      case .allSteps: "all the steps"
      }
    }
  }

  /// The reason why no plan works.
  enum Obstacle: Error {
    /// The files can't be rewritten, for the reason in this message.
    case unusableFiles(String)
    /// What's wrong with the code that comes closest.
    case remains(Regression)
  }

  /// What went wrong with the learner's version of a function.
  enum Reason {
    case compileError(SubmissionError)
    /// The result is nil if the chapter couldn't be graded at all.
    case failingStep(Step, StepResult?)
  }

  private(set) var original: Submission
  let last: Step
  let solution: ReferenceSolution
  let verifier: RewriteVerifier
  private var console: Console

  init(_ code: Submission, through last: Step, context: CommandContext) throws {
    original = code
    self.last = last
    solution = try context.solution(of: code.chapter)
    console = context.console
    var quiet: CommandContext = context
    quiet.console = console.withoutProgress
    verifier = RewriteVerifier(quiet)
  }

  /// The steps that the learner is catching up on.
  var targets: [Step] { original.chapter.requiredSteps.filter { $0.id < last.id } + [last] }

  /// The same steps, without the cluster step, which has no code of its own.
  private var solvableSteps: [Step] { targets.filter { !$0.functions.isEmpty } }

  /// Returns the new code, and why each of the learner's functions in it had to be replaced.
  ///
  /// - Throws: `Obstacle` if there's no such code.
  func result() async throws -> CatchUpSummary {
    let deleted: [DeletedFunction] = DeletedFunction.all(in: original, solution: solution)
    guard !deleted.isEmpty else { return try await result(restoring: []) }
    // A design of the learner's own can do without some, so try with only the necessary ones.
    let errors: [SubmissionError] = try await verifier.compileErrors(in: original)
    let missed: [DeletedFunction] = deleted.causing(errors.compactMap(\.diagnostic))
    do {
      return try await result(restoring: missed)
    } catch Obstacle.remains(let problem) where missed.count < deleted.count {
      do {
        return try await result(restoring: deleted)
      } catch is Obstacle {
        throw Obstacle.remains(problem)
      }
    }
  }

  private func result(restoring functions: [DeletedFunction]) async throws -> CatchUpSummary {
    var other: CatchUp = self
    other.original = functions.restored(in: original)
    var summary: CatchUpSummary = try await other.summary()
    summary.restored = functions
    return summary
  }

  private func summary() async throws -> CatchUpSummary {
    let required: [Step] = try await stepsThatMustPass()
    var draft: CatchUpDraft = try await firstWorkingDraft(passing: required)
    var reasons: [String: Reason] = [:]
    // A function can fail because of another one, so give back each one that turns out to work.
    for step in solvableSteps {
      let replaced: [Region] = draft.regions.filter { region in
        region.step == step.number && !draft.isKept(region) && !draft.isUnwritten(region)
          && draft.compileErrors[region.declaration.key] == nil
      }
      guard !replaced.isEmpty else { continue }
      let progress = ProgressIndicator("trying to keep your \(step.number) …", console: console)
      defer { progress.end() }
      // A step's functions may work only with each other.
      if try await giveBack(replaced, of: step, in: &draft, passing: required) == nil { continue }
      for region in replaced {
        reasons[region.declaration.key] = try await giveBack(
          [region], of: step, in: &draft, passing: required)
      }
    }
    return CatchUpSummary(draft: draft, reasons: reasons)
  }

  /// Puts some of the learner's functions back in a draft, or returns why they can't stay.
  private func giveBack(
    _ regions: [Region], of step: Step, in draft: inout CatchUpDraft, passing required: [Step]
  ) async throws -> Reason? {
    var withMissing: CatchUpDraft = draft
    var withAll: CatchUpDraft = draft
    var unchanged: CatchUpDraft = draft
    for region in regions {
      withMissing[region] = .keep(adding: draft.missingAdditions(to: region, for: targets))
      withAll[region] = .keep(adding: draft.possibleAdditions(to: region, for: targets))
      unchanged[region] = .keep(adding: [])
    }
    let users: [Step] = solvableSteps.filter { user in regions.contains { $0.isNeeded(by: user) } }
    // Grading the steps that have code in the functions is usually enough to tell.
    let batches: [[Step]] = [[step], users, required]
    var reasons: [Reason] = []
    // What's missing is only a guess. A call can be in the wrong place, or a design can do without.
    for candidate in [withMissing, withAll, unchanged] {
      guard let reason = try await problem(in: candidate.code(), grading: batches) else {
        draft = candidate
        return nil
      }
      reasons.append(reason)
    }
    return reasons.first
  }

  /// Returns whether the learner could catch up if they had some other code.
  func isPossible(from code: Submission) async throws -> Bool {
    var other: CatchUp = self
    other.original = code
    other.console = console.withoutProgress
    do {
      _ = try await other.firstWorkingDraft(passing: other.stepsThatMustPass())
      return true
    } catch is Obstacle {
      return false
    }
  }

  func isStarted(_ step: Step) -> Bool { state(of: step)?.isStarted == true }

  private func state(of step: Step) -> ImplementationState? {
    solution.state(ofStep: step.number, in: original.sourceFiles)
  }

  /// Returns the targets, and the other steps that pass now.
  private func stepsThatMustPass() async throws -> [Step] {
    let progress = ProgressIndicator("checking your code as it is …", console: console)
    defer { progress.end() }
    let steps: [Step] = original.chapter.steps
    let others: [Step] = steps.filter { !targets.contains($0) }
    guard try await verifier.compileErrors(in: original).isEmpty else { return targets }
    let failing: [Step] = try await verifier.failingSteps(among: others, in: original)
    return steps.filter { !failing.contains($0) }
  }

  private func firstWorkingDraft(passing required: [Step]) async throws -> CatchUpDraft {
    let written: [Step] = original.chapter.steps.filter { required.contains($0) || isStarted($0) }
    do {
      return try await tryPlans(including: written, passing: required)
    } catch Obstacle.remains(let problem) {
      // A function that includes a later step's calls can't pass if that step is broken or waiting.
      for fewer in [required, targets] {
        do {
          return try await tryPlans(including: fewer, passing: required)
        } catch Obstacle.remains {
          continue
        }
      }
      throw Obstacle.remains(problem)
    }
  }

  /// Returns the draft of the first plan that works. The verifier never grades the same code twice.
  private func tryPlans(including included: [Step], passing required: [Step]) async throws
    -> CatchUpDraft
  {
    var draft = CatchUpDraft(original: original, solution: solution, includedSteps: included)
    for plan in Plan.allCases {
      let progress = ProgressIndicator(
        "trying the solution for \(plan.subject) …", console: console)
      defer { progress.end() }
      try await apply(plan, to: &draft)
      guard let problem = try await verifier.firstProblem(in: draft.code(), steps: required)
      else { break }
      if plan == Plan.allCases.last { throw Obstacle.remains(problem) }
    }
    return draft
  }

  private func apply(_ plan: Plan, to draft: inout CatchUpDraft) async throws {
    switch plan {
    case .unwrittenSteps:
      for step in solvableSteps {
        let unwritten: [Region] = draft.keptRegions(neededBy: step).filter(draft.isUnwritten)
        draft.replace(unwritten, for: step)
        if !unwritten.isEmpty { draft.addMissingCode(for: step) }
      }
    case .functionsWithErrors:
      // One error can hide or cause others, so compile again after each repair.
      while let repaired = try await repairingFirstError(in: draft) { draft = repaired }
    case .failingSteps:
      // Likewise, one bug can make several steps fail.
      while let repaired = try await repairingFirstFailure(in: draft) { draft = repaired }
    case .allSteps:
      for step in solvableSteps { draft.replace(draft.keptRegions(neededBy: step), for: step) }
    }
  }

  /// Returns nil if the draft compiles, or if its first error isn't in a function to replace.
  private func repairingFirstError(in draft: CatchUpDraft) async throws -> CatchUpDraft? {
    guard let error = try await verifier.compileErrors(in: draft.code()).first,
      let region = solution.region(containing: error, in: original),
      let step = solvableSteps.first(where: region.isNeeded(by:)), draft.isKept(region)
    else { return nil }
    var repaired: CatchUpDraft = draft
    repaired.replace([region], for: step)
    // If the learner's code compiled, the error comes from what has been added to it.
    if try await !verifier.compileErrors(in: original).isEmpty {
      repaired.compileErrors[region.declaration.key] = error
    }
    return repaired
  }

  /// Returns the draft with the next thing to try for a failing step, or nil if nothing is left.
  ///
  /// The step first gets its additions, then its own functions, and then the ones that it revisits.
  private func repairingFirstFailure(in draft: CatchUpDraft) async throws -> CatchUpDraft? {
    let unsolved: [Step] = solvableSteps.filter { !draft.keptRegions(neededBy: $0).isEmpty }
    let code: Submission = try draft.code()
    let results: [StepResult] = try await verifier.results(of: unsolved, in: code)
    guard let step = results.first(where: { $0.status != .passed })?.step else { return nil }
    var extended: CatchUpDraft = draft
    extended.addMissingCode(for: step)
    let extendedCode: Submission = try extended.code()
    if extendedCode != code, try await verifier.compileErrors(in: extendedCode).isEmpty {
      return extended
    }
    let kept: [Region] = draft.keptRegions(neededBy: step)
    let own: [Region] = kept.filter { $0.step == step.number }
    var repaired: CatchUpDraft = draft
    repaired.replace(own.isEmpty ? kept : own, for: step)
    return repaired
  }

  /// Returns what's wrong with some code, if anything, grading one batch of steps at a time.
  private func problem(in code: Submission, grading batches: [[Step]]) async throws -> Reason? {
    for steps in batches {
      switch try await verifier.firstProblem(in: code, steps: steps) {
      case .compileError(let error): return .compileError(error)
      case .failingStep(let failing):
        return .failingStep(failing, try await verifier.results(of: [failing], in: code).first)
      case nil: continue
      }
    }
    return nil
  }
}
