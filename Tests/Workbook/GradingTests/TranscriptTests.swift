import Curriculum
import Foundation
import Platform
import SwiftSource
import Testing

@testable import Feedback
@testable import Grading
@testable import Simulator

/// Tests picking one run out of a grading process's output, and showing it.
@Suite(.concurrent) struct TranscriptTests {
  private let step: Step = Curriculum.chapters[0].steps[0]
  private let rule: Rule = Rule("1.1.order", "Files are read in order.", section: "chapter 1")

  private func log(_ runs: KeyValuePairs<Int, String>) -> String {
    runs.map { OutputMarker.marker(run: $0) + $1 }.joined()
  }

  private func result(_ report: [ReportLine], output: String) -> StepResult {
    FinishedProcess(
      report: [.checking(rule, call: "read()")] + report, output: output, exitStatus: .signaled(4)
    ).result(for: step, file: "State.swift", source: SourceFile(""))
  }

  private func line(_ text: String, lane: String = "S1", isOutput: Bool = false) -> TranscriptLine {
    TranscriptLine(time: .milliseconds(5), lane: lane, text: text, isOutput: isOutput)
  }

  @Test func `a step passes although a check never reached its situation`() {
    let passed: StepResult = result([.unreached("a"), .passed(peakMemory: 1)], output: "")
    #expect(passed.status == .passed && passed.unreachedSituations == ["a"])
  }

  @Test func `a failure shows only what its own run printed`() {
    var violation = rule.violation("Wrong order.", expected: "a", actual: "b")
    let output = log([1: "earlier\n", 12: "failing\n", 120: "shrinking\n"])
    violation.run = 12
    #expect(result([.failed(violation)], output: output).printedLines == ["failing"])
    violation.run = 2
    #expect(result([.failed(violation)], output: output).printedLines == [])
  }

  @Test func `a crash or a todo belongs to the last run`() {
    let output = log([1: "earlier\n", 7: "last\n"])
    let crash = result([], output: output + "Fatal error: no\n")
    #expect(crash.printedLines == ["last"])
    #expect(crash.violation?.run == 7)
    let todo = result([.unimplemented(heading: step.heading, path: "x", line: 1)], output: output)
    #expect(ResultFormatter.lines(for: todo).last == "           last")
  }

  @Test func `a simulation's prints are dropped from its output only if the timeline has them`() {
    let text =
      "dumped\none\ntwo\n" + OutputMarker.marker(forwardedLines: 2) + "open"
      + OutputMarker.marker(forwardedLines: 0) + "timeline"
    let lines = text.components(separatedBy: "\n")
    #expect(CapturedOutput.unmarked(lines, keepingForwarded: false) == ["dumped", "timeline"])
    #expect(
      CapturedOutput.unmarked(lines, keepingForwarded: true) == [
        "dumped", "one", "two", "open", "timeline",
      ])
  }

  @Test func `a passing step shows the last run that printed`() {
    let output = log([1: "earlier\n", 7: "later\n", 9: ""])
    #expect(result([.passed(peakMemory: 1)], output: output).printedLines == ["later"])
  }

  @Test func `a failure's command names the step unless the rule's ID does`() {
    func command(_ id: String, extraRuns: Int = 0) -> String? {
      var violation = Rule(id, "", section: "").violation("", expected: "a", actual: "b")
      violation.run = 1
      var result = StepResult(step: step, status: .failed, violation: violation)
      result.extraRuns = extraRuns
      return ResultFormatter.lines(for: result).last?.components(separatedBy: "workbook ").last
    }
    #expect(command("1.1.order") == "check 1.1.order")
    #expect(command("1.10.order") == "check 1.1 1.10.order")
    #expect(command("isolation.unchecked") == "check 1.1 isolation.unchecked")
    #expect(command("1.1.order", extraRuns: 50) == "check 1.1.order --runs 50")
  }

  @Test func `output is placed among the events, and partial lines are joined`() {
    let printed = OutputMarker.marker(printedBy: "S2", at: 5_000_000)
    let run =
      "dumped\n" + OutputMarker.marker(event: line("starts")) + "a" + printed + "b\nc\u{1E}\n"
      + printed + "crash"
    let (lines, rest) = CapturedOutput(Data(log([2: "other\n", 3: run]).utf8)).transcript(ofRun: 3)
    #expect(
      lines == [
        line("dumped", lane: "", isOutput: true), line("starts"),
        line("ab", lane: "S2", isOutput: true), line("c\u{1E}", lane: "S2", isOutput: true),
      ])
    #expect(rest == Data("crash".utf8))
  }

  @Test func `a long run keeps its output, the events before it, and its end`() {
    let events = (1...200).map { line("event \($0)") }
    let transcript = Transcript(events + [line("\u{1B}[2J", isOutput: true)] + events)
    let rows = transcript.formatted(limit: 100, style: .plain)
    #expect(
      rows.prefix(6) == [
        "  … 198 events", "  0.005 s  S1   event 199", "  0.005 s  S1   event 200",
        "  0.005 s  S1 ▸ \\u{1B}[2J", "  … 180 events", "  0.005 s  S1   event 181",
      ])
    let flood = Transcript(Array(repeating: line("x", isOutput: true), count: 500))
    #expect(flood.formatted(limit: 100, style: .plain).first == "  … 400 printed lines")
  }
}
