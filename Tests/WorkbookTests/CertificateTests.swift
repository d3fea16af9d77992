import Curriculum
import Grading
import Testing

@testable import MutationTesting

@Suite(.concurrent) struct CertificateTests {
  private let tasks = Curriculum.chapters[0]

  private func mutant(_ name: String, breaks ruleID: String?) -> Mutant {
    Mutant(
      name: name, position: SourcePosition(file: "M.md", line: 7), step: tasks.steps[1],
      kind: ruleID.map { .mutant(rule: $0) } ?? .variant)
  }

  /// Returns a grade in which each step fails its rule in `rules`. A nil rule means a pass.
  private func grade(
    _ rules: [String?], expected: String = "1", actual: String = "2"
  ) -> Certifier.Grade {
    let results = zip(tasks.steps, rules).map { step, rule in
      let violation = rule.map {
        RuleViolation(
          Rule($0, "The rule.", section: "§1"), "It failed.", expected: expected, actual: actual)
      }
      return StepResult(step: step, status: rule == nil ? .passed : .failed, violation: violation)
    }
    return .results(results)
  }

  @Test func `only the expected step and rule kill a mutant`() {
    func status(_ ruleID: String?, _ rules: [String?]) -> Certificate.Status {
      Certificate(of: mutant("m", breaks: ruleID), graded: grade(rules)).status
    }
    #expect(status("1.2.a", [nil, "1.2.a"]) == .killed)
    #expect(status("1.2.a", [nil, nil]) == .survived)
    #expect(status("1.2.a", [nil, "1.2.b"]) == .misattributed(step: "1.2", rule: "1.2.b"))
    #expect(status("1.2.a", ["1.1.a", "1.2.a"]) == .misattributed(step: "1.1", rule: "1.1.a"))
    #expect(status(nil, [nil, nil, nil]) == .accepted)
    #expect(
      status(nil, [nil, nil, "1.3.a"])
        == .rejected(step: "1.3", rule: "1.3.a", message: "It failed."))
    let optionalStep = Curriculum.chapters[3].steps[10]
    let skipped = StepResult(
      step: optionalStep, status: .todo, unimplementedStep: optionalStep.heading)
    #expect(
      Certificate(of: mutant("m", breaks: nil), graded: .results([skipped])).status == .accepted)
  }

  @Test(arguments: [
    ("1", "2", nil), ("", "2", "has an empty expected value."),
    ("1", " ", "has an empty actual value."), ("1", "1", "shows '1' as both expected and actual."),
  ])
  func `a failure must show different expected and actual values`(
    _ expected: String, _ actual: String, _ flaw: String?
  ) {
    let result = Certificate(
      of: mutant("m", breaks: "1.2.a"),
      graded: grade([nil, "1.2.a"], expected: expected, actual: actual))
    #expect(result.problem == flaw.map { "was killed, but the message for 1.2.a \($0)" })
    #expect([result].summary.contains("1 had an unclear failure message") == (flaw != nil))
  }

  @Test(arguments: [(StepResult.Status.failed, false), (.crashed, true), (.timeout, true)])
  func `only a crash or a timeout may omit the expected and actual values`(
    _ status: StepResult.Status, _ isOK: Bool
  ) {
    let result = StepResult(step: tasks.steps[1], status: status)
    let mutantResult = Certificate(
      of: mutant("m", breaks: status.rawValue), graded: .results([result]))
    #expect(mutantResult.status == .killed)
    #expect(mutantResult.isSuccess == isOK)
  }

  @Test func `the matrix shows each mutant's steps, followed by the problems`() {
    let results = [
      Certificate(of: mutant("killed", breaks: "1.2.a"), graded: grade([nil, "1.2.a"])),
      Certificate(of: mutant("survivor", breaks: "1.2.a"), graded: grade([nil, nil])),
      Certificate(
        of: mutant("typo", breaks: "1.2.a"), graded: .doesNotCompile("cannot find 'x' in scope")),
      Certificate(
        of: mutant("correct", breaks: nil), graded: grade(Array(repeating: nil, count: 10))),
    ]
    #expect(
      results.matrix(of: tasks, style: .plain) == [
        "01 Tasks",
        "  mutants   1.1  1.2  1.3  1.4  1.5  1.6  1.7  1.8  1.9  1.10",
        "  killed      ✓    ✗    ·    ·    ·    ·    ·    ·    ·     ·",
        "  survivor    ✓    ✓    ·    ·    ·    ·    ·    ·    ·     ·",
        "  typo        ·    ·    ·    ·    ·    ·    ·    ·    ·     ·",
        "",
        "  variants  1.1  1.2  1.3  1.4  1.5  1.6  1.7  1.8  1.9  1.10",
        "  correct     ✓    ✓    ✓    ✓    ✓    ✓    ✓    ✓    ✓     ✓",
        "",
        "  M.md:7: survivor survived: no check detected that it breaks 1.2.a.",
        "  M.md:7: typo doesn't compile: cannot find 'x' in scope",
      ])
    #expect(
      results.summary
        == "1 of 3 mutants killed by the expected rule, 1 of 1 variants accepted; 1 survived; "
        + "1 didn't compile.")
    let narrow = results.matrix(of: tasks, style: TextStyle(width: 60, usesColor: false))
    #expect(narrow[3...4] == ["  killed", "    ✓    ✗    ·    ·    ·    ·    ·    ·    ·     ·"])
  }
}
