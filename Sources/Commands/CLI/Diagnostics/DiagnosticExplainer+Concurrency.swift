internal import Feedback
internal import SwiftSource

/// Explanations for errors involving `try`, `await`, and actor isolation.
extension DiagnosticExplainer {
  /// The sequence methods that take a synchronous closure.
  private static let sequenceMethods: Set = [
    "map", "compactMap", "flatMap", "filter", "forEach", "reduce", "first", "contains", "sorted",
    "allSatisfy", "min", "max",
  ]

  /// How to handle an error that can't propagate. A bare `try?` would carry on after a failure.
  private var handlingAdvice: String {
    lineContains("sleep")
      ? "If the sleep is canceled, stop: `do { try await … } catch { return }`."
      : "Use `try?` instead, and check for failure: `guard let result = try? … else { … }`."
  }

  /// How to mark a throwing call, which depends on whether the enclosing closure can throw.
  private var tryAdvice: String {
    let keywords: String = isAsync ? "try await" : "try"
    let useTry = "This call can throw. Mark it with `\(keywords)`."
    let useOptionalTry: String =
      "This call can throw, but errors can't propagate from here. \(handlingAdvice)"
    let useEither: String = "\(useTry) If the closure can't throw, handle the error inside it."
    guard let closure = enclosingClosures.first else { return useOptionalTry }
    let words = Set(closure)
    if words.contains("addTask") {
      let groups = Set(enclosingClosures.dropFirst().joined())
      if !groups.isDisjoint(with: ["withThrowingTaskGroup", "withThrowingDiscardingTaskGroup"]) {
        return useTry
      }
      return groups.isDisjoint(with: ["withTaskGroup", "withDiscardingTaskGroup"])
        ? useEither : useOptionalTry
    }
    if !words.isDisjoint(with: ["timer", "AsyncStream", "onTermination", "onCancel"]) {
      return useOptionalTry
    }
    if !words.isDisjoint(with: ["withThrowingTaskGroup", "run", "measure", "Task"]) {
      return useTry
    }
    if words.isDisjoint(with: Self.sequenceMethods) { return useEither }
    return "This call can throw. Write `\(keywords)` both here and before the call that takes the "
      + "closure."
  }

  private var isAsync: Bool {
    let statement = precedingTokens.reversed().prefix { $0 != "{" && $0 != ";" }
    return statement.contains("await")
      || otherMessages.contains { $0.contains("is 'async'") || $0.contains("'async' call") }
  }

  var throwingAdvice: String? {
    if mentions("can throw but is not marked with 'try'") {
      return isAsync || mentions("'async let'")
        ? "This call can throw and suspend. Mark it with `try await`."
        : "This call can throw. Mark it with `try`."
    }
    if mentions("can throw, but it is not marked with 'try' and the error is not handled") {
      return tryAdvice
    }
    if mentions("call can throw, but the error is not handled"), lineContains("for") {
      return "Getting the next result can throw. Use `for try await`."
    }
    if mentions("errors thrown from here are not handled") {
      return "Errors can't propagate from here. \(handlingAdvice)"
    }
    if mentions("error is not handled because the enclosing function is not declared 'throws'") {
      return "This function isn't declared to throw. If it's one of your own helpers, add `throws` "
        + "before the `->`."
    }
    if mentions("invalid conversion from throwing function of type") {
      let isAsyncType = quotedNames.map { $0.contains("async") }
      if isAsyncType.first == true, isAsyncType.last == false {
        return "This closure can't suspend or throw. Start a task inside it: `Task { … }`."
      }
      return chapter == 1 && lineContains("addTask")
        ? "This task group's children can't throw. Use `withThrowingTaskGroup`, so that their "
          + "errors propagate."
        : "This closure isn't allowed to throw. \(handlingAdvice)"
    }
    let isTimerTask = lineContains("Task") && lineContains("timer")
    if mentions("no exact matches in call to initializer"), isTimerTask {
      return "The task stored in `timer` isn't allowed to throw. If the sleep is canceled, return "
        + "before the action: `do { try await … } catch { return }`."
    }
    return nil
  }

  var awaitAdvice: String? {
    // Words such as `first` and `min` are common names too, so only a closure's method counts.
    let closureStart: [String] = nextToken == "{" ? precedingTokens : enclosingClosures.first ?? []
    let isInSequenceMethod: Bool = zip(closureStart, closureStart.dropFirst()).contains {
      $0 == "." && Self.sequenceMethods.contains($1)
    }
    let loopAdvice =
      "This method doesn't accept an `async` closure. Use a loop instead: `for … in … { … }`."
    if mentions("is 'async' but is not marked with 'await'") {
      return "This call can suspend. Mark it with `await`."
    }
    if mentions("expecting synchronous function type") {
      if lineContains("threads") {
        return "Code inside `threads.run` can't suspend. If the call only blocks, remove `await`. "
          + "If it's `async`, it doesn't need `threads.run`."
      }
      return isInSequenceMethod
        ? loopAdvice : "This closure can't suspend. Start a task inside it: `Task { … }`."
    }
    if mentions("in an autoclosure that does not support concurrency")
      || mentions("cannot appear to the right of a non-assignment operator")
    {
      let hasShortCircuitOperator = ["&&", "||", "??"].contains { line.contains($0) }
      return hasShortCircuitOperator
        ? "An `async` call can't appear to the right of `&&`, `||`, or `??`. Move it to its own "
          + "line first: `let result = await …`."
        : "Move `\(quotedNames.first ?? "try")` to the start of the expression. It covers "
          + "everything to its right."
    }
    if mentions("'await' operation cannot occur in a defer body") {
      return
        "Swift 6.3 doesn't allow `await` in `defer`. If the call doesn't suspend, remove `await`."
    }
    if mentions("'await' in a function that does not support concurrency") {
      return "Nothing suspends here. Remove `await`."
    }
    if mentions("'async' call in a function that does not support concurrency") {
      if isInSequenceMethod { return loopAdvice }
      return chapter < 3
        ? "A synchronous function can't suspend. Start a task inside it: `Task { … }`."
        : "This function is synchronous, so it can't suspend. Code that sends or waits belongs in "
          + "an `async` method."
    }
    return nil
  }

  /// What to do about a possible data race. The compiler's notes say what is being shared.
  private var dataRaceAdvice: String {
    let noteText = notes.map(\.message).joined(separator: "\n")
    if let method = noteText.firstMatch(of: /to nonisolated instance method '(\w+)/)?.1,
      Self.sequenceMethods.contains(String(method))
    {
      return "`\(method)` runs outside the actor, so it can't use this sequence. Use a loop "
        + "instead: `for \(lineContains("try") ? "try " : "")await … in … { … }`."
    }
    let shared = (message + noteText).firstMatch(of: /(?:sending|captures[a-z ]*) '(\w+)'/)?.1
    if let shared, isLocalMutex(String(shared)) {
      return "A `Mutex` can't be copied, so tasks can't share a local one. Return each task's "
        + "result instead, or store the mutex in a property."
    }
    if let shared, isDeclared(String(shared), with: "let") {
      return "`\(shared)` isn't `Sendable`, so tasks can't share it. Create it inside the task, "
        + "and return the result."
    }
    return mentions("passing closure as a 'sending' parameter")
      ? "This closure runs concurrently with your function and captures one of its variables. "
        + "If the variable never changes, make it a `let`. Otherwise, return the result from the "
        + "closure."
      : "Two tasks could access this variable at once, which is a data race. Return the "
        + "result from the closure, and update the variable in the enclosing function."
  }

  private func isLocalMutex(_ name: String) -> Bool {
    let start = tokens.indices.prefix(index).dropFirst()
      .last { tokens[$0].text == name && tokens[$0 - 1].text == "let" }
    return start.map { tokens[$0...].prefix(3).last?.text == "Mutex" } ?? false
  }

  var isolationAdvice: String? {
    if mentions("in closure requires explicit use of 'self'") {
      return "This closure captures the actor, and Swift requires you to make that explicit. Write "
        + "`self.` before the name."
    }
    if mentions("reference to captured var") {
      return "`\(quotedNames.first ?? "It")` is a `var`, so a concurrent task can't capture it. "
        + "Copy it to a `let` first."
    }
    if mentions("risks causing data races") || mentions("mutation of captured var") {
      return dataRaceAdvice
    }
    if mentions("in a synchronous nonisolated context") {
      return "This closure runs outside the actor. Start a task inside it: `Task { await self.… }`."
    }
    if mentions("outside of the actor") {
      return "This closure runs outside the actor. Mark the call with `await`."
    }
    if mentions("from a nonisolated context") {
      return enclosingClosures.isEmpty
        ? "This function is `nonisolated`, so several threads can run it at once. It can't access "
          + "the actor's mutable state."
        : "This closure runs outside the actor. Move this code into a method on the actor, and "
          + "call that: `await self.…`."
    }
    return nil
  }
}
