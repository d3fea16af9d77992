internal import Contracts

/// A result that one task waits for until a history provides it.
struct Gate<Value: Sendable>: Sendable {
  private let stream: AsyncStream<Value>
  private let continuation: AsyncStream<Value>.Continuation

  init() { (stream, continuation) = AsyncStream.makeStream() }

  func open(with value: Value) {
    continuation.yield(value)
    continuation.finish()
  }

  /// Returns the result, or nil if the task is canceled first.
  func wait() async -> Value? {
    for await value in stream { return value }
    return nil
  }
}

extension Gate: Pause where Value == Void {
  func callAsFunction() async { _ = await wait() }
}

extension Gate: Permission where Value == Bool {
  func ask() async -> Bool { await wait() ?? false }
}
