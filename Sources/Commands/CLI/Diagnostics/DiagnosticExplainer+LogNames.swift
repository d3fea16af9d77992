internal import SwiftSource

/// Finds the names that refer to a `Log`, for errors whose message doesn't give the type.
extension DiagnosticExplainer {
  /// Returns whether the name is a `log` property, or a variable or parameter that holds a `Log`.
  func isLog(endingAt end: Int) -> Bool {
    guard text(at: end - 1) != ".", let declaration = localDeclaration(ofNameAt: end) else {
      return text(at: end) == "log"
    }
    let start: Int = declaration + (text(at: declaration + 2) == "inout" ? 3 : 2)
    if text(at: start) == "Log" { return text(at: start + 1) != "." }
    return text(at: declaration + 1) == "=" && start < end && isWholeLog(startingAt: start)
  }

  /// Returns whether the expression is a log itself, and not one of its members or entries.
  func isWholeLog(startingAt start: Int) -> Bool {
    let end: Int = endOfMembers(from: start)
    return isLog(endingAt: end) && text(at: end + 1) != "["
  }

  /// Returns the position of the last name in a chain such as `self.report.log`.
  func endOfMembers(from start: Int) -> Int {
    var end: Int = start
    while text(at: end + 1) == "." { end += 2 }
    return end
  }

  /// Returns where the enclosing function last declared a name before this use of it.
  private func localDeclaration(ofNameAt use: Int) -> Int? {
    guard tokens.indices.contains(use), let function = functionStart(before: use) else {
      return nil
    }
    let body: Int = tokens[function..<use].firstIndex { $0.text == "{" } ?? use
    // In `let log = log`, the name on the right isn't the new variable.
    let end: Int = text(at: use - 1) == "=" ? max(function, use - 2) : use
    return (function..<end).last { position in
      guard text(at: position) == text(at: use) else { return false }
      if position < body { return text(at: position + 1) == ":" }
      return ["let", "var"].contains(text(at: position - 1))
    }
  }
}
