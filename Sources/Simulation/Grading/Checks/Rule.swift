/// A requirement that a step's code must meet.
///
/// Each ID is declared once, with the statement that `rules` prints and every failure quotes.
/// Checks that share a rule share that constant, and can each add a detail to it.
public struct Rule: Hashable, Codable, Sendable {
  /// The step number and a name, such as "1.3.order". Mutants refer to rules by this ID.
  public let id: String
  /// The rule as it's shown to the learner. It describes the correct behavior, not the bug.
  public let statement: String
  /// The rule's source in the paper or the workbook, such as "§5.2".
  public internal(set) var section: String
  /// What one check requires in particular, which is shown below the statement.
  public private(set) var detail: String?

  public init(_ id: String, _ statement: String, section: String) {
    self.id = id
    self.statement = statement
    self.section = section
  }

  /// The step that the ID starts with, or nil for a rule that applies to every step.
  package var step: StepID? { StepID(prefixOf: id) }

  /// The rules that apply to every step.
  package static var general: [Rule] {
    [
      ForbiddenAPI.timeRule, ForbiddenAPI.randomnessRule, ForbiddenAPI.threadsRule,
      ForbiddenAPI.isolationRule, ForbiddenAPI.terminationRule,
    ]
  }

  /// The IDs that any step can report.
  package static var generalIDs: [String] { general.map(\.id) + ["grader.crashed"] }

  /// Returns the rule with a detail, unless that only repeats the statement.
  ///
  /// - Parameter section: The detail's source, which is shown if it isn't the rule's.
  package func detailed(by detail: String, section: String? = nil) -> Rule {
    guard detail != statement else { return self }
    var rule: Rule = self
    rule.detail = detail
    if let section, section != self.section { rule.detail = "\(detail) (\(section))" }
    return rule
  }

  package func violation(
    _ summary: String, _ facts: [Fact] = [], expected: String, actual: String,
    at time: Duration? = nil, showsClientOperations: Bool = false
  ) -> RuleViolation {
    var violation = RuleViolation(self, summary, facts: facts, expected: expected, actual: actual)
    (violation.time, violation.showsClientOperations) = (time, showsClientOperations)
    return violation
  }
}
