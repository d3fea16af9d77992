internal import Feedback
internal import Grading
internal import SwiftSource

/// The source files of a mutant or variant, and the steps to grade.
struct GradingJob: Sendable {
  let name: String
  /// File contents, keyed by path relative to the learner's folder.
  let files: [String: String]
  let chapter: Chapter
  /// The steps to grade, in order. Grading stops at the first failure.
  var steps: [Step]
  /// The number of additional simulation runs in the chapter's cluster step.
  var extraRuns = 0
  /// The rule that the code is expected to fail, if known.
  var expectedRule: String?
  /// Whether to skip the scripted checks.
  var runsEnginesOnly: Bool = false
  /// Whether to locate a mutant's bug as `check` does, which can take reruns.
  var locatesBug: Bool = true
  /// The keys of the declarations that a mutant changes, unless it's a change to the solution.
  var patchedKeys: [String]?
  /// The step of the variant that a mutant changes, if it changes one.
  var variantStep: Step?
  /// Whether the code is from a differently built answer, in which a bug doesn't stand out as the
  /// only difference from the solution.
  var isDifferentAnswer: Bool = false
  /// Other answers with the same change, on which the entry's experiments also run.
  var otherAnswers: [(name: String, files: [String: String])] = []

  /// Returns a session that grades a build of these files.
  func session(running program: ChapterProgram, context: CommandContext) throws -> GradingSession {
    var options: GradingSession.Options = .verdictsOnly
    options.extraRuns = extraRuns
    options.runsEnginesOnly = runsEnginesOnly
    return try GradingSession(
      program, running: Submission(files, chapter: chapter), options: options, context: context)
  }

  /// Returns the files with `todo` in place of each function body that differs from the reference.
  ///
  /// If the stubbed files pass a step without reaching a `todo`, the step never runs the changed
  /// code. Grading is deterministic, so every job with the same stub can skip that step.
  func stub(reference: [String: SourceFile]) -> [String: String]? {
    var stub: [String: String] = [:]
    for (path, text) in files {
      guard let original = reference[path] else { return nil }
      stub[path] = text == original.text ? text : SourceFile(text).stubbingChanges(from: original)
    }
    return stub.count == files.count && stub != files ? stub : nil
  }
}
