internal import Contracts
internal import Grading
internal import Simulator

/// A random series of acquires, releases, and cancellations, compared with a first-in, first-out
/// queue.
///
/// Each event runs to its end before the next. The other checks of step 2.4 cover the races.
struct LockHistory<State: CounterContract> {
  private static var statement: String {
    "After any series of calls, the lock goes to the task that has waited longest and wasn't "
      + "canceled."
  }

  private let history: RandomHistory
  private let property = RandomHistory.Property(statement, section: "chapter 2, An async lock")
  private let state: State = CounterChecks<State>.makeState()
  private var tasks: [Int: Task<Void, Never>] = [:]
  /// The task that should hold the lock, followed by those that should be waiting.
  private var queue: [Int] = []
  /// How the calls to `acquire()` that ended during the current event did so, keyed by task.
  private let outcomes = SharedVariable<[Int: String]>([:])

  static var check: Check {
    .randomHistories(
      step: "2.4", statement, call: "The lock in a random history", count: 25, length: 30
    ) { history in
      var lock = LockHistory(history)
      try await lock.run()
    }
  }

  private init(_ history: RandomHistory) { self.history = history }

  private mutating func run() async throws {
    // The runtime prints a warning about every continuation that's never resumed.
    defer { for number in queue { tasks[number]?.cancel() } }
    for var rng in history.events {
      switch rng.int(in: 1...8) {
      case 1...3 where !queue.isEmpty:
        history.record("task \(queue[0]) calls release()")
        try await release()
      case 4 where !queue.isEmpty: try await cancel([rng.pick(from: queue)])
      case 5 where !queue.isEmpty: try await cancel(queue.filter { _ in rng.oneIn(3) })
      default:
        let count: Int = rng.oneIn(25) ? rng.pick(12, 12, 130) : 1
        history.record("\(CounterChecks<State>.tasks(tasks.count + 1, count: count)) acquire()")
        for _ in 1...count { try await acquire() }
      }
    }
    guard !queue.isEmpty else { return }
    history.record("each task that holds the lock releases it, in turn")
    while !queue.isEmpty { try await release() }
  }

  private mutating func acquire() async throws {
    let number: Int = tasks.count + 1
    tasks[number] = history.simulation.spawn { [state, outcomes] in
      do {
        try await state.acquire()
        outcomes.value[number] = "acquires the lock"
      } catch {
        outcomes.value[number] = "throws \(error)"
      }
    }
    queue.append(number)
    try await expect(queue.count == 1 ? [number: "acquires the lock"] : [:], after: "acquire")
  }

  private mutating func release() async throws {
    queue.removeFirst()
    await state.release()
    try await expect(queue.isEmpty ? [:] : [queue[0]: "acquires the lock"], after: "release")
  }

  /// Cancels tasks at the same moment. That has no effect on the one that holds the lock.
  private mutating func cancel(_ numbers: [Int]) async throws {
    guard !numbers.isEmpty else { return }
    let list: String = CounterChecks<State>.list(numbers)
    history.record(numbers.count == 1 ? "task \(list) is canceled" : "tasks \(list) are canceled")
    var expected: [Int: String] = [:]
    for number in numbers {
      tasks[number]?.cancel()
      if number != queue[0] { expected[number] = "throws \(CancellationError())" }
    }
    queue.removeAll { expected[$0] != nil }
    try await expect(expected, after: "cancelWaiter")
  }

  private func expect(_ expected: [Int: String], after function: String) async throws {
    await history.simulation.waitUntilIdle()
    let actual: [Int: String] = outcomes.value
    outcomes.value = [:]
    func describe(_ outcomes: [Int: String]) -> String {
      let parts: [String] = outcomes.sorted { $0.key < $1.key }.map { "task \($0) \($1)" }
      return parts.isEmpty ? "no call to acquire() ends" : parts.joined(separator: ", ")
    }
    try history.expect(
      actual == expected, property.suspecting([function]),
      "After the last event, the wrong tasks stopped waiting for the lock.",
      expected: describe(expected), actual: describe(actual))
  }
}
