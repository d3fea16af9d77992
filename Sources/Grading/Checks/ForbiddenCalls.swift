internal import Platform
package import SwiftSource

/// What no chapter may call: it would break the replay of a run, or the walls of an actor.
package struct ForbiddenCalls: Sendable {
  let pattern: [String]
  let rule: Rule

  /// A forbidden call: where it stands, how it is written, and the rule that it breaks.
  package struct Call: Hashable, Sendable {
    let rule: Rule
    let spelling: String
    let line: Int

    /// Whether it asks for a number that is another one in each process.
    var isHash: Bool { [".hashValue", "Hasher"].contains(spelling) }
  }

  /// The forbidden calls in `tokens`.
  ///
  /// - Parameter declared: functions of one's own, which a bare name means instead.
  package static func calls(in tokens: some Collection<Token>, declared: Set<String> = []) -> [Call]
  {
    let tokens = Array(tokens)
    return tokens.indices.flatMap { index in
      (byFirstToken[tokens[index].text] ?? [])
        .filter { $0.matches(tokens, at: index, declared: declared) }
        .map { Call(rule: $0.rule, spelling: $0.spelling, line: tokens[index].line) }
    }
  }

  /// The call as one would write it: "Task.sleep", ".random", "exit".
  private var spelling: String {
    let words = ["(", "{"].contains(pattern.last) ? pattern.dropLast() : pattern[...]
    return words.joined(separator: pattern[0].hasPrefix("@") ? " " : "")
  }

  /// Whether the pattern begins at `start`. A bare name counts only as itself: not as a method of
  /// something else, and not where it is declared.
  private func matches(_ tokens: [Token], at start: Int, declared: Set<String>) -> Bool {
    guard start + pattern.count <= tokens.count,
      zip(pattern, tokens[start...]).allSatisfy({ $0 == $1.text }), !declared.contains(pattern[0])
    else { return false }
    if pattern[0] == "." { return pattern.last != "(" || !hasGeneratorArgument(tokens, at: start) }
    return start == 0 || (tokens[start - 1].text != "." && tokens[start - 1].text != "func")
  }

  /// Whether a call that draws on chance is handed where to draw from: `using: &generator`.
  private func hasGeneratorArgument(_ tokens: [Token], at start: Int) -> Bool {
    guard let open = tokens[start...].firstIndex(where: { $0.text == "(" }),
      let close = SourceFile.closingBracket(for: open, in: tokens)
    else { return false }
    return tokens[open...close].contains { $0.text == "using" }
  }

  static let time = Rule(
    "handed-in.time",
    "Time is handed in: sleep on the clock you were given, and measure with it.",
    section: "chapter 1, what is handed in")
  static let randomness = Rule(
    "handed-in.chance",
    "Chance is handed in: with numbers of its own, no run could be repeated.",
    section: "chapter 1, what is handed in")
  static let threads = Rule(
    "handed-in.threads",
    "Threads are handed in: give blocking work to threads.run, and start no thread yourself.",
    section: "chapter 1, what is handed in")

  /// The rule as it is said in a chapter: each hands in something else, or has another reason.
  static func rule(_ rule: Rule, in step: String) -> Rule {
    let chapter = String(step.prefix { $0 != "." })
    let sentence: String? =
      switch (rule, chapter) {
      case (_, "1"): nil
      case (time, "2"):
        "Nothing here needs a clock: a task that waits is woken by the one that it waits for."
      case (time, "3"), (time, "4"), (time, "5"):
        "Time is handed in: a server has timers, which it restarts, and needs no clock."
      case (time, "6"): "Nothing here needs a clock: the operations say when they happened."
      case (time, "7") where ["7.4", "7.5", "7.6"].contains(step):
        "Time is handed in: to wait, a client calls network.pause()."
      case (time, "7"), (randomness, "7"):
        "Every server carries out the same requests, and has to come to the same result. Here each "
          + "would get another value."
      case (time, "8"):
        "Time is handed in: a server has timers, which it restarts, and the clock of its lease."
      case (threads, "2"):
        "No step needs a thread or a lock of the system's. An actor lets in one task at a time. "
          + "For threads there is tickets.withLock."
      case (threads, _):
        "No step needs a thread or a lock of the system's: tasks do the work, and Swift keeps them "
          + "apart."
      default: nil
      }
    return sentence.map { Rule(rule.id, $0, section: "chapter \(chapter)") } ?? rule
  }

  static let isolation = Rule(
    "isolation.walls",
    "The compiler keeps tasks apart; nothing here may tell it to look away.",
    section: "chapter 1, what the compiler wants")
  static let termination = Rule(
    "isolation.ending",
    "A server does not end its process: return, or throw an error that says why.",
    section: "chapter 1, what is handed in")

  private static let all: [ForbiddenCalls] =
    entries(
      time,
      [
        ["Task", ".", "sleep"], ["Task", "<", "Never", ",", "Never", ">", ".", "sleep"],
        ["usleep"], ["nanosleep"], ["sleep", "("], ["Thread", ".", "sleep"],
        ["Date", "("], ["Date", ".", "now"], ["ContinuousClock"], ["SuspendingClock"],
        [".", "continuous"], [".", "suspending"],
        ["DispatchTime"], ["DispatchWallTime"], ["clock_gettime"], ["gettimeofday"],
        ["CFAbsoluteTimeGetCurrent"], ["ProcessInfo", ".", "processInfo", ".", "systemUptime"],
      ])
    + entries(
      randomness,
      [
        [".", "random", "("], ["SystemRandomNumberGenerator"], ["UUID", "("],
        [".", "shuffled", "(", ")"], [".", "shuffle", "(", ")"],
        [".", "randomElement", "(", ")"], ["arc4random"], ["drand48"], ["rand", "("],
        // Another number in each process: a file's checksum, for instance, must not be one.
        [".", "hashValue"], ["Hasher", "("],
      ])
    + entries(
      threads,
      [
        ["DispatchQueue"], ["DispatchSemaphore"], ["DispatchGroup"], ["DispatchWorkItem"],
        ["OperationQueue"], ["Thread", "("], ["Thread", "{"], ["Thread", ".", "detachNewThread"],
        ["pthread_create"], ["NSCondition"], ["NSLock"],
      ])
    + entries(
      isolation,
      [
        ["@unchecked", "Sendable"], ["nonisolated", "(", "unsafe", ")"], ["unsafeBitCast"],
        ["assumeIsolated"],
      ])
    + entries(
      termination, [["exit", "("], ["_exit", "("], ["abort", "("], ["quick_exit", "("]])

  /// A pattern can only match at a token that is its first word.
  private static let byFirstToken = Dictionary(grouping: all) { $0.pattern[0] }

  private static func entries(_ rule: Rule, _ patterns: [[String]]) -> [ForbiddenCalls] {
    patterns.map { ForbiddenCalls(pattern: $0, rule: rule) }
  }
}

extension SourceFile {
  /// What stands in the way of judging a step: in its functions, in what they call, or outside of
  /// every function, where it is part of all steps.
  func violations(in step: Step) -> [ForbiddenCalls.Call] {
    let declared = Set(functions.map(\.name))
    let bodies = functions.map { $0.tokens.startIndex..<$0.tokens.endIndex }
    let outside = tokens.indices.filter { index in !bodies.contains { $0.contains(index) } }
    let found =
      reachable(from: step.functions)
      .flatMap { function in
        let head = tokens[function.start..<function.tokens.startIndex]
        // Within one process, hash values do no harm. Bytes may be read by another.
        let makesBytes = head.contains { $0.text == "UInt8" }
        return ForbiddenCalls.calls(in: function.tokens, declared: declared)
          .filter { makesBytes || !$0.isHash }
      }
      + ForbiddenCalls.calls(in: outside.map { tokens[$0] }, declared: declared).filter {
        !$0.isHash
      }
    return found.unique.sorted { $0.line < $1.line }
  }
}
