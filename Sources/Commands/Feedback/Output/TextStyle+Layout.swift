package import Grading
internal import Platform

extension TextStyle {
  /// Wraps `text` so that every line starts at `column`, and puts `label` before the first line.
  package func wrapped(_ text: String, label: String, column: Int) -> [String] {
    var lines = wrapped(text, indent: column)
    lines[0] = label.padded(to: column) + lines[0].dropFirst(column)
    return lines
  }
}
