import Curriculum
import Grading
import TestSupport
import Testing

/// Tests what the commands assume about the graders, which they don't link.
@Suite(.concurrent) struct OutlineAgreementTests {
  @Test func `a step waits for exactly the later steps that its checks need`() throws {
    for (chapter, grader) in try Curriculum.chaptersWithGraders {
      for step in chapter.steps {
        let needed: [StepID] = grader.checks(for: step.id, extraRuns: 0).compactMap(\.laterStep)
        let declared: [Step] = chapter.steps.filter { chapter.steps(waitingFor: $0).contains(step) }
        #expect(
          Set(declared.map(\.id)) == Set(needed.filter { $0 > step.id }),
          "Update step \(step.number) in Chapter+WaitingSteps.swift.")
      }
    }
  }

  @Test func `the searchable chapters are the ones that have a model checker`() throws {
    let checkable = try Curriculum.chaptersWithGraders.filter {
      $0.grader is any ModelCheckProvider.Type
    }
    #expect(checkable.map(\.chapter) == Curriculum.searchableChapters)
  }
}
