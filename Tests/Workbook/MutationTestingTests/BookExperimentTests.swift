import Curriculum
import Foundation
import Grading
import Testing

@testable import CommandSupport
@testable import Feedback
@testable import MutationTesting

/// Ties each chapter's "Break it on purpose" table to the catalog, whose commands `certify` runs.
@Suite(.concurrent) struct BookExperimentTests {
  @Test(arguments: Curriculum.chapters.map(\.number))
  func `every experiment leads back to the step that it breaks`(number: Int) throws {
    let context = CommandContext(root: TestWorkbook.repositoryRoot, console: .silent)
    let chapter: Chapter = try #require(Curriculum.chapter(number))
    let entries: [Mutant] = try Catalog(chapter: chapter, context: context).mutants
    let rows = try context.read("Chapters/\(chapter.folder)/README.md").split(separator: "\n")
      .drop { $0 != "### Break it on purpose" }.prefix { !$0.hasPrefix("## ") }
      .compactMap { $0.prefixMatch(of: /\| (\d+\.\d+).*?`swift run workbook (.+?)`/) }
    #expect(rows.count >= 3)
    for row in rows {
      let (step, command) = (String(row.1), String(row.2))
      // Only `check` gives directions, so another command is followed by checking the chapter.
      let check: String = command.hasPrefix("check ") ? command : "check \(number)"
      let isTested: Bool = entries.contains { entry in
        entry.experiments.contains { $0.command == command }
          && entry.experiments.contains { experiment in
            let phrases = experiment.phrases.map { $0.components(separatedBy: " || ")[0] }
            return experiment.command == check && phrases.contains("Next: fix \(step)")
              && phrases.contains("workbook hint \(step)")
          }
      }
      #expect(isTested, "No entry runs `\(command)`, and expects `\(check)` to lead to \(step).")
    }
  }
}
