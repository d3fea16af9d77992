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

extension [String] {
  /// Returns whether these lines fit in a terminal of this size.
  package func fits(columns: Int, rows: Int) -> Bool {
    // The terminal wraps a long command or path, and the cursor takes up a row of its own.
    let heights: [Int] = map { Swift.max(1, ($0.displayWidth + columns - 1) / columns) }
    return heights.reduce(1, +) <= rows
  }
}
