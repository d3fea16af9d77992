internal import Feedback
internal import Grading
internal import SwiftSource

/// Explains what a compiler error means and how to fix it.
///
/// Errors that are already clear get no explanation. Neither do ambiguous errors, since a wrong
/// guess would mislead the learner.
struct DiagnosticExplainer {
  let message: String
  let notes: [Diagnostic]
  /// The other errors on the same line.
  private let otherErrors: [Diagnostic]
  let file: SourceFile
  /// The source line that has the error, and its one-based number.
  let line: String
  let lineNumber: Int
  /// The file's tokens, and the index of the first token at or after the error's position.
  let tokens: [Token]
  let index: Int
  let chapter: Int
  private let context: CommandContext

  /// Returns nil if the error's source line can't be read.
  init?(_ error: Diagnostic, allErrors all: [Diagnostic], chapter: Int, _ context: CommandContext) {
    guard let file = try? SourceFile(context.read(error.file)),
      file.lines.indices.contains(error.line - 1)
    else { return nil }
    let others: [Diagnostic] = all.filter { $0 != error && $0.position == error.position }
    self.init(error, others: others, in: file, chapter: chapter, context)
  }

  private init(
    _ error: Diagnostic, others: [Diagnostic], in file: SourceFile, chapter: Int,
    _ context: CommandContext
  ) {
    message = error.message
    notes = error.notes
    otherErrors = others
    self.file = file
    line = file.lines[error.line - 1]
    lineNumber = error.line
    tokens = file.tokens
    let column = SourceExcerpt.characterCount(before: error.column, in: line)
    index = tokens.firstIndex { ($0.line, $0.column) >= (error.line, column) } ?? tokens.endIndex
    self.chapter = chapter
    self.context = context
  }

  var explanation: String? {
    let causes: [String?] = [
      lookalikeAdvice, floorDivisionAdvice, logAdvice, keywordAdvice, bracketAdvice, syntaxAdvice,
      patternAdvice, collectionSyntaxAdvice, moveAdvice,
    ]
    if let cause = causes.compactMap(\.self).first { return cause }
    // Misusing the log causes type errors nearby, and their advice would lead to another misuse.
    guard !lineMisusesLog else { return nil }
    let others: [String?] = [
      builtInAdvice, throwingAdvice, awaitAdvice, isolationAdvice, optionalAdvice, ordinalAdvice,
      numericAdvice, conversionAdvice, mutationAdvice, memberAdvice, omissionAdvice,
      declarationAdvice,
    ]
    return others.compactMap(\.self).first
  }

  private var lineMisusesLog: Bool {
    otherErrors.contains { error in
      Self(error, others: [], in: file, chapter: chapter, context).logMisuse != nil
    }
  }

  var otherMessages: [String] { otherErrors.map(\.message) }

  func mentions(_ parts: String...) -> Bool { parts.allSatisfy(message.contains) }

  var quotedNames: [String] {
    message.replacing("n't", with: "nt").matches(of: /'([^']*)'/).map { String($0.1) }
  }

  func lineContains(_ words: String...) -> Bool { !lineWords.isDisjoint(with: words) }

  var lineWords: Set<String> {
    Set(line.split { !$0.isLetter && !$0.isNumber && $0 != "_" }.map(String.init))
  }

  /// The tokens on either side of the error's position.
  var adjacentTokens: [String] {
    [index - 1, index].filter(tokens.indices.contains).map { tokens[$0].text }
  }

  /// The token at or after the error's position.
  var nextToken: String { text(at: index) }

  /// Returns a token's text, or an empty string if there's no such token.
  func text(at position: Int) -> String {
    tokens.indices.contains(position) ? tokens[position].text : ""
  }

  /// Returns whether the enclosing function declares `name` with `keyword` before the error.
  func isDeclared(_ name: String, with keyword: String) -> Bool {
    let start: Int = functionStart(before: index) ?? 0
    return zip(tokens[start..<index], tokens[start..<index].dropFirst())
      .contains { $0.text == keyword && $1.text == name }
  }

  /// Returns the position of the last `func` or `init` before a token.
  func functionStart(before position: Int) -> Int? {
    tokens[..<position].lastIndex { ["func", "init"].contains($0.text) }
  }

  /// Where the statement with the error starts, looking no further back than the error's line.
  var statementStart: Int {
    index - precedingTokens.reversed().prefix { $0 != "{" && $0 != ";" }.count
  }

  var precedingTokens: [String] { tokens(before: index, onLine: lineNumber) }

  private func tokens(before index: Int, onLine line: Int) -> [String] {
    tokens[..<index].reversed().prefix { $0.line == line }.map(\.text).reversed()
  }

  /// The tokens on the same line before each enclosing closure's `{`, innermost closure first.
  var enclosingClosures: [[String]] {
    var openBraces: [Int] = []
    for token in tokens.indices.prefix(index) {
      if tokens[token].text == "{" { openBraces.append(token) }
      if tokens[token].text == "}" { _ = openBraces.popLast() }
    }
    let prefixes = openBraces.reversed().map { tokens(before: $0, onLine: tokens[$0].line) }
    return prefixes.filter { words in
      // A closure follows a call or an operator. Any other block follows a keyword or the end of
      // a multiline signature.
      !words.contains { Self.blockKeywords.contains($0) } && words.first != ")" && !words.isEmpty
    }
  }

  private static let blockKeywords: Set = [
    "if", "else", "for", "while", "guard", "switch", "do", "catch", "defer", "repeat", "func",
    "init", "actor", "struct", "extension", "class", "enum", "didSet", "willSet", "get", "set",
  ]

  /// Returns where a type from `Raft` or `Contracts` is declared.
  ///
  /// - Parameter type: The compiler's spelling, such as `any Account` or `KeyValue.Response?`.
  func declaration(of type: String) -> SourcePosition? {
    let name = type.replacing("any ", with: "").prefix { $0.isLetter || $0 == "." }
    guard name.first?.isUppercase == true else { return nil }
    for path in ["Sources/Contracts", "Sources/Raft"].flatMap(context.swiftFiles) {
      guard let text = try? context.read(path) else { continue }
      let tokens = SourceFile(text).tokens
      var lastMatch = -1
      let isFound = name.split(separator: ".").allSatisfy { part in
        let next = tokens.indices.dropFirst(lastMatch + 1).dropFirst().first {
          tokens[$0].text == part && Self.typeKeywords.contains(tokens[$0 - 1].text)
        }
        lastMatch = next ?? lastMatch
        return next != nil
      }
      if isFound { return SourcePosition(file: path, line: tokens[lastMatch].line) }
    }
    return nil
  }

  private static let typeKeywords: Set = ["struct", "enum", "protocol", "actor", "class"]
}
