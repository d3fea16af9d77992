internal import Foundation

extension BookPage {
  /// Turns each timeline with a column per server into a table, whose cells wrap to fit a phone.
  mutating func tabulateTimelines() {
    text.replace(/\n```\n( time  [^`|]+)\n```/) { match in
      let lines: [Substring] = match.1.split(separator: "\n")
      let widths: [Int] = lines[0].matches(of: /.+?  +/).map { $0.0.count }
      var rows: [String] = lines.map { Self.row(from: $0, widths: widths) }
      rows.insert("|" + String(repeating: " --- |", count: widths.count + 1), at: 1)
      return "\n" + rows.joined(separator: "\n")
    }
  }

  /// Splits a line into cells, given the width of every column but the last.
  private static func row(from line: Substring, widths: [Int]) -> String {
    var rest: Substring = line
    var row: String = "|"
    var columns: [Substring] = []
    for width in widths + [line.count] {
      let column: Substring = rest.prefix(width)
      rest = rest.dropFirst(width)
      columns.append(column)
      guard rest.isEmpty || column.hasSuffix("  ") else { continue }
      // In DocC, each extra bar extends a cell across one more column.
      let bars: String = String(repeating: "|", count: columns.count)
      row += " \(columns.joined().trimmingCharacters(in: .whitespaces)) \(bars)"
      columns = []
    }
    return row
  }
}
