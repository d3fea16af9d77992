internal import Curriculum
package import Feedback
package import Grading
package import Platform

/// Builds and grades each chapter separately, so that one chapter's errors can't affect another.
package struct GradingPipeline: Sendable {
  let context: CommandContext
  private let builder: ChapterBuilder
  private let drawsDiagrams: Bool
  private let onResult: @Sendable (Chapter, StepResult) -> Void
  /// Whether to spend time on finding the causes of failures.
  var explainsFailures: Bool = true

  /// - Parameters:
  ///   - drawsDiagrams: Whether to write a trace page for each violation that has a trace.
  ///   - hostsServers: Whether the runner must be able to run as a real server.
  ///   - onResult: Called with each step's result as it arrives, when grading a whole chapter.
  package init(
    _ context: CommandContext, drawsDiagrams: Bool = true, hostsServers: Bool = false,
    onResult: @escaping @Sendable (Chapter, StepResult) -> Void = { _, _ in }
  ) {
    self.context = context
    self.drawsDiagrams = drawsDiagrams
    self.onResult = onResult
    builder = ChapterBuilder(context, hostsServers: hostsServers)
  }

  /// Grades a chapter or one of its steps.
  ///
  /// - Parameter extraRuns: The number of additional clusters to simulate in a cluster step.
  func grade(
    _ chapter: Chapter, step: Step? = nil, target: GradingTarget = .learner, extraRuns: Int = 0
  ) async throws -> ChapterResult {
    let submission = Submission(chapter: chapter, context: context)
    func session(running program: ChapterProgram) -> GradingSession {
      var session = GradingSession(program, running: submission, target: target, context: context)
      session.drawsDiagrams = drawsDiagrams
      session.extraRuns = extraRuns
      session.explainsFailures = explainsFailures
      return session
    }
    var program: ChapterProgram
    switch try await build(submission, target: target) {
    case .success(let built): program = built
    case .failure(let problem): return .problem(problem)
    }
    var verdicts = try await session(running: program).verdicts(for: step) { onResult(chapter, $0) }
    if verdicts.contains(where: \.isMissingLine),
      let linked = await fullBuild(of: submission, replacing: program, lacking: .line)
    {
      program = linked
      verdicts = try await session(running: program).verdicts(for: step) { onResult(chapter, $0) }
    }
    return .graded(try await session(running: program).explain(verdicts, isSingleStep: step != nil))
  }

  /// What a library can lack.
  enum Shortfall {
    case line, breakpoints

    var message: String {
      switch self {
      case .line: "The fast path gave no line for a crash or hang, so this run uses the full build."
      case .breakpoints: "The fast path can't set breakpoints, so this run uses the full build."
      }
    }
  }

  /// Returns a full build to use in place of a library, or nil if there's nothing better to use.
  func fullBuild(of submission: Submission, replacing program: ChapterProgram, lacking: Shortfall)
    async -> ChapterProgram?
  {
    guard program.plugin != nil else { return nil }
    context.console.writeError(lacking.message)
    return try? await builder.buildInFull(submission).get()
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
      let known = try cachedResult(chapter) ?? (allDoneSoFar ? nil : resultIfUntouched(chapter))
      let result = if let known { known } else { try await grade(chapter) }
      if case .problem = result { allDoneSoFar = false }
      if !result.stepResults.allSatisfy(\.isComplete) { allDoneSoFar = false }
      try report(chapter, result)
    }
  }

  /// Returns the program that runs the target's code, or the reason why it can't be built.
  package func runner(
    for chapter: Chapter, target: GradingTarget
  ) async throws -> Result<ChapterProgram, WorkbookError> {
    try await build(Submission(chapter: chapter, context: context), target: target)
      .mapError { WorkbookError($0.message(for: chapter, style: context.console.style)) }
  }

  private func build(
    _ submission: Submission, target: GradingTarget
  ) async throws -> Result<ChapterProgram, ChapterProblem> {
    let chapter = submission.chapter
    if let problem = ChapterProblem.findIncludingUnreadable(in: chapter, context: context) {
      return .failure(problem)
    }
    // Every runner has the reference solution linked in.
    if target == .solution, let runner = builder.upToDateRunner(for: chapter) {
      return .success(ChapterProgram(executable: runner))
    }
    switch try await builder.build(submission) {
    case .success(let program): return .success(program)
    case .failure(let log):
      let diagnoser = CompileDiagnoser(submission, verifier: RewriteVerifier(context))
      if let problem = try await diagnoser.problem(explaining: log.errors) {
        return .failure(problem)
      }
      throw unsupportedFileError ?? Self.buildError(log)
    }
  }

  /// The error for a file in any of this workbook's chapters that makes SwiftPM reject the package.
  private var unsupportedFileError: WorkbookError? {
    let workbook = context.withRoot(context.root)
    return Curriculum.chapters.flatMap { workbook.files(of: $0).unsupportedFiles }.first.map {
      WorkbookError(
        StrayFile(path: $0, reason: .unsupported).message(style: .plain).escapingControlCharacters)
    }
  }

  /// Returns the error for a build failure outside the chapters' code.
  package static func buildError(_ log: BuildLog) -> WorkbookError {
    let lines = log.errors.isEmpty ? Array(log.lines.suffix(20)) : log.errors.map(\.headline)
    let shown = lines.map { "  \($0)" }.joined(separator: "\n")
    guard let edited = log.errors.first(where: { $0.file.hasPrefix("Solutions/") })?.file else {
      return WorkbookError(
        "The workbook itself failed to build. The errors aren't in any chapter:\n\(shown)\n"
          + PackageBuilder.advice)
    }
    return WorkbookError(
      "The reference solution doesn't compile:\n\(shown)\nIf you edited it by mistake, move your "
        + "code to Chapters/\(edited.trimmingPrefix("Solutions/")). Then restore the solution:\n"
        + "  git restore \(edited.shellQuoted)\nStill failing? \(PackageBuilder.advice)")
  }

  /// Returns a `todo` result for every step, or nil if the learner has edited the chapter.
  private func resultIfUntouched(_ chapter: Chapter) throws -> ChapterResult? {
    let files = try context.starterFiles(of: chapter)
    guard Set(context.files(of: chapter).allPaths) == Set(chapter.paths),
      files.allSatisfy({ (try? context.read($0.path)) == $0.text })
    else { return nil }
    return .graded(
      chapter.steps.map {
        StepResult(step: $0, status: .todo, diagnosis: .unfinished(UnfinishedStep($0)))
      })
  }
}
