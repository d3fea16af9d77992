internal import SwiftSource

/// A word, a literal or a complete operator, which may span several tokens.
struct Lexeme: Hashable, Sendable {
  let text: String
  /// The zero-based line number.
  let line: Int
  let columns: Range<Int>

  var isWord: Bool { text.first.map { $0.isLetter || $0 == "_" || $0 == "$" } ?? false }
  var isNumber: Bool { text.allSatisfy(\.isNumber) }
}

/// A marked function body, parsed just enough to mutate it.
///
/// The parser works on tokens, so it never changes comments or strings. It knows only brackets,
/// statements and conditions. A misparse is harmless: a mutant that doesn't compile is ignored.
struct FunctionBody: Sendable {
  /// A zero-based position between two characters.
  struct Position: Hashable, Comparable, Sendable {
    let line, column: Int

    static func < (lhs: Position, rhs: Position) -> Bool {
      (lhs.line, lhs.column) < (rhs.line, rhs.column)
    }
  }

  /// The replacement of the text between two positions.
  struct Change: Hashable, Sendable {
    let start, end: Position
    let replacement: String
    /// A more specific name for the bug, if the operator produces several kinds of bugs.
    var kind: String?
  }

  /// All lines of the solution.
  let lines: [String]
  let lexemes: [Lexeme]

  init(_ tokens: some Sequence<Token>, lines: [String]) {
    self.lines = lines
    var lexemes: [Lexeme] = []
    for token in tokens {
      let (line, end) = (token.line - 1, token.column + token.text.count)
      // Join adjacent tokens that form one lexeme, as in `<=` or `$0`.
      if let last = lexemes.last, last.line == line, last.columns.upperBound == token.column,
        last.text == "$" || Self.isOperator(last.text + token.text)
      {
        lexemes[lexemes.count - 1] = Lexeme(
          text: last.text + token.text, line: line, columns: last.columns.lowerBound..<end)
      } else {
        lexemes.append(Lexeme(text: token.text, line: line, columns: token.column..<end))
      }
    }
    self.lexemes = lexemes
  }

  private static func isOperator(_ text: String) -> Bool {
    text.allSatisfy { "=<>!&|+-*/%?".contains($0) }
  }

  func text(at index: Int) -> String { lexemes.indices.contains(index) ? lexemes[index].text : "" }

  func start(of index: Int) -> Position {
    Position(line: lexemes[index].line, column: lexemes[index].columns.lowerBound)
  }

  func end(of index: Int) -> Position {
    let lexeme = lexemes[index]
    guard text(at: index).hasPrefix("\"") else {
      return Position(line: lexeme.line, column: lexeme.columns.upperBound)
    }
    // A string token doesn't record its length, so measure up to the next lexeme.
    let line = lines[lexeme.line]
    let nextColumn =
      index + 1 < lexemes.count && lexemes[index + 1].line == lexeme.line
      ? lexemes[index + 1].columns.lowerBound : line.count
    let spaces = line.prefix(nextColumn).reversed().prefix { $0 == " " }.count
    return Position(line: lexeme.line, column: nextColumn - spaces)
  }

  /// Returns the source text of a range of lexemes, with line breaks replaced by spaces.
  func source(_ range: Range<Int>) -> String {
    source(from: start(of: range.lowerBound), to: end(of: range.upperBound - 1))
  }

  func source(from start: Position, to end: Position) -> String {
    guard start.line != end.line else {
      return String(lines[start.line].prefix(end.column).dropFirst(start.column))
    }
    let first = lines[start.line].dropFirst(start.column)
    let others =
      lines[start.line + 1..<end.line].map { $0[...] } + [lines[end.line].prefix(end.column)]
    return ([first] + others.map { $0.drop { $0 == " " } }).joined(separator: " ")
  }

  func change(_ range: Range<Int>, to replacement: String, kind: String? = nil) -> Change {
    Change(
      start: start(of: range.lowerBound), end: end(of: range.upperBound - 1),
      replacement: replacement, kind: kind)
  }

  func change(_ index: Int, to replacement: String) -> Change {
    change(index..<index + 1, to: replacement)
  }

  /// Returns the affected lines before and after the change.
  func lines(affectedBy change: Change) -> (old: [String], new: [String]) {
    let (start, end) = (change.start, change.end)
    let head = lines[start.line].prefix(start.column)
    let line = String(head + change.replacement + lines[end.line].dropFirst(end.column))
    return (Array(lines[start.line...end.line]), line.allSatisfy(\.isWhitespace) ? [] : [line])
  }

  /// Returns whether the lexeme has a space on both sides, like a binary operator.
  func isBinary(_ index: Int) -> Bool {
    let (lexeme, line) = (lexemes[index], Array(lines[lexemes[index].line]))
    let (before, after) = (lexeme.columns.lowerBound - 1, lexeme.columns.upperBound)
    return before >= 0 && after < line.count && line[before] == " " && line[after] == " "
  }
}

extension FunctionBody {
  /// Returns the first matching index at the same nesting depth, or nil if the enclosing bracket
  /// closes first.
  func nextIndex(from index: Int, where predicate: (Int) -> Bool) -> Int? {
    lexemes.dropFirst(index).firstIndex(outsideBrackets: \.text, where: predicate)
  }

  func closingBracket(of open: Int) -> Int? {
    lexemes.indices.contains(open) ? lexemes.closingBracket(for: open, text: \.text) : nil
  }

  /// Splits a list at its top-level commas.
  func elements(of range: Range<Int>) -> [Range<Int>] {
    var elements: [Range<Int>] = []
    var start = range.lowerBound
    while start < range.upperBound {
      let comma = nextIndex(from: start) { lexemes[$0].text == "," || $0 == range.upperBound }
      let end = min(comma ?? range.upperBound, range.upperBound)
      if start < end { elements.append(start..<end) }
      start = end + 1
    }
    return elements
  }

  /// Returns the range of an operator's left operand, which extends back to a lexeme in `stops`.
  func operand(before index: Int, stops: Set<String>) -> Range<Int>? {
    let depths: [Int] = lexemes.bracketDepths(text: \.text)
    let boundary: Int? = (0..<index).last { earlier in
      depths[earlier] < depths[index]
        || (depths[earlier] == depths[index] && stops.contains(lexemes[earlier].text))
    }
    let start: Int = boundary.map { $0 + 1 } ?? 0
    return start < index ? start..<index : nil
  }

  func operand(after index: Int, stops: Set<String>) -> Range<Int>? {
    let boundary = nextIndex(from: index + 1) {
      stops.contains(lexemes[$0].text) || Bracket(lexemes[$0].text) == .closing
        || (beginsStatement($0) && $0 > index + 1)
    }
    let end = boundary ?? lexemes.count
    return index + 1 < end ? index + 1..<end : nil
  }

  func beginsStatement(_ index: Int) -> Bool {
    guard index > 0 else { return true }
    let (before, lexeme) = (lexemes[index - 1], lexemes[index])
    if ["{", ";"].contains(before.text) { return lexeme.text != "}" }
    guard before.line < lexeme.line else { return false }
    let isContinuation = ["(", "[", ",", "return", "else"].contains(before.text)
    return !isContinuation && !Self.isOperator(before.text)
      && (lexeme.isWord || lexeme.text == "(") && lexeme.text != "else"
  }

  /// All statements, including those nested in blocks and closures.
  var statements: [Range<Int>] {
    lexemes.indices.filter(beginsStatement).map { start in
      let end = nextIndex(from: start) {
        $0 > start && (beginsStatement($0) || [")", "]", "}", ";"].contains(text(at: $0)))
      }
      return start..<(end ?? lexemes.count)
    }
  }

  /// The conditions of an `if`, a `guard` or a `while`.
  struct ConditionList: Sendable {
    let keyword: String
    /// The range from the keyword to the end of its block (for a guard, the `else` block).
    let statement: Range<Int>
    let conditions: [Range<Int>]
  }

  var conditionLists: [ConditionList] {
    lexemes.indices.compactMap { index in
      let keyword = lexemes[index].text
      let terminator = keyword == "guard" ? "else" : "{"
      guard ["if", "guard", "while"].contains(keyword), index + 1 < lexemes.count,
        let end = nextIndex(from: index + 1, where: { lexemes[$0].text == terminator }),
        let open = nextIndex(from: end, where: { lexemes[$0].text == "{" }),
        let close = closingBracket(of: open)
      else { return nil }
      return ConditionList(
        keyword: keyword, statement: index..<close + 1, conditions: elements(of: index + 1..<end))
    }
  }

  /// Returns whether a condition is a Boolean expression rather than a binding.
  func isExpression(_ condition: Range<Int>) -> Bool {
    !["let", "var", "case"].contains(lexemes[condition.lowerBound].text)
  }

  func contains(_ word: String, in range: Range<Int>) -> Bool {
    lexemes[range].contains { $0.text == word }
  }

  /// Returns whether the condition is a single `==` or `!=` comparison.
  func isEqualityTest(_ condition: Range<Int>) -> Bool {
    ["==", "!="].contains { contains($0, in: condition) } && !isCompound(condition)
  }

  func isCompound(_ condition: Range<Int>) -> Bool {
    ["&&", "||"].contains { contains($0, in: condition) }
  }
}
