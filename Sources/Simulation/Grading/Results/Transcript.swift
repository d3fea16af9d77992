internal import Platform
package import Simulator

/// The events of one run and the lines that the code printed in it, in order.
package struct Transcript: Sendable {
  /// How many events to keep at the end of a long run, and before each printed line.
  private static let context: (atEnd: Int, beforeOutput: Int) = (20, 2)
  fileprivate static let maxLineLength: Int = 1_000

  package let lines: [TranscriptLine]

  package init(_ lines: [TranscriptLine]) { self.lines = lines }

  package var hasOutput: Bool { lines.contains(where: \.isOutput) }

  /// Returns a table of at most `limit` lines, and a note in place of each omitted stretch.
  ///
  /// A long run first loses the events that are far from any output, and then its beginning.
  package func formatted(limit: Int, style: TextStyle) -> [String] {
    let shown = indices(limit: limit)
    let timeWidth = shown.last.map { lines[$0].timestamp.count } ?? 0
    let laneWidth = shown.map { lines[$0].lane.count }.max() ?? 0
    var rows: [String] = []
    var next = 0
    for index in shown {
      if index > next { rows.append(style.dim("  … " + describeGap(next..<index))) }
      next = index + 1
      let line = lines[index]
      let label =
        "  \(line.timestamp.rightAligned(to: timeWidth))  \(line.lane.padded(to: laneWidth)) "
        + (line.isOutput ? "▸ " : "  ")
      let text = line.text.printable(maxLength: Self.maxLineLength)
      guard !line.isOutput else {
        // Wrapping would spoil any columns that the learner lined up.
        rows.append(label + text)
        continue
      }
      var wrapped = style.wrapped(text, indent: label.count, hanging: label.count + 2)
      wrapped[0] = label + wrapped[0].dropFirst(label.count)
      rows += wrapped.map(style.dim)
    }
    return rows
  }

  private func indices(limit: Int) -> [Int] {
    guard lines.count > limit else { return Array(lines.indices) }
    var kept: [Int] = []
    var contextLeft = hasOutput ? Self.context.atEnd : limit
    for index in lines.indices.reversed() {
      if lines[index].isOutput { contextLeft = max(contextLeft, Self.context.beforeOutput + 1) }
      guard contextLeft > 0 else { continue }
      contextLeft -= 1
      kept.append(index)
      if kept.count == limit { break }
    }
    return kept.reversed()
  }

  private func describeGap(_ range: Range<Int>) -> String {
    let printed = lines[range].count(where: \.isOutput)
    return [(range.count - printed, "event"), (printed, "printed line")].filter { $0.0 > 0 }
      .map { "\($0) \($1)\($0 == 1 ? "" : "s")" }.joined(separator: " and ")
  }
}

extension TranscriptLine {
  /// A printed line with its mark, in a form that can't affect the terminal.
  package var markedText: String { "▸ " + text.printable(maxLength: Transcript.maxLineLength) }
}

extension String {
  /// Returns a line of the learner's output in a form that can't affect the terminal.
  package func printable(maxLength: Int) -> String {
    let text = utf8.count > maxLength && count > maxLength ? prefix(maxLength) + "…" : self
    if text.utf8.allSatisfy({ $0 >= 0x20 && $0 < 0x7F }) { return text }
    return text.replacing("\t", with: "    ").escapingControlCharacters
  }
}
