internal import Feedback
internal import Grading
internal import Platform
internal import Synchronization

/// Tracks the results of a group of learners, and regrades their code when it changes.
final class Workshop: Sendable {
  /// How the results are shown.
  enum Presentation: Sendable {
    case table, json
    /// Only marks, so no bug is located or described.
    case projector
  }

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

  /// The grading of one version of a learner's chapters, which may have finished.
  private struct Run {
    let snapshots: [Int: Snapshot]
    let task: Task<Void, any Error>
  }

  /// What one of the paths held at the last refresh.
  private struct Entry {
    let files: SentFiles
    let work: Result<CommandContext, any Error>
  }

  private let folders: [String]
  private let chapters: [Chapter]
  private let context: CommandContext
  /// The latest results, keyed by folder and then by chapter number.
  private let graded = Mutex<[String: [Int: GradedChapter]]>([:])
  private let entries = Mutex<[String: Entry]>([:])
  /// The latest run for each folder. The live view repeats one that has failed.
  private let runs = Mutex<[String: Run]>([:])
  /// The error that ended a folder's latest run, which the live view shows as a notice.
  private let runErrors: Mutex<[String: String]> = Mutex([:])
  private let queue = GradingQueue()
  private let presentation: Presentation

  /// - Parameter folders: The path to each learner's work, as the mentor entered it.
  init(
    folders: [String], chapters: [Chapter], context: CommandContext,
    presentation: Presentation = .table
  ) {
    self.presentation = presentation
    self.folders = folders
    self.chapters = chapters
    self.context = context
  }

  /// The results so far, in the order of the folders.
  var learners: [LearnerProgress] {
    folders.compactMap { folder in
      guard let context = learnerContext(for: folder) else { return nil }
      let known: [Int: GradedChapter] = graded.withLock { $0[folder] ?? [:] }
      let results: [(Chapter, ChapterResult)] = chapters.compactMap { chapter in
        known[chapter.number].map { (chapter, $0.result) }
      }
      return LearnerProgress(
        name: folder, results: results, actualPaths: context.console.style.actualPaths,
        rivals: context.learnerWork?.rivals ?? [:],
        ignoredPaths: context.learnerWork?.ignoredPaths ?? [],
        adviceOnUnusedWork: context.learnerWork?.adviceOnUnusedWork,
        hasUngradedWork: context.learnerWork?.hasUngradedWork == true
          || runErrors.withLock { $0[folder] != nil })
    }
  }

  var scoreboard: WorkshopScoreboard {
    var scoreboard = WorkshopScoreboard(learners: learners, style: context.console.style)
    var works: [LearnerWork] = []
    for (name, folder) in zip(LearnerWork.names(for: folders), folders) {
      var errors: [String] = []
      if let error = runErrors.withLock({ $0[folder] }) { errors.append(error) }
      switch work(in: folder) {
      case .success(let found):
        if let work = found.learnerWork { works.append(work) }
        errors += (found.learnerWork?.fileProblems ?? []).map(\.escapingControlCharacters)
      case .failure(is NoWorkError): scoreboard.skipped.append(folder)
      case nil: break
      case .failure(let error): errors.append("\(error)")
      }
      scoreboard.errors += errors.map { "\(name): \($0)" }
    }
    scoreboard.suppliedFiles = LearnerWork.suppliedFilesNotice(for: works, chapters: chapters)
    return scoreboard
  }

  private func work(in folder: String) -> Result<CommandContext, any Error>? {
    entries.withLock { $0[folder]?.work }
  }

  private func learnerContext(for folder: String) -> CommandContext? {
    guard case .success(let found) = work(in: folder) else { return nil }
    return presentation == .json ? found.forJSON : found
  }

  /// Searches each path again if its files have changed.
  private func findWork() {
    for folder in folders {
      let files = SentFiles(at: folder)
      guard files != entries.withLock({ $0[folder]?.files }) else { continue }
      let entry = Entry(files: files, work: Result { try context.forBoardEntry(in: files) })
      entries.withLock { $0[folder] = entry }
    }
  }

  /// Grades whatever has changed since the last call.
  func refresh() async throws {
    findWork()
    let started: [Task<Void, any Error>] = changedWork().map { folder, snapshots in
      start(snapshots, folder: folder) {}
    }
    defer { for task in started { task.cancel() } }
    for task in started { try await task.value }
  }

  /// Returns the learners whose files differ from their latest run's, and who can have a new run.
  private func changedWork() -> [(folder: String, snapshots: [Int: Snapshot])] {
    folders.unique.compactMap { folder in
      guard let learnerContext = learnerContext(for: folder) else { return nil }
      let snapshots = Dictionary(
        uniqueKeysWithValues: chapters.map {
          ($0.number, Snapshot(chapter: $0, context: learnerContext))
        })
      let latest: Run? = runs.withLock { $0[folder] }
      guard snapshots != latest?.snapshots else { return nil }
      // Other runs may finish, so that a learner who keeps saving still gets results.
      if queue.isPostponed(folder) { latest?.task.cancel() }
      return queue.contains(folder) ? nil : (folder, snapshots)
    }
  }

  /// - Parameters:
  ///   - snapshots: The learner's chapters, keyed by number.
  ///   - onUpdate: Called whenever there is a new result.
  private func start(
    _ snapshots: [Int: Snapshot], folder: String, onUpdate: @escaping @Sendable () -> Void
  ) -> Task<Void, any Error> {
    queue.add(folder)
    let task = Task {
      defer { queue.remove(folder) }
      try await queue.waitForTurn(of: folder)
      try await grade(snapshots, folder: folder, onUpdate)
    }
    runs.withLock { $0[folder] = Run(snapshots: snapshots, task: task) }
    return task
  }

  private func grade(
    _ snapshots: [Int: Snapshot], folder: String, _ onUpdate: @escaping @Sendable () -> Void
  ) async throws {
    let progress = ProgressIndicator(
      "grading \(folder.escapingControlCharacters) …", console: context.console)
    defer { progress.end() }
    var options = GradingSession.Options(
      drawsDiagrams: false, explainsFailures: presentation != .projector)
    options.waitForTurn = { try await self.queue.waitForTurn(of: folder) }
    options.onLimit = { self.queue.postpone(folder) }
    options.onVerdict = { chapter, verdict in
      self.record(verdict, chapter: chapter, folder: folder)
      onUpdate()
    }
    // The learner may save during grading, so grade a snapshot of their folder.
    let console: Console? = learnerContext(for: folder)?.console
    try await context.withSubmissions(snapshots.values.map(\.submission), console: console) {
      copy in
      try await GradingPipeline(copy, options: options).gradeAll(chapters) { chapter in
        snapshots[chapter.number].flatMap { knownResult(for: $0, in: folder) }
      } _: { chapter, result in
        if presentation == .projector, let code = snapshots[chapter.number]?.submission {
          saveForDiff(result, of: code, context: copy)
        }
        let entry = GradedChapter(snapshot: snapshots[chapter.number], result: result)
        graded.withLock { graded in
          // A learner who has sent a second answer keeps their last marks.
          if case .problem(.ambiguous) = result, graded[folder]?[chapter.number] != nil { return }
          graded[folder, default: [:]][chapter.number] = entry
        }
        onUpdate()
      }
    }
  }

  /// The pipeline saves only a grade whose failures it has explained, which is the better one.
  private func saveForDiff(_ result: ChapterResult, of code: Submission, context: CommandContext) {
    guard case .graded(let results) = result, LastGrade.find(for: code, in: context) == nil
    else { return }
    LastGrade(results, of: code).save(for: code.chapter, context: context)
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
  private func knownResult(for snapshot: Snapshot, in folder: String) -> ChapterResult? {
    if let problem = snapshot.problem { return .problem(problem) }
    for (owner, chapters) in graded.withLock({ $0 }) {
      guard let known = chapters[snapshot.submission.chapter.number], known.snapshot == snapshot
      else { continue }
      // A compile error's message can name its owner's folder.
      if case .problem = known.result, owner != folder { continue }
      return known.result
    }
    return nil
  }

  /// Shows the projector view, and keeps it up to date until the process is stopped.
  func watch(restarter: Restarter) async throws -> Never {
    let console = context.console
    let shownLines = Mutex<[String]>([])
    let show: @Sendable () -> Void = {
      shownLines.withLock { shownLines in
        let lines = self.scoreboard.projectorView(of: self.chapters, height: console.height())
        guard lines != shownLines else { return }
        shownLines = lines
        console.redraw(with: lines)
      }
    }
    console.clear()
    while true {
      findWork()
      show()
      let changed: [(folder: String, snapshots: [Int: Snapshot])] = changedWork()
      do {
        if !changed.isEmpty { try await restarter.restartIfSourcesChanged() }
        for (folder, snapshots) in changed {
          retryOnError(start(snapshots, folder: folder, onUpdate: show), folder: folder)
        }
        try await Task.sleep(for: .seconds(1))
      } catch let error as WorkbookError {
        for (folder, _) in changed { runErrors.withLock { $0[folder] = "\(error)" } }
        show()
        try await Task.sleep(for: Self.retryDelay)
      }
    }
  }

  /// An error may be temporary, and the projector view has to stay up all day.
  private static let retryDelay: Duration = .seconds(10)

  private func retryOnError(_ task: Task<Void, any Error>, folder: String) {
    runErrors.withLock { $0[folder] = nil }
    Task {
      guard case .failure(let error) = await task.result else { return }
      if !task.isCancelled {
        runErrors.withLock { $0[folder] = "\(error)" }
        try? await Task.sleep(for: Self.retryDelay)
      }
      runs.withLock { if $0[folder]?.task == task { $0[folder] = nil } }
    }
  }
}

extension CommandContext {
  /// Like `forLearner(in:)`, but the work has to say which chapters it's for.
  func forBoardEntry(in files: SentFiles) throws -> CommandContext {
    let work = try LearnerWork(in: files, workbook: root)
    guard work.isUnidentified else { return forLearner(work) }
    guard work.fileProblems.isEmpty else {
      throw WorkbookError(work.fileProblems.joined(separator: " ").escapingControlCharacters)
    }
    throw WorkbookError(
      "Can't tell which chapter \(work.path.escapingControlCharacters) is for, because it doesn't "
        + "adopt a chapter's contract.")
  }
}
