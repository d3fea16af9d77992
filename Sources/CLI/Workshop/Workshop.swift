internal import Grading
internal import Platform
internal import Synchronization

/// The learners of a room: what came of grading each, and what has changed since.
final class Workshop: Sendable {
  /// What a learner had written in a chapter when it was graded, and what came of it.
  private struct GradedChapter {
    var submission: Submission?
    var result: ChapterResult
  }

  private let folders: [String]
  private let chapters: [Chapter]
  private let context: CommandContext
  /// By folder, and by the chapter's number.
  private let graded = Mutex<[String: [Int: GradedChapter]]>([:])

  /// - Parameter folders: each learner's copy of the workbook, as the mentor typed it.
  init(_ folders: [String], chapters: [Chapter], _ surroundings: CommandContext) {
    self.folders = folders
    self.chapters = chapters
    self.context = surroundings
  }

  /// What is known so far, in the order of the folders.
  var learners: [LearnerProgress] {
    graded.withLock { looks in
      folders.map { folder in
        LearnerProgress(
          name: folder,
          results: chapters.compactMap { chapter in
            looks[folder]?[chapter.number].map { (chapter, $0.result) }
          })
      }
    }
  }

  /// Grades what has changed since the last look, one learner at a time.
  ///
  /// - Parameter tell: called whenever more is known.
  func refresh(_ tell: @escaping @Sendable () -> Void = {}) async throws {
    for folder in folders {
      guard let theirs = try? context.forLearner(in: folder) else { continue }
      let submissions = chapters.map { Submission(of: $0, in: theirs) }
      let before = graded.withLock { $0[folder] }
      if submissions.contains(where: { before?[$0.chapter.number]?.submission != $0 }) {
        try await grade(submissions, of: folder, tell)
      }
    }
  }

  private func grade(
    _ submissions: [Submission], of folder: String, _ tell: @escaping @Sendable () -> Void
  ) async throws {
    let progress = ProgressIndicator("grading \(folder) …", on: context.console)
    defer { progress.end() }
    let byChapter = Dictionary(uniqueKeysWithValues: submissions.map { ($0.chapter, $0) })
    // The learner may save meanwhile, so grade the snapshot and not their folder.
    try await context.substituting(submissions) { snapshot in
      let grader = Grader(snapshot, drawsDiagrams: false) { chapter, verdict in
        self.record(verdict, in: chapter, of: folder)
        tell()
      }
      try await grader.gradeAll(chapters) { chapter in
        byChapter[chapter].flatMap(cachedResult)
      } _: { chapter, result in
        let look = GradedChapter(submission: byChapter[chapter], result: result)
        graded.withLock { $0[folder, default: [:]][chapter.number] = look }
        tell()
      }
    }
  }

  /// Puts a verdict in the place of the last one on the same step: the chapter is not done yet.
  private func record(_ verdict: StepResult, in chapter: Chapter, of folder: String) {
    graded.withLock { looks in
      var verdicts = looks[folder]?[chapter.number]?.result.stepResults ?? []
      verdicts.removeAll { $0.step == verdict.step }
      looks[folder, default: [:]][chapter.number] = GradedChapter(
        result: .graded(verdicts + [verdict]))
    }
  }

  /// The result that the same code had before, in the folder of any learner.
  private func cachedResult(of submission: Submission) -> ChapterResult? {
    graded.withLock { looks in
      looks.values.lazy.compactMap { $0[submission.chapter.number] }
        .first { $0.submission == submission }?.result
    }
  }
}

// MARK: - On a wall

extension Workshop {
  /// Shows the room, and looks again and again, until the process is stopped.
  func watch() async throws -> Never {
    let screen = context.console
    let shown = Mutex<[String]>([])
    let show: @Sendable () -> Void = {
      shown.withLock { shown in
        let lines = WorkshopBoard(learners: self.learners, style: screen.style).projectorView(
          of: self.chapters)
        guard lines != shown else { return }
        shown = lines
        screen.redraw(with: lines)
      }
    }
    screen.clear()
    show()
    while true {
      do {
        try await refresh(show)
        try await Task.sleep(for: .seconds(1))
      } catch let trouble as WorkbookError {
        // It may pass, and the room looks at this wall all day.
        screen.writeError("\(trouble)")
        try await Task.sleep(for: .seconds(10))
      }
    }
  }
}
