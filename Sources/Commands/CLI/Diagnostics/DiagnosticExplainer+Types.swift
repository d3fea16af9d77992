internal import Feedback
internal import Platform

/// Explanations for type mismatches.
extension DiagnosticExplainer {
  var optionalAdvice: String? {
    if mistakesKeyForRange {
      return "The key is fine, but a dictionary lookup returns an optional. Unwrap it with "
        + "`if let` or `guard let`, and then assign the new value."
    }
    let isOptional =
      mentions("value of optional type", "unwrapped") || mentions("?' conform to 'Ordinal'")
    guard isOptional, !mentions("as a boolean") else { return nil }
    if mentions("unwrapped to refer to member") {
      return "This value is optional, so it may be nil. Use `?.` to access it only when it exists, "
        + "or unwrap it with `if let` or `guard let`."
    }
    if mentions("not unwrapped"), enclosingClosures.first?.contains("addTask") == true {
      return "This child task may return nil. Make the group's result type optional: `of: …?.self`."
    }
    // An `Int` in a dictionary is probably a count, so 0 is a sensible default.
    let isCount = quotedNames.last == "Int" && nextToken == "["
    return "This value is optional, so it may be nil. Unwrap it with `if let` or `guard let`"
      + (isCount ? ", or give the subscript a default: `[…, default: 0]`." : ".")
  }

  /// Whether the compiler read a dictionary lookup as a slice.
  ///
  /// It does that for `nextIndex[peer] -= 1`, because a method has the same name as the dictionary.
  private var mistakesKeyForRange: Bool {
    guard let key = message.firstMatch(of: /'([^']+)' conform to 'RangeExpression'/)?.1 else {
      return false
    }
    return otherMessages.contains { $0.contains("'Slice<Dictionary<\(key),") }
  }

  private static let numericTypes: Set = [
    "Int", "Double", "UInt8", "UInt32", "UInt64", "Int64", "Float",
  ]

  private var unwrappedTypes: [String] {
    quotedNames.map { $0.hasSuffix("?") ? String($0.dropLast()) : $0 }
  }

  /// Advice for using a term or a log index in a way that `Ordinal` doesn't support.
  var ordinalAdvice: String? {
    // In a condition, a single `|` or `&` makes its operands look like numbers.
    guard !line.contains(" | "), !line.contains(" & ") else { return nil }
    let ordinals = ["LogIndex", "Term"]
    if ordinals.allSatisfy(unwrappedTypes.contains) {
      return "`Term` and `LogIndex` are different types, so you can't combine them or use one in "
        + "place of the other."
    }
    guard let type = ordinals.first(where: isUsedAsInteger) else { return nil }
    return "`\(type)` is its own type. You can add or subtract an `Int`, which gives another "
      + "`\(type)`. For anything else, convert with `.number` and `\(type)(…)`."
  }

  private func isUsedAsInteger(_ type: String) -> Bool {
    if mentions("no exact matches"), mentions("to subscript") || mentions("to initializer") {
      // Only the notes name the argument's type.
      return notes.contains { $0.message.contains("requires") && $0.message.contains("'\(type)'") }
    }
    return unwrappedTypes.contains(type)
      && (mentions("requires") || mentions("applied to two '\(type)'")
        || unwrappedTypes.contains(where: Self.numericTypes.contains))
  }

  var numericAdvice: String? {
    let types = unwrappedTypes
    let noConversion = "Swift doesn't convert between numeric types implicitly."
    let isNumber = types.dropLast().contains { ["Int", "UInt32"].contains($0) }
    if chapter == 5, isNumber, let expected = types.last {
      let isBytes = ["UInt8", "[UInt8]", "Array<UInt8>"].contains(expected)
      if mentions("binary operator"), isBytes || types.contains("UInt32") {
        return "\(noConversion) Use `Int(…)` to convert, or `UInt32(…).bytes` to encode a number "
          + "for a file."
      }
      if isBytes { return "A file stores bytes. Use `UInt32(…).bytes` to encode a number." }
    }
    let mixed = types.filter(Self.numericTypes.contains)
    guard let expected = mixed.last, Set(mixed).count > 1 else { return nil }
    return mentions("binary operator")
      ? "\(noConversion) Wrap the other operand in `\(mixed[0])(…)`."
      : "\(noConversion) Wrap this value in `\(expected)(…)`"
        + (mixed[0] == "Double" && expected == "Int"
          ? " only if you mean to drop its fraction." : ".")
  }

  var conversionAdvice: String? {
    if nextToken == "{", precedingTokens.last == "=", quotedNames.contains(where: isSet) {
      return "Braces make a closure. A set literal has square brackets: `[a, b]`."
    }
    let metatype = quotedNames.first { $0.hasSuffix(".Type") }
    if let type = metatype?.split(separator: ".").dropLast().last, type.hasSuffix("Error") {
      return "`\(type)` is a type. Write `\(type)()` to create an instance."
    }
    if mentions("initializer call after type name"), precedingTokens.suffix(2) == ["of", ":"] {
      return "To pass a type as an argument, add `.self`, as in `String.self`."
    }
    guard let from = quotedNames.first, let to = quotedNames.dropFirst().first,
      mentions("cannot convert") || mentions("cannot assign value")
    else { return comparisonAdvice }
    if mentions("closure result type"), from == "()" {
      return "This closure must return a `\(to)`, but it returns nothing."
        + (chapter == 1
          ? " The child task that sleeps has no result to return, so have it throw after it wakes "
            + "up." : "")
    }
    if from.hasPrefix("Task<") {
      let keywords = from.hasSuffix("Never>") ? "await" : "try await"
      return
        "This is the task, not its result. Use `\(keywords) task.value` to wait for the result."
    }
    if mentions("closure result type"), enclosingClosures.first?.contains("addTask") == true {
      return "The child tasks return a different type than the one you passed to `of:`."
    }
    return collectionConversionAdvice(from, to) ?? valueConversionAdvice(from, to)
  }

  private func isSet(_ type: String) -> Bool { type.hasPrefix("Set<") }

  private func collectionConversionAdvice(_ from: String, _ to: String) -> String? {
    if from.hasPrefix("ArraySlice<") {
      if to.hasPrefix("[") {
        return "This is an `ArraySlice`, not an `Array`. Convert it with `Array(…)`."
      }
      return chapter == 5 ? "Use `UInt32(…)` to decode these bytes as a number." : nil
    }
    if to.hasPrefix("ArraySlice<") {
      return "This needs an `ArraySlice`, such as `bytes[start..<end]`."
    }
    if from.hasPrefix("[["), to.hasPrefix("["), !to.hasPrefix("[[") {
      return "This is an array of arrays. Replace `map` with `flatMap` to get a single array."
    }
    if from.hasPrefix("("), to.hasPrefix("["), !from.contains("->"), !from.contains(":") {
      return "Array literals use square brackets: `[one, two]`."
    }
    if from == "[\(to)]", lineContains("append") {
      return "This is an array. Use `append(contentsOf: …)` to add all of its elements."
    }
    if from.hasPrefix("["), to == "Bool" {
      return "A condition must be a `Bool`. To test whether an array has elements, write "
        + "`!names.isEmpty`."
    }
    if from.hasPrefix("[("), to == "[String]" {
      return "This is an array of tuples. Use `.map { $0.1 }` to get the second element of each."
    }
    return to.hasPrefix("ClosedRange<") ? "Write a closed range with three dots: `1...9`." : nil
  }

  private func valueConversionAdvice(_ from: String, _ to: String) -> String? {
    if let name = from.firstMatch(of: /[(,] ?(\w+):/)?.1, from.contains("\(name): \(to)") {
      return "This is a tuple. Use `.\(name)` to get the element you need."
    }
    if from == "String", ["Role", "CounterEvent"].contains(to) {
      return "This is an enum case, so write it with a leading dot and no quotes: "
        + (to == "Role" ? "`.follower`." : "`.read(1)`.")
    }
    if to.hasSuffix(".Reply"), !from.contains("Reply") { return "Create a reply with `\(to)(…)`." }
    if ["Void", "()"].contains(from), to.contains("->") {
      return "The `()` calls the function immediately. Remove it to refer to the function itself."
    }
    if from == "Duration", to == "UInt64", chapter == 1 {
      return "Sleep on the injected clock: `clock.sleep(for: …)`."
    }
    if to == "Outcome", from.hasSuffix("Response") || from.hasSuffix("Answer") {
      return lineContains("return") && lineContains("apply") && chapter == 4
        ? "A command has to be committed before it's applied. Propose it, and wait for its "
          + "`Outcome`."
        : "Wrap the response in `.applied(…)` to make it an `Outcome`."
    }
    if from.hasPrefix("CheckedContinuation<") || from.contains("CheckedContinuation<Void, Never>"),
      to.contains("CheckedContinuation<")
    {
      return to.contains("any Error>")
        ? "This continuation can throw, so use `withCheckedThrowingContinuation`."
        : "This continuation never throws, so use `withCheckedContinuation`."
    }
    return involvesDictionaryElement ? Self.dictionaryElementAdvice : nil
  }

  private static let dictionaryElementAdvice =
    "Each element of a dictionary is a tuple with a `key` and a `value`."

  /// Whether a dictionary element is being used as if it were just its key or its value.
  private var involvesDictionaryElement: Bool { quotedNames.contains { $0.hasPrefix("(key: ") } }

  private var comparisonAdvice: String? {
    if involvesDictionaryElement { return Self.dictionaryElementAdvice }
    // For `votes += 1`, the compiler assumes that a term or a log index was intended.
    if mentions("cannot be applied", "'Set<", "'Int'") || mentions("'Set<", "'Ordinal'") {
      return "This is a set. Use `insert(…)` to add an element and `count` to get its size."
    }
    if mentions("any Account"),
      mentions("cannot be applied to two") || mentions("an instance of a class")
    {
      return "Compare their `id` properties instead."
    }
    if mentions("any InstantProtocol<Duration>"), chapter == 1 {
      return "Use `clock.measure { … }` to time an operation."
    }
    let isComparison = ["==", "!=", "<", "<=", ">", ">="].contains(quotedNames.first)
    if isComparison, mentions("binary operator", "cannot be applied to two") {
      return
        "Values of this type can't be compared directly. Compare one of their properties instead."
    }
    if mentions("cannot conform to 'Comparable'") {
      return "Specify what to sort by: `sorted { $0.… < $1.… }`."
    }
    return mentions("cannot conform to 'Equatable'")
      ? "Search with a predicate: `firstIndex { $0.… == … }`." : nil
  }

  var mutationAdvice: String? {
    guard mentions("is a 'let' constant") || mentions("is immutable"), !quotedNames.isEmpty else {
      return nil
    }
    // In a condition, `=` is a typo for `==`.
    let statement: [String] = precedingTokens.reversed().prefix { $0 != "{" }
    guard !["if", "guard", "while"].contains(where: statement.contains) else { return nil }
    let name = quotedNames.first { !["let", "self"].contains($0) } ?? ""
    if notes.contains(where: { $0.message.contains("explicit 'self.'") })
      || line.trimmed.hasPrefix("\(name) = \(name)") && !isDeclared(name, with: "let")
    {
      return "`\(name)` refers to the parameter. Write `self.\(name)` for the property."
    }
    if mentions("is immutable") {
      return isDeclared(name, with: "var") && line.contains("\(name)[")
        ? "The dictionary may not contain this key. Provide a default: `\(name)[…, default: []]`."
        : nil
    }
    if nextToken == "sort" { return "`sort` works in place. Use `sorted` to get a sorted copy." }
    if chapter == 7, isDeclared(name, with: "let"), !mentions("mutating member"),
      line.contains("\(name).")
    {
      return "Reading a value from a dictionary gives you a copy. Modify it in place: "
        + "`sessions[clientID]?.responses[number] = …`."
    }
    // Assigning to a parameter is as likely to be an assignment that's the wrong way around.
    guard isDeclared(name, with: "let") else { return nil }
    return "A `let` constant can't change. Declare it as `var \(name)`."
  }
}
