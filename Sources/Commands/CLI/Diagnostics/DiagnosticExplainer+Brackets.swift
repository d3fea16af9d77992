internal import SwiftSource

/// Finds the brackets around an error.
extension DiagnosticExplainer {
  /// The positions of the `[` and `]` that the error is on or directly inside, on its own line.
  var enclosingSubscript: ClosedRange<Int>? {
    let openings: [Int] = tokens.indices.prefix(index + 1).filter {
      tokens[$0].line == lineNumber && Bracket(tokens[$0].text) == .opening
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
    let closing: Int? = tokens.closingBracket(for: opening, text: \.text)
    return closing.flatMap { tokens[$0].line == lineNumber ? $0 : nil }
  }

  /// Returns the tokens in a range, without any brackets or what's inside them.
  func outermostTokens(in range: Range<Int>) -> [String] {
    tokens[range].indices(outsideBrackets: \.text).map { tokens[$0].text }
  }
}
