extension [Token] {
  /// Marks the tokens in `#if` branches that aren't compiled.
  ///
  /// If a condition can't be evaluated, its branch and the later ones all stay active.
  mutating func markInactiveBranches() {
    var blocks: [(isActive: Bool, isDecided: Bool)] = []
    var index = -1
    while index + 1 < count {
      index += 1
      guard !blocks.isEmpty || self[index].text == "#if" else { continue }
      let token = self[index]
      switch token.text {
      case "#if":
        blocks.append((false, blocks.last?.isActive == false))
        fallthrough
      case "#elseif", "#else":
        guard let block = blocks.popLast() else { continue }
        let condition = self[(index + 1)...].prefix { $0.line == token.line }.map(\.text).joined()
        let value = token.text == "#else" ? true : BuildCondition.evaluate(condition)
        blocks.append((!block.isDecided && value != false, block.isDecided || value == true))
      case "#endif": _ = blocks.popLast()
      default: if blocks.last?.isActive == false { self[index].isActive = false }
      }
    }
  }
}

/// Evaluates `#if` conditions for a chapter, which is built with the same settings as this module.
private enum BuildCondition {
  private static let known: [Substring: Bool] = {
    var values: [Substring: Bool] = ["true": true, "SWIFT_PACKAGE": true, "os(Windows)": false]
    #if DEBUG
      values["DEBUG"] = true
    #endif
    #if os(macOS)
      let isMac = true
    #else
      let isMac = false
    #endif
    for name: Substring in ["os(macOS)", "canImport(Darwin)"] { values[name] = isMac }
    for name: Substring in ["os(Linux)", "canImport(Glibc)"] { values[name] = !isMac }
    return values
  }()

  /// Returns the value of a condition that's written without spaces, or nil if it isn't known.
  static func evaluate(_ condition: String) -> Bool? {
    let alternatives = condition.split(separator: "||", omittingEmptySubsequences: false).map {
      $0.split(separator: "&&", omittingEmptySubsequences: false).map(value)
    }
    guard !alternatives.joined().contains(nil) else { return nil }
    return alternatives.contains { !$0.contains(false) }
  }

  private static func value(of term: Substring) -> Bool? {
    let name = term.trimmingPrefix("!")
    let isFlag = !name.isEmpty && name.allSatisfy { $0.isLetter || $0.isNumber || $0 == "_" }
    return (known[name] ?? (isFlag ? false : nil)).map { $0 != term.hasPrefix("!") }
  }
}
