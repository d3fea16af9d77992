internal import Feedback
internal import Grading
internal import Platform

/// Arranges a result in the room that the terminal's window has below a hint.
///
/// A hint that's too tall scrolls, since it mustn't hide what a save has led to.
struct WatchLayout {
  /// A compile error keeps its heading and the compiler's message.
  private static let minProblemLength: Int = 3

  let hint: [String]
  let style: TextStyle
  let console: Console

  private var readsKeys: Bool { style.watching?.readsKeys == true }

  func footer(for chapter: Chapter) -> [String] {
    let keys: String = readsKeys ? "h for a hint, q to quit" : "or press Ctrl-C to stop"
    return dimmed("Watching Chapters/\(chapter.folder). Save to regrade, \(keys).")
  }

  /// Returns as much as fits. The other steps go first, then the advice, and a failure last.
  func lines(of scoreboard: ChapterScoreboard) -> [String] {
    let footer: [String] = footer(for: scoreboard.chapter)
    let advice: [String] = [""] + scoreboard.nextSteps + [""]
    let everything: [String] = scoreboard.lines + advice + footer
    if fits(everything) { return hint + everything }
    switch scoreboard.next {
    case .fix(let failure): return hint + lines(of: failure, in: scoreboard, above: footer)
    case .repair: return hint + problemLines(of: scoreboard, above: footer)
    case .write, nil:
      let brief: [String] = [scoreboard.summary] + scoreboard.nextSteps + footer
      return hint + brief
    }
  }

  func lines(ofPartial result: StepResult?, hangNotice: String?) -> [String] {
    let notice: [String] = hangNotice.map { style.wrapped($0, indent: 0) } ?? []
    guard let result else { return hint + notice + [""] }
    let keys: String = readsKeys ? " Press h for a hint, or q to quit." : ""
    let footer: [String] = notice + dimmed("The other steps are still being graded.\(keys)")
    guard result.isFailure else {
      return hint + ResultFormatter.lines(for: result, style: style) + footer
    }
    return hint + cut(result, between: [], and: footer)
  }

  private func lines(
    of failure: StepResult, in scoreboard: ChapterScoreboard, above footer: [String]
  ) -> [String] {
    let note: [String] = scoreboard.optionalNote(on: failure)
    let others: [String] = scoreboard.otherFailures
    let framed: [String] = cut(
      failure, between: [scoreboard.summary], and: note + others + scoreboard.nextSteps + footer)
    if hint.isEmpty, fits(framed) { return framed }
    return cut(failure, between: [], and: note + others + footer)
  }

  private func cut(_ failure: StepResult, between above: [String], and below: [String]) -> [String]
  {
    let pointer: String = pointer(to: "check \(failure.step.number)")
    let lines: [String] = ResultFormatter.lines(for: failure, style: style, pointer: pointer) {
      fits(above + $0 + below)
    }
    return above + lines + below
  }

  private func problemLines(of scoreboard: ChapterScoreboard, above footer: [String]) -> [String] {
    var lines: [String] = scoreboard.lines
    if fits(lines + footer) { return lines + footer }
    if fits(lines.dropFirst() + footer) { return lines.dropFirst() + footer }
    lines.removeFirst()
    guard lines.count > Self.minProblemLength else { return lines + footer }
    let pointer: String = pointer(to: "check \(scoreboard.chapter.number)")
    let ending: [String] = style.wrapped(pointer, indent: 4).map(style.dim) + footer
    while !fits(lines + ending), lines.count > Self.minProblemLength { lines.removeLast() }
    return lines + ending
  }

  private func pointer(to command: WorkbookCommand) -> String {
    style.text("…", suggesting: Suggestion(command, "see the rest"))
  }

  private func dimmed(_ text: String) -> [String] { style.wrapped(text, indent: 0).map(style.dim) }

  private func fits(_ lines: [String]) -> Bool {
    guard let height = console.height() else { return true }
    return (hint + lines).fits(columns: console.width() ?? style.width, rows: height)
  }
}
