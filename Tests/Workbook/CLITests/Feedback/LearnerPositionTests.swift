import Curriculum
import Grading
import Platform
import Testing

@testable import Feedback

/// Every combination of three chapters' states, with each chapter saved last.
@Suite(.concurrent) struct LearnerPositionTests {
  enum Stage: CaseIterable {
    case untouched, partlyWritten, failing, failingOptionalStep, notCompiling, done

    var isFinished: Bool { self == .done || self == .failingOptionalStep }
  }

  /// A chapter whose steps have plain statuses, so that a test can follow the advice.
  private struct Work {
    let chapter: Chapter
    let stage: Stage
    var statuses: [Step: StepResult.Status] = [:]
    var compiles: Bool
    var savedAt: Duration?

    var optional: Step { chapter.steps.filter(\.isOptional)[0] }
    var firstRequired: Step { chapter.requiredSteps[0] }
    var secondRequired: Step { chapter.requiredSteps[1] }
    var lastRequired: Step { chapter.prerequisiteSteps[chapter.prerequisiteSteps.count - 1] }

    init(_ chapter: Chapter, at stage: Stage, savedAt: Duration) {
      self.chapter = chapter
      self.stage = stage
      self.savedAt = stage == .untouched ? nil : savedAt
      compiles = stage != .notCompiling
      if stage.isFinished {
        for step in chapter.requiredSteps { statuses[step] = .passed }
      }
      if stage == .partlyWritten { statuses[firstRequired] = .passed }
      if stage == .failingOptionalStep { statuses[optional] = .failed }
      // Unwritten steps and a failing optional one are there to be chosen by mistake.
      if stage == .failing || stage == .notCompiling {
        statuses[optional] = .failed
        statuses[lastRequired] = .crashed
      }
    }

    var expectedStep: Step? {
      switch stage {
      case .untouched: firstRequired
      case .partlyWritten, .notCompiling: secondRequired
      case .failing: lastRequired
      case .failingOptionalStep: optional
      case .done: nil
      }
    }

    var result: ChapterResult {
      guard compiles else {
        var error = CompileError(
          position: SourcePosition(file: chapter.statePath, line: 1), message: "error: a typo")
        error.steps = [secondRequired]
        return .problem(.doesNotCompile([error]))
      }
      return .graded(
        chapter.steps.map { step in
          statuses[step].map { StepResult(step: step, status: $0) } ?? .unwritten(step)
        })
    }

    var state: ChapterState {
      var state = ChapterState(chapter, result: result)
      state.savedAt = savedAt
      return state
    }
  }

  /// These all have an optional step.
  private static let chapters: [Chapter] = [1, 2, 4].compactMap(Curriculum.chapter)

  /// Returns the learners whose first chapter is at a stage. The last of each four has a tie.
  private func learners(startingAt first: Stage) -> [[Work]] {
    var learners: [[Work]] = []
    for second in Stage.allCases {
      for third in Stage.allCases {
        for savedLast in 0...3 {
          learners.append(
            [first, second, third].enumerated().map { index, stage in
              Work(Self.chapters[index], at: stage, savedAt: .seconds(index == savedLast ? 2 : 1))
            })
        }
      }
    }
    return learners
  }

  private func comment(on learner: [Work]) -> Comment {
    "\(learner.map { "\($0.stage) at \($0.savedAt ?? .zero)" })"
  }

  @Test(arguments: Stage.allCases)
  func `the chapter that was saved last is reported, and leads forward first`(first: Stage) {
    for learner in learners(startingAt: first) {
      let position = LearnerPosition(learner.map(\.state))
      let index: Int =
        learner.firstIndex { $0.savedAt == .seconds(2) }
        ?? learner.lastIndex { $0.stage != .untouched } ?? 0
      #expect(position.reported.chapter == learner[index].chapter, comment(on: learner))

      let others: [Work] = Array(learner[(index + 1)...] + learner[..<index])
      let following: Work? =
        others.first { !$0.stage.isFinished } ?? others.first { $0.stage != .done }
      let expected: Step? = learner[index].expectedStep ?? following?.expectedStep
      #expect(position.nextStep?.id == expected?.id, comment(on: learner))
      #expect(
        position.following?.chapter == (learner[index].stage.isFinished ? following?.chapter : nil),
        comment(on: learner))
    }
  }

  @Test(arguments: Stage.allCases)
  func `following the next step reaches the end`(first: Stage) throws {
    for original in learners(startingAt: first) {
      var learner: [Work] = original
      var saves: Int = 0
      while let next = LearnerPosition(learner.map(\.state)).nextStep {
        saves += 1
        try #require(saves < 40, comment(on: original))
        let id: StepID = try #require(next.id)
        let index: Int = try #require(learner.firstIndex { $0.chapter.number == id.chapter })
        learner[index].savedAt = .seconds(2 + saves)
        learner[index].compiles = true
        if let step = next.result?.step { learner[index].statuses[step] = .passed }
      }
      for work in learner {
        #expect(work.result.passesRequiredSteps, comment(on: original))
        #expect(!work.result.stepResults.contains { $0.isFailure }, comment(on: original))
      }
    }
  }

  @Test(arguments: Stage.allCases)
  func `the status screen puts that step first, and names everything that fails`(first: Stage) {
    let style = TextStyle(width: 80, usesColor: false)
    for learner in learners(startingAt: first) {
      let position = LearnerPosition(learner.map(\.state))
      let scoreboards: [ChapterScoreboard] = learner.map {
        ChapterScoreboard(chapter: $0.chapter, result: $0.result, style: style)
      }
      let lines: [String] = scoreboards.lines(at: position, style: style, height: 24)
      let advice: String = lines.drop { !$0.hasPrefix("Next: ") }.joined(separator: "\n")
      #expect(
        advice.firstMatch(of: /workbook hint (\S+)/).map { String($0.1) }
          == position.nextStep?.id?.description, comment(on: learner))
      let screen: String = lines.suffix(23).joined(separator: " ")
      for failure in scoreboards.flatMap(\.failures) {
        #expect(screen.contains(" \(failure.step.number)"), comment(on: learner))
      }
    }
  }

  @Test func `a failing optional step comes before an unwritten required one`() {
    var work = Work(Self.chapters[0], at: .partlyWritten, savedAt: .zero)
    work.statuses[work.optional] = .failed
    #expect(LearnerPosition([work.state]).nextStep?.id == work.optional.id)
  }

  @Test func `a chapter that's named is reported, whichever was saved last`() {
    let done = Work(Self.chapters[0], at: .done, savedAt: .zero)
    let failing = Work(Self.chapters[1], at: .failing, savedAt: .seconds(1))
    let position = LearnerPosition([done.state, failing.state], named: done.chapter)
    #expect(position.reported.number == 1 && position.following?.number == 2)
  }
}
