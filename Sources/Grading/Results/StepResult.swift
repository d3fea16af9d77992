internal import Simulator
internal import Tracing

/// A line of a file, counted from 1; the path is from the workbook's folder.
public struct SourcePosition: Hashable, Codable, Sendable, CustomStringConvertible {
  public let file: String
  public let line: Int

  public init(file: String, line: Int) {
    self.file = file
    self.line = line
  }

  public var description: String { "\(file):\(line)" }
}

/// Whose code is judged.
public enum GradingTarget: String, Hashable, Codable, Sendable {
  case learner, solution
}

/// What came of grading one step.
public struct StepResult: Hashable, Sendable {
  public enum Status: String, Hashable, Codable, Sendable, CaseIterable {
    case passed, failed, todo, crashed, timeout
  }

  public let step: Step
  public let status: Status
  /// The rule that is broken, or that was being checked when the code crashed or never returned.
  public let violation: RuleViolation?
  /// Where to look.
  public let position: SourcePosition?
  /// For `todo`: the heading of the body that is not written yet, which may be another step's. For
  /// `passed`: the heading of the later one without which the rest of the step cannot be judged.
  public let unimplementedStep: String?
  /// What the learner's code printed while it was judged, the last lines.
  public let printed: [String]
  /// How much the checks of a passed step have tried, where they say so.
  public let coverage: [String]
  /// Advice on a passed step.
  public let notes: [String]
  /// The most memory that grading a passed step took, in bytes.
  public let peakMemory: Int?

  public init(
    step: Step, status: Status, violation: RuleViolation? = nil, position: SourcePosition? = nil,
    unimplementedStep: String? = nil, printed: [String] = [], coverage: [String] = [],
    notes: [String] = [], peakMemory: Int? = nil
  ) {
    self.step = step
    self.status = status
    self.violation = violation
    self.position = position
    self.unimplementedStep = unimplementedStep
    self.printed = printed
    self.coverage = coverage
    self.notes = notes
    self.peakMemory = peakMemory
  }

  /// Whether the chapter is done as far as this step goes: an extra step may stay unwritten.
  public var isComplete: Bool { status == .passed || (step.isOptional && status == .todo) }

  /// Whether the step cannot be judged before an earlier one is written.
  public var isBlockedByAnotherStep: Bool {
    guard status == .todo, let unimplementedStep else { return false }
    return !unimplementedStep.hasPrefix(step.number + " ")
  }
}
