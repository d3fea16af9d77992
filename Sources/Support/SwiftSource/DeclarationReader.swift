/// Groups a file's tokens into declarations. Every token belongs to one, even in invalid code.
struct DeclarationReader {
  static let typeKeywords: Set<String> = ["actor", "class", "enum", "extension", "struct"]
  private static let keywords: Set<String> = typeKeywords.union([
    "func", "init", "deinit", "subscript", "var", "let", "case", "typealias", "protocol", "import",
    "operator", "precedencegroup", "#if", "#elseif", "#else", "#endif", "#warning", "#error",
  ])
  private static let modifiers: Set<String> = [
    "public", "package", "internal", "fileprivate", "private", "static", "final", "nonisolated",
    "isolated", "mutating", "nonmutating", "lazy", "weak", "unowned", "indirect", "override",
    "convenience", "required", "consuming", "borrowing", "prefix", "infix", "postfix",
  ]

  private let tokens: [Token]
  private let lines: [String]
  /// Every function with a body, including local ones.
  let functions: [SourceFile.Function]
  /// The position of each function in that list, by the index of its keyword.
  private let functionIndexes: [Int: Int]

  init(tokens: [Token], lines: [String]) {
    self.tokens = tokens
    self.lines = lines
    functions = Self.findFunctions(in: tokens)
    functionIndexes = Dictionary(uniqueKeysWithValues: zip(functions.map { $0.start }, 0...))
  }

  static func canStartDeclaration(_ word: String) -> Bool {
    keywords.contains(word) || modifiers.contains(word) || word.hasPrefix("@")
  }

  /// Returns the declarations in a range of tokens, which is a whole file or the body of `owner`.
  func declarations(in range: Range<Int>, owner: String? = nil) -> [Declaration] {
    var found: [Declaration] = []
    var start = range.lowerBound
    while start < range.upperBound {
      let (keyword, end) = extent(ofFirstIn: start..<range.upperBound)
      let function = functionIndexes[keyword].map { functions[$0] }
      let lastLine = lastLine(in: start..<end)
      var declaration = Declaration(
        keyword: tokens[keyword].text, name: function?.name ?? name(in: tokens[keyword..<end]),
        owner: owner, ownerBraceIndex: owner == nil ? nil : range.lowerBound - 1,
        modifiers: tokens[start..<keyword], tokens: tokens[keyword..<end],
        lines: firstCommentLine(above: start)...lastLine - 1,
        hasOwnLines: startsLine(start) && (end == tokens.count || tokens[end].line > lastLine),
        function: function)
      if declaration.isType, let open = declaration.tokens.firstIndex(where: { $0.text == "{" }) {
        let close = min(end, SourceFile.closingBracket(for: open, in: tokens) ?? end)
        declaration.members = declarations(in: open + 1..<close, owner: declaration.qualifiedName)
      }
      found.append(declaration)
      start = end
    }
    return found
  }

  /// Returns the index of the first declaration's keyword, and the index after its last token.
  private func extent(ofFirstIn range: Range<Int>) -> (keyword: Int, end: Int) {
    var keyword: Int?
    var index = range.lowerBound
    while index < range.upperBound {
      let word = tokens[index].text
      if let keyword, Self.canStartDeclaration(word), startsStatement(index) {
        return (keyword, index)
      }
      // In `class func`, the first word is only a modifier.
      let followsClass = keyword == index - 1 && tokens[index - 1].text == "class"
      if keyword == nil || followsClass, Self.keywords.contains(word) { keyword = index }
      if word == "{" || word == "(" {
        let close = SourceFile.closingBracket(for: index, in: tokens)
        index = close ?? (word == "{" ? range.upperBound : index)
      }
      index += 1
    }
    return (keyword ?? range.lowerBound, range.upperBound)
  }

  /// Returns the last line of some tokens. A string can end after the tokens in its interpolations.
  private func lastLine(in range: Range<Int>) -> Int {
    var (line, index) = (1, range.lowerBound)
    while index < range.upperBound {
      if tokens[index].lastLine > line { line = tokens[index].lastLine }
      index += 1
    }
    return line
  }

  private func startsLine(_ index: Int) -> Bool {
    index == 0 || tokens[index - 1].lastLine < tokens[index].line
  }

  private func startsStatement(_ index: Int) -> Bool {
    let previous = tokens[index - 1].text
    return previous == ";" || previous == "}" || startsLine(index) && previous != ":"
  }

  /// Returns the name after a keyword. An extension's name can have several parts.
  private func name(in declaration: ArraySlice<Token>) -> String {
    let words = declaration.dropFirst().lazy.map(\.text)
    switch declaration.first?.text {
    case "extension", "import": return words.prefix { !["{", ":", "where"].contains($0) }.joined()
    case "init", "deinit", "subscript": return declaration[declaration.startIndex].text
    default: return words.first { $0 != "(" } ?? ""
    }
  }

  /// Returns the zero-based first line of the comments directly above a token.
  private func firstCommentLine(above index: Int) -> Int {
    var first = tokens[index].line - 1
    while first > (index == 0 ? 0 : tokens[index - 1].lastLine) {
      let above = lines[first - 1].drop(while: \.isWhitespace)
      guard above.hasPrefix("//"), !above.hasPrefix("// MARK"), !above.hasSuffix("*/") else {
        break
      }
      first -= 1
    }
    return first
  }

  /// The tokens that end a signature: its body's brace or, in a protocol, whatever comes next.
  private static let signatureEnds: Set = ["{", "}", "func", "init", "var", "associatedtype"]

  private static func findFunctions(in tokens: [Token]) -> [SourceFile.Function] {
    var functions: [SourceFile.Function] = []
    var index = -1
    while index + 1 < tokens.count {
      index += 1
      guard tokens[index].text == "func" || tokens[index].text == "init" else { continue }
      let token = tokens[index]
      let nameIndex = token.text == "func" ? index + 1 : index
      guard nameIndex < tokens.count, index == 0 || tokens[index - 1].text != ".",
        let open = tokens[nameIndex...].firstIndex(where: { $0.text == "(" }),
        let close = SourceFile.closingBracket(for: open, in: tokens),
        let body = tokens[close...].firstIndex(where: { signatureEnds.contains($0.text) }),
        tokens[body].text == "{", let end = SourceFile.closingBracket(for: body, in: tokens)
      else { continue }
      let baseName = tokens[nameIndex].text
      let parameters = split(tokens[(open + 1)..<close])
      // A parameter's first token is its argument label.
      let labels = parameters.map { $0[0].text + ":" }.joined()
      functions.append(
        SourceFile.Function(
          name: baseName, labeledName: "\(baseName)(\(labels))",
          signature: "\(baseName)(\(signature(parameters)))",
          parameterNames: parameters.map { $0.prefix { $0.text != ":" }.last?.text ?? "_" },
          result: tokens[close..<body].code,
          line: token.line, start: index,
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
    var rest = tokens
    while let token = rest.popFirst() {
      // A module's name doesn't change which type is meant.
      if rest.first?.text == ".", ["Swift", "Raft", "Contracts"].contains(token.text) {
        rest.removeFirst()
        continue
      }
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
      switch token.text {
      case "(", "[", "<", "{": depth += 1
      // The `>` in a function type's arrow isn't a closing bracket.
      case ">" where previous == "-": break
      case ")", "]", ">", "}": depth -= 1
      default: break
      }
      previous = token.text
      if depth == 0, token.text == "," {
        parts.append([])
      } else {
        parts[parts.count - 1].append(token)
      }
    }
    return parts.filter { !$0.isEmpty }
  }
}
