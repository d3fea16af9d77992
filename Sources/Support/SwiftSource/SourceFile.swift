internal import Foundation
internal import Platform

/// A Swift file, indexed by its declarations.
///
/// It uses only tokens, so it ignores comments and strings, and works on code that doesn't compile.
public struct SourceFile: Sendable {
  /// A function or initializer that has a body.
  package struct Function: Sendable {
    package let name: String
    /// The name with its argument labels, such as `increment(upTo:asking:)`.
    let labeledName: String
    /// The name with labels and types, such as `receive(_: RequestVote)`, to distinguish overloads.
    package let signature: String
    package let parameterNames: [String]
    /// The code between the parameters and the body, such as effects and the result type.
    package let result: [String]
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
  /// The functions that are compiled, including local ones.
  package let functions: [Function]
  /// The top-level declarations, which together hold every token.
  package let outline: [Declaration]
  /// The types, members, and globals that are compiled, at any depth.
  package let declarations: [Declaration]
  /// Why the declarations are only a best guess, or nil if the file is well formed.
  package let problem: SourceProblem?
  let bytes: [UInt8]
  package let commentRanges: [Range<Int>]

  /// The text, with a line feed for every kind of line ending.
  public var text: String { lines.joined(separator: "\n") }
  /// The text of each token, without comments or formatting.
  package var code: [String] { tokens[...].code }
  package var comments: [String] {
    commentRanges.map { String(decoding: bytes[$0], as: UTF8.self) }
  }
  package var imports: [Declaration] {
    outline.filter { $0.keyword == "import" && $0.firstToken.isActive }
  }

  /// The types and type aliases that are declared inside functions.
  package var localTypes: [Declaration] {
    let reader = DeclarationReader(tokens: tokens, lines: lines)
    let starts: [Int] = declarations.compactMap(\.function).flatMap(\.tokens.indices).filter {
      ["actor", "class", "enum", "struct", "typealias"].contains(tokens[$0].text)
        && tokens[$0 - 1].text != "." && tokens[$0 + 1].text.first?.isUppercase == true
    }
    return starts.compactMap { start in
      var last: Int? = tokens[start...].lastIndex { $0.line == tokens[start].line }
      if tokens[start].text != "typealias" {
        let open: Int? = tokens[start...].firstIndex { $0.text == "{" }
        last = open.flatMap { Self.closingBracket(for: $0, in: tokens) }
      }
      return last.flatMap { reader.declarations(in: start..<$0 + 1).first }
    }
  }

  /// One level of indentation, judging by how most of the top-level types' members are indented.
  package var indentationUnit: String {
    let indents = outline.flatMap(\.members).map(indentation).filter { !$0.isEmpty }
    let counts = Dictionary(indents.map { ($0, 1) }, uniquingKeysWith: +)
    return counts.max { ($0.value, $0.key) < ($1.value, $1.key) }?.key ?? "  "
  }

  /// The latest files, since a command reads the same few again and again, and parsing is slow.
  private static let recent: Locked<[(text: Data, file: SourceFile)]> = Locked([])
  private static let maxRecentCount: Int = 64

  public init(_ text: String) {
    // Unlike strings, bytes are equal only if they're identical.
    let data: Data = Data(text.utf8)
    self = Self.recent.value.last { $0.text == data }?.file ?? Self(parsing: Array(text.utf8))
    Self.recent.withLock { [self] recent in
      recent = recent.filter { $0.text != data }.suffix(Self.maxRecentCount - 1) + [(data, self)]
    }
  }

  private init(parsing bytes: [UInt8]) {
    self.bytes = bytes
    lines = Self.lines(of: bytes[...])
    let lexer = Lexer(reading: bytes)
    tokens = lexer.tokens
    commentRanges = lexer.comments
    problem = lexer.problem
    let reader = DeclarationReader(tokens: tokens, lines: lines)
    functions = reader.functions.filter { lexer.tokens[$0.start].isActive }
    outline = reader.declarations(in: tokens.indices)
    declarations = Self.flattened(outline).filter {
      $0.firstToken.isActive && !["import", "extension"].contains($0.keyword)
        && !$0.keyword.hasPrefix("#")
    }
  }

  private static func flattened(_ declarations: [Declaration]) -> [Declaration] {
    declarations.flatMap { [$0] + flattened($0.members) }
  }

  /// Splits text at LF, CRLF, and CR, which are the only line endings that the compiler knows.
  static func lines(of bytes: ArraySlice<UInt8>) -> [String] {
    var lines: [String] = []
    var start = bytes.startIndex
    var (index, previous): (Int, UInt8) = (start, 0)
    let end = bytes.endIndex
    while index < end {
      let byte = bytes[index]
      if byte == 0x0A || byte == 0x0D {
        let endsCRLF = byte == 0x0A && previous == 0x0D
        if !endsCRLF { lines.append(String(decoding: bytes[start..<index], as: UTF8.self)) }
        start = index + 1
      }
      (index, previous) = (index + 1, byte)
    }
    return lines + [String(decoding: bytes[start...], as: UTF8.self)]
  }

  package func indentation(of declaration: Declaration) -> String {
    String(lines[declaration.firstToken.line - 1].prefix(while: \.isWhitespace))
  }

  /// Returns the line of the first function that matches a name or signature.
  public func line(of name: String) -> Int? { functions.first { $0.matches(name) }?.line }

  /// Returns the function, other than a local one, that encloses a zero-based line.
  package func declaration(containingLine line: Int) -> Declaration? {
    declarations.first { $0.isFunction && $0.lines.contains(line) }
  }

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

  package static func closingBracket(for open: Int, in tokens: [Token]) -> Int? {
    let pair = tokens[open].text == "(" ? ("(", ")") : ("{", "}")
    var (depth, index) = (0, open)
    while index < tokens.count {
      let text = tokens[index].text
      depth += text == pair.0 ? 1 : text == pair.1 ? -1 : 0
      if depth == 0 { return index }
      index += 1
    }
    return nil
  }
}
