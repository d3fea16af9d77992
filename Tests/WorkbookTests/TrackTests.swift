import Curriculum
import Foundation
import Grading
import Testing

@testable import CLI

/// The short track, and the empty skeletons for learners who design their own state.
@Suite(.concurrent) struct TrackTests {
  private func board(_ chapter: Chapter, passing numbers: Set<String>) -> ChapterBoard {
    let stepResults = chapter.steps.map { step in
      numbers.contains(step.number)
        ? StepResult(step: step, status: .passed)
        : StepResult(step: step, status: .todo, unimplementedStep: step.heading)
    }
    return ChapterBoard(chapter: chapter, result: .graded(stepResults), style: .plain)
  }

  @Test func `the track is remembered until another one is chosen`() throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    #expect(folder.context.chapters == Curriculum.chapters)
    try folder.context.setTrack(.short)
    #expect(folder.context.chapters == Curriculum.shortTrack)
    try folder.context.setTrack(.whole)
    #expect(folder.context.chapters == Curriculum.chapters)
  }

  @Test func `the short track leads through its steps to chapter 3`() {
    let chapters = Curriculum.shortTrack
    #expect(
      board(chapters[0], passing: []).nextSteps[0].hasPrefix("Next: implement 1.6 Continuations."))
    #expect(board(chapters[0], passing: ["1.6"]).nextSteps[0].hasPrefix("Next: implement 1.9 "))
    let tasks = board(chapters[0], passing: ["1.6", "1.9"])
    #expect(tasks.nextSteps[0].hasPrefix("Chapter 1 is done."))
    #expect(!tasks.nextSteps.contains { $0.contains("optional") })
    let counter = board(chapters[1], passing: ["2.2", "2.3", "2.7"])
    let boards = [tasks, counter, board(chapters[2], passing: [])]
    #expect(
      boards.lines(style: .plain).contains {
        $0.hasPrefix("Next: implement 3.1 Adopting a higher term.")
      })
    let passed = ChapterBoard(
      chapter: chapters[1],
      result: .graded([StepResult(step: chapters[1].steps[2], status: .passed)]),
      style: .plain, isSingleStep: true)
    #expect(passed.nextSteps[0] == "Passed. The next step is 2.7 A counter per peer.")
  }

  @Test func `a chapter's hint is for a step on the current track`() async throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    try folder.write(
      try String(
        contentsOf: TestWorkbook.repositoryRoot.appendingPathComponent(
          Curriculum.chapters[0].hintsPath),
        encoding: .utf8), to: Curriculum.chapters[0].hintsPath)
    try folder.context.setTrack(.short)
    #expect(await folder.run("hint 1") == 0)
    #expect(folder.output.text.hasPrefix("1.6 Continuations: hint 1 of 3"))
  }

  @Test(arguments: [3, 4, 7])
  func `an empty skeleton has the solution's public members without their bodies`(
    _ number: Int
  ) async throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    let chapter = try #require(Curriculum.chapter(number))
    let before = try folder.read(chapter.statePath)
    #expect(await folder.run("reset \(number) --empty") == 0)
    #expect(
      folder.output.text.hasPrefix("Reset \(chapter.statePath) to an empty skeleton.\n"))
    let backups = folder.list(".workbook/backups/\(chapter.folder)")
    #expect(backups.count == chapter.paths.count)
    let backup = try #require(backups.first { $0.hasPrefix("State.") })
    #expect(try folder.read(".workbook/backups/\(chapter.folder)/\(backup)") == before)
    for (path, solution) in zip(chapter.paths, chapter.solutionPaths) {
      let expected = try folder.read(solution).components(separatedBy: "\n")
        .filter { $0.hasPrefix("  public ") }
      let lines = try folder.read(path).components(separatedBy: "\n")
      let members = lines.filter { $0.hasPrefix("  public ") }
      #expect(members.count == expected.count)
      // Every body consists of just a `todo`.
      let bodies = lines.filter { $0.hasPrefix("    ") && !$0.hasPrefix("    _ ") }
      #expect(!bodies.isEmpty && bodies.allSatisfy { $0.hasPrefix("    todo(\"") })
    }
    #expect(await folder.run("reset \(number) --empty") == 0)
    #expect(folder.output.text.contains("already matches an empty skeleton."))
  }
}
