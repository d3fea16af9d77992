import Curriculum
import Grading
import Testing

@testable import CommandSupport
@testable import MutationTesting

@Suite(.concurrent) struct GeneratedOutcomeTests {
  private let tasksChapter = Curriculum.chapters[0]

  private func grade(_ statuses: [StepResult.Status]) -> Certifier.Grade {
    let violation = RuleViolation(
      Rule("1.1.a", "The rule.", section: "§1"), "It failed.", expected: "1", actual: "2")
    return .results(
      zip(tasksChapter.steps, statuses).map { step, status in
        StepResult(step: step, status: status, violation: status == .failed ? violation : nil)
      })
  }

  @Test func `any step can kill a mutant, but an equivalent mutant must survive`() {
    let (first, second) = (tasksChapter.steps[0], tasksChapter.steps[1])
    #expect(GeneratedOutcome(grade([.failed]), reason: nil) == .killed(first))
    #expect(GeneratedOutcome(grade([.passed, .timeout]), reason: nil) == .killed(second))
    #expect(GeneratedOutcome(grade([.passed, .passed]), reason: nil) == .survived)
    #expect(GeneratedOutcome(grade([.passed]), reason: "why") == .equivalent("why"))
    #expect(GeneratedOutcome(grade([.crashed]), reason: "why") == .notEquivalent(first))
    #expect(GeneratedOutcome(.doesNotCompile("x"), reason: nil) == .stillborn)
    #expect(GeneratedOutcome.survived.isSuccess == false)
    #expect(GeneratedOutcome.notEquivalent(first).isSuccess == false)
    #expect(GeneratedOutcome.equivalent("why").isSuccess)
  }

  @Test func `a failure is flagged if it lacks expected and actual values`() {
    let failure = StepResult(step: tasksChapter.steps[0], status: .failed)
    #expect(
      GeneratedOutcome(.results([failure]), reason: nil).problem
        == "was killed, but the message for 1.1 has no expected and actual values.")
  }

  @Test func `the table counts each step's outcomes`() throws {
    let mutants = try GeneratedMutant.all(
      for: tasksChapter, solution: TestWorkbook.reference(for: tasksChapter))
    let stepMutants = mutants.filter { $0.step.number == "1.5" }
    let outcomes: [GeneratedOutcome] = [
      .killed(tasksChapter.steps[4]), .killed(tasksChapter.steps[3]), .stillborn,
      .equivalent("why"), .survived,
    ]
    let table = GeneratedOutcome.table(
      results: Array(zip(stepMutants, outcomes).map { (mutant: $0, outcome: $1) }),
      chapters: [tasksChapter],
      style: .plain)
    #expect(
      table == [
        "  step    total  killed  by another step  stillborn  explained  unexplained",
        "  1.5         5       2                1          1          1            1",
        "  all         5       2                1          1          1            1",
      ])
  }

  @Test func `a survivor is shown with its diff and a suggested fix`() throws {
    let mutants = try GeneratedMutant.all(
      for: tasksChapter, solution: TestWorkbook.reference(for: tasksChapter))
    let mutant = try #require(mutants.first { $0.id == "1.6-boolean-89d1" })
    let problem = try #require(GeneratedOutcome.survived.problem)
    #expect(
      mutant.lines(problem, style: .plain) == [
        "Solutions/01-Tasks/State.swift:100: 1.6-boolean-89d1 survived. Add a check, or explain in",
        "  Tests/Mutants/equivalent.md why it's equivalent.",
        "    - guard fulfilledValue == nil else { return false }",
        "    + guard fulfilledValue == nil else { return true }",
      ])
    #expect(
      GeneratedOutcome.notEquivalent(tasksChapter.steps[2]).problem
        == "is listed as equivalent, but step 1.3 rejected it. Remove it from "
        + "Tests/Mutants/equivalent.md.")
    #expect(GeneratedOutcome.killed(tasksChapter.steps[2]).problem == nil)
  }

  @Test func `the --list option shows mutants without grading them`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.write(
      "# Equivalent\n\n- `1.6-boolean-89d1`: Because.\n", to: EquivalentMutants.path)
    #expect(await workbook.run("certify 1 --generate --list --only 1.6-boolean-89d1") == 0)
    #expect(
      workbook.output.text == """
        Solutions/01-Tasks/State.swift:100: 1.6-boolean-89d1 is explained: Because.
            - guard fulfilledValue == nil else { return false }
            + guard fulfilledValue == nil else { return true }
        1 mutant

        """)
    #expect(!workbook.exists(".build"))
  }
}
