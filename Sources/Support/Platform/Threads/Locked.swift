internal import Synchronization

/// A mutex-protected value that threads can share by reference.
public final class Locked<Value: Sendable>: Sendable {
  private let stored: Mutex<Value>

  public init(_ value: Value) { stored = Mutex(value) }

  /// The current value. There's no setter, because `value += 1` wouldn't be atomic.
  public var value: Value { stored.withLock { $0 } }

  /// Calls `body` with exclusive access to the value. The lock isn't reentrant.
  public func withLock<T: Sendable>(_ body: (inout Value) throws -> T) rethrows -> T {
    try stored.withLock { try body(&$0) }
  }
}
