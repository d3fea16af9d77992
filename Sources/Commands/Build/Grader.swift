internal import Curriculum
package import Foundation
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
  private let builder: Builder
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
    builder = Builder(
      root: surroundings.root, screen: surroundings.screen, environment: surroundings.environment,
      executable: surroundings.executable)
  }

  /// Grades the chapter, or one step of it.
  ///
  /// - Parameter runs: how many more clusters its last step plays than it always does.
  func grade(
    _ chapter: Chapter, step: Step? = nil, subject: Subject = .learner, runs: Int = 0
  ) async throws -> ChapterResult {
    switch try await build(chapter) {
    case .success(let runner):
      return .graded(try await verdicts(chapter, step, subject, runner, runs))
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

  /// The program that has the chapter in it, or what is wrong with the chapter.
  package func runner(for chapter: Chapter) async throws -> Result<URL, Trouble> {
    try await build(chapter).mapError { Trouble($0.sentence(for: chapter)) }
  }

  /// The program with the commands that `workbook` leaves to it.
  func tools() async throws -> URL {
    switch try await builder.build("tools", saying: "building what this command needs") {
    case .success(let program): return program
    case .failure(let log): throw Self.broken(log)
    }
  }

  private func build(_ chapter: Chapter) async throws -> Result<URL, ChapterProblem> {
    if let problem = try ChapterProblem.find(in: chapter, of: surroundings) {
      return .failure(problem)
    }
    switch try await builder.build(chapter.runner, saying: "building chapter \(chapter.number)") {
    case .success(let runner): return .success(runner)
    case .failure(let log):
      let errors = CompileErrors(log: log, chapter: chapter, surroundings: surroundings).all
      guard !errors.isEmpty else { throw Self.broken(log) }
      return .failure(.doesNotCompile(errors))
    }
  }

  private func verdicts(
    _ chapter: Chapter, _ step: Step?, _ subject: Subject, _ runner: URL, _ runs: Int
  ) async throws -> [Verdict] {
    let examiner = Examiner(runner: runner, root: surroundings.root, draws: draws, runs: runs)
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
  private static func broken(_ log: BuildLog) -> Trouble {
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
