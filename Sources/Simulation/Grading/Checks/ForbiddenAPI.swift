internal import Platform
package import SwiftSource

/// A call that's banned in chapter code because it breaks deterministic replay or actor isolation.
package struct ForbiddenAPI: Sendable {
  let pattern: [String]
  let rule: Rule

  package struct Call: Hashable, Sendable {
    let rule: Rule
    let spelling: String
    let line: Int

    /// The spelling of a counted `YieldLoop`.
    fileprivate static let yieldLoop: String = "a loop that only yields"

    /// Whether the call only waits, and so can hide a race.
    var isSleep: Bool { spelling == Self.yieldLoop || spelling.hasSuffix("sleep") }
  }

  /// Returns the forbidden calls in `tokens`.
  ///
  /// - Parameter declared: The file's own functions, which shadow forbidden names.
  package static func calls(in tokens: some Collection<Token>, declared: Set<String> = []) -> [Call]
  {
    let tokens = tokens.filter { $0.isActive }
    var calls: [Call] = []
    var index = 0
    while index < tokens.count {
      if let candidates = byFirstToken[tokens[index].text] {
        calls += candidates.filter { $0.matches(tokens, at: index, declared: declared) }
          .map { Call(rule: $0.rule, spelling: $0.spelling, line: tokens[index].line) }
      }
      if YieldLoop(at: index, in: tokens)?.isCounted == true {
        calls.append(Call(rule: timeRule, spelling: Call.yieldLoop, line: tokens[index].line))
      }
      index += 1
    }
    return calls
  }

  /// The call as it appears in source, such as "Task.sleep", ".random", or "exit".
  private var spelling: String {
    let words = ["(", "{"].contains(pattern.last) ? pattern.dropLast() : pattern[...]
    return words.joined(separator: pattern[0].hasPrefix("@") ? " " : "")
  }

  /// Returns whether the pattern matches at `start`. A bare name doesn't match a member access or a
  /// function declaration.
  private func matches(_ tokens: [Token], at start: Int, declared: Set<String>) -> Bool {
    guard start + pattern.count <= tokens.count,
      zip(pattern, tokens[start...]).allSatisfy({ $0 == $1.text }), !declared.contains(pattern[0])
    else { return false }
    // A call may be given its own generator or clock. The system's clocks have their own patterns.
    if pattern[0] == "." { return pattern.last != "(" || !hasArgument("using", tokens, at: start) }
    if pattern[0] == "Task", hasArgument("clock", tokens, at: start) { return false }
    return start == 0 || (tokens[start - 1].text != "." && tokens[start - 1].text != "func")
  }

  private func hasArgument(_ label: String, _ tokens: [Token], at start: Int) -> Bool {
    guard let open = tokens[start...].firstIndex(where: { $0.text == "(" }),
      let close = SourceFile.closingBracket(for: open, in: tokens)
    else { return false }
    return (open..<close).contains { tokens[$0].text == label && tokens[$0 + 1].text == ":" }
  }

  static let timeRule = Rule(
    "injected.clock", "Sleep and measure time only with the injected clock.",
    section: "chapter 1, injected dependencies")
  static let randomnessRule = Rule(
    "injected.randomness",
    "Don't use the system's randomness, because it makes runs impossible to reproduce.",
    section: "chapter 1, injected dependencies")
  static let hashRule: Rule = randomnessRule.detailed(
    by: "Hash values differ from one process to the next, so they can't go in files or messages.",
    section: "Swift's documentation for Hasher")
  static let threadsRule = Rule(
    "injected.threads", "Don't use the system's threads, queues or locks.",
    section: "chapter 1, injected dependencies")

  static let adviceForSleep: String =
    "Waiting doesn't fix a race, so if that's its purpose, delete the wait. To wait for an event, "
    + "use a continuation."

  static let isolationRule = Rule(
    "isolation.unchecked",
    "Don't bypass the compiler's concurrency checks. They protect your code from data races.",
    section: "chapter 1, compiler errors")
  static let terminationRule = Rule(
    "isolation.no-exit",
    "A server must not exit its process. Return, or throw an error that explains the problem.",
    section: "chapter 1, injected dependencies")

  private static let all =
    entries(
      timeRule, "Task.sleep", "Task<Never, Never>.sleep", "usleep", "nanosleep", "sleep(",
      "Thread.sleep", "Date(", "Date.now", "ContinuousClock", "SuspendingClock", ".continuous",
      ".suspending", "DispatchTime", "DispatchWallTime", "clock_gettime", "gettimeofday",
      "CFAbsoluteTimeGetCurrent", "ProcessInfo.processInfo.systemUptime")
    + entries(
      randomnessRule, ".random(", "SystemRandomNumberGenerator", "UUID(", ".shuffled()",
      ".shuffle()",
      ".randomElement()", "arc4random", "drand48", "rand(")
    + entries(hashRule, ".hashValue", "Hasher(")
    + entries(
      threadsRule, "DispatchQueue", "DispatchSemaphore", "DispatchGroup", "DispatchWorkItem",
      "OperationQueue", "Thread(", "Thread {", "Thread.detachNewThread", "pthread_create",
      "NSCondition", "NSLock")
    + entries(
      isolationRule, "@unchecked Sendable", "nonisolated(unsafe)", "unsafeBitCast", "assumeIsolated"
    )
    + entries(terminationRule, "exit(", "_exit(", "abort(", "quick_exit(")

  /// The patterns, indexed by their first token for fast lookup.
  private static let byFirstToken = Dictionary(grouping: all) { $0.pattern[0] }

  private static func entries(_ rule: Rule, _ spellings: String...) -> [ForbiddenAPI] {
    spellings.map { ForbiddenAPI(pattern: SourceFile($0).tokens.map(\.text), rule: rule) }
  }
}

extension ForbiddenAPI.Call {
  func violation(in step: Step) -> RuleViolation {
    var summary: String = "Line \(line) uses \(spelling), which isn't allowed in this workbook."
    var expected: String = isSleep ? step.alternatives.sleep : "no use of \(spelling)"
    if spelling == Self.yieldLoop {
      summary = "Line \(line) only yields a fixed number of times, which is a kind of sleep."
      expected = Alternatives.noWait
    }
    if isSleep { summary += " \(ForbiddenAPI.adviceForSleep)" }
    return step.alternatives.detailing(rule).violation(
      summary, expected: expected, actual: "\(spelling) on line \(line)")
  }
}

extension SourceFile {
  /// Returns the forbidden calls that some steps' functions make, in any of a chapter's files.
  ///
  /// Code is judged the same in any file, so a helper counts only against the steps that call it.
  /// Calls outside any function count against every step.
  ///
  /// - Parameter inheritedPaths: The files with earlier chapters' steps, which any step may run.
  func forbiddenCalls(
    from names: [String], path: String, otherFiles: [(path: String, source: SourceFile)],
    inheritedPaths: [String]
  ) -> [(path: String, call: ForbiddenAPI.Call)] {
    let others = otherFiles.map(\.source)
    let candidates = otherFiles.flatMap { file in
      file.source.functions.map { (file: file, function: $0) }
    }
    let roots = candidates.indices.filter { index in
      let (file, function) = candidates[index]
      return names.contains(where: function.matches)
        || inheritedPaths.contains(file.path) && file.source.isPublic(function)
    }
    var reached = Set(roots)
    var pending = reachableFunctions(from: names) + roots.map { candidates[$0].function }
    let indicesByName = Dictionary(grouping: candidates.indices) { candidates[$0].function.name }
    // Calls are matched by name alone, and a step's other overloads belong to other steps.
    var followedNames = Set(names.map { String($0.prefix { $0 != "(" }) })
      .union(roots.map { candidates[$0].function.name })
    while let caller = pending.popLast() {
      for token in caller.tokens {
        guard let callees = indicesByName[token.text], followedNames.insert(token.text).inserted
        else { continue }
        reached.formUnion(callees)
        pending += callees.map { candidates[$0].function }
      }
    }
    // The learner's code in another file can call back into this one.
    let calledBack = reached.map { candidates[$0] }.filter {
      !inheritedPaths.contains($0.file.path)
    }
    .flatMap { $0.function.tokens.map(\.text) }.unique
    .filter { name in !names.contains { $0.hasPrefix(name + "(") } }
    let local = reachableFunctions(from: names + calledBack)
    return forbiddenCalls(in: local, shadowedBy: others).map { (path, $0) }
      + otherFiles.flatMap { path, source in
        let functions = reached.map { candidates[$0] }.filter { $0.file.path == path }
        return source.forbiddenCalls(in: functions.map(\.function), shadowedBy: others + [self])
          .map { (path, $0) }
      }
  }

  private func isPublic(_ function: Function) -> Bool {
    tokens[..<function.start].reversed().prefix { $0.line == function.line }
      .contains { $0.text == "public" }
  }

  /// Returns the forbidden calls in some of this file's functions, and outside any function.
  private func forbiddenCalls(in scanned: [Function], shadowedBy otherFiles: [SourceFile])
    -> [ForbiddenAPI.Call]
  {
    let declared = Set((functions + otherFiles.flatMap(\.functions)).map(\.name))
    var isInBody = Array(repeating: false, count: tokens.count)
    for index in functions.flatMap(\.tokens.indices) { isInBody[index] = true }
    var found = scanned.flatMap { function in
      let signature = tokens[function.start..<function.tokens.startIndex]
      // Forbid hash values only in functions that handle bytes, as other processes may read those.
      let handlesBytes = signature.contains { $0.text == "UInt8" }
      return ForbiddenAPI.calls(in: function.tokens, declared: declared)
        .filter { handlesBytes || $0.rule != ForbiddenAPI.hashRule }
    }
    let outerTokens = zip(tokens, isInBody).filter { !$1 }.map(\.0)
    found += ForbiddenAPI.calls(in: outerTokens, declared: declared)
      .filter { $0.rule != ForbiddenAPI.hashRule }
    return found.unique.sorted { $0.line < $1.line }
  }
}
