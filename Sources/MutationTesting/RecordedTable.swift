package import CLI
internal import Foundation
internal import Grading
internal import Platform

/// A table in Solutions/FIGURES.md that a command writes, between two markers.
package struct RecordedTable {
  static let path = "Solutions/FIGURES.md"
  /// What `certify --record` writes.
  static let certificates = RecordedTable(name: "certify")
  /// What `bench --record` writes.
  package static let figures = RecordedTable(name: "bench")

  let name: String

  private var startMarker: String { "<!-- \(name) --record -->" }
  private var endMarker: String { "<!-- end of \(name) --record -->" }

  /// A row of a table in Markdown.
  package static func row(_ cells: [String]) -> String { "| \(cells.joined(separator: " | ")) |" }

  /// The lines that stand there now.
  ///
  /// - Throws: `WorkbookError` where the markers are missing.
  package func lines(in surroundings: CommandContext) throws -> [String] {
    let (lines, place) = try locate(in: surroundings)
    return lines[place].filter { !$0.isEmpty }
  }

  /// Puts `new` there, and says so unless it stood there already.
  package func write(_ new: [String], in surroundings: CommandContext) throws {
    var (lines, place) = try locate(in: surroundings)
    let old = lines
    lines.replaceSubrange(place, with: [""] + new + [""])
    guard lines != old else {
      surroundings.console.writeError("\(Self.path) says so already.")
      return
    }
    try surroundings.write(lines.joined(separator: "\n"), to: Self.path)
    surroundings.console.writeError("\(Self.path) says so now.")
  }

  private func locate(in surroundings: CommandContext) throws -> ([String], Range<Int>) {
    let lines = try surroundings.read(Self.path)
      .split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
    guard let first = lines.firstIndex(of: startMarker), let last = lines.firstIndex(of: endMarker),
      first < last
    else {
      throw WorkbookError(
        "\(Self.path) has no place for this: a line '\(startMarker)', and '\(endMarker)' below.")
    }
    return (lines, first + 1..<last)
  }
}
