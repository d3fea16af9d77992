import Curriculum
import Grading
import TestSupport
import Testing

/// Tests what the commands assume about the graders, which they don't link.
@Suite(.concurrent) struct OutlineAgreementTests {
  @Test func `the searchable chapters are the ones that have a model checker`() throws {
    let checkable = try Curriculum.chaptersWithGraders.filter {
      $0.grader is any ModelCheckProvider.Type
    }
    #expect(checkable.map(\.chapter) == Curriculum.searchableChapters)
  }
}
