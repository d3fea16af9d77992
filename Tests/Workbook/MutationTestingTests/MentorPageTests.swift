import Curriculum
import Foundation
import Grading
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback
@testable import MutationTesting

/// The mentors' pages in `Solutions`.
@Suite(.concurrent) struct MentorPageTests {
  private func page(_ name: String) throws -> [String] {
    let text = try String(
      contentsOf: TestWorkbook.repositoryRoot.appendingPathComponent("Solutions/\(name)"),
      encoding: .utf8
    )
    return text.split(separator: "\n").map(String.init)
  }

  /// Each row must match a catalog entry, so that `certify` verifies the rule in that row.
  @Test func `every common mistake names the rule that catches it`() throws {
    var entries: [String: Mutant] = [:]
    for chapter in Curriculum.chapters {
      let path = "Tests/Mutants/\(chapter.folder).md"
      let text = try String(
        contentsOf: TestWorkbook.repositoryRoot.appendingPathComponent(path), encoding: .utf8)
      for mutant in Catalog(text, file: path).mutants {
        // A heading's anchor is its text without punctuation.
        let rule = (mutant.brokenRule ?? mutant.step.number).replacing(".", with: "")
        entries["../\(path)#\(mutant.name)-\(rule)"] = mutant
      }
    }
    let rows = try page("CommonBugs.md").filter { $0.hasPrefix("| [") }
    #expect(rows.count > 150)
    let link = /\[(?:`(.+?)`|(.+?), passes)\]\((.+?)\)/
    for row in rows {
      let match = try #require(row.firstMatch(of: link), "\(row)")
      if let step = match.2, match.3.hasSuffix("/State.swift") {
        #expect(Curriculum.step(String(step)) != nil, "\(row)")
        continue
      }
      let entry = try #require(entries[String(match.3)], "\(row)")
      #expect(entry.brokenRule == match.1.map(String.init), "\(row)")
      #expect(match.2 == nil || entry.step.number == match.2.map(String.init), "\(row)")
    }
  }

  @Test(arguments: [3, 4])
  func `the weekend's experiments also run on a differently built answer`(number: Int) throws {
    let context = CommandContext(root: TestWorkbook.repositoryRoot, console: .silent)
    let catalog = try Catalog(chapter: #require(Curriculum.chapter(number)), context: context)
    let entries = catalog.mutants.filter { !$0.experiments.isEmpty }
    #expect(entries.count > 5)
    for entry in entries {
      #expect(entry.ports.contains { $0.answer.hasPrefix("Different/") }, "\(entry.name)")
      #expect(!entry.experiments.contains { $0.command.contains("--seed") }, "\(entry.name)")
    }
  }
}
