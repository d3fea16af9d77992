// Increments a counter from five tasks. What's its final value?
// The main actor starts these tasks in order, so every run ends with the same value.

@MainActor
final class Counter {
  private(set) var value: Int = 0

  func increment() async throws {
    let current = value
    try await Task.sleep(for: .seconds(0.1))
    value = current + 1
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
