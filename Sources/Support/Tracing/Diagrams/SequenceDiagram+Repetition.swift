internal import Raft

extension SequenceDiagram {
  /// A diagram with at most this many rows is shown in full.
  private static let maxUncollapsedRows: Int = 150
  /// A shorter stretch of repetition is easier to read than a gap.
  private static let minCollapsedRows: Int = 4
  /// The number of rows that are kept before a violation, since they probably explain it.
  private static let rowsBeforeViolation: Int = 12

  /// The rows, with each repetitive stretch of a long diagram replaced by a count.
  var collapsedRows: [Row] {
    guard rows.count > Self.maxUncollapsedRows else { return rows }
    var result: [Row] = []
    var stretch: [Row] = []
    for (row, isRepeat) in zip(rows, repeats) {
      if isRepeat {
        stretch.append(row)
      } else {
        result += Self.collapse(stretch) + [row]
        stretch = []
      }
    }
    return result + Self.collapse(stretch)
  }

  /// Whether each row has the same pattern as an earlier one since the last turning point.
  private var repeats: [Bool] {
    var patterns: Set<Content> = []
    var repeats: [Bool] = []
    for row in rows {
      if row.isTurningPoint { patterns = [] }
      if case .violation = row.content {
        for index in repeats.indices.suffix(Self.rowsBeforeViolation) { repeats[index] = false }
      }
      repeats.append(row.content.pattern.map { !patterns.insert($0).inserted } ?? true)
    }
    return repeats
  }

  private static func collapse(_ stretch: [Row]) -> [Row] {
    guard stretch.count >= minCollapsedRows, let last = stretch.last else { return stretch }
    let numbers = stretch.compactMap(\.number).sorted()
    let messages = numbers.first.map { $0...numbers[numbers.count - 1] }
    let content = Content.repeated(count: stretch.count, messages: messages)
    return [Row(time: last.time, lanes: last.lanes, content: content)]
  }
}

extension SequenceDiagram.Content {
  /// The content without its terms, indexes and commands, or nil if it's only a count.
  fileprivate var pattern: Self? {
    switch self {
    case .message(let from, let to, let labels, let isLost):
      .message(from: from, to: to, labels: labels.prefix(1).map(Self.words), isLost: isLost)
    case .event(let id, let text): .event(id, Self.words(in: text))
    case .violation, .network: self
    case .omitted, .repeated: nil
    }
  }

  /// Returns the words that come before any quoted command, except for numbers and ranges.
  private static func words(in label: String) -> String {
    label.prefix { $0 != "“" }.split(separator: " ").filter { $0.first?.isNumber == false }
      .joined(separator: " ")
  }
}
