internal import Lab

/// The help texts: of the whole, and of each command.
struct Help {
  let commands: [Subcommand]
  let style: Style

  /// What there is.
  var overview: [String] {
    var lines = style.wrapped(
      "The workbook: write Swift concurrency and Raft, step by step.", indent: 0)
    lines += ["", "Usage: \(Subcommand.line("[command]"))"]
    // The same columns in every group.
    let width = commands.map(\.name.count).max() ?? 0
    for group in Subcommand.groups {
      lines += ["", style.strong(group.title)]
      lines += style.table(
        group.commands.map { .init($0.name.isEmpty ? "(none)" : $0.name, $0.summary) },
        width: width)
    }
    lines += ["", style.strong("More")]
    lines += style.table([
      .init(Subcommand.line("help check"), "all about one command"),
      .init(Subcommand.line("--short"), "the short way to Raft, for those who know async"),
      .init(Subcommand.line("--whole"), "every step again"),
      .init("swift test --filter Chapter1", "the same grading, as tests"),
    ])
    return lines
  }

  /// All about one command.
  func text(of command: Subcommand) -> [String] {
    var lines = style.wrapped(command.summary, indent: 0)
    lines.append("")
    for (index, usage) in command.usage.enumerated() {
      let words = [command.name, usage].filter { !$0.isEmpty }.joined(separator: " ")
      let line = style.wrapped(Subcommand.line(words), indent: 7, hanging: 9)
      lines += index == 0 ? ["Usage: " + line[0].dropFirst(7)] + line.dropFirst() : line
    }
    func section(_ title: String, _ entries: [Subcommand.Line]) {
      guard !entries.isEmpty else { return }
      lines += ["", style.strong(title)] + style.table(entries)
    }
    section("Arguments", command.arguments)
    section(
      "Options",
      command.options.map { .init($0.head, $0.text) } + [.init("--help", "this text")])
    section("Examples", command.examples.map { .init(Subcommand.line($0.head), $0.text) })
    section("Exit codes", command.exits)
    for note in command.notes { lines += [""] + style.wrapped(note, indent: 0) }
    return lines
  }
}
