import Curriculum
import Foundation
import Grading
import SwiftSource
import TestSupport
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// What `diff` does to keep a mentor's attention on the bug.
@Suite(.concurrent) struct DiffFocusTests {
  private let snapshots: Chapter = Curriculum.chapters[8]
  private let bug: (old: String, new: String) = (
    "rewriteWAL(with: state)", "rewriteWAL(with: persistentState)"
  )

  private func lines(
    of step: StepID, for answer: String, width: Int = 200, blaming name: String? = nil
  ) throws -> [String] {
    let solution: ReferenceSolution = try SolutionSet.current.reference(for: snapshots)
    var diff = ChapterDiff(chapter: snapshots, learner: answer, solution: solution)
    diff.blamedKeys = Set(solution.regions.map(\.declaration).filter { $0.name == name }.map(\.key))
    return diff.lines(
      for: snapshots.steps.first { $0.id == step }, style: TextStyle(width: width, usesColor: false)
    )
  }

  private func solution() throws -> String {
    try SolutionSet.current.text(of: "State.swift", in: snapshots)
  }

  /// Returns the code of the added and removed lines.
  private func changes(in lines: [String]) -> [String] {
    lines.filter { $0.hasPrefix("    -") || $0.hasPrefix("    +") }
      .map { $0.dropFirst(5).trimmingCharacters(in: .whitespaces) }
  }

  @Test(arguments: [true, false])
  func `optional code is compared only if the learner has it`(hasOptionalCode: Bool) throws {
    var answer: String = try solution().replacing(bug.old, with: bug.new)
    if !hasOptionalCode {
      answer = answer.replacing(/[ ]*\/\/ Optional \(5\.11\).*\n.*\n.*\n/, with: "")
        .replacing(/[ ]*\/\/ Optional: the snapshot.*\n(?:.*\n){5}/, with: "")
    }
    let shown: [String] = try lines(of: "9.5", for: answer)
    #expect(changes(in: shown) == ["try await \(bug.new)", "try await \(bug.old)"])
    #expect(shown.count { $0.contains("// Optional") } == (hasOptionalCode ? 2 : 0))
  }

  @Test func `the blamed function comes first`() throws {
    let answer: String = try solution().replacing(/(func (?:recover|replay)\([^{]*\{\n)/) {
      "\($0.1)    _ = 0\n"
    }
    for (name, other) in [("recover", "replay"), ("replay", "recover")] {
      let headings: [String] = try lines(of: "9.6", for: answer, blaming: name)
        .compactMap { $0.prefixMatch(of: /[ ]{2}(recover|replay)\b/).map { String($0.1) } }
      #expect(headings == [name, other])
    }
  }

  @Test func `a long line breaks at spaces, and its other rows are marked`() throws {
    let words: [String] = (1...12).map { "value\($0)" }
    let statement: String = "_ = " + words.joined(separator: " + ")
    let answer: String = try solution().replacing("try await \(bug.old)", with: statement)
    let rows: [String] = try lines(of: "9.5", for: answer, width: 50).filter {
      $0.hasPrefix("    -")
    }
    #expect(rows.count > 2 && rows.allSatisfy { $0.count <= 50 })
    #expect(rows.dropFirst().allSatisfy { $0.hasPrefix("    -   ↳ ") })
    #expect(changes(in: rows).joined(separator: " ").replacing("↳ ", with: "") == statement)
  }
}
