import Testing

@testable import Grading
@testable import Platform
@testable import SwiftSource

@Suite(.concurrent) struct ForbiddenCallAdviceTests {
  @Test(arguments: [
    ("1.4", "usleep(1)", "sleep on the clock you were given"),
    ("1.4", "_ = NSLock()", "threads.run"),
    ("2.4", "usleep(1)", "Nothing here needs a clock"), ("2.5", "_ = NSLock()", "tickets.withLock"),
    ("3.1", "_ = Date()", "a server has timers"),
    ("5.5", "_ = DispatchQueue()", "tasks do the work"),
    ("6.3", "_ = Date()", "the operations say when"),
    ("7.3", "_ = Date()", "each would get another value"),
    ("7.1", "_ = UUID()", "each would get another value"),
    ("7.4", "usleep(1)", "network.pause()"), ("8.4", "_ = ContinuousClock.now", "its lease"),
  ])
  func `what to use in place of a forbidden call fits the chapter`(
    _ number: String, _ call: String, _ advice: String
  ) throws {
    let source = SourceFile("actor State {\n  func first() { \(call) }\n}")
    let rule = Rule("\(number).rule", "A rule.", section: "§5.2")
    let ended = FinishedProcess(
      lines: [.checking(rule, call: "first()"), .passed(peakMemory: 7)], text: "", end: .exited(0))
    let verdict = ended.result(
      for: Step(number, "A step", ["first"]), file: "State.swift", source: source)
    #expect(try #require(verdict.violation).rule.statement.contains(advice))
  }
}
