import Curriculum
import Foundation
import Grading
import GradingSupport
import SwiftSource
import Testing

extension Test {
  /// Grades the steps in which this experiment could be looping, and returns whether one hangs.
  func runsStepThatHangs() async -> Bool {
    let number: Int? = Int(id.moduleName.trimmingPrefix("Experiments"))
    guard let chapter = number.flatMap(Curriculum.chapter) else { return false }
    var launcher: StepLauncher = .forTests(chapter: chapter, anchor: Anchor.self)
    launcher.writesPages = false
    for step in asyncSteps(of: chapter) {
      let result: StepResult? = try? await launcher.grade(step, of: chapter, target: .learner)
      if result?.status == .timeout { return true }
    }
    return false
  }

  /// Returns the steps with an `async` function that the test calls by name.
  ///
  /// A cluster may never call a given function, so a hang in one says nothing about a long run.
  /// A backtrace wouldn't help, because a loop that's suspended isn't on the stack.
  private func asyncSteps(of chapter: Chapter) -> [Step] {
    let tests: SourceFile = source(at: URL(filePath: sourceLocation.filePath))
    let body: [String] =
      tests.declaration(containingLine: sourceLocation.line - 1)?.tokens.code ?? []
    let answer: SourceFile = source(at: StepLauncher.root.appending(path: chapter.statePath))
    let steps: [Step] = answer.functions
      .filter { $0.result.contains("async") }
      .filter { body.contains($0.name) }
      .compactMap { chapter.step(implementing: $0.signature) }
    return chapter.steps.filter(steps.contains)
  }

  private func source(at file: URL) -> SourceFile {
    SourceFile((try? String(contentsOf: file, encoding: .utf8)) ?? "")
  }
}

private final class Anchor {}
