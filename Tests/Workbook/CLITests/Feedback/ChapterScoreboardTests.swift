import Curriculum
import Foundation
import Grading
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

@Suite(.concurrent) struct ChapterScoreboardTests {
  private let tasks = Curriculum.chapters[0]

  private func stepResults(_ statuses: [StepResult.Status]) -> [StepResult] {
    zip(tasks.steps, statuses).map { step, status in
      let rule = Rule("\(step.number).rule", "The rule.", section: "§1")
      return StepResult(
        step: step, status: status,
        violation: [.passed, .todo].contains(status)
          ? nil : RuleViolation(rule, "It happened.", expected: "right", actual: "wrong"),
        position: status == .passed ? nil : SourcePosition(file: tasks.statePath, line: 32),
        diagnosis: status == .todo ? .unfinished(UnfinishedStep(step)) : nil)
    }
  }

  private func chapter(after finished: Chapter) -> ChapterState? {
    Curriculum.chapter(finished.number + 1).map { ChapterState($0, result: .unwritten($0)) }
  }

  @Test func `the first failure is shown in full, and the others on one line each`() {
    let result = ChapterResult.graded(stepResults([.todo, .failed, .crashed, .passed]))
    let scoreboard = ChapterScoreboard(chapter: tasks, result: result, style: .plain)
    let lines = scoreboard.lines
    #expect(
      lines[0]
        == "01 Tasks                                                        1 of 4 steps")
    #expect(lines.count { $0.contains("The rule.") } == 1)
    #expect(
      lines.suffix(2) == [
        "  ✗ 1.3  Task groups: It happened. (State.swift:32)", "  ✓ 1.4  Wrapping blocking calls",
      ])
    #expect(!scoreboard.isDone)
  }

  @Test func `a one-line failure is truncated between words`() {
    let long = RuleViolation(
      Rule("1.3.rule", "The rule.", section: "§1"), "This sentence is longer than the line.",
      expected: "right", actual: "wrong")
    let stepResults =
      stepResults([.passed, .failed]) + [
        StepResult(
          step: tasks.steps[2], status: .failed, violation: long,
          position: SourcePosition(file: tasks.statePath, line: 32))
      ]
    func last(width: Int) -> String? {
      ChapterScoreboard(
        chapter: tasks, result: .graded(stepResults),
        style: TextStyle(width: width, usesColor: false)
      ).lines.last
    }
    #expect(last(width: 67) == "  ✗ 1.3  Task groups: This sentence is longer … (State.swift:32)")
    #expect(last(width: 47) == "  ✗ 1.3  Task groups: This … (State.swift:32)")
  }

  @Test func `a blocked step names its prerequisite even if the todo has an old title`() {
    let stepResults =
      stepResults([.todo]) + [
        StepResult(
          step: tasks.steps[1], status: .todo,
          position: SourcePosition(file: tasks.statePath, line: 32),
          diagnosis: .unfinished(UnfinishedStep(Step("1.1", "In turn", []))))
      ]
    let scoreboard = ChapterScoreboard(chapter: tasks, result: .graded(stepResults), style: .plain)
    #expect(
      scoreboard.lines.suffix(2) == [
        "  ○ 1.1  Sequential awaits: not implemented yet (Chapters/01-Tasks/State.swift:32)",
        "  ○ 1.2  Concurrent reads: blocked by 1.1",
      ])
  }

  @Test func `only the current chapter's steps are listed`() {
    func lines(_ statuses: [StepResult.Status]) -> [String] {
      let scoreboards = zip(Curriculum.chapters, statuses).map { chapter, status in
        let stepResults = chapter.steps.map { step in
          StepResult(
            step: step, status: status,
            diagnosis: status == .todo ? .unfinished(UnfinishedStep(step)) : nil)
        }
        return ChapterScoreboard(chapter: chapter, result: .graded(stepResults), style: .plain)
      }
      return scoreboards.lines(style: .plain)
    }
    func steps(_ lines: [String]) -> [Substring] {
      lines.filter { $0.hasPrefix("  ○") || $0.hasPrefix("  ✗") }.map { $0.dropFirst(4).prefix(2) }
    }
    let fresh = lines([.todo, .todo, .todo, .todo])
    #expect(Set(steps(fresh)) == ["1."])
    #expect(fresh.contains { $0.hasPrefix("02 Counter  ") && $0.hasSuffix("  0 of 5 steps") })
    #expect(fresh.contains { $0.hasPrefix("Next: implement 1.1 Sequential awaits.") })
    #expect(Set(steps(lines([.passed, .todo, .todo, .todo]))) == ["2."])
    // A learner who starts with chapter 3 sees chapter 3.
    #expect(Set(steps(lines([.todo, .todo, .failed, .todo]))) == ["3."])
    let done = lines([.passed, .passed, .passed, .passed])
    #expect(steps(done) == [])
    #expect(done.contains("Every step of every chapter passes."))
  }

  @Test func `a chapter that can't be built also gets a one-line summary`() {
    let scoreboards = [
      ChapterScoreboard(chapter: tasks, result: .problem(.missing(tasks.statePath)), style: .plain),
      ChapterScoreboard(
        chapter: Curriculum.chapters[1], result: .graded(stepResults([.failed])), style: .plain),
    ]
    let lines = scoreboards.lines(style: .plain)
    #expect(
      lines.contains { $0.hasPrefix("01 Tasks  ") && $0.hasSuffix("  State.swift is missing") })
  }

  @Test func `the advice is a sentence followed by commands`() {
    func next(_ statuses: [StepResult.Status], isSingleStep: Bool = false) -> [String] {
      let scoreboard = ChapterScoreboard(
        chapter: tasks, result: .graded(stepResults(statuses)), style: .plain,
        isSingleStep: isSingleStep, following: chapter(after: tasks))
      return scoreboard.nextSteps
    }
    #expect(
      next([.passed, .failed]) == [
        "Next: fix 1.2 Concurrent reads.", "  swift run workbook check 1    check your fix",
        "  swift run workbook hint 1.2   if you're stuck",
      ])
    #expect(
      next([.failed, .failed]) == [
        "Next: fix 1.1 Sequential awaits.", "  swift run workbook check 1     check your fix",
        "  swift run workbook hint 1.1    if you're stuck",
        "  swift run workbook check 1.2   see the next failure in full",
      ])
    #expect(
      next([.todo]) == [
        "Next: implement 1.1 Sequential awaits in Chapters/01-Tasks/State.swift:32.",
        "Chapters/01-Tasks/README.md explains it.",
        "  swift run workbook check 1    check your work",
        "  swift run workbook hint 1.1   if you're stuck",
      ])
    #expect(
      next([.passed]) == [
        "Chapter 1 is done. Solutions/01-Tasks/Commentary.md explains the reference solution. "
          + "Continue with",
        "Chapters/02-Counter/README.md.",
        "  swift run workbook simulate 1   \(tasks.suggestions[0].purpose)",
        "  swift run workbook check 2      start chapter 2: Counter",
      ])
    #expect(
      next([.passed], isSingleStep: true) == [
        "Passed. The next step is 1.2 Concurrent reads.",
        "  swift run workbook check 1.2   when its code is ready",
        "  swift run workbook check 1     check the whole chapter",
      ])
  }

  @Test func `after one step passes, the advice names the first that's left to write`() {
    func advice(leaving numbers: [Int]) -> String? {
      var result = StepResult(step: tasks.steps[2], status: .passed)
      result.stepsToWrite = numbers.map { tasks.steps[$0 - 1] }
      return ChapterScoreboard(
        chapter: tasks, result: .graded([result]), style: .plain, isSingleStep: true
      ).nextSteps.first
    }
    let scope: String = "This run didn't grade the earlier steps."
    #expect(advice(leaving: [2, 4]) == "Passed. The next step is 1.2 Concurrent reads. \(scope)")
    #expect(advice(leaving: [7]) == "Passed. The next step is 1.7 Async streams. \(scope)")
    #expect(
      advice(leaving: [])
        == "Passed. The later steps are written too, but this run graded only this one.")
  }

  @Test func `a chapter isn't called done if an optional step finds a bug in a required one`()
    throws
  {
    let chapter: Chapter = try #require(Curriculum.chapter(8))
    func report(blaming diagnosis: StepResult.Diagnosis?) -> String {
      let violation = RuleViolation(
        Rule("8.9.rule", "The rule.", section: "§1"), "It happened.", expected: "a", actual: "b")
      let results: [StepResult] = chapter.steps.map { step in
        step.id == "8.9"
          ? StepResult(step: step, status: .failed, violation: violation, diagnosis: diagnosis)
          : StepResult(step: step, status: .passed)
      }
      return ChapterScoreboard(chapter: chapter, result: .graded(results), style: .plain)
        .report(height: nil).joined(separator: " ").collapsingWhitespace
    }
    let blamed: String = report(blaming: .bugInStep(chapter.steps[5]))
    #expect(blamed.contains("Next: fix 8.6"))
    for words in ["is done", "reset 8.9"] {
      #expect(!blamed.contains(words))
      #expect(report(blaming: nil).contains(words))
    }
  }

  @Test(arguments: [(3, "carry 4"), (4, "finale"), (4, "carry 5")])
  func `a finished chapter suggests what comes next`(number: Int, command: String) throws {
    let chapter = try #require(Curriculum.chapter(number))
    let results = chapter.steps.map { StepResult(step: $0, status: .passed) }
    let board = ChapterScoreboard(
      chapter: chapter, result: .graded(results), style: .plain,
      following: self.chapter(after: chapter))
    #expect(board.nextSteps.contains { $0.hasPrefix("  swift run workbook \(command)") })
  }

  @Test func `the weekend's last chapter leads to the finale before the next chapter`() {
    let chapter: Chapter = Curriculum.chapters[3]
    let board = ChapterScoreboard(
      chapter: chapter,
      result: .graded(chapter.steps.map { StepResult(step: $0, status: .passed) }),
      style: TextStyle(width: 80, usesColor: false), following: self.chapter(after: chapter))
    #expect(
      board.nextSteps == [
        "Chapter 4 is done. It ends the weekend workshop, so the finale is next.",
        "Solutions/04-Replication/Commentary.md explains the reference solution.",
        "Afterward, continue with Chapters/05-Disks/README.md.",
        "  swift run workbook finale    run your servers for real, and crash them",
        "  swift run workbook carry 5   copy your own code into chapter 5",
        "  swift run workbook check 5   start chapter 5: Disks",
      ])
  }

  @Test func `an optional step is counted separately, and isn't needed to finish a chapter`() {
    let chapter = Curriculum.chapters[3]
    func board(_ last: StepResult.Status, isSingleStep: Bool = false) -> ChapterScoreboard {
      let stepResults = chapter.steps.map { step in
        let status = step.isOptional ? last : .passed
        return StepResult(
          step: step, status: status,
          violation: status == .failed
            ? RuleViolation(
              Rule("4.11.rule", "The rule.", section: "§1"), "It happened.", expected: "right",
              actual: "wrong") : nil,
          diagnosis: status == .todo ? .unfinished(UnfinishedStep(step)) : nil)
      }
      return ChapterScoreboard(
        chapter: chapter,
        result: .graded(isSingleStep ? stepResults.filter(\.step.isOptional) : stepResults),
        style: .plain, isSingleStep: isSingleStep)
    }
    #expect(board(.todo).isDone)
    #expect(board(.todo).lines[0].hasSuffix("   11 of 11 steps"))
    #expect(
      board(.todo).lines.contains("  ○ 4.11 Fast log backtracking: optional, not implemented yet"))
    #expect(board(.todo).nextSteps[0].hasPrefix("Chapter 4 is done."))
    #expect(
      board(.todo).nextSteps.joined().collapsingWhitespace
        .contains("swift run workbook hint 4.11 optional: Fast log backtracking"))
    #expect(board(.passed).lines[0].hasSuffix("   11 of 11 steps, plus 1 optional"))
    #expect(!board(.failed).isDone)
    #expect(board(.failed).nextSteps[0] == "Next: fix 4.11 Fast log backtracking.")
    #expect(!board(.todo, isSingleStep: true).isDone)
  }

  @Test func `a note appears wherever results do`() throws {
    let noted = StepResult(
      step: tasks.steps[1], status: .passed, advice: [Advice(note: "it's slow.")])
    let result = ChapterResult.graded(stepResults([.passed]) + [noted])
    let learner = LearnerProgress(name: "ada", results: [(tasks, result)])
    let scoreboard = ChapterScoreboard(chapter: tasks, result: result, style: .plain)
    let outputs: [[String]] = [
      scoreboard.lines, [scoreboard].lines(style: .plain),
      ChapterScoreboard(chapter: tasks, result: result, style: .plain, isSingleStep: true).lines,
      ChapterScoreboard(chapter: tasks, result: result, style: .plain, isCompact: true).lines,
      WorkshopScoreboard(learners: [learner], style: .plain).table,
      [try LearnerReport(learner).json],
    ]
    for lines in outputs { #expect(lines.count { $0.contains("it's slow.") } == 1) }
  }

  @Test func `the JSON has every key in every step`() throws {
    let report = GradeReport(
      chapter: tasks, result: .graded(stepResults([.passed, .failed, .todo])))
    #expect(
      try report.json == #"{"chapter":1,"steps":["#
        + #"{"extra":false,"file":null,"function":null,"isGuess":false,"#
        + #""line":null,"message":null,"notes":[],"picture":null,"#
        + #""ruleID":null,"section":null,"#
        + #""status":"passed","step":"1.1","suspects":[],"title":"Sequential awaits"},"#
        + #"{"extra":false,"file":"Chapters/01-Tasks/State.swift","function":null,"#
        + #""isGuess":false,"line":32,"message":"It happened.","notes":[],"picture":null,"#
        + #""ruleID":"1.2.rule","section":"§1","#
        + #""status":"failed","step":"1.2","suspects":[],"title":"Concurrent reads"},"#
        + #"{"extra":false,"file":"Chapters/01-Tasks/State.swift","function":null,"#
        + #""isGuess":false,"line":32,"message":"not implemented yet","notes":[],"picture":null,"#
        + #""ruleID":null,"section":null,"#
        + #""status":"todo","step":"1.3","suspects":[],"title":"Task groups"}]}"#
    )
    let broken = GradeReport(chapter: tasks, result: .problem(.missing(tasks.statePath)))
    #expect(
      try broken.json
        == #"{"chapter":1,"problem":"Chapters/01-Tasks/State.swift is missing. "#
        + #"Run `swift run workbook reset 1` to restore the skeleton.","steps":[]}"#)
  }

  @Test func `a compact scoreboard merges consecutive passed or unimplemented steps`() {
    let stepResults = stepResults([.passed, .passed, .failed, .passed, .todo, .todo, .todo])
    let scoreboard = ChapterScoreboard(
      chapter: tasks, result: .graded(stepResults), style: .plain, isCompact: true)
    #expect(
      scoreboard.lines.dropFirst().filter { !$0.hasPrefix("     ") } == [
        "  ✓ 1.1 to 1.2", "  ✗ 1.3  Task groups", "  ✓ 1.4  Wrapping blocking calls",
        "  ○ 1.5 to 1.7: not implemented yet",
      ])
  }

  @Test func `a compact scoreboard says which steps pass only so far`() {
    let next: Step = tasks.steps[4]
    let partial: [StepResult] = tasks.steps[2...3].map {
      StepResult(
        step: $0, status: .passed,
        diagnosis: .passingSoFar(needs: UnfinishedStep(next), through: next.id))
    }
    let scoreboard = ChapterScoreboard(
      chapter: tasks, result: .graded(stepResults([.passed, .passed]) + partial), style: .plain,
      isCompact: true)
    #expect(scoreboard.lines.dropFirst() == ["  ✓ 1.1 to 1.2", "  ✓ 1.3 to 1.4, passing so far"])
  }

  @Test(arguments: [200, 201, 5_000, 300_000])
  func `a printed line says so if it's cut`(length: Int) {
    let printed: [String] = CrashLog.printedLines(in: Data(repeating: 0x78, count: length))
    let stepResult = StepResult(step: tasks.steps[0], status: .passed, printedLines: printed)
    #expect(ResultFormatter.lines(for: stepResult).last?.hasSuffix("x…") == (length > 200))
    #expect(printed.last?.hasSuffix("…") == (length > CrashLog.maxLineLength))
  }

  @Test func `the scoreboard shows a passing step's output or explains how to see it`() {
    let stepResult = StepResult(step: tasks.steps[0], status: .passed, printedLines: ["reading a"])
    func lines(isSingleStep: Bool) -> [String] {
      ChapterScoreboard(
        chapter: tasks, result: .graded([stepResult]), style: .plain, isSingleStep: isSingleStep
      ).lines
    }
    #expect(lines(isSingleStep: true).last == "           reading a")
    #expect(
      lines(isSingleStep: false).last
        == "  Run `swift run workbook check 1.1` to see what your code printed.")
  }

  @Test func `a long line is wrapped`() {
    let narrow = TextStyle(width: 40, usesColor: true)
    let line = "  " + narrow.failure("✗") + " 1.1  Sequential awaits: not implemented yet (a:32)"
    #expect(
      narrow.fitted(line) == ["  ✗ 1.1  Sequential awaits: not", "    implemented yet (a:32)"])
    #expect(TextStyle.plain.fitted(line) == [line])
  }
}
