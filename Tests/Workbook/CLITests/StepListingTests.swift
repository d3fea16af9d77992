import Curriculum
import Grading
import SwiftSource
import TestSupport
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// Compiles the code in each `Steps.md`. `VerdictTests` grades it.
@Suite(.concurrent) struct StepListingTests {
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
      let files = chapter.paths.map(workbook.context.url)
      let output = try await TestCompiler()
        .output(of: ["-typecheck", "-wmo"], files: files, module: "Chapter")
      #expect(output == [], "version \(index + 1)")
    }
  }
}
