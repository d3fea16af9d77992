import Testing

@testable import Grading

@Suite(.concurrent) struct StepRulesTests {
  private static let declared = Rule("1.1.order", "Files are read in order.", section: "§1")
  private static let other = Rule("1.1.order", "So are empty files.", section: "§2")
  private static let checks: [Check] = [failing(with: other).asDetail(), failing(with: declared)]
  private let rules = StepRules(Self.checks)

  private static func failing(with rule: Rule) -> Check {
    Check(rule, call: "read()") { throw rule.violation("It failed.", expected: "1", actual: "2") }
  }

  @Test func `a rule is listed once, above its details`() {
    #expect(
      rules.lines(style: .plain) == [
        "  - 1.1.order", "    Files are read in order. (§1)", "      So are empty files. (§2)",
      ])
  }

  @Test func `a failure quotes the declared statement, and then its own`() throws {
    let quoted: [Rule?] = Self.checks.map { check in
      #expect(throws: RuleViolation.self) { try check.quoting(rules).run() }?.rule
    }
    #expect(quoted == [Self.declared.detailed(by: "So are empty files. (§2)"), Self.declared])
  }

  @Test func `so does a failure after shrinking`() throws {
    let violation: RuleViolation = Self.other.violation("It failed.", expected: "1", actual: "2")
    let check = Check(Self.declared, call: "read()") {
      throw ShrinkableViolation(violation: violation) { violation }
    }
    let thrown: ShrinkableViolation = try #require(throws: ShrinkableViolation.self) {
      try check.quoting(rules).run()
    }
    #expect(thrown.violation.rule.statement == Self.declared.statement)
    #expect(try thrown.shrink()?.rule == thrown.violation.rule)
  }

  @Test func `a short screen keeps the detail instead of the statement`() {
    let violation: RuleViolation = rules.declaration(of: Self.other)
      .violation("It failed.", expected: "1", actual: "2")
    let result = StepResult(
      step: Step("1.1", "Reading", ["read"]), status: .failed, violation: violation)
    func text(rows: Int) -> String {
      ResultFormatter.lines(for: result, style: .plain, pointer: nil) { $0.count <= rows }.joined()
    }
    #expect(text(rows: 24).contains(/in order\. \(§1\) +So are empty files/))
    #expect(text(rows: 6).contains("So are empty files") && !text(rows: 6).contains("in order"))
  }
}
