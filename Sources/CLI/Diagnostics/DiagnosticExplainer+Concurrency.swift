/// `try` and `await`, closures, and the walls of an actor.
extension DiagnosticExplainer {
  /// Functions of lists that call a closure for each element, and cannot wait for it.
  private static let sequenceMethods: Set = [
    "map", "compactMap", "flatMap", "filter", "forEach", "reduce", "first", "contains", "sorted",
    "allSatisfy", "min", "max",
  ]

  /// What to write before a call that may fail. It depends on whether an error may leave the
  /// closure around the place.
  private var tryAdvice: String {
    let (word, caught) = isAsync ? ("try await", "try? await") : ("try", "try?")
    let allowed = "This may fail. Write `\(word)` before it."
    let forbidden =
      "This may fail, and here no error may get out. `\(caught) …` gives nil where it fails."
    let unknown =
      "\(allowed) Where no error may leave the closure, `\(caught) …` gives nil instead."
    guard let closure = enclosingClosures.first else { return forbidden }
    let words = Set(closure)
    if words.contains("addTask") {
      let groups = Set(enclosingClosures.dropFirst().joined())
      if !groups.isDisjoint(with: ["withThrowingTaskGroup", "withThrowingDiscardingTaskGroup"]) {
        return allowed
      }
      return groups.isDisjoint(with: ["withTaskGroup", "withDiscardingTaskGroup"])
        ? unknown : forbidden
    }
    if !words.isDisjoint(with: ["timer", "AsyncStream", "onTermination", "onCancel"]) {
      return forbidden
    }
    if !words.isDisjoint(with: ["withThrowingTaskGroup", "run", "measure", "Task"]) {
      return allowed
    }
    if words.isDisjoint(with: Self.sequenceMethods) { return unknown }
    return "This may fail. Write `\(word)` here, and once more before the call with the closure."
  }

  /// Whether the call suspends, too.
  private var isAsync: Bool {
    let ahead = precedingTokens.reversed().prefix { $0 != "{" && $0 != ";" }
    return ahead.contains("await")
      || otherMessages.contains { $0.contains("is 'async'") || $0.contains("'async' call") }
  }

  var throwingAdvice: String? {
    if mentions("can throw but is not marked with 'try'") {
      return isAsync || mentions("'async let'")
        ? "This may fail, and it may suspend. Write `try await` before it."
        : "This may fail. Write `try` before it."
    }
    if mentions("can throw, but it is not marked with 'try' and the error is not handled") {
      return tryAdvice
    }
    if mentions("call can throw, but the error is not handled"), lineContains("for") {
      return "The next result may be an error. Write `for try await`."
    }
    if mentions("errors thrown from here are not handled") {
      return "Here no error may get out. `try?` in place of `try` gives nil where it fails."
    }
    if mentions("error is not handled because the enclosing function is not declared 'throws'") {
      return "No error may leave this function. If it is one of your own, write `throws` in its "
        + "head, before the `->`."
    }
    if mentions("invalid conversion from throwing function of type") {
      if let from = quoted.first, let to = quoted.last, from.contains("async"),
        !to.contains("async")
      {
        return "This closure can neither wait nor fail. Start a task in it: `Task { … }`."
      }
      return "An error could leave this closure, and here none may. `try?` in place of `try` gives "
        + "nil where it fails."
        + (chapter == 1 ? " Or use `withThrowingTaskGroup`, if this is a group." : "")
    }
    if mentions("no exact matches in call to initializer"), lineContains("Task"),
      lineContains("timer")
    {
      return
        "An error could leave this task, and none may leave `timer`. Catch it inside the task, "
        + "as with `try?`."
    }
    return nil
  }

  var awaitAdvice: String? {
    let isInList =
      !lineWords.isDisjoint(with: Self.sequenceMethods)
      && (enclosingClosures.first.map { !Set($0).isDisjoint(with: Self.sequenceMethods) } ?? true)
    let loop = "A list cannot wait for such a closure. Write a loop: `for … in … { … }`."
    if mentions("is 'async' but is not marked with 'await'") {
      return "This may suspend. Write `await` before it."
    }
    if mentions("expecting synchronous function type") {
      if lineContains("threads") {
        return "Nothing may suspend on such a thread. Leave out `await` if the call only blocks. "
          + "What suspends needs no `threads.run`."
      }
      return isInList
        ? loop : "Nothing may suspend in this closure. Start a task in it: `Task { … }`."
    }
    if mentions("in an autoclosure that does not support concurrency")
      || mentions("cannot appear to the right of a non-assignment operator")
    {
      let isLazy = ["&&", "||", "??"].contains { line.contains($0) }
      return isLazy
        ? "What may suspend cannot stand to the right of `&&`, `||` or `??`. Ask before, in a line "
          + "of its own: `let answer = await …`."
        : "Write `\(quoted.first ?? "try")` further left: it covers all that follows."
    }
    if mentions("'await' operation cannot occur in a defer body") {
      return "If the call doesn't suspend, leave out `await`. Swift 6.3 allows none in `defer`."
    }
    if mentions("'await' in a function that does not support concurrency") {
      return "Nothing suspends here. Leave out `await`."
    }
    if mentions("'async' call in a function that does not support concurrency") {
      if isInList { return loop }
      return chapter < 3
        ? "A function without `async` cannot wait. Start a task in it: `Task { … }`."
        : "This function has no `async`: it decides at once, and cannot wait. What sends or waits "
          + "belongs in a function with `async`."
    }
    return nil
  }

  var isolationAdvice: String? {
    if mentions("in closure requires explicit use of 'self'") {
      return "This closure keeps the actor in memory, and Swift wants to see that. Write `self.` "
        + "before the name."
    }
    if mentions("reference to captured var") {
      return
        "`\(quoted.first ?? "It")` is a `var`, and a task beside this function reads it. Copy it "
        + "to a `let` before."
    }
    if mentions("passing closure as a 'sending' parameter") {
      return "This closure runs beside your function, and uses a `var` of it. If the variable need "
        + "not change, make it a `let`. Else let the closure return its result."
    }
    if mentions("risks causing data races") || mentions("mutation of captured var") {
      return "Two tasks could use the same variable at the same moment. Let the closure return its "
        + "result, and change the variable in the function itself."
    }
    if mentions("in a synchronous nonisolated context") {
      return "This closure runs outside the actor. Start a task in it: `Task { await self.… }`."
    }
    if mentions("outside of the actor") {
      return "This closure runs outside the actor. Write `await` before the call."
    }
    if mentions("from a nonisolated context") {
      return enclosingClosures.isEmpty
        ? "This function is `nonisolated`: several threads may be in it at once. So it cannot use "
          + "the variables of the actor."
        : "This closure runs outside the actor. Let a function of the actor do this, and call it: "
          + "`await self.…`."
    }
    return nil
  }
}
