internal import Feedback
internal import Platform
internal import SwiftSource

/// Explanations for unknown names and for syntax borrowed from other languages.
extension DiagnosticExplainer {
  /// The Swift equivalents of keywords from Python, JavaScript, and Kotlin.
  private static let keywordEquivalents = [
    "None": "nil", "null": "nil", "undefined": "nil", "True": "true", "False": "false",
    "this": "self", "const": "let", "elif": "else if", "def": "func", "fun": "func",
  ]

  /// Advice for other languages' keywords and built-ins, including those in `keywordEquivalents`.
  ///
  /// Don't add a word that an answer might use as a name, such as `match`, `range` or `sum`.
  private static let foreignKeywords: [String: String] = [
    "and": "Swift uses `&&` instead of `and`.", "or": "Swift uses `||` instead of `or`.",
    "not": "Swift uses `!` instead of `not`.", "mut": "Swift uses `var` instead of `let mut`.",
    "enumerate": "Write `names.enumerated()`.", "lambda": "Swift's closure syntax is `{ x in … }`.",
    "float": "Write `Double(…)`.",
    "Math": "`min(a, b)` and `max(a, b)` are global functions in Swift.",
    "console": "Write `print(…)`.", "fmt": "Write `print(…)`.", "println": "Write `print(…)`.",
    "System": "Write `print(…)`.",
  ].merging(keywordEquivalents.mapValues { "The Swift equivalent is `\($0)`." }) { $1 }

  /// The keywords that can explain a syntax error. The others are also typos.
  private static let unmistakableKeywords: Set<String> = [
    "and", "not", "mut", "lambda", "const", "elif", "def", "fun",
  ]

  var isUnexpectedToken: Bool { message.hasPrefix("expected ") }
  var isRunOnStatement: Bool { message.hasPrefix("consecutive statements") }

  /// The characters that a chat program or a word processor substitutes, and what was typed.
  private static let lookalikes: [String: String] = [
    "‐": "-", "‑": "-", "–": "-", "—": "-", "−": "-", "…": "...", "→": "->", "≤": "<=", "≥": ">=",
    "≠": "!=", "×": "*", "（": "(", "）": ")", "，": ",", "：": ":", "；": ";",
  ]

  var lookalikeAdvice: String? {
    for token in tokens where token.line == lineNumber {
      guard let typed = Self.lookalikes[token.text] else { continue }
      return "Type `\(typed)` in place of `\(token.text)`, which is a different character. Chat "
        + "programs and word processors often substitute it."
    }
    return nil
  }

  var keywordAdvice: String? {
    let isUnknownName = mentions("cannot find", "in scope")
    let isSyntaxError =
      isUnexpectedToken || isRunOnStatement
      || message.hasPrefix("found an unexpected second identifier")
    if isSyntaxError {
      // Loops have advice of their own, and at the start of a line, `or` is a typo for `for`.
      if precedingTokens.first == "for" { return nil }
      if nextToken == "or" { return Self.foreignKeywords["or"] }
      return adjacentTokens.first(where: Self.unmistakableKeywords.contains)
        .flatMap { Self.foreignKeywords[$0] }
    }
    guard isUnknownName, let name = quotedNames.first else { return nil }
    if let advice = Self.foreignKeywords[name] { return advice }
    let operand: String? = precedingTokens.last { $0 != "=" && $0 != "!" }
    if ["follower", "candidate"].contains(name), operand == "role" {
      return "Enum cases need a leading dot: `.\(name)`."
    }
    if ["Date", "ContinuousClock"].contains(name) {
      return chapter == 1
        ? "Use the injected `clock` instead of the system clock." : "Nothing here needs a clock."
    }
    if ["DispatchQueue", "Thread", "NSLock", "DispatchSemaphore"].contains(name) {
      return switch chapter {
      case 1: "Run blocking code with `threads.run { … }`."
      case 2:
        "The actor already runs one task at a time. To synchronize threads, use "
          + "`lastTicket.withLock { … }`."
      default:
        "The actor already runs one task at a time, so you don't need a thread or a lock here."
      }
    }
    return nil
  }

  /// Advice for an unmatched bracket. Other typos cause the same errors, so this counts them.
  var bracketAdvice: String? {
    for (open, close) in [("(", ")"), ("[", "]"), ("{", "}")] {
      let unclosed: Int = tokens.count { $0.text == open } - tokens.count { $0.text == close }
      let start = notes.first { $0.message.contains("to match this opening '\(open)'") }
      if unclosed > 0, let start, start.line < lineNumber {
        return "The `\(open)` on line \(start.line) is never closed."
      }
      if unclosed > 0, open == "{", nextToken == "else" { return "A `}` is missing before `else`." }
      if unclosed < 0, isRunOnStatement, nextToken == close {
        return "This `\(close)` has no matching `\(open)`."
      }
    }
    return nil
  }

  /// Advice for loops, conditions, and literals that use another language's syntax.
  var syntaxAdvice: String? {
    if mentions("found 'async' in expression") {
      return "To start a call without waiting for it, write `async let one = …`."
    }
    let commentStart = notes.first { $0.message.contains("comment started here") }
    if mentions("unterminated '/*' comment"), let commentStart {
      return "The comment starts on line \(commentStart.line). Close it with `*/`."
    }
    if isRunOnStatement, line.trimmed.hasPrefix("#") {
      return "Comments start with `//` in Swift."
    }
    if mentions("can only be used in a non-local scope") {
      return
        "This declaration is nested inside another function. Move it out, or keep only its body."
    }
    if mentions("C-style for statement") || mentions("expected 'in' after for-each pattern")
      || mentions("second identifier in constant declaration") && lineContains("for")
    {
      return "Write `for name in names { … }`. If you need the index, write `for (index, name) in "
        + "names.enumerated() { … }`."
    }
    if let comprehensionAdvice { return comprehensionAdvice }
    if message.hasPrefix("expected '{'"), line.hasSuffix(":") {
      return "Swift requires `{ … }` around the body, even if it's a single line."
    }
    if mentions("the 'do' keyword is used to specify a 'catch' region") {
      return "Write `do { … } catch { … }`, with `try` before each call that can throw."
    }
    let nextTokens = tokens[index...].prefix(2).map(\.text)
    if isRunOnStatement, nextTokens == [":", "="] {
      return "Swift has no `:=`. Write `let name = …` or `var name = …`."
    }
    if mentions("for-in loop requires 'Int'") {
      return "You can't iterate over a number. Use a range: `0..<count`."
    }
    if mentions("for-in loop requires", "TaskGroup<") {
      let keywords = mentions("ThrowingTaskGroup<") ? "for try await" : "for await"
      return "A task group is an async sequence. Use `\(keywords)`."
    }
    return nil
  }

  private static let patternMatchingAdvice =
    "To match an enum case and get its value, write `if case .name(let value) = outcome { … }`."

  /// The Swift equivalents of other languages' collection members.
  private static let foreignMembers: [String: String] = [
    "length": "count", "size": "count", "len": "count", "push": "append(…)", "clear": "removeAll()",
    "shift": "removeFirst()", "includes": "contains(…)", "has": "contains(…)",
    "indexOf": "firstIndex(of: …)", "toString": "description",
    "some": "contains { … }", "every": "allSatisfy { … }",
  ]

  var memberAdvice: String? {
    if mentions("has no member"), let type = quotedNames.first, let name = quotedNames.last {
      let isSet = type.hasPrefix("Set<")
      if type.hasPrefix("["), type.contains(" : ") { return dictionaryAdvice(name) }
      let isCollection = isSet || type.hasPrefix("[")
      if isCollection, ["add", "append", "push"].contains(name) {
        return "Write `\(isSet ? "insert" : "append")(…)`."
      }
      if name == "pop" { return "Write `removeFirst()` or `removeLast()`." }
      if isCollection, let equivalent = Self.foreignMembers[name] {
        return "Write `\(equivalent)`."
      }
    }
    // Collections have other methods with these names, so adding the label may not help.
    if mentions("missing argument label"), !lineContains("contains", "remove") {
      let labels = (quotedNames.first ?? "").split(separator: ":").map { "\($0): …" }
      return "Add the argument labels: `\(labels.joined(separator: ", "))`."
    }
    if mentions("extraneous argument label"), let label = quotedNames.first {
      return "Remove the label `\(label)`."
    }
    if mentions("no exact matches in call to instance method 'remove'") {
      return "`remove(at: …)` takes an index. Find it with `firstIndex { … }`."
    }
    if let match = message.firstMatch(of: /member '(\w+)\((\w+:)/) {
      return "Write `.\(match.1)(\(match.2) …)`."
    }
    if mentions("member '", "expects argument of type"), line.contains("=") {
      return Self.patternMatchingAdvice
    }
    if mentions("'continue' is only allowed") || mentions("'break' is only allowed") {
      return "A closure can't control the loop around it. Use `return` to exit the closure."
    }
    if mentions("function is unused") { return "Add `()` to call the function." }
    return nil
  }

  private func dictionaryAdvice(_ member: String) -> String? {
    switch member {
    case "get", "getOrDefault": "Look up a key with a subscript: `values[key]`."
    case "items": "Write `for (key, value) in values { … }`."
    case "pop", "delete": "Write `removeValue(forKey: …)`."
    case "has", "containsKey", "includes": "Write `values[key] != nil`."
    case "append", "add", "put", "set", "insert", "push": "Write `values[key] = …`."
    default: Self.foreignMembers[member].map { "Write `\($0)`." }
    }
  }

  /// Advice on where to find the definition of the workbook type that the error mentions.
  var declarationAdvice: String? {
    let type =
      mentions("has no member")
      ? quotedNames.first : mentions("cannot convert") ? quotedNames.last : nil
    guard let type, !["T", "T?"].contains(quotedNames.first), let position = declaration(of: type)
    else { return nil }
    let name = type.split { !$0.isLetter && $0 != "." }.last ?? ""
    return "See \(position) for the definition of `\(name)`."
  }

  /// Advice for a missing type, value, `return`, or `case`.
  var omissionAdvice: String? {
    if mentions("empty collection literal requires an explicit type") {
      return text(at: index + 1) == ":"
        ? "An empty dictionary needs a type annotation: `var values: [Key: Value] = [:]`."
        : "An empty array needs a type annotation: `var texts: [String] = []`."
    }
    if mentions("used before being initialized") {
      return "Give the variable an initial value where you declare it, such as `= []` or `= 0`."
    }
    if mentions("closure captures", "before it is declared") {
      return "`\(quotedNames.first ?? "It")` is declared later in the function. Move this code "
        + "below its declaration."
    }
    if mentions("missing return") {
      return notes.contains { $0.message.contains("return the last expression") }
        ? "Add `return` before the last expression."
        : "At least one code path ends without a `return`."
    }
    if mentions("switch must be exhaustive") {
      let missing = notes.compactMap { $0.message.firstMatch(of: /add missing case: '(\.\w+)/) }
        .map { $0.1 == ".none" ? "`nil`" : "`\($0.1)`" }
      return missing.isEmpty ? nil : "Add a `case` for \(missing.joined(separator: ", "))."
    }
    if mentions("failed to produce diagnostic for expression") {
      if lineContains("onTermination") { return "Write `{ _ in … }` after `onTermination =`." }
      if lineContains("withLock") {
        return
          "The closure must return the number. Update it on one line, and `return` it on the next."
      }
      return "The compiler couldn't diagnose this expression. Split it into several lines, with a "
        + "`let` for each part."
    }
    return nil
  }
}
