import Curriculum
import Simulator
import Testing

@testable import Feedback
@testable import Grading

/// Pins the exact wording and layout of every kind of result.
@Suite(.concurrent) struct ResultFormatterTests {
  private let step = Curriculum.chapters[0].steps[1]
  private let position = SourcePosition(file: "Chapters/01-Tasks/State.swift", line: 38)
  private let rule = Rule(
    "1.2.concurrent", "Independent files are read concurrently.", section: "SE-0317")

  private func formatted(_ result: StepResult, _ style: TextStyle = .plain) -> String {
    ResultFormatter.lines(for: result, style: style).joined(separator: "\n")
  }

  @Test func `a passing step takes one line`() {
    #expect(formatted(StepResult(step: step, status: .passed)) == "  ✓ 1.2  Concurrent reads")
  }

  @Test func `an unimplemented step shows its source location`() {
    let result = StepResult(
      step: step, status: .todo, position: position,
      diagnosis: .unfinished(UnfinishedStep(Step("1.2", "Concurrent reads", []))))
    #expect(
      formatted(result)
        == "  ○ 1.2  Concurrent reads: not implemented yet (Chapters/01-Tasks/State.swift:38)")
  }

  @Test func `a blocked step names the step it depends on`() {
    let result = StepResult(
      step: step, status: .todo, position: position,
      diagnosis: .unfinished(UnfinishedStep(Step("1.1", "Sequential awaits", []))))
    #expect(
      formatted(result)
        == "  ○ 1.2  Concurrent reads: blocked until you implement step 1.1 Sequential awaits "
        + "(Chapters/01-Tasks/State.swift:38)"
    )
  }

  @Test func `a violation shows what happened and which command to run next`() {
    var violation = RuleViolation(
      rule, "b started after a finished.",
      facts: [Fact("files", "three, 1 s each")], expected: "1 s", actual: "3 s")
    violation.replayCommand = "explore 1.2 --seed 4"
    violation.run = 1
    violation.trace = [
      TaskEvent(time: .zero, lane: "a", text: "requested"),
      TaskEvent(time: .seconds(1), lane: "a", text: "ready"),
      TaskEvent(time: .seconds(1), lane: "b", text: "requested"),
    ]
    let result = StepResult(
      step: step, status: .failed, violation: violation, position: position,
      printedLines: ["reading a"])
    #expect(
      formatted(result) == """
          ✗ 1.2  Concurrent reads
                 b started after a finished.
                 Independent files are read concurrently. (SE-0317)
                   files      three, 1 s each
                   expected   1 s
                   actual     3 s

                   time   a           b
                    0 s   requested
                    1 s   ready
                    1 s               requested

                 Your code printed:
                   reading a
                 Chapters/01-Tasks/State.swift:38    swift run workbook hint 1.2
                 Replay: swift run workbook explore 1.2 --seed 4
                 Debug: swift run workbook check 1.2.concurrent
        """)
  }

  @Test func `a violation that has no run offers nothing to debug`() {
    var violation = RuleViolation(rule, "You call Task.sleep.", expected: "none", actual: "one")
    violation.run = nil
    let result = StepResult(step: step, status: .failed, violation: violation, position: position)
    #expect(formatted(result).hasSuffix("swift run workbook hint 1.2"))
  }

  @Test func `a crash names the rule being checked but doesn't claim that it was violated`() {
    let violation = RuleViolation(
      interruptedRule: rule, "readConcurrently() crashed: Index out of range.", run: 1)
    #expect(
      formatted(StepResult(step: step, status: .crashed, violation: violation, position: position))
        == """
          ✗ 1.2  Concurrent reads
                 readConcurrently() crashed: Index out of range.
                 The grader was checking this rule: Independent files are read concurrently. (SE-0317)
                 Chapters/01-Tasks/State.swift:38    swift run workbook hint 1.2
                 Debug: swift run workbook check 1.2.concurrent
        """)
  }

  @Test func `color is used only when the style allows it`() {
    let result = StepResult(step: step, status: .passed)
    #expect(formatted(result, TextStyle(width: 80, usesColor: true)).contains("\u{1B}[32m"))
    #expect(!formatted(result, TextStyle(width: 80, usesColor: false)).contains("\u{1B}"))
  }

  @Test func `wrapping for a narrow terminal keeps every word`() {
    let violation = RuleViolation(
      rule, "This is a sentence that is a good deal longer than forty columns are wide.",
      facts: [Fact("history", "a rather long list of things that won't fit on one line at all")],
      expected: "1", actual: "2")
    let narrowLines = ResultFormatter.lines(
      for: StepResult(step: step, status: .failed, violation: violation, position: position),
      style: TextStyle(width: 40, usesColor: false))
    let words = narrowLines.joined(separator: " ").split(separator: " ")
    for word in (violation.summary + " " + violation.facts[0].value).split(separator: " ") {
      #expect(words.contains(word))
    }
    // The last lines aren't wrapped, because they hold a path and two commands to copy.
    for line in narrowLines.dropLast(3) { #expect(line.count <= 40, "\(line)") }
  }

  @Test(arguments: [
    (Duration.zero, "0 s"), (.milliseconds(250), "250 ms"), (.seconds(1), "1 s"),
    (.milliseconds(1500), "1.5 s"), (.nanoseconds(30), "30 ns"), (.seconds(3600), "3600 s"),
    (.microseconds(1_234_567), "1.234567 s"), (.nanoseconds(150_000_001), "150.000001 ms"),
    (.microseconds(-50), "-0.05 ms"), (.nanoseconds(999_999_999), "999.999999 ms"),
  ])
  func `durations use a readable unit`(_ duration: Duration, _ text: String) {
    #expect(ResultFormatter.describe(duration) == text)
  }

  @Test func `only a time that isn't compared is rounded`() {
    let times: [Duration] = [.microseconds(1_234_567), .nanoseconds(150_000_001), .nanoseconds(30)]
    #expect(times.map(ResultFormatter.describeRounded) == ["1.235 s", "150 ms", "30 ns"])
  }

  @Test func `numbers omit trailing zeros`() {
    #expect([3.0, 1.5, 2.0 / 3].map(ResultFormatter.describe) == ["3", "1.5", "0.667"])
  }
}

/// Tests rendering task events as a table.
@Suite(.concurrent) struct TraceTableTests {
  private let events = (0..<30).map {
    TaskEvent(
      time: .milliseconds($0), lane: $0.isMultiple(of: 2) ? "task 1" : "task 2",
      text: "does step \($0)")
  }

  @Test func `each event is a row and each task is a column`() {
    #expect(
      TraceTable(Array(events.prefix(2)), width: 80).lines == [
        "time   task 1        task 2", " 0 s   does step 0", "1 ms                 does step 1",
      ])
  }

  @Test func `columns are in numeric order, regardless of which task ran first`() {
    let unsortedEvents = [(0, "task 2"), (1, "task 10"), (2, "you"), (3, "task 1")].map {
      TaskEvent(time: .milliseconds($0), lane: $1, text: "x")
    }
    #expect(
      TraceTable(unsortedEvents, width: 80).lines[0] == "time   task 1   task 2   task 10   you")
  }

  @Test func `a long trace shows its last events and the number of omitted events`() {
    let lines = TraceTable(events, width: 80, maxRows: 10).lines
    #expect(lines.count == 12)
    #expect(lines[0] == "… 20 earlier events")
    #expect(lines[11].hasSuffix("does step 29"))
    #expect(TraceTable(events, width: 80, maxRows: 29).lines[0] == "… 1 earlier event")
  }

  @Test func `a repeating cycle is shown once if the trace doesn't fit`() {
    let heartbeats = (0..<20).map { number in
      TaskEvent(
        time: .milliseconds(30 + number), lane: "task \(number % 2 + 1)",
        text: number.isMultiple(of: 2) ? "asks" : "answers")
    }
    let lines = TraceTable(events.prefix(2) + heartbeats + events.prefix(1), width: 80, maxRows: 10)
      .lines
    #expect(lines.count == 7)
    #expect(lines[1].hasSuffix("does step 0"))
    #expect(lines[4].hasSuffix("answers"))
    #expect(lines[5] == "… previous 2 events repeated 9 more times, until 49 ms")
    #expect(TraceTable(heartbeats, width: 80, maxRows: 20).lines.count == 21)
  }

  @Test func `if the columns don't fit, each row names its task`() {
    let lines = TraceTable(Array(events.prefix(2)), width: 25).lines
    #expect(lines == [" 0 s   task 1   does step 0", "1 ms   task 2   does step 1"])
  }
}
