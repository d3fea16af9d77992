internal import Foundation
package import Grading

/// Grades a program that's already built, and looks for the causes of its failures.
package struct GradingSession: Sendable {
  private let program: ChapterProgram
  private let submission: Submission
  private let target: GradingTarget
  private let context: CommandContext
  /// Whether to write a trace page for each violation that has a trace.
  package var drawsDiagrams: Bool = true
  /// The number of additional clusters to simulate in a cluster step.
  package var extraRuns: Int = 0
  /// Whether to spend time on finding the causes of failures.
  package var explainsFailures: Bool = true

  package init(
    _ program: ChapterProgram, running submission: Submission, target: GradingTarget,
    context: CommandContext
  ) {
    self.program = program
    self.submission = submission
    self.target = target
    self.context = context
  }

  /// Grades one step, or the whole chapter if `step` is nil.
  package func grade(
    _ step: Step?, onResult: @escaping @Sendable (StepResult) -> Void = { _ in }
  ) async throws -> [StepResult] {
    try await explain(verdicts(for: step, onResult: onResult), isSingleStep: step != nil)
  }

  /// Grades one step or the whole chapter, without looking for the causes of failures.
  ///
  /// - Parameter onResult: Called with each step's result as it arrives, for a whole chapter.
  package func verdicts(
    for step: Step?, onResult: @escaping @Sendable (StepResult) -> Void
  ) async throws -> [StepResult] {
    let chapter: Chapter = submission.chapter
    let launcher: StepLauncher = try makeLauncher()
    let progress = GradingProgress(
      chapter, announcesHangs: target == .learner && explainsFailures, console: context.console)
    defer { progress.end() }
    if let step {
      let result: StepResult = try await launcher.grade(step, of: chapter, target: target)
      progress.add(result)
      return [result]
    }
    return try await launcher.grade(chapter, target: target) { result in
      onResult(result)
      progress.add(result)
    }
  }

  /// Adds the causes of their failures to some verdicts.
  package func explain(_ verdicts: [StepResult], isSingleStep: Bool) async throws -> [StepResult] {
    guard target == .learner, explainsFailures, verdicts.contains(where: \.isFailure) else {
      return verdicts
    }
    let progress = ProgressIndicator("looking for the bug …", console: context.console)
    defer { progress.end() }
    let launcher: StepLauncher = try makeLauncher()
    let otherSteps = StepFailures(of: submission.chapter, launcher: launcher, known: verdicts)
    let explainer = FailureExplainer(
      submission, launcher: launcher, context: context, otherSteps: otherSteps)
    var results: [StepResult] = []
    for verdict in verdicts { results.append(await explainer.explain(verdict)) }
    guard isSingleStep else { return results }
    let finder = NextStepFinder(
      submission, launcher: launcher, context: context, otherSteps: otherSteps)
    return [await finder.directing(results[0])]
  }

  /// Returns a launcher for a caller that schedules the steps itself.
  package func makeLauncher() throws -> StepLauncher {
    var launcher = StepLauncher(
      program: program, root: context.outputRoot ?? context.root, writesPages: drawsDiagrams,
      extraRuns: extraRuns, files: target == .solution ? try solutionSources() : submission.sources)
    launcher.solutionRoot = context.root
    launcher.learnerFolder = context.console.style.code.folders.first
    return launcher
  }

  private func solutionSources() throws -> [String: String] {
    let paths = submission.chapter.solutionPaths
    return Dictionary(uniqueKeysWithValues: try paths.map { ($0, try context.read($0)) })
  }
}
