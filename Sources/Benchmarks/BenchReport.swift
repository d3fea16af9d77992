internal import Grading
internal import MutationTesting
internal import Platform

/// Figures, and the machine and the build that they are of.
struct BenchReport: Encodable {
  /// Figures that belong together.
  struct Part: Encodable {
    let title: String
    let figures: [Metric]
  }

  let machine: MachineInfo
  /// The compiler, such as "Swift 6.3.1".
  let toolchain: String
  /// How the workbook was built: "debug" or "release".
  let build: String
  let parts: [Part]

  /// How this program was built.
  static var currentBuild: String {
    #if DEBUG
      "debug"
    #else
      "release"
    #endif
  }

  private var header: String { "\(machine). \(toolchain), \(build) build." }

  /// Checks that no figure missed its target.
  ///
  /// - Throws: `WorkbookError` that lists the figures that did.
  func requireTargets() throws(WorkbookError) {
    let misses = parts.flatMap(\.figures).compactMap { figure -> String? in
      guard figure.isMet == false, let target = figure.wanted else { return nil }
      return "  \(figure.name): \(figure.formattedValues) (target: \(target))"
    }
    guard !misses.isEmpty else { return }
    let summary =
      misses.count == 1 ? "1 target was missed:" : "\(misses.count) targets were missed:"
    throw WorkbookError(([summary] + misses).joined(separator: "\n"))
  }

  /// As a table for a terminal.
  func lines(style: TextStyle) -> [String] {
    let figures = parts.flatMap(\.figures)
    let name = figures.map(\.name.count).max() ?? 0
    let measured = figures.map(\.formattedValues.count).max() ?? 0
    func line(_ figure: Metric) -> String {
      let mark = figure.isMet.map { $0 ? style.success("✓") : style.failure("✗") } ?? "·"
      return "  \(mark) \(figure.name.padded(to: name))   "
        + figure.formattedValues.rightAligned(to: measured)
        + (figure.wanted.map { "   target: \($0)" } ?? "")
    }
    return style.wrapped(header, indent: 0)
      + parts.flatMap { part in ["", style.bold(part.title)] + part.figures.map(line) }
  }

  /// Formats the report as a Markdown table.
  ///
  /// - Parameter old: The table recorded earlier. Parts that weren't measured this time are kept,
  ///   unless that table comes from another machine or build, or has different columns.
  func markdown(keeping old: [String] = []) -> [String] {
    let head = TextStyle(width: 100, usesColor: false).wrapped(header, indent: 0)
    let columns = RecordedTable.row(["figure", "measured", "target"])
    var blocks = old.starts(with: head) && old.contains(columns) ? Self.blocks(of: old) : []
    for part in parts {
      let rows =
        [RecordedTable.row(["**\(part.title)**", "", ""])]
        + part.figures.map {
          RecordedTable.row([$0.name, $0.formattedValues, Self.targetCell($0)])
        }
      if let index = blocks.firstIndex(where: { $0[0] == rows[0] }) {
        blocks[index] = rows
      } else {
        blocks.append(rows)
      }
    }
    return head + ["", columns, RecordedTable.row(["---", "---:", "---"])] + blocks.joined()
  }

  /// The rows of such a table, part by part: each begins with its title.
  private static func blocks(of table: [String]) -> [[String]] {
    table.reduce(into: []) { blocks, line in
      if line.hasPrefix("| **") {
        blocks.append([line])
      } else if !blocks.isEmpty {
        blocks[blocks.count - 1].append(line)
      }
    }
  }

  private static func targetCell(_ figure: Metric) -> String {
    guard let wanted = figure.wanted, let isMet = figure.isMet else { return "" }
    return "\(isMet ? "✓" : "✗") \(wanted)"
  }
}
