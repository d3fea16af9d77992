import Curriculum
import Foundation
import Grading
import Platform
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

@Suite(.concurrent) struct WatchTests {
  private let tasks = Curriculum.chapters[0]

  private func screen(on console: Console) throws -> WatchScreen {
    let context = CommandContext(root: TestWorkbook.repositoryRoot, console: console)
    return WatchScreen(try ChapterSelection("1"), context: context)
  }

  private func content(_ result: ChapterResult, started: Set<StepID> = []) -> WatchScreen.Content {
    var state = ChapterState(tasks, result: result)
    state.startedSteps = started
    return .result(LearnerPosition([state]))
  }

  private func lines(_ result: ChapterResult, rows: Int, columns: Int = 100) throws -> [String] {
    let output = OutputRecorder()
    let console = Console(
      style: .plain, width: { columns }, height: { rows }, output: output.add, errors: output.add)
    try screen(on: console).show(content(result))
    return output.text.components(separatedBy: "\n").dropLast()
  }

  /// Returns a failure in 1.1 with the given number of facts, followed by unimplemented steps.
  private func stepResults(facts: Int) -> [StepResult] {
    let violation = RuleViolation(
      Rule("1.1.rule", "The rule.", section: "§1"), "It happened.",
      facts: (0..<facts).map { Fact("\($0)", "value") }, expected: "right", actual: "wrong")
    return tasks.steps.enumerated().map { index, step in
      index == 0
        ? StepResult(step: step, status: .failed, violation: violation)
        : StepResult(step: step, status: .todo, diagnosis: .unfinished(UnfinishedStep(step)))
    }
  }

  @Test(arguments: [24, 16, 12, 8], [100, 45])
  func `a failure keeps its values in any window`(_ rows: Int, _ columns: Int) throws {
    let lines: [String] = try lines(.graded(stepResults(facts: 30)), rows: rows, columns: columns)
    #expect(lines.map { ($0.count + columns - 1) / columns }.reduce(0, +) < rows)
    let text: String = lines.joined(separator: "\n").collapsingWhitespace
    for essential in ["✗ 1.1 Sequential awaits It happened.", "expected right actual wrong"] {
      #expect(text.contains(essential))
    }
    #expect(!text.contains(" 0 value"))
  }

  @Test func `advice is dropped before a compile error's explanation`() throws {
    let error = CompileError(
      position: SourcePosition(file: tasks.statePath, line: 1), message: "error: wrong",
      excerpt: SourceExcerpt("code", column: 1), explanation: "This is why.")
    for rows in 8...12 {
      let lines: [String] = try lines(.problem(.doesNotCompile([error])), rows: rows)
      #expect(lines.count < rows && lines.contains("    This is why."))
    }
  }

  @Test func `a hint stays on the screen until its step passes or is reset`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let console = Console(
      style: .plain, isInteractive: true, width: { 80 }, height: { 24 },
      output: workbook.output.add, errors: workbook.output.add)
    var context = CommandContext(root: TestWorkbook.repositoryRoot, console: console)
    context.outputRoot = workbook.url
    let screen = WatchScreen(try ChapterSelection("1"), context: context, readsKeys: { true })
    func shows(_ texts: String...) -> Bool {
      let drawn: String = workbook.output.text.components(separatedBy: "\u{1B}[H").last ?? ""
      let visible: String = drawn.components(separatedBy: "\n").suffix(24).joined()
      return texts.allSatisfy { visible.contains($0) }
    }
    screen.showNextHint()
    screen.show(content(.graded(stepResults(facts: 30))))
    #expect(shows("hint 1 of 3", "It happened.", "h for a hint, q to quit"))
    screen.showNextHint()
    screen.clear()
    #expect(shows("hint 2 of 3") && !shows("It happened."))
    screen.show(.partial(stepResults(facts: 30)[0]))
    screen.show(hangNotice: "Step 1.5 hung.")
    #expect(shows("hint 2 of 3", "It happened.", "Step 1.5 hung.", "still being graded"))
    screen.show(.partial(StepResult(step: tasks.steps[0], status: .passed)))
    #expect(shows("✓ 1.1") && !shows("hint 2 of 3"))
    // The key waits until it's known which step is next.
    screen.showNextHint()
    #expect(!shows("hint 3 of 3"))
    screen.show(content(.graded(stepResults(facts: 0)), started: ["1.1"]))
    #expect(shows("hint 3 of 3"))
    screen.show(content(.unwritten(tasks)))
    #expect(shows("Next: implement 1.1") && !shows("hint 3 of 3"))
  }

  @Test(arguments: [13, 15, 24])
  func `every hint is shown whole, or the screen says where the rest is`(rows: Int) throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let latest: Locked<String> = Locked("")
    let console = Console(
      style: .plain, isInteractive: true, width: { 81 }, height: { rows },
      output: { text in latest.withLock { $0 = text } }, errors: { _ in })
    var context = CommandContext(root: TestWorkbook.repositoryRoot, console: console)
    context.outputRoot = workbook.url
    var visible: String {
      latest.value.components(separatedBy: "\n").suffix(rows).joined(separator: "\n")
    }
    for chapter in Curriculum.chapters.prefix(4) {
      for step in chapter.steps {
        let violation: RuleViolation? = stepResults(facts: 30)[0].violation
        let failure = StepResult(step: step, status: .failed, violation: violation)
        let position = LearnerPosition([ChapterState(chapter, result: .graded([failure]))])
        let screen = WatchScreen(nil, context: context, readsKeys: { true })
        screen.show(.result(position))
        #expect(visible.contains("the terminal taller"))
        for level in 1...3 {
          let (heading, notice) = ("hint \(level) of 3", "Scroll up to read all of hint \(level)")
          screen.showNextHint()
          #expect(visible.contains(heading) != visible.contains(notice), "\(visible)")
          #expect(visible.contains("✗ \(step.number)"), "\(visible)")
          // After a save, the failure comes first.
          screen.clear()
          screen.show(.result(position))
          #expect(visible.contains(heading) || visible.contains(notice), "\(visible)")
          #expect(["The rule.", "right", "wrong"].allSatisfy(visible.contains), "\(visible)")
        }
      }
    }
  }

  @Test func `resizing the window redraws the result`() async throws {
    let output = OutputRecorder()
    let columns: Locked<Int> = Locked(200)
    let console = Console(
      style: .plain, isInteractive: true, width: { columns.value }, output: output.add,
      errors: output.add)
    let screen: WatchScreen = try screen(on: console)
    screen.show(content(.graded(stepResults(facts: 0))))
    try #require(output.text.contains("or press Ctrl-C to stop."))
    let following: Task<Void, any Error> = Task { try await screen.followWindow() }
    defer { following.cancel() }
    columns.withLock { $0 = 55 }
    try await waitUntil { output.text.contains("or press\nCtrl-C") }
  }
}
