import Curriculum
import Foundation
import Grading
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// The short track, and the empty skeletons for learners who design their own state.
@Suite(.concurrent) struct TrackTests {
  private func scoreboard(_ chapter: Chapter, passing numbers: Set<String>) -> ChapterScoreboard {
    let stepResults = chapter.steps.map { step in
      numbers.contains(step.number)
        ? StepResult(step: step, status: .passed)
        : StepResult(step: step, status: .todo, diagnosis: .unfinished(UnfinishedStep(step)))
    }
    return ChapterScoreboard(chapter: chapter, result: .graded(stepResults), style: .plain)
  }

  @Test func `a track file from an earlier release selects the full track`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.context.write("whole\n", to: Track.path)
    #expect(workbook.context.track == .full)
  }

  @Test func `the track is remembered until the learner switches tracks`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    #expect(workbook.context.chapters == Curriculum.chapters)
    try workbook.context.setTrack(.short)
    #expect(workbook.context.chapters == Curriculum.shortTrack)
    try workbook.context.setTrack(.full)
    #expect(workbook.context.chapters == Curriculum.chapters)
  }

  @Test func `the short track suggests its own steps and then moves on to chapter 3`() {
    let chapters = Curriculum.shortTrack
    #expect(
      scoreboard(chapters[0], passing: []).nextSteps[0].hasPrefix(
        "Next: implement 1.6 Continuations."))
    #expect(
      scoreboard(chapters[0], passing: ["1.6"]).nextSteps[0].hasPrefix("Next: implement 1.9 "))
    let tasks = scoreboard(chapters[0], passing: ["1.6", "1.9"])
    #expect(tasks.nextSteps[0].hasPrefix("Chapter 1 is done."))
    #expect(!tasks.nextSteps.contains { $0.contains("hint 1.1 ") })
    let counter = scoreboard(chapters[1], passing: ["2.2", "2.3", "2.7"])
    let scoreboards = [tasks, counter, scoreboard(chapters[2], passing: [])]
    #expect(
      scoreboards.lines(style: .plain).contains {
        $0.hasPrefix("Next: implement 3.1 Adopting a higher term.")
      })
    let passed = ChapterScoreboard(
      chapter: chapters[1],
      result: .graded([StepResult(step: chapters[1].steps[2], status: .passed)]),
      style: .plain, isSingleStep: true)
    #expect(passed.nextSteps[0].hasPrefix("Passed. The next step is 2.7 A counter per peer."))
  }

  @Test func `hint picks a step on the current track`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.copyHints(of: Curriculum.chapters[0])
    try workbook.context.setTrack(.short)
    #expect(await workbook.run("hint 1") == 0)
    #expect(workbook.output.text.hasPrefix("1.6 Continuations: hint 1 of 3"))
  }

  @Test(arguments: [3, 4, 7])
  func `an empty skeleton has the solution's public members without their bodies`(
    _ number: Int
  ) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let chapter = try #require(Curriculum.chapter(number))
    let before = try workbook.read(chapter.statePath)
    #expect(await workbook.run("reset \(number) --empty") == 0)
    #expect(
      workbook.output.text.hasPrefix("Reset \(chapter.statePath) to an empty skeleton.\n"))
    let backups = workbook.list(".workbook/backups/\(chapter.folder)")
    #expect(backups.count == chapter.paths.count)
    let backup = try #require(backups.first { $0.hasPrefix("State.") })
    #expect(try workbook.read(".workbook/backups/\(chapter.folder)/\(backup)") == before)
    for (path, solution) in zip(chapter.paths, chapter.solutionPaths) {
      let expected = try workbook.read(solution).components(separatedBy: "\n")
        .filter { $0.hasPrefix("  public ") }
      let lines = try workbook.read(path).components(separatedBy: "\n")
      let members = lines.filter { $0.hasPrefix("  public ") }
      #expect(members.count == expected.count)
      // Every body consists of just comments and a `todo`, or a puzzle's empty list of moves.
      let bodies = lines.filter { $0.hasPrefix("    ") && !$0.hasPrefix("    _ ") }
      #expect(bodies.contains { $0.hasPrefix("    // TODO: ") })
      let starts: [String] = ["    todo(\"", "    // ", "    return []"]
      #expect(bodies.allSatisfy { starts.contains(where: $0.hasPrefix) })
    }
    #expect(await workbook.run("reset \(number) --empty") == 0)
    #expect(workbook.output.text.contains("already matches an empty skeleton."))
  }
}
