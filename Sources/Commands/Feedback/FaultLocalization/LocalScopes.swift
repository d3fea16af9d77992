internal import SwiftSource

/// Finds a file's parameters and local variables, and the tokens that can see each one.
struct LocalScopes {
  struct Local {
    /// The index of the token that declares it.
    let index: Int
    let scope: Range<Int>
  }

  let tokens: [Token]
  /// The index of the innermost opening bracket around each token, or -1 if there's none.
  private(set) var parents: [Int] = []
  private var closers: [Int: Int] = [:]
  private var locals: [String: [Local]] = [:]

  init(_ file: SourceFile) {
    tokens = file.tokens
    var open: [Int] = []
    for (index, token) in tokens.enumerated() {
      if Bracket(token.text) == .closing, let last = open.popLast() { closers[last] = index }
      parents.append(open.last ?? -1)
      if Bracket(token.text) == .opening { open.append(index) }
    }
    let members = Set(file.declarations.map(\.tokens.startIndex))
    for function in file.functions {
      for name in parameterNames(of: function) { bind(name, in: function.tokens.indices) }
    }
    for index in tokens.indices where !members.contains(index) {
      switch self[index] {
      case "let", "var": bindVariables(after: index)
      case "for" where self[parents[index]] == "{": bindLoopVariables(after: index)
      case "func": bind(index + 1, in: max(0, parents[index])..<closer(of: parents[index]))
      case "{": bindClosureParameters(after: index)
      default: break
      }
    }
  }

  /// The text of a token, or an empty string beyond either end of the file.
  subscript(index: Int) -> String { tokens.indices.contains(index) ? tokens[index].text : "" }

  func closer(of open: Int) -> Int { closers[open] ?? tokens.count }

  func isWord(_ index: Int) -> Bool { self[index].first?.isLetter == true || self[index] == "_" }

  /// Returns whether a word is an argument's label, or a parameter's label or name.
  func isLabel(_ index: Int) -> Bool {
    guard self[parents[index]] == "(" else { return false }
    if ["(", ","].contains(self[index - 1]) {
      return self[index + 1] == ":" || isWord(index + 1) && self[index + 2] == ":"
    }
    return self[index + 1] == ":" && isWord(index - 1) && ["(", ","].contains(self[index - 2])
  }

  /// Returns the innermost local that a name would refer to at a token.
  func local(_ name: String, at index: Int) -> Local? {
    locals[name]?.filter { $0.index == index || $0.scope.contains(index) }.max {
      $0.index < $1.index
    }
  }

  /// Returns the token of each parameter's name.
  private func parameterNames(of function: SourceFile.Function) -> [Int] {
    let open = next(["("], from: function.start)
    let starts = (open + 1..<max(open + 1, closer(of: open))).filter {
      $0 == open + 1 || parents[$0 - 1] == open && self[$0 - 1] == ","
    }
    return starts.compactMap { start in [start, start + 1].first { self[$0 + 1] == ":" } }
  }

  /// Returns the first of some words that's in the same brackets as `start`, or else their end.
  private func next(_ words: Set<String>, from start: Int) -> Int {
    let end = closer(of: parents[start])
    return (start..<end).first { parents[$0] == parents[start] && words.contains(self[$0]) } ?? end
  }

  private func startsStatement(_ index: Int) -> Bool {
    index == 0 || ["{", ";"].contains(self[index - 1])
      || tokens[index - 1].line < tokens[index].line && isWord(index)
        && !["=", ",", "guard", "if", "while", "try", "await"].contains(self[index - 1])
  }

  private mutating func bind(_ index: Int, in scope: Range<Int>) {
    guard isWord(index), self[index - 1] != ".", self[index].first?.isUppercase == false else {
      return
    }
    locals[self[index], default: []].append(Local(index: index, scope: scope))
  }

  private mutating func bindVariables(after keyword: Int) {
    // In a pattern such as `.some(let x)`, the statement is outside the parentheses.
    var anchor = keyword
    while self[parents[anchor]] == "(" { anchor = parents[anchor] }
    let block = parents[anchor]
    let siblings = (block + 1..<closer(of: block)).filter { parents[$0] == block }
    let first = siblings.last { $0 <= anchor && (startsStatement($0) || self[$0] == "if") }
    let statement = self[first ?? anchor]
    let hasBlock = ["if", "while", "for"].contains(statement)
    let end = hasBlock ? closer(of: next(["{"], from: anchor)) : endOfCase(around: anchor)
    let stops = [",", "else", "where", hasBlock ? "{" : statement == "case" ? ":" : ";"]
    var name = keyword + 1
    while name < end {
      // The shorthand `if let x` keeps the name of whatever it unwraps.
      if hasBlock || statement == "guard", anchor == keyword, stops.contains(self[name + 1]) {
        return
      }
      let stop = siblings.first { $0 > name && (stops.contains(self[$0]) || startsStatement($0)) }
      let start = min(stop ?? end, end)
      let patternEnd = isWord(name) ? name + 1 : min(start, next(["=", ":"], from: name))
      for index in name..<patternEnd { bind(index, in: start..<end) }
      guard first == keyword, self[start] == "," else { return }
      name = start + 1
    }
  }

  private func endOfCase(around index: Int) -> Int {
    let end = closer(of: parents[index])
    return (index..<end).first {
      parents[$0] == parents[index] && ["case", "default"].contains(self[$0]) && startsStatement($0)
    } ?? end
  }

  private mutating func bindLoopVariables(after keyword: Int) {
    let scope = next(["where", "{"], from: keyword)..<closer(of: next(["{"], from: keyword))
    for index in keyword..<next(["in", "{"], from: keyword) { bind(index, in: scope) }
  }

  private mutating func bindClosureParameters(after open: Int) {
    guard open + 1 < closer(of: open) else { return }
    let end = next(["in", "for", "{", "="], from: open + 1)
    guard self[end] == "in" else { return }
    // Like `if let x`, the capture `[x]` keeps its name.
    for index in open + 1..<end where self[parents[index]] != "[" || self[index + 1] == "=" {
      bind(index, in: end..<closer(of: open))
    }
  }
}
