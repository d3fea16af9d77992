import Curriculum
import Grading
import Testing

@testable import MutationTesting

@Suite(.concurrent) struct MutationResultTests {
  private let tasksChapter = Curriculum.chapters[0]

  private func mutant(_ name: String, brokenRule ruleID: String?) -> Mutant {
    Mutant(
      name: name, position: SourcePosition(file: "M.md", line: 7), step: tasksChapter.steps[1],
      kind: ruleID.map { .mutant(rule: $0) } ?? .variant)
  }

  /// Returns a grade with one result per element of `rules`: the violated rule, or nil for a pass.
  private func grade(
    _ rules: [String?], expected: String = "1", actual: String = "2"
  ) -> Certifier.Grade {
    let results = zip(tasksChapter.steps, rules).map { step, rule in
      let violation = rule.map {
        RuleViolation(
          Rule($0, "The rule.", section: "§1"), "It failed.", expected: expected, actual: actual)
      }
      return StepResult(step: step, status: rule == nil ? .passed : .failed, violation: violation)
    }
    return .results(results)
  }

  @Test func `a mutant counts as killed only if the expected step and rule catch it`() {
    func status(_ ruleID: String?, _ rules: [String?]) -> MutationResult.Status {
      MutationResult(mutant: mutant("m", brokenRule: ruleID), grade: grade(rules)).status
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
      step: optionalStep, status: .todo, diagnosis: .unfinished(UnfinishedStep(optionalStep)))
    #expect(
      MutationResult(mutant: mutant("m", brokenRule: nil), grade: .results([skipped])).status
        == .accepted)
  }

  @Test(arguments: [
    ("1", "2", nil), ("", "2", "has an empty expected value."),
    ("1", " ", "has an empty actual value."), ("1", "1", "shows '1' as both expected and actual."),
  ])
  func `a failure must show different expected and actual values`(
    _ expected: String, _ actual: String, _ flaw: String?
  ) {
    let result = MutationResult(
      mutant: mutant("m", brokenRule: "1.2.a"),
      grade: grade([nil, "1.2.a"], expected: expected, actual: actual))
    #expect(result.problem == flaw.map { "was killed, but the message for 1.2.a \($0)" })
    #expect([result].summary.contains("1 had an unclear failure message") == (flaw != nil))
  }

  @Test(arguments: [(StepResult.Status.failed, false), (.crashed, true), (.timeout, true)])
  func `only a crash or a timeout may omit the expected and actual values`(
    _ status: StepResult.Status, _ isOK: Bool
  ) {
    let result = StepResult(step: tasksChapter.steps[1], status: status)
    let mutantResult = MutationResult(
      mutant: mutant("m", brokenRule: status.rawValue), grade: .results([result]))
    #expect(mutantResult.status == .killed)
    #expect(mutantResult.isSuccess == isOK)
  }

  @Test func `the matrix shows each mutant's steps, followed by the problems`() {
    let results = [
      MutationResult(mutant: mutant("killed", brokenRule: "1.2.a"), grade: grade([nil, "1.2.a"])),
      MutationResult(mutant: mutant("survivor", brokenRule: "1.2.a"), grade: grade([nil, nil])),
      MutationResult(
        mutant: mutant("typo", brokenRule: "1.2.a"),
        grade: .doesNotCompile("cannot find 'x' in scope")),
      MutationResult(
        mutant: mutant("correct", brokenRule: nil), grade: grade(Array(repeating: nil, count: 10))),
    ]
    #expect(
      results.killMatrix(for: tasksChapter, style: .plain) == [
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
    let narrow = results.killMatrix(
      for: tasksChapter, style: TextStyle(width: 60, usesColor: false))
    #expect(narrow[3...4] == ["  killed", "    ✓    ✗    ·    ·    ·    ·    ·    ·    ·     ·"])
  }
}
