import Curriculum
import Grading
import SwiftSource
import TestSupport
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// Grades partly solved chapters. `EXHAUSTIVE=1 OWN_TESTS=1` covers every step instead of a sample.
@Suite(.concurrent, .fastPath) struct StepByStepTests {
  private static let chapters: [Chapter] = Curriculum.chapters.filter {
    Sweep.isExhaustive || $0.number == 8
  }

  /// Grades the selected steps of a chapter whose functions have the given bodies.
  private func grade(
    _ number: Int, steps isGraded: (Step) -> Bool, bodies: (ReferenceSolution.Region) -> [String]
  ) async throws -> [StepResult] {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context = try workbook.withProducts()
    var chapter = try workbook.chapter(number)
    var files = try chapter.solvedSources(in: context)
    files[chapter.statePath] = try context.solution(of: chapter).replacingBodies(bodies)
    chapter.steps = chapter.steps.filter(isGraded)
    let result = try await context.withSubmissions([Submission(files, chapter: chapter)]) {
      try await GradingPipeline($0, drawsDiagrams: false).grade(chapter)
    }
    try #require(result.stepResults.count == chapter.steps.count, "\(result)")
    return result.stepResults
  }

  @Test(arguments: chapters.flatMap(\.steps).map(\.id).filter { Sweep.isExhaustive || $0 == "8.4" })
  func `a step passes with only the earlier steps done`(_ step: StepID) async throws {
    let results = try await grade(
      step.chapter, steps: { Sweep.isExhaustive ? $0.id <= step : $0.id == step },
      bodies: { $0.lines(asOf: step.description) })
    #expect(results.filter { $0.status != .passed } == [])
  }

  @Test(.enabled(if: Sweep.isExhaustive), arguments: chapters.map(\.number))
  func `the required steps' final code passes without the optional steps`(_ number: Int)
    async throws
  {
    let chapter = try #require(Curriculum.chapter(number))
    let required = chapter.requiredSteps.map(\.number)
    let lines = try TestWorkbook.reference(for: chapter).lines
    let results = try await grade(
      number, steps: { _ in true },
      bodies: { required.contains($0.step) ? Array(lines[$0.body]) : $0.skeleton })
    #expect(results.filter { !$0.isComplete } == [])
  }

  @Test func `a placeholder is unimplemented, and blocks the steps that need it`() async throws {
    let results = try await grade(
      8, steps: { ["8.5", "8.6"].contains($0.number) },
      bodies: { $0.hasPlaceholder ? [] : $0.lines(asOf: "8.6") })
    #expect(results.map(\.status) == [.todo, .todo])
    #expect(results.map(\.unimplementedStepID) == ["8.5", "8.5"])
  }

  /// Each compilation tries every function's first listed version, then its second, and so on.
  @Test(arguments: Curriculum.chapters.map(\.number))
  func `every earlier version and starter compiles`(_ number: Int) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let chapter = try workbook.chapter(number)
    let solution = try TestWorkbook.reference(for: chapter)
    func earlierVersions(of region: ReferenceSolution.Region) -> [[String]] {
      let versions = [region.starter?.lines].compactMap(\.self) + region.steps.map(region.lines)
      return versions.filter { $0 != Array(solution.lines[region.body]) }
    }
    for index in 0..<(solution.regions.map { earlierVersions(of: $0).count }.max() ?? 0) {
      let text = solution.replacingBodies {
        earlierVersions(of: $0).dropFirst(index).first ?? Array(solution.lines[$0.body])
      }
      try workbook.write(text, to: chapter.statePath)
      let files = chapter.paths.filter { $0 != chapter.compatibilityPath }.map(workbook.context.url)
      let output = try await TestCompiler()
        .output(of: ["-typecheck", "-wmo"], files: files, module: "Chapter")
      #expect(output == [], "version \(index + 1)")
    }
  }
}
