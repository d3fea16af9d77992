import Curriculum
import Testing

@testable import Grading
@testable import Platform
@testable import SwiftSource

@Suite(.concurrent) struct ForbiddenCallAdviceTests {
  @Test(arguments: [
    ("1.4", "usleep(1)", "only with the injected clock"),
    ("1.4", "_ = NSLock()", "threads.run"),
    ("2.4", "usleep(1)", "resumed by the task it's waiting for"),
    ("2.4", "_ = UUID()", "use a counter"),
    ("9.3", "_ = Date()", "restarting its injected timers"),
    ("2.5", "_ = NSLock()", "lastTicket.withLock"),
    ("3.1", "_ = Date()", "restarting its injected timers"),
    ("5.5", "_ = DispatchQueue()", "Use tasks"),
    ("6.3", "_ = Date()", "Each operation records when"),
    ("7.3", "_ = Date()", "gives each server a different value"),
    ("7.1", "_ = UUID()", "gives each server a different value"),
    ("7.4", "usleep(1)", "network.backOff()"), ("8.4", "_ = ContinuousClock.now", "its lease"),
  ])
  func `the advice for a forbidden call fits the chapter`(
    _ number: String, _ call: String, _ advice: String
  ) throws {
    let source = SourceFile("actor State {\n  let first = { \(call) }\n}")
    let rule = Rule("\(number).rule", "A rule.", section: "§5.2")
    let process = FinishedProcess(
      report: [.checking(rule, call: "first()"), .passed(peakMemory: 7)], output: "",
      exitStatus: .exited(0))
    let step: Step = try #require(Curriculum.step(number)).step
    let result = process.result(for: step, file: "State.swift", source: source)
    let quoted: Rule = try #require(result.violation).rule
    #expect((quoted.detail ?? quoted.statement).contains(advice))
  }
}
