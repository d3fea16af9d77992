import Curriculum
import Foundation
import Grading
import Testing

@testable import CLI

/// The short way to Raft, and chapters in a learner's own design.
@Suite(.concurrent) struct WayTests {
  private func board(_ chapter: Chapter, passing numbers: Set<String>) -> ChapterBoard {
    let verdicts = chapter.steps.map { step in
      numbers.contains(step.number)
        ? StepResult(step: step, status: .passed)
        : StepResult(step: step, status: .todo, unimplementedStep: step.heading)
    }
    return ChapterBoard(chapter: chapter, result: .graded(verdicts), style: .plain)
  }

  @Test func `the way is remembered until another one is chosen`() throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    #expect(folder.context.chapters == Curriculum.chapters)
    try folder.context.setTrack(.short)
    #expect(folder.context.chapters == Curriculum.shortTrack)
    try folder.context.setTrack(.whole)
    #expect(folder.context.chapters == Curriculum.chapters)
  }

  @Test func `the short way leads from step to step, and on to chapter 3`() {
    let ways = Curriculum.shortTrack
    #expect(
      board(ways[0], passing: []).nextSteps[0].hasPrefix("Next: write 1.6 A value handed over."))
    #expect(board(ways[0], passing: ["1.6"]).nextSteps[0].hasPrefix("Next: write 1.9 "))
    let tasks = board(ways[0], passing: ["1.6", "1.9"])
    #expect(tasks.nextSteps[0].hasPrefix("Chapter 1 is done."))
    #expect(!tasks.nextSteps.contains { $0.contains("extra") })
    let counter = board(ways[1], passing: ["2.2", "2.3", "2.7"])
    let boards = [tasks, counter, board(ways[2], passing: [])]
    #expect(
      boards.lines(style: .plain).contains {
        $0.hasPrefix("Next: write 3.1 Adopting a higher term.")
      })
    let passed = ChapterBoard(
      chapter: ways[1], result: .graded([StepResult(step: ways[1].steps[2], status: .passed)]),
      style: .plain, isPart: true)
    #expect(passed.nextSteps[0] == "Passed. The next step is 2.7 A counter per peer.")
  }

  @Test func `a hint for a chapter is for a step of the way`() async throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    try folder.write(
      try String(
        contentsOf: TestWorkbook.repositoryRoot.appendingPathComponent(
          Curriculum.chapters[0].hintsPath),
        encoding: .utf8), to: Curriculum.chapters[0].hintsPath)
    try folder.context.setTrack(.short)
    #expect(await folder.run("hint 1") == 0)
    #expect(folder.output.text.hasPrefix("1.6 A value handed over: hint 1 of 3"))
  }

  @Test(arguments: [3, 4, 7])
  func `an empty file has what the reference shows to others, and no body`(
    _ number: Int
  ) async throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    let chapter = try #require(Curriculum.chapter(number))
    let before = try folder.read(chapter.statePath)
    #expect(await folder.run("reset \(number) --empty") == 0)
    #expect(
      folder.output.text.hasPrefix("\(chapter.statePath) is ready for your own design now.\n"))
    let backups = folder.list(".workbook/backups/\(chapter.folder)")
    #expect(backups.count == chapter.paths.count)
    let kept = try #require(backups.first { $0.hasPrefix("State.") })
    #expect(try folder.read(".workbook/backups/\(chapter.folder)/\(kept)") == before)
    for (path, solution) in zip(chapter.paths, chapter.solutionPaths) {
      let shown = try folder.read(solution).components(separatedBy: "\n")
        .filter { $0.hasPrefix("  public ") }
      let lines = try folder.read(path).components(separatedBy: "\n")
      let members = lines.filter { $0.hasPrefix("  public ") }
      #expect(members.count == shown.count)
      // Between the heads of functions there is nothing but a `todo` each.
      let bodies = lines.filter { $0.hasPrefix("    ") && !$0.hasPrefix("    _ ") }
      #expect(!bodies.isEmpty && bodies.allSatisfy { $0.hasPrefix("    todo(\"") })
    }
    #expect(await folder.run("reset \(number) --empty") == 0)
    #expect(folder.output.text.contains("is ready for your own design already."))
  }
}
