import Curriculum
import Foundation
import Grading
import Platform
import Testing

@testable import Feedback
@testable import MutationTesting

/// Lists every diff in the catalogs that no longer applies. A sampled `certify` run would miss most.
@Suite(.concurrent) struct CatalogPatchTests {
  @Test(arguments: Curriculum.chapters.map(\.number))
  func `every entry applies to the current solution`(_ number: Int) throws {
    let chapter: Chapter = try #require(Curriculum.chapter(number))
    let context: CommandContext = CommandContext(
      root: .repositoryRoot, console: .capturing { _ in })
    #expect(try Catalog.entries(of: [chapter], in: context).count > 100)
  }
}
