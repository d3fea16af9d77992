internal import CLI
internal import Foundation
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

  /// Formats the recorded metrics as Markdown, with a heading for each section.
  ///
  /// - Parameters:
  ///   - revision: What was measured, or nil outside a git repository.
  ///   - previousLines: What was recorded earlier. Sections that weren't measured this time keep
  ///     their figures and their commit, unless the machine or the build has changed.
  func markdown(at revision: Revision? = nil, mergingInto previousLines: [String] = []) -> [String]
  {
    let heading: String = TextStyle(width: 100, usesColor: false).wrapped(header, indent: 0)
      .joined(separator: "\n")
    var blocks: [String] = previousLines.joined(separator: "\n").components(separatedBy: "### ")
      .map(\.trimmed)
    if blocks.first != heading { blocks = [heading] }
    let origin: String = "Measured at \(revision?.description ?? "an unknown commit")."
    for part in parts {
      let tables: [String] = part.tables
      guard !tables.isEmpty else { continue }
      let title: String = part.title.prefix(1).uppercased() + part.title.dropFirst()
      let block: String = ([title, "", origin] + tables).joined(separator: "\n")
      if let index = blocks.firstIndex(where: { $0.hasPrefix(title + "\n") }) {
        blocks[index] = block
      } else {
        blocks.append(block)
      }
    }
    return blocks.joined(separator: "\n\n### ").components(separatedBy: "\n")
  }
}

extension BenchReport.Section {
  /// The section's tables, each after a blank line. A row's name doesn't repeat its table's title.
  fileprivate var tables: [String] {
    var seen: Set<String> = []
    return figures.compactMap(\.table).filter { seen.insert($0).inserted }.flatMap { title in
      let metrics: [Metric] = figures.filter { $0.table == title }
      // Sorting puts the ratios last, because their titles start with "×".
      let columns: [String] = Set(metrics.flatMap(\.values).map(\.column)).sorted()
      let rows: [[String]] = metrics.map { metric in
        let repeatsTitle: Bool = metric.name.lowercased().hasPrefix(title.lowercased())
        let name = metric.name.dropFirst(repeatsTitle ? title.count : 0).drop(while: ":, ".contains)
        return [String(name)]
          + columns.map { column in metric.values.first { $0.column == column }?.figure ?? "" }
      }
      return [""] + RecordedTable.table([title] + columns, rows)
    }
  }
}
