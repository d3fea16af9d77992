internal import Grading

extension Chapter {
  static let counter = Chapter(
    2, "02-Counter", "Counter",
    [
      Step("2.1", "Predicting a race", ["finalValues", "lostUpdateInterleaving"]),
      Step("2.2", "Atomic updates", ["increment(pausing:)"]),
      Step("2.3", "Reentrancy", ["increment(upTo:asking:)"]),
      Step("2.4", "An async lock", ["acquire", "release", "cancelWaiter"], isOptional: true),
      Step("2.5", "A thread-safe counter", ["nextTicket"], isOptional: true),
      Step("2.6", "Lock ordering", ["transfer"], isOptional: true),
      Step("2.7", "A counter per peer", ["tick", "receive", "exchange"]),
      Step("2.8", "Lock contention", ["add"]),
    ],
    alternatives: .counter,
    stepAlternatives: ["2.4": .counter.replacingSleep(with: "a continuation")],
    simulation: .init(.servers, "your servers from chapter 2 on an unreliable network"),
    suggestions: [
      .init("explore 2.2", "run your counter under different schedules"),
      .init("simulate 2", "watch your servers exchange counts"),
    ])
}

extension Alternatives {
  fileprivate static let counter = Alternatives(
    time:
      "This chapter doesn't need a clock. A waiting task is resumed by the task it's waiting for.",
    randomness: "If you need unique IDs, use a counter.",
    threads:
      "An actor already runs one task at a time, and lastTicket.withLock synchronizes threads.")
}
