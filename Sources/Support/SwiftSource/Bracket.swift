/// One side of a pair of parentheses, square brackets or braces.
package enum Bracket: Sendable {
  case opening, closing

  /// Returns nil for any other token's text.
  package init?(_ text: String) {
    switch text {
    case "(", "[", "{": self = .opening
    case ")", "]", "}": self = .closing
    default: return nil
    }
  }
}

extension Collection {
  /// Returns the first matching index that's outside any brackets opened since `startIndex`, or nil
  /// if an enclosing bracket closes first.
  ///
  /// An opening bracket counts as outside, and so does the one that closes the enclosing pair.
  package func firstIndex(
    outsideBrackets text: (Element) -> String, where predicate: (Index) -> Bool
  ) -> Index? {
    var depth: Int = 0
    for index in indices {
      if depth == 0, predicate(index) { return index }
      depth += Self.depthChange(at: text(self[index]))
      if depth < 0 { return nil }
    }
    return nil
  }

  /// Returns the index of the bracket that closes the one at `opening`, whatever its kind.
  package func closingBracket(for opening: Index, text: (Element) -> String) -> Index? {
    self[index(after: opening)...].firstIndex(outsideBrackets: text) {
      Bracket(text(self[$0])) == .closing
    }
  }

  /// Returns the indices of the elements that are neither brackets nor between any.
  package func indices(outsideBrackets text: (Element) -> String) -> [Index] {
    var depth: Int = 0
    return indices.filter { index in
      let change: Int = Self.depthChange(at: text(self[index]))
      depth += change
      return depth == 0 && change == 0
    }
  }

  /// Returns how many brackets are open before each element, and then after the last one.
  ///
  /// The depth is negative after a bracket that closes nothing.
  package func bracketDepths(ignoring ignored: Set<String> = [], text: (Element) -> String) -> [Int]
  {
    var depth: Int = 0
    var depths: [Int] = [depth]
    for word in map(text) {
      if !ignored.contains(word) { depth += Self.depthChange(at: word) }
      depths.append(depth)
    }
    return depths
  }

  private static func depthChange(at text: String) -> Int {
    switch Bracket(text) {
    case .opening: 1
    case .closing: -1
    case nil: 0
    }
  }
}
