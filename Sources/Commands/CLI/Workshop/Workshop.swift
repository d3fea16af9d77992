internal import Feedback
internal import Grading
internal import Platform
internal import Synchronization

/// Tracks the results of a group of learners, and regrades their code when it changes.
final class Workshop: Sendable {
  /// Everything that the result of a learner's chapter depends on.
  private struct Snapshot: Equatable {
    let submission: Submission
    /// Some problems don't show in the submission, which has only the readable Swift files.
    let problem: ChapterProblem?

    init(chapter: Chapter, context: CommandContext) {
      submission = Submission(chapter: chapter, context: context)
      problem = ChapterProblem.findIncludingUnreadable(in: chapter, context: context)
    }
  }

  private struct GradedChapter {
    var snapshot: Snapshot?
    var result: ChapterResult
  }

  private let folders: [String]
  private let chapters: [Chapter]
  private let context: CommandContext
  /// The latest results, keyed by folder and then by chapter number.
  private let graded = Mutex<[String: [Int: GradedChapter]]>([:])
  /// The folders that had no learner's work at the last refresh.
  private let skipped: Mutex<[String]> = Mutex([])

  /// - Parameter folders: The path to each learner's work, as the mentor entered it.
  init(folders: [String], chapters: [Chapter], context: CommandContext) {
    self.folders = folders
    self.chapters = chapters
    self.context = context
  }

  /// The results so far, in the order of the folders.
  var learners: [LearnerProgress] {
    let skipped: [String] = skipped.withLock { $0 }
    return graded.withLock { graded in
      folders.filter { !skipped.contains($0) }.map { folder in
        let results = chapters.compactMap { chapter in
          graded[folder]?[chapter.number].map { (chapter, $0.result) }
        }
        return LearnerProgress(name: folder, results: results)
      }
    }
  }

  /// Grades whatever has changed since the last call, one learner at a time.
  ///
  /// - Parameter onUpdate: Called whenever there is a new result.
  func refresh(_ onUpdate: @escaping @Sendable () -> Void = {}) async throws {
    let contexts: [CommandContext?] = folders.map { try? context.forBoardEntry(at: $0) }
    skipped.withLock { $0 = zip(folders, contexts).filter { $1 == nil }.map(\.0) }
    onUpdate()
    for case (let folder, let learnerContext?) in zip(folders, contexts) {
      let snapshots = Dictionary(
        uniqueKeysWithValues: chapters.map {
          ($0.number, Snapshot(chapter: $0, context: learnerContext))
        })
      if snapshots != graded.withLock({ $0[folder]?.compactMapValues(\.snapshot) }) {
        try await grade(snapshots, folder: folder, onUpdate)
      }
    }
  }

  /// - Parameter snapshots: The learner's chapters, keyed by number.
  private func grade(
    _ snapshots: [Int: Snapshot], folder: String, _ onUpdate: @escaping @Sendable () -> Void
  ) async throws {
    let progress = ProgressIndicator("grading \(folder) …", console: context.console)
    defer { progress.end() }
    // The learner may save during grading, so grade a snapshot of their folder.
    try await context.withSubmissions(snapshots.values.map(\.submission)) { copy in
      let pipeline = GradingPipeline(copy, drawsDiagrams: false) { chapter, stepResult in
        self.record(stepResult, chapter: chapter, folder: folder)
        onUpdate()
      }
      try await pipeline.gradeAll(chapters) { chapter in
        snapshots[chapter.number].flatMap(knownResult)
      } _: { chapter, result in
        let entry = GradedChapter(snapshot: snapshots[chapter.number], result: result)
        graded.withLock { $0[folder, default: [:]][chapter.number] = entry }
        onUpdate()
      }
    }
  }

  /// Updates one step's result while the rest of its chapter is still being graded.
  private func record(_ stepResult: StepResult, chapter: Chapter, folder: String) {
    graded.withLock { graded in
      var stepResults = graded[folder]?[chapter.number]?.result.stepResults ?? []
      stepResults.removeAll { $0.step == stepResult.step }
      graded[folder, default: [:]][chapter.number] = GradedChapter(
        result: .graded(stepResults + [stepResult]))
    }
  }

  /// Returns the snapshot's problem, or the result of any learner whose code is identical.
  private func knownResult(for snapshot: Snapshot) -> ChapterResult? {
    if let problem = snapshot.problem { return .problem(problem) }
    return graded.withLock { graded in
      graded.values.lazy.compactMap { $0[snapshot.submission.chapter.number] }
        .first { $0.snapshot == snapshot }?.result
    }
  }

  /// Shows the projector view, and keeps it up to date until the process is stopped.
  func watch() async throws -> Never {
    let console = context.console
    let shownLines = Mutex<[String]>([])
    let show: @Sendable () -> Void = {
      shownLines.withLock { shownLines in
        let board: WorkshopScoreboard = WorkshopScoreboard(
          learners: self.learners, style: console.style, skipped: self.skipped.withLock { $0 })
        let lines = board.projectorView(of: self.chapters)
        guard lines != shownLines else { return }
        shownLines = lines
        console.redraw(with: lines)
      }
    }
    console.clear()
    while true {
      do {
        try await refresh(show)
        try await Task.sleep(for: .seconds(1))
      } catch let error as WorkbookError {
        // The error may be temporary, and this view has to stay up all day.
        console.writeError("\(error)")
        try await Task.sleep(for: .seconds(10))
      }
    }
  }
}

extension CommandContext {
  /// Like `forLearner(in:)`, but the work has to say which chapters it's for.
  func forBoardEntry(at path: String) throws -> CommandContext {
    let context: CommandContext = try forLearner(in: path)
    guard context.learnerWork?.isUnidentified == true else { return context }
    throw WorkbookError(
      "Can't tell which chapter \(path.escapingControlCharacters) is for, because it doesn't "
        + "adopt a chapter's contract.")
  }
}
