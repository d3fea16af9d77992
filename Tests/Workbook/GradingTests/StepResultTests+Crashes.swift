import Foundation
import SwiftSource
import Testing

@testable import Grading
@testable import Platform

/// Tests for processes that crash, hang, or produce too much output.
extension StepResultTests {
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
    let result = makeResult([checkingLine], output: text, exitStatus: .signaled(4))
    #expect(result.status == .crashed)
    #expect(result.position == SourcePosition(file: file, line: 32))
    #expect(result.violation?.summary == "first() crashed: Index out of range.")
    #expect(result.violation?.rule == rule)
    #expect(result.printedLines == ["before"])
  }

  @Test func `a crash in the grader's code is attributed to the grader`() {
    func crash(in frames: String...) -> StepResult {
      let lines = frames.map { "  0   0x0000 x() + 1 in runner at /a/b/\($0):12:3" }
      let text = "Swift/x.swift:1: Fatal error: Range requires lowerBound <= upperBound\n"
      return makeResult(
        [checkingLine], output: text + lines.joined(separator: "\n"), exitStatus: .signaled(4))
    }
    let graderCrash = crash(
      in: "Sources/Simulation/Grading/Checks/X.swift", "Sources/Simulation/Simulator/Y.swift")
    #expect(graderCrash.status == .crashed)
    #expect(
      graderCrash.position
        == SourcePosition(file: "Sources/Simulation/Grading/Checks/X.swift", line: 12))
    #expect(graderCrash.violation?.rule.id == "grader.crashed")
    #expect(
      graderCrash.violation?.summary.hasPrefix(
        "The grader crashed at Sources/Simulation/Grading/Checks/X.swift:12: Range") == true)
    // If a learner's code passes a bad value to the workbook, the bug is in the learner's code.
    for topFrame in [
      "Chapters/01-Tasks/State.swift", "Sources/Raft/Log.swift", "Sources/A/B.swift",
    ] {
      let learnerCrash = crash(
        in: topFrame, "Chapters/01-Tasks/State.swift", "Sources/Simulation/Grading/X.swift")
      #expect(learnerCrash.violation?.rule == rule)
      #expect(
        learnerCrash.position == SourcePosition(file: "Chapters/01-Tasks/State.swift", line: 12))
    }
  }

  @Test(arguments: [
    ([0, 1, 149_708], "the stack overflowed (infinite recursion?)"),
    ([0, 1, 17], "it accessed invalid memory"),
    ([], "it accessed invalid memory, or its stack overflowed"),
  ])
  func `only a deep stack has overflowed`(_ frames: [Int], _ reason: String) {
    let lines: [String] = frames.map {
      "  \($0)   0x0000561e State.first() + 10 in runner at /x/Chapters/01-Tasks/State.swift:28"
    }
    let result = makeResult(
      [checkingLine], output: lines.joined(separator: "\n"), exitStatus: .signaled(SIGSEGV))
    #expect(result.violation?.summary == "first() crashed: \(reason).")
    #expect(frames.isEmpty || result.position?.line == 28)
  }

  @Test(arguments: [
    ("[unowned self]", true), ("[timeout, unowned(safe) self]", true), ("[weak self]", false),
    ("[unowned other]", false), ("/* [unowned self] */ _", false),
  ])
  func `a crash names the line that captures an unowned self`(_ capture: String, _ isNamed: Bool) {
    let source = SourceFile("actor State {\n  func first() {\n    Task { \(capture) in }\n  }\n}")
    let result = makeResult([checkingLine], exitStatus: .signaled(SIGSEGV), source: source)
    let advice: String = "Line 3 of State.swift captures `[unowned self]`"
    #expect(result.violation?.summary.contains(advice) == isNamed)
  }

  @Test func `an infinite loop is reported as a timeout, not a crash`() {
    let text = """
      \(ExceededLimit.loop.marker)
        0   0x0000 State.first() + 125 in runner at /x/Chapters/01-Tasks/State.swift:33:27
      """
    let result = makeResult([checkingLine], output: text, exitStatus: .signaled(5))
    #expect(result.status == .timeout)
    #expect(
      result.violation?.summary
        == "first() never returned: it keeps running past the time limit (an infinite loop?)."
    )
    #expect(result.position?.line == 33)
  }

  @Test func `exiting the process is reported with the exit code`() {
    let result = makeResult([checkingLine], exitStatus: .exited(0))
    #expect(result.status == .crashed)
    #expect(result.violation?.summary == "first() terminated the process with exit code 0.")
  }

  @Test func `a process that uses up its CPU time is reported as a timeout`() {
    let output = ExceededLimit.cpuTime.marker + "\n"
    let result = makeResult([checkingLine], output: output, exitStatus: .signaled(9))
    #expect(result.status == .timeout)
    #expect(
      result.violation?.summary
        == "first() was still running when the step reached its limit on CPU time.")
  }

  @Test func `unbounded output is reported as a timeout`() {
    let result = FinishedProcess(
      report: [checkingLine], output: "hello\nhello\nhel", exitStatus: .signaled(4),
      isOutputTruncated: true
    ).result(for: step, file: file, source: source)
    #expect(result.status == .timeout)
    #expect(result.violation?.summary == "first() never returned: it printed more than 16 MB.")
  }

  @Test func `truncating long output preserves its end, or else the watchdog's report`() throws {
    let hello = String(repeating: "hello\n", count: 100_000)
    let report: String = "last\nwatchdog: this job computes\nthe backtrace\n"
    let tails: [String] = [hello + "end", hello + report + hello].map {
      StepLauncher.tail(of: Data($0.utf8))
    }
    #expect(tails[0].hasSuffix("hello\nend") && tails[1].contains(report))
    #expect(tails.allSatisfy { $0.count < 300_000 })
  }

  @Test func `a failed precondition is shown once`() {
    let text = "mine\nChapter01/State.swift:9: Precondition failed: a vote\n"
    let result = makeResult([checkingLine], output: text, exitStatus: .signaled(4))
    #expect(result.violation?.summary == "first() crashed: a vote.")
    #expect(result.printedLines == ["mine"])
  }

  @Test func `a truncated report is read up to its last complete line`() throws {
    let complete = try JSONEncoder().encode(ReportLine.passed(peakMemory: 7))
    let truncated = try JSONEncoder().encode(checkingLine).dropLast(5)
    #expect(ReportLine.read(complete + Data("\n".utf8) + truncated) == [.passed(peakMemory: 7)])
  }
}
