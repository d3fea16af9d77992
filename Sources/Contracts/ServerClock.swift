internal import Synchronization

/// A server's monotonic clock, along with the minimum election timeout.
public struct ServerClock: Sendable {
  /// The shortest election timeout that the host can choose.
  public let minimumElectionTimeout: Duration
  /// Returns the time since an arbitrary moment, which differs from server to server.
  public let now: @Sendable () -> Duration

  public init(
    minimumElectionTimeout: Duration = .milliseconds(150),
    now: @escaping @Sendable () -> Duration = { .zero }
  ) {
    self.minimumElectionTimeout = minimumElectionTimeout
    self.now = now
  }
}

/// A timer that also tracks how long ago it was restarted.
public final class StopwatchTimer: RestartableTimer {
  private let timer: any RestartableTimer
  private let clock: ServerClock
  private let start: Mutex<Duration>

  public init(_ timer: any RestartableTimer, on clock: ServerClock) {
    self.timer = timer
    self.clock = clock
    start = Mutex(clock.now())
  }

  /// The time since the last call to `restart()`.
  public var elapsed: Duration { clock.now() - start.withLock { $0 } }

  public func restart() {
    let now = clock.now()
    start.withLock { $0 = now }
    timer.restart()
  }

  public func stop() { timer.stop() }
  public func fire() { timer.fire() }
}
