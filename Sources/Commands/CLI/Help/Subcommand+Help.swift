internal import Feedback
internal import Grading
internal import Platform

// Help pages follow the layout of swift-argument-parser, which Swift developers already know.

extension Subcommand {
  private static let helpOption = HelpEntry("-h, --help", "Show help information.")

  /// Returns the top-level help page, which lists the subcommands.
  static func overview(style: TextStyle) -> [String] {
    var page = HelpPage(
      style: style, summary: "Learn Swift concurrency and implement Raft, step by step.",
      notes: [
        "Without a subcommand, the workbook shows your progress and what to do next. You can also "
          + "grade a chapter as a test suite, for example with `CHAPTER=1 swift test`."
      ],
      usage: status.usage + ["<subcommand>"])
    page.addSection(
      "OPTIONS", status.options + [HelpEntry("--version", "Show the version."), helpOption])
    for group in groups {
      let named = group.commands.filter { !$0.name.isEmpty }
      page.addSection("\(group.title) SUBCOMMANDS", named.map { HelpEntry($0.name, $0.summary) })
    }
    let footer = "See '\(style.program.rawValue) help <subcommand>' for detailed help."
    return page.lines + [""] + style.wrapped(footer, indent: 2)
  }

  func help(style: TextStyle) -> [String] {
    var page = HelpPage(
      style: style, summary: summary, notes: notes,
      usage: usage.map { name.isEmpty ? $0 : "\(name) \($0)" })
    page.addSection("ARGUMENTS", arguments)
    page.addSection("OPTIONS", options + [Self.helpOption])
    page.addExamples(examples)
    page.addSection("EXIT CODES", exitCodes)
    return page.lines
  }
}

/// An overview and usage lines, followed by sections of terms and their descriptions.
private struct HelpPage {
  private let style: TextStyle
  private(set) var lines: [String]

  init(style: TextStyle, summary: String, notes: [String], usage: [String]) {
    self.style = style
    lines = style.wrapped("OVERVIEW: \(summary)", indent: 0)
    for note in notes { lines += [""] + style.wrapped(note, indent: 0) }
    let label = "USAGE: "
    let forms: [String] = usage.flatMap { form in
      style.wrapped(
        "\(style.program.rawValue) \(form)".trimmed, indent: label.count,
        hanging: label.count + 2)
    }
    lines += ["", label + forms[0].dropFirst(label.count)] + forms.dropFirst()
  }

  mutating func addExamples(_ examples: [Subcommand.HelpEntry]) {
    let entries: [Subcommand.HelpEntry] = examples.map {
      .init("\(style.program.rawValue) \($0.term)".trimmed, $0.description)
    }
    addSection("EXAMPLES", entries, wrapsTerms: false)
  }

  mutating func addSection(
    _ title: String, _ entries: [Subcommand.HelpEntry], wrapsTerms: Bool = true
  ) {
    guard !entries.isEmpty else { return }
    lines += ["", style.bold("\(title):")]
    // A narrow terminal has no room for two columns.
    let column = style.width < 50 ? 6 : 26
    for entry in entries {
      let term = "  \(entry.term)"
      if term.count < column {
        lines += style.wrapped(entry.description, label: term, column: column)
      } else {
        lines += wrapsTerms ? style.wrapped(entry.term, indent: 2, hanging: 4) : [term]
        lines += style.wrapped(entry.description, indent: column)
      }
    }
  }
}

extension TextStyle {
  /// Returns two columns, or puts each description below its term if they don't fit side by side.
  package func table(_ entries: [Subcommand.HelpEntry]) -> [String] {
    let column = (entries.map(\.term.count).max() ?? 0) + 5
    return entries.flatMap { entry in
      column + 24 > width
        ? wrapped(entry.term, indent: 2, hanging: 4) + wrapped(entry.description, indent: 6)
        : wrapped(entry.description, label: "  \(entry.term)", column: column)
    }
  }
}
