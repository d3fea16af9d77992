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

  public private(set) var step: Step
  /// The step whose checks ran. It's an earlier one if its failure was moved to this step.
  package let checkedStep: Step
  public let status: Status
  /// The rule that was violated, or that was being checked when the code crashed or hung.
  public package(set) var violation: RuleViolation?
  /// The line that the learner should look at.
  public private(set) var position: SourcePosition?
  /// The functions that may have caused a failure. The first one contains `position`.
  package var location: FaultLocation?
  /// The step that owns the faulty code, if it's known to be another one.
  package var blamedStep: Step?
  /// An earlier step that also fails, if this step was graded by itself.
  package var earlierFailure: Step?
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
  /// Whether a passing step's remaining checks were skipped because of a bug in a later step.
  package var isInterrupted: Bool = false
  /// The last step that a passing step's remaining checks need, if that's known.
  package var lastRequiredStep: StepID?

  public init(
    step: Step, status: Status, violation: RuleViolation? = nil, position: SourcePosition? = nil,
    unimplementedStep: String? = nil, printedLines: [String] = [], coverage: [String] = [],
    notes: [String] = [], peakMemory: Int? = nil
  ) {
    self.step = step
    checkedStep = step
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
      if location?.evidence == .line, let position {
        violation?.facts.append(Fact("stopped at", position.description))
      }
      position = new.suspects.first?.position
    }
    location = new
  }

  /// The step that "Next", the hint and the suggested diff lead to.
  package var stepToFix: Step { blamedStep ?? step }

  /// Divides a failure that a later step's code causes into this step's result and that step's.
  package func moved(to later: Step) -> (interrupted: StepResult, failure: StepResult) {
    var interrupted: StepResult = StepResult(step: step, status: .passed, notes: notes)
    (interrupted.isInterrupted, interrupted.blamedStep) = (true, later)
    var failure: StepResult = self
    (failure.step, failure.blamedStep, failure.notes) = (later, nil, [])
    return (interrupted, failure)
  }

  /// Why a passing step's remaining checks didn't run, or nil if all of them did.
  package var remainingChecksNote: String? {
    if isInterrupted {
      return blamedStep.map { "a bug in step \($0.number) stops the remaining checks" }
        ?? "a later step crashed or hung"
    }
    guard let first = unimplementedStepID?.description ?? unimplementedStep else { return nil }
    guard let last = lastRequiredStep, let id = unimplementedStepID, id < last else {
      return "the remaining checks need step \(first)"
    }
    return "the remaining checks need steps \(first) to \(last)"
  }

  /// Whether `position` is only a guess at where a failure's bug is.
  package var isPositionGuessed: Bool { position != nil && location?.evidence == .guess }

  /// Whether the step passed, or is optional and hasn't been started.
  public var isComplete: Bool { status == .passed || (step.isOptional && status == .todo) }

  /// The workbook's arguments for rerunning only the failure, such as "check 4.4.stale-term".
  package var checkArguments: String? {
    guard let id = violation?.rule.id else { return nil }
    return "check " + (StepID(prefixOf: id) == checkedStep.id ? id : "\(checkedStep.number) \(id)")
      + (extraRuns > 0 ? " --runs \(extraRuns)" : "")
  }

  package var unimplementedStepID: StepID? { unimplementedStep.flatMap { StepID(prefixOf: $0) } }

  /// Whether another step has to be implemented before this one can be graded.
  public var isBlockedByAnotherStep: Bool { blockedDescription != nil }

  /// A phrase that names the step that has to be implemented first, if there is one.
  package var blockedDescription: String? {
    guard status == .todo, let unimplementedStep, unimplementedStepID != step.id else { return nil }
    return "blocked until you implement step \(unimplementedStep)"
  }
}
