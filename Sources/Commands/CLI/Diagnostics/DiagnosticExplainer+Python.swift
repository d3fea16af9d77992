internal import SwiftSource

/// Explanations for Python's patterns, built-in functions, and collection syntax.
extension DiagnosticExplainer {
  var patternAdvice: String? {
    let isUnknownName: Bool = mentions("cannot find", "in scope")
    guard isUnknownName || mentions("expression pattern of type"),
      nextToken.first?.isLowercase == true,
      let keyword = tokens[..<index].lastIndex(where: { $0.text == "case" })
    else { return nil }
    let pattern: [String] = outermostTokens(in: keyword + 1..<index)
    if isUnknownName, pattern.isEmpty || pattern == ["let"], text(at: index + 1) == "(" {
      return "Enum cases need a leading dot: `.\(nextToken)`."
    }
    let hasEnded: Bool = pattern.contains { [":", "=", "where", "in"].contains($0) }
    let isWholeArgument: Bool =
      ["(", ",", ":"].contains(text(at: index - 1))
      && [")", ",", "?"].contains(text(at: index + 1))
    // An enum's declaration has `case` too, but no dot.
    guard !hasEnded, isWholeArgument, pattern.contains(".") else { return nil }
    return "A pattern needs `let` before each name that it binds: `let \(nextToken)`."
  }

  /// Advice for calling one of Python's built-in functions.
  var builtInAdvice: String? {
    guard mentions("cannot find", "in scope"), text(at: index + 1) == "(" else { return nil }
    let hasArguments: Bool = text(at: index + 2) != ")"
    switch nextToken {
    case "len":
      return "Swift has no `len`. A collection's size is a property: `\(argument ?? "….")count`."
    case "range" where text(at: index - 1) == "in":
      return "Write a range with an operator: `0..<count`."
    case "dict" where !hasArguments: return "An empty dictionary is `[:]`."
    case "list" where !hasArguments, "set" where !hasArguments:
      return "An empty array or set is `[]`."
    default: return nil
    }
  }

  /// The call's argument followed by a dot, if it's only a name or a chain of members.
  private var argument: String? {
    guard let closing = closingBracket(for: index + 1) else { return nil }
    let code: String = tokens[index + 2..<closing].map(\.text).joined()
    return code.wholeMatch(of: /[\w.]+/) == nil ? nil : code + "."
  }

  var comprehensionAdvice: String? {
    guard isUnexpectedToken || isRunOnStatement, line.contains(/[^\s{};]\s+for \w+ in\b/)
    else { return nil }
    return line.contains(/\{\s*\w+\s*:/)
      ? "Swift has no dictionary comprehensions. Write `values[key] = …` in a loop."
      : "Swift has no list comprehensions. Start with an empty array and append to it in a loop."
  }

  /// Advice for Python's `//`, which hides the rest of its line, so the error may be on the next.
  var floorDivisionAdvice: String? {
    guard isUnexpectedToken else { return nil }
    let previousLine: Int = index > 0 ? tokens[index - 1].line : lineNumber
    let division: Int? = [lineNumber, previousLine].first {
      file.lines[$0 - 1].contains(/[\w)\]]\s*\/\/\s*\d+\s*([)\]{+]|else)/)
    }
    guard let division else { return nil }
    return "On line \(division), `//` starts a comment. Divide integers with `/`."
  }

  /// Whether the error is just after the `del` in `del values[key]`.
  var isDelStatement: Bool {
    isRunOnStatement && text(at: index - 1) == "del" && line.contains("[")
  }

  /// Whether the error is at the `in` of a condition or a result, such as `key in values`.
  var isMembershipTest: Bool {
    guard nextToken == "in", isUnexpectedToken || isRunOnStatement else { return false }
    let statement: [String] = tokens[statementStart..<index].map(\.text)
    return !statement.contains("for")
      && ["if", "guard", "while", "return", "="].contains(where: statement.contains)
  }

  /// Whether the error is at the colon of `{key: value}`.
  var isDictionaryInBraces: Bool {
    isRunOnStatement && nextToken == ":" && text(at: index - 2) == "{"
  }

  var collectionSyntaxAdvice: String? {
    if isDelStatement {
      return "Swift has no `del`. For an array, use `remove(at: …)`. For a dictionary, use "
        + "`removeValue(forKey: …)`."
    }
    if isMembershipTest {
      return "Swift has no `in` operator. For an array or a set, use `contains(…)`. For a "
        + "dictionary, write `values[key] != nil`."
    }
    if isDictionaryInBraces, text(at: index - 3) == "=" {
      return "Braces make a closure. A dictionary literal has square brackets: `[key: value]`."
    }
    return emptyBracesAdvice
  }

  private var emptyBracesAdvice: String? {
    guard mentions("() -> ()") || mentions("does not accept a closure") else { return nil }
    let closure: String = "`{}` is an empty closure."
    // In a comparison, the error is at the operator.
    let start: Int = ["=", "!"].contains(nextToken) ? index + 2 : index
    if hasEmptyBraces(at: start) {
      let types: [String] = quotedNames
      if types.contains(where: { $0.hasPrefix("[") && $0.contains(" : ") }) {
        return "\(closure) An empty dictionary is `[:]`."
      }
      let isList: Bool = types.contains { $0.hasPrefix("[") || $0.hasPrefix("Set<") || $0 == "Log" }
      return isList ? "\(closure) Write `[]`." : nil
    }
    // Without a type annotation, the declaration compiles, and the error is where it's used.
    let names: [String] = [index - 2, index - 1, index].map(text(at:))
    let declaration: Int? = tokens.indices.last { position in
      ["let", "var"].contains(text(at: position - 1)) && names.contains(text(at: position))
        && text(at: position + 1) == "=" && hasEmptyBraces(at: position + 2)
    }
    guard let declaration else { return nil }
    return "On line \(tokens[declaration].line), \(closure) Declare an empty dictionary with its "
      + "key and value types: `var \(text(at: declaration)): [Key: Value] = [:]`."
  }

  private func hasEmptyBraces(at position: Int) -> Bool {
    text(at: position) == "{" && text(at: position + 1) == "}"
  }
}
