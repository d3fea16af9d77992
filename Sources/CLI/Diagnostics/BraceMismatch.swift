internal import SwiftSource

/// Finds the function in which a `{` or a `}` is missing.
///
/// The compiler notices such a mistake far below it, or blames what comes after it. But the
/// functions that a chapter begins with are known. So the mistake stands above the first of them
/// that is deeper inside of braces than it should be, or less deep.
struct BraceMismatch {
  /// Where it can be seen that the braces above do not match.
  let line: Int
  /// Where the function begins in which they do not.
  let functionLine: Int
  /// What is wrong, in one or two sentences.
  let message: String

  /// Nil where the braces match.
  ///
  /// - Parameter reference: the solved file, which has the same functions.
  init?(in text: String, comparedTo reference: String) {
    let tokens = SourceFile(text).tokens
    let declared = DeclarationHeader.all(in: tokens)
    let known = Dictionary(
      DeclarationHeader.all(in: SourceFile(reference).tokens).map { ($0.words, $0.depth) },
      uniquingKeysWith: { first, _ in first })
    // A name may be used again deeper inside, so one that stands in its place is no sign.
    let placed = Set(declared.filter { known[$0.words] == $0.depth }.map(\.words))
    let first = declared.first { declaration in
      guard let depth = known[declaration.words] else { return false }
      return declaration.depth != depth && !placed.contains(declaration.words)
    }
    let end = first?.start ?? tokens.count
    let depth = first.map { $0.depth - (known[$0.words] ?? 0) } ?? Self.depth(of: tokens)
    guard depth != 0, let last = tokens.last else { return nil }
    let above = declared.last { $0.start < end && $0.isFunction && $0.depth == 1 }
    let type = declared.last { $0.start < above?.start ?? 0 && $0.depth == 0 }
    functionLine = above?.line ?? first?.line ?? last.line
    if depth > 0 {
      line = first?.line ?? last.line
      message = Self.describeMissing(depth, in: above, of: type, tokens: tokens, end: end)
    } else {
      (line, message) = Self.describeExtra(
        -depth, in: above, of: type?.name ?? "State", tokens: tokens, end: end)
    }
  }

  private static func depth(of tokens: some Sequence<Token>) -> Int {
    tokens.reduce(0) { $0 + ($1.text == "{" ? 1 : $1.text == "}" ? -1 : 0) }
  }

  private static func describeMissing(
    _ count: Int, in function: DeclarationHeader?, of type: DeclarationHeader?, tokens: [Token],
    end: Int
  ) -> String {
    guard let function, let type,
      let outer = tokens[type.start...].first(where: { $0.text == "{" })
    else { return "A `}` is missing above this line." }
    guard count == 1 else {
      return "\(count) times a `}` is missing above this line, the first time in "
        + "`\(function.name)`."
    }
    // What follows inside of the type needs the type's own brace.
    let isInside = end < tokens.count && ["func", "init"].contains(tokens[end].text)
    let open = unclosedBraces(inside: outer, from: function.start, to: end, in: tokens)
      .filter { !isInside || $0 != outer }
    guard open.count == 1, let brace = open.first else {
      return "A `}` is missing above this line, in `\(function.name)`."
    }
    if brace == outer { return "The `}` that ends `\(type.name)` is missing above this line." }
    return brace == tokens[function.start...].first { $0.text == "{" }
      ? "The `}` that ends `\(function.name)` is missing above this line."
      : "A `}` is missing above this line, in `\(function.name)`: that for the `{` in line "
        + "\(brace.line)."
  }

  /// The opening braces that have none to close them, as far as the lines' indents tell.
  private static func unclosedBraces(
    inside outer: Token, from start: Int, to end: Int, in tokens: [Token]
  ) -> [Token] {
    var indents: [Int: Int] = [:]
    for token in tokens where indents[token.line] == nil { indents[token.line] = token.column }
    func indent(_ token: Token) -> Int { indents[token.line] ?? 0 }
    var open = [outer]
    var unclosed: [Token] = []
    for token in tokens[start..<end] {
      // What follows a `{` stands further right, up to the `}` that stands below its line.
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
    _ count: Int, in function: DeclarationHeader?, of type: String, tokens: [Token], end: Int
  ) -> (line: Int, sentence: String) {
    let times = count == 1 ? "one `}`" : "\(count) `}`"
    // Where the function ends, and then what it stands in.
    var depth = function?.depth ?? 0
    var ends: [Int] = []
    for index in (function?.start ?? 0)..<end {
      if tokens[index].text == "{" { depth += 1 }
      guard tokens[index].text == "}" else { continue }
      depth -= 1
      if depth < 2, ends.count < 2 { ends.append(index) }
    }
    guard let function, ends.count == 2 else {
      return (tokens[end - 1].line, "There is \(times) too many above this line.")
    }
    // Where lines are set in as usual, a function's lines stand further right than its head.
    let indent = tokens.first { $0.line == function.line }?.column ?? 0
    let next = tokens[ends[0] + 1]
    guard next.text != "}", next.column > indent else {
      let line = tokens[ends[1]].line
      let place = tokens[ends[0]].column > indent ? " in `\(function.name)`" : ""
      return (
        line, "There is \(times) too many\(place): with that in line \(line), `\(type)` is over."
      )
    }
    return (
      next.line,
      "There is \(times) too many in `\(function.name)`: with that in line "
        + "\(tokens[ends[0]].line), the function is over."
    )
  }
}

/// The head of a function or a type, from its first word to the `{`.
private struct DeclarationHeader {
  let words: [String]
  let line: Int
  /// The place of its first word among the file's tokens.
  let start: Int
  /// How many braces it stands in.
  let depth: Int

  var isFunction: Bool { ["func", "init"].contains(words[0]) }
  var name: String { words[0] == "init" ? "init" : words[1] }

  private static let keywords: Set = ["func", "init", "actor", "struct", "extension"]
  static func all(in tokens: [Token]) -> [DeclarationHeader] {
    var depth = 0
    var found: [DeclarationHeader] = []
    for (index, token) in tokens.enumerated() {
      if token.text == "{" { depth += 1 }
      if token.text == "}" { depth -= 1 }
      guard keywords.contains(token.text), index == 0 || tokens[index - 1].text != "." else {
        continue
      }
      let words = tokens[index...].prefix { $0.text != "{" && $0.text != "}" }.map(\.text)
      guard words.count > 1 else { continue }
      found.append(DeclarationHeader(words: words, line: token.line, start: index, depth: depth))
    }
    return found
  }
}
