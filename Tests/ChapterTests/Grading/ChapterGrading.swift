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
  /// The batch in which each step was queued.
  private var batches: [Step: Task<Tasks, Never>] = [:]
  private var explained: Tasks = [:]
  private var gradedAlone: [Step: Task<[StepResult], any Error>] = [:]

  init(_ chapter: Chapter, target: GradingTarget, context: CommandContext) throws {
    let runner: URL = try LinkedRunner.upToDate(for: chapter, target: target, context: context)
    let submission: Submission = Submission(chapter: chapter, context: context)
    self.chapter = chapter
    session = try GradingSession(
      ChapterProgram(executable: runner), running: submission, target: target,
      options: GradingSession.Options(), context: context,
      bareRunner: context.products.appendingPathComponent(chapter.bareRunnerName))
    unwrittenSteps = session.launcher.unwrittenSteps(of: chapter, target: target)
  }

  /// Starts grading those of the steps that haven't been started.
  func start(_ steps: [Step]) {
    let new: [Step] = steps.filter { batches[$0] == nil }
    guard !new.isEmpty else { return }
    let batch = Task { [session] in
      await Self.queue.add(new) { try await session.verdict(for: $0) }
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

  /// Returns some steps' results, through `last`, as `check` would report them for a chapter.
  func results(of steps: [Step], through last: Step) async throws -> [StepResult] {
    // The cluster step takes the longest, so it starts first if that leaves a core for the others.
    let cluster: [Step] = MachineInfo.usableCores > 1 ? steps.filter(\.functions.isEmpty) : []
    start((cluster.prefix(1) + steps).unique)
    var results: [StepResult] = []
    for step in steps where step.id <= last.id {
      let task = explained[step] ?? Task { try await session.explain(unexplainedResult(of: step)) }
      explained[step] = task
      results.append(try await task.value)
    }
    return results
  }

  /// Returns what `check` would report for a step alone, which may include an earlier one's failure.
  func results(ofOnly step: Step) async throws -> [StepResult] {
    let task = gradedAlone[step] ?? Task { try await session.gradeWithWaitingSteps(step) }
    gradedAlone[step] = task
    return try await task.value
  }
}
