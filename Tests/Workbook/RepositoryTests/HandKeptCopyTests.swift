import Curriculum
import Foundation
import Grading
import Platform
import SwiftSource
import Testing

/// Raises an alarm when a solution changes, for the copies that `skeletons` can't
/// regenerate.
@Suite(.concurrent) struct HandKeptCopyTests {
  /// The file with each declaration's digest from the last time that its copies were reviewed.
  private static let record: String = "Tests/Workbook/reviewed-members.txt"

  private let origins = Curriculum.chapters.flatMap(\.inheritedFiles).flatMap(\.origins)
    .filter { $0.formerName != nil }

  private func solution(of chapter: Chapter) throws -> ReferenceSolution {
    try ReferenceSolution(Page(chapter.solutionPath).text, steps: Page(chapter.stepsPath).text)
  }

  /// Returns the declarations that a chapter's solution has in files that aren't generated.
  private func handWritten(in chapter: Chapter) throws -> [(path: String, member: Declaration)] {
    let provided = chapter.inheritedFiles.filter { $0.chapter == nil }
    return try ([chapter.solutionPath] + provided.map(chapter.solutionPath(of:))).flatMap { path in
      SourceFile(try Page(path).text).declarations.filter { !$0.isType && $0.keyword != "import" }
        .map { (path, $0) }
    }
  }

  @Test func `the hints and adapted copies of every changed member have been reviewed`() throws {
    let reviewed = Set(try Page(Self.record).text.split(separator: "\n").map(String.init))
    let all = try Curriculum.chapters.map { (chapter: $0, declarations: try handWritten(in: $0)) }
    var current: Set<String> = []
    for (chapter, declarations) in all {
      let regions = try solution(of: chapter).regions
      for (_, member) in declarations {
        let steps = regions.first { $0.declaration.key == member.key }?.steps ?? []
        let later = all.filter {
          $0.chapter.inheritedFiles.contains { $0.chapter == chapter.number }
        }
        let copies =
          steps.map { "\(chapter.hintsPath) and \(chapter.stepsPath), step \($0)" }
          + later.flatMap(\.declarations).filter { isCopy($0.member, of: member) }.map(\.path)
        guard !copies.isEmpty else { continue }
        let digest = ContentHash.digest(of: member.code).prefix(8)
        let line = "\(chapter.number) \(member.key) \(digest)"
        current.insert(line)
        guard !reviewed.contains(line) else { continue }
        Issue.record(
          """
          Chapter \(chapter.number)'s \(member.title) has changed. Review these copies:
          \(copies.joined(separator: "\n"))
          Then put this line in \(Self.record):
          \(line)
          """)
      }
    }
    #expect(reviewed.subtracting(current) == [], "Remove these lines from \(Self.record).")
  }

  private func isCopy(_ copy: Declaration, of original: Declaration) -> Bool {
    copy.name == original.name
      ? copy.key == original.key
      : origins.contains { $0.function == copy.name && $0.formerName == original.name }
  }

  @Test func `a starter is the solution to the step that it names`() throws {
    let regions = try Curriculum.chapters.flatMap { try solution(of: $0).regions }
    let starters = regions.compactMap { region in region.starter.map { (region, $0) } }
    #expect(!starters.isEmpty)
    for (region, starter) in starters {
      let source = try #require(
        regions.first {
          $0.declaration.key == region.declaration.key && $0.steps.contains(starter.step)
        })
      let expected = SourceFile(source.lines(asOf: starter.step).joined(separator: "\n")).code
      #expect(
        SourceFile(starter.lines.joined(separator: "\n")).code == expected, "\(region.heading)")
    }
  }
}
