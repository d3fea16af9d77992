internal import Curriculum
package import Feedback
internal import Foundation
package import Grading
package import Platform

/// Builds and grades each chapter separately, so that one chapter's errors can't affect another.
package struct GradingPipeline: Sendable {
  let context: CommandContext
  private let builder: ProgramBuilder
  private let options: GradingSession.Options

  /// - Parameter hostsServers: Whether the program must be able to run as a real server.
  package init(
    _ context: CommandContext, options: GradingSession.Options = GradingSession.Options(),
    need: ProgramBuilder.Need = .lineNumbers, hostsServers: Bool = false
  ) {
    self.context = context
    self.options = options
    builder = ProgramBuilder(context, need: need, hostsServers: hostsServers)
  }

  /// Grades a chapter or one of its steps.
  package func grade(_ chapter: Chapter, step: Step? = nil, target: GradingTarget = .learner)
    async throws -> ChapterResult
  {
    switch try await session(for: chapter, target: target) {
    case .failure(let problem): return .problem(problem)
    case .success(let session):
      if let step { return .graded(try await session.gradeWithWaitingSteps(step)) }
      let results: [StepResult] = try await session.gradeChapter()
      // Without the explanations, a hint could be for the wrong step.
      if target == .learner, options.explainsFailures {
        LastGrade(results, of: session.submission).save(for: chapter, context: context)
      }
      return .graded(results)
    }
  }

  /// Grades the chapters in order, and calls `report` with each result.
  ///
  /// Once it reaches an unfinished chapter, it builds only the chapters that have been edited, so
  /// that a new learner doesn't have to wait for every chapter to build.
  ///
  /// - Parameter cachedResult: Returns a chapter's result if it's already known.
  func gradeAll(
    _ chapters: [Chapter] = Curriculum.chapters,
    cachedResult: (Chapter) -> ChapterResult? = { _ in nil },
    _ report: (Chapter, ChapterResult) throws -> Void
  ) async throws {
    var allDoneSoFar = true
    for chapter in chapters {
      try await options.waitForTurn()
      let known = try cachedResult(chapter) ?? (allDoneSoFar ? nil : resultIfUntouched(chapter))
      let result = if let known { known } else { try await grade(chapter) }
      if !result.passesRequiredSteps { allDoneSoFar = false }
      try report(chapter, result)
    }
  }

  /// Returns the program that runs the target's code, or the reason why it can't be built.
  package func runner(
    for chapter: Chapter, target: GradingTarget
  ) async throws -> Result<ChapterProgram, WorkbookError> {
    try await session(for: chapter, target: target).map(\.launcher.program)
      .mapError { WorkbookError($0.message(for: chapter, style: context.console.style)) }
  }

  /// Builds the target's code, and returns a session for grading it.
  func session(for chapter: Chapter, target: GradingTarget) async throws
    -> Result<GradingSession, ChapterProblem>
  {
    if target == .learner,
      let problem = ChapterProblem.findIncludingUnreadable(in: chapter, context: context)
    {
      return .failure(problem)
    }
    let submission = Submission(chapter: chapter, context: context)
    // This comes first even for a full build, so that locating a bug never has to start SwiftPM.
    let runner: URL = try await builder.bareRunner(for: chapter)
    var program = ChapterProgram(executable: runner)
    if target == .learner {
      switch try await build(submission) {
      case .success(let built): program = built
      case .failure(let problem): return .failure(problem)
      }
    }
    return .success(
      try GradingSession(
        program, running: submission, target: target, options: options, context: context,
        bareRunner: runner))
  }

  private func build(_ submission: Submission) async throws -> Result<
    ChapterProgram, ChapterProblem
  > {
    do {
      switch try await builder.build(submission) {
      case .success(let program): return .success(program)
      case .failure(let log): return .failure(try await problem(in: submission, causing: log))
      }
    } catch let failure as CompilerFailure {
      // One learner's crash mustn't keep the board from grading anything else.
      guard let problem = failure.problem(in: submission) else { throw failure }
      return .failure(problem)
    }
  }

  private func problem(in submission: Submission, causing log: BuildLog) async throws
    -> ChapterProblem
  {
    var errors: [Diagnostic] = log.errors
    // If the compiler crashed under SwiftPM, its errors were lost.
    if errors.isEmpty { errors = try await SubmissionCompiler(context).diagnose(submission).errors }
    let diagnoser = CompileDiagnoser(submission, verifier: RewriteVerifier(context))
    guard let problem = try await diagnoser.problem(explaining: errors) else {
      throw await log.workbookError(in: context)
    }
    return problem
  }

  /// Returns a `todo` result for every step, or nil if the learner has edited the chapter.
  private func resultIfUntouched(_ chapter: Chapter) throws -> ChapterResult? {
    let files = try context.starterFiles(of: chapter)
    guard Set(context.files(of: chapter).allPaths) == Set(chapter.paths),
      files.allSatisfy({ (try? context.read($0.path)) == $0.text })
    else { return nil }
    return .unwritten(chapter)
  }
}
