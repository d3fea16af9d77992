internal import Curriculum
package import Foundation
package import Grading

/// Grades a chapter, a step or a rule of a program that's already built.
///
/// It also looks for the causes of failures, and decides where "Next" leads.
package struct GradingSession: Sendable {
  package struct Options: Sendable {
    /// Whether to write a trace page for each violation that has a trace.
    package var drawsDiagrams: Bool
    /// Whether to spend time on finding the causes of failures.
    package var explainsFailures: Bool
    /// The number of additional clusters to simulate in a cluster step.
    package var extraRuns: Int
    /// Whether to skip the scripted checks. See `Check.isEngine`.
    package var runsEnginesOnly: Bool = false
    /// Receives each step's verdict as it arrives, when a whole chapter is graded.
    package var onVerdict: @Sendable (Chapter, StepResult) -> Void = { _, _ in }
    /// A step to grade and explain before the rest of its chapter, and who to tell about it.
    package var firstStep: (step: Step, onResult: @Sendable (StepResult) -> Void)?
    /// Receives the notice of the first hang, which is otherwise printed.
    package var onHang: (@Sendable (String) -> Void)?
    /// Returns when the session may start another process.
    package var waitForTurn: @Sendable () async throws -> Void = {}
    /// Called whenever a limit has had to stop one of its processes.
    package var onLimit: @Sendable () -> Void = {}

    package static let verdictsOnly = Options(drawsDiagrams: false, explainsFailures: false)

    package init(drawsDiagrams: Bool = true, explainsFailures: Bool = true, extraRuns: Int = 0) {
      self.drawsDiagrams = drawsDiagrams
      self.explainsFailures = explainsFailures
      self.extraRuns = extraRuns
    }
  }

  /// For replays, and the runner's other requests.
  package let launcher: StepLauncher
  private let chapter: Chapter
  private let target: GradingTarget
  private let options: Options
  private let console: Console
  private let investigation: Investigation
  /// The explainer for a whole chapter's failures.
  private let explainer: FailureExplainer

  /// - Parameter bareRunner: The runner for the reruns that locate a bug, or nil to do without.
  package init(
    _ program: ChapterProgram, running submission: Submission, target: GradingTarget = .learner,
    options: Options = .verdictsOnly, context: CommandContext, bareRunner: URL? = nil
  ) throws {
    chapter = submission.chapter
    self.target = target
    self.options = options
    console = context.console
    var files: [String: String] = submission.sources
    if target == .solution {
      files = Dictionary(
        uniqueKeysWithValues: try chapter.solutionPaths.map { ($0, try context.read($0)) })
    }
    var launcher = StepLauncher(
      program: program, root: context.outputRoot ?? context.root,
      writesPages: options.drawsDiagrams, extraRuns: options.extraRuns, files: files)
    launcher.solutionRoot = context.root
    launcher.learnerFolder = console.style.code.folders.first
    launcher.runsEnginesOnly = options.runsEnginesOnly
    launcher.waitForTurn = options.waitForTurn
    launcher.onLimit = options.onLimit
    self.launcher = launcher
    investigation = Investigation(
      submission: submission, launcher: launcher, context: context, bareRunner: bareRunner,
      otherSteps: StepFailures(of: chapter, launcher: launcher))
    explainer = FailureExplainer(investigation)
  }

  package var submission: Submission { investigation.submission }

  private var explains: Bool { target == .learner && options.explainsFailures }

  /// Grades every step, and explains the failures.
  package func gradeChapter() async throws -> [StepResult] {
    var known: [StepResult] = []
    if let (step, onResult) = options.firstStep {
      let (verdict, explained) = try await gradeAndExplain(step, rule: nil)
      known = [verdict]
      onResult(explained)
    }
    let verdicts: [StepResult] = try await showingProgress(after: known) { progress in
      try await launcher.grade(chapter, target: target, reusing: known) { verdict in
        options.onVerdict(chapter, verdict)
        progress.add(verdict)
      }
    }
    guard explains, verdicts.contains(where: \.isFailure) else { return verdicts }
    await investigation.otherSteps.add(verdicts)
    return try await lookingForBug {
      var results: [StepResult] = []
      for verdict in verdicts { results.append(await explainer.explain(verdict)) }
      return results
    }
  }

  /// Grades one step, or only the checks of one of its rules, and explains a failure.
  package func grade(_ step: Step, rule: String? = nil) async throws -> StepResult {
    try await gradeAndExplain(step, rule: rule).explained
  }

  /// Grades one step. If it passes, also grades the earlier steps that were waiting for its code.
  ///
  /// - Returns: The step's result, after that of the first such step that now fails, if any.
  package func gradeWithWaitingSteps(_ step: Step) async throws -> [StepResult] {
    guard target == .learner else { return [try await grade(step)] }
    var (result, waiting): (StepResult, [Step]) = try await showingProgress { progress in
      // This starts at once to save time. Returning without its answer cancels it.
      async let suspects: [Step] = waitingStepsToRegrade(after: step)
      let verdict: StepResult = try await launcher.grade(step, of: chapter, target: target)
      progress.add(verdict)
      return (verdict, verdict.status == .passed ? try await suspects : [])
    }
    guard result.status == .passed else { return [try await explainAlone(result, rule: nil)] }
    // Only a whole step gives the failure, and the run numbers, that `check` shows for it.
    let verdicts: [StepResult] = try await showingProgress(after: [result]) { progress in
      try await launcher.grade(chapter, steps: waiting, target: target) { progress.add($0) }
    }
    guard let failure = verdicts.first(where: \.isFailure) else {
      result.stepsToWrite = try await launcher.stepsToWrite(of: chapter, afterPassing: step)
      return [result]
    }
    guard explains else { return [failure, result] }
    await investigation.otherSteps.add(verdicts + [result])
    return try await lookingForBug { [await explainer.explain(failure), result] }
  }

  /// Runs only the checks that were waiting for `step`, and returns their steps if any fails.
  private func waitingStepsToRegrade(after step: Step) async throws -> [Step] {
    var narrowed: StepLauncher = launcher
    narrowed.onlyUnlockedBy = launcher.lastStepWritten(from: step, in: chapter).id
    narrowed.writesPages = false
    let waiting: [Step] = try await narrowed.steps(waitingFor: step, in: chapter)
    let results: [StepResult] = try await narrowed.grade(chapter, steps: waiting, target: target)
    return results.contains(where: \.isFailure) ? waiting : []
  }

  private func gradeAndExplain(_ step: Step, rule: String?) async throws
    -> (verdict: StepResult, explained: StepResult)
  {
    let verdict: StepResult = try await showingProgress { progress in
      let verdict = try await launcher(for: rule).grade(step, of: chapter, target: target)
      progress.add(verdict)
      return verdict
    }
    return (verdict, try await explainAlone(verdict, rule: rule))
  }

  /// Explains the verdict of a step that was graded without the rest of its chapter.
  private func explainAlone(_ verdict: StepResult, rule: String?) async throws -> StepResult {
    guard explains, verdict.isFailure else { return verdict }
    var investigation: Investigation = investigation
    investigation.launcher = launcher(for: rule)
    if rule == nil { await investigation.otherSteps.add([verdict]) }
    return try await lookingForBug {
      let explained: StepResult = await FailureExplainer(investigation).explain(verdict)
      return await NextStepFinder(self.investigation).directing(explained)
    }
  }

  /// Returns the launcher that numbers its runs as `grade(_:rule:)` does.
  package func launcher(for rule: String?) -> StepLauncher {
    guard let rule else { return launcher }
    var narrowed: StepLauncher = launcher
    narrowed.onlyRule = rule
    // The step's page shows its first failure, which is another rule's.
    narrowed.writesPages = false
    return narrowed
  }

  /// Grades one step without explaining it, for a caller that schedules the steps itself.
  package func verdict(for step: Step) async throws -> StepResult {
    let verdict: StepResult = try await launcher.grade(step, of: chapter, target: target)
    await investigation.otherSteps.add([verdict])
    return verdict
  }

  /// Explains such a verdict as `gradeChapter()` would. Pass them one at a time, in step order.
  package func explain(_ verdict: StepResult) async -> StepResult {
    explains ? await explainer.explain(verdict) : verdict
  }

  private func showingProgress<Value>(
    after known: [StepResult] = [], _ body: (GradingProgress) async throws -> Value
  )
    async rethrows -> Value
  {
    let progress = GradingProgress(
      chapter, after: known, announcesHangs: explains, console: console, onHang: options.onHang)
    defer { progress.end() }
    return try await body(progress)
  }

  private func lookingForBug<Value>(_ body: () async -> Value) async throws -> Value {
    let progress = ProgressIndicator("looking for the bug …", console: console)
    defer { progress.end() }
    let value: Value = await body()
    // The search ignores its errors, so a canceled one would look finished.
    try Task.checkCancellation()
    return value
  }
}
