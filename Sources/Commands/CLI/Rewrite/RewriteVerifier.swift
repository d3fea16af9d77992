internal import Feedback
internal import Grading
internal import Platform
internal import SwiftSource

/// Something that worked before a change and doesn't afterward.
enum Regression: Hashable, Sendable {
  case compileError(SubmissionError)
  case failingStep(Step)

  /// A phrase that can follow "the code".
  var phrase: String {
    switch self {
    case .compileError(let error): "wouldn't compile (\(error))"
    case .failingStep(let step): "wouldn't pass step \(step.number)"
    }
  }

  /// Returns whether this is the same problem as another, even if an error has moved.
  func matches(_ other: Regression) -> Bool {
    guard case .compileError(let error) = self, case .compileError(let otherError) = other else {
      return self == other
    }
    return error.message == otherError.message && error.declarationKey == otherError.declarationKey
  }

  /// The steps that must be graded to see this regression again.
  var steps: [Step] { if case .failingStep(let step) = self { [step] } else { [] } }
}

/// Checks that code that compiled still compiles, and that steps that passed still pass.
///
/// It evaluates nothing if the tokens are unchanged, and the old code only where the new fails.
final class RewriteVerifier {
  let context: CommandContext
  private let evaluator: any SubmissionEvaluator
  private var errors: [Submission: [SubmissionError]] = [:]
  private var graded: [Submission: [Step: StepResult]] = [:]

  init(_ context: CommandContext) {
    self.context = context
    evaluator = context.evaluator ?? ToolchainEvaluator()
  }

  /// Returns the first thing that a change would break, if any.
  ///
  /// - Parameter steps: The steps to grade. The default is all of them.
  func regression(from old: Submission, to new: Submission, steps: [Step]? = nil) async throws
    -> Regression?
  {
    guard !old.hasSameCode(as: new) else { return nil }
    let newErrors = try await compileErrors(in: new)
    guard newErrors.isEmpty else {
      let oldErrors = try await compileErrors(in: old)
      // The change may have moved an error, so compare only the messages.
      let known: [String] = oldErrors.map(\.message)
      return newErrors.first { !known.contains($0.message) }.map(Regression.compileError)
    }
    let failing = try await failingSteps(among: steps ?? new.chapter.steps, in: new)
    let failedBefore = try await failingSteps(among: failing, in: old)
    return failing.first { !failedBefore.contains($0) }.map(Regression.failingStep)
  }

  /// Returns the code's first compile error, or else one of the steps that doesn't pass.
  func firstProblem(in submission: Submission, steps: [Step]) async throws -> Regression? {
    if let error = try await compileErrors(in: submission).first { return .compileError(error) }
    // A cluster step takes the longest, so don't start it until the others pass.
    for batch in [steps.filter { !$0.functions.isEmpty }, steps] {
      if let step = try await failingSteps(among: batch, in: submission).first {
        return .failingStep(step)
      }
    }
    return nil
  }

  /// Returns those of the steps that don't pass, which is all of them if the code doesn't compile.
  func failingSteps(among steps: [Step], in submission: Submission) async throws -> [Step] {
    let passing: [Step] = try await results(of: steps, in: submission).passingSteps
    return steps.filter { !passing.contains($0) }
  }

  /// Returns the steps' results, or none if the code doesn't compile.
  func results(of steps: [Step], in submission: Submission) async throws -> [StepResult] {
    let unknown: [Step] = steps.filter { graded[submission]?[$0] == nil }
    if !unknown.isEmpty, try await compileErrors(in: submission).isEmpty {
      for result in try await evaluator.results(of: unknown, in: submission, context: context) {
        graded[submission, default: [:]][result.step] = result
      }
    }
    return steps.compactMap { graded[submission]?[$0] }
  }

  /// Returns whether verification found that the code doesn't compile, so it couldn't be graded.
  func foundErrors(in submission: Submission) -> Bool { errors[submission]?.isEmpty == false }

  func compileErrors(in submission: Submission) async throws -> [SubmissionError] {
    if let known = errors[submission] { return known }
    let progress = ProgressIndicator(
      "verifying chapter \(submission.chapter.number) …", console: context.console)
    defer { progress.end() }
    let found = try await evaluator.compileErrors(in: submission, context: context)
    errors[submission] = found
    return found
  }
}

extension Submission {
  /// Returns whether the two differ in nothing but comments and formatting.
  func hasSameCode(as other: Submission) -> Bool {
    self == other || sourceFiles.mapValues(\.code) == other.sourceFiles.mapValues(\.code)
  }

  /// Returns the code with the solution's body in each function that's still unwritten.
  ///
  /// Optional steps are filled in only along with required ones, whose solutions may call them.
  func completed(with solution: ReferenceSolution) -> Submission {
    let parsed = sourceFiles
    var bodies: [NewBody] = []
    var isUnfinished = false
    for region in solution.regions {
      for (path, declaration) in solution.implementations(of: region, in: parsed) {
        guard let function = declaration.function, region.state(of: function) != .written else {
          continue
        }
        bodies.append(
          NewBody(path: path, function: function, lines: Array(solution.lines[region.body])))
        if chapter.requiredSteps.contains(where: { $0.number == region.step }) {
          isUnfinished = true
        }
      }
    }
    return isUnfinished ? replacingBodies(bodies) : self
  }
}
