internal import Foundation
internal import Lab
internal import Platform

extension Subcommand {
  static let watch = Subcommand(
    name: "watch", summary: "Grades a chapter again each time you save it.",
    usage: ["N", "N.k"],
    arguments: [.init("N", "a chapter, such as 1"), .init("N.k", "a step: only that one")],
    examples: [.init("watch 1", "chapter 1, until Ctrl-C")],
    exits: [
      .init("1", "something stood in the way"),
      .init("2", "the command line could not be understood"), .init("130", "ended with Ctrl-C"),
    ],
    notes: ["It goes on when every step passes, and when the file does not compile for a while."]
  ) { arguments, surroundings in
    let target = try arguments.target(among: surroundings.chapters)
    let watch = Watch(target: target, surroundings: surroundings)
    // The files are watched before the first grading begins, so that a change meanwhile is not
    // missed.
    let changes = FileWatcher(target.chapter.paths.map(surroundings.url)).changes
    await watch.gradeOnce()
    for await _ in changes { await watch.gradeOnce() }
    return 1
  }
}

/// One chapter on the screen, over and over.
struct Watch {
  let target: Target
  let surroundings: Surroundings

  /// Grades, and shows the first thing to do.
  func gradeOnce() async {
    let screen = surroundings.screen
    do {
      let result = try await Grader(surroundings).grade(target.chapter, step: target.step)
      screen.clear()
      screen.say(lines(for: result))
    } catch {
      screen.clear()
      screen.complain("\(error)")
      screen.say(footer)
    }
  }

  func lines(for result: ChapterResult) -> [String] {
    let board = ChapterBoard(
      chapter: target.chapter, result: result, style: surroundings.screen.style,
      isPart: target.step != nil, isShort: true)
    let end = [""] + board.next + footer
    return fitted(board.lines, above: end.count) + end
  }

  /// The lines that the screen has room for: what stands first says what is wrong, and must not
  /// scroll away.
  private func fitted(_ lines: [String], above end: Int) -> [String] {
    // The cursor stands in the row below the last line.
    guard let height = surroundings.screen.height(), lines.count + end + 1 > height,
      height - end - 2 >= Self.leastRows
    else { return lines }
    let check = Subcommand.line("check \(target.step?.number ?? "\(target.chapter.number)")")
    return lines.prefix(height - end - 2) + ["  … `\(check)` shows the rest."]
  }

  /// Rows below which a screen is too small to be worth a shorter text.
  private static let leastRows = 4

  private var footer: [String] {
    let style = surroundings.screen.style
    let files = target.chapter.paths.joined(separator: " and ")
    return [""]
      + style.wrapped(
        "Watching \(files). Save to grade again; Ctrl-C ends this.",
        indent: 0
      ).map(style.quiet)
  }
}
