internal import Synchronization

/// A value that several tasks or threads read and replace. Reading and replacing are two steps.
public final class Locked<Value: Sendable>: Sendable {
  private let stored: Mutex<Value>

  public init(_ value: Value) { stored = Mutex(value) }

  public var value: Value {
    get { stored.withLock { $0 } }
    set { stored.withLock { $0 = newValue } }
  }
}
