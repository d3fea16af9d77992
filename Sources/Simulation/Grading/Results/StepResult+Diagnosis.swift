/// A step whose code a check needed, and didn't find.
public struct UnfinishedStep: Hashable, Codable, Sendable {
  package let id: StepID
  package let heading: String
  /// The `todo` that stopped the check, or nil if the learner has written nothing around it.
  package let ownTodo: SourcePosition?
}

extension UnfinishedStep {
  package init(_ step: Step, ownTodo: SourcePosition? = nil) {
    self.init(id: step.id, heading: step.heading, ownTodo: ownTodo)
  }
}

extension StepResult {
  /// How a result depends on missing code or on other steps, which decides where "Next" leads.
  public enum Diagnosis: Hashable, Codable, Sendable {
    /// The step's own checks pass, and the remaining ones need some later steps.
    case passingSoFar(needs: UnfinishedStep, through: StepID)

    /// The step can't be graded until it, or another step, has been written.
    case unfinished(UnfinishedStep)
    /// The step can't be graded until an earlier one passes.
    case blockedByFailure(of: Step)

    /// The step fails because of another step's code.
    case bugInStep(Step)
    /// The step fails because of a function that has the code of several steps.
    case bugInSharedFunction(name: String, steps: [Step])
    /// The step fails, and so does an earlier one whose code may be the cause.
    case earlierFailure(Step)
    /// The step fails because of the same function as an earlier one.
    case sameCause(as: Step)
    /// The step's failure leads to a later step, whose own failure leads back to it.
    case blamedInReturn(by: Step)
  }

  /// The step whose missing code stopped the checks, which may be this one.
  package var unfinishedStep: UnfinishedStep? {
    switch diagnosis {
    case .passingSoFar(let unfinished, _), .unfinished(let unfinished): unfinished
    default: nil
    }
  }

  /// The step that has to be fixed before this one can pass, which may be this one.
  package var stepToFix: Step {
    switch diagnosis {
    case .blockedByFailure(let other), .bugInStep(let other), .earlierFailure(let other): other
    default: step
    }
  }

  /// The step to write or fix next.
  package var nextStepID: StepID {
    if case .bugInSharedFunction = diagnosis, let owner = location?.owner { return owner.id }
    return unfinishedStep?.id ?? stepToFix.id
  }

  /// Whether another step has to be implemented or fixed before this one can be graded.
  public var isBlockedByAnotherStep: Bool { status == .todo && nextStepID != step.id }

  /// Why the step has no verdict, as a phrase, or nil if it has one or simply hasn't been started.
  package var blockedDescription: String? {
    switch diagnosis {
    case .blockedByFailure(let earlier): "blocked until step \(earlier.number) passes"
    case .unfinished(let own) where own.id == step.id:
      own.ownTodo != nil ? "stops at a `todo`" : nil
    case .unfinished(let other) where other.ownTodo != nil: "blocked by a `todo` in your code"
    case .unfinished(let other): "blocked until you implement step \(other.heading)"
    default: nil
    }
  }

  /// Returns why a passing step's remaining checks didn't run, or nil if all of them did.
  package func remainingChecksNote(style: TextStyle) -> String? {
    guard case .passingSoFar(let first, let last) = diagnosis else { return nil }
    if let todo = first.ownTodo {
      return "the remaining checks stop at the `todo` at \(style.shortLocation(todo))"
    }
    guard first.id < last else { return "the remaining checks need step \(first.id)" }
    let areAdjacent: Bool =
      first.id.chapter == last.chapter && first.id.position + 1 == last.position
    return "the remaining checks need steps \(first.id) \(areAdjacent ? "and" : "to") \(last)"
  }
}
