internal import Feedback
internal import Grading
internal import Platform

/// Cuts a result down to the room that the terminal's window has below a hint.
struct WatchLayout {
  /// What went wrong matters most, so a failure keeps its heading and the next two lines.
  private static let minExplanationLength: Int = 3

  let selection: ChapterSelection
  let hint: [String]
  let readsKeys: Bool
  let console: Console

  private var style: TextStyle { console.style }

  var footer: [String] {
    let keys: String = readsKeys ? "h for a hint, q to quit" : "or press Ctrl-C to stop"
    return dimmed("Watching Chapters/\(selection.chapter.folder). Save to regrade, \(keys).")
  }

  /// Returns as much as fits. Advice goes first, then the other steps, and the explanation last.
  func lines(of scoreboard: ChapterScoreboard) -> [String] {
    let all: [String] = scoreboard.lines
    let roomy: [[String]] = [
      all + [""] + scoreboard.nextSteps + [""] + footer, all + [""] + footer,
    ]
    if let layout = roomy.first(where: fits) { return hint + layout }
    var explanation: [String] = all
    var location: [String] = []
    if let failure = scoreboard.failures.first {
      explanation = scoreboard.explanation(of: failure)
      location =
        ResultFormatter.location(of: failure, style: style) + scoreboard.optionalNote(on: failure)
    }
    // Nothing else tells the learner about the keys.
    let hasFooter: Bool = readsKeys || fits(explanation + footer)
    return fitted(explanation, location: location, above: hasFooter ? footer : [])
  }

  func lines(ofPartial result: StepResult?, hangNotice: String?) -> [String] {
    let notice: [String] = hangNotice.map { style.wrapped($0, indent: 0) } ?? []
    guard let result else { return hint + notice + [""] }
    let keys: String = readsKeys ? " Press h for a hint, or q to quit." : ""
    return fitted(
      ResultFormatter.lines(for: result, style: style),
      location: result.isFailure ? ResultFormatter.location(of: result, style: style) : [],
      above: notice + dimmed("The other steps are still being graded.\(keys)"))
  }

  private func fitted(_ explanation: [String], location: [String], above footer: [String])
    -> [String]
  {
    if fits(explanation + footer) || explanation.count <= 1 { return hint + explanation + footer }
    let check: String = style.line("check \(selection.number)")
    let pointer: String = hint.isEmpty ? "`\(check)` shows the rest." : "Scroll up for the rest."
    var ending: [String] = ["  … \(pointer)"] + location
    var start: [String] = Array(explanation.prefix { $0 != location.first })
    while !fits(start + ending + footer), start.count > Self.minExplanationLength {
      start.removeLast()
    }
    while !fits(start + ending + footer), !ending.isEmpty { ending.removeLast() }
    // A hint that's too tall scrolls, since it mustn't hide what a save has led to.
    guard hint.isEmpty else { return explanation + [""] + hint + start + ending + footer }
    while !fits(start + footer), start.count > 1 { start.removeLast() }
    return start + ending + footer
  }

  private func dimmed(_ text: String) -> [String] { style.wrapped(text, indent: 0).map(style.dim) }

  private func fits(_ lines: [String]) -> Bool {
    guard let height = console.height() else { return true }
    return (hint + lines).fits(columns: console.width() ?? style.width, rows: height)
  }
}
