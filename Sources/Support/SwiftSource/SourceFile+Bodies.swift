internal import Platform

/// Reading and replacing function bodies, even in a file that doesn't compile.
extension SourceFile {
  /// Returns the name of the function that encloses a zero-based line, if any.
  ///
  /// The name includes argument labels, and also types if the labels alone are ambiguous.
  public func function(containingLine line: Int) -> String? {
    let enclosing = functions.last { ($0.openBraceLine...$0.closeBraceLine).contains(line + 1) }
    return enclosing.map(uniqueName)
  }

  /// Returns a function's labeled name, with its parameters' types if it's overloaded.
  package func uniqueName(of function: Function) -> String {
    isAmbiguous(function.labeledName) ? function.signature : function.labeledName
  }

  /// Finds a function by its base name, its labeled name, or its signature.
  ///
  /// Falls back to a unique base name, in case the learner has renamed a parameter.
  package func find(_ name: String) -> Function? {
    if let exact = functions.first(where: { $0.matches(name) }) { return exact }
    let base = name.prefix { $0 != "(" }
    let candidates = functions.filter { $0.name == base }
    return candidates.count == 1 ? candidates[0] : nil
  }

  /// Returns whether `name` matches more than one function.
  public func isAmbiguous(_ name: String) -> Bool { functions.count { $0.matches(name) } > 1 }

  /// Returns the lines between a function's braces, or nil if there is no such function.
  public func body(of name: String) -> [String]? {
    find(name).map(body)
  }

  package func body(of function: Function) -> [String] {
    let (first, last) = (lines[function.openBraceLine - 1], lines[function.closeBraceLine - 1])
    let (start, end) = columns(of: function)
    guard function.openBraceLine < function.closeBraceLine else {
      let inside = first.prefix(end).dropFirst(start).trimmed
      return inside.isEmpty ? [] : [inside]
    }
    var body: [String] = []
    let indent = lines[function.line - 1].prefix { $0.isWhitespace } + "  "
    let (afterOpenBrace, beforeCloseBrace) = (first.dropFirst(start), last.prefix(end))
    if !afterOpenBrace.trimmed.isEmpty { body.append(indent + afterOpenBrace.trimmed) }
    body += lines[function.openBraceLine..<function.closeBraceLine - 1]
    if !beforeCloseBrace.trimmed.isEmpty {
      body.append(beforeCloseBrace.prefix { $0.isWhitespace } + beforeCloseBrace.trimmed)
    }
    return body
  }

  /// Returns a function's body in a form that also works inside a nested block.
  ///
  /// A body that's a single expression gets an explicit `return`.
  package func statements(of function: Function) -> [String] {
    guard let range = function.tokens.dropFirst().dropLast().byteRange else { return [] }
    var lines = Self.lines(of: bytes[range])
    if function.hasImplicitReturn { lines[0] = "return " + lines[0] }
    return lines
  }

  /// Returns the lines between a function's braces, in a form that can follow other statements.
  ///
  /// A body that's a single expression gets an explicit `return`, and code that shares a line with
  /// a brace gets a line of its own. Everything else stays as it is, including the comments.
  package func extensibleBody(of function: Function, indent: String) -> [String] {
    let tokens: [Token] = Array(function.tokens)
    guard let open = tokens.first, let close = tokens.last else { return [] }
    var inside: [UInt8] = Array(bytes[open.bytes.upperBound..<close.bytes.lowerBound])
    if function.hasImplicitReturn {
      let start: Int = tokens[1].bytes.lowerBound - open.bytes.upperBound
      inside.insert(contentsOf: "return ".utf8, at: start)
    }
    var lines: [String] = Self.lines(of: inside[...])
    lines[0] = indent + lines[0].drop(while: \.isWhitespace)
    lines[lines.count - 1] = String(lines[lines.count - 1][...].trimmingTrailingWhitespace)
    if lines.last == "" { lines.removeLast() }
    if lines.first == indent { lines.removeFirst() }
    return lines
  }

  /// Returns the text with new lines between some functions' braces. No other byte changes.
  package func replacingBodies(_ bodies: [(function: Function, lines: [String])]) -> String {
    var result = bytes
    for (function, body) in bodies.sorted(by: { $0.function.start > $1.function.start }) {
      guard let open = function.tokens.first, let close = function.tokens.last else { continue }
      let indent = String(lines[function.line - 1].prefix(while: \.isWhitespace))
      result.replaceSubrange(
        open.bytes.upperBound..<close.bytes.lowerBound,
        with: ([""] + body + [indent]).joined(separator: "\n").utf8)
    }
    return String(decoding: result, as: UTF8.self)
  }

  /// Returns a line at which a function's braces contradict its layout, or nil if they agree.
  ///
  /// A missing brace and an extra one balance each other, but the function then swallows its
  /// neighbors or ends early.
  package func lineWithMisplacedBrace(in declaration: Declaration) -> Int? {
    guard let body = declaration.function?.tokens, let close = body.last else { return nil }
    if declaration.tokens[body.endIndex...].contains(where: { $0.text != ";" }) {
      return close.line
    }
    let indent = self.indentation(of: declaration)
    func indentation(at index: Int) -> Substring? {
      guard index < tokens.count, tokens[index - 1].lastLine < tokens[index].line else {
        return nil
      }
      return lines[tokens[index].line - 1].prefix(while: \.isWhitespace)
    }
    let isBodyIndented = indentation(at: body.startIndex + 1) ?? "" != indent
    for index in body.indices.dropFirst() {
      let word = tokens[index].text
      guard indentation(at: index) == indent[...], DeclarationReader.canStartDeclaration(word),
        !word.hasPrefix("#"), word != "case"
      else { continue }
      // Without indentation to go by, only a word that's invalid in a function is evidence.
      let isMemberOnly = ["public", "private", "fileprivate", "static"].contains(word)
      if isBodyIndented || isMemberOnly { return tokens[index].line }
    }
    // A type's last function can end at the type's own brace, with the next type right after it.
    if !indent.isEmpty, indentation(at: body.endIndex - 1) == "",
      indentation(at: body.endIndex) == "",
      tokens[body.endIndex].text != "}"
    {
      return close.line
    }
    guard declaration.hasOwnLines, !indent.isEmpty,
      indentation(at: body.endIndex - 1) ?? "" != indent,
      let next = indentation(at: body.endIndex)
    else { return nil }
    let endsEarly = next.count > indent.count || next == indent && tokens[body.endIndex].text == "}"
    return endsEarly && close.line > declaration.line ? close.line : nil
  }

  /// Returns the column just after the body's `{` and the column of its `}`.
  private func columns(of function: Function) -> (start: Int, end: Int) {
    ((function.tokens.first?.column ?? 0) + 1, function.tokens.last?.column ?? 0)
  }
}

extension SourceFile.Function {
  /// Whether the body is a single expression, whose value the function returns.
  var hasImplicitReturn: Bool {
    let inside: ArraySlice<Token> = tokens.dropFirst().dropLast()
    let resultType: Substring = result.joined().drop { $0 != ">" }
    guard let first = inside.first, !["", ">Void", ">()"].contains(resultType) else { return false }
    if ["if", "switch"].contains(first.text) { return !inside.contains { $0.text == "return" } }
    let outermost: [String] = inside.indices(outsideBrackets: \.text).map { inside[$0].text }
    let keywords: Set<String> = [
      "return", "throw", "let", "var", "guard", "for", "while", "do", "if", "switch", "#if", "todo",
      "fatalError",
    ]
    return keywords.isDisjoint(with: outermost)
  }
}
