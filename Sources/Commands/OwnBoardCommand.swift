internal import Curriculum
internal import Lab

extension Subcommand {
  /// Typed without a name: the board of this workbook, which says where you are.
  static let ownBoard = Subcommand(
    name: "", summary: "Shows where you are, and what is next.", usage: [""],
    options: [
      .init("--short", "the short way to Raft, for those who know async: from now on"),
      .init("--whole", "every step again"),
    ],
    examples: [.init("", "where you are, and what is next")],
    exits: [.init("0", "always, for it is information; 1 if the workbook itself is broken")],
    most: 0
  ) { arguments, surroundings in
    guard !arguments.has("--short") || !arguments.has("--whole") else {
      throw UsageError("The way is either --short or --whole.")
    }
    if arguments.has("--short") { try surroundings.choose(.short) }
    if arguments.has("--whole") { try surroundings.choose(.whole) }
    let screen = surroundings.screen
    var chapters: [ChapterBoard] = []
    try await Grader(surroundings).gradeAll(surroundings.chapters) { chapter, result in
      chapters.append(ChapterBoard(chapter: chapter, result: result, style: screen.style))
    }
    screen.say(chapters.lines(style: screen.style))
    if surroundings.way == .short {
      screen.say(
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
  func lines(style: Style) -> [String] {
    // A learner who has begun with a later chapter is in that one.
    let current = firstIndex { $0.isBegun && !$0.isDone } ?? firstIndex { !$0.isDone }
    let lines = indices.flatMap { $0 == current ? self[$0].lines : [self[$0].summary] } + [""]
    if let current { return lines + self[current].next }
    let openExtras = flatMap(\.openExtras)
    return lines
      + style.advice(
        openExtras.isEmpty ? "Every step of every chapter passes." : "Every chapter is done.",
        then: flatMap(\.chapter.play).map { ($0.command, $0.purpose) }
          + openExtras.map { ("hint \($0.number)", "extra: \($0.title)") })
  }
}

/// A chapter's heading and its steps' lines.
struct ChapterBoard {
  let chapter: Chapter
  let result: ChapterResult
  let style: Style
  /// Whether only some of the chapter's steps were graded.
  var isPart = false
  /// Whether steps in a row that pass, or are not written yet, share a line.
  var isShort = false

  var isDone: Bool {
    guard case .graded(let verdicts) = result else { return false }
    return verdicts.allSatisfy { isPart ? $0.status == .passed : $0.isSettled }
  }

  /// Whether the learner has written anything that can be judged, or that stops the build.
  var isBegun: Bool {
    guard case .graded(let verdicts) = result else { return true }
    return !verdicts.allSatisfy { $0.status == .todo }
  }

  /// The extra steps that the learner has not written yet, without those that are extra on the
  /// short way alone.
  var openExtras: [Step] {
    result.verdicts.filter { $0.isSettled && $0.status != .passed }.map(\.step)
      .filter { Curriculum.step($0.number)?.step.isExtra == true }
  }

  /// The heading, and a line for each step; of the mistakes the first in full.
  var lines: [String] {
    let lines: [String]
    switch result {
    case .problem(let problem):
      lines = [heading(count: nil)] + problem.lines(for: chapter, style: style)
    case .graded(let verdicts):
      lines =
        [heading(count: isPart ? nil : count(of: verdicts))]
        + (isShort ? shortRows(verdicts) : verdicts.flatMap { rows(for: $0, among: verdicts) })
        + printing(verdicts)
    }
    return lines.flatMap(style.fitted)
  }

  /// What a step has on the board.
  private func rows(for verdict: Verdict, among verdicts: [Verdict]) -> [String] {
    if verdict.isMistake, verdict != verdicts.first(where: \.isMistake) { return [brief(verdict)] }
    if verdict.status == .passed, !isPart { return [Messages.headline(for: verdict, style: style)] }
    return waiting(verdict, among: verdicts).map { [$0] }
      ?? Messages.lines(for: verdict, style: style)
  }

  /// The same, with one line for steps in a row that pass, or are not written yet.
  private func shortRows(_ verdicts: [Verdict]) -> [String] {
    var rows: [String] = []
    var rest = verdicts[...]
    while let first = rest.first {
      let row = rest.prefix { $0.status == first.status && !$0.isMistake }
      rest = rest.dropFirst(max(1, row.count))
      guard row.count > 1, let last = row.last else {
        rows += self.rows(for: first, among: verdicts)
        continue
      }
      let numbers = "\(first.step.number) to \(last.step.number)"
      rows.append(
        first.status == .passed
          ? "  \(style.good("✓")) \(numbers)" : "  \(style.quiet("○")) \(numbers): not written yet")
    }
    return rows
  }

  /// Where the output of a step that passes can be read, as the board of a chapter has no room.
  private func printing(_ verdicts: [Verdict]) -> [String] {
    guard !isPart,
      let step = verdicts.first(where: { $0.status == .passed && !$0.printed.isEmpty })?.step
    else { return [] }
    return ["  `\(Subcommand.line("check \(step.number)"))` shows what your code printed."]
  }

  /// The chapter in one line.
  var summary: String {
    switch result {
    case .problem(let problem): heading(count: problem.summary)
    case .graded(let verdicts): heading(count: count(of: verdicts))
    }
  }

  private func count(of verdicts: [Verdict]) -> String {
    func passed(isExtra: Bool) -> Int {
      verdicts.count { $0.status == .passed && $0.step.isExtra == isExtra }
    }
    let required = verdicts.count { !$0.step.isExtra }
    let more = passed(isExtra: true)
    return "\(passed(isExtra: false)) of \(required) steps" + (more > 0 ? ", \(more) extra" : "")
  }

  /// The line of a step that waits for another one here, whose own line says where to write.
  private func waiting(_ verdict: Verdict, among verdicts: [Verdict]) -> String? {
    guard verdict.waitsForAnother,
      let other = verdicts.first(where: { $0.step.heading == verdict.unwritten })?.step
    else { return nil }
    let number = verdict.step.number.padded(to: 4)
    return "  \(style.quiet("○")) \(number) \(verdict.step.title): waits for \(other.number)"
  }

  /// A mistake in one line: the step, what happened as far as there is room, and the place.
  private func brief(_ verdict: Verdict) -> String {
    let place = verdict.place.map { place in
      " (\(place.file.split(separator: "/").last ?? ""):\(place.line))"
    }
    let used = Messages.headline(for: verdict).count + 2 + (place ?? "").count
    let happened = verdict.finding.flatMap { clipped($0.happened, to: style.width - used) }
    return Messages.headline(for: verdict, style: style) + (happened.map { ": \($0)" } ?? "")
      + (place ?? "")
  }

  /// The words that fit; nil if there are none.
  private func clipped(_ text: String, to width: Int) -> String? {
    guard text.count > width else { return text }
    let room = text.prefix(max(0, width - 1))
    return room.lastIndex(of: " ").map { room[..<$0] + " …" }
  }

  private func heading(count: String?) -> String {
    let title = "\(chapter.folder.prefix(2)) \(chapter.title)"
    guard let count else { return style.strong(title) }
    let column = min(style.width, 76)
    let gap = max(3, column - title.count - count.count)
    return style.strong(title) + String(repeating: " ", count: gap) + count
  }

  /// What to do and what to type.
  var next: [String] {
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
      guard let verdict = verdicts.first(where: { isPart ? $0.status != .passed : !$0.isSettled })
      else { return done }
      return advice(for: verdict)
    }
  }

  private func advice(for verdict: Verdict) -> [String] {
    let step = verdict.step
    // A step may wait for an earlier one.
    let heading = verdict.unwritten ?? step.heading
    let number = String(heading.prefix { $0 != " " })
    // Or for one of an earlier chapter, in a design of the learner's own.
    let home = Curriculum.step(number)?.chapter ?? chapter
    let part = home.number == chapter.number ? number : step.number
    let check = isPart ? "check \(part)" : "check \(chapter.number)"
    let hint = ("hint \(number)", "if you are stuck")
    if verdict.status == .todo {
      let place = verdict.place.map { " in \($0)" } ?? ""
      return style.advice(
        "Next: write \(heading)\(place). Chapters/\(home.folder)/README.md explains it.",
        then: [(check, "when it is written"), hint])
    }
    let next = result.verdicts.first { $0.isMistake && $0.step != step }
    return style.advice(
      "Next: \(step.heading).",
      then: [(check, "when it is changed"), hint]
        + (next.map { [("check \($0.step.number)", "the next mistake in full")] } ?? []))
  }

  /// What comes after a chapter that is done.
  private var done: [String] {
    guard !isPart else { return stepDone }
    var commands =
      chapter.play.map { ($0.command, $0.purpose) }
      + openExtras.map { ("hint \($0.number)", "extra: \($0.title)") }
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
  private var stepDone: [String] {
    let whole = ("check \(chapter.number)", "the whole chapter")
    let later = chapter.steps.drop { $0 != result.verdicts.last?.step }.dropFirst()
    guard let next = later.first(where: { !$0.isExtra }) else {
      return style.advice("Passed.", then: [whole])
    }
    let purpose = next.functions.isEmpty ? "there is nothing to write" : "when it is written"
    return style.advice(
      "Passed. The next step is \(next.heading).", then: [("check \(next.number)", purpose), whole])
  }
}
