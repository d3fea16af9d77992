internal import Lab

/// A place in a learner's file, with what stands around it.
struct SourcePoint {
  /// The line itself, and the place in it.
  let pointed: PointedLine
  /// The tokens of the file, and the first of them that does not begin before the place.
  let tokens: [Token]
  let index: Int
  let line: String
  /// Counted from 1.
  let lineNumber: Int

  /// - Parameter column: as the compiler counts it, in bytes and from 1.
  init?(lines: [String], tokens: [Token], line: Int, column: Int) {
    guard lines.indices.contains(line - 1) else { return nil }
    self.line = lines[line - 1]
    lineNumber = line
    self.tokens = tokens
    pointed = PointedLine(self.line, column: column)
    let character = PointedLine.characters(before: column, in: self.line)
    index =
      tokens.firstIndex { ($0.line, $0.column) >= (line, character) } ?? tokens.endIndex
  }

  /// The words beside the place: the one before it, and the one at it or after it.
  var neighbours: [String] {
    [index - 1, index].filter(tokens.indices.contains).map { tokens[$0].text }
  }

  /// The word at the place or after it.
  var next: String { tokens.indices.contains(index) ? tokens[index].text : "" }

  /// Whether the function around the place declares a name above it, with this word before it.
  func isDeclared(_ name: String, with word: String) -> Bool {
    let start = tokens[..<index].lastIndex { ["func", "init"].contains($0.text) } ?? 0
    return zip(tokens[start..<index], tokens[start..<index].dropFirst())
      .contains { $0.text == word && $1.text == name }
  }

  /// The words of the line before the place.
  var before: [String] {
    tokens[..<index].reversed().prefix { $0.line == lineNumber }.map(\.text).reversed()
  }

  /// What stands before the `{` of each closure around the place, the innermost first: the words of
  /// that line.
  var closures: [[String]] {
    var open: [Int] = []
    for token in tokens.indices.prefix(index) {
      if tokens[token].text == "{" { open.append(token) }
      if tokens[token].text == "}" { _ = open.popLast() }
    }
    return open.reversed()
      .map { brace in
        tokens[..<brace].reversed().prefix { $0.line == tokens[brace].line }.map(\.text).reversed()
      }
      .filter { words in
        // A closure follows a call or a sign. All else begins with a word of the language, or is
        // the end of a function's head.
        !words.contains { Self.blocks.contains($0) } && words.first != ")" && !words.isEmpty
      }
  }

  private static let blocks: Set = [
    "if", "else", "for", "while", "guard", "switch", "do", "catch", "defer", "repeat", "func",
    "init", "actor", "struct", "extension", "class", "enum", "didSet", "willSet", "get", "set",
  ]
}
