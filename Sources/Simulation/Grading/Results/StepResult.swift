/// A file, relative to the workbook's root, and a one-based line number.
public struct SourcePosition: Hashable, Codable, Sendable, CustomStringConvertible {
  public let file: String
  public let line: Int

  public init(file: String, line: Int) {
    self.file = file
    self.line = line
  }

  public var description: String { "\(file):\(line)" }
}

/// The code to grade: either the learner's or the reference solution.
public enum GradingTarget: String, Hashable, Codable, Sendable { case learner, solution }

/// The outcome of grading one step.
public struct StepResult: Hashable, Sendable {
  public enum Status: String, Hashable, Codable, Sendable, CaseIterable {
    case passed, failed, todo, crashed, timeout
  }

  public let step: Step
  public let status: Status
  /// The rule that was violated, or that was being checked when the code crashed or hung.
  public package(set) var violation: RuleViolation?
  /// The line that the learner should look at.
  public private(set) var position: SourcePosition?
  /// The functions that may have caused a failure. The first one contains `position`.
  package var location: FaultLocation?
  /// The step that owns the faulty code, if it seems to be another one.
  package var blamedStep: Step?
  /// An earlier step that fails too.
  ///
  /// If the status is `todo`, this step can't be graded until that one passes.
  package var earlierFailure: Step?
  /// The earlier step whose failure is known to come from the same function as this one.
  package var sameCauseAs: Step?
  /// A later step that blames this one, while this one blames it or a step that leads to it.
  package var blamedBy: Step?
  /// The heading of the step whose `todo` call was reached during grading.
  ///
  /// If the status is `passed`, this names a later step that the remaining checks need.
  public let unimplementedStep: String?
  /// The last lines that the learner's code printed in one run, which is the failing run if any.
  public let printedLines: [String]
  /// Summaries of what a passing step's checks covered. Not every check reports coverage.
  public let coverage: [String]
  public package(set) var notes: [String]
  /// The peak memory use of a passing step, in bytes.
  public let peakMemory: Int?
  /// The compiler's warnings about the code of a failing step, each starting with its position.
  package var warnings: [String] = []
  /// The number of additional clusters that the learner asked for.
  package var extraRuns: Int = 0
  /// The last step that a passing step's remaining checks need, if that's known.
  package var lastRequiredStep: StepID?

  public init(
    step: Step, status: Status, violation: RuleViolation? = nil, position: SourcePosition? = nil,
    unimplementedStep: String? = nil, printedLines: [String] = [], coverage: [String] = [],
    notes: [String] = [], peakMemory: Int? = nil
  ) {
    self.step = step
    self.status = status
    self.violation = violation
    self.position = position
    self.unimplementedStep = unimplementedStep
    self.printedLines = printedLines
    self.coverage = coverage
    self.notes = notes
    self.peakMemory = peakMemory
  }

  /// Points the failure at a better location. An exact line is kept if it's in the same function.
  package mutating func relocate(to new: FaultLocation) {
    if new.suspects.first?.key != location?.suspects.first?.key {
      if location?.evidence == .crashSite, let position {
        violation?.facts.append(Fact("stopped at", position.description))
      }
      position = new.suspects.first?.position
    }
    location = new
  }

  /// The step that "Next", the hint and the suggested diff lead to.
  package var stepToFix: Step { blamedStep ?? step }

  /// Why a passing step's remaining checks didn't run, or nil if all of them did.
  package var remainingChecksNote: String? {
    guard let first = unimplementedStepID?.description ?? unimplementedStep else { return nil }
    guard let last = lastRequiredStep, let id = unimplementedStepID, id < last else {
      return "the remaining checks need step \(first)"
    }
    return "the remaining checks need steps \(first) to \(last)"
  }

  /// Whether `position` is only a guess at where a failure's bug is.
  package var isPositionGuessed: Bool { position != nil && location?.isConfirmed == false }

  /// Whether the step is implemented but doesn't pass.
  package var isFailure: Bool { status != .passed && status != .todo }

  /// Whether the step passed, or is optional and hasn't been started.
  public var isComplete: Bool { status == .passed || (step.isOptional && status == .todo) }

  /// The workbook's arguments for rerunning only the failure, such as "check 4.4.stale-term".
  package var checkArguments: String? {
    guard let id = violation?.rule.id else { return nil }
    return "check " + (StepID(prefixOf: id) == step.id ? id : "\(step.number) \(id)")
      + (extraRuns > 0 ? " --runs \(extraRuns)" : "")
  }

  package var unimplementedStepID: StepID? { unimplementedStep.flatMap { StepID(prefixOf: $0) } }

  /// Whether another step has to be implemented or fixed before this one can be graded.
  public var isBlockedByAnotherStep: Bool { blockedDescription != nil }

  /// A phrase that names the step that has to come first, if there is one.
  package var blockedDescription: String? {
    guard status == .todo else { return nil }
    if let earlierFailure { return "blocked until step \(earlierFailure.number) passes" }
    guard let unimplementedStep, unimplementedStepID != step.id else { return nil }
    return "blocked until you implement step \(unimplementedStep)"
  }
}
