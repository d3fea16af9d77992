internal import Synchronization

/// A variable that the tasks of one simulation share.
///
/// The tasks all run on one thread, so `value += 1` can't race. Use `Locked` for real threads.
public final class SharedVariable<Value: Sendable>: Sendable {
  private let stored: Mutex<Value>

  public init(_ value: Value) { stored = Mutex(value) }

  public var value: Value {
    get { stored.withLock { $0 } }
    set { stored.withLock { $0 = newValue } }
  }
}
