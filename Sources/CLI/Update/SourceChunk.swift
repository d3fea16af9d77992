internal import Platform
internal import SwiftSource

/// The unit of a merge: the lines of one declaration, and the comments above them.
///
/// A top-level type is split into its header, its members, and its closing brace. Unlike
/// `SourceFile.declarations`, a file's chunks account for every one of its lines.
struct SourceChunk {
  enum Kind { case topLevel, header, member, closingBrace }

  /// Identifies the declaration within its file, in every edition of the workbook.
  var key: String
  let name: String
  let kind: Kind
  /// The name of the enclosing type, or nil at the top level. A header is at the top level.
  let owner: String?
  /// The comments and blank lines between the previous chunk and this one.
  var comments: [String]
  var code: [String]

  /// Whether this is a function of a skeleton that the learner is meant to implement.
  var isStep: Bool { code.contains { $0.contains("todo(\"") || $0.contains("// TODO: ") } }

  func hasSameCode(as other: SourceChunk) -> Bool {
    code.map(\.trimmed) == other.code.map(\.trimmed)
  }

  /// Splits a file into chunks, or returns nil if its braces are unbalanced.
  static func split(_ text: String) -> [SourceChunk]? {
    let file = SourceFile(text)
    guard file.hasBalancedBraces else { return nil }
    var splitter = Splitter(lines: file.lines)
    for tokens in Splitter.declarations(in: file.tokens[...]) { splitter.addTopLevel(tokens) }
    let trailing = Array(file.lines[splitter.nextLine...])
    return splitter.chunks
      + [SourceChunk(key: "", name: "", kind: .topLevel, owner: nil, comments: trailing, code: [])]
  }
}

/// Assigns a file's lines to chunks, from top to bottom.
private struct Splitter {
  private static let types: Set<String> = ["actor", "class", "enum", "extension", "struct"]
  private static let keywords: Set<String> = types.union([
    "func", "init", "deinit", "subscript", "var", "let", "case", "typealias", "protocol", "import",
    "#if", "#elseif", "#else", "#endif",
  ])
  private static let modifiers: Set<String> = [
    "public", "package", "internal", "fileprivate", "private", "static", "final", "nonisolated",
    "isolated", "mutating", "lazy", "weak", "unowned", "indirect",
  ]

  let lines: [String]
  var chunks: [SourceChunk] = []
  /// The zero-based number of the first line that isn't in a chunk yet.
  var nextLine: Int = 0
  var keyCounts: [String: Int] = [:]

  /// Groups tokens by declaration. Declarations that share a line stay together.
  static func declarations(in tokens: ArraySlice<Token>) -> [ArraySlice<Token>] {
    var groups: [ArraySlice<Token>] = []
    var (start, depth, hasKeyword) = (tokens.startIndex, 0, false)
    for index in tokens.indices {
      let word = tokens[index].text
      if depth == 0, hasKeyword, tokens[index - 1].line < tokens[index].line,
        keywords.contains(word) || modifiers.contains(word) || word.hasPrefix("@")
      {
        groups.append(tokens[start..<index])
        (start, hasKeyword) = (index, false)
      }
      hasKeyword = hasKeyword || keywords.contains(word)
      depth += word == "{" ? 1 : word == "}" ? -1 : 0
    }
    return start < tokens.endIndex ? groups + [tokens[start...]] : groups
  }

  mutating func addTopLevel(_ tokens: ArraySlice<Token>) {
    let close = tokens.endIndex - 1
    guard let keyword = tokens.first(where: { Self.keywords.contains($0.text) }),
      Self.types.contains(keyword.text), let open = tokens.firstIndex(where: { $0.text == "{" }),
      tokens[close].text == "}", tokens[open].line < tokens[open + 1].line,
      tokens[close - 1].line < tokens[close].line
    else { return add(tokens, as: .topLevel, in: nil) }
    add(tokens[...open], as: .header, in: nil)
    let type = chunks[chunks.count - 1].name
    for member in Self.declarations(in: tokens[open + 1..<close]) {
      add(member, as: .member, in: type)
    }
    add(tokens[close...], as: .closingBrace, in: type)
  }

  private mutating func add(
    _ tokens: ArraySlice<Token>, as kind: SourceChunk.Kind, in type: String?
  ) {
    let start = max(nextLine, tokens[tokens.startIndex].line - 1)
    var end = max(start, tokens[tokens.endIndex - 1].line)
    // A multiline string at the end of a declaration continues past the last token.
    while end < lines.count,
      !lines[start..<end].count(where: { $0.contains("\"\"\"") }).isMultiple(of: 2)
    {
      end += 1
    }
    let code = Array(lines[start..<end])
    let words = tokens.map(\.text).drop { !Self.keywords.contains($0) }
    let name = words.first == "init" ? "init" : words.dropFirst().first ?? ""
    let identity =
      switch words.first {
      case "func", "init": SourceFile(code.joined(separator: "\n")).declarations.first?.key ?? name
      case "extension": "extension \(name)"
      default: name
      }
    let key = "\(type ?? "").\(kind == .closingBrace ? "}" : identity)"
    keyCounts[key, default: 0] += 1
    chunks.append(
      SourceChunk(
        key: "\(key) \(keyCounts[key, default: 0])", name: name, kind: kind, owner: type,
        comments: Array(lines[nextLine..<start]), code: code))
    nextLine = end
  }
}
