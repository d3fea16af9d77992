internal import Curriculum
internal import Foundation
package import Grading
internal import Platform

/// Where a chapter stood when it was last graded as a whole. It's never used as a verdict.
///
/// Without it, each hint would wait for the whole chapter to be graded again.
package struct LastGrade: Codable {
  private struct Entry: Codable {
    let status: StepResult.Status
    let diagnosis: StepResult.Diagnosis?
  }

  private let digest: String
  private let entries: [Entry]

  package init(_ results: [StepResult], of code: Submission) {
    digest = Self.digest(of: code)
    entries = results.map { result in
      guard result.isFailure, let culprit = Curriculum.step(result.nextStepID.description)?.step
      else { return Entry(status: result.status, diagnosis: result.diagnosis) }
      return Entry(status: result.status, diagnosis: .bugInStep(culprit))
    }
  }

  /// Returns the saved grade, or nil if it's missing or was for other code.
  init?(of code: Submission, context: CommandContext) {
    guard let data = try? Data(contentsOf: context.url(Self.path(for: code.chapter))),
      let saved = try? JSONDecoder().decode(Self.self, from: data),
      saved.digest == Self.digest(of: code)
    else { return nil }
    self = saved
  }

  /// Returns results that lead to the same next step as the original ones, but explain nothing.
  func results(of chapter: Chapter) -> [StepResult] {
    zip(chapter.steps, entries).map { step, entry in
      StepResult(step: step, status: entry.status, diagnosis: entry.diagnosis)
    }
  }

  package func save(for chapter: Chapter, context: CommandContext) {
    guard context.learnerWork == nil, let data = try? JSONEncoder().encode(self) else { return }
    try? context.write(String(decoding: data, as: UTF8.self), to: Self.path(for: chapter))
  }

  private static func path(for chapter: Chapter) -> String {
    ".build/grades/\(chapter.folder).json"
  }

  /// The version stands for the graders, and the required steps depend on the track.
  private static func digest(of code: Submission) -> String {
    let inputs: [String] = [WorkbookVersion.current] + code.chapter.requiredSteps.map(\.number)
    return code.digest(context: inputs.joined(separator: " "))
  }
}
