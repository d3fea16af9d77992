internal import Synchronization

/// A mutex-protected value that can be shared between tasks or threads.
public final class Locked<Value: Sendable>: Sendable {
  private let stored: Mutex<Value>

  public init(_ value: Value) { stored = Mutex(value) }

  /// The current value.
  ///
  /// Each read and each write takes the lock separately, so `value += 1` isn't atomic. Use
  /// `withLock` if another thread could write in between.
  public var value: Value {
    get { stored.withLock { $0 } }
    set { stored.withLock { $0 = newValue } }
  }

  /// Calls `body` with exclusive access to the value. The lock isn't reentrant.
  public func withLock<Result: Sendable>(_ body: (inout Value) throws -> Result) rethrows -> Result
  {
    try stored.withLock { try body(&$0) }
  }
}
