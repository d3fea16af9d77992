internal import Grading
internal import SwiftSource

/// The source files of a mutant or variant, and the steps to grade.
struct GradingJob: Sendable {
  let name: String
  /// The files, by their paths in the learner's folder.
  let files: [String: String]
  let chapter: Chapter
  /// The steps to grade, in order. Grading stops at the first failure.
  var steps: [Step]
  /// The number of additional simulation runs in the chapter's cluster step.
  var extraRuns = 0
  /// The rule that the code is expected to fail, if known.
  var expectedRule: String?

  /// Returns the files with `todo` in place of each function body that differs from the reference.
  ///
  /// Grading is deterministic. If this stub passes a step without reaching a `todo`, every job with
  /// the same stub passes too, so those jobs can skip the step.
  func stub(reference: [String: SourceFile]) -> [String: String]? {
    var stub: [String: String] = [:]
    for (path, text) in files {
      guard let original = reference[path] else { return nil }
      stub[path] = text == original.text ? text : SourceFile(text).stubbingChanges(from: original)
    }
    return stub.count == files.count && stub != files ? stub : nil
  }
}
