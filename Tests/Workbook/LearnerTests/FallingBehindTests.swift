import Curriculum
import Grading
import Platform
import SwiftSource
import Testing

@testable import CommandSupport
@testable import Feedback

/// Catching up keeps every function that works, as judged by the real compiler and graders.
@Suite(.concurrent) struct FallingBehindTests {
  private typealias Outcome = RewriteSession.Outcome

  /// Every style after each of steps 4.2 to 4.8 with `EXHAUSTIVE=1`, and otherwise two of those.
  private static var stops: [(AnswerStyle, String)] {
    guard Sweep.isExhaustive else { return [(.terse, "4.5"), (.terse, "4.7")] }
    return AnswerStyle.allCases.flatMap { style in (2...8).map { (style, "4.\($0)") } }
  }

  private func step(_ number: String) throws -> Step {
    try #require(Curriculum.chapters.flatMap(\.steps).first { $0.number == number })
  }

  @Test(arguments: stops)
  func `an answer reaches the cluster with all of its functions`(
    _ style: AnswerStyle, _ stop: String
  ) async throws {
    let session = try RewriteSession(grades: true)
    defer { session.workbook.remove() }
    for (path, text) in try style.files(through: step(stop)) {
      try session.workbook.write(text, to: path)
    }
    let outcome: Outcome = try await catchUp(to: "4.10", in: AnswerStyle.chapter, session: session)
    if style == .workingAhead { #expect(!outcome.text.contains("added"), session.comment(outcome)) }
  }

  @Test(
    .exhaustiveOnly,
    arguments: [
      ("4.5", ["4.6", "4.7", "4.10"]), ("5.7", ["5.10"]), ("7.1", ["7.6"]),
      ("7.1", ["7.2", "7.6"]),
    ])
  func `any chapter's functions are kept, however often the learner falls behind`(
    _ stop: String, _ goals: [String]
  ) async throws {
    let session = try RewriteSession(grades: true)
    defer { session.workbook.remove() }
    let last: Step = try step(stop)
    let chapter: Chapter = try #require(Curriculum.chapters.first { $0.steps.contains(last) })
    let learner = try GeneratedLearner(requiredStepsOf: chapter, through: last)
    for (path, text) in try Customization.ownWording.applied(to: learner, seed: 1) {
      try session.workbook.write(text, to: path)
    }
    for goal in goals { try await catchUp(to: goal, in: chapter, session: session) }
  }

  /// Catches up, and expects the steps to pass and each written function to have only gained code.
  @discardableResult
  private func catchUp(to goal: String, in chapter: Chapter, session: RewriteSession) async throws
    -> Outcome
  {
    let outcome: Outcome = try await session.rewrite("reset \(goal) --catch-up", changing: chapter)
    let comment: Comment = session.comment(outcome)
    try #require(outcome.exitCode == 0 && !outcome.text.contains("Replaced"), comment)
    let last: Step = try step(goal)
    let passing: [Step] = try await session.passingSteps(in: outcome.after)
    #expect(chapter.requiredSteps.filter { $0.id <= last.id }.allSatisfy(passing.contains), comment)
    let solution: ReferenceSolution = try SolutionSet.current.reference(for: chapter)
    for region in solution.regions {
      func function(in code: Submission) throws -> SourceFile.Function {
        let versions = solution.implementations(of: region, in: code.sourceFiles)
        return try #require(versions.first?.declaration.function)
      }
      let old: SourceFile.Function = try function(in: outcome.before)
      guard region.state(of: old) == .written else { continue }
      let new: [String] = try function(in: outcome.after).tokens.code
      #expect(new.difference(from: old.tokens.code).removals.isEmpty, comment)
      for call in ["advanceCommitIndex", "applyCommitted"] {
        #expect(new.count { $0 == call } <= 1, comment)
      }
    }
    return outcome
  }
}
