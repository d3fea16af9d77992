import Curriculum
import Grading
import Testing

@testable import MutationTesting

@Suite(.concurrent) struct GeneratedOutcomeTests {
  private let tasks = Curriculum.chapters[0]

  private func grade(_ statuses: [StepResult.Status]) -> Certifier.Grade {
    .results(zip(tasks.steps, statuses).map { StepResult(step: $0, status: $1) })
  }

  @Test func `any step kills, and what is listed as right may not be killed`() {
    let (first, second) = (tasks.steps[0], tasks.steps[1])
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

  @Test func `the table counts each step's outcomes`() throws {
    let mutants = try GeneratedMutant.all(of: tasks, solution: TestWorkbook.solution(of: tasks))
    let own = mutants.filter { $0.step.number == "1.5" }
    let outcomes: [GeneratedOutcome] = [
      .killed(tasks.steps[4]), .killed(tasks.steps[3]), .stillborn, .equivalent("why"), .survived,
    ]
    let table = GeneratedOutcome.table(
      of: Array(zip(own, outcomes).map { (mutant: $0, outcome: $1) }), in: [tasks],
      style: .plain)
    #expect(
      table == [
        "  step    made  killed  by another step  stillborn  equivalent  unexplained",
        "  1.5        5       2                1          1           1            1",
        "  all        5       2                1          1           1            1",
      ])
  }

  @Test func `a survivor is shown with its change and what to do about it`() throws {
    let mutants = try GeneratedMutant.all(of: tasks, solution: TestWorkbook.solution(of: tasks))
    let mutant = try #require(mutants.first { $0.id == "1.6-boolean-f832" })
    let complaint = try #require(GeneratedOutcome.survived.problem)
    #expect(
      mutant.lines(complaint, style: .plain) == [
        "Solutions/01-Tasks/State.swift:97: 1.6-boolean-f832 survived: no check refuses it. Add one, or say",
        "  in Tests/Mutants/equivalent.md why it is right.",
        "    - guard fulfilled == nil else { return false }",
        "    + guard fulfilled == nil else { return true }",
      ])
    #expect(
      GeneratedOutcome.notEquivalent(tasks.steps[2]).problem
        == "is listed as right, and step 1.3 refused it: take it out of "
        + "Tests/Mutants/equivalent.md.")
    #expect(GeneratedOutcome.killed(tasks.steps[2]).problem == nil)
  }

  @Test func `the list shows every mutant and grades none`() async throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    try folder.write("# Right\n\n- `1.6-boolean-f832`: Because.\n", to: EquivalentMutants.path)
    #expect(await folder.run("certify 1 --generate --list --only 1.6-boolean-f832") == 0)
    #expect(
      folder.output.text == """
        Solutions/01-Tasks/State.swift:97: 1.6-boolean-f832 is right: Because.
            - guard fulfilled == nil else { return false }
            + guard fulfilled == nil else { return true }
        1 mutant

        """)
    #expect(!folder.exists(".build"))
  }
}
