internal import Feedback
internal import Platform

/// The tables that `bench --record` writes between two markers in Tests/Measurements.md.
enum RecordedTable {
  static let path = "Tests/Measurements.md"

  private static let startMarker: String = "<!-- bench --record -->"
  private static let endMarker: String = "<!-- end of bench --record -->"

  /// Returns a Markdown table in which every column but the first is aligned to the right.
  static func table(_ titles: [String], _ rows: [[String]]) -> [String] {
    let alignments: [String] = ["---"] + Array(repeating: "---:", count: titles.count - 1)
    return ([titles, alignments] + rows).map { "| \($0.joined(separator: " | ")) |" }
  }

  /// Returns the table's current lines. Throws a `WorkbookError` if its markers are missing.
  static func lines(in context: CommandContext) throws -> [String] {
    let (lines, range) = try locate(in: context)
    return Array(lines[range])
  }

  /// Replaces the table, and prints whether the file changed.
  static func write(_ newLines: [String], in context: CommandContext) throws {
    var (lines, range) = try locate(in: context)
    let table = [""] + newLines + [""]
    guard !lines[range].elementsEqual(table) else {
      return context.console.writeError("\(path) is already up to date.")
    }
    lines.replaceSubrange(range, with: table)
    try context.write(lines.joined(separator: "\n"), to: path)
    context.console.writeError("Updated \(path).")
  }

  private static func locate(in context: CommandContext) throws -> ([String], Range<Int>) {
    let lines = try context.read(path)
      .split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
    guard let first = lines.firstIndex(of: startMarker), let last = lines.firstIndex(of: endMarker),
      first < last
    else {
      throw WorkbookError(
        "\(path) needs the line '\(startMarker)', followed later by '\(endMarker)'.")
    }
    return (lines, first + 1..<last)
  }
}
