internal import Platform
internal import Raft

extension SequenceDiagram {
  /// Renders the diagram as text: a header, then one line per row.
  ///
  /// Lanes use the symbols in `legend`. A server that's down has a blank lane. In a long diagram,
  /// each repetitive stretch takes a single line.
  public func lines(width: Int) -> [String] {
    guard let last = rows.last else { return [] }
    let layout = TextLayout(
      width: width, servers: last.lanes.count, showsMessageNumbers: showsMessageNumbers)
    let omitted = total - rows.count
    let note = omitted > 0 ? ["… \(omitted) earlier \(omitted == 1 ? "row" : "rows")"] : []
    return note + [layout.header] + collapsedRows.map(layout.line)
  }

  /// The key to the symbols, printed below a complete diagram.
  public static let legend = "│ follower   ┊ candidate   ║ leader   · paused   ✗ lost"
}

private struct TextLayout {
  private let width: Int
  private let laneColumns: [Int]
  /// Where message numbers start, to the right of the last lane, or nil if they aren't shown.
  private let numberColumn: Int?
  /// The width of the time column, which holds text such as "  1.204 s  ".
  private static let margin = 11

  init(width: Int, servers: Int, showsMessageNumbers: Bool) {
    self.width = max(width, 40)
    let spacing = max(4, min(26, (self.width - Self.margin - 1) / max(servers, 1)))
    laneColumns = (0..<servers).map { Self.margin + 1 + $0 * spacing }
    numberColumn = showsMessageNumbers ? laneColumns.last.map { $0 + 4 } : nil
  }

  var header: String {
    var line = [Character](repeating: " ", count: width)
    line.overwrite("time", at: 4)
    for (index, lane) in laneColumns.enumerated() { line.overwrite("S\(index + 1)", at: lane) }
    if let numberColumn { line.overwriteIfItFits("message", at: numberColumn) }
    return line.trimmedString
  }

  func line(_ row: SequenceDiagram.Row) -> String {
    var line = [Character](repeating: " ", count: width)
    for (lane, column) in zip(row.lanes, laneColumns) {
      line.overwrite(Self.symbol(for: lane), at: column)
    }
    if let summary = Self.summary(of: row.content) {
      line.overwrite("⋮", at: 6)
      line.overwrite(" \(summary.count) ", at: laneColumns[0] + 2)
      line.overwriteIfItFits(" \(summary.count)\(summary.detail) ", at: laneColumns[0] + 2)
      return line.trimmedString
    }
    if let numberColumn, let number = row.number {
      line.overwriteIfItFits("#\(number)", at: numberColumn)
    }
    let time = Trace.formatTime(row.time)
    line.overwrite(time, at: 9 - time.count)
    switch row.content {
    case .message(let from, let to, let labels, let isLost):
      drawArrow(&line, laneColumns[from.number - 1], laneColumns[to.number - 1], labels, isLost)
    case .event(let id, let text): drawLabel(&line, "●", text, at: laneColumns[id.number - 1])
    case .violation(let id, let text): drawLabel(&line, "✗", text, at: laneColumns[id.number - 1])
    case .network(let text): line.overwrite("~ \(text) ", at: laneColumns[0] + 2)
    case .omitted, .repeated: break
    }
    return line.trimmedString
  }

  /// Describes a row that stands for several others, with a detail to add if there's room.
  private static func summary(
    of content: SequenceDiagram.Content
  ) -> (count: String, detail: String)? {
    switch content {
    case .omitted(let count): ("\(count) heartbeats and replies", "")
    case .repeated(let count, let messages):
      ("\(count) similar rows", messages.map { " (#\($0.lowerBound) to #\($0.upperBound))" } ?? "")
    default: nil
    }
  }

  private static func symbol(for lane: SequenceDiagram.LaneState) -> String {
    switch lane {
    case .follower: "│"
    case .candidate: "┊"
    case .leader: "║"
    case .paused: "·"
    case .down: " "
    }
  }

  /// Draws an arrow between two lanes, with the longest label that fits.
  private func drawArrow(
    _ line: inout [Character], _ from: Int, _ to: Int, _ labels: [String], _ isLost: Bool
  ) {
    let (left, right) = (min(from, to), max(from, to))
    guard left < right else { return line.overwrite("↺", at: from) }
    for column in (left + 1)..<right { line.overwrite("─", at: column) }
    line.overwrite(from < to ? "├" : "┤", at: from)
    let head = to > from ? to - 1 : to + 1
    line.overwrite(isLost ? "✗" : (to > from ? "▶" : "◀"), at: head)
    let maxLength = right - left - 4
    guard let label = labels.first(where: { $0.count <= maxLength }) ?? labels.last,
      label.count <= maxLength + 1
    else { return }
    // Put the label next to the sender, since the arrowhead already marks the receiver.
    line.overwrite(label, at: from < to ? left + 2 : right - 1 - label.count)
  }

  /// Draws a label to the right of its lane, or to the left if it fits only there.
  private func drawLabel(_ line: inout [Character], _ mark: String, _ text: String, at lane: Int) {
    line.overwrite(mark, at: lane)
    let maxLength = width - lane - 2
    if text.count <= maxLength {
      line.overwrite(" \(text) ", at: lane + 1)
    } else if lane - Self.margin < text.count + 2 {
      line.overwrite(" \(text.prefix(max(0, maxLength - 1)))… ", at: lane + 1)
    } else {
      line.overwrite(" \(text) ", at: lane - text.count - 2)
    }
  }
}

extension Trace {
  /// Formats nanoseconds as seconds with three decimals, such as "1.204 s".
  package static func formatTime(_ time: Int64) -> String {
    let milliseconds = time / 1_000_000
    return "\(milliseconds / 1_000).\("00\(milliseconds % 1_000)".suffix(3)) s"
  }
}

extension [Character] {
  fileprivate mutating func overwrite(_ text: String, at start: Int) {
    for (column, character) in zip(start..., text) where indices.contains(column) {
      self[column] = character
    }
  }

  /// Writes all of the text or none of it, because part of a number would be a different number.
  fileprivate mutating func overwriteIfItFits(_ text: String, at start: Int) {
    if start + text.count <= count { overwrite(text, at: start) }
  }

  fileprivate var trimmedString: String { String(self).trimmingTrailingWhitespace }
}
