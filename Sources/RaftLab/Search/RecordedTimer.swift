public import Contracts
internal import Synchronization

/// A timer that elapses only where a check says so, and that remembers its last call.
public final class RecordedTimer: RestartableTimer {
  /// What a rule did to a timer: the last of its calls.
  public enum Effect: Hashable, Sendable {
    case restarted, stopped, fired
  }

  private struct Told {
    var last: Effect?
    /// The host starts a server's election timer together with the server.
    var isRunning = true
  }

  private let told = Mutex(Told())

  public init() {}

  public var isRunning: Bool { told.withLock { $0.isRunning } }

  /// The last call since `take` was called before.
  public func take() -> Effect? {
    told.withLock { told in
      defer { told.last = nil }
      return told.last
    }
  }

  /// Goes off, as a one-shot timer does: it runs no longer.
  public func elapse() { told.withLock { $0.isRunning = false } }

  public func restart() { tell(.restarted) }
  public func stop() { tell(.stopped) }
  public func fire() { tell(.fired) }

  private func tell(_ effect: Effect) {
    told.withLock { $0 = Told(last: effect, isRunning: effect != .stopped) }
  }
}
