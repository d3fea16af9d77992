extension Declaration {
  /// The one-based lines of each `while` loop, `repeat` loop, and `for` loop over an open range.
  package var unboundedLoops: [ClosedRange<Int>] {
    let tokens: [Token] = Array(tokens)
    return tokens.indices.compactMap { start in
      let keyword: String = tokens[start].text
      guard ["while", "repeat", "for"].contains(keyword),
        let open = Self.openingBrace(after: start, in: tokens),
        keyword != "for" || tokens[open - 1].text == ".",
        let close = SourceFile.closingBracket(for: open, in: tokens)
      else { return nil }
      return tokens[start].line...tokens[close].line
    }
  }

  /// Returns the index of the brace that opens a statement's body, skipping any closure arguments.
  private static func openingBrace(after start: Int, in tokens: [Token]) -> Int? {
    // An argument label can be spelled like a keyword, in which case its call ends first.
    tokens[start...].firstIndex(outsideBrackets: \.text) { tokens[$0].text == "{" }
  }
}
