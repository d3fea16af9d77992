package import Grading
internal import Platform
internal import Synchronization

/// Where a command writes: results on one side, progress and complaints on the other.
package final class Console: Sendable {
  typealias Sink = @Sendable (String) -> Void

  /// How results are set.
  package let style: TextStyle
  /// How progress and complaints are set.
  let errorStyle: TextStyle
  /// Whether results go to a terminal, and may replace what stands there.
  package let isInteractive: Bool
  /// Whether progress may be one changing line.
  let hasStatusLine: Bool
  private let output: Sink
  private let errors: Sink
  private let progress = Mutex("")
  /// The rows of the screen, where it has any.
  let height: @Sendable () -> Int?
  /// What stands at the top, and of how many rows.
  private let panel = Mutex<(lines: [String], height: Int)?>(nil)

  init(
    style: TextStyle, errorStyle: TextStyle = .plain, isInteractive: Bool = false,
    hasStatusLine: Bool = false, height: @escaping @Sendable () -> Int? = { nil },
    output: @escaping Sink, errors: @escaping Sink
  ) {
    self.style = style
    self.errorStyle = errorStyle
    self.isInteractive = isInteractive
    self.hasStatusLine = hasStatusLine
    self.height = height
    self.output = output
    self.errors = errors
  }

  /// Returns a plain screen that passes all results and complaints to `sink`.
  package static func capturing(_ sink: @escaping @Sendable (String) -> Void) -> Console {
    Console(style: .plain, output: sink, errors: sink)
  }

  /// The same screen, on which the code of a learner in another folder is shown.
  func forLearner(_ learner: String) -> Console {
    var style = style
    style.learner = learner
    return Console(
      style: style, errorStyle: errorStyle, isInteractive: isInteractive,
      hasStatusLine: hasStatusLine, height: height, output: output, errors: errors)
  }

  /// The process's own output, as the terminal and `NO_COLOR` ask for it.
  static func standard(environment: [String: String]) -> Console {
    let isDumb = environment["TERM"].map { $0 == "dumb" || $0.isEmpty } ?? true
    func style(_ terminal: Terminal) -> TextStyle {
      TextStyle(
        width: terminal.width ?? 100,
        usesColor: terminal.isInteractive && !isDumb
          && environment["NO_COLOR", default: ""].isEmpty)
    }
    return Console(
      style: style(.standardOutput), errorStyle: style(.standardError),
      isInteractive: Terminal.standardOutput.isInteractive && !isDumb,
      hasStatusLine: Terminal.standardError.isInteractive && !isDumb,
      height: { Terminal.standardOutput.height },
      output: { Terminal.standardOutput.write($0) }, errors: { Terminal.standardError.write($0) })
  }

  /// Writes results.
  package func write(_ lines: [String]) {
    endProgress()
    output(lines.map { $0 + "\n" }.joined())
  }

  package func write(_ line: String = "") { write([line]) }

  /// Writes a sentence as a result, wrapped.
  package func writeWrapped(_ text: String, indent: Int = 2) {
    write(style.wrapped(text, indent: indent))
  }

  /// Writes a complaint.
  package func writeError(_ text: String) {
    endProgress()
    for paragraph in text.split(separator: "\n", omittingEmptySubsequences: false) {
      let indent = paragraph.prefix { $0 == " " }.count
      let lines = errorStyle.wrapped(String(paragraph.dropFirst(indent)), indent: indent)
      errors(lines.joined(separator: "\n") + "\n")
    }
  }

  /// Empties the screen, where there is one.
  func clear() {
    if isInteractive { output("\u{1B}[2J\u{1B}[3J\u{1B}[H") }
  }

  /// Writes `lines` where the last ones stand, where there is a screen.
  func redraw(with lines: [String]) {
    guard isInteractive else { return write(lines) }
    endProgress()
    output("\u{1B}[H" + lines.map { $0 + "\u{1B}[K\n" }.joined() + "\u{1B}[J")
  }

  /// Says what goes on: in one changing line on a terminal, else in a line of its own if
  /// `isNews`.
  package func showProgress(_ text: String, isMilestone: Bool) {
    guard hasStatusLine else {
      if isMilestone { errors(text + "\n") }
      return
    }
    progress.withLock { shown in
      guard shown != text else { return }
      shown = text
      errors("\r\u{1B}[2K" + errorStyle.dim(String(text.prefix(errorStyle.width - 1))))
    }
  }

  /// Takes the changing line away.
  package func endProgress() {
    progress.withLock { shown in
      guard !shown.isEmpty else { return }
      shown = ""
      errors("\r\u{1B}[2K")
    }
  }
}

// MARK: - Lines that stay at the top

extension Console {
  /// Rows that must be left for what is typed and answered.
  private static let minFreeRows = 8

  /// Shows `lines` at the top of the screen. The rest goes on below as before, and what a person is
  /// typing there stays as it is.
  ///
  /// - Returns: false where there is no screen, or too small a one.
  @discardableResult package func showPanel(_ lines: [String]) -> Bool {
    guard isInteractive, let height = height(), height >= lines.count + Self.minFreeRows else {
      return false
    }
    panel.withLock { panel in
      guard panel?.lines != lines || panel?.height != height else { return }
      var text = ""
      if panel?.lines.count != lines.count || panel?.height != height {
        // What stood there before scrolls away. The rest of the screen becomes a screen of its own.
        if panel == nil { text += String(repeating: "\n", count: height) }
        text += "\u{1B}[\(lines.count + 1);\(height)r\u{1B}[\(height);1H"
      }
      panel = (lines, height)
      text += "\u{1B}7\u{1B}[H"
      for line in lines { text += "\u{1B}[2K" + line + "\r\n" }
      output(text + "\u{1B}8")
    }
    return true
  }

  /// Makes the screen one again.
  package func endPanel() {
    panel.withLock { panel in
      guard let shown = panel else { return }
      panel = nil
      output("\u{1B}[r\u{1B}[\(shown.height);1H\n")
    }
  }

  /// Asks for a line.
  package func prompt() { if isInteractive { output("> ") } }
}

/// Says what goes on, once it has gone on for a second.
package struct ProgressIndicator: Sendable {
  private let console: Console
  private let delayedMessage: Task<Void, any Error>

  package init(_ text: String, on screen: Console) {
    self.console = screen
    if screen.hasStatusLine { screen.showProgress(text, isMilestone: true) }
    delayedMessage = Task {
      try await Task.sleep(for: .seconds(1))
      if !screen.hasStatusLine { screen.showProgress(text, isMilestone: true) }
    }
  }

  /// A detail that is worth a changing line, and not worth a line.
  package func update(_ text: String) { console.showProgress(text, isMilestone: false) }

  package func end() {
    delayedMessage.cancel()
    console.endProgress()
  }
}
