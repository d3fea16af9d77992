internal import Curriculum
internal import Foundation
package import Grading
internal import Platform
internal import Releases

/// Where a chapter stood when it was last graded as a whole. It's never used as a verdict.
///
/// Without it, each hint would wait for the whole chapter to be graded again, and `diff` couldn't
/// mark the steps that fail.
package struct LastGrade: Codable {
  private struct Entry: Codable {
    let status: StepResult.Status
    let diagnosis: StepResult.Diagnosis?
  }

  private let digest: String
  private let entries: [Entry]
  /// The key of the function that each failure blamed first.
  package let blamedKeys: Set<String>

  package init(_ results: [StepResult], of code: Submission) {
    digest = Self.digest(of: code)
    blamedKeys = Set(results.filter(\.isFailure).compactMap { $0.location?.suspects.first?.key })
    entries = results.map { result in
      if case .sameCause = result.diagnosis {
        return Entry(status: result.status, diagnosis: result.diagnosis)
      }
      guard result.isFailure, let culprit = Curriculum.step(result.nextStepID.description)?.step
      else { return Entry(status: result.status, diagnosis: result.diagnosis) }
      return Entry(status: result.status, diagnosis: .bugInStep(culprit))
    }
  }

  /// Returns the grade of the learner's own chapter, or nil if it's missing or was for other code.
  init?(of code: Submission, context: CommandContext) {
    self.init(at: context.url(Self.path(for: code.chapter)), digest: Self.digest(of: code))
  }

  private init?(at file: URL, digest: String) {
    guard let data = try? Data(contentsOf: file),
      let saved = try? JSONDecoder().decode(Self.self, from: data), saved.digest == digest
    else { return nil }
    self = saved
  }

  /// Returns the saved grade of exactly this code, whoever it came from.
  package static func find(for code: Submission, in context: CommandContext) -> LastGrade? {
    let digest: String = digest(of: code)
    return LastGrade(of: code, context: context)
      ?? LastGrade(at: context.url(path(forSentCode: digest)), digest: digest)
  }

  /// Returns results that lead to the same next step as the original ones, but explain nothing.
  package func results(of chapter: Chapter) -> [StepResult] {
    zip(chapter.steps, entries).map { step, entry in
      StepResult(step: step, status: entry.status, diagnosis: entry.diagnosis)
    }
  }

  package func save(for chapter: Chapter, context: CommandContext) {
    guard let data = try? JSONEncoder().encode(self) else { return }
    let isOwn: Bool = context.learnerWork == nil
    let path: String = isOwn ? Self.path(for: chapter) : Self.path(forSentCode: digest)
    try? context.write(String(decoding: data, as: UTF8.self), to: path)
  }

  /// The board grades a temporary copy of sent work, so only its contents can identify it.
  private static func path(forSentCode digest: String) -> String {
    ".build/grades/sent/\(digest).json"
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
