import Curriculum
import Foundation
import Grading
import SwiftSource
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// The verdicts that `diff` takes from a saved grade.
@Suite(.concurrent) struct DiffMarkTests {
  private let tasks: Chapter = Curriculum.chapters[0]

  /// Returns an answer whose first step is wrong, and whose second is only different.
  private func answer() throws -> String {
    let solution: ReferenceSolution = try TestWorkbook.reference(for: tasks)
    let text: String = solution.replacingBodies { region in
      switch region.step {
      case "1.1": ["    []"]
      case "1.2": region.lines(asOf: "1.2")
      default: region.skeleton
      }
    }
    return text.replacing("firstContents", with: "mine")
  }

  /// Returns the lines of a diff that have a mark.
  private func marks(_ command: String, in workbook: TestWorkbook) async -> [String] {
    let output = OutputRecorder()
    var context: CommandContext = workbook.context
    context.console = .capturing(output.add)
    #expect(await workbook.run(command, in: context) == 0)
    #expect(output.text.contains("Different doesn't mean wrong."))
    return output.text.components(separatedBy: "\n").filter { $0.contains(/[✓✗○]/) }
  }

  private let expected: [String] = [
    "1.1 Sequential awaits: differs (✗ fails)", "1.2 Concurrent reads: differs (✓ passes)",
  ]

  @Test(arguments: [Track.full, .short])
  func `a learner's steps are marked until the code changes`(track: Track) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.context.setTrack(track)
    try workbook.write(try answer(), to: tasks.statePath)
    #expect(await marks("diff 1", in: workbook) == [])
    #expect(await workbook.run("check 1", in: try workbook.withProducts()) == 1)
    #expect(await marks("diff 1", in: workbook) == expected)
    #expect(await marks("diff 1.2", in: workbook) == [expected[1]])
    try workbook.write("let limit: Int = 3\n", to: "Chapters/01-Tasks/Helpers.swift")
    #expect(await marks("diff 1", in: workbook) == [])
  }

  @Test(arguments: ["check", "board", "the live board"])
  func `sent work is marked, and nobody else's is`(grader: String) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let ada: String = workbook.url.path + "/ada"
    try workbook.write(try answer(), to: "ada/State (1).swift")
    try workbook.write(try answer().replacing("mine", with: "his"), to: "ben/State.swift")
    let context: CommandContext = try workbook.withProducts()
    switch grader {
    case "check": #expect(await workbook.run("check 1 --of \(ada)", in: context) == 1)
    case "board": #expect(await workbook.run("board \(ada) --chapters 1", in: context) == 0)
    default:
      try await Workshop(
        folders: [ada], chapters: [tasks], context: context, presentation: .projector
      ).refresh()
    }
    #expect(await marks("diff 1 --of \(ada)", in: workbook) == expected)
    #expect(await marks("diff 1 --of \(workbook.url.path)/ben", in: workbook) == [])
    #expect(await marks("diff 1", in: workbook) == [])
    #expect(workbook.list("ada") == ["State (1).swift"])
  }

  @Test func `a shared function is shown under the step that's blamed`() throws {
    let chapter: Chapter = Curriculum.chapters[3]
    let solution: ReferenceSolution = try TestWorkbook.reference(for: chapter)
    let text: String = solution.replacingBodies { region in
      (region.function.hasPrefix("propose") ? ["    mine()"] : []) + region.lines(asOf: "4.9")
    }
    var diff = ChapterDiff(chapter: chapter, learner: text, solution: solution)
    let commitRule: Step = chapter.steps[5]
    let diagnoses: [String: StepResult.Diagnosis] = [
      "4.6": .bugInStep(commitRule), "4.9": .sameCause(as: commitRule),
      "4.10": .bugInStep(commitRule),
    ]
    let results: [StepResult] = chapter.requiredSteps.map { step in
      let diagnosis: StepResult.Diagnosis? = diagnoses[step.number]
      return StepResult(
        step: step, status: diagnosis == nil ? .passed : .failed, diagnosis: diagnosis)
    }
    diff.grade = LastGrade(results, of: Submission([:], chapter: chapter)).results(of: chapter)
    let screen: String = diff.lines(for: nil, style: .plain).joined(separator: "\n")
    for part in [
      "4.2 Accepting commands: differs (✓ passes)\n  See step 4.6 for propose(_:).\n",
      "4.6 The commit rule: differs (✗ fails)\n  propose(_:), shared with 4.2\n    - mine()\n",
      "4.9 Responding to clients: same (✗ fails, see step 4.6)\n",
      "4.10 The cluster: no code of its own (✗ fails, see step 4.6)\n",
    ] {
      #expect(screen.contains(part), "\(screen)")
    }
    #expect(
      diff.advice(for: try ChapterSelection("4.10"), problem: nil, style: .plain).suffix(3) == [
        "Different doesn't mean wrong. The marks are from this code's last grade.",
        "  swift run workbook check 4.10   see why it fails",
        "  swift run workbook diff 4.6     compare the likely cause",
      ])
  }
}
