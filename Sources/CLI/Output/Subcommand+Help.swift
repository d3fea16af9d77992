internal import Grading

/// The help texts: of the whole, and of each command.
extension Subcommand {
  /// What there is.
  static func overview(style: TextStyle) -> [String] {
    var lines = style.wrapped(
      "The workbook: write Swift concurrency and Raft, step by step.", indent: 0)
    lines += ["", "Usage: \(Subcommand.invocation("[command]"))"]
    // The same columns in every group.
    let width = all.map(\.name.count).max() ?? 0
    for group in groups {
      lines += ["", style.bold(group.title)]
      lines += style.table(
        group.commands.map { .init($0.name.isEmpty ? "(none)" : $0.name, $0.summary) },
        minTermWidth: width)
    }
    lines += ["", style.bold("More")]
    lines += style.table([
      .init(Subcommand.invocation("help check"), "all about one command"),
      .init(Subcommand.invocation("--short"), "the short way to Raft, for those who know async"),
      .init(Subcommand.invocation("--whole"), "every step again"),
      .init("swift test --filter Chapter1", "the same grading, as tests"),
    ])
    return lines
  }

  /// All about one command.
  func help(style: TextStyle) -> [String] {
    var lines = style.wrapped(summary, indent: 0)
    lines.append("")
    for (index, usage) in usage.enumerated() {
      let words = [name, usage].filter { !$0.isEmpty }.joined(separator: " ")
      let line = style.wrapped(Subcommand.invocation(words), indent: 7, hanging: 9)
      lines += index == 0 ? ["Usage: " + line[0].dropFirst(7)] + line.dropFirst() : line
    }
    func section(_ title: String, _ entries: [HelpEntry]) {
      guard !entries.isEmpty else { return }
      lines += ["", style.bold(title)] + style.table(entries)
    }
    section("Arguments", arguments)
    section("Options", options + [.init("--help", "this text")])
    section("Examples", examples.map { .init(Subcommand.invocation($0.term), $0.description) })
    section("Exit codes", exitCodes)
    for note in notes { lines += [""] + style.wrapped(note, indent: 0) }
    return lines
  }
}
