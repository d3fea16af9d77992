internal import Feedback
internal import Grading
internal import Platform
internal import Synchronization

/// What `watch` shows: the latest result, cut down to fit the terminal's window.
final class WatchScreen: Sendable {
  enum Content: Sendable {
    case result(ChapterResult, carriedFiles: [CarriedFile] = [], legacyNames: LegacyNames? = nil)
    /// A step has hung, and the others are still being graded.
    case hang(notice: String)
    case error(String)

    var isGraded: Bool { if case .result(.graded, _, _) = self { true } else { false } }
  }

  private let selection: ChapterSelection
  private let console: Console
  private let content: Mutex<Content?> = Mutex(nil)

  init(_ selection: ChapterSelection, console: Console) {
    self.selection = selection
    self.console = console
  }

  func show(_ newContent: Content) {
    content.withLock { content in
      content = newContent
      draw(newContent)
    }
  }

  /// Removes a result that's out of date.
  func clear() {
    content.withLock { content in
      content = nil
      console.clear()
    }
  }

  /// Draws the screen again whenever the window is resized, until the task is canceled.
  func followWindow() async throws {
    var drawnSize: [Int?] = []
    while console.isInteractive {
      try await Task.sleep(for: .milliseconds(200))
      let size: [Int?] = [console.width(), console.height()]
      guard size != drawnSize else { continue }
      drawnSize = size
      content.withLock { if let content = $0 { draw(content) } }
    }
  }

  private func draw(_ content: Content) {
    console.clear()
    switch content {
    case .hang(let notice):
      console.write(console.style.wrapped(notice, indent: 0) + [""])
    case .error(let message):
      console.writeError(message)
      console.write([""] + footer)
    case .result(let result, let carriedFiles, let legacyNames):
      let scoreboard = ChapterScoreboard(
        chapter: selection.chapter, result: result, style: console.style,
        isSingleStep: selection.step != nil, isCompact: true, carriedFiles: carriedFiles,
        legacyNames: legacyNames)
      console.write(lines(of: scoreboard))
    }
  }

  private var footer: [String] {
    let style: TextStyle = console.style
    let folder: String = "Chapters/\(selection.chapter.folder)"
    let text: String = "Watching \(folder). Save to regrade, or press Ctrl-C to stop."
    return style.wrapped(text, indent: 0).map(style.dim)
  }

  /// Returns as much as fits. Advice goes first, then the other steps, and the explanation last.
  private func lines(of scoreboard: ChapterScoreboard) -> [String] {
    let all: [String] = scoreboard.lines
    var explanation: [String] = all
    var location: [String] = []
    if let failure = scoreboard.result.stepResults.first(where: \.isFailure) {
      explanation = ResultFormatter.lines(for: failure, style: scoreboard.style)
      location = ResultFormatter.location(of: failure, style: scoreboard.style)
    }
    let layouts: [[String]] = [
      all + [""] + scoreboard.nextSteps + [""] + footer, all + [""] + footer,
      explanation + footer, explanation,
    ]
    if let layout = layouts.first(where: fits) { return layout }
    let check: String = scoreboard.style.line("check \(selection.number)")
    var ending: [String] = ["  … `\(check)` shows the rest."] + location
    var start: [String] = Array(explanation.prefix { $0 != location.first })
    // What went wrong matters more than where, so keep the step's heading and its next two lines.
    while !fits(start + ending), start.count > 3 { start.removeLast() }
    while !fits(start + ending), !ending.isEmpty { ending.removeLast() }
    while !fits(start), start.count > 1 { start.removeLast() }
    return start + ending
  }

  private func fits(_ lines: [String]) -> Bool {
    guard let height = console.height() else { return true }
    return lines.fits(columns: console.width() ?? console.style.width, rows: height)
  }
}
