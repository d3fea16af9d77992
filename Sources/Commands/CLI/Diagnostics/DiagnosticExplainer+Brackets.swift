internal import SwiftSource

/// Finds the brackets around an error.
extension DiagnosticExplainer {
  private static let openers: Set<String> = ["(", "[", "{"]
  private static let closers: Set<String> = [")", "]", "}"]

  /// The positions of the `[` and `]` that the error is on or directly inside, on its own line.
  var enclosingSubscript: ClosedRange<Int>? {
    let openings: [Int] = tokens.indices.prefix(index + 1).filter {
      tokens[$0].line == lineNumber && Self.openers.contains(tokens[$0].text)
    }
    for opening in openings.reversed() {
      guard let closing = closingBracket(for: opening) else { return nil }
      if closing < index { continue }
      return text(at: opening) == "[" && text(at: closing) == "]" ? opening...closing : nil
    }
    return nil
  }

  /// Returns the position of the bracket that closes another, if it's on the error's line.
  func closingBracket(for opening: Int) -> Int? {
    var depth: Int = 0
    for position in tokens.indices.dropFirst(opening) where tokens[position].line == lineNumber {
      if Self.openers.contains(tokens[position].text) { depth += 1 }
      if Self.closers.contains(tokens[position].text) { depth -= 1 }
      if depth == 0 { return position }
    }
    return nil
  }

  /// Returns the tokens in a range, without any brackets or what's inside them.
  func outermostTokens(in range: Range<Int>) -> [String] {
    var depth: Int = 0
    var outermost: [String] = []
    for token in tokens[range] {
      if Self.openers.contains(token.text) { depth += 1 }
      if depth == 0 { outermost.append(token.text) }
      if Self.closers.contains(token.text) { depth -= 1 }
    }
    return outermost
  }
}
