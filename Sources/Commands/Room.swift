internal import Foundation
internal import Lab
internal import Synchronization

/// The learners of a room: what came of grading each, and what has changed since.
final class Room: Sendable {
  /// What a learner had written in a chapter when it was graded, and what came of it.
  private struct Look {
    var files: [String: Data]?
    var result: ChapterResult
  }

  private let folders: [String]
  private let chapters: [Chapter]
  private let surroundings: Surroundings
  /// By folder, and by the chapter's number.
  private let looks = Mutex<[String: [Int: Look]]>([:])
  private let copies = Mutex<[ScratchCopy]>([])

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

  /// Grades what has changed since the last look, several learners at a time.
  ///
  /// - Parameter tell: called whenever more is known.
  func look(_ tell: @escaping @Sendable () -> Void = {}) async throws {
    let changed = folders.compactMap { folder -> (name: String, files: LearnersFiles)? in
      guard let files = try? LearnersFiles(in: folder, of: chapters, from: surroundings) else {
        return nil
      }
      let before = looks.withLock { $0[folder] }
      let isNew = chapters.contains { before?[$0.number]?.files != files[$0] }
      return isNew ? (folder, files) : nil
    }
    var free = try copies(for: changed.count)
    try await withThrowingTaskGroup(of: ScratchCopy.self) { group in
      for (folder, files) in changed {
        if free.isEmpty, let copy = try await group.next() { free.append(copy) }
        let copy = free.removeLast()
        group.addTask {
          try await self.grade(files, of: folder, in: copy, tell)
          return copy
        }
      }
      for try await _ in group {}
    }
  }

  /// The copies to grade in. A build keeps about four processors busy, and each copy needs a first
  /// build of its own.
  private func copies(for learners: Int) throws -> [ScratchCopy] {
    let most = min(learners, max(1, min(3, ProcessInfo.processInfo.activeProcessorCount / 4)))
    return try copies.withLock { copies in
      while copies.count < most { copies.append(try ScratchCopy(of: surroundings.root)) }
      return Array(copies.prefix(most))
    }
  }

  private func grade(
    _ files: LearnersFiles, of folder: String, in copy: ScratchCopy,
    _ tell: @escaping @Sendable () -> Void
  ) async throws {
    let progress = Progress("grading \(folder) …", on: surroundings.screen)
    defer { progress.end() }
    try copy.put(files)
    let grader = Grader(surroundings.at(copy.folder), draws: false) { chapter, verdict in
      self.note(verdict, on: chapter, of: folder)
      tell()
    }
    try await grader.gradeAll(chapters) { chapter in
      self.known(files[chapter], in: chapter)
    } _: { chapter, result in
      looks.withLock {
        $0[folder, default: [:]][chapter.number] = Look(files: files[chapter], result: result)
      }
      tell()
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
  private func known(_ files: [String: Data], in chapter: Chapter) -> ChapterResult? {
    looks.withLock { looks in
      looks.values.lazy.compactMap { $0[chapter.number] }.first { $0.files == files }?.result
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
