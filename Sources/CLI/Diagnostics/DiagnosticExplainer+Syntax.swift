internal import Platform
internal import SwiftSource

/// Words and signs of other languages, and names.
extension DiagnosticExplainer {
  /// What Swift has for a word of Python, Go, JavaScript, Java, Kotlin or Rust.
  private static let foreignKeywords: [String: String] = [
    "and": "In Swift, “and” is `&&`.", "or": "In Swift, “or” is `||`.",
    "not": "In Swift, “not” is `!`.",
    "None": "In Swift, this is `nil`.", "null": "In Swift, this is `nil`.",
    "undefined": "In Swift, this is `nil`.",
    "True": "In Swift, this is `true`.", "False": "In Swift, this is `false`.",
    "this": "In Swift, this is `self`.", "const": "In Swift, this is `let`.",
    "val": "In Swift, this is `let`.", "final": "In Swift, this is `let`.",
    "mut": "In Swift, `var` stands in place of `let mut`.",
    "new": "In Swift, an object is made without `new`: `Name()`.",
    "raise": "In Swift, this is `throw`.", "except": "In Swift, this is `catch`.",
    "elif": "In Swift, this is `else if`.", "match": "In Swift, this is `switch`.",
    "def": "In Swift, this is `func`.", "function": "In Swift, this is `func`.",
    "fn": "In Swift, this is `func`.", "fun": "In Swift, this is `func`.",
    "del": "`values[key] = nil` takes a key out of a dictionary.",
    "len": "The length of a list is its `count`: `names.count`.",
    "range": "Numbers in a row are written `0..<count`, or `1...count` with the last one.",
    "enumerate": "Write `names.enumerated()`.",
    "lambda": "A closure is written `{ x in … }`.",
    "float": "Write `Double(…)`.", "str": "Write `String(…)`.", "int": "Write `Int(…)`.",
    "Math": "`min(a, b)` and `max(a, b)` stand alone.",
    "console": "Write `print(…)`.", "fmt": "Write `print(…)`.", "println": "Write `print(…)`.",
    "System": "Write `print(…)`.",
    "yield": "A stream is given a value with `continuation.yield(…)`.",
    "go": "What is to run beside the rest is a child of a task group: `group.addTask { … }`.",
    "it": "In Swift, this is `$0`.", "sum": "`numbers.reduce(0, +)` adds up a list.",
    "gather": "To wait for several at once, write `async let`, or use a task group.",
    "Promise": "To wait for several at once, write `async let`, or use a task group.",
  ]

  /// Cases that are written with a dot.
  private static let enumCases: Set = [
    "follower", "candidate", "leader", "unknown", "refused", "accepted", "applied", "done", "read",
    "write", "put", "get", "delete", "compareAndSet", "expired", "registered", "deleted", "swapped",
  ]

  var keywordAdvice: String? {
    let isInScope = mentions("cannot find", "in scope")
    let isSyntax =
      message.hasPrefix("expected ") || message.hasPrefix("consecutive statements")
      || message.hasPrefix("found an unexpected second identifier")
    guard isInScope || isSyntax else { return nil }
    // Where the compiler does not understand a line, a name in it need not be the reason.
    let named = isInScope ? quoted.prefix(1) : adjacentTokens.filter { $0 != "this" }[...]
    let isLoop = isSyntax && line.trimmed.hasPrefix("for")
    if !isLoop, let words = named.lazy.compactMap({ Self.foreignKeywords[$0] }).first {
      return words
    }
    guard isInScope, let name = named.first else { return nil }
    if name == "=>" { return "A closure is written `{ x in … }`." }
    if let place = precedingTokens.lastIndex(of: "case"),
      precedingTokens[place...].allSatisfy({ $0 != ":" && $0 != "=" })
    {
      return "Write `let` before the names that this `case` is to fill: `let \(name)`."
    }
    if isDeclared(name, with: "let") || isDeclared(name, with: "var") {
      return "`\(name)` is declared inside of a `{ … }`, and gone after it. Declare it before."
    }
    if Self.enumCases.contains(name.lowercased()), chapter > 1 {
      return "Write a dot before it: `.\(name.lowercased())`."
    }
    if name == "Reply" {
      return "Say to what: `\(chapter == 2 ? "Count" : "RequestVote").Reply(…)`."
    }
    if ["Date", "Timer", "ContinuousClock"].contains(name) {
      return chapter == 1 ? "Time is handed in: use `clock`." : "Nothing here needs a clock."
    }
    if ["DispatchQueue", "Thread", "NSLock", "DispatchSemaphore"].contains(name) {
      return switch chapter {
      case 1: "For what blocks a thread, there is `threads.run { … }`."
      case 2: "The actor lets in one task at a time. For threads there is `tickets.withLock { … }`."
      default: "The actor lets in one task at a time. Nothing here needs a thread or a lock."
      }
    }
    return nil
  }

  /// Loops, conditions and lists as other languages write them.
  var syntaxAdvice: String? {
    if let open = notes.first(where: { $0.message.contains("to match this opening") }),
      open.line < lineNumber
    {
      let sign = open.message.contains("'('") ? "(" : open.message.contains("'['") ? "[" : "{"
      return "The `\(sign)` in line \(open.line) is not closed."
    }
    if mentions("found 'async' in expression") {
      return "To begin something and go on, write `async let one = …`."
    }
    if message.hasPrefix("expected "), nextToken == "let" { return Self.patternMatchingAdvice }
    if message.hasPrefix("expected "), nextToken == "else" {
      return "A `}` is missing before `else`."
    }
    if mentions("unterminated '/*' comment"),
      let start = notes.first(where: { $0.message.contains("comment started here") })
    {
      return "It begins in line \(start.line). Write `*/` where it ends."
    }
    if message.hasPrefix("consecutive statements"), nextToken == ",", lineContains("return") {
      return
        "Here a function returns no error beside its value. What `try` stands before throws it on."
    }
    if message.hasPrefix("consecutive statements"), line.trimmed.hasPrefix("#") {
      return "A comment begins with `//`."
    }
    if message.hasPrefix("consecutive statements"), [")", "]"].contains(nextToken) {
      return "There is one `\(nextToken)` too many."
    }
    if mentions("can only be used in a non-local scope") {
      return "This stands inside of another function. Move it out, or write only what is in it."
    }
    if message.hasPrefix("expected "), nextToken == "in" {
      return "Write `names.contains(name)`. For a key of a dictionary: `values[key] != nil`."
    }
    if mentions("C-style for statement") || mentions("expected 'in' after for-each pattern")
      || mentions("second identifier in constant declaration") && lineContains("for")
    {
      return "Write `for name in names { … }`. With places, it is "
        + "`for (place, name) in names.enumerated() { … }`."
    }
    // Not the loop's own line, but a loop inside of brackets.
    let isInside = line.firstMatch(of: /[^\s{};]\s+for \w+ in\b/) != nil
    if isInside, message.hasPrefix("expected ") || message.hasPrefix("consecutive statements") {
      return "A list cannot be made like this. Begin with an empty one, and append in a loop."
    }
    if message.hasPrefix("expected '{'") {
      return "What belongs to it stands in `{ … }`, also if it is a single line."
    }
    if mentions("the 'do' keyword is used to specify a 'catch' region") {
      return "Write `do { … } catch { … }`, with `try` before each call that may fail."
    }
    let ahead = tokens[index...].prefix(2).map(\.text)
    if message.hasPrefix("consecutive statements"), ahead == [":", "="] {
      return "Write `let` or `var` before the name, and `=` behind it."
    }
    if mentions("for-in loop requires 'Int'") {
      return "A number is no list. `0..<count` is one: as many numbers, from 0 on."
    }
    if mentions("for-in loop requires", "TaskGroup<") {
      return mentions("ThrowingTaskGroup<")
        ? "The results come one by one. Write `for try await`."
        : "The results come one by one. Write `for await`."
    }
    return nil
  }

  private static let patternMatchingAdvice =
    "To look what is inside, write `if case .name(let value) = outcome { … }`."

  /// Members that other languages give to lists and dictionaries, and Swift's names for them.
  private static let foreignMembers: [String: String] = [
    "length": "count", "size": "count", "len": "count", "push": "append(…)", "clear": "removeAll()",
    "shift": "removeFirst()", "includes": "contains(…)",
    "has": "contains(…)", "indexOf": "firstIndex(of: …)", "index": "firstIndex(of: …)",
    "toString": "description", "some": "contains { … }", "every": "allSatisfy { … }",
  ]

  var memberAdvice: String? {
    if mentions("has no member"), let type = quoted.first, let name = quoted.last {
      let isSet = type.hasPrefix("Set<")
      if type.hasPrefix("["), type.contains(" : ") { return dictionaryAdvice(name) }
      if ["add", "append", "push"].contains(name), isSet || type.hasPrefix("[") {
        return "Write `\(isSet ? "insert" : "append")(…)`."
      }
      if name == "pop" { return "Write `removeFirst()` or `removeLast()`." }
      let isList = isSet || type.hasPrefix("[")
      if isList, let other = Self.foreignMembers[name] { return "Write `\(other)`." }
      if name.first?.isUppercase == true { return "Names of cases begin with a small letter." }
    }
    if mentions("missing argument label") {
      if lineContains("contains") {
        return "To ask a dictionary for a key, write `values[key] != nil`."
      }
      if lineContains("remove") { return "`values[key] = nil` takes a key out of a dictionary." }
      let labels = (quoted.first ?? "").split(separator: ":").map { "\($0): …" }
      return "Write the names as well: `\(labels.joined(separator: ", "))`."
    }
    if mentions("extraneous argument label"), let label = quoted.first {
      return "Leave out `\(label)`."
    }
    if mentions("no exact matches in call to instance method 'remove'") {
      return "`remove(at: …)` wants a place. `firstIndex { … }` finds it."
    }
    if let match = message.firstMatch(of: /member '(\w+)\((\w+:)/) {
      return "Write `.\(match.1)(\(match.2) …)`."
    }
    if mentions("member '", "expects argument of type"), line.contains("=") {
      return Self.patternMatchingAdvice
    }
    if mentions("'continue' is only allowed") || mentions("'break' is only allowed") {
      return "A closure is no part of the loop around it. `return` ends it."
    }
    if mentions("anonymous closure argument not contained") {
      return "`$0` stands inside of braces: `{ $0.… }`."
    }
    if mentions("get-only"), lineContains("log") {
      return "A log is changed with `append(…)` and `truncate(after: …)`."
    }
    if mentions("get-only"), lineContains("votes") { return "This is a set: `votes.insert(…)`." }
    if mentions("function is unused") { return "To call it, write `()` behind it." }
    return nil
  }

  private func dictionaryAdvice(_ member: String) -> String? {
    switch member {
    case "get", "getOrDefault": "A dictionary is asked with brackets: `values[key]`."
    case "items", "entries": "Write `for (key, value) in values { … }`."
    case "has", "containsKey", "includes": "Write `values[key] != nil`."
    case "append", "add", "put", "set", "insert", "push": "Write `values[key] = …`."
    default: Self.foreignMembers[member].map { "Write `\($0)`." }
    }
  }

  /// Where the workbook's own type is declared that the compiler speaks of, for those who look for
  /// something that it does not have.
  var declarationAdvice: String? {
    let type =
      mentions("has no member") ? quoted.first : mentions("cannot convert") ? quoted.last : nil
    guard let type, !["T", "T?"].contains(quoted.first), let place = declaration(of: type) else {
      return nil
    }
    let name = type.split { !$0.isLetter && $0 != "." }.last ?? ""
    return "What `\(name)` has stands in \(place)."
  }

  /// What is missing at the end of something, or comes too late.
  var omissionAdvice: String? {
    if mentions("empty collection literal requires an explicit type") {
      return "Say what the list is going to hold: `var texts: [String] = []`."
    }
    if mentions("used before being initialized") {
      return "It has no value yet. Give it one where it is declared, such as `= []` or `= 0`."
    }
    if mentions("cannot convert", "closure result type"), line.contains("sum(") {
      return Self.foreignKeywords["sum"]
    }
    if mentions("generic parameter", "could not be inferred"), lineContains("continuation") {
      return
        "The mistake is inside of this closure: something there is of another type than wanted."
    }
    if mentions("type annotation missing in pattern"), line.contains(",") {
      return "Here a call does not return an error beside its value, but throws it: "
        + "`let text = try await …`."
    }
    if mentions("type annotation missing in pattern") {
      return "Give it a first value: `var total = 0`."
    }
    if mentions("closure captures", "before it is declared") {
      return "`\(quoted.first ?? "It")` begins further down. Move this below."
    }
    if mentions("missing return") {
      return notes.contains { $0.message.contains("return the last expression") }
        ? "Write `return` before the last value."
        : "There is a way through it that ends without `return`."
    }
    if mentions("switch must be exhaustive") {
      let missing = notes.compactMap { $0.message.firstMatch(of: /add missing case: '(\.\w+)/) }
        .map { $0.1 == ".none" ? "`nil`" : "`\($0.1)`" }
      return missing.isEmpty ? nil : "There is no `case` for \(missing.joined(separator: ", "))."
    }
    if mentions("failed to produce diagnostic for expression") {
      if lineContains("onTermination") { return "Write `{ _ in … }` after `onTermination =`." }
      if lineContains("withLock") {
        return
          "The closure has to return the number: change it in one line, and `return` it in the "
          + "next."
      }
      return "The compiler does not know what to say. Make several lines of this one, with a `let` "
        + "for each part."
    }
    return nil
  }
}
