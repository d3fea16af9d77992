internal import Grading
internal import SwiftSource

/// An error of the compiler's, with what is needed to explain it.
///
/// An explanation says what the compiler means and what to write, where its own words do not. Where
/// these are good, there is none. A wrong explanation is worse than none.
struct DiagnosticExplainer {
  let message: String
  /// The compiler's notes to it.
  let notes: [Diagnostic]
  /// What else the compiler says of the same line.
  let otherMessages: [String]
  /// The line that it is about, and its number, counted from 1.
  let line: String
  let lineNumber: Int
  /// The tokens of the file, and the first of them that does not begin before the place.
  let tokens: [Token]
  let index: Int
  /// The chapter's number.
  let chapter: Int
  private let context: CommandContext

  /// Nil where the line that it is about cannot be read.
  init?(_ error: Diagnostic, among all: [Diagnostic], chapter: Int, _ surroundings: CommandContext)
  {
    guard let file = try? SourceFile(surroundings.read(error.file)),
      file.lines.indices.contains(error.line - 1)
    else { return nil }
    message = error.message
    notes = error.notes
    otherMessages = all.filter { $0 != error && $0.position == error.position }.map(\.message)
    line = file.lines[error.line - 1]
    lineNumber = error.line
    tokens = file.tokens
    let column = SourceExcerpt.characterCount(before: error.column, in: line)
    index = tokens.firstIndex { ($0.line, $0.column) >= (error.line, column) } ?? tokens.endIndex
    self.chapter = chapter
    self.context = surroundings
  }

  var explanation: String? {
    let all: [String?] = [
      keywordAdvice, syntaxAdvice, throwingAdvice, awaitAdvice, isolationAdvice, optionalAdvice,
      numericAdvice, conversionAdvice, mutationAdvice, memberAdvice, omissionAdvice,
      declarationAdvice,
    ]
    return all.compactMap(\.self).first
  }

  /// Whether all of these stand in the message.
  func mentions(_ parts: String...) -> Bool { parts.allSatisfy(message.contains) }

  /// What stands between quotation marks in the message: types and names.
  var quoted: [String] {
    message.replacing("n't", with: "nt").matches(of: /'([^']*)'/).map { String($0.1) }
  }

  /// Whether one of these words stands in the line.
  func lineContains(_ words: String...) -> Bool { !lineWords.isDisjoint(with: words) }

  var lineWords: Set<String> {
    Set(line.split { !$0.isLetter && !$0.isNumber && $0 != "_" }.map(String.init))
  }

  /// The words beside the place: the one before it, and the one at it or after it.
  var adjacentTokens: [String] {
    [index - 1, index].filter(tokens.indices.contains).map { tokens[$0].text }
  }

  /// The word at the place or after it.
  var nextToken: String { tokens.indices.contains(index) ? tokens[index].text : "" }

  /// Whether the function around the place declares a name above it, with this word before it.
  func isDeclared(_ name: String, with word: String) -> Bool {
    let start = tokens[..<index].lastIndex { ["func", "init"].contains($0.text) } ?? 0
    return zip(tokens[start..<index], tokens[start..<index].dropFirst())
      .contains { $0.text == word && $1.text == name }
  }

  /// The words of the line before the place.
  var precedingTokens: [String] {
    tokens[..<index].reversed().prefix { $0.line == lineNumber }.map(\.text).reversed()
  }

  /// What stands before the `{` of each closure around the place, the innermost first: the words of
  /// that line.
  var enclosingClosures: [[String]] {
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
        !words.contains { Self.blockKeywords.contains($0) } && words.first != ")" && !words.isEmpty
      }
  }

  private static let blockKeywords: Set = [
    "if", "else", "for", "while", "guard", "switch", "do", "catch", "defer", "repeat", "func",
    "init", "actor", "struct", "extension", "class", "enum", "didSet", "willSet", "get", "set",
  ]

  /// Where a type is declared that the workbook gives to learners, as the compiler names it:
  /// `any Account`, `KeyValue.Answer?`.
  func declaration(of type: String) -> SourcePosition? {
    let name = type.replacing("any ", with: "").prefix { $0.isLetter || $0 == "." }
    guard name.first?.isUppercase == true else { return nil }
    for path in ["Sources/Contracts", "Sources/Raft"].flatMap(context.swiftFiles) {
      guard let text = try? context.read(path) else { continue }
      let tokens = SourceFile(text).tokens
      var last = -1
      let isThere = name.split(separator: ".").allSatisfy { part in
        let next = tokens.indices.dropFirst(last + 1).dropFirst().first {
          tokens[$0].text == part && Self.typeKeywords.contains(tokens[$0 - 1].text)
        }
        last = next ?? last
        return next != nil
      }
      if isThere { return SourcePosition(file: path, line: tokens[last].line) }
    }
    return nil
  }

  private static let typeKeywords: Set = ["struct", "enum", "protocol", "actor", "class"]
}
