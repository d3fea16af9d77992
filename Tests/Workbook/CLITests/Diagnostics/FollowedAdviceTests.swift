import Curriculum
import Grading
import SwiftSource
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// Follows the compile advice that decides how code behaves, and grades the result.
@Suite(.concurrent) struct FollowedAdviceTests {
  private static let timer: String = """
    timer?.cancel()
    timer = Task {
      do { try await clock.sleep(for: timeout) } catch { return }
      if !Task.isCancelled { action() }
    }
    """

  private static let commitLoop: String = """
    guard role == .leader else { return }
    var index = commitIndex + 1
    while index <= log.lastIndex {
      let copies = 1 + peers.count { matchIndex[$0, default: 0] >= index }
      if copies > (peers.count + 1) / 2, log.term(at: index) == currentTerm { commitIndex = index }
      index += 1
    }
    applyCommitted()
    """

  private static let tick: String = """
    counts[id] = counts.values.max()
    counts[id, default: 0] += 1
    return counts[id, default: 0]
    """

  @Test(
    .fastPath,
    arguments: [
      ("1.9", "restartTimer", timer), ("2.7", "tick", tick),
      ("4.6", "advanceCommitIndex", commitLoop),
    ])
  func `code that follows the advice passes its step`(
    _ number: String, _ name: String, _ body: String
  ) async throws {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    let (chapter, step) = try #require(Curriculum.step(number))
    var code: Submission = Submission(try chapter.solvedSources(in: context), chapter: chapter)
    let file: SourceFile = try #require(code.sourceFiles[chapter.statePath])
    code.setText(
      file.replacingBodies([(try #require(file.find(name)), [body])]), at: chapter.statePath)
    #expect(
      try await ToolchainEvaluator().passingSteps(among: [step], in: code, context: context) == [
        step
      ])
  }
}
