internal import CLI
internal import Grading
internal import Platform

/// Benchmark results, with the machine and build that produced them.
struct BenchReport: Encodable {
  struct Section: Encodable {
    let title: String
    let figures: [Metric]
  }

  let machine: MachineInfo
  /// The compiler, such as "Swift 6.3.1".
  let toolchain: String
  /// How the workbook was built: "debug" or "release".
  let build: String
  let parts: [Section]

  static var currentBuild: String {
    #if DEBUG
      "debug"
    #else
      "release"
    #endif
  }

  private var header: String { "\(machine). \(toolchain), \(build) build." }

  /// Throws a `WorkbookError` that lists the missed targets, if there are any.
  func requireTargets() throws(WorkbookError) {
    let misses = parts.flatMap(\.figures).compactMap { metric -> String? in
      guard metric.isMet == false, let target = metric.wanted else { return nil }
      return "  \(metric.name): \(metric.formattedValues) (target: \(target))"
    }
    guard !misses.isEmpty else { return }
    let subject = misses.count == 1 ? "1 target was" : "\(misses.count) targets were"
    throw WorkbookError((["\(subject) missed:"] + misses).joined(separator: "\n"))
  }

  func lines(style: TextStyle) -> [String] {
    let metrics = parts.flatMap(\.figures)
    let nameWidth = metrics.map(\.name.count).max() ?? 0
    let valueWidth = metrics.map(\.formattedValues.count).max() ?? 0
    func line(_ metric: Metric) -> String {
      let mark = metric.isMet.map { $0 ? style.success("✓") : style.failure("✗") } ?? "·"
      return "  \(mark) \(metric.name.padded(to: nameWidth))   "
        + metric.formattedValues.rightAligned(to: valueWidth)
        + (metric.wanted.map { "   target: \($0)" } ?? "")
    }
    return style.wrapped(header, indent: 0)
      + parts.flatMap { part in ["", style.bold(part.title)] + part.figures.map(line) }
  }

  /// Formats the recorded metrics as a Markdown table.
  ///
  /// - Parameter previousTable: The table recorded earlier. Sections that weren't measured this
  ///   time are kept, unless the machine, the build or the columns have changed.
  func markdown(mergingInto previousTable: [String] = []) -> [String] {
    let heading = TextStyle(width: 100, usesColor: false).wrapped(header, indent: 0)
    let columns = RecordedTable.row(["Metric", "Result"])
    var blocks =
      previousTable.starts(with: heading) && previousTable.contains(columns)
      ? Self.blocks(of: previousTable) : []
    for part in parts {
      let cells = part.figures.filter(\.isRecorded).map { [$0.name, $0.formattedValues] }
      guard !cells.isEmpty else { continue }
      let rows = ([["**\(part.title)**", ""]] + cells).map(RecordedTable.row)
      if let index = blocks.firstIndex(where: { $0[0] == rows[0] }) {
        blocks[index] = rows
      } else {
        blocks.append(rows)
      }
    }
    return heading + ["", columns, RecordedTable.row(["---", "---:"])] + blocks.joined()
  }

  /// Splits a recorded table into sections, each starting with its title row.
  private static func blocks(of table: [String]) -> [[String]] {
    table.reduce(into: []) { blocks, line in
      if line.hasPrefix("| **") { blocks.append([]) }
      if !blocks.isEmpty { blocks[blocks.count - 1].append(line) }
    }
  }
}
