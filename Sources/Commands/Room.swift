internal import Lab
internal import Synchronization

/// The learners of a room: what came of grading each, and what has changed since.
final class Room: Sendable {
  /// What a learner had written in a chapter when it was graded, and what came of it.
  private struct Look {
    var submission: Submission?
    var result: ChapterResult
  }

  private let folders: [String]
  private let chapters: [Chapter]
  private let surroundings: Surroundings
  /// By folder, and by the chapter's number.
  private let looks = Mutex<[String: [Int: Look]]>([:])

  /// - Parameter folders: each learner's copy of the workbook, as the mentor typed it.
  init(_ folders: [String], chapters: [Chapter], _ surroundings: Surroundings) {
    self.folders = folders
    self.chapters = chapters
    self.surroundings = surroundings
  }

  /// What is known so far, in the order of the folders.
  var learners: [Learner] {
    looks.withLock { looks in
      folders.map { folder in
        Learner(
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
  func look(_ tell: @escaping @Sendable () -> Void = {}) async throws {
    for folder in folders {
      guard let theirs = try? surroundings.visiting(folder) else { continue }
      let submissions = chapters.map { Submission(of: $0, in: theirs) }
      let before = looks.withLock { $0[folder] }
      if submissions.contains(where: { before?[$0.chapter.number]?.submission != $0 }) {
        try await grade(submissions, of: folder, tell)
      }
    }
  }

  private func grade(
    _ submissions: [Submission], of folder: String, _ tell: @escaping @Sendable () -> Void
  ) async throws {
    let progress = Progress("grading \(folder) …", on: surroundings.screen)
    defer { progress.end() }
    let byChapter = Dictionary(uniqueKeysWithValues: submissions.map { ($0.chapter, $0) })
    // The learner may save meanwhile, so grade the snapshot and not their folder.
    try await surroundings.substituting(submissions) { snapshot in
      let grader = Grader(snapshot, draws: false) { chapter, verdict in
        self.note(verdict, on: chapter, of: folder)
        tell()
      }
      try await grader.gradeAll(chapters) { chapter in
        byChapter[chapter].flatMap(knownResult)
      } _: { chapter, result in
        let look = Look(submission: byChapter[chapter], result: result)
        looks.withLock { $0[folder, default: [:]][chapter.number] = look }
        tell()
      }
    }
  }

  /// Puts a verdict in the place of the last one on the same step: the chapter is not done yet.
  private func note(_ verdict: Verdict, on chapter: Chapter, of folder: String) {
    looks.withLock { looks in
      var verdicts = looks[folder]?[chapter.number]?.result.verdicts ?? []
      verdicts.removeAll { $0.step == verdict.step }
      looks[folder, default: [:]][chapter.number] = Look(result: .graded(verdicts + [verdict]))
    }
  }

  /// The result that the same code had before, in the folder of any learner.
  private func knownResult(of submission: Submission) -> ChapterResult? {
    looks.withLock { looks in
      looks.values.lazy.compactMap { $0[submission.chapter.number] }
        .first { $0.submission == submission }?.result
    }
  }
}

// MARK: - On a wall

extension Room {
  /// Shows the room, and looks again and again, until the process is stopped.
  func watch() async throws -> Never {
    let screen = surroundings.screen
    let shown = Mutex<[String]>([])
    let show: @Sendable () -> Void = {
      shown.withLock { shown in
        let lines = RoomBoard(learners: self.learners, style: screen.style).wall(of: self.chapters)
        guard lines != shown else { return }
        shown = lines
        screen.replace(with: lines)
      }
    }
    screen.clear()
    show()
    while true {
      do {
        try await look(show)
        try await Task.sleep(for: .seconds(1))
      } catch let trouble as Trouble {
        // It may pass, and the room looks at this wall all day.
        screen.complain("\(trouble)")
        try await Task.sleep(for: .seconds(10))
      }
    }
  }
}
