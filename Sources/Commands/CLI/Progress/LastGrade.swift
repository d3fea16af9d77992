internal import Feedback
internal import Foundation
internal import Grading
internal import Platform

/// Where a chapter stood when it was last graded as a whole.
///
/// It saves grading the same code again just to choose a chapter or a hint, and is never a verdict.
struct LastGrade: Codable {
  private let digest: String
  let isDone: Bool
  /// The number of the step that needs a hint, if there is one.
  let nextStep: String?

  init(_ results: [StepResult], of code: Submission) {
    digest = Self.digest(of: code)
    isDone = ChapterResult.graded(results).passesRequiredSteps
    nextStep = results.reported?.nextStepID.description
  }

  /// Returns the saved grade, or nil if it's missing or was for other code.
  init?(of code: Submission, context: CommandContext) {
    guard let data = try? Data(contentsOf: context.url(Self.path(for: code.chapter))),
      let saved = try? JSONDecoder().decode(Self.self, from: data),
      saved.digest == Self.digest(of: code)
    else { return nil }
    self = saved
  }

  func save(for chapter: Chapter, context: CommandContext) {
    guard context.learnerWork == nil else { return }
    try? context.write(json, to: Self.path(for: chapter))
  }

  private static func path(for chapter: Chapter) -> String {
    ".build/grades/\(chapter.folder).json"
  }

  /// The version stands for the graders, and the required steps depend on the track.
  private static func digest(of code: Submission) -> String {
    var inputs: [String] = [WorkbookVersion.current] + code.chapter.requiredSteps.map(\.number)
    for (path, text) in code.sources.sorted(by: <) { inputs += [path, text] }
    return ContentHash.digest(of: inputs)
  }
}
