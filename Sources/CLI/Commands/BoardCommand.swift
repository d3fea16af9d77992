internal import Foundation
internal import Grading

extension Subcommand {
  /// The board of many learners, for a mentor. Without a folder, that of this workbook.
  static let board = Subcommand(
    name: "board", summary: "Shows where many learners are, one checkout each.",
    usage: ["[DIR …] [--chapters N-M] [--json]", "--watch DIR … [--chapters N-M]"],
    arguments: [.init("DIR", "a learner's copy of the workbook; without any, this one")],
    options: [
      .init("--chapters N-M", "only these, such as 1-2, or 5-8"),
      .init(
        "--watch", "for a wall: a line for each learner, a mark for each step, always new"),
      .json,
    ],
    examples: [
      .init("board ../ada ../ben", "two learners, side by side"),
      .init("board --watch ../room/*", "the whole room on the wall, until Ctrl-C"),
      .init("board ../*/raft-workbook --json", "the whole room, for a script"),
    ],
    exitCodes: [
      .init("0", "every learner was graded, however far they are"),
      .init("1", "a folder is no workbook, or something stood in the way"), .usageError,
      .init("130", "ended with Ctrl-C"),
    ],
    notes: [
      "Their folders are only read. Their code is graded by this workbook's graders, not by the "
        + "ones in their own copies.",
      "On a wall there are the chapters 1 to \(Chapter.defaultNumber), if you do not say which. It tells "
        + "no mistakes: `check --of DIR` does. Make the letters as large as you can.",
    ],
    maxPositionals: .max
  ) { arguments, surroundings in
    let chosen = try chapters(in: arguments, of: surroundings.chapters)
    let isWatching = arguments.has("--watch")
    guard !arguments.positionals.isEmpty || isWatching || arguments.has("--json") || chosen != nil
    else {
      return try await status.run(arguments, surroundings)
    }
    let screen = surroundings.console
    let named = arguments.positionals.isEmpty ? [surroundings.root.path] : arguments.positionals
    // Said before the others are graded, which may take a while.
    var folders: [String] = []
    for folder in named {
      do {
        _ = try surroundings.forLearner(in: folder)
        folders.append(folder)
      } catch { screen.writeError("\(error)") }
    }
    guard !folders.isEmpty, !isWatching || folders.count == named.count else { return 1 }
    if isWatching {
      guard !arguments.has("--json") else {
        throw UsageError("--watch is for a screen: leave out --json.")
      }
      let chapters = chosen ?? surroundings.chapters.filter { $0.number <= Chapter.defaultNumber }
      try await Workshop(folders, chapters: chapters, surroundings).watch()
    }
    let room = Workshop(folders, chapters: chosen ?? surroundings.chapters, surroundings)
    try await room.refresh()
    if arguments.has("--json") {
      screen.write(try ["learners": room.learners.map(LearnerReport.init)].json)
    } else {
      screen.write(WorkshopBoard(learners: room.learners, style: screen.style).table)
    }
    return folders.count == named.count ? 0 : 1
  }

  /// The chapters that `--chapters` names, such as 2 or 1-4.
  private static func chapters(in arguments: Arguments, of all: [Chapter]) throws -> [Chapter]? {
    guard let text = arguments.values["--chapters"] else { return nil }
    let ends = text.split(separator: "-", omittingEmptySubsequences: false).map { Int($0) }
    let chapters = all.filter { chapter in
      guard let first = ends.first ?? nil, let last = ends.last ?? nil else { return false }
      return first <= chapter.number && chapter.number <= last
    }
    guard (1...2).contains(ends.count), !chapters.isEmpty else {
      throw UsageError(
        "--chapters takes a chapter, or the first and the last of several, as 1-4, and not "
          + "'\(text)'.")
    }
    return chapters
  }
}
