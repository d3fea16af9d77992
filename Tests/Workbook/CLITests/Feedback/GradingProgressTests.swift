import Curriculum
import SwiftSource
import Synchronization
import Testing

@testable import Feedback
@testable import Grading

@Suite(.concurrent) struct GradingProgressTests {
  private let chapter: Chapter = Curriculum.chapters[3]

  private func hang(in step: Step) -> StepResult {
    let rule = Rule("4.6.rule", "A rule.", section: "§5.3")
    var result = StepResult(
      step: step, status: .timeout,
      violation: RuleViolation(interruptedRule: rule, "f() never returned."))
    let function: Declaration = SourceFile("func f() {}").declarations[0]
    let suspect = Suspect(function, path: "State.swift", among: [])
    result.relocate(
      to: FaultLocation(suspects: [suspect], evidence: .crashSite, isSlowToRerun: true))
    return result
  }

  @Test func `the first hang is printed at once, and the status line lists them all`() {
    let errors = Mutex<[String]>([])
    let console = Console(
      style: .plain, hasStatusLine: true, printsSlowActivities: true, output: { _ in },
      errors: { text in errors.withLock { $0.append(text) } })
    let progress = GradingProgress(chapter, announcesHangs: true, console: console)
    defer { progress.end() }
    progress.add(hang(in: chapter.steps[9]))
    let notice: String = "Step 4.10 hung. f() never returned. Look in f(): State.swift:1\n"
    #expect(errors.withLock { $0.contains(notice) })
    progress.add(StepResult(step: chapter.steps[0], status: .passed))
    progress.add(hang(in: chapter.steps[5]))
    let written: [String] = errors.withLock { $0 }
    #expect(written.count { $0.hasSuffix("\n") } == 1)
    #expect(written.last?.hasSuffix("3 of 12 steps, 4.6 and 4.10 hung") == true)
  }
}
