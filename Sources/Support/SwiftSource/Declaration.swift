/// A top-level declaration, a member of a type, or a line such as `#if` between them.
package struct Declaration: Sendable {
  /// The word that introduces the declaration, such as `func`, `import`, or `#if`.
  package let keyword: String
  package let name: String
  /// The enclosing type's qualified name, or nil at the top level.
  package let owner: String?
  /// The token index of the enclosing type's or extension's opening brace, or nil at the top level.
  package let ownerBraceIndex: Int?
  /// The attributes and modifiers before the keyword.
  package let modifiers: ArraySlice<Token>
  /// The tokens from the keyword on.
  package let tokens: ArraySlice<Token>
  /// The zero-based line range, including the comments and attributes above it.
  package let lines: ClosedRange<Int>
  /// Whether no other code shares the declaration's lines.
  package let hasOwnLines: Bool
  /// The signature and body, if this is a function or an initializer.
  package let function: SourceFile.Function?
  /// The members of a type or an extension.
  package internal(set) var members: [Declaration] = []

  package var isFunction: Bool { function != nil }
  package var isType: Bool { DeclarationReader.typeKeywords.contains(keyword) }
  package var isPrivate: Bool { has("private") || has("fileprivate") }
  /// The name, including a function's argument labels.
  package var title: String { function?.labeledName ?? name }
  package var qualifiedName: String { owner.map { "\($0).\(name)" } ?? name }
  /// The one-based line number of the declaration's keyword.
  package var line: Int { tokens[tokens.startIndex].line }
  package var firstToken: Token { modifiers.first ?? tokens[tokens.startIndex] }
  /// The one-based line range, without the comments above it.
  package var codeLines: ClosedRange<Int> { firstToken.line...lines.upperBound + 1 }
  /// The enclosing type, the name, and a function's argument labels and types.
  package var key: String { "\(owner ?? "").\(function?.signature ?? name)" }
  /// The text of each token, without comments or formatting.
  package var code: [String] { tokens.code }

  package var isStoredProperty: Bool {
    guard keyword == "var" || keyword == "let" else { return false }
    let rest = tokens.drop { $0.text != "{" && $0.text != "=" }.prefix(2).map(\.text)
    return rest.first != "{" || rest.last == "willSet" || rest.last == "didSet"
  }

  /// The body of a function, or of a computed property that has only an implicit getter.
  package var body: SourceFile.Function? {
    guard keyword == "var", !isStoredProperty else { return function }
    let braces = tokens.drop { $0.text != "{" }
    let accessors = ["get", "set", "mutating", "nonmutating"]
    guard braces.last?.text == "}", !accessors.contains(braces.dropFirst().first?.text ?? "")
    else { return nil }
    return SourceFile.Function(
      name: name, labeledName: name, signature: name, parameterNames: [], result: ["->"],
      line: line, start: tokens.startIndex, tokens: braces)
  }

  /// Whether the declaration's lines can be moved to an extension.
  package var isMovable: Bool {
    owner != nil && hasOwnLines && !isStoredProperty && keyword != "case"
  }

  /// Returns whether the declaration has a modifier. `private(set)` doesn't count as `private`.
  package func has(_ modifier: String) -> Bool {
    modifiers.indices.contains {
      modifiers[$0].text == modifier && modifiers[($0 + 1)...].first?.text != "("
    }
  }
}

extension [Declaration] {
  /// Returns the declarations with the same enclosing type and signature as `original`.
  ///
  /// Effects and result types only break ties, since a learner may drop `async` or `throws`.
  package func matching(_ original: Declaration) -> [Declaration] {
    let candidates = filter { $0.name == original.name && $0.key == original.key }
    let exact = candidates.filter {
      $0.function?.result == original.function?.result && $0.has("static") == original.has("static")
    }
    return exact.isEmpty ? candidates : exact
  }

  /// Returns the declarations that `tokens` refers to, by either a bare or a qualified name.
  package func used(in tokens: ArraySlice<Token>) -> [Declaration] {
    let owners: Set<String> = ["self", "Self", "State", "SessionStore"]
    var words: Set<String> = []
    for index in tokens.indices {
      // The last dot of a range operator doesn't introduce a member.
      let isMember = tokens[..<index].reversed().prefix { $0.text == "." }.count == 1
      let hasOwner = owners.contains(
        tokens[..<index].dropLast().last { $0.text != "?" }?.text ?? "")
      if !isMember || hasOwner { words.insert(tokens[index].text) }
    }
    return filter { words.contains($0.name) }
  }
}
