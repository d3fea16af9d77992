import Curriculum
import Foundation
import Simulator
import Testing

@testable import Feedback
@testable import Grading
@testable import Platform
@testable import SwiftSource

/// Tests how a finished child process is converted into a step's result.
@Suite(.concurrent) struct StepResultTests {
  let step = Step("9.1", "A step", ["first"])
  let source = SourceFile("actor State {\n  func first() async {\n    await x()\n  }\n}")
  let rule = Rule("9.1.rule", "A rule.", section: "§5.2")
  let file = "Chapters/01-Tasks/State.swift"

  func makeResult(
    _ lines: [ReportLine], output: String = "", exitStatus: ProcessExit = .exited(0),
    source: SourceFile? = nil
  ) -> StepResult {
    FinishedProcess(report: lines, output: output, exitStatus: exitStatus)
      .result(for: step, file: file, source: source ?? self.source)
  }

  var checkingLine: ReportLine { .checking(rule, call: "first()") }

  private func makeViolation() -> RuleViolation {
    RuleViolation(rule, "It failed.", expected: "1", actual: "2")
  }

  @Test func `a passing step reports its coverage and its output`() {
    let passed = makeResult([checkingLine, .coverage("with 3 faults"), .passed(peakMemory: 7)])
    #expect(
      passed == StepResult(step: step, status: .passed, coverage: ["with 3 faults"], peakMemory: 7))
    #expect(ResultFormatter.lines(for: passed) == ["  ✓ 9.1  A step, with 3 faults"])
    let resultWithOutput = makeResult([.passed(peakMemory: 7)], output: "hello\n")
    #expect(ResultFormatter.lines(for: resultWithOutput).last == "           hello")
  }

  @Test func `an incomplete optional step says what was measured, without other steps' output`() {
    let result = makeResult(
      [checkingLine, .incomplete(measurement: "It took 50 fsyncs.")], output: "hello\n")
    #expect(result.status == .todo)
    #expect(ResultFormatter.lines(for: result).dropFirst() == ["         It took 50 fsyncs."])
  }

  @Test func `an untouched step doesn't show other steps' output`() {
    let untouched = SourceFile("actor State {\n  func first() {\n    todo(\"9.1 A step\")\n  }\n}")
    let reached = ReportLine.unimplemented(heading: "9.1 A step", path: file, line: 3)
    for last in [reached, .failed(makeViolation())] {
      let result = makeResult([checkingLine, last], output: "hello\n", source: untouched)
      #expect(result.status == .todo && result.printedLines.isEmpty)
    }
  }

  @Test func `a timeline ends at the violation`() {
    let context = CheckContext(rule: rule, call: "first()")
    let violation = #expect(throws: RuleViolation.self) {
      try context.runOnce { simulation in
        for second in 1...5 {
          try await simulation.clock.sleep(for: .seconds(1))
          simulation.record("you", "tick \(second)")
        }
        throw context.violation("It failed.", expected: "1", actual: "2", at: .seconds(2))
      }
    }
    #expect(violation?.trace.map(\.text) == ["tick 1", "tick 2"])
  }

  @Test func `a missing later step doesn't fail the current step, but a crash in it does`() {
    let laterStep = ReportLine.unimplemented(
      heading: "9.4 Later", path: "/anywhere/Chapters/01-Tasks/State.swift", line: 7)
    let partialResult = makeResult([.needs(step: "9.4"), checkingLine, laterStep])
    #expect(partialResult.status == .passed)
    #expect(
      ResultFormatter.lines(for: partialResult) == [
        "  ✓ 9.1  A step, passing so far (the remaining checks need step 9.4)"
      ]
    )
    for (last, steps) in [("9.5", "9.4 and 9.5"), ("9.6", "9.4 to 9.6")] {
      let note: String? = makeResult([.needs(step: last), laterStep]).remainingChecksNote(
        style: .plain)
      #expect(note == "the remaining checks need steps \(steps)")
    }
    let crash = makeResult([.needs(step: "9.4"), checkingLine], exitStatus: .signaled(4))
    #expect(crash.status == .crashed)
  }

  @Test func `an unimplemented step points to its todo`() {
    let unimplemented = ReportLine.unimplemented(
      heading: "9.1 A step", path: "/anywhere/Chapters/01-Tasks/State.swift", line: 7)
    let result = makeResult([checkingLine, unimplemented])
    #expect(result.status == .todo && !result.isBlockedByAnotherStep)
    #expect(result.position == SourcePosition(file: file, line: 7))
  }

  @Test func `an unimplemented step without a line number points to its function`() {
    let unimplemented = ReportLine.unimplemented(heading: "9.1 A step", path: file, line: 0)
    #expect(
      makeResult([checkingLine, unimplemented]).position == SourcePosition(file: file, line: 2))
  }

  @Test func `a violation points to the step's function`() {
    let violation = makeViolation()
    let result = makeResult([checkingLine, .failed(violation)], output: "hello\n")
    #expect(result.status == .failed)
    #expect(result.violation == violation)
    #expect(result.position == SourcePosition(file: file, line: 2))
    #expect(result.printedLines == ["hello"])
  }

  @Test func `a deadlock points to the function's only suspension point`() {
    let result = makeResult([checkingLine, .deadlocked(makeViolation())])
    #expect(result.status == .timeout)
    #expect(result.position == SourcePosition(file: file, line: 3))
  }

  @Test func `a violation points to the function the grader blames, or else the one it called`() {
    let source = SourceFile(
      """
      actor State {
        func acquire() {}
        func receive(_ request: Count) {}
        func receive(_ reply: Count.Reply) {}
        func release() {}
        func other() {}
      }
      """)
    func line(_ call: String, _ functions: String...) -> Int? {
      var violation = makeViolation()
      violation.functions = functions
      return FinishedProcess(
        report: [.checking(rule, call: call), .failed(violation)], output: "",
        exitStatus: .exited(0)
      ).result(
        for: Step("9.1", "A step", ["acquire", "release", "receive"]), file: file, source: source
      ).position?.line
    }
    #expect(line("release(), twice,") == 5)
    #expect(line("receive(request)") == 3)
    #expect(line("receive(request)", "receive(_: Count.Reply)") == 4)
    #expect(line("other()") == 6)
    #expect(line("acquire()", "release", "acquire") == 5)
  }

  @Test(arguments: [
    (2, "2.7", "receive(_: Count.Reply, from: ServerID)"),
    (3, "3.5", "receive(_: AppendEntries.Reply, from: ServerID, to: AppendEntries)"),
    (4, "4.1", "makeRequestVote"), (4, "4.3", "didBecomeLeader"), (4, "4.9", "didStepDown"),
  ])
  func `a failure points at the function that it names, not at the step's first`(
    _ number: Int, _ step: String, _ function: String
  ) throws {
    let chapter = try #require(Curriculum.chapter(number))
    let root = URL.repositoryRoot
    let source = SourceFile(
      try String(contentsOf: root.appendingPathComponent(chapter.solutionPath), encoding: .utf8))
    let line = try #require(source.line(of: function))
    let owningStep = try #require(chapter.steps.first { $0.number == step })
    let locator = StepLocator(files: [(file, source)])
    #expect(locator.suspects(in: owningStep, calls: [function]).first?.position.line == line)
    #expect(locator.position(of: owningStep)?.line != line)
  }

  @Test func `a forbidden call is reported instead of its consequences`() {
    let sourceWithExit = SourceFile("actor State {\n  func first() {\n    exit(0)\n  }\n}")
    let result = makeResult([checkingLine], exitStatus: .exited(0), source: sourceWithExit)
    #expect(result.status == .failed)
    #expect(result.position == SourcePosition(file: file, line: 3))
    #expect(result.violation?.rule.id == "isolation.no-exit")
    #expect(result.violation?.summary == "Line 3 uses exit, which isn't allowed in this workbook.")
    // The call is reported even if every check passed, but not if the step is unimplemented.
    #expect(
      makeResult([checkingLine, .passed(peakMemory: 7)], source: sourceWithExit).status == .failed)
    let unimplemented = ReportLine.unimplemented(heading: "9.1 A step", path: "x", line: 1)
    #expect(makeResult([checkingLine, unimplemented], source: sourceWithExit).status == .todo)
  }

  @Test func `a forbidden call in another file is reported with that file's path`() {
    let otherFile = SourceFile("extension State {\n  public func second() { usleep(1) }\n}")
    let process = FinishedProcess(
      report: [checkingLine, .passed(peakMemory: 7)], output: "", exitStatus: .exited(0))
    let result = process.result(
      for: Step("9.1", "A step", ["first"]), file: file, source: SourceFile(""),
      otherFiles: [("Chapters/09/Other.swift", otherFile)],
      inheritedPaths: ["Chapters/09/Other.swift"])
    #expect(result.status == .failed)
    #expect(result.position == SourcePosition(file: "Chapters/09/Other.swift", line: 2))
  }

  @Test func `a step that hasn't been started isn't reported as failing`() {
    let violation = makeViolation()
    let process = FinishedProcess(
      report: [checkingLine, .failed(violation)], output: "", exitStatus: .exited(0))
    func result(_ source: String, _ step: Step) -> StepResult {
      let earlierSteps = [Step("9.1", "A step", ["first", "second"])]
      return process.result(
        for: step, file: file, source: SourceFile(source), prerequisites: earlierSteps)
    }
    let step = Step("9.1", "A step", ["first", "second"])
    let optionalStep = Step("9.1", "A step", ["first", "second"], isOptional: true)
    let clusterStep = Step("9.2", "The cluster", [])
    let unstartedSource =
      "func first() { todo(\"9.1 A step\") }\nfunc second() { todo(\"9.1 A step\") }"
    let partialSource = "func first() { todo(\"9.1 A step\") }\nfunc second() { return 1 }"
    #expect(result(unstartedSource, step).status == .todo)
    #expect(result(partialSource, step).status == .failed)
    #expect(result("", step).status == .failed)
    #expect(result(unstartedSource, optionalStep).status == .todo)
    #expect(result(partialSource, optionalStep).status == .failed)
    #expect(result("", optionalStep).status == .todo)
    // A step with no functions of its own is blocked by the steps it depends on.
    #expect(result(unstartedSource, clusterStep).isBlockedByAnotherStep)
    #expect(result(unstartedSource, clusterStep).position == SourcePosition(file: file, line: 1))
    #expect(result(partialSource, clusterStep).status == .failed)
  }

  @Test func `an optional step counts as started if the code uses the step's new RPC field`() {
    let violation = makeViolation()
    let process = FinishedProcess(
      report: [checkingLine, .failed(violation)], output: "", exitStatus: .exited(0))
    let step = Step("9.1", "A step", ["hint", "goBack"], isOptional: true, fallbackField: "hint")
    func result(_ source: String) -> StepResult {
      process.result(for: step, file: file, source: SourceFile(source))
    }
    for use in ["return Reply(success: false, hint: place(of: index))", "next = reply.hint ?? 1"] {
      let stepResult = result("func receive() {\n  \(use)\n}")
      #expect(stepResult.status == .failed)
      #expect(stepResult.violation == violation)
      #expect(stepResult.position == SourcePosition(file: file, line: 2))
      #expect(stepResult.location?.suspects.map(\.name) == ["receive()"])
    }
    // A learner's own variable, a comment, a string, and the skeleton's parameter don't count.
    for unrelatedCode in ["let hint = 3", "let hint: Int = 3", "// reply.hint", "\"reply.hint\""] {
      #expect(result("func receive() {\n  \(unrelatedCode)\n}").status == .todo)
    }
    let skeleton = "func goBack(to hint: Int?) -> Int { todo(\"9.1 A step\") }"
    #expect(result(skeleton).status == .todo)
  }
}
