/// A Swift file, indexed by its functions' positions, calls, and bodies.
///
/// It uses only tokens, so it ignores comments and strings, and works on code that doesn't compile.
public struct SourceFile: Sendable {
  /// A function or initializer that has a body.
  package struct Function: Sendable {
    package let name: String
    /// The name with its argument labels, such as `increment(upTo:asking:)`.
    let labeledName: String
    /// The name with labels and types, such as `receive(_: RequestVote)`, to distinguish overloads.
    let signature: String
    package let line: Int
    /// The token index of `func` or `init`.
    package let start: Int
    /// The body, with its braces.
    package let tokens: ArraySlice<Token>

    /// The one-based lines of the body's braces.
    var openBraceLine: Int { tokens.first?.line ?? line }
    package var closeBraceLine: Int { tokens.last?.line ?? line }

    package func matches(_ name: String) -> Bool {
      name == self.name || name == labeledName || name == signature
    }
  }

  public let lines: [String]
  public let tokens: [Token]
  package let functions: [Function]

  public var text: String { lines.joined(separator: "\n") }

  public init(_ text: String) {
    // Accept every kind of line ending, as the lexer does.
    lines = text.split(omittingEmptySubsequences: false) { $0.isNewline }.map(String.init)
    tokens = Lexer.tokens(of: text)
    functions = Self.findFunctions(in: tokens)
  }

  /// Returns the line of the first function that matches a name or signature.
  public func line(of name: String) -> Int? { functions.first { $0.matches(name) }?.line }

  /// Returns the lines with an `await` in the named functions and the functions that they call.
  package func awaitLines(reachableFrom names: [String]) -> [Int] {
    let tokens = reachableFunctions(from: names).flatMap(\.tokens)
    return Set(tokens.filter { $0.text == "await" }.map(\.line)).sorted()
  }

  /// Returns the named functions and every function in this file that they call, directly or not.
  package func reachableFunctions(from names: [String]) -> [Function] {
    var found = functions.indices.filter { names.contains(where: functions[$0].matches) }
    var position = 0
    while position < found.count {
      let called = Set(functions[found[position]].tokens.map(\.text))
      for index in functions.indices
      where !found.contains(index) && called.contains(functions[index].name)
        // If `names` lists a specific overload, skip the others, which belong to other steps.
        && !names.contains(where: { $0.hasPrefix(functions[index].name + "(") })
      {
        found.append(index)
      }
      position += 1
    }
    return found.map { functions[$0] }
  }

  /// The tokens that end a signature: its body's brace or, in a protocol, whatever comes next.
  private static let signatureEnds: Set = ["{", "}", "func", "init", "var", "associatedtype"]

  private static func findFunctions(in tokens: [Token]) -> [Function] {
    var functions: [Function] = []
    for (index, token) in tokens.enumerated() where token.text == "func" || token.text == "init" {
      let nameIndex = token.text == "func" ? index + 1 : index
      guard nameIndex < tokens.count, index == 0 || tokens[index - 1].text != ".",
        let open = tokens[nameIndex...].firstIndex(where: { $0.text == "(" }),
        let close = closingBracket(for: open, in: tokens),
        let body = tokens[close...].firstIndex(where: { signatureEnds.contains($0.text) }),
        tokens[body].text == "{", let end = closingBracket(for: body, in: tokens)
      else { continue }
      let baseName = tokens[nameIndex].text
      let parameters = split(tokens[(open + 1)..<close])
      // A parameter's first token is its argument label.
      let labels = parameters.map { $0[0].text + ":" }.joined()
      functions.append(
        Function(
          name: baseName, labeledName: "\(baseName)(\(labels))",
          signature: "\(baseName)(\(signature(parameters)))", line: token.line, start: index,
          tokens: tokens[body...end]))
    }
    return functions
  }

  /// Returns a parameter list's labels and types, such as `_: RequestVote, from: ServerID`.
  private static func signature(_ parameters: [[Token]]) -> String {
    parameters.map { parameter in
      let type = parameter.drop { $0.text != ":" }.dropFirst().prefix { $0.text != "=" }
      return parameter[0].text + ": " + spelling(type)
    }.joined(separator: ", ")
  }

  /// Joins tokens, with a space between words and after each comma.
  private static func spelling(_ tokens: ArraySlice<Token>) -> String {
    var text = ""
    for token in tokens {
      let needsSpace = [text.last, token.text.first].allSatisfy {
        $0?.isLetter == true || $0 == "_"
      }
      if text.last == "," || needsSpace { text += " " }
      text += token.text
    }
    return text
  }

  /// Splits a parameter list at its top-level commas.
  private static func split(_ parameters: ArraySlice<Token>) -> [[Token]] {
    var parts: [[Token]] = [[]]
    var depth = 0
    var previous = ""
    for token in parameters {
      // The `>` in a function type's arrow isn't a closing bracket.
      let isArrow = previous == "-" && token.text == ">"
      if ["(", "[", "<", "{"].contains(token.text) { depth += 1 }
      if [")", "]", ">", "}"].contains(token.text), !isArrow { depth -= 1 }
      previous = token.text
      if depth == 0, token.text == "," {
        parts.append([])
      } else {
        parts[parts.count - 1] += [token]
      }
    }
    return parts.filter { !$0.isEmpty }
  }

  /// Returns the index of the bracket that matches the opening bracket at `open`.
  package static func closingBracket(for open: Int, in tokens: [Token]) -> Int? {
    let pair = tokens[open].text == "(" ? ("(", ")") : ("{", "}")
    var depth = 0
    for index in open..<tokens.count {
      if tokens[index].text == pair.0 { depth += 1 }
      if tokens[index].text == pair.1 { depth -= 1 }
      if depth == 0 { return index }
    }
    return nil
  }
}
