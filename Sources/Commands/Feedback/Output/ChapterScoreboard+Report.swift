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
    guard case .fix(let failure) = next else { return others + usual }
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
    let recap: [String] = ResultFormatter.lines(
      for: failure, style: style, pointer: "Scroll up for the whole failure."
    ) {
      ($0 + note).fits(columns: style.width, rows: height)
    }
    return others + explanation + [""] + brief + [""] + recap + note
  }

  /// The numbers of the steps that fail, or the chapter's name if it can't be graded.
  fileprivate var brokenParts: [String] {
    if case .problem = result { return ["chapter \(chapter.number)"] }
    return failures.map(\.failureLabel)
  }

  /// Returns a line that names the failures other than the next step's, if there are any.
  ///
  /// - Parameter includesSameCause: Whether to name the steps that fail because of another's bug.
  package func otherFailures(includesSameCause: Bool) -> [String] {
    let others: [StepResult] = failures.filter { failure in
      if case .sameCause = failure.diagnosis, !includesSameCause { return false }
      return next != .fix(failure)
    }
    return style.alsoFailing(others.map(\.failureLabel))
  }

  fileprivate var isBroken: Bool { !brokenParts.isEmpty }
}

extension StepResult {
  fileprivate var failureLabel: String { step.number + (step.isOptional ? " (optional)" : "") }
}

extension TextStyle {
  fileprivate func alsoFailing(_ names: [String]) -> [String] {
    names.isEmpty ? [] : wrapped("Also failing: \(names.joined(conjunction: "and")).", indent: 0)
  }
}

extension [ChapterScoreboard] {
  /// Returns the next step's chapter in full, and an overview of every other chapter.
  ///
  /// - Parameter height: The terminal's height in rows, or nil if there's no terminal.
  package func lines(at position: LearnerPosition, style: TextStyle, height: Int? = nil) -> [String]
  {
    let active: Int? = firstIndex { $0.chapter.number == position.active?.number && !$0.isDone }
    guard let active else {
      return flatMap(\.overview) + [""] + doneAdvice(at: position, style: style)
    }
    var scoreboard: ChapterScoreboard = self[active]
    if scoreboard.chapter.number == position.reported.number {
      scoreboard.following = position.following
    }
    let earlier: ArraySlice<ChapterScoreboard> = self[..<active]
    let later: ArraySlice<ChapterScoreboard> = self[(active + 1)...]
    return scoreboard.report(
      height: height, above: earlier.flatMap(\.overview), below: later.flatMap(\.overview),
      advice: scoreboard.nextSteps + style.alsoFailing((earlier + later).flatMap(\.brokenParts)))
  }

  private func doneAdvice(at position: LearnerPosition, style: TextStyle) -> [String] {
    // A run of only some chapters can lead to one that it hasn't graded.
    if let following = position.following,
      var reported = first(where: { $0.chapter.number == position.reported.number })
    {
      reported.following = following
      return reported.nextSteps + style.alsoFailing(flatMap(\.brokenParts))
    }
    let optionalSteps: [Step] = flatMap(\.remainingOptionalSteps)
    return style.advice(
      optionalSteps.isEmpty ? "Every step of every chapter passes." : "Every chapter is done.",
      commands: flatMap(\.chapter.suggestions)
        + optionalSteps.map { Suggestion("hint \($0.number)", "optional: \($0.title)") })
  }
}
