// Adds a lock to the racy counter. What happens to the value and the time?

/// A minimal async lock, in which each critical section is a task that awaits the previous one.
///
/// Unlike the lock in optional step 2.4, it ignores cancellation.
@MainActor
final class Lock {
  private var last: Task<Void, any Error>?

  func withLock(_ body: @escaping @MainActor () async throws -> Void) async throws {
    let previous = last
    let task = Task {
      _ = await previous?.result
      try await body()
    }
    last = task
    try await task.value
  }
}

@MainActor
final class Counter {
  private(set) var value: Int = 0
  private let lock: Lock = Lock()

  func increment() async throws {
    try await lock.withLock { [self] in
      let current = value
      try await Task.sleep(for: .seconds(0.1))
      value = current + 1
    }
  }
}

let start = ContinuousClock.now
let counter = Counter()
let tasks = (1...5).map { _ in
  Task { @MainActor in try await counter.increment() }
}
for task in tasks {
  try await task.value
}
print("The counter is \(counter.value)")
print("Took \(ContinuousClock.now - start)")
