import Grading
import SwiftSource
import Synchronization
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// `reset --catch-up`, on a learner who has written steps 3.1 and 3.2 in their own way.
@Suite(.concurrent) struct CatchUpTests {
  private let path: String = CarryFixture.elections.statePath
  private let mine: String = "votedFor = .none"

  private func makeWorkbook(voting condition: String) throws -> TestWorkbook {
    let workbook: TestWorkbook = try TestWorkbook()
    let text: String = try TestWorkbook.reference(for: CarryFixture.elections)
      .replacingBodies { $0.lines(asOf: "3.2") }
    try workbook.write(
      text.replacing("votedFor = nil", with: mine).replacing("&& canVote", with: condition),
      to: path)
    return workbook
  }

  @Test(
    arguments: [
      ("&& (canVote)", "3.3 and 3.4"), ("&& (canVote || true)", "3.2, 3.3 and 3.4"),
      ("and canVote", "3.2, 3.3 and 3.4"),
    ])
  func `unfinished steps are solved, and passing ones are kept`(
    _ condition: String, _ solved: String
  ) async throws {
    let workbook: TestWorkbook = try makeWorkbook(voting: condition)
    defer { workbook.remove() }
    let before: String = try workbook.read(path)
    #expect(await workbook.run("reset 3.4 --catch-up", in: try workbook.withProducts()) == 0)
    #expect(workbook.output.text.hasPrefix("Wrote the solution for \(solved). The code for every"))
    let reason: String =
      condition.hasPrefix("and")
      ? "3.2: Your `receive(_:)` didn't compile (" : "3.2: With your version, step 3.2 failed. "
    #expect(workbook.output.text.contains(reason) == solved.contains("3.2"))
    let after: String = try workbook.read(path)
    #expect(after.contains(mine) && after.contains("todo(\"3.5") && !after.contains("todo(\"3.4"))
    #expect(after.contains(condition) == !solved.contains("3.2"))
    #expect(
      try workbook.read(".workbook/backups/03-Elections/State.2026-11-20T21-15-07.swift") == before)
  }

  /// The real compiler, with a grader that passes every step and records what it's asked for.
  private final class RecordingEvaluator: SubmissionEvaluator {
    let gradedSteps: Mutex<[Step]> = Mutex([])

    func compileErrors(in code: Submission, context: CommandContext) async throws
      -> [SubmissionError]
    {
      try await ToolchainEvaluator().compileErrors(in: code, context: context)
    }

    func results(of steps: [Step], in code: Submission, context: CommandContext) -> [StepResult] {
      gradedSteps.withLock { $0 += steps }
      return steps.map { StepResult(step: $0, status: .passed) }
    }
  }

  @Test func `compile errors cost only their functions, and one grading`() async throws {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    // The syntax error hides the misspelled name.
    let errors: [String: String] = ["3.2": "    _ = nonsense", "3.7": "    let = 1"]
    let solution: ReferenceSolution = try TestWorkbook.reference(for: CarryFixture.elections)
    try workbook.write(
      solution.replacingBodies { region in
        ["    // Mine", errors[region.step, default: ""]] + region.lines(asOf: "3.7")
      }, to: path)
    var context: CommandContext = try workbook.withProducts()
    let evaluator = RecordingEvaluator()
    context.evaluator = evaluator
    #expect(await workbook.run("reset 3.8 --catch-up", in: context) == 0)
    #expect(workbook.output.text.hasPrefix("Wrote the solution for 3.2 and 3.7."))
    #expect(evaluator.gradedSteps.withLock { $0 } == CarryFixture.elections.steps)
    let keptCount: Int = solution.regions.count { errors[$0.step] == nil }
    #expect(try workbook.read(path).ranges(of: "// Mine").count == keptCount)
  }

  @Test func `the advice for an error in a helper starts with that error`() async throws {
    let workbook: TestWorkbook = try makeWorkbook(voting: "&& canVote")
    defer { workbook.remove() }
    try workbook.write(workbook.read(path) + "func helper() { nonsense() }\n", to: path)
    let context: CommandContext = try workbook.withProducts()
    #expect(await workbook.run("reset 3.4 --catch-up", in: context) == 1)
    let commands: [String] = workbook.errors.text.matches(of: /swift run workbook (.*)/).map {
      String($0.1)
    }
    try #require(commands == ["reset 3.4 --catch-up", "reset 3", "reset 3.4 --catch-up"])
    #expect(workbook.errors.text.contains("func helper() { nonsense() }"))
    try workbook.write(workbook.read(path).replacing("nonsense()", with: ""), to: path)
    #expect(await workbook.run(commands[0]) == 0)
  }

  @Test func `an error outside the steps changes nothing`() async throws {
    let workbook: TestWorkbook = try makeWorkbook(voting: "&& canVote")
    defer { workbook.remove() }
    let before: String = try workbook.read(path)
    let evaluator: FakeEvaluator = FakeEvaluator(errors: { _ in ["broken"] })
    #expect(await workbook.run("reset 3.4 --catch-up", with: evaluator) == 1)
    #expect(try workbook.read(path) == before)
    #expect(await workbook.run("reset 3 --catch-up") == 2)
  }

  @Test func `a revisited function is named, and keeps the TODOs of later steps`() async throws {
    let workbook: TestWorkbook = try TestWorkbook(solutions: .current)
    defer { workbook.remove() }
    let state: String = try workbook.chapter(4).statePath
    let count: Int = try workbook.read(state).ranges(of: "TODO: 4.7 ").count
    let evaluator: FakeEvaluator = FakeEvaluator(passes: {
      !$0.isOptional && !$1.contains("todo(\"\($0.number) ")
    })
    for step in ["4.2", "4.6"] {
      #expect(await workbook.run("reset \(step) --catch-up", with: evaluator) == 0)
    }
    #expect(try workbook.read(state).ranges(of: "TODO: 4.7 ").count == count)
    #expect(try !workbook.read(state).contains(/TODO: 4\.6 |defer/))
    #expect(
      summary(in: workbook).contains(
        "4.2: Kept your `propose(_:)`, and added a call to `advanceCommitIndex()` for 4.6."))
    #expect(!workbook.output.text.contains("Replaced"))
  }

  private func summary(in workbook: TestWorkbook) -> String {
    workbook.output.text.collapsingWhitespace
  }

  /// Returns a workbook with chapter 4's solution as of a step, except for some bodies.
  private func makeReplicationWorkbook(through step: String, bodies: [String: String]) throws
    -> TestWorkbook
  {
    let workbook = try TestWorkbook(solutions: .current)
    let chapter: Chapter = try workbook.chapter(4)
    let text: String = try SolutionSet.current.reference(for: chapter).replacingBodies { region in
      bodies[region.declaration.name].map { [region.indent + $0] } ?? region.lines(asOf: step)
    }
    try workbook.write(text, to: chapter.statePath)
    return workbook
  }

  /// Fails the optional steps, the unwritten ones, and one more if its code has a bug.
  private func evaluator(failing number: String, if hasBug: @escaping @Sendable (String) -> Bool)
    -> FakeEvaluator
  {
    FakeEvaluator(passes: { step, code in
      if step.number == number { return !hasBug(code) }
      return !step.isOptional && !code.contains("todo(\"\(step.number) ")
    })
  }

  @Test(arguments: [#"todo("4.3 Sending entries")"#, "bug()"])
  func `a step's working function outlives its other one`(_ other: String) async throws {
    let workbook: TestWorkbook = try makeReplicationWorkbook(
      through: "4.3", bodies: ["didBecomeLeader": "mine()", "makeAppendEntries": other])
    defer { workbook.remove() }
    let grader: FakeEvaluator = evaluator(failing: "4.3") { $0.contains(other) }
    #expect(await workbook.run("reset 4.3 --catch-up", with: grader) == 0)
    #expect(try workbook.read(workbook.chapter(4).statePath).contains("mine()"))
    #expect(summary(in: workbook).contains("4.3: Kept your `didBecomeLeader()`."))
    #expect(
      summary(in: workbook).contains("With your `makeAppendEntries(for:)`") == (other == "bug()"))
  }

  @Test(arguments: ["mine()", "advanceCommitIndex(); return mine()"])
  func `a step that fails for want of a call gets only that call`(_ body: String) async throws {
    let workbook: TestWorkbook = try makeReplicationWorkbook(
      through: "4.6", bodies: ["propose": body, "advanceCommitIndex": "commit()"])
    defer { workbook.remove() }
    let grader: FakeEvaluator = evaluator(failing: "4.6") { code in
      code.contains("mine()") && !code.contains("defer { advanceCommitIndex() }")
    }
    #expect(await workbook.run("reset 4.6 --catch-up", with: grader) == 0)
    #expect(
      summary(in: workbook).hasPrefix(
        "The code for every step through 4.6 passes. 4.2: Kept your `propose(_:)`, and added a "
          + "call to `advanceCommitIndex()` for 4.6. Your "))
  }

  @Test func `a function that fails even with the call is replaced`() async throws {
    let workbook: TestWorkbook = try makeReplicationWorkbook(
      through: "4.5", bodies: ["propose": "bug()", "receive": "mine()"])
    defer { workbook.remove() }
    let grader: FakeEvaluator = evaluator(failing: "4.6") { $0.contains(/bug\(\)|todo\("4\.6/) }
    #expect(await workbook.run("reset 4.6 --catch-up", with: grader) == 0)
    #expect(
      summary(in: workbook).contains(
        "4.2: With your version, step 4.6 was unfinished. 4.5: Kept your `receive(_:from:to:)`, "
          + "and added a call to `advanceCommitIndex()` for 4.6. Replaced `propose(_:)` (4.2). "))
  }

  @Test func `an optional step replaces only the functions that it can't do without`() async throws
  {
    let workbook: TestWorkbook = try makeReplicationWorkbook(
      through: "4.10", bodies: ["propose": "slow()", "receive": "mine(); advanceCommitIndex()"])
    defer { workbook.remove() }
    let grader: FakeEvaluator = evaluator(failing: "4.11") { $0.contains("slow()") }
    #expect(await workbook.run("reset 4.11 --catch-up", with: grader) == 0)
    #expect(
      summary(in: workbook).contains(
        "4.2: The solution for 4.11 extends `propose(_:)`. Replaced `propose(_:)` (4.2). "))
  }

  @Test func `a function keeps the work of the later steps that are written`() async throws {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    let chapter: Chapter = try workbook.chapter(4)
    let solution: String = try TestWorkbook.solution(of: chapter)
    let bug: String = "min(request.leaderCommit, log.lastIndex)"
    try workbook.write(
      solution.replacing("min(request.leaderCommit, lastNewIndex)", with: bug),
      to: chapter.statePath)
    let evaluator: FakeEvaluator = FakeEvaluator(passes: { $0.number != "4.4" || !$1.contains(bug) }
    )
    #expect(await workbook.run("reset 4.4 --catch-up", with: evaluator) == 0)
    #expect(try workbook.read(chapter.statePath) == solution)
  }

  @Test(arguments: [
    ("Elections.swift", "let mine = 0", "carry 4 --undo"), ("State.swift", "", "reset 4.8"),
    ("State.swift", "let mine = 0", "reset 4"),
  ])
  func `the advice keeps as much of the learner's work as it can`(
    _ file: String, _ addition: String, _ command: String
  ) async throws {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    let path: String = "Chapters/04-Replication/\(file)"
    let text: String = try workbook.read(path)
    try workbook.write(
      addition.isEmpty ? text.replacing(/todo\("4\.8 .*/, with: "let mine = 0") : text + addition,
      to: path)
    let evaluator: FakeEvaluator = FakeEvaluator(passes: { !$1.contains("let mine") })
    let catchUp: String = "reset 4.6 --catch-up"
    #expect(await workbook.run(catchUp, with: evaluator) == 1)
    #expect(
      workbook.errors.text.hasSuffix(
        ":\n  \(WorkbookCommand(command).line(using: .swiftRun))\n  \(WorkbookCommand(catchUp).line(using: .swiftRun))\n"
      ))
    for line in [command, catchUp] { #expect(await workbook.run(line, with: evaluator) == 0) }
  }
}
