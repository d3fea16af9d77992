internal import Foundation
internal import Grading
internal import Platform

extension Subcommand {
  static let watch = Subcommand(
    name: "watch", summary: "Grades a chapter again each time you save it.",
    usage: ["N", "N.k"],
    arguments: [.init("N", "a chapter, such as 1"), .init("N.k", "a step: only that one")],
    examples: [.init("watch 1", "chapter 1, until Ctrl-C")],
    exitCodes: [
      .init("1", "something stood in the way"), .usageError, .init("130", "ended with Ctrl-C"),
    ],
    notes: ["It goes on when every step passes, and when the file does not compile for a while."]
  ) { arguments, surroundings in
    let target = try arguments.selection(among: surroundings.chapters)
    let screen = surroundings.console
    func grade() async {
      do {
        let result = try await Grader(surroundings).grade(target.chapter, step: target.step)
        screen.clear()
        screen.write(screen.lines(watching: target, result))
      } catch {
        screen.clear()
        screen.writeError("\(error)")
        screen.write(screen.footer(watching: target))
      }
    }
    // The files are watched before the first grading begins, so that a change meanwhile is not
    // missed.
    let changes = FileWatcher(target.chapter.paths.map(surroundings.url)).changes
    await grade()
    for await _ in changes { await grade() }
    return 1
  }
}

extension Console {
  /// Rows below which a screen is too small to be worth a shorter board.
  private static let minBoardRows = 4

  /// The board, as far as the screen has room for it: what stands first says what is wrong, and
  /// must not scroll away.
  func lines(watching target: ChapterSelection, _ result: ChapterResult) -> [String] {
    let board = ChapterBoard(
      chapter: target.chapter, result: result, style: style, isSingleStep: target.step != nil,
      isCompact: true)
    let (lines, end) = (board.lines, [""] + board.nextSteps + footer(watching: target))
    // The cursor stands in the row below the last line.
    guard let height = height(), lines.count + end.count + 1 > height,
      height - end.count - 2 >= Self.minBoardRows
    else { return lines + end }
    let rest = "  … `\(Subcommand.invocation("check \(target.number)"))` shows the rest."
    return Array(lines.prefix(height - end.count - 2)) + [rest] + end
  }

  fileprivate func footer(watching target: ChapterSelection) -> [String] {
    let files = target.chapter.paths.joined(separator: " and ")
    let text = "Watching \(files). Save to grade again; Ctrl-C ends this."
    return [""] + style.wrapped(text, indent: 0).map(style.dim)
  }
}
