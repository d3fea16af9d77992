internal import Platform

/// Values of one type where another is wanted.
extension DiagnosticExplainer {
  var optionalAdvice: String? {
    let isOptional =
      mentions("value of optional type", "unwrapped") || mentions("optional type", "as a boolean")
    guard isOptional, !mentions("as a boolean") else { return nil }
    if mentions("unwrapped to refer to member") {
      return "There may be no value (nil). `?.` goes on only where there is one. `if let` or "
        + "`guard let` takes it out."
    }
    if mentions("not unwrapped"), enclosingClosures.first?.contains("addTask") == true {
      return "This child may have no value to return (nil). Say so to the group, with a `?` behind "
        + "the type: `of: …?.self`."
    }
    // A count of something that a dictionary does not know is 0.
    let isCount = quoted.last == "Int" && nextToken == "["
    return "There may be no value (nil). Take it out with `if let` or `guard let`"
      + (isCount ? ", or write what counts in its place: `… ?? 0`." : ".")
  }

  private static let numericTypes: Set = [
    "Int", "Double", "UInt8", "UInt32", "UInt64", "Int64", "Float",
  ]

  /// Terms, indices, and numbers of different types.
  var numericAdvice: String? {
    let types = quoted.map { $0.hasSuffix("?") ? String($0.dropLast()) : $0 }
    let own = types.first { ["LogIndex", "Term"].contains($0) }
    if own == "LogIndex", mentions("'Strideable'") {
      return
        "Indices cannot be counted through like numbers. Go on with `index = index.next`, in a "
        + "`while` loop."
    }
    if let own, mentions("conform to") || types.contains(where: Self.numericTypes.contains) {
      return own == "Term"
        ? "A term is a type of its own, and no number. `term.next` is the term after it."
        : "An index is a type of its own. Write `index.next` or `index.previous`. `LogIndex(…)` "
          + "makes an index of a number, and `index.number` is that number."
    }
    let isNumber = types.dropLast().contains { ["Int", "UInt32"].contains($0) }
    if chapter == 5, isNumber, let wanted = types.last {
      let isBytes = ["UInt8", "[UInt8]", "Array<UInt8>"].contains(wanted)
      if mentions("binary operator"), isBytes || types.contains("UInt32") {
        return
          "Numbers of different types do not mix. `Int(…)` makes an `Int` of the other one. For "
          + "a file, `UInt32(…).bytes` has the bytes of a number."
      }
      if isBytes { return "A file holds bytes. `UInt32(…).bytes` has those of a number." }
    }
    let mixed = types.filter(Self.numericTypes.contains)
    guard let wanted = mixed.last, Set(mixed).count > 1 else { return nil }
    return mentions("binary operator")
      ? "Numbers of different types do not mix. Write `\(mixed[0])(…)` around the other one."
      : "Numbers of different types do not mix. Write `\(wanted)(…)` around this one."
  }

  /// From one type to another, where the compiler names both.
  var conversionAdvice: String? {
    if let type = quoted.first(where: { $0.hasSuffix(".Type") })?.split(separator: ".").dropLast()
      .last, !mentions("has no member")
    {
      return "`\(type)` alone is the type. `\(type)()` makes a value of it."
    }
    if mentions("expected member name or initializer call after type name") {
      return "Where a type is handed over, `.self` follows it: `String.self`."
    }
    guard let from = quoted.first, let to = quoted.dropFirst().first,
      mentions("cannot convert") || mentions("cannot assign value")
    else { return comparisonAdvice }
    if mentions("closure result type"), from == "()" {
      return "This closure ends without a value, and a `\(to)` is wanted."
        + (chapter == 1
          ? " The child that sleeps never has one: after its sleep, let it throw." : "")
    }
    if from.hasPrefix("Task<") {
      let word = from.hasSuffix("Never>") ? "await" : "try await"
      return "This is the task, and not yet its result. `\(word) task.value` waits for that."
    }
    if mentions("closure result type"), enclosingClosures.first?.contains("addTask") == true {
      return "The children of this group return something else than the type after `of:` says."
    }
    return collectionConversionAdvice(from, to) ?? valueConversionAdvice(from, to)
  }

  /// From a list, or to one.
  private func collectionConversionAdvice(_ from: String, _ to: String) -> String? {
    if from.hasPrefix("ArraySlice<") {
      if to.hasPrefix("[") {
        return "A part of an array is of another type. `Array(…)` makes an array of it."
      }
      return chapter == 5 ? "`UInt32(…)` reads the number that these bytes hold." : nil
    }
    if to.hasPrefix("ArraySlice<") {
      return "A part of an array is wanted here, as `bytes[start..<end]` is one."
    }
    if from.hasPrefix("[["), to.hasPrefix("["), !to.hasPrefix("[[") {
      return "This is a list of lists. `flatMap` in place of `map` makes one list."
    }
    if from.hasPrefix("("), to.hasPrefix("["), !from.contains("->"), !from.contains(":") {
      return "A list stands in square brackets: `[one, two]`."
    }
    if from == "[\(to)]", lineContains("append") {
      return "This is a list. `append(contentsOf: …)` adds all that is in it."
    }
    if from.hasPrefix("["), to == "Bool" {
      return "A condition is true or false. `!names.isEmpty` asks whether there is something in it."
    }
    if from.hasPrefix("[("), to == "[String]" {
      return "These are pairs. `.map { $0.1 }` takes the second part of each."
    }
    if to.hasPrefix("Set<") {
      return "This is a set. `insert(…)` adds to it, and `count` says how many there are."
    }
    return to.hasPrefix("ClosedRange<") ? "A range is written with three dots: `1...9`." : nil
  }

  private func valueConversionAdvice(_ from: String, _ to: String) -> String? {
    if let name = from.firstMatch(of: /[(,] ?(\w+):/)?.1, from.contains("\(name): \(to)") {
      return "There are several values in it. `.\(name)` takes out this one."
    }
    if from == "String", ["Role", "CounterEvent"].contains(to) {
      return "Write it with a dot, and without quotation marks: "
        + (to == "Role" ? "`.follower`." : "`.read(1)`.")
    }
    if to.hasSuffix(".Reply"), !from.contains("Reply") { return "`\(to)(…)` makes a reply." }
    if ["Void", "()"].contains(from), to.contains("->") {
      return "With `()` it is called now. Leave that out to keep the function itself."
    }
    if from == "Duration", to == "UInt64", chapter == 1 {
      return "Sleep on the clock that you were given: `clock.sleep(for: …)`."
    }
    if to == "Outcome", from.hasSuffix("Answer") {
      return "`.applied(…)` makes an outcome of an answer."
    }
    if from.hasPrefix("CheckedContinuation<") || from.contains("CheckedContinuation<Void, Never>"),
      to.contains("CheckedContinuation<")
    {
      return to.contains("any Error>")
        ? "This waiting may end with an error, so it needs `withCheckedThrowingContinuation`."
        : "This waiting never ends with an error, so it needs `withCheckedContinuation`."
    }
    return involvesDictionaryElement ? Self.dictionaryElementAdvice : nil
  }

  private static let dictionaryElementAdvice =
    "Each element of a dictionary has two parts: a `key` and a `value`."

  /// Whether an element of a dictionary is taken for its key or its value.
  private var involvesDictionaryElement: Bool { quoted.contains { $0.hasPrefix("(key: ") } }

  private var comparisonAdvice: String? {
    if involvesDictionaryElement { return Self.dictionaryElementAdvice }
    if mentions("cannot be applied", "'Set<", "'Int'") {
      return "This is a set. `insert(…)` adds to it, and `count` says how many there are."
    }
    if mentions("any Account"),
      mentions("cannot be applied to two") || mentions("an instance of a class")
    {
      return "Compare their `id`."
    }
    if mentions("any InstantProtocol<Duration>"), chapter == 1 {
      return "`clock.measure { … }` says how long something takes."
    }
    if mentions("binary operator", "cannot be applied to two") {
      return "Two of these cannot be compared as a whole. Compare something that they have."
    }
    if mentions("cannot conform to 'Comparable'")
      || mentions("key path") && lineContains("sorted", "min", "max")
    {
      return "Say what to sort by: `sorted { $0.… < $1.… }`."
    }
    return mentions("cannot conform to 'Equatable'")
      ? "Say what to look for: `firstIndex { $0.… == … }`." : nil
  }

  /// What may not be changed.
  var mutationAdvice: String? {
    guard mentions("is a 'let' constant") || mentions("is immutable"), quoted.count > 0 else {
      return nil
    }
    let name = quoted.first { !["let", "self"].contains($0) } ?? ""
    if notes.contains(where: { $0.message.contains("explicit 'self.'") })
      || line.trimmed.hasPrefix("\(name) = \(name)")
    {
      return "`\(name)` is what was handed in. Write `self.\(name)` for the property."
    }
    if mentions("is immutable") {
      return isDeclared(name, with: "var") && line.contains("\(name)[")
        ? "A dictionary may have nothing there. Say what it begins with: `\(name)[…, default: []]`."
        : nil
    }
    if lineContains("sort") { return "`sorted` gives a sorted copy." }
    if chapter == 7, isDeclared(name, with: "let"), !mentions("mutating member") {
      return "What is taken out of a dictionary is a copy. Change it in its place: "
        + "`sessions[client]?.answers[number] = …`."
    }
    if isDeclared(name, with: "let") {
      return "What `let` holds never changes. Write `var \(name)` where it begins."
    }
    return mentions("cannot assign to property")
      ? "`\(name)` never changes once it is there. Make a new value with another `\(name)`."
      : "What is handed in never changes. Copy it first: `var mine = \(name)`."
  }
}
