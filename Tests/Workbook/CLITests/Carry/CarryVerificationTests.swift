import Foundation
import Grading
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// What `carry` verifies and reports, and how a copy is found to be out of date.
@Suite(.concurrent) struct CarryVerificationTests {
  private let path: String = CarryFixture.path
  /// Edits to steps 3.1, 3.4 and 3.5.
  private let edits: [(String, String)] = [
    ("votedFor = nil\n", "votedFor = .none\n"), ("votes = [id]", "votes = [self.id]"),
    ("votes.insert(peer)", "votes.formUnion([peer])"),
  ]

  @Test(arguments: [true, false])
  func `only the step that would break the chapter is held back`(_ compiles: Bool) async throws {
    let workbook = try CarryFixture.makeWorkbook(edits)
    defer { workbook.remove() }
    @Sendable func isBroken(_ code: String) -> Bool {
      code.contains("[self.id]") && code.contains(": ReplicationContract")
    }
    // Nothing passes in the untouched chapter 4, so only its solution can reveal the problem.
    let evaluator = FakeEvaluator(
      errors: { !compiles && isBroken($0) ? ["no id"] : [] },
      passes: { !$1.contains("todo(") && ($0.number != "4.3" || !isBroken($1)) })
    #expect(await workbook.run("carry 4", with: evaluator) == 0)
    let carried = try workbook.read(path)
    #expect(edits.map { carried.contains($0.1) } == [true, false, true])
    let cause = compiles ? "pass step 4.3" : "compile (no id)"
    #expect(workbook.output.text.contains("3.4: with your version, chapter 4 wouldn't \(cause)."))
  }

  @Test func `a step that only moves another step's error is carried`() async throws {
    let workbook = try CarryFixture.makeWorkbook([
      ("votes = [id]", "votes = [missing]"),
      ("votes.insert(peer)", "let voter = peer\n    votes.insert(voter)"),
      ("votedFor = nil\n", "let nobody: ServerID? = nil\n    votedFor = nobody\n"),
    ])
    defer { workbook.remove() }
    #expect(await workbook.run("carry 4", with: MovingErrorEvaluator()) == 0)
    let carried: String = try workbook.read(path)
    #expect(
      ["= nobody", "[missing]", "(voter)"].map { carried.contains($0) } == [true, false, true])
  }

  @Test func `a failing step is reported, and its copy is out of date once it's fixed`()
    async throws
  {
    let workbook = try CarryFixture.makeWorkbook(edits)
    defer { workbook.remove() }
    #expect(
      await workbook.run(
        "carry 4", with: FakeEvaluator(passes: { step, _ in step.number != "3.5" })) == 0)
    #expect(workbook.output.text.contains("Your chapter 3 fails 3.5."))
    let chapter = try workbook.chapter(4)
    func advice(after results: [StepResult] = []) -> String {
      ChapterScoreboard(
        chapter: chapter, result: .graded(results), style: .plain,
        carriedFiles: workbook.context.carriedFiles(of: chapter, skipsUntouched: true)
      ).nextSteps.joined(separator: " ")
    }
    #expect(!advice().contains("out of date"))
    try workbook.write(
      CarryFixture.learnerSource(edits.dropLast()), to: CarryFixture.elections.statePath)
    #expect(advice().hasPrefix("Chapter 3 has changed since you carried it"))
    var failure = StepResult(
      step: chapter.steps[0], status: .failed, position: SourcePosition(file: path, line: 1))
    #expect(advice(after: [failure]).contains("Next: fix 4.1"))
    failure.diagnosis = .bugInStep(CarryFixture.elections.steps[4])
    #expect(advice(after: [failure]).contains("Next: carry your changes"))
    #expect(await workbook.run("diff 4") == 0)
    #expect(workbook.output.text.contains("Elections.swift: carried 3.1, 3.4, 3.5; out of date\n"))
    #expect(await workbook.run("carry 4") == 0)
    #expect(!advice().contains("out of date"))
    #expect(!workbook.output.text.contains("Removed"))
  }

  @Test(arguments: [
    ("var currentTerm: Term", " { didSet { votedFor = nil } }", "currentTerm"),
    ("var votedFor: ServerID?", " = 1", "votedFor"), ("id = setup.id", "; votes = [1]", "init(_:)"),
    ("Bool { true", " && true", "isUpToDate(_:)"),
  ])
  func `a change that's left behind is named`(_ code: String, _ addition: String, _ name: String)
    async throws
  {
    let workbook = try CarryFixture.makeWorkbook([(code, code + addition)])
    defer { workbook.remove() }
    // The carried code is the same as the solution's, so there's nothing to grade.
    let evaluator = FakeEvaluator(passes: { step, _ in
      Issue.record("Step \(step.number) was graded.")
      return true
    })
    #expect(await workbook.run("carry 4", with: evaluator) == 0)
    #expect(workbook.output.text.contains("Your version of `\(name)`"))
  }

  @Test func `a helper conflicts with one that differs only in a string`() async throws {
    let workbook = try CarryFixture.makeWorkbook([("votes = [id]", "votes = [id]; _ = label")])
    defer { workbook.remove() }
    for folder in ["03-Elections", "04-Replication"] {
      try workbook.write(
        "extension State {\n  var label: String { \"\(folder)\" }\n}",
        to: "Chapters/\(folder)/Mine.swift")
    }
    #expect(await workbook.run("carry 4") == 0)
    #expect(workbook.output.text.contains("it needs your `label`"))
  }

  @Test func `edits to an inherited file are kept if needed, and otherwise reported`() async throws
  {
    let workbook = try CarryFixture.makeWorkbook(edits)
    defer { workbook.remove() }
    let edited = try workbook.read(path) + "func mine() {}\n"
    try workbook.write(edited, to: path)
    let evaluator = FakeEvaluator(errors: { $0.contains("func mine") ? [] : ["no mine"] })
    #expect(await workbook.run("carry 4", with: evaluator) == 1)
    #expect(try workbook.read(path) == edited)
    #expect(await workbook.run("carry 4") == 0)
    #expect(workbook.output.text.contains("Removed `mine()`."))
  }

  @Test func `a file that's saved during verification isn't overwritten`() async throws {
    let workbook = try CarryFixture.makeWorkbook(edits)
    defer { workbook.remove() }
    let evaluator = FakeEvaluator(passes: { _, _ in
      #expect(throws: Never.self) { try workbook.write("// Newer work", to: path) }
      return true
    })
    #expect(await workbook.run("carry 4", with: evaluator) == 1)
    #expect(try workbook.read(path) == "// Newer work")
  }

  @Test func `an edit in Changed.swift isn't mistaken for a carried step`() async throws {
    let workbook = try CarryFixture.makeWorkbook()
    defer { workbook.remove() }
    let changed = "Chapters/10-Membership/Changed.swift"
    try workbook.write(
      workbook.read(changed).replacing("role ==", with: "self.role =="), to: changed)
    #expect(await workbook.run("carry 10") == 0)
    #expect(workbook.output.text.contains("existing code for 3.5"))
  }
}

/// Reports an error in chapter 4's `[missing]`, on a line that depends on every carried step.
private struct MovingErrorEvaluator: SubmissionEvaluator {
  func compileErrors(in submission: Submission, context: CommandContext) -> [SubmissionError] {
    let text: String = submission.sources.values.joined()
    guard submission.chapter.number == 4, text.contains("[missing]") else { return [] }
    let line: Int = text.count { $0 == "\n" }
    let log = BuildLog(
      lines: ["Chapters/Moved.swift:\(line):1: error: no name"], root: context.root)
    return log.errors.map { SubmissionError($0, in: [:]) }
  }

  func results(of steps: [Step], in submission: Submission, context: CommandContext) -> [StepResult]
  {
    steps.map { StepResult(step: $0, status: .passed) }
  }
}
