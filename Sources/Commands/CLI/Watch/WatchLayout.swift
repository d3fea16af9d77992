internal import Feedback
internal import Grading
internal import Platform

/// Fits a hint, a result and a footer into the terminal's window, and says if any is cut.
///
/// If there's no room for both the hint and the result's essentials, the newer one gets it: a press
/// of h shortens the result, and a save makes the hint scroll.
struct WatchLayout {
  /// What's above the result.
  struct Top {
    var lines: [String] = []
    /// What to call these lines once they've scrolled off, such as "hint 2 of 3".
    var name: String = "the rest"
    /// Whether the learner has asked for them since the last save.
    var isNew: Bool = false
  }

  /// A result that can be shortened.
  private struct Body {
    let whole: [String]
    /// The least that's shown after a save, if the window has room for it.
    let essentials: [String]
    /// A single line, for when a new hint needs the rest of the window.
    let headline: [String]
    /// The command that prints the whole result.
    var command: WorkbookCommand?
    /// Returns the longest version that fits, or else the shortest.
    let shortened: (_ fits: ([String]) -> Bool) -> [String]
  }

  /// The lines around a failure.
  private struct Frame {
    var above: [String] = []
    var below: [String] = []

    func around(_ lines: [String]) -> [String] { above + lines + below }
  }

  /// A compile error keeps its heading and the compiler's message.
  private static let minProblemLength: Int = 3
  /// A window of this many rows may already fill the screen.
  private static let usualHeight: Int = 24

  let top: Top
  let style: TextStyle
  let console: Console

  private var readsKeys: Bool { style.watching?.readsKeys == true }
  private var isShort: Bool { console.height().map { $0 < Self.usualHeight } ?? false }

  /// The screen while there's no result yet.
  var linesWithoutResult: [String] { top.lines + scrollNotice(below: top.lines) }

  func lines(of scoreboard: ChapterScoreboard) -> [String] {
    let body: Body =
      switch scoreboard.next {
      case .fix(let failure): body(of: failure, in: scoreboard)
      case .repair: problemBody(of: scoreboard)
      case .write, nil: progressBody(of: scoreboard)
      }
    return arranged(body, above: footer(for: scoreboard.chapter))
  }

  func lines(ofPartial result: StepResult?, hangNotice: String?) -> [String] {
    let notice: [String] = hangNotice.map { style.wrapped($0, indent: 0) } ?? []
    guard let result else {
      return top.lines + notice + scrollNotice(below: top.lines + notice + [""]) + [""]
    }
    let keys: String = readsKeys ? " Press h for a hint, or q to quit." : ""
    let footer: [String] = notice + dimmed("The other steps are still being graded.\(keys)")
    let whole: [String] = ResultFormatter.lines(for: result, style: style)
    let headline: [String] = [ResultFormatter.headline(for: result, style: style)]
    let essentials: [String] =
      result.isFailure ? ResultFormatter.essentials(of: result, style: style) : headline
    let body = Body(
      whole: whole, essentials: essentials, headline: headline,
      command: "check \(result.step.number)"
    ) { fits in
      result.isFailure || result.puzzleReport != nil ? shortened(result, fitting: fits) : headline
    }
    return arranged(body, above: footer)
  }

  /// Returns the lines that follow an error message, which is never cut.
  func lines(belowError message: String, in chapter: Chapter) -> [String] {
    let error: [String] = message.split(separator: "\n", omittingEmptySubsequences: false)
      .flatMap { style.wrapped(String($0), indent: 0) }
    let footer: [String] = footer(for: chapter)
    return [""] + scrollNotice(below: top.lines + error + [""] + footer) + footer
  }

  private func arranged(_ body: Body, above footer: [String]) -> [String] {
    for whole in [body.whole, body.whole.withoutSpacing] where fits(top.lines + whole + footer) {
      return top.lines + whole + footer
    }
    let ending: [String] = cutNotice(offering: body.command) + footer
    var lines: [String]
    if top.isNew || top.lines.isEmpty || fits(top.lines + body.essentials + ending) {
      lines = body.shortened { fits(top.lines + $0 + ending) }
      if top.isNew, !fits(top.lines + lines + ending) { lines = body.headline }
    } else {
      // The hint scrolls, but as little as possible.
      lines = body.shortened {
        $0.count <= body.essentials.count && fits($0 + scrollNotice + footer)
      }
    }
    let notices: [[String]] = [cutNotice(offering: body.command), cutNotice(offering: nil)]
    let notice: [String] = notices.first { fits(top.lines + lines + $0 + footer) } ?? scrollNotice
    return top.lines + lines + notice + footer
  }

  // MARK: - Results

  private func body(of failure: StepResult, in scoreboard: ChapterScoreboard) -> Body {
    let note: [String] = scoreboard.optionalNote(on: failure)
    let advice: [String] = scoreboard.briefAdvice(for: failure)
    let full = Frame(
      above: [scoreboard.summary],
      below: note + scoreboard.otherFailures(includesSameCause: true) + scoreboard.nextSteps)
    let slim = Frame(below: note + scoreboard.otherFailures(includesSameCause: false) + advice)
    let whole: [String] = ResultFormatter.lines(for: failure, style: style)
    let withoutTrace: [String] = ResultFormatter.lines(for: failure.withoutTrace, style: style)
    let essentials: [String] = ResultFormatter.essentials(of: failure, style: style)
    // Each frame is used only if it leaves room for at least that much of the failure.
    var choices: [(frame: Frame, least: [String])] = [
      (full, whole), (slim, whole), (full, withoutTrace), (slim, withoutTrace),
    ]
    if top.lines.isEmpty, !isShort { choices.append((full, essentials)) }
    choices += [slim, Frame(below: note + advice), Frame(below: note)].map { ($0, essentials) }
    return Body(
      whole: spaced(scoreboard), essentials: essentials,
      headline: [ResultFormatter.headline(for: failure, style: style)],
      command: "check \(failure.step.number)"
    ) { fits in
      let frame: Frame = choices.first { fits($0.frame.around($0.least)) }?.frame ?? Frame()
      return frame.around(shortened(failure) { fits(frame.around($0)) })
    }
  }

  private func problemBody(of scoreboard: ChapterScoreboard) -> Body {
    let problem: [String] = Array(scoreboard.lines.dropFirst())
    let lengths: Range<Int> = min(Self.minProblemLength, problem.count)..<problem.count + 1
    let versions: [[String]] =
      [problem + scoreboard.nextSteps] + lengths.reversed().map { Array(problem.prefix($0)) }
    return Body(
      whole: spaced(scoreboard), essentials: versions[0], headline: [scoreboard.summary],
      command: "check \(scoreboard.chapter.number)"
    ) { fits in
      versions.first(where: fits) ?? versions[versions.count - 1]
    }
  }

  private func progressBody(of scoreboard: ChapterScoreboard) -> Body {
    let isChapterDone: Bool = scoreboard.isDone && !scoreboard.isSingleStep
    let advice: [[String]] = isChapterDone ? scoreboard.shorterDoneAdvice : []
    let versions: [[String]] =
      [[scoreboard.summary] + scoreboard.nextSteps, scoreboard.nextSteps] + advice
    let shortest: [String] = versions[versions.count - 1]
    return Body(
      whole: spaced(scoreboard), essentials: shortest,
      headline: [isChapterDone ? scoreboard.doneSentence : scoreboard.summary]
    ) { fits in
      withSolvedPuzzles(of: scoreboard, fitting: fits) ?? versions.first(where: fits) ?? shortest
    }
  }

  /// Returns a solved puzzle, with the advice if that fits too, or nil if there's none or no room.
  private func withSolvedPuzzles(of scoreboard: ChapterScoreboard, fitting fits: ([String]) -> Bool)
    -> [String]?
  {
    guard let solved = scoreboard.solvedPuzzles else { return nil }
    for ending in [scoreboard.nextSteps, []] {
      let lines: [String] = shortened(solved) { fits($0 + ending) } + ending
      if fits(lines) { return lines }
    }
    return nil
  }

  private func spaced(_ scoreboard: ChapterScoreboard) -> [String] {
    scoreboard.lines + [""] + scoreboard.nextSteps + [""]
  }

  private func shortened(_ failure: StepResult, fitting fits: ([String]) -> Bool) -> [String] {
    ResultFormatter.lines(for: failure, style: style, pointer: nil, fitting: fits)
  }

  // MARK: - The last lines

  private func footer(for chapter: Chapter) -> [String] {
    let keys: String = readsKeys ? "h for a hint, q to quit" : "or press Ctrl-C to stop"
    return dimmed("Watching Chapters/\(chapter.folder). Save to regrade, \(keys).")
  }

  private func cutNotice(offering command: WorkbookCommand?) -> [String] {
    guard let command, !isShort else {
      return dimmed("… Make the terminal taller to see the rest.")
    }
    return dimmed(
      "… For the rest, make the terminal taller, or quit and run `\(style.line(command))`.")
  }

  private var scrollNotice: [String] {
    dimmed("… Scroll up to read \(top.name), or make the terminal taller.")
  }

  private func scrollNotice(below lines: [String]) -> [String] { fits(lines) ? [] : scrollNotice }

  private func dimmed(_ text: String) -> [String] { style.wrapped(text, indent: 0).map(style.dim) }

  private func fits(_ lines: [String]) -> Bool {
    guard let height = console.height() else { return true }
    return lines.fits(columns: console.width() ?? style.width, rows: height)
  }
}

extension [String] {
  fileprivate var withoutSpacing: [String] { filter { !$0.isEmpty } }
}
