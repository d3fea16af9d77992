internal import Feedback
internal import Grading
internal import Platform

/// Grades the latest save of a chapter, and cancels the grading of any earlier one.
struct WatchLoop: Sendable {
  /// What the chapter's folder holds at one moment.
  private struct Files: Equatable {
    let paths: [String]
    let code: Submission
  }

  let selection: ChapterSelection
  let screen: WatchScreen
  let restarter: Restarter
  let context: CommandContext
  /// The files that are being graded, or nil if their result is already on the screen.
  private let inProgress: Locked<Files?> = Locked(nil)

  private var watcher: FileWatcher { context.watcher(for: selection.chapter) }

  private var saved: Files {
    Files(
      paths: context.files(of: selection.chapter).allPaths,
      code: Submission(chapter: selection.chapter, context: context))
  }

  /// Runs until the task is canceled.
  ///
  /// - Parameter work: The chapter's code, which may have been graded in order to choose it.
  func run(startingWith work: ChapterWork?) async {
    // Start watching first, so that an edit made during the first run isn't missed.
    let changes: AsyncStream<Void> = watcher.changes
    var grading: Task<Void, Never> = Task { await gradeLatestSave(reusing: work) }
    defer { grading.cancel() }
    for await _ in changes {
      // Saving twice out of habit shouldn't waste the work so far.
      if let files = inProgress.value, files == saved { continue }
      grading.cancel()
      await grading.value
      screen.clear()
      grading = Task { await gradeLatestSave() }
    }
  }

  private func gradeLatestSave(reusing work: ChapterWork? = nil) async {
    while !Task.isCancelled {
      let stamps: [String] = watcher.stamps
      let files: Files = saved
      inProgress.withLock { $0 = files }
      let content: WatchScreen.Content
      var known: ChapterResult?
      if let work, work.code == files.code, case .graded = work.result { known = work.result }
      do { content = try await grade(files, reusing: known) } catch { content = .error("\(error)") }
      inProgress.withLock { $0 = nil }
      // Even a save that changes nothing can break a build, or leave a file empty for a moment.
      let isSuspect: Bool = !content.isGraded && watcher.stamps != stamps
      if isCurrent(files), !isSuspect { return screen.show(content) }
    }
  }

  /// The watcher takes a moment to notice a save, so this reads the files again.
  private func isCurrent(_ files: Files) -> Bool { !Task.isCancelled && files == saved }

  private func grade(_ files: Files, reusing known: ChapterResult?) async throws
    -> WatchScreen.Content
  {
    try await restarter.restartIfSourcesChanged()
    var options = GradingSession.Options()
    options.onHang = { notice in
      if isCurrent(files) { screen.show(hangNotice: notice) }
    }
    if let step = screen.reportedStep {
      options.firstStep = (step, { if isCurrent(files) { screen.show(.partial($0)) } })
    }
    let pipeline = GradingPipeline(context, options: options)
    async let carried = context.carriedFiles(of: selection.chapter, skipsUntouched: true)
    do {
      let result: ChapterResult =
        if let known { known } else {
          try await pipeline.grade(selection.chapter, step: selection.step)
        }
      let names: LegacyNames? = LegacyNames(selection.chapter, context: context)
      return .result(result, carriedFiles: await carried, legacyNames: names)
    } catch let failure as CompilerFailure {
      try await restarter.restartIfToolchainChanged()
      throw failure
    }
  }
}
