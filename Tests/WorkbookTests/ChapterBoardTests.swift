import Curriculum
import Foundation
import Grading
import Testing

@testable import CLI

@Suite(.concurrent) struct ChapterBoardTests {
  private let tasks = Curriculum.chapters[0]

  private func verdicts(_ statuses: [StepResult.Status]) -> [StepResult] {
    zip(tasks.steps, statuses).map { step, status in
      let rule = Rule("\(step.number).rule", "The rule.", section: "§1")
      return StepResult(
        step: step, status: status,
        violation: [.passed, .todo].contains(status) ? nil : RuleViolation(rule, "It happened."),
        position: status == .passed ? nil : SourcePosition(file: tasks.statePath, line: 32),
        unimplementedStep: status == .todo ? step.heading : nil)
    }
  }

  @Test func `the first mistake is told in full, and the others in a line each`() {
    let result = ChapterResult.graded(verdicts([.todo, .failed, .crashed, .passed]))
    let board = ChapterBoard(chapter: tasks, result: result, style: .plain)
    let lines = board.lines
    #expect(
      lines[0]
        == "01 Tasks                                                        1 of 4 steps")
    #expect(lines.count { $0.contains("The rule.") } == 1)
    #expect(
      lines.suffix(2) == [
        "  ✗ 1.3  Many: It happened. (State.swift:32)", "  ✓ 1.4  Never block",
      ])
    #expect(!board.isDone)
  }

  @Test func `a mistake that has only one line is cut between words`() {
    let long = RuleViolation(
      Rule("1.3.rule", "The rule.", section: "§1"), "This sentence is longer than the line.")
    let verdicts =
      verdicts([.passed, .failed]) + [
        StepResult(
          step: tasks.steps[2], status: .failed, violation: long,
          position: SourcePosition(file: tasks.statePath, line: 32))
      ]
    func last(width: Int) -> String? {
      ChapterBoard(
        chapter: tasks, result: .graded(verdicts), style: TextStyle(width: width, usesColor: false)
      ).lines.last
    }
    #expect(last(width: 60) == "  ✗ 1.3  Many: This sentence is longer … (State.swift:32)")
    #expect(last(width: 40) == "  ✗ 1.3  Many: This … (State.swift:32)")
  }

  @Test func `a step that waits for another one names it`() {
    let verdicts =
      verdicts([.todo]) + [
        StepResult(
          step: tasks.steps[1], status: .todo,
          position: SourcePosition(file: tasks.statePath, line: 32),
          unimplementedStep: tasks.steps[0].heading)
      ]
    let board = ChapterBoard(chapter: tasks, result: .graded(verdicts), style: .plain)
    #expect(
      board.lines.suffix(2) == [
        "  ○ 1.1  In turn: not written yet (Chapters/01-Tasks/State.swift:32)",
        "  ○ 1.2  At once: waits for 1.1",
      ])
  }

  @Test func `the board has the steps of one chapter`() {
    func lines(_ statuses: [StepResult.Status]) -> [String] {
      let boards = zip(Curriculum.chapters, statuses).map { chapter, status in
        let verdicts = chapter.steps.map { step in
          StepResult(
            step: step, status: status, unimplementedStep: status == .todo ? step.heading : nil)
        }
        return ChapterBoard(chapter: chapter, result: .graded(verdicts), style: .plain)
      }
      return boards.lines(style: .plain)
    }
    func steps(_ lines: [String]) -> [Substring] {
      lines.filter { $0.hasPrefix("  ○") || $0.hasPrefix("  ✗") }.map { $0.dropFirst(4).prefix(2) }
    }
    let fresh = lines([.todo, .todo, .todo, .todo])
    #expect(Set(steps(fresh)) == ["1."])
    #expect(fresh.contains { $0.hasPrefix("02 Counter  ") && $0.hasSuffix("  0 of 8 steps") })
    #expect(fresh.contains { $0.hasPrefix("Next: write 1.1 In turn.") })
    #expect(Set(steps(lines([.passed, .todo, .todo, .todo]))) == ["2."])
    // Who begins with chapter 3 sees chapter 3.
    #expect(Set(steps(lines([.todo, .todo, .failed, .todo]))) == ["3."])
    let done = lines([.passed, .passed, .passed, .passed])
    #expect(steps(done) == [])
    #expect(done.contains("Every step of every chapter passes."))
  }

  @Test func `a chapter that is not built has one line as well`() {
    let boards = [
      ChapterBoard(chapter: tasks, result: .graded(verdicts([.failed])), style: .plain),
      ChapterBoard(
        chapter: Curriculum.chapters[1],
        result: .problem(.missing(Curriculum.chapters[1].statePath)), style: .plain),
    ]
    let lines = boards.lines(style: .plain)
    #expect(
      lines.contains { $0.hasPrefix("02 Counter  ") && $0.hasSuffix("  State.swift is missing") })
  }

  @Test func `what is next is one sentence and what to type`() {
    func next(_ statuses: [StepResult.Status], isPart: Bool = false) -> [String] {
      let board = ChapterBoard(
        chapter: tasks, result: .graded(verdicts(statuses)), style: .plain, isPart: isPart)
      return board.nextSteps
    }
    #expect(
      next([.passed, .failed]) == [
        "Next: 1.2 At once.", "  swift run workbook check 1    when it is changed",
        "  swift run workbook hint 1.2   if you are stuck",
      ])
    #expect(
      next([.failed, .failed]) == [
        "Next: 1.1 In turn.", "  swift run workbook check 1     when it is changed",
        "  swift run workbook hint 1.1    if you are stuck",
        "  swift run workbook check 1.2   the next mistake in full",
      ])
    #expect(
      next([.todo]) == [
        "Next: write 1.1 In turn in Chapters/01-Tasks/State.swift:32. Chapters/01-Tasks/README.md "
          + "explains", "it.", "  swift run workbook check 1    when it is written",
        "  swift run workbook hint 1.1   if you are stuck",
      ])
    #expect(
      next([.passed]) == [
        "Chapter 1 is done. Chapters/02-Counter/README.md goes on from here.",
        "  swift run workbook simulate 1   your tasks at work, in virtual time",
        "  swift run workbook check 2      the next chapter: Counter",
      ])
    #expect(
      next([.passed], isPart: true) == [
        "Passed. The next step is 1.2 At once.",
        "  swift run workbook check 1.2   when it is written",
        "  swift run workbook check 1     the whole chapter",
      ])
  }

  @Test func `an extra step is counted apart, and keeps no chapter open`() {
    let chapter = Curriculum.chapters[3]
    func board(_ last: StepResult.Status, isPart: Bool = false) -> ChapterBoard {
      let verdicts = chapter.steps.map { step in
        let status = step.isOptional ? last : .passed
        return StepResult(
          step: step, status: status,
          violation: status == .failed
            ? RuleViolation(Rule("4.11.rule", "The rule.", section: "§1"), "It happened.") : nil,
          unimplementedStep: status == .todo ? step.heading : nil)
      }
      return ChapterBoard(
        chapter: chapter, result: .graded(isPart ? Array(verdicts.suffix(1)) : verdicts),
        style: .plain, isPart: isPart)
    }
    #expect(board(.todo).isDone)
    #expect(board(.todo).lines[0].hasSuffix("   10 of 10 steps"))
    #expect(
      board(.todo).lines.last == "  ○ 4.11 Fast log backtracking: extra, not written yet")
    #expect(board(.todo).nextSteps[0].hasPrefix("Chapter 4 is done."))
    #expect(
      board(.todo).nextSteps.contains {
        $0.hasPrefix("  swift run workbook hint 4.11 ")
          && $0.hasSuffix("   extra: Fewer round trips")
      })
    #expect(board(.passed).lines[0].hasSuffix("   10 of 10 steps, 1 extra"))
    #expect(!board(.failed).isDone)
    #expect(board(.failed).nextSteps[0] == "Next: 4.11 Fast log backtracking.")
    #expect(!board(.todo, isPart: true).isDone)
  }

  @Test func `the JSON has every key in every step`() throws {
    let report = GradeReport(chapter: tasks, result: .graded(verdicts([.passed, .failed, .todo])))
    #expect(
      try report.json == #"{"chapter":1,"steps":["#
        + #"{"extra":false,"file":null,"line":null,"message":null,"picture":null,"rule":null,"section":null,"#
        + #""status":"passed","step":"1.1","title":"In turn"},"#
        + #"{"extra":false,"file":"Chapters/01-Tasks/State.swift","line":32,"message":"It happened.","#
        + #""picture":null,"rule":"1.2.rule","section":"§1","status":"failed","step":"1.2","title":"At once"},"#
        + #"{"extra":false,"file":"Chapters/01-Tasks/State.swift","line":32,"message":"not written yet","#
        + #""picture":null,"rule":null,"section":null,"status":"todo","step":"1.3","title":"Many"}]}"#
    )
    let broken = GradeReport(
      chapter: tasks, result: .problem(.missing(tasks.statePath)))
    #expect(
      try broken.json
        == #"{"chapter":1,"problem":"Chapters/01-Tasks/State.swift is missing. "#
        + #"`swift run workbook reset 1` puts the skeleton there.","steps":[]}"#)
  }

  @Test func `steps in a row that pass, or are not written yet, share a line`() {
    let verdicts = verdicts([.passed, .passed, .failed, .passed, .todo, .todo, .todo])
    let board = ChapterBoard(
      chapter: tasks, result: .graded(verdicts), style: .plain, isShort: true)
    #expect(
      board.lines.dropFirst().filter { !$0.hasPrefix("     ") } == [
        "  ✓ 1.1 to 1.2", "  ✗ 1.3  Many", "  ✓ 1.4  Never block",
        "  ○ 1.5 to 1.7: not written yet",
      ])
  }

  @Test func `what the code of a passed step prints is shown, or where to read it`() {
    let verdict = StepResult(step: tasks.steps[0], status: .passed, printed: ["reading a"])
    func lines(isPart: Bool) -> [String] {
      ChapterBoard(
        chapter: tasks, result: .graded([verdict]), style: .plain, isPart: isPart
      ).lines
    }
    #expect(lines(isPart: true).last == "           reading a")
    #expect(
      lines(isPart: false).last == "  `swift run workbook check 1.1` shows what your code printed.")
  }

  @Test func `a long line goes on in the next one`() {
    let narrow = TextStyle(width: 40, usesColor: true)
    let line = "  " + narrow.failure("✗") + " 1.1  In turn — not written yet (a/b/c:32)"
    #expect(
      narrow.fitted(line) == ["  ✗ 1.1  In turn — not written yet", "    (a/b/c:32)"])
    #expect(TextStyle.plain.fitted(line) == [line])
  }
}
