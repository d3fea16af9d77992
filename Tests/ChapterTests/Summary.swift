import Curriculum
import Foundation
import Grading
import GradingSupport
import SwiftSource
import Synchronization
import Testing

/// Reports overall progress when `swift test` runs without a filter.
///
/// Swift Testing's own totals mislead: they count canceled tests (unimplemented steps) as passed.
@Suite struct Summary {
  @Test func `at least one step is implemented`() async throws {
    var statuses: [StepResult.Status] = []
    for chapter in Curriculum.chapters {
      for step in chapter.steps {
        statuses.append(try await results.result(for: step, chapter: chapter).status)
      }
    }
    let passed = statuses.count { $0 == .passed }
    let unimplemented = statuses.count { $0 == .todo }
    if unimplemented == statuses.count, try Curriculum.chapters.allSatisfy(hasEveryTodo) {
      throw StepFailure(
        description: "Nothing has been implemented yet. To get started, read "
          + "Chapters/01-Tasks/README.md and run `swift run workbook check 1.1`.")
    }
    let failed = statuses.count - passed - unimplemented
    printAtExit(
      "\(passed) of \(statuses.count) steps passed, \(failed) failed, "
        + "and \(unimplemented) \(unimplemented == 1 ? "is" : "are") not implemented yet.")
  }

  /// Returns whether the chapter still has all of its `todo` calls.
  ///
  /// A `todo` status isn't enough to tell, because an implemented step also gets that status if it
  /// depends on an unimplemented step.
  private func hasEveryTodo(_ chapter: Chapter) throws -> Bool {
    func readFile(_ path: String) throws -> String {
      try String(contentsOf: StepRunner.root().appendingPathComponent(path), encoding: .utf8)
    }
    func todoCount(_ text: String) -> Int { text.components(separatedBy: "todo(\"").count - 1 }
    let skeleton = try chapter.solution(reading: readFile).skeleton
    return try todoCount(readFile(chapter.statePath)) >= todoCount(skeleton)
  }
}

private let lastLine = Mutex("")

/// Prints a line below Swift Testing's own summary, where people look for the result.
private func printAtExit(_ line: String) {
  lastLine.withLock { $0 = line }
  atexit { print(lastLine.withLock { $0 }) }
}
