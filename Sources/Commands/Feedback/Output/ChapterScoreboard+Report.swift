package import Grading
internal import Platform

extension ChapterScoreboard {
  /// Returns the scoreboard and the advice, arranged so that a failure is on the last screen.
  ///
  /// - Parameter height: The terminal's height in rows, or nil if there's no terminal.
  package func report(height: Int?) -> [String] {
    report(height: height, above: [], below: [], advice: nextSteps)
  }

  /// - Parameters:
  ///   - above: The lines for the earlier chapters.
  ///   - below: The lines for the later chapters, which move to the top if there's too little room.
  fileprivate func report(height: Int?, above: [String], below: [String], advice: [String])
    -> [String]
  {
    let ending: [String] = [""] + advice
    let full: [String] = above + lines + below + ending
    guard let height, isBroken, !full.fits(columns: style.width, rows: height) else { return full }
    let others: [String] = above + below
    var compact: ChapterScoreboard = self
    compact.isCompact = true
    let usual: [String] = compact.lines + ending
    guard let failure = failures.first else { return others + usual }
    let explanation: [String] = explanation(of: failure)
    let fromFailure: [String] = Array(usual.drop { $0 != explanation.first })
    if fromFailure.fits(columns: style.width, rows: height) { return others + usual }
    compact.explainsFailure = false
    let brief: [String] = compact.lines + ending
    if explanation.fits(columns: style.width, rows: height) {
      return others + brief + [""] + explanation
    }
    // The explanation has to scroll, so end with its essentials.
    let note: [String] = optionalNote(on: failure)
    let recap: [String] = ResultFormatter.recap(of: failure, style: style) {
      ($0 + note).fits(columns: style.width, rows: height)
    }
    return others + explanation + [""] + brief + [""] + recap + note
  }

  /// The numbers of the steps that fail, or the chapter's name if it can't be graded.
  fileprivate var brokenParts: [String] {
    if case .problem = result { return ["chapter \(chapter.number)"] }
    return failures.map { $0.step.number + ($0.step.isOptional ? " (optional)" : "") }
  }

  fileprivate var isBroken: Bool { !brokenParts.isEmpty }
}

extension [ChapterScoreboard] {
  /// The index of the chapter that the learner is working on, or nil if every one is done.
  ///
  /// A learner may move on from an unfinished chapter, so a later one comes first. A chapter in
  /// which only optional steps fail comes last.
  package var current: Int? {
    let unfinished: [Int] = indices.filter { !self[$0].isDone && !self[$0].passesRequiredSteps }
    return unfinished.last { self[$0].isBroken } ?? unfinished.last { self[$0].isStarted }
      ?? unfinished.first ?? lastIndex(where: \.isBroken)
  }

  /// Returns the current chapter in full, and an overview of every other chapter.
  ///
  /// - Parameter height: The terminal's height in rows, or nil if there's no terminal.
  package func lines(style: TextStyle, height: Int? = nil) -> [String] {
    guard let current else { return flatMap(\.overview) + [""] + doneAdvice(style: style) }
    var advice: [String] = self[current].nextSteps
    let otherFailures: [String] = self[..<current].flatMap(\.brokenParts)
    if !otherFailures.isEmpty {
      let list: String = otherFailures.joined(conjunction: "and")
      advice += style.wrapped("Also failing: \(list).", indent: 0)
    }
    return self[current].report(
      height: height, above: self[..<current].flatMap(\.overview),
      below: self[(current + 1)...].flatMap(\.overview), advice: advice)
  }

  private func doneAdvice(style: TextStyle) -> [String] {
    let optionalSteps: [Step] = flatMap(\.remainingOptionalSteps)
    return style.advice(
      optionalSteps.isEmpty ? "Every step of every chapter passes." : "Every chapter is done.",
      commands: flatMap(\.chapter.suggestions)
        + optionalSteps.map { Suggestion("hint \($0.number)", "optional: \($0.title)") })
  }
}
