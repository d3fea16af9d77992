package import Grading
internal import Platform

extension TextStyle {
  /// A line as it is where it fits, colours not counted, and else in several.
  func fitted(_ line: String) -> [String] {
    let visible = line.withoutANSICodes
    guard visible.count > width else { return [line] }
    let indent = visible.prefix { $0 == " " }.count
    return wrapped(String(visible.dropFirst(indent)), indent: indent, hanging: indent + 2)
  }

  /// A text whose lines all begin at one column, and a head before the first of them.
  package func wrapped(_ text: String, after head: String, column: Int) -> [String] {
    var lines = wrapped(text, indent: column)
    lines[0] = head.padded(to: column) + lines[0].dropFirst(column)
    return lines
  }

  /// Two columns; where they do not fit side by side, the text stands below its word.
  ///
  /// - Parameter least: how wide the first one is at least.
  package func table(_ entries: [Subcommand.HelpEntry], minTermWidth least: Int = 0) -> [String] {
    let column = max(least, entries.map(\.term.count).max() ?? 0) + 5
    return entries.flatMap { entry in
      column + 24 > width
        ? wrapped(entry.term, indent: 2, hanging: 4) + wrapped(entry.description, indent: 6)
        : wrapped(entry.description, after: "  \(entry.term)", column: column)
    }
  }

  /// What a command needs to go on with the code of the learner that is shown.
  private func learnerOption(for command: String) -> String {
    guard let learner else { return "" }
    let command = Subcommand.all.first { $0.name == command.prefix { $0 != " " } }
    let isForLearners = command?.options.contains {
      $0.name == Subcommand.HelpEntry.learnerFolder.name
    }
    return isForLearners == true ? " \(Subcommand.HelpEntry.learnerFolder.name) \(learner)" : ""
  }

  /// A sentence, and below it commands with what they are for.
  package func advice(_ sentence: String, then commands: [(String, String)]) -> [String] {
    let lines = commands.map { (Subcommand.invocation($0.0 + learnerOption(for: $0.0)), $0.1) }
    let width = lines.map(\.0.count).max() ?? 0
    return wrapped(sentence, indent: 0)
      + lines.flatMap { line, text -> [String] in
        guard 2 + width + 3 + text.count <= self.width else {
          return wrapped(line, indent: 2, hanging: 4) + wrapped(text, indent: 6)
        }
        return ["  \(line.padded(to: width))   \(dim(text))"]
      }
  }
}
