internal import Feedback
internal import SwiftSource

/// Explanations for treating the log as an array.
///
/// Each rule needs the message to name `Log`, or the error to point at a use of a log. Many lines
/// mention the log, so that alone means nothing.
extension DiagnosticExplainer {
  var logAdvice: String? {
    if let logMisuse { return logMisuse.advice(inChapter: chapter) }
    guard missingLogMember != nil else { return nil }
    return "The main members of `Log` are `lastIndex`, `lastTerm`, `term(at:)`, `batch(from:)`, "
      + "`append(_:)` and `truncate(after:)`. Step 4.1 shows how to use them."
  }

  var logMisuse: LogMisuse? {
    if let missingLogMember { return LogMisuse(member: missingLogMember) }
    if let misuse = misuseOfLogType { return misuse }
    guard chapter >= 4 else { return nil }
    if appendsSomethingElse { return .appendingAnotherType }
    return pythonMisuse ?? subscriptMisuse ?? memberMisuse
  }

  private var missingLogMember: String? {
    if mentions("value of type 'Log' has no member") { return quotedNames.last }
    // `Log` does have a `count`, but it's private.
    return mentions("'count' is inaccessible") && isLog(endingAt: index - 2) ? "count" : nil
  }

  private var misuseOfLogType: LogMisuse? {
    let names: [String] = quotedNames
    if mentions("to initializer"), notes.contains(where: { $0.message.contains("'Log' conform") }) {
      return nextToken == "Array" ? .slice : .iteration
    }
    guard names.contains("Log") else { return nil }
    if mentions("operator"), ["+", "+="].contains(names.first) { return .appending }
    if mentions("conform to 'Sequence'") || mentions("Collection'") { return .iteration }
    if mentions("global function", "conform to 'Comparable'") { return .iteration }
    guard mentions("cannot convert") || mentions("cannot assign value"), let from = names.first,
      let to = names.last
    else { return nil }
    if from == "Log", to == "Bool" { return .emptinessTest }
    if from == "Log", to.contains("LogEntry]") || to.contains("<LogEntry>") { return .slice }
    guard to == "Log", from.contains("LogEntry") else { return nil }
    return mentions("cannot assign value") ? .editing : .conversionFromArray
  }

  /// A misuse such as `len(log)`, `del log[index]` or `entry in log`.
  private var pythonMisuse: LogMisuse? {
    if isDelStatement, isLog(endingAt: endOfMembers(from: index)) { return .editing }
    if isMembershipTest, isWholeLog(startingAt: index + 1) { return .iteration }
    if nextToken == "for", text(at: index + 2) == "in", isWholeLog(startingAt: index + 3) {
      return .iteration
    }
    guard mentions("cannot find", "in scope"), text(at: index + 1) == "(",
      isWholeLog(startingAt: index + 2)
    else { return nil }
    return switch nextToken {
    case "len": .count
    case "list": .slice
    case "all", "any", "enumerate", "iter", "reversed", "sorted", "sum": .iteration
    default: nil
    }
  }

  private var subscriptMisuse: LogMisuse? {
    guard let brackets = enclosingSubscript else { return nil }
    let isCopy: Bool = text(at: brackets.lowerBound - 1) == "entries"
    guard isLog(endingAt: brackets.lowerBound - (isCopy ? 3 : 1)) else { return nil }
    if mentions("get-only") { return .editing }
    let contents: [String] = outermostTokens(in: brackets.lowerBound + 1..<brackets.upperBound)
    let isRange: Bool = contents.joined().contains("..")
    if isCopy {
      // Converting the index to a number would compile, but it would be off by one.
      let messages: [String] = [message] + notes.map(\.message)
      guard messages.contains(where: { $0.contains("LogIndex") }),
        mentions("subscript") || mentions("to expected argument type")
      else { return nil }
      return isRange ? .slice : .integerIndex
    }
    if contents == ["-", "1"], mentions("'LogEntry?'") { return .lastEntry }
    // The usual advice, `log[index]?.term`, would compile and then fail at index 0.
    if mentions("'LogEntry?' must be unwrapped") { return .missingEntry }
    let hasLabel: Bool =
      contents.starts(with: ["at", ":"]) || contents.starts(with: ["index", ":"])
    let isPythonSlice: Bool =
      contents.contains(":") && !contents.contains("?") && (!hasLabel || contents.count == 2)
    if isPythonSlice || mentions("Range", "to expected argument type 'LogIndex'") {
      return assignsToLog || text(at: statementStart) == "del" ? .editing : .slice
    }
    // In `log[log.count - 1]`, converting the number wouldn't help.
    guard mentions("type 'Int' to expected argument type 'LogIndex'"),
      !otherMessages.contains(where: { $0.contains("'count' is inaccessible") })
    else { return nil }
    let isAssigned: Bool =
      text(at: brackets.upperBound + 1) == "=" && text(at: brackets.upperBound + 2) != "="
    return isAssigned ? .editing : .integerIndex
  }

  /// A misuse of a member that `Log` does have.
  private var memberMisuse: LogMisuse? {
    let isReadOnly: Bool = mentions("get-only") || mentions("cannot assign to property", "'let'")
    if isReadOnly, assignsToLog { return .editing }
    // Unlike an array's `suffix`, the log's takes an index, so adding the label would be a bug.
    if mentions("missing argument label 'from:'"), text(at: index - 2) == "suffix",
      isLog(endingAt: index - 4)
    {
      return .slice
    }
    guard mentions("cannot call value of non-function type"), isLog(endingAt: index - 2) else {
      return nil
    }
    if nextToken == "isEmpty" { return .emptinessTest }
    guard nextToken == "lastIndex" else { return nil }
    return text(at: index + 2) == ")" ? .count : .iteration
  }

  /// Whether the error is at a command, a tuple or a dictionary that's passed to `log.append`.
  private var appendsSomethingElse: Bool {
    guard isDictionaryInBraces || mentions("to expected argument type 'LogEntry'") else {
      return false
    }
    let call: Int? = tokens[..<index].lastIndex { $0.line == lineNumber && $0.text == "append" }
    guard let call else { return false }
    return isLog(endingAt: call - 2)
  }

  private var assignsToLog: Bool {
    (statementStart...endOfMembers(from: statementStart)).contains(where: isLog(endingAt:))
  }
}
