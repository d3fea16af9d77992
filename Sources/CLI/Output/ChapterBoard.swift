internal import Curriculum
internal import Grading
internal import Platform

extension Subcommand {
  /// Typed without a name: the board of this workbook, which says where you are.
  static let status = Subcommand(
    name: "", summary: "Shows where you are, and what is next.", usage: [""],
    options: [
      .init("--short", "the short way to Raft, for those who know async: from now on"),
      .init("--whole", "every step again"),
    ],
    examples: [.init("", "where you are, and what is next")],
    exitCodes: [.init("0", "always, for it is information; 1 if the workbook itself is broken")],
    maxPositionals: 0
  ) { arguments, surroundings in
    guard !arguments.has("--short") || !arguments.has("--whole") else {
      throw UsageError("The way is either --short or --whole.")
    }
    if arguments.has("--short") { try surroundings.setTrack(.short) }
    if arguments.has("--whole") { try surroundings.setTrack(.whole) }
    let screen = surroundings.console
    var chapters: [ChapterBoard] = []
    try await Grader(surroundings).gradeAll(surroundings.chapters) { chapter, result in
      chapters.append(ChapterBoard(chapter: chapter, result: result, style: screen.style))
    }
    screen.write(chapters.lines(style: screen.style))
    if surroundings.track == .short {
      screen.write(
        [""]
          + screen.style.advice(
            "You are on the short way to Raft: of chapters 1 and 2, it needs only some steps.",
            then: [("--whole", "every step again")]))
    }
    return 0
  }
}

extension [ChapterBoard] {
  /// The chapter that the learner is in, as `check` shows it, and the others in a line each.
  func lines(style: TextStyle) -> [String] {
    // A learner who has begun with a later chapter is in that one.
    let current = firstIndex { $0.isStarted && !$0.isDone } ?? firstIndex { !$0.isDone }
    let lines = indices.flatMap { $0 == current ? self[$0].lines : [self[$0].summary] } + [""]
    if let current { return lines + self[current].nextSteps }
    let openExtras = flatMap(\.remainingOptionalSteps)
    return lines
      + style.advice(
        openExtras.isEmpty ? "Every step of every chapter passes." : "Every chapter is done.",
        then: flatMap(\.chapter.suggestions).map { ($0.command, $0.purpose) }
          + openExtras.map { ("hint \($0.number)", "extra: \($0.title)") })
  }
}

/// A chapter's heading and its steps' lines.
struct ChapterBoard {
  let chapter: Chapter
  let result: ChapterResult
  let style: TextStyle
  /// Whether only some of the chapter's steps were graded.
  var isSingleStep = false
  /// Whether steps in a row that pass, or are not written yet, share a line.
  var isCompact = false

  var isDone: Bool {
    guard case .graded(let verdicts) = result else { return false }
    return verdicts.allSatisfy { isSingleStep ? $0.status == .passed : $0.isComplete }
  }

  /// Whether the learner has written anything that can be judged, or that stops the build.
  var isStarted: Bool {
    guard case .graded(let verdicts) = result else { return true }
    return !verdicts.allSatisfy { $0.status == .todo }
  }

  /// The extra steps that the learner has not written yet, without those that are extra on the
  /// short way alone.
  var remainingOptionalSteps: [Step] {
    result.stepResults.filter { $0.isComplete && $0.status != .passed }.map(\.step)
      .filter { Curriculum.step($0.number)?.step.isOptional == true }
  }

  /// The heading, and a line for each step; of the mistakes the first in full.
  var lines: [String] {
    let lines: [String]
    switch result {
    case .problem(let problem):
      lines = [heading(progress: nil)] + problem.lines(for: chapter, style: style)
    case .graded(let verdicts):
      lines =
        [heading(progress: isSingleStep ? nil : progress(of: verdicts))]
        + (isCompact ? compactRows(verdicts) : verdicts.flatMap { rows(for: $0, among: verdicts) })
        + outputNotice(verdicts)
    }
    return lines.flatMap(style.fitted)
  }

  /// What a step has on the board.
  private func rows(for verdict: StepResult, among verdicts: [StepResult]) -> [String] {
    if verdict.isFailure, verdict != verdicts.first(where: \.isFailure) {
      return [briefRow(verdict)]
    }
    if verdict.status == .passed, !isSingleStep {
      return [ResultFormatter.headline(for: verdict, style: style)]
    }
    return blockedRow(verdict, among: verdicts).map { [$0] }
      ?? ResultFormatter.lines(for: verdict, style: style)
  }

  /// The same, with one line for steps in a row that pass, or are not written yet.
  private func compactRows(_ verdicts: [StepResult]) -> [String] {
    var rows: [String] = []
    var rest = verdicts[...]
    while let first = rest.first {
      let row = rest.prefix { $0.status == first.status && !$0.isFailure }
      rest = rest.dropFirst(max(1, row.count))
      guard row.count > 1, let last = row.last else {
        rows += self.rows(for: first, among: verdicts)
        continue
      }
      let numbers = "\(first.step.number) to \(last.step.number)"
      rows.append(
        first.status == .passed
          ? "  \(style.success("✓")) \(numbers)" : "  \(style.dim("○")) \(numbers): not written yet"
      )
    }
    return rows
  }

  /// Where the output of a step that passes can be read, as the board of a chapter has no room.
  private func outputNotice(_ verdicts: [StepResult]) -> [String] {
    guard !isSingleStep,
      let step = verdicts.first(where: { $0.status == .passed && !$0.printed.isEmpty })?.step
    else { return [] }
    return ["  `\(Subcommand.invocation("check \(step.number)"))` shows what your code printed."]
  }

  /// The chapter in one line.
  var summary: String {
    switch result {
    case .problem(let problem): heading(progress: problem.summary)
    case .graded(let verdicts): heading(progress: progress(of: verdicts))
    }
  }

  private func progress(of verdicts: [StepResult]) -> String {
    func passed(isExtra: Bool) -> Int {
      verdicts.count { $0.status == .passed && $0.step.isOptional == isExtra }
    }
    let required = verdicts.count { !$0.step.isOptional }
    let more = passed(isExtra: true)
    return "\(passed(isExtra: false)) of \(required) steps" + (more > 0 ? ", \(more) extra" : "")
  }

  /// The line of a step that waits for another one here, whose own line says where to write.
  private func blockedRow(_ verdict: StepResult, among verdicts: [StepResult]) -> String? {
    guard verdict.isBlockedByAnotherStep,
      let other = verdicts.first(where: { $0.step.heading == verdict.unimplementedStep })?.step
    else { return nil }
    let number = verdict.step.number.padded(to: 4)
    return "  \(style.dim("○")) \(number) \(verdict.step.title): waits for \(other.number)"
  }

  /// A mistake in one line: the step, what happened as far as there is room, and the place.
  private func briefRow(_ verdict: StepResult) -> String {
    let place = verdict.position.map { place in
      " (\(place.file.split(separator: "/").last ?? ""):\(place.line))"
    }
    let used = ResultFormatter.headline(for: verdict).count + 2 + (place ?? "").count
    let happened = verdict.violation.flatMap { truncated($0.summary, to: style.width - used) }
    return ResultFormatter.headline(for: verdict, style: style) + (happened.map { ": \($0)" } ?? "")
      + (place ?? "")
  }

  /// The words that fit; nil if there are none.
  private func truncated(_ text: String, to width: Int) -> String? {
    guard text.count > width else { return text }
    let room = text.prefix(max(0, width - 1))
    return room.lastIndex(of: " ").map { room[..<$0] + " …" }
  }

  private func heading(progress: String?) -> String {
    let title = "\(chapter.folder.prefix(2)) \(chapter.title)"
    guard let progress else { return style.bold(title) }
    let column = min(style.width, 76)
    let gap = max(3, column - title.count - progress.count)
    return style.bold(title) + String(repeating: " ", count: gap) + progress
  }

  /// What to do and what to type.
  var nextSteps: [String] {
    switch result {
    case .problem(.doesNotCompile(let errors)):
      let path = ChapterProblem.doesNotCompile(errors).path(in: chapter)
      return style.advice("Next: make \(path) compile.", then: [])
    case .problem(.renamed(let path)):
      let name = path.split(separator: "/").last ?? ""
      return style.advice("Next: rename \(name) to State.swift.", then: [])
    case .problem(let problem):
      let isState = problem.path(in: chapter) == chapter.statePath
      return style.advice(
        "Next:",
        then: [(problem.remedy(for: chapter), "put \(isState ? "the skeleton" : "it") in place")])
    case .graded(let verdicts):
      guard
        let verdict = verdicts.first(where: { isSingleStep ? $0.status != .passed : !$0.isComplete }
        )
      else { return chapterDoneAdvice }
      return advice(for: verdict)
    }
  }

  private func advice(for verdict: StepResult) -> [String] {
    let step = verdict.step
    // A step may wait for an earlier one.
    let heading = verdict.unimplementedStep ?? step.heading
    let number = String(heading.prefix { $0 != " " })
    // Or for one of an earlier chapter, in a design of the learner's own.
    let home = Curriculum.step(number)?.chapter ?? chapter
    let part = home.number == chapter.number ? number : step.number
    let check = isSingleStep ? "check \(part)" : "check \(chapter.number)"
    let hint = ("hint \(number)", "if you are stuck")
    if verdict.status == .todo {
      let place = verdict.position.map { " in \($0)" } ?? ""
      return style.advice(
        "Next: write \(heading)\(place). Chapters/\(home.folder)/README.md explains it.",
        then: [(check, "when it is written"), hint])
    }
    let next = result.stepResults.first { $0.isFailure && $0.step != step }
    return style.advice(
      "Next: \(step.heading).",
      then: [(check, "when it is changed"), hint]
        + (next.map { [("check \($0.step.number)", "the next mistake in full")] } ?? []))
  }

  /// What comes after a chapter that is done.
  private var chapterDoneAdvice: [String] {
    guard !isSingleStep else { return stepDoneAdvice }
    var commands =
      chapter.suggestions.map { ($0.command, $0.purpose) }
      + remainingOptionalSteps.map { ("hint \($0.number)", "extra: \($0.title)") }
    let following = Curriculum.chapter(chapter.number + 1)
    if let following {
      commands.append(("check \(following.number)", "the next chapter: \(following.title)"))
    } else {
      commands.append(("", "the board"))
    }
    let text = following.map { " Chapters/\($0.folder)/README.md goes on from here." } ?? ""
    return style.advice("Chapter \(chapter.number) is done.\(text)", then: commands)
  }

  /// What comes after a step that passes when it is graded alone.
  private var stepDoneAdvice: [String] {
    let whole = ("check \(chapter.number)", "the whole chapter")
    let later = chapter.steps.drop { $0 != result.stepResults.last?.step }.dropFirst()
    guard let next = later.first(where: { !$0.isOptional }) else {
      return style.advice("Passed.", then: [whole])
    }
    let purpose = next.functions.isEmpty ? "there is nothing to write" : "when it is written"
    return style.advice(
      "Passed. The next step is \(next.heading).", then: [("check \(next.number)", purpose), whole])
  }
}
