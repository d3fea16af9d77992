internal import Grading
internal import SwiftSource

/// A mutant or a variant as a learner's files, and the steps to grade it on.
struct GradingJob: Sendable {
  let name: String
  /// The files, by their paths in the learner's folder.
  let files: [String: String]
  let chapter: Chapter
  /// The steps to grade, in order. Grading stops at the first one that fails.
  var steps: [Step]
  /// How many extra clusters the chapter's cluster step runs.
  var extraRuns = 0
  /// The rule that should reject it, if that's known.
  var expectedRule: String?

  /// Returns the files with `todo` in place of each function body that differs from the reference.
  ///
  /// Grading is deterministic. So if a step passes this stub without reaching a `todo`, it passes
  /// every job that has the same stub, and those jobs don't have to run.
  func stub(against reference: [String: SourceFile]) -> [String: String]? {
    var stub: [String: String] = [:]
    for (path, text) in files {
      guard let original = reference[path] else { return nil }
      stub[path] = text == original.text ? text : SourceFile(text).stubbingChanges(from: original)
    }
    return stub.count == files.count && stub != files ? stub : nil
  }
}
