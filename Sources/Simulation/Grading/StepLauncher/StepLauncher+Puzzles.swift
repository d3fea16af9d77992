internal import Foundation
internal import Platform

/// Plays a step's puzzles again, to show them move by move.
///
/// That takes a process of its own, because it also runs the learner's servers. Whatever they do
/// there, only the moves decide the verdict.
extension StepLauncher {
  func addPuzzleReport(to result: inout StepResult, of chapter: Chapter, target: GradingTarget)
    async throws
  {
    guard result.status == .passed || result.status == .failed,
      var report = try await playPuzzles(of: chapter, target: target)
    else { return }
    if let rule = result.violation?.rule {
      // Any other rule, such as one about randomness, is reported in the usual way.
      guard report.puzzles.contains(where: { $0.ruleID == rule.id }) else { return }
      report.currentRuleID = rule.id
    }
    if let current = report.currentIndex, !report.isCurrentStarted,
      locator(for: chapter, target: target).declaresStaticFunction(report.puzzles[current].call)
    {
      // A puzzle without moves is unwritten. One whose function is misspelled goes on failing.
      result = StepResult(
        step: result.step, status: .todo, position: result.position,
        diagnosis: .unfinished(UnfinishedStep(result.step)), printedLines: result.printedLines)
    }
    let solved: [Int] = report.puzzles.indices.filter { report.puzzles[$0].isSolved }
    if !solved.isEmpty, target == .learner, let step = try await firstUnfinishedStep(of: chapter) {
      for index in solved { report.puzzles[index].ownServers = .unfinished(step: step.number) }
    }
    if solved.contains(where: { report.puzzles[$0].ownServers.revealsBug }) {
      let check = Suggestion("check \(chapter.number)", "find the bug")
      result.advice.append(Advice(note: "your own servers fail on these moves.", suggestion: check))
    }
    result.puzzleReport = report
  }

  /// Returns the last report that the runner wrote, or nil if the moves can't be played.
  private func playPuzzles(of chapter: Chapter, target: GradingTarget) async throws -> PuzzleReport?
  {
    try await waitForTurn()
    return try await withTemporaryFolder { folder in
      let file: URL = folder.appendingPathComponent("report")
      let request = RunnerRequest(
        .puzzles, chapter, [.subject: target.rawValue, .report: file.path])
      var environment: [String: String] = Self.environment
      environment["SWIFT_BACKTRACE"] = "enable=no"
      let status: ProcessExit = try await program.process(
        request.arguments, environment: environment
      ).run(output: .nullDevice, timeout: timeout)
      try Task.checkCancellation()
      if status == .timedOut { throw Self.timeoutError }
      return try? JSONDecoder().decode(PuzzleReport.self, from: Data(contentsOf: file))
    }
  }
}
