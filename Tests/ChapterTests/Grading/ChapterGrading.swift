import Feedback
import Foundation
import Grading
import Platform

/// Grades a chapter's steps in the background, and hands out each result as soon as it's ready.
actor ChapterGrading {
  private typealias Tasks = [Step: Task<StepResult, any Error>]

  /// All chapters share the cores.
  private static let queue: JobQueue = JobQueue()

  let chapter: Chapter
  /// The steps that the learner hasn't started, judging by the source code.
  let unwrittenSteps: [Step]
  private let session: GradingSession
  private let launcher: StepLauncher
  private let explainer: FailureExplainer
  private let target: GradingTarget
  /// The batch in which each step was queued.
  private var batches: [Step: Task<Tasks, Never>] = [:]
  private var explained: Tasks = [:]

  init(_ chapter: Chapter, target: GradingTarget, context: CommandContext) throws {
    // `swift test` has just linked the latest code into the runner.
    let runner: URL = context.products.appendingPathComponent(chapter.runnerName)
    let submission: Submission = Submission(chapter: chapter, context: context)
    self.chapter = chapter
    self.target = target
    session = GradingSession(
      ChapterProgram(executable: runner), running: submission, target: target, context: context)
    launcher = try session.makeLauncher()
    explainer = FailureExplainer(submission, launcher: launcher, context: context)
    unwrittenSteps = launcher.unwrittenSteps(of: chapter, target: target)
  }

  /// Starts grading those of the steps that haven't been started.
  func start(_ steps: [Step]) {
    let new: [Step] = steps.filter { batches[$0] == nil }
    guard !new.isEmpty else { return }
    let batch = Task { [launcher, chapter, target] in
      await Self.queue.add(new) { try await launcher.grade($0, of: chapter, target: target) }
    }
    for step in new { batches[step] = batch }
  }

  /// Returns a step's result, without waiting for other steps or looking for a failure's cause.
  func unexplainedResult(of step: Step) async throws -> StepResult {
    start([step])
    guard let task = await batches[step]?.value[step] else {
      throw WorkbookError("Step \(step.number) wasn't graded.")
    }
    return try await task.value
  }

  /// Returns the results through a step, as `check` would report them for the whole chapter.
  func results(through last: Step) async throws -> [StepResult] {
    // The cluster step takes the longest, so it starts first if that leaves a core for the others.
    let cluster: [Step] =
      MachineInfo.usableCores > 1 ? chapter.steps.filter(\.functions.isEmpty) : []
    start((cluster.prefix(1) + chapter.steps).unique)
    var results: [StepResult] = []
    for step in chapter.steps where step.id <= last.id {
      let task = explained[step] ?? Task { try await explain(unexplainedResult(of: step)) }
      explained[step] = task
      results.append(try await task.value)
    }
    return results
  }

  /// Returns a step's result, as `check` would report it for that step alone.
  func result(ofOnly step: Step) async throws -> StepResult {
    let task = explained[step] ?? Task { try await session.grade(step)[0] }
    explained[step] = task
    return try await task.value
  }

  private func explain(_ result: StepResult) async -> StepResult {
    target == .learner ? await explainer.explain(result) : result
  }
}
