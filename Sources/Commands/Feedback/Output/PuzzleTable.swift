internal import Grading
internal import Platform

/// Draws a puzzle's moves, one to a row, with a column for each server.
struct PuzzleTable {
  /// Ways to write a server's state, from the clearest to the narrowest.
  private enum Notation: CaseIterable {
    /// `leader 3 [1 1|3]`
    case words
    /// `L3 [1 1|3]`
    case initials
    /// `L3 [1×2|3]`
    case runs
  }

  static let legend: String =
    "Each cell is role, term and [the log's terms]. Left of | is committed."

  private static let numberWidth: Int = 5
  private static let gap: String = "  "

  private let rows: [PuzzleReport.Row]
  private let style: TextStyle
  private let moveWidth: Int
  private var notation: Notation = .words
  private var columnWidths: [Int] = []

  init(_ rows: [PuzzleReport.Row], style: TextStyle) {
    self.rows = rows
    self.style = style
    moveWidth = rows.map(\.move.count).max() ?? 0
    for notation in Notation.allCases {
      self.notation = notation
      columnWidths = (rows.first?.servers ?? []).indices.map { column in
        rows.map { cell($0.servers[column]).count }.max() ?? 0
      }
      let cellsWidth: Int = columnWidths.reduce(0) { $0 + Self.gap.count + $1 }
      if label(number: "", move: "").count + cellsWidth <= style.width { break }
    }
  }

  /// Returns the heading and the rows.
  ///
  /// - Parameters:
  ///   - firstRow: The index of the first row to include.
  ///   - firstRemark: The index of the first row whose remark may take up a line of its own.
  func lines(firstRow: Int, firstRemark: Int) -> [String] {
    let names: [String] = columnWidths.indices.map { "S\($0 + 1)" }
    var lines: [String] = [label(number: "", move: "") + padded(names).joined()]
    for index in rows.indices.dropFirst(firstRow) {
      let row: PuzzleReport.Row = rows[index]
      let label: String = label(number: "\(index + 1)", move: row.move)
      // The next move starts from the last row, so that one always shows the servers.
      if let remark = row.remark, !row.hasEffect, index < rows.count - 1 {
        lines.append(label + Self.gap + remark)
        continue
      }
      lines.append(label + cells(at: index))
      if let remark = row.remark, index >= firstRemark {
        lines.append(self.label(number: "", move: "") + Self.gap + remark)
      }
    }
    return lines.flatMap(style.fitted)
  }

  private func label(number: String, move: String) -> String {
    number.rightAligned(to: Self.numberWidth) + Self.gap + move.padded(to: moveWidth)
  }

  /// Returns a row's cells, dimming those that the move didn't change.
  private func cells(at index: Int) -> String {
    let servers: [PuzzleReport.Server] = rows[index].servers
    var cells: [String] = padded(servers.map(cell))
    for column in cells.indices
    where index > 0 && rows[index - 1].servers[column] == servers[column] {
      cells[column] = style.dim(cells[column])
    }
    return cells.joined()
  }

  private func padded(_ cells: [String]) -> [String] {
    let widths: [Int] = columnWidths.dropLast() + [0]
    return zip(cells, widths).map { Self.gap + $0.padded(to: $1) }
  }

  private func cell(_ server: PuzzleReport.Server) -> String {
    var log: String = terms(server.entryTerms.dropFirst(server.commitIndex))
    if server.commitIndex > 0 {
      log = terms(server.entryTerms.prefix(server.commitIndex)) + "|" + log
    }
    let role: String = notation == .words ? server.role + " " : server.role.prefix(1).uppercased()
    return "\(role)\(server.term) [\(log)]"
  }

  private func terms(_ terms: ArraySlice<Int>) -> String {
    guard notation == .runs else { return terms.map(String.init).joined(separator: " ") }
    // Terms never decrease along a log, so equal ones are next to each other.
    return Array(terms).unique.map { term in
      let count: Int = terms.count { $0 == term }
      return count == 1 ? "\(term)" : "\(term)×\(count)"
    }.joined(separator: " ")
  }
}
