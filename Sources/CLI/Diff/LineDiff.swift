internal import Platform

/// Two texts, line beside line: what both have, what only one has.
package struct LineDiff: Hashable {
  private let old: [String]
  private let new: [String]

  /// Indentation and white space at the end do not count, nor do empty lines at both ends.
  package init(from old: [String], to new: [String]) {
    self.old = Self.trimmingBlankLines(old)
    self.new = Self.trimmingBlankLines(new)
  }

  var isEmpty: Bool { old.map(\.trimmed) == new.map(\.trimmed) }

  /// The lines as text, `context` of them around each change; "…" stands for what is left out.
  package func lines(context: Int) -> [(sign: Character, text: String)] {
    var lines: [(sign: Character, text: String)] = new.map { (" ", $0) }
    var removed: Set<Int> = []
    for change in new.map(\.trimmed).difference(from: old.map(\.trimmed)) {
      switch change {
      case .remove(let offset, _, _): removed.insert(offset)
      case .insert(let offset, _, _): lines[offset].sign = "+"
      }
    }
    // A line that only the old text has stands before the new ones at its place.
    var place = 0
    for (offset, line) in old.enumerated() {
      if removed.contains(offset) { lines.insert(("-", line), at: place) }
      while lines[place].sign == "+" { place += 1 }
      place += 1
    }
    let shown = lines.indices.filter { index in
      lines[max(0, index - context)...min(lines.count - 1, index + context)]
        .contains { $0.sign != " " }
    }
    var result: [(Character, String)] = []
    var last = -1
    for index in shown {
      if index > last + 1 { result.append((" ", "…")) }
      last = index
      result.append(lines[index])
    }
    if last < lines.count - 1, last >= 0 { result.append((" ", "…")) }
    return result
  }

  private static func trimmingBlankLines(_ lines: [String]) -> [String] {
    var lines = lines[...]
    while lines.first?.trimmed.isEmpty == true { lines.removeFirst() }
    while lines.last?.trimmed.isEmpty == true { lines.removeLast() }
    return Array(lines)
  }
}
