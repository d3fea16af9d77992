package import Grading
internal import Platform
internal import Synchronization

/// A command's output streams: one for results, and one for progress and errors.
package final class Console: Sendable {
  package typealias Sink = @Sendable (String) -> Void

  /// The style for results. Its width follows the terminal's window.
  package var style: TextStyle { width().map(initialStyle.resized(to:)) ?? initialStyle }
  var errorStyle: TextStyle { width().map(initialErrorStyle.resized(to:)) ?? initialErrorStyle }
  private let initialStyle: TextStyle
  private let initialErrorStyle: TextStyle
  /// Whether results go to a terminal that can be redrawn.
  package let isInteractive: Bool
  /// Whether progress can be shown on a single line that updates in place.
  let hasStatusLine: Bool
  /// Whether to print an activity that takes a while. Captured output leaves these lines out, so
  /// that it doesn't depend on the machine's speed.
  let printsSlowActivities: Bool
  private let output: Sink
  private let errors: Sink
  private let progress = Mutex("")
  /// Returns the terminal's width in columns, or nil if there is no terminal.
  package let width: @Sendable () -> Int?
  /// Returns the terminal's height in rows, or nil if there is no terminal.
  package let height: @Sendable () -> Int?
  /// The lines pinned to the top of the terminal, and the terminal's height when they were drawn.
  private let panel = Mutex<(lines: [String], height: Int)?>(nil)

  package init(
    style: TextStyle, errorStyle: TextStyle = .plain, isInteractive: Bool = false,
    hasStatusLine: Bool = false, printsSlowActivities: Bool = false,
    width: @escaping @Sendable () -> Int? = { nil },
    height: @escaping @Sendable () -> Int? = { nil },
    output: @escaping Sink, errors: @escaping Sink
  ) {
    initialStyle = style
    initialErrorStyle = errorStyle
    self.isInteractive = isInteractive
    self.hasStatusLine = hasStatusLine
    self.printsSlowActivities = printsSlowActivities
    self.width = width
    self.height = height
    self.output = output
    self.errors = errors
  }

  /// Returns an unstyled console that sends all results and errors to `sink`.
  package static func capturing(_ sink: @escaping @Sendable (String) -> Void) -> Console {
    Console(style: .plain, output: sink, errors: sink)
  }

  /// Returns a console whose suggested commands run some code, and whose locations open it.
  package func describing(
    _ code: CodeSelection, at actualPaths: [String: String] = [:],
    using program: WorkbookCommand.Program? = nil, watching: Watching? = nil
  ) -> Console {
    func adjusted(_ original: TextStyle) -> TextStyle {
      var style: TextStyle = original
      style.code = code
      style.actualPaths = actualPaths
      style.program = program ?? original.program
      style.watching = watching
      return style
    }
    return Console(
      style: adjusted(style), errorStyle: adjusted(errorStyle), isInteractive: isInteractive,
      hasStatusLine: hasStatusLine, printsSlowActivities: printsSlowActivities, width: width,
      height: height,
      output: output, errors: errors)
  }

  /// A console for the parts of an activity that shows its own progress on this one.
  package var withoutProgress: Console {
    Console(style: style, errorStyle: errorStyle, output: output) { text in
      self.endProgress()
      self.errors(text)
    }
  }

  /// Returns a console for standard output and standard error that respects `TERM` and `NO_COLOR`.
  package static func standard(environment: [String: String], program: WorkbookCommand.Program)
    -> Console
  {
    let isDumb = environment["TERM"].map { $0 == "dumb" || $0.isEmpty } ?? true
    func style(_ terminal: Terminal) -> TextStyle {
      var style = TextStyle(
        width: terminal.width ?? 100,
        usesColor: terminal.isInteractive && !isDumb
          && environment["NO_COLOR", default: ""].isEmpty)
      style.program = program
      return style
    }
    return Console(
      style: style(.standardOutput), errorStyle: style(.standardError),
      isInteractive: Terminal.standardOutput.isInteractive && !isDumb,
      hasStatusLine: Terminal.standardError.isInteractive && !isDumb, printsSlowActivities: true,
      width: { Terminal.standardOutput.width }, height: { Terminal.standardOutput.height },
      output: { Terminal.standardOutput.write($0) }, errors: { Terminal.standardError.write($0) })
  }

  package func write(_ lines: [String]) {
    endProgress()
    output(lines.map { $0 + "\n" }.joined())
  }

  package func write(_ line: String = "") { write([line]) }

  package func writeWrapped(_ text: String, indent: Int = 2) {
    write(style.wrapped(text, indent: indent))
  }

  /// Writes to the error stream. Lines are wrapped unless they're indented, as commands are.
  package func writeError(_ text: String) {
    endProgress()
    for paragraph in text.split(separator: "\n", omittingEmptySubsequences: false) {
      let line = String(paragraph)
      let lines: [String] = line.hasPrefix(" ") ? [line] : errorStyle.wrapped(line, indent: 0)
      errors(lines.joined(separator: "\n") + "\n")
    }
  }

  /// Writes a warning to standard error. It may quote a user's text.
  package func writeWarning(_ text: String) {
    writeError("Warning: \(text.escapingControlCharacters)")
  }

  package func clear() {
    if isInteractive { output("\u{1B}[2J\u{1B}[3J\u{1B}[H") }
  }

  /// Overwrites the terminal's contents with `lines`, or appends them if there is no terminal.
  package func redraw(with lines: [String]) {
    guard isInteractive else { return write(lines) }
    endProgress()
    output("\u{1B}[H" + lines.map { $0 + "\u{1B}[K\n" }.joined() + "\u{1B}[J")
  }

  /// Updates the status line. Without a status line, only milestones are printed.
  package func showProgress(_ text: String, isMilestone: Bool) {
    guard hasStatusLine else {
      if isMilestone { errors(text + "\n") }
      return
    }
    progress.withLock { shown in
      guard shown != text else { return }
      shown = text
      errors("\r\u{1B}[2K" + errorStyle.dim(text.prefix(columns: errorStyle.width - 1)))
    }
  }

  /// Clears the status line.
  package func endProgress() {
    progress.withLock { shown in
      guard !shown.isEmpty else { return }
      shown = ""
      errors("\r\u{1B}[2K")
    }
  }
}

extension Console {
  /// The number of rows to leave below the panel for commands and their output.
  private static let minFreeRows = 8

  /// Pins `lines` to the top of the terminal, without disturbing the output or input below them.
  ///
  /// - Returns: False if there is no terminal or it's too small.
  @discardableResult package func showPanel(_ lines: [String]) -> Bool {
    guard isInteractive, let height = height(), height >= lines.count + Self.minFreeRows else {
      return false
    }
    panel.withLock { panel in
      guard panel?.lines != lines || panel?.height != height else { return }
      var text = ""
      if panel?.lines.count != lines.count || panel?.height != height {
        // Scroll the existing output away, then restrict scrolling to the rows below the panel.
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

  /// Unpins the panel and lets the whole terminal scroll again.
  package func endPanel() {
    panel.withLock { panel in
      guard let shown = panel else { return }
      panel = nil
      output("\u{1B}[r\u{1B}[\(shown.height);1H\n")
    }
  }

  package func prompt() { if isInteractive { output("> ") } }
}

/// Shows an activity on the status line or, without a status line, prints it after one second.
package struct ProgressIndicator: Sendable {
  private let console: Console
  private let delayedMessage: Task<Void, any Error>

  package init(_ text: String, console: Console) {
    self.console = console
    if console.hasStatusLine { console.showProgress(text, isMilestone: true) }
    delayedMessage = Task {
      guard console.printsSlowActivities, !console.hasStatusLine else { return }
      try await Task.sleep(for: .seconds(1))
      console.showProgress(text, isMilestone: true)
    }
  }

  /// Shows a detail on the status line. Does nothing without a status line.
  package func update(_ text: String) { console.showProgress(text, isMilestone: false) }

  /// Prints news that shouldn't wait for the activity to end. Captured output leaves it out.
  package func announce(_ text: String) {
    if console.printsSlowActivities { console.writeError(text) }
  }

  package func end() {
    delayedMessage.cancel()
    console.endProgress()
  }
}
