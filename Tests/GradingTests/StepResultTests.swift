import Curriculum
import Foundation
import Testing

@testable import Grading
@testable import Platform
@testable import SwiftSource

/// What a child left behind, made into a verdict.
@Suite(.concurrent) struct StepResultTests {
  private let step = Step("9.1", "A step", ["first"])
  private let source = SourceFile("actor State {\n  func first() async {\n    await x()\n  }\n}")
  private let rule = Rule("9.1.rule", "A rule.", section: "§5.2")
  private let file = "Chapters/01-Tasks/State.swift"

  private func makeResult(
    _ lines: [ReportLine], text: String = "", end: ExitStatus = .exited(0),
    source: SourceFile? = nil
  ) -> StepResult {
    FinishedProcess(lines: lines, text: text, end: end)
      .result(for: step, file: file, source: source ?? self.source)
  }

  private var checking: ReportLine { .checking(rule, call: "first()") }

  @Test func passed() {
    let tried = makeResult([checking, .coverage("with 3 cuts"), .passed(peakMemory: 7)])
    #expect(
      tried == StepResult(step: step, status: .passed, coverage: ["with 3 cuts"], peakMemory: 7))
    #expect(ResultFormatter.lines(for: tried) == ["  ✓ 9.1  A step, with 3 cuts"])
    let printing = makeResult([.passed(peakMemory: 7)], text: "hello\n")
    #expect(ResultFormatter.lines(for: printing).last == "           hello")
  }

  @Test func `what later steps lack or break on the way is not held against a step`() {
    let later = ReportLine.unimplemented(
      heading: "9.4 Later", path: "/anywhere/Chapters/01-Tasks/State.swift", line: 7)
    let soFar = makeResult([checking, .preparing, later])
    #expect(soFar.status == .passed)
    #expect(
      ResultFormatter.lines(for: soFar) == ["  ✓ 9.1  A step, so far. The rest is judged after 9.4"]
    )
    #expect(makeResult([checking, .preparing], end: .signaled(4)).status == .passed)
    #expect(makeResult([.preparing, checking], end: .signaled(4)).status == .crashed)
  }

  @Test func `not written yet`() {
    let unwritten = ReportLine.unimplemented(
      heading: "9.1 A step", path: "/anywhere/Chapters/01-Tasks/State.swift", line: 7)
    let verdict = makeResult([checking, unwritten])
    #expect(verdict.status == .todo && !verdict.isBlockedByAnotherStep)
    #expect(verdict.position == SourcePosition(file: file, line: 7))
  }

  @Test func `what a check finds to be not begun points at the step's function`() {
    let unwritten = ReportLine.unimplemented(heading: "9.1 A step", path: file, line: 0)
    #expect(makeResult([checking, unwritten]).position == SourcePosition(file: file, line: 2))
  }

  @Test func `a broken rule points at the step's function`() {
    let finding = RuleViolation(rule, "It happened.")
    let verdict = makeResult([checking, .failed(finding)], text: "hello\n")
    #expect(verdict.status == .failed)
    #expect(verdict.violation == finding)
    #expect(verdict.position == SourcePosition(file: file, line: 2))
    #expect(verdict.printed == ["hello"])
  }

  @Test func `a call that never came back points at the only place where it waits`() {
    let verdict = makeResult([checking, .deadlocked(RuleViolation(rule, "It never came back."))])
    #expect(verdict.status == .timeout)
    #expect(verdict.position == SourcePosition(file: file, line: 3))
  }

  @Test func `a trap is shown with its reason and its line`() {
    let text = """
      before
      swift-runtime: failed to suspend thread 28683 while processing a crash
      Swift/ContiguousArrayBuffer.swift:692: Fatal error: Index out of range

      *** Signal 4: Backtracing from 0x7fc36536df7f... done ***

      Thread 0 "runner" crashed:

        0                  0x00007f closure #1 in _assertionFailure(_:) + 623 in libswiftCore.so
        3 [ra]             0x000055 State.first() + 152 in runner at /a b/Chapters/01-Tasks/State.swift:32:44
      """
    let verdict = makeResult([checking], text: text, end: .signaled(4))
    #expect(verdict.status == .crashed)
    #expect(verdict.position == SourcePosition(file: file, line: 32))
    #expect(verdict.violation?.summary == "first() crashed: Index out of range.")
    #expect(verdict.violation?.rule == rule)
    #expect(verdict.printed == ["before"])
  }

  @Test func `a crash in the grader's own code is shown as the grader's`() {
    func ended(in frames: String...) -> StepResult {
      let lines = frames.map { "  0   0x0000 x() + 1 in runner at /a/b/\($0):12:3" }
      let text = "Swift/x.swift:1: Fatal error: Range requires lowerBound <= upperBound\n"
      return makeResult([checking], text: text + lines.joined(separator: "\n"), end: .signaled(4))
    }
    let own = ended(in: "Sources/Lab/Replication/X.swift", "Chapters/01-Tasks/State.swift")
    #expect(own.status == .crashed)
    #expect(own.position == SourcePosition(file: "Sources/Lab/Replication/X.swift", line: 12))
    #expect(own.violation?.rule.id == "grader.crashed")
    #expect(
      own.violation?.summary.hasPrefix("The grader crashed, and not your code: Range") == true)
    // A value that a learner's code hands to Raft's types is that code's mistake.
    for first in ["Chapters/01-Tasks/State.swift", "Sources/Raft/Log.swift"] {
      let other = ended(in: first, "Chapters/01-Tasks/State.swift", "Sources/Lab/X.swift")
      #expect(other.violation?.rule == rule)
      #expect(other.position == SourcePosition(file: "Chapters/01-Tasks/State.swift", line: 12))
    }
  }

  @Test func `the place is that of the function that was called, or that may be wrong`() {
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
      var finding = RuleViolation(rule, "It happened.")
      finding.functions = functions
      return FinishedProcess(
        lines: [.checking(rule, call: call), .failed(finding)], text: "", end: .exited(0)
      ).result(
        for: Step("9.1", "A step", ["acquire", "release", "receive"]), file: file, source: source
      ).position?.line
    }
    #expect(line("release(), twice,") == 5)
    #expect(line("receive(request)") == 3)
    #expect(line("receive(request)", "receive(_: Count.Reply)") == 4)
    // What is no part of the step is not blamed.
    #expect(line("other()") == 2)
  }

  @Test(arguments: [
    (2, "2.7", "receive(_: Count.Reply, from: ServerID)"),
    (3, "3.5", "receive(_: AppendEntries.Reply, from: ServerID, to: AppendEntries)"),
    (4, "4.1", "requestForVotes"), (4, "4.3", "leadershipWon"), (4, "4.9", "leadershipLost"),
  ])
  func `functions that graders name are there`(
    _ number: Int, _ step: String, _ function: String
  ) throws {
    let chapter = try #require(Curriculum.chapter(number))
    let root = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
      .appendingPathComponent("../..")
    let source = SourceFile(
      try String(contentsOf: root.appendingPathComponent(chapter.solutionPath), encoding: .utf8))
    let line = try #require(source.line(of: function))
    let own = try #require(chapter.steps.first { $0.number == step })
    #expect(source.line(of: own, calling: [function]) == line)
    #expect(source.line(of: own) != line)
  }

  @Test func `a stack overflow is named`() {
    let text = """
      *** Signal 11: Backtracing from 0x561e2173246a... done ***
        0   0x0000561e State.first() + 10 in runner at /x/Chapters/01-Tasks/State.swift:28
      """
    let verdict = makeResult([checking], text: text, end: .signaled(SIGSEGV))
    #expect(
      verdict.violation?.summary
        == "first() crashed: the stack overflowed (endless recursion?).")
    #expect(verdict.position?.line == 28)
  }

  @Test func `an endless loop is no crash but no answer`() {
    let text = """
      watchdog: this job computes on and on and never suspends
        0   0x0000 State.first() + 125 in runner at /x/Chapters/01-Tasks/State.swift:33:27
      """
    let verdict = makeResult([checking], text: text, end: .signaled(5))
    #expect(verdict.status == .timeout)
    #expect(
      verdict.violation?.summary
        == "first() gave no answer: it computes on and on and never suspends (a loop without an end?)."
    )
    #expect(verdict.position?.line == 33)
  }

  @Test func `ending the process is shown with the code`() {
    let verdict = makeResult([checking], end: .exited(0))
    #expect(verdict.status == .crashed)
    #expect(verdict.violation?.summary == "first() ended the whole process, with exit code 0.")
  }

  @Test func `a child that was killed for its time gave no answer`() {
    let verdict = makeResult([checking], end: .timedOut)
    #expect(verdict.status == .timeout)
    #expect(
      verdict.violation?.summary
        == "first() gave no answer: the check was still running after 60 s."
    )
  }

  @Test func `a forbidden call is shown instead of what came of it`() {
    let calling = SourceFile("actor State {\n  func first() {\n    exit(0)\n  }\n}")
    let ended = makeResult([checking], end: .exited(0), source: calling)
    #expect(ended.status == .failed)
    #expect(ended.position == SourcePosition(file: file, line: 3))
    #expect(ended.violation?.rule.id == "isolation.ending")
    #expect(ended.violation?.summary == "Line 3 uses exit, which is not handed in.")
    // Also where every check passed, but not where the step is not written yet.
    #expect(makeResult([checking, .passed(peakMemory: 7)], source: calling).status == .failed)
    let unwritten = ReportLine.unimplemented(heading: "9.1 A step", path: "x", line: 1)
    #expect(makeResult([checking, unwritten], source: calling).status == .todo)
  }

  @Test func `a forbidden call in another file of the chapter's is shown there`() {
    let other = SourceFile("extension State {\n  func second() { usleep(1) }\n}")
    let ended = FinishedProcess(
      lines: [checking, .passed(peakMemory: 7)], text: "", end: .exited(0))
    let verdict = ended.result(
      for: Step("9.1", "A step", ["first"]), file: file, source: SourceFile(""),
      otherFiles: [("Chapters/09/Other.swift", other)])
    #expect(verdict.status == .failed)
    #expect(verdict.position == SourcePosition(file: "Chapters/09/Other.swift", line: 2))
  }

  @Test func `a step that is not begun is not wrong`() {
    let finding = RuleViolation(Rule("9.1.rule", "The rule.", section: "§1"), "It happened.")
    let ended = FinishedProcess(lines: [checking, .failed(finding)], text: "", end: .exited(0))
    func verdict(_ source: String, _ step: Step) -> StepResult {
      let earlier = [Step("9.1", "A step", ["first", "second"])]
      return ended.result(for: step, file: file, source: SourceFile(source), prerequisites: earlier)
    }
    let step = Step("9.1", "A step", ["first", "second"])
    let extra = Step("9.1", "A step", ["first", "second"], isOptional: true)
    let cluster = Step("9.2", "The cluster", [])
    let none = "func first() { todo(\"9.1 A step\") }\nfunc second() { todo(\"9.1 A step\") }"
    let half = "func first() { todo(\"9.1 A step\") }\nfunc second() { return 1 }"
    #expect(verdict(none, step).status == .todo)
    #expect(verdict(half, step).status == .failed)
    #expect(verdict("", step).status == .failed)
    #expect(verdict(none, extra).status == .todo)
    #expect(verdict(half, extra).status == .failed)
    #expect(verdict("", extra).status == .todo)
    // A step without a body of its own waits for the steps that it uses.
    #expect(verdict(none, cluster).isBlockedByAnotherStep)
    #expect(verdict(none, cluster).position == SourcePosition(file: file, line: 1))
    #expect(verdict(half, cluster).status == .failed)
  }

  @Test func `an extra step under other names is judged, and found by its message's field`() {
    let finding = RuleViolation(Rule("9.1.rule", "The rule.", section: "§1"), "It happened.")
    let ended = FinishedProcess(lines: [checking, .failed(finding)], text: "", end: .exited(0))
    let step = Step("9.1", "A step", ["hint", "goBack"], isOptional: true, field: "hint")
    func verdict(_ source: String) -> StepResult {
      ended.result(for: step, file: file, source: SourceFile(source))
    }
    for use in ["return Reply(success: false, hint: place(of: index))", "next = reply.hint ?? 1"] {
      let found = verdict("func receive() {\n  \(use)\n}")
      #expect(found.status == .failed)
      #expect(found.violation == finding)
      #expect(found.position == SourcePosition(file: file, line: 2))
    }
    // A word of the learner's own, a comment, and what the skeleton has.
    for other in ["let hint = 3", "let hint: Int = 3", "// reply.hint", "\"reply.hint\""] {
      #expect(verdict("func receive() {\n  \(other)\n}").status == .todo)
    }
    let skeleton = "func goBack(to hint: Int?) -> Int { todo(\"9.1 A step\") }"
    #expect(verdict(skeleton).status == .todo)
  }

  @Test func `code that prints without an end is reported as that`() {
    let ended = FinishedProcess(
      lines: [checking], text: "hello\nhello\nhel", end: .signaled(4), isCutOff: true
    ).result(for: step, file: file, source: source)
    #expect(ended.status == .timeout)
    #expect(ended.violation?.summary == "first() gave no answer: it printed more than 16 MB.")
  }

  @Test func `a long output is read at its end, and for the watchdog's line`() throws {
    let log = FileManager.default.temporaryDirectory
      .appendingPathComponent("workbook-\(UUID().uuidString)")
    defer { try? FileManager.default.removeItem(at: log) }
    let hello = String(repeating: "hello\n", count: 100_000)
    try (hello + "watchdog: this job computes\n" + hello + "end").write(
      to: log, atomically: true, encoding: .utf8)
    let (text, size) = StepRunner.tail(of: log)
    #expect(size == 1_200_031)
    #expect(text.hasPrefix("watchdog: this job computes\n"))
    #expect(text.hasSuffix("hello\nend"))
    #expect(text.count < 300_000)
  }

  @Test func `a failed precondition is shown once`() {
    let text = "mine\nChapter01/State.swift:9: Precondition failed: a vote\n"
    let verdict = makeResult([checking], text: text, end: .signaled(4))
    #expect(verdict.violation?.summary == "first() crashed: a vote.")
    #expect(verdict.printed == ["mine"])
  }

  @Test func `a report that was cut off is read up to there`() throws {
    let whole = try JSONEncoder().encode(ReportLine.passed(peakMemory: 7))
    let cut = try JSONEncoder().encode(checking).dropLast(5)
    #expect(ReportLine.read(whole + Data("\n".utf8) + cut) == [.passed(peakMemory: 7)])
  }
}
