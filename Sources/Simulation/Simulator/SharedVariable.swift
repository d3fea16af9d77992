internal import Foundation

/// A variable that the tasks of one simulation share.
///
/// The tasks all run on one thread, so a read and a later write can't race. Use `Locked` for real
/// threads. The lock here only prevents memory corruption if a learner's code starts one.
public final class SharedVariable<Value: Sendable>: @unchecked Sendable {
  // An accessor can't yield from inside `Mutex.withLock`.
  private let lock: NSRecursiveLock = NSRecursiveLock()
  private var stored: Value

  public init(_ value: Value) { stored = value }

  /// The value. It's mutated in place, so appending to an array doesn't copy it.
  public var value: Value {
    get { lock.withLock { stored } }
    _modify {
      lock.lock()
      defer { lock.unlock() }
      yield &stored
    }
  }
}
