internal import SwiftSource

/// A loop that calls `Task.yield()`.
///
/// One that does nothing else, a fixed number of times, lets every other task go first. Like a
/// sleep, that hides a race from the simulator without fixing it.
struct YieldLoop {
  /// The names that neither do any work nor read any state. A sleep notices cancellation too.
  private static let idleNames: Set<String> = [
    "_", "try", "await", "Task", "Never", "_Concurrency", "yield", "checkCancellation",
    "isCancelled", "true", "defer", "if", "guard", "else", "break", "continue", "return",
  ]
  private static let comparisons: Set<String> = ["<", "<=", ">", ">=", "==", "!="]
  private static let assignments: Set<String> = ["=", "+=", "-=", "*=", "/=", "&+=", "&-="]

  private let isForLoop: Bool
  /// What follows `for` or `while`.
  private let header: [String]
  private let body: [String]
  /// The variables that the function has declared before the loop.
  private let locals: Set<String>

  /// Returns nil unless a loop that yields starts at `start`.
  init?(at start: Int, in tokens: [Token]) {
    let keyword: String = tokens[start].text
    guard keyword == "for" || keyword == "while" || keyword == "repeat",
      let open = tokens[start...].firstIndex(
        outsideBrackets: \.text, where: { tokens[$0].text == "{" }),
      let close = SourceFile.closingBracket(for: open, in: tokens),
      tokens[open..<close].contains(where: { $0.text == "yield" })
    else { return nil }
    isForLoop = keyword == "for"
    header = Self.words(
      in: keyword == "repeat" ? Self.condition(after: close, in: tokens) : tokens[start + 1..<open])
    body = Self.words(in: tokens[open + 1..<close])
    locals = Set((0..<start).filter { tokens[$0].text == "var" }.map { tokens[$0 + 1].text })
  }

  /// Whether the loop only counts, as opposed to polling a condition or doing work.
  var isCounted: Bool {
    guard isForLoop else { return hasOnlyCounter }
    // These can wait for elements, poll in a closure, or never end.
    if header.contains("await") || header.contains("{") || header.last == "." { return false }
    return Self.isIdle(body) && Self.isIdle(header.drop { $0 != "where" }.dropFirst())
  }

  /// Whether nothing but a local counter can end a `while` or `repeat` loop.
  private var hasOnlyCounter: Bool {
    let assigned: [String] = zip(body, body.dropFirst()).compactMap { name, next in
      locals.contains(name) && Self.assignments.contains(next) ? name : nil
    }
    let counters: Set<String> = Set(assigned).intersection(Self.comparedNames(in: header + body))
    guard !counters.isEmpty, Self.isIdle(body.filter { !counters.contains($0) }) else {
      return false
    }
    return header.split { [",", "&&", "||"].contains($0) }.allSatisfy { condition in
      Self.isIdle(condition) || !counters.isDisjoint(with: Self.comparedNames(in: Array(condition)))
    }
  }

  private static func isIdle(_ words: some Sequence<String>) -> Bool {
    words.allSatisfy { word in
      let isName: Bool = word.first.map { $0.isLetter || "_$`".contains($0) } ?? false
      return !isName || idleNames.contains(word)
    }
  }

  /// Returns the words on either side of each comparison.
  private static func comparedNames(in words: [String]) -> [String] {
    words.indices.dropFirst().dropLast().filter { comparisons.contains(words[$0]) }
      .flatMap { [words[$0 - 1], words[$0 + 1]] }
  }

  /// Returns the condition of the `repeat` loop whose body ends at `close`.
  private static func condition(after close: Int, in tokens: [Token]) -> ArraySlice<Token> {
    let rest: ArraySlice<Token> = tokens[close...].dropFirst(2)
    let end: Int? = rest.firstIndex(outsideBrackets: \.text) { index in
      let (previous, token): (Token, Token) = (tokens[index - 1], tokens[index])
      let continuesLine: Bool = isOperator(previous.text) || isOperator(token.text)
      return token.text == ";" || token.text == "}" || token.line > previous.line && !continuesLine
    }
    return rest[..<(end ?? rest.endIndex)]
  }

  /// Returns the tokens' text, with each operator as one word, and without any call to `print`.
  private static func words(in tokens: ArraySlice<Token>) -> [String] {
    var words: [String] = []
    var index: Int = tokens.startIndex
    while index < tokens.endIndex {
      let token: Token = tokens[index]
      if token.text == "print", index + 1 < tokens.endIndex,
        let close = tokens.closingBracket(for: index + 1, text: \.text)
      {
        index = close
      } else if let last = words.last, isOperator(last), isOperator(token.text),
        tokens[index - 1].bytes.upperBound == token.bytes.lowerBound
      {
        words[words.count - 1] += token.text
      } else {
        words.append(token.text)
      }
      index += 1
    }
    return words
  }

  private static func isOperator(_ text: String) -> Bool {
    text.allSatisfy("<>=!+-*/&|".contains)
  }
}
