internal import Curriculum
internal import Foundation
package import Lab
internal import Synchronization

/// What came of grading a chapter.
enum ChapterResult: Sendable {
  case graded([Verdict])
  case problem(ChapterProblem)

  /// None where the chapter could not be graded.
  var verdicts: [Verdict] { if case .graded(let verdicts) = self { verdicts } else { [] } }
}

extension Verdict {
  /// Whether something is written, and wrong.
  var isMistake: Bool { status != .passed && status != .todo }
}

/// Builds and grades chapters, so that a mistake in one never hides another.
package struct Grader: Sendable {
  let surroundings: Surroundings
  private let builder: ChapterBuilder
  private let draws: Bool
  private let hear: @Sendable (Chapter, Verdict) -> Void

  /// - Parameters:
  ///   - draws: whether a broken rule leaves a picture, where it can be drawn.
  ///   - hear: called with each verdict as it comes, while a whole chapter is graded.
  package init(
    _ surroundings: Surroundings, draws: Bool = true,
    hear: @escaping @Sendable (Chapter, Verdict) -> Void = { _, _ in }
  ) {
    self.surroundings = surroundings
    self.draws = draws
    self.hear = hear
    builder = ChapterBuilder(surroundings)
  }

  /// Grades the chapter, or one step of it.
  ///
  /// - Parameter runs: how many more clusters its last step plays than it always does.
  func grade(
    _ chapter: Chapter, step: Step? = nil, subject: Subject = .learner, runs: Int = 0
  ) async throws -> ChapterResult {
    let submission = Submission(of: chapter, in: surroundings)
    switch try await build(submission, subject: subject) {
    case .success(let program):
      let files = subject == .solution ? try referenceTexts(of: chapter) : submission.texts
      let examiner = Examiner(
        program: program, root: surroundings.outputRoot ?? surroundings.root, draws: draws,
        runs: runs, files: files)
      return .graded(try await verdicts(of: examiner, on: chapter, step: step, subject: subject))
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
    known: (Chapter) -> ChapterResult? = { _ in nil },
    _ tell: (Chapter, ChapterResult) throws -> Void
  ) async throws {
    var isDone = true
    for chapter in chapters {
      if !isDone, let verdicts = try surroundings.unwritten(chapter) {
        try tell(chapter, .graded(verdicts))
        continue
      }
      let result = if let known = known(chapter) { known } else { try await grade(chapter) }
      if case .graded(let verdicts) = result {
        isDone = isDone && verdicts.allSatisfy(\.isSettled)
      } else {
        isDone = false
      }
      try tell(chapter, result)
    }
  }

  /// Returns the program that runs the subject's code, or what's wrong with the chapter.
  package func runner(
    for chapter: Chapter, subject: Subject
  ) async throws -> Result<ChapterProgram, Trouble> {
    try await build(Submission(of: chapter, in: surroundings), subject: subject)
      .mapError { Trouble($0.sentence(for: chapter)) }
  }

  /// The program with the commands that `workbook` leaves to it.
  func tools() async throws -> URL {
    try await builder.buildTools().mapError(Self.broken).get()
  }

  private func build(
    _ submission: Submission, subject: Subject
  ) async throws -> Result<ChapterProgram, ChapterProblem> {
    let chapter = submission.chapter
    if let problem = try ChapterProblem.find(in: chapter, of: surroundings) {
      return .failure(problem)
    }
    // Every runner has the reference linked in.
    if subject == .solution, let runner = builder.upToDateRunner(for: chapter) {
      return .success(ChapterProgram(executable: runner))
    }
    switch try await builder.build(submission) {
    case .success(let program): return .success(program)
    case .failure(let log):
      let errors = CompileErrors(log: log, chapter: chapter, surroundings: surroundings).all
      guard !errors.isEmpty else { throw Self.broken(log) }
      return .failure(.doesNotCompile(errors))
    }
  }

  private func referenceTexts(of chapter: Chapter) throws -> [String: String] {
    Dictionary(
      uniqueKeysWithValues: try chapter.solutionPaths.map { ($0, try surroundings.read($0)) })
  }

  private func verdicts(
    of examiner: Examiner, on chapter: Chapter, step: Step?, subject: Subject
  ) async throws -> [Verdict] {
    let progress = Progress("grading chapter \(chapter.number) …", on: surroundings.screen)
    defer { progress.end() }
    if let step { return [try await examiner.verdict(on: step, of: chapter, subject: subject)] }
    let done = Mutex(0)
    return try await examiner.verdicts(on: chapter, subject: subject) { verdict in
      hear(chapter, verdict)
      let count = done.withLock { done in
        done += 1
        return done
      }
      progress.update(
        "grading chapter \(chapter.number) … \(count) of \(chapter.steps.count) steps")
    }
  }

  /// The build failed, and the reason lies in no chapter.
  package static func broken(_ log: BuildLog) -> Trouble {
    let errors = log.errors.map { "  \($0.head)" }
    let shown = errors.isEmpty ? log.lines.suffix(20).map { "  \($0)" } : errors
    return Trouble(
      "The workbook itself does not build, and no chapter is the reason. The build says:\n"
        + shown.joined(separator: "\n"))
  }
}

extension Surroundings {
  /// The verdicts on a chapter in which nothing is written yet; nil where something is.
  fileprivate func unwritten(_ chapter: Chapter) throws -> [Verdict]? {
    guard try firstFiles(of: chapter).allSatisfy({ (try? read($0.path)) == $0.text }) else {
      return nil
    }
    return chapter.steps.map { Verdict(step: $0, status: .todo, unwritten: $0.heading) }
  }
}
