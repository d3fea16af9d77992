internal import Platform

/// Suggested commands run the code that the output is about. Any that can't are left out.
extension TextStyle {
  /// Returns what to type in order to run a command on your own code, whatever the output is about.
  package func line(_ command: WorkbookCommand) -> String { command.line(using: program) }

  package func commandLine(for command: WorkbookCommand) -> String? {
    commandLine(for: command, running: code)
  }

  /// Returns a line such as "Replay: swift run workbook search 4", or no lines.
  package func lines(_ label: String, command: WorkbookCommand?, indent: Int = 0) -> [String] {
    guard let command, let line = commandLine(for: command) else { return [] }
    let opening: String = watching == nil ? "\(label):" : "\(label) (quit first):"
    let margin = String(repeating: " ", count: indent)
    let whole: String = "\(margin)\(opening) \(line)"
    guard watching != nil, whole.displayWidth > width else { return [whole] }
    return [margin + opening, "\(margin)  \(line)"]
  }

  /// Returns the text, followed by a sentence that makes the suggestion.
  package func text(_ text: String, suggesting suggestion: Suggestion?) -> String {
    guard let suggestion, let line = commandLine(for: suggestion) else { return text }
    let verb: String = watching == nil ? "Run" : "Quit and run"
    return "\(text) \(verb) `\(line)` to \(suggestion.purpose)."
  }

  /// Returns a sentence, followed by a table of commands and their purposes.
  package func advice(_ sentence: String, commands suggestions: [Suggestion]) -> [String] {
    let rows: [(line: String, purpose: String)] = suggestions.compactMap { suggestion in
      guard let line = commandLine(for: suggestion) else { return nil }
      return (line, suggestion.purpose)
    }
    let column: Int = rows.map(\.line.displayWidth).max() ?? 0
    let fitsInColumns: Bool = rows.allSatisfy { 2 + column + 3 + $0.purpose.count <= width }
    var lines: [String] = wrapped(sentence, indent: 0)
    if watching != nil, !rows.isEmpty { lines.append("Quit first, and then you can run:") }
    for (line, purpose) in rows {
      if fitsInColumns {
        lines.append("  \(line.padded(to: column))   \(dim(purpose))")
      } else {
        lines += ["  \(line)"] + wrapped(purpose, indent: 6)
      }
    }
    return lines
  }

  private func commandLine(for suggestion: Suggestion) -> String? {
    commandLine(for: suggestion.command, running: suggestion.code ?? code)
  }

  private func commandLine(for command: WorkbookCommand, running code: CodeSelection) -> String? {
    if code == .own, command.words.count == 2, command.words[0] == "check",
      let line = testCommand?.line(grading: command.words[1])
    {
      return line
    }
    return command.line(running: code, using: program)
  }
}
