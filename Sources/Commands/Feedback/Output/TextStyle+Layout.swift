package import Grading
internal import Platform

extension TextStyle {
  /// Returns `line` unchanged if its visible text fits. Otherwise, strips its colors and wraps it.
  package func fitted(_ line: String) -> [String] {
    let visible = line.withoutANSICodes
    guard visible.displayWidth > width else { return [line] }
    let indent = visible.prefix { $0 == " " }.count
    return wrapped(String(visible.dropFirst(indent)), indent: indent, hanging: indent + 2)
  }

  /// Wraps `text` so that every line starts at `column`, and puts `label` before the first line.
  package func wrapped(_ text: String, label: String, column: Int) -> [String] {
    var lines = wrapped(text, indent: column)
    lines[0] = label.padded(to: column) + lines[0].dropFirst(column)
    return lines
  }

  /// Returns the `--of` option to append to `command` when showing another learner's results.
  private func learnerOption(for command: String) -> String {
    guard let learner else { return "" }
    let name = String(command.prefix { $0 != " " })
    return Invocation.learnerFolderCommands.contains(name) ? " --of \(learner)" : ""
  }

  /// Returns what to type in order to run the workbook with these arguments.
  func commandLine(for arguments: String) -> String {
    guard suggestsTests, let check = arguments.wholeMatch(of: /check (\d+)(\.\d+)?/) else {
      return Invocation.of(arguments + learnerOption(for: arguments))
    }
    return "CHAPTER=\(check.1) swift test" + (check.2.map { " --filter \(check.1)\($0)" } ?? "")
  }

  /// Returns a sentence followed by suggested commands and their purposes.
  package func advice(_ sentence: String, commands: [(String, String)]) -> [String] {
    let lines = commands.map { (commandLine(for: $0.0), $0.1) }
    let width = lines.map(\.0.displayWidth).max() ?? 0
    let fitsInColumns: Bool = lines.allSatisfy { 2 + width + 3 + $0.1.count <= self.width }
    return wrapped(sentence, indent: 0)
      + lines.flatMap { line, purpose -> [String] in
        guard fitsInColumns else {
          return ["  \(line)"] + wrapped(purpose, indent: 6)
        }
        return ["  \(line.padded(to: width))   \(dim(purpose))"]
      }
  }
}
