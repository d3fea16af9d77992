internal import SwiftSource

/// The location of a missing or extra brace.
///
/// The compiler reports this error far below its cause, or blames the code that follows. We can do
/// better because we know which functions a chapter declares: the mismatch must be just above the
/// first function that's nested at the wrong depth.
struct BraceMismatch {
  /// The line where the mismatch becomes apparent.
  let line: Int
  /// The first line of the last function that starts above the mismatch.
  let functionLine: Int
  /// Whether the mismatch is in that function, and not in whatever follows it.
  let isInFunction: Bool
  let message: String

  /// Returns nil if the braces are balanced.
  ///
  /// - Parameter reference: The solution, which declares the same functions.
  init?(source text: String, reference: String) {
    let tokens = SourceFile(text).tokens
    let headers = DeclarationHeader.all(in: tokens)
    let expectedDepths = Dictionary(
      DeclarationHeader.all(in: SourceFile(reference).tokens).map { ($0.words, $0.depth) },
      uniquingKeysWith: { first, _ in first })
    // A nested declaration can reuse a name, so ignore names that also appear at the right depth.
    let correctlyNested = Set(headers.filter { expectedDepths[$0.words] == $0.depth }.map(\.words))
    let misplaced = headers.first { declaration in
      guard let depth = expectedDepths[declaration.words] else { return false }
      return declaration.depth != depth && !correctlyNested.contains(declaration.words)
    }
    let end = misplaced?.start ?? tokens.count
    let finalDepth = tokens.braceDepths[tokens.count]
    let depth = misplaced.map { $0.depth - (expectedDepths[$0.words] ?? 0) } ?? finalDepth
    guard depth != 0, let last = tokens.last else { return nil }
    let precedingFunction = headers.last { $0.start < end && $0.isFunction && $0.depth == 1 }
    let type = headers.last { $0.start < precedingFunction?.start ?? 0 && $0.depth == 0 }
    functionLine = precedingFunction?.line ?? misplaced?.line ?? last.line
    let later: Token? = precedingFunction.flatMap {
      Self.unclosedBrace(after: $0, of: type, before: end, in: tokens)
    }
    isInFunction = precedingFunction != nil && later == nil
    if depth > 0, let later {
      line = misplaced?.line ?? last.line
      message = "The `{` on line \(later.line) is never closed."
    } else if depth > 0 {
      line = misplaced?.line ?? last.line
      message = Self.describeMissing(
        depth, function: precedingFunction, type: type, tokens: tokens, end: end)
    } else {
      (line, message) = Self.describeExtra(
        -depth, function: precedingFunction, type: type?.name ?? "State", tokens: tokens, end: end)
    }
  }

  /// Returns the first unclosed brace, if the function has already ended by then.
  private static func unclosedBrace(
    after function: DeclarationHeader, of type: DeclarationHeader?, before end: Int,
    in tokens: [Token]
  ) -> Token? {
    guard let outer = tokens[(type?.start ?? 0)...].first(where: { $0.text == "{" }),
      let open = tokens[function.start...].firstIndex(where: { $0.text == "{" }),
      let close = SourceFile.closingBracket(for: open, in: tokens)
    else { return nil }
    let first: Token? = unclosedBraces(inside: outer, from: function.start, to: end, in: tokens)
      .filter { $0 != outer }.min { $0.bytes.lowerBound < $1.bytes.lowerBound }
    guard let first, first.bytes.lowerBound > tokens[close].bytes.lowerBound else { return nil }
    return first
  }

  private static func describeMissing(
    _ count: Int, function: DeclarationHeader?, type: DeclarationHeader?, tokens: [Token], end: Int
  ) -> String {
    guard let function, let type, let outer = tokens[type.start...].first(where: { $0.text == "{" })
    else { return "A `}` is missing above this line." }
    guard count == 1 else {
      return "\(count) closing braces are missing above this line, starting in `\(function.name)`."
    }
    // If more members follow, the type's own brace should still be open.
    let isInsideType = end < tokens.count && ["func", "init"].contains(tokens[end].text)
    let open = unclosedBraces(inside: outer, from: function.start, to: end, in: tokens)
      .filter { !isInsideType || $0 != outer }
    guard open.count == 1, let brace = open.first else {
      return "A `}` is missing above this line, in `\(function.name)`."
    }
    if brace == outer { return "The `}` that ends `\(type.name)` is missing above this line." }
    return brace == tokens[function.start...].first { $0.text == "{" }
      ? "The `}` that ends `\(function.name)` is missing above this line."
      : "A `}` is missing above this line, in `\(function.name)`. The `{` on line \(brace.line) is "
        + "never closed."
  }

  /// Returns the opening braces that are never closed, judging by indentation.
  private static func unclosedBraces(
    inside outer: Token, from start: Int, to end: Int, in tokens: [Token]
  ) -> [Token] {
    var indents: [Int: Int] = [:]
    for token in tokens where indents[token.line] == nil { indents[token.line] = token.column }
    func indent(_ token: Token) -> Int { indents[token.line] ?? 0 }
    var open = [outer]
    var unclosed: [Token] = []
    for token in tokens[start..<end] {
      // A block's contents are indented, and its `}` lines up with the line that opens it.
      if token.text == "{" {
        while open.count > 1, let inner = open.last, inner.line != token.line,
          indent(inner) >= indent(token)
        {
          unclosed.append(open.removeLast())
        }
        open.append(token)
      }
      guard token.text == "}" else { continue }
      if indent(token) == token.column {
        while let inner = open.last, indent(inner) > token.column,
          open.contains(where: { indent($0) == token.column })
        {
          unclosed.append(open.removeLast())
        }
      }
      _ = open.popLast()
    }
    return unclosed + open
  }

  private static func describeExtra(
    _ count: Int, function: DeclarationHeader?, type: String, tokens: [Token], end: Int
  ) -> (line: Int, message: String) {
    let problem = count == 1 ? "There's an extra `}`" : "There are \(count) extra closing braces"
    let depths: [Int] = tokens.braceDepths
    let closing: [Int] = ((function?.start ?? 0)..<end).filter { tokens[$0].text == "}" }
    guard let function, let functionEnd: Int = closing.first(where: { depths[$0] == 2 }),
      let typeEnd: Int = closing.first(where: { $0 > functionEnd && depths[$0] == 1 })
    else {
      return (tokens[end - 1].line, "\(problem) above this line.")
    }
    // With conventional formatting, a function's body is indented further than its signature.
    let indent = tokens.first { $0.line == function.line }?.column ?? 0
    let next = tokens[functionEnd + 1]
    guard next.text != "}", next.column > indent else {
      let line = tokens[typeEnd].line
      let location = tokens[functionEnd].column > indent ? " in `\(function.name)`" : ""
      return (line, "\(problem)\(location). The `}` on line \(line) ends `\(type)`.")
    }
    let line: Int = tokens[functionEnd].line
    return (
      next.line, "\(problem) in `\(function.name)`. The `}` on line \(line) ends the function."
    )
  }
}

/// A function or type declaration, from its keyword up to its opening brace.
private struct DeclarationHeader {
  let words: [String]
  let line: Int
  /// The index of the keyword in the file's tokens.
  let start: Int
  /// The number of enclosing braces.
  let depth: Int

  var isFunction: Bool { ["func", "init"].contains(words[0]) }
  var name: String { words[0] == "init" ? "init" : words[1] }

  private static let keywords: Set = ["func", "init", "actor", "struct", "extension"]

  static func all(in tokens: [Token]) -> [DeclarationHeader] {
    let depths: [Int] = tokens.braceDepths
    var found: [DeclarationHeader] = []
    for (index, token) in tokens.enumerated() {
      guard keywords.contains(token.text), index == 0 || tokens[index - 1].text != "." else {
        continue
      }
      let words = tokens[index...].prefix { $0.text != "{" && $0.text != "}" }.map(\.text)
      guard words.count > 1 else { continue }
      found.append(
        DeclarationHeader(words: words, line: token.line, start: index, depth: depths[index]))
    }
    return found
  }
}

extension [Token] {
  /// Only braces count, because the other brackets may be unbalanced too.
  fileprivate var braceDepths: [Int] {
    bracketDepths(ignoring: ["(", ")", "[", "]"], text: \.text)
  }
}
