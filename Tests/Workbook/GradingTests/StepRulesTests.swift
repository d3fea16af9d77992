import Testing

@testable import Feedback
@testable import Grading

@Suite(.concurrent) struct StepRulesTests {
  private static let declared = Rule("1.1.order", "Files are read in order.", section: "§1")
  private static let other: Rule = declared.detailed(by: "So are empty files.", section: "§2")
  private let rules = StepRules([Self.other, Self.declared].map { Check($0) { _ in } })

  @Test func `a rule is listed once, above its details`() {
    #expect(
      rules.lines(style: .plain) == [
        "  - 1.1.order", "    Files are read in order. (§1)", "      So are empty files. (§2)",
      ])
  }

  @Test func `a detail that repeats the statement is left out`() {
    #expect(Self.declared.detailed(by: Self.declared.statement, section: "§2") == Self.declared)
  }

  @Test func `a short screen keeps the detail instead of the statement`() {
    let violation: RuleViolation = Self.other.violation("It failed.", expected: "1", actual: "2")
    let result = StepResult(
      step: Step("1.1", "Reading", ["read"]), status: .failed, violation: violation)
    func text(rows: Int) -> String {
      ResultFormatter.lines(for: result, style: .plain, pointer: nil) { $0.count <= rows }.joined()
    }
    #expect(text(rows: 24).contains(/in order\. \(§1\) +So are empty files/))
    #expect(text(rows: 6).contains("So are empty files") && !text(rows: 6).contains("in order"))
  }
}
