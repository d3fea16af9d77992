internal import Foundation
internal import Lab

extension Subcommand {
  /// The board of many learners, for a mentor. Without a folder, that of this workbook.
  static let board = Subcommand(
    name: "board", summary: "Shows where many learners are, one checkout each.",
    usage: ["[DIR …] [--chapters N-M] [--json]", "--watch DIR … [--chapters N-M]"],
    arguments: [.init("DIR", "a learner's copy of the workbook; without any, this one")],
    options: [
      .init("--chapters", "N-M", "only these, such as 1-2, or 5-8"),
      .init(
        "--watch", nil, "for a wall: a line for each learner, a mark for each step, always new"),
      .json,
    ],
    examples: [
      .init("board ../ada ../ben", "two learners, side by side"),
      .init("board --watch ../room/*", "the whole room on the wall, until Ctrl-C"),
      .init("board ../*/raft-workbook --json", "the whole room, for a script"),
    ],
    exits: [
      .init("0", "every learner was graded, however far they are"),
      .init("1", "a folder is no workbook, or something stood in the way"),
      .init("2", "the command line could not be understood"), .init("130", "ended with Ctrl-C"),
    ],
    notes: [
      "Their folders are only read. What they wrote is graded in a copy of this workbook, so by "
        + "these graders and not by what may have become of theirs.",
      "On a wall there are the chapters 1 to \(Chapter.usual), if you do not say which. It tells "
        + "no mistakes: `check --of DIR` does. Make the letters as large as you can.",
    ],
    most: .max
  ) { arguments, surroundings in
    let chosen = try chapters(in: arguments, of: surroundings.chapters)
    let isWatching = arguments.has("--watch")
    guard !arguments.words.isEmpty || isWatching || arguments.has("--json") || chosen != nil else {
      return try await ownBoard.run(arguments, surroundings)
    }
    let screen = surroundings.screen
    let named = arguments.words.isEmpty ? [surroundings.root.path] : arguments.words
    // Said before the others are graded, which may take a while.
    var folders: [String] = []
    for folder in named {
      do {
        _ = try surroundings.workbook(at: folder)
        folders.append(folder)
      } catch { screen.complain("\(error)") }
    }
    guard !folders.isEmpty, !isWatching || folders.count == named.count else { return 1 }
    if isWatching {
      guard !arguments.has("--json") else {
        throw UsageError("--watch is for a screen: leave out --json.", command: "board")
      }
      let chapters = chosen ?? surroundings.chapters.filter { $0.number <= Chapter.usual }
      try await Room(folders, chapters: chapters, surroundings).watch()
    }
    let room = Room(folders, chapters: chosen ?? surroundings.chapters, surroundings)
    try await room.look()
    if arguments.has("--json") {
      screen.say(try ["learners": room.learners.map(LearnerReport.init)].json)
    } else {
      screen.say(LearnersBoard(learners: room.learners, style: screen.style).lines)
    }
    return folders.count == named.count ? 0 : 1
  }

  /// The chapters that `--chapters` names, such as 2 or 1-4.
  private static func chapters(
    in arguments: Arguments, of all: [Chapter]
  ) throws -> [Chapter]? {
    guard let text = arguments.values["--chapters"] else { return nil }
    let ends = text.split(separator: "-", omittingEmptySubsequences: false).map { Int($0) }
    let chapters = all.filter { chapter in
      guard let first = ends.first ?? nil, let last = ends.last ?? nil else { return false }
      return first <= chapter.number && chapter.number <= last
    }
    guard (1...2).contains(ends.count), !chapters.isEmpty else {
      throw UsageError(
        "--chapters takes a chapter, or the first and the last of several, as 1-4, and not "
          + "'\(text)'.", command: "board")
    }
    return chapters
  }
}

/// One learner's folder, and what came of grading it.
struct Learner: Sendable {
  /// The folder, as the mentor typed it.
  let name: String
  let results: [(chapter: Chapter, result: ChapterResult)]
}

/// A table of learners and chapters, and for each learner the first thing to look at.
struct LearnersBoard {
  let learners: [Learner]
  let style: Style

  private static let column = 13

  var lines: [String] {
    let width = min(learners.map(\.name.count).max() ?? 0, style.width / 2)
    return [style.quiet(row("", learners.first?.results.map(\.chapter.title) ?? [], width))]
      + learners.flatMap { learner -> [String] in
        // Paths of learners' folders differ at their ends, so the end is shown.
        let name = learner.name.count > width ? "…" + learner.name.suffix(width - 1) : learner.name
        let counts = learner.results.map { count($0.result) }
        return [style.strong(row(name, counts, width))] + first(of: learner) + [""]
      }
  }

  private func row(_ name: String, _ cells: [String], _ width: Int) -> String {
    let columns = cells.dropLast().map { $0.padded(to: Self.column) } + cells.suffix(1)
    return name.padded(to: width + 2) + columns.joined()
  }

  private func count(_ result: ChapterResult) -> String {
    guard case .graded(let verdicts) = result else { return "no build" }
    let required = verdicts.filter { !$0.step.isExtra }
    let passed = required.count { $0.status == .passed }
    let isUntouched = verdicts.allSatisfy { $0.status == .todo }
    return isUntouched ? "–" : "\(passed) of \(required.count)"
  }

  /// What a mentor looks at first, and what they type to see it.
  private func first(of learner: Learner) -> [String] {
    for (chapter, result) in learner.results {
      switch result {
      case .problem(let problem):
        return told(problem.sentence(for: chapter), "diff \(chapter.number)", learner)
      case .graded(let verdicts):
        guard let verdict = verdicts.first(where: { $0.status != .passed && $0.status != .todo })
        else { continue }
        let rule = verdict.finding.map { " \($0.rule.id)" } ?? ""
        let place = verdict.place.map { ", \($0)" } ?? ""
        let sentence = verdict.finding.map { " \($0.happened)" } ?? ""
        return told(
          "\(verdict.status.rawValue)\(rule)\(place).\(sentence)", "diff \(verdict.step.number)",
          learner)
      }
    }
    let next = learner.results.lazy.compactMap { _, result -> Step? in
      guard case .graded(let verdicts) = result else { return nil }
      return verdicts.first { !$0.isSettled }?.step
    }.first
    return style.wrapped(next.map { "next: \($0.heading)" } ?? "every chapter is done", indent: 2)
  }

  private func told(_ sentence: String, _ command: String, _ learner: Learner) -> [String] {
    style.wrapped("\(style.bad("✗")) \(sentence)", indent: 2, hanging: 4)
      + style.wrapped(
        style.quiet(Subcommand.line("\(command) --of \(learner.name)")), indent: 4, hanging: 6)
  }
}

/// What `board --json` writes of each.
struct LearnerReport: Encodable {
  private let folder: String
  private let chapters: [GradeReport]

  init(_ learner: Learner) {
    folder = learner.name
    chapters = learner.results.map { GradeReport(chapter: $0.chapter, result: $0.result) }
  }
}
