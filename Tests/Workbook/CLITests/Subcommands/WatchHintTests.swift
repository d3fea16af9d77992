import Curriculum
import Grading
import Platform
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// Whose hint `watch` shows while the chapter doesn't compile.
@Suite(.concurrent) struct WatchHintTests {
  private let chapter: Chapter = Curriculum.chapters[3]
  /// The steps that share `propose`.
  private let sharing: [StepID] = ["4.2", "4.6", "4.11"]

  /// Returns the first line of the screen after `actions`.
  private func firstLine(watching name: String?, after actions: (WatchScreen) -> Void) throws
    -> String
  {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let latest: Locked<String> = Locked("")
    let console = Console(
      style: .plain, output: { text in latest.withLock { $0 = text } }, errors: { _ in })
    var context = CommandContext(root: TestWorkbook.repositoryRoot, console: console)
    context.outputRoot = workbook.url
    let named: ChapterSelection? = try name.map { try ChapterSelection($0) }
    actions(WatchScreen(named, context: context, readsKeys: { true }))
    return String(latest.value.prefix { $0 != "\n" })
  }

  private func typo(in steps: [StepID], started: Set<StepID> = []) -> WatchScreen.Content {
    var error = CompileError(
      position: SourcePosition(file: chapter.statePath, line: 1), message: "error: typo")
    error.steps = chapter.steps.filter { steps.contains($0.id) }
    var state = ChapterState(chapter, result: .problem(.doesNotCompile([error])))
    state.startedSteps = started
    return .result(LearnerPosition([state]))
  }

  private func grade(next: StepID) -> WatchScreen.Content {
    let results: [StepResult] = chapter.steps.map { step in
      StepResult(step: step, status: step.id < next ? .passed : .todo)
    }
    return .result(LearnerPosition([ChapterState(chapter, result: .graded(results))]))
  }

  @Test func `the named step gets the hint, unless the error is clearly another step's`() throws {
    let cases: [([StepID], String)] = [(sharing, "4.6"), ([], "4.6"), (["4.8"], "4.8")]
    for (steps, expected) in cases {
      let line: String = try firstLine(watching: "4.6") { screen in
        screen.show(typo(in: steps))
        screen.showNextHint()
      }
      #expect(line.hasPrefix("\(expected) ") && line.contains("hint 1 of 3"), "\(line)")
    }
  }

  @Test(arguments: [nil, "4"])
  func `the sharing step that was next gets the hint`(name: String?) throws {
    let line: String = try firstLine(watching: name) { screen in
      screen.show(grade(next: "4.6"))
      screen.show(typo(in: sharing, started: ["4.2"]))
      screen.showNextHint()
    }
    #expect(line == "4.6 The commit rule: hint 1 of 3, where to look")
  }

  @Test func `otherwise, the last sharing step that's started gets it`() throws {
    let line: String = try firstLine(watching: nil) { screen in
      screen.show(typo(in: sharing, started: ["4.2", "4.6", "4.7"]))
      screen.showNextHint()
    }
    #expect(line == "4.6 The commit rule: hint 1 of 3, where to look")
  }

  @Test(arguments: [("4.7", "4.7"), ("4.8", "4.9")] as [(StepID, StepID)])
  func `a step that begins in an earlier step's function gets it`(latest: StepID, expected: StepID)
    throws
  {
    let line: String = try firstLine(watching: nil) { screen in
      screen.show(typo(in: ["4.7", "4.9"], started: ["4.6", "4.7", latest]))
      screen.showNextHint()
    }
    #expect(line.hasPrefix("\(expected) ") && line.contains("hint 1 of 3"), "\(line)")
  }

  @Test func `a hint stays through a typo, unless that's in another step`() throws {
    let cases: [([StepID], Bool)] = [
      (sharing, true), ([], true), (["4.8"], false), (["4.7", "4.9"], false),
    ]
    for (steps, stays) in cases {
      let line: String = try firstLine(watching: nil) { screen in
        screen.show(grade(next: "4.6"))
        screen.showNextHint()
        screen.show(typo(in: steps))
      }
      #expect(line.contains("hint 1 of 3") == stays, "\(steps)")
    }
  }
}
