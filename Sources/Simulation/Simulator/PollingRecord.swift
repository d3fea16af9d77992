internal import Platform

/// What the runs of one check have shown about polling.
///
/// A record never outlives its check, so a check runs the same way whichever checks came before it.
package final class PollingRecord {
  static let current: ThreadLocal<PollingRecord> = ThreadLocal()

  /// What to tell a learner whose code has polled.
  package static let note: String = "your code waits by polling, which keeps a core busy."

  /// Whether a run has gone on while a task was polling.
  package internal(set) var hasPolled: Bool = false

  package init() {}

  /// Records the simulations that `body` runs on the calling thread.
  package func keep<Value>(during body: () throws -> Value) rethrows -> Value {
    let outer: PollingRecord? = Self.current.value
    Self.current.value = self
    defer { withExtendedLifetime(self) { Self.current.value = outer } }
    return try body()
  }
}
