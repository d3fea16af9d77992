internal import Curriculum
internal import Foundation
package import Grading
package import Platform
internal import Synchronization

/// What came of grading a chapter.
enum ChapterResult: Sendable {
  case graded([StepResult])
  case problem(ChapterProblem)

  /// None where the chapter could not be graded.
  var stepResults: [StepResult] { if case .graded(let verdicts) = self { verdicts } else { [] } }
}

extension StepResult {
  /// Whether something is written, and wrong.
  var isFailure: Bool { status != .passed && status != .todo }
}

/// Builds and grades chapters, so that a mistake in one never hides another.
package struct Grader: Sendable {
  let context: CommandContext
  private let builder: ChapterBuilder
  private let drawsDiagrams: Bool
  private let onResult: @Sendable (Chapter, StepResult) -> Void

  /// - Parameters:
  ///   - draws: whether a broken rule leaves a picture, where it can be drawn.
  ///   - hear: called with each verdict as it comes, while a whole chapter is graded.
  package init(
    _ surroundings: CommandContext, drawsDiagrams: Bool = true,
    onResult: @escaping @Sendable (Chapter, StepResult) -> Void = { _, _ in }
  ) {
    self.context = surroundings
    self.drawsDiagrams = drawsDiagrams
    self.onResult = onResult
    builder = ChapterBuilder(surroundings)
  }

  /// Grades the chapter, or one step of it.
  ///
  /// - Parameter runs: how many more clusters its last step plays than it always does.
  func grade(
    _ chapter: Chapter, step: Step? = nil, target: GradingTarget = .learner, extraRuns: Int = 0
  ) async throws -> ChapterResult {
    let submission = Submission(of: chapter, in: context)
    switch try await build(submission, target: target) {
    case .success(let program):
      let files = target == .solution ? try solutionSources(of: chapter) : submission.sources
      let examiner = StepRunner(
        program: program, root: context.outputRoot ?? context.root, writesPages: drawsDiagrams,
        extraRuns: extraRuns, files: files)
      return .graded(try await results(from: examiner, for: chapter, step: step, target: target))
    case .failure(let problem): return .problem(problem)
    }
  }

  /// Grades the chapters, and calls `tell` with each result as it comes.
  ///
  /// What comes after the first chapter that is not done is built only if something is written
  /// there: a learner's first board need not wait for the last chapter.
  ///
  /// - Parameter known: gives what came of a chapter in which nothing has changed since.
  func gradeAll(
    _ chapters: [Chapter] = Curriculum.chapters,
    cachedResult: (Chapter) -> ChapterResult? = { _ in nil },
    _ tell: (Chapter, ChapterResult) throws -> Void
  ) async throws {
    var isDone = true
    for chapter in chapters {
      if !isDone, let verdicts = try context.resultsIfUntouched(chapter) {
        try tell(chapter, .graded(verdicts))
        continue
      }
      let result =
        if let cachedResult = cachedResult(chapter) { cachedResult } else {
          try await grade(chapter)
        }
      if case .graded(let verdicts) = result {
        isDone = isDone && verdicts.allSatisfy(\.isComplete)
      } else {
        isDone = false
      }
      try tell(chapter, result)
    }
  }

  /// Returns the program that runs the subject's code, or what's wrong with the chapter.
  package func runner(
    for chapter: Chapter, target: GradingTarget
  ) async throws -> Result<ChapterProgram, WorkbookError> {
    try await build(Submission(of: chapter, in: context), target: target)
      .mapError { WorkbookError($0.message(for: chapter)) }
  }

  /// The program with the commands that `workbook` leaves to it.
  func tools() async throws -> URL {
    try await builder.buildTools().mapError(Self.buildError).get()
  }

  private func build(
    _ submission: Submission, target: GradingTarget
  ) async throws -> Result<ChapterProgram, ChapterProblem> {
    let chapter = submission.chapter
    if let problem = try ChapterProblem.find(in: chapter, of: context) {
      return .failure(problem)
    }
    // Every runner has the reference linked in.
    if target == .solution, let runner = builder.upToDateRunner(for: chapter) {
      return .success(ChapterProgram(executable: runner))
    }
    switch try await builder.build(submission) {
    case .success(let program): return .success(program)
    case .failure(let log):
      let errors = CompileErrorAnalyzer(log: log, chapter: chapter, context: context).errors
      guard !errors.isEmpty else { throw Self.buildError(log) }
      return .failure(.doesNotCompile(errors))
    }
  }

  private func solutionSources(of chapter: Chapter) throws -> [String: String] {
    Dictionary(
      uniqueKeysWithValues: try chapter.solutionPaths.map { ($0, try context.read($0)) })
  }

  private func results(
    from examiner: StepRunner, for chapter: Chapter, step: Step?, target: GradingTarget
  ) async throws -> [StepResult] {
    let progress = ProgressIndicator("grading chapter \(chapter.number) …", on: context.console)
    defer { progress.end() }
    if let step { return [try await examiner.grade(step, of: chapter, target: target)] }
    let done = Mutex(0)
    return try await examiner.grade(chapter, target: target) { verdict in
      onResult(chapter, verdict)
      let count = done.withLock { done in
        done += 1
        return done
      }
      progress.update(
        "grading chapter \(chapter.number) … \(count) of \(chapter.steps.count) steps")
    }
  }

  /// The build failed, and the reason lies in no chapter.
  package static func buildError(_ log: BuildLog) -> WorkbookError {
    let errors = log.errors.map { "  \($0.headline)" }
    let shown = errors.isEmpty ? log.lines.suffix(20).map { "  \($0)" } : errors
    return WorkbookError(
      "The workbook itself does not build, and no chapter is the reason. The build says:\n"
        + shown.joined(separator: "\n"))
  }
}

extension CommandContext {
  /// The verdicts on a chapter in which nothing is written yet; nil where something is.
  fileprivate func resultsIfUntouched(_ chapter: Chapter) throws -> [StepResult]? {
    guard try starterFiles(of: chapter).allSatisfy({ (try? read($0.path)) == $0.text }) else {
      return nil
    }
    return chapter.steps.map { StepResult(step: $0, status: .todo, unimplementedStep: $0.heading) }
  }
}
