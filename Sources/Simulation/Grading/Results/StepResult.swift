internal import Platform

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
  /// Where the code crashed or hung, if the bug turned out to be in another function.
  package private(set) var crashSite: SourcePosition?
  /// The functions that may have caused a failure. The first one contains `position`.
  package var location: FaultLocation?
  /// Nil if the step passes in full, or if nothing points away from its own code.
  public package(set) var diagnosis: Diagnosis?
  /// The last lines that the learner's code printed in one run, which is the failing run if any.
  public let printedLines: [String]
  /// Summaries of what a passing step's checks covered. Not every check reports coverage.
  public let coverage: [String]
  package internal(set) var advice: [Advice]
  /// The peak memory use of a passing step, in bytes.
  public let peakMemory: Int?
  /// The compiler's warnings about the code of a failing step, each starting with its position.
  package var warnings: [String] = []
  /// What shows that an optional step is unfinished, if it has no `todo` to show that.
  package var measurement: String?
  /// The situations that a passing step's checks tried to set up, and never could.
  package var unreachedSituations: [String] = []
  /// The number of additional clusters that the learner asked for.
  package var extraRuns: Int = 0
  /// The required steps that are left to write, if a learner's step has passed by itself.
  package var stepsToWrite: [Step]?
  /// What the moves did, if the step is made of puzzles and they could be played.
  package var puzzleReport: PuzzleReport?

  package init(
    step: Step, status: Status, violation: RuleViolation? = nil, position: SourcePosition? = nil,
    diagnosis: Diagnosis? = nil, printedLines: [String] = [], coverage: [String] = [],
    advice: [Advice] = [], peakMemory: Int? = nil
  ) {
    self.step = step
    self.status = status
    self.violation = violation
    self.position = position
    self.diagnosis = diagnosis
    self.printedLines = printedLines
    self.coverage = coverage
    self.advice = advice
    self.peakMemory = peakMemory
  }

  /// Points the failure at a better location. An exact line is kept if it's in the same function.
  package mutating func relocate(to new: FaultLocation) {
    if new.suspects.first?.key != location?.suspects.first?.key {
      if location?.evidence == .crashSite, new.stack.isEmpty { crashSite = position }
      position = new.suspects.first?.position
    }
    location = new
  }

  /// The advice, as the learner sees it.
  public var notes: [String] { advice.map { $0.text(style: .plain) } }

  /// The number of the step whose code has the bug, as far as that's known.
  package var blamedStepNumber: String { location?.owner?.number ?? step.number }

  /// Whether `position` is only a guess at where a failure's bug is.
  package var isPositionGuessed: Bool { position != nil && location?.isConfirmed == false }

  /// Whether the step is implemented but doesn't pass.
  package var isFailure: Bool { status != .passed && status != .todo }

  /// Whether the step shows none of the learner's work, not even a solved puzzle.
  package var isUntouched: Bool { status == .todo && puzzleReport == nil }

  /// Whether a limit had to stop the code, which takes seconds in every step that runs it.
  package var hasHung: Bool { status == .timeout && location?.isSlowToRerun == true }

  /// Whether the step passed, or is optional and hasn't been started.
  public var isComplete: Bool { status == .passed || (step.isOptional && status == .todo) }

  /// The command that reruns only the failure, such as `check 4.4.stale-term`.
  package var rerunCommand: WorkbookCommand? {
    guard let id = violation?.rule.id else { return nil }
    var command: WorkbookCommand =
      StepID(prefixOf: id) == step.id ? "check \(id)" : "check \(step.number) \(id)"
    if extraRuns > 0 { command.add("--runs", extraRuns) }
    return command
  }
}
