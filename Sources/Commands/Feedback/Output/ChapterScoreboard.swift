internal import Curriculum
package import Grading
internal import Platform

extension [ChapterScoreboard] {
  /// The index of the chapter that the learner is working on, or nil if every one is done.
  ///
  /// A learner may skip ahead, so a chapter that they've started comes first.
  package var current: Int? {
    firstIndex { $0.isStarted && !$0.isDone } ?? firstIndex { !$0.isDone }
  }

  /// Returns the current chapter in full, and a one-line summary of every other chapter.
  package func lines(style: TextStyle) -> [String] {
    let lines =
      indices.flatMap { $0 == current ? self[$0].lines : [self[$0].summary] + self[$0].notes } + [
        ""
      ]
    if let current { return lines + self[current].nextSteps }
    let optionalSteps = flatMap(\.remainingOptionalSteps)
    return lines
      + style.advice(
        optionalSteps.isEmpty ? "Every step of every chapter passes." : "Every chapter is done.",
        commands: flatMap(\.chapter.suggestions).map { ($0.command, $0.purpose) }
          + optionalSteps.map { ("hint \($0.number)", "optional: \($0.title)") })
  }
}

/// Formats a chapter's results as a heading followed by a row for each step.
package struct ChapterScoreboard {
  package let chapter: Chapter
  package let result: ChapterResult
  package let style: TextStyle
  package var isSingleStep: Bool
  /// Whether consecutive passed or unimplemented steps share a row.
  package var isCompact: Bool
  /// Whether to suggest commands that run the learner's own code, which `--of` doesn't grade.
  private let showsSuggestions: Bool
  private let carriedFiles: [CarriedFile]
  private let legacyNames: LegacyNames?

  package init(
    chapter: Chapter, result: ChapterResult, style: TextStyle, isSingleStep: Bool = false,
    isCompact: Bool = false, showsSuggestions: Bool = true, carriedFiles: [CarriedFile] = [],
    legacyNames: LegacyNames? = nil
  ) {
    self.chapter = chapter
    self.result = result
    self.style = style
    self.isSingleStep = isSingleStep
    self.isCompact = isCompact
    self.showsSuggestions = showsSuggestions
    self.carriedFiles = carriedFiles
    self.legacyNames = legacyNames
  }

  private var stepResults: [StepResult] { result.stepResults }

  package var isDone: Bool {
    guard case .graded = result else { return false }
    return stepResults.allSatisfy { isSingleStep ? $0.status == .passed : $0.isComplete }
  }

  /// Whether the learner has implemented a step or broken the build.
  package var isStarted: Bool {
    guard case .graded = result else { return true }
    return !stepResults.allSatisfy { $0.status == .todo }
  }

  /// The optional steps that are still unimplemented. Steps that the short track skips don't count.
  var remainingOptionalSteps: [Step] {
    stepResults.filter { $0.isComplete && $0.status != .passed }.map(\.step)
      .filter { Curriculum.step($0.number)?.step.isOptional == true }
  }

  /// The heading and the steps' rows. Only the first failure is shown in full.
  package var lines: [String] {
    if case .problem(let problem) = result {
      let lines = [heading(progress: nil)] + problem.lines(for: chapter, style: style)
      return lines.flatMap(style.fitted)
    }
    let heading = heading(progress: isSingleStep ? nil : progress)
    let rows = isCompact ? compactRows : stepResults.flatMap(self.rows(for:))
    let oldNames = legacyNames?.note(forProse: rows.joined(separator: " "))
      .map { style.wrapped($0, indent: 2) }
    return ([heading] + rows + (oldNames ?? []) + outputNotice).flatMap(style.fitted)
  }

  private func rows(for stepResult: StepResult) -> [String] {
    if stepResult.isFailure, stepResult != stepResults.first(where: \.isFailure) {
      return [briefRow(stepResult)] + ResultFormatter.notes(of: stepResult, style: style)
    }
    if stepResult.status == .passed, !isSingleStep {
      return [ResultFormatter.headline(for: stepResult, style: style)]
        + ResultFormatter.notes(of: stepResult, style: style)
    }
    return blockedRow(stepResult).map { [$0] }
      ?? ResultFormatter.lines(for: stepResult, style: style)
  }

  /// The steps' rows, with consecutive passed or unimplemented steps merged.
  private var compactRows: [String] {
    var rows: [String] = []
    var rest = stepResults[...]
    while let first = rest.first {
      let group = rest.prefix { $0.status == first.status && !$0.isFailure && $0.notes.isEmpty }
      rest = rest.dropFirst(max(1, group.count))
      guard group.count > 1, let last = group.last else {
        rows += self.rows(for: first)
        continue
      }
      let numbers = "\(first.step.number) to \(last.step.number)"
      let todoRow = "  \(style.dim("○")) \(numbers): not implemented yet"
      rows.append(first.status == .passed ? "  \(style.success("✓")) \(numbers)" : todoRow)
    }
    return rows
  }

  /// A note on how to see a passing step's output, which the scoreboard omits.
  private var outputNotice: [String] {
    let step = stepResults.first { $0.status == .passed && !$0.printedLines.isEmpty }?.step
    guard !isSingleStep, let step else { return [] }
    return ["  `\(style.commandLine(for: "check \(step.number)"))` shows what your code printed."]
  }

  package var summary: String { heading(progress: progress) }

  /// The notes of every step, for display under the summary.
  package var notes: [String] {
    stepResults.flatMap { ResultFormatter.notes(of: $0, style: style, namingStep: true) }
  }

  private var progress: String {
    if case .problem(let problem) = result { return problem.summary }
    func passed(isOptional: Bool) -> Int {
      stepResults.count { $0.status == .passed && $0.step.isOptional == isOptional }
    }
    let required = stepResults.count { !$0.step.isOptional }
    let optional = passed(isOptional: true)
    return "\(passed(isOptional: false)) of \(required) steps"
      + (optional > 0 ? ", plus \(optional) optional" : "")
  }

  private func blockedRow(_ stepResult: StepResult) -> String? {
    guard stepResult.isBlockedByAnotherStep, let blocker = stepResult.unimplementedStepID,
      stepResults.contains(where: { $0.step.id == blocker })
    else { return nil }
    let number = stepResult.step.number.padded(to: 4)
    return "  \(style.dim("○")) \(number) \(stepResult.step.title): blocked by \(blocker)"
  }

  /// Returns a failure on one line: the step, as much of the summary as fits, and a known position.
  private func briefRow(_ stepResult: StepResult) -> String {
    let headline = ResultFormatter.headline(for: stepResult, style: style)
    if let first = stepResult.sameCauseAs { return "\(headline): same cause as \(first.number)" }
    let known = stepResult.isPositionGuessed ? nil : stepResult.position
    let position = known.map { " (\($0.file.fileName):\($0.line))" } ?? ""
    let used = ResultFormatter.headline(for: stepResult).count + 2 + position.count
    let summary = stepResult.violation.flatMap { truncated($0.summary, to: style.width - used) }
    return headline + (summary.map { ": \($0)" } ?? "") + position
  }

  /// Truncates `text` at a word boundary, or returns nil if not even one word fits.
  private func truncated(_ text: String, to width: Int) -> String? {
    guard text.count > width else { return text }
    let prefix = text.prefix(max(0, width - 1))
    return prefix.lastIndex(of: " ").map { prefix[..<$0] + " …" }
  }

  private func heading(progress: String?) -> String {
    let title = "\(chapter.folder.prefix(2)) \(chapter.title)"
    guard let progress else { return style.bold(title) }
    let column = min(style.width, 76)
    let gap = max(3, column - title.count - progress.count)
    return style.bold(title) + String(repeating: " ", count: gap) + progress
  }

  /// Advice on what to do next, with the commands to run.
  package var nextSteps: [String] {
    switch result {
    case .problem(let problem): return problem.nextSteps(for: chapter, style: style)
    case .graded:
      let unfinished =
        isSingleStep ? stepResults.first { $0.status != .passed } : stepResults.firstUnfinished
      let notice = carriedFiles.outdatedNotice(
        for: chapter, includesGuesses: stepResults.contains(where: \.isFailure), style: style)
      return notice + (unfinished.map(advice(for:)) ?? chapterDoneAdvice)
    }
  }

  private func advice(for stepResult: StepResult) -> [String] {
    let step = stepResult.step
    if let earlier = stepResult.earlierFailure {
      let reason: String =
        stepResult.isFailure
        ? "That step fails too, and it may be the cause." : "This step needs it."
      return style.advice(
        "Next: fix \(earlier.heading). \(reason)",
        commands: [("check \(earlier.number)", "see that failure")])
    }
    // The step may be blocked by an earlier step. After `reset --empty`, the blocking step can even
    // belong to an earlier chapter.
    let number = (stepResult.unimplementedStepID ?? step.id).description
    let target = Curriculum.step(number)
    let owner = target?.chapter ?? chapter
    let stepToCheck = owner.number == chapter.number ? number : step.number
    let check = isSingleStep ? "check \(stepToCheck)" : "check \(chapter.number)"
    let hint = ("hint \(number)", "if you're stuck")
    if stepResult.status == .todo {
      let heading = target?.step.heading ?? stepResult.unimplementedStep ?? step.heading
      if step.isOptional, stepResult.position == nil, let name = step.functions.first {
        return style.advice(
          "Next: implement \(heading) in \(chapter.statePath), which doesn't declare `\(name)` "
            + "yet. If your files are from an earlier version, see Chapters/Updating.md.",
          commands: [(check, "check your work"), hint])
      }
      let position = stepResult.position.map { " in \($0)" } ?? ""
      return style.advice(
        "Next: implement \(heading)\(position). Chapters/\(owner.folder)/README.md explains it.",
        commands: [(check, "check your work"), hint])
    }
    if let later = stepResult.blamedBy {
      return style.advice(
        "Next: fix \(step.heading). There seem to be two bugs, and the checks for step "
          + "\(later.number) point to this step's code.",
        commands: [("check \(later.number)", "see that failure"), hint])
    }
    if let culprit = stepResult.blamedStep {
      return style.advice(
        "Next: fix \(culprit.heading). The checks for step \(step.number) found "
          + (stepResult.isPositionGuessed
            ? "a bug that's probably in its code." : "a bug in its code."),
        commands: [(check, "check your fix"), ("hint \(culprit.number)", "if you're stuck")])
    }
    let nextFailure = stepResults.first { $0.isFailure && $0.step != step && $0.sameCauseAs == nil }
    return style.advice(
      "Next: fix \(step.heading).",
      commands: [(check, "check your fix"), hint]
        + (nextFailure.map { [("check \($0.step.number)", "see the next failure in full")] } ?? []))
  }

  private var chapterDoneAdvice: [String] {
    guard !isSingleStep else { return stepDoneAdvice }
    let suggestions = showsSuggestions ? chapter.suggestions : []
    var commands =
      suggestions.map { ($0.command, $0.purpose) }
      + remainingOptionalSteps.map { ("hint \($0.number)", "optional: \($0.title)") }
    let done =
      "Chapter \(chapter.number) is done. Solutions/\(chapter.folder)/Commentary.md explains the "
      + "reference solution."
    guard let next = Curriculum.chapter(chapter.number + 1) else {
      return style.advice(done, commands: commands + [("", "see your overall progress")])
    }
    if showsSuggestions, next.predecessor != nil {
      commands.append(("carry \(next.number)", "copy your own code into the next chapter"))
    }
    commands.append(("check \(next.number)", "start the next chapter: \(next.title)"))
    return style.advice(
      "\(done) Continue with Chapters/\(next.folder)/README.md.", commands: commands)
  }

  private var stepDoneAdvice: [String] {
    let checkChapter = ("check \(chapter.number)", "check the whole chapter")
    let laterSteps = chapter.steps.drop { $0 != stepResults.last?.step }.dropFirst()
    guard let next = laterSteps.first(where: { !$0.isOptional }) else {
      let rest = laterSteps.first.map {
        " The rest of the chapter is optional, starting with \($0.heading)."
      }
      return style.advice("Passed." + (rest ?? ""), commands: [checkChapter])
    }
    let purpose = next.functions.isEmpty ? "it needs no new code" : "when its code is ready"
    return style.advice(
      "Passed. The next step is \(next.heading).",
      commands: [("check \(next.number)", purpose), checkChapter])
  }
}
