public import Contracts
internal import Raft
internal import Synchronization

/// A timer that records its last call, and expires only when a check tells it to.
public final class RecordedTimer: RestartableTimer {
  /// The last call that a handler made on a timer.
  public enum Effect: String, Sendable {
    case restarted, stopped, fired
  }

  private let lastEffect = Mutex<Effect?>(nil)
  /// Initially true, because the host starts the election timer when it starts the server.
  private let running = Mutex(true)

  public init() {}

  public var isRunning: Bool { running.withLock { $0 } }

  public func takeEffect() -> Effect? { lastEffect.withLock { $0.take() } }

  /// Marks the timer as no longer running, like a one-shot timer that has fired.
  public func expire() { running.withLock { $0 = false } }

  public func restart() { record(.restarted) }
  public func stop() { record(.stopped) }
  public func fire() { record(.fired) }

  private func record(_ effect: Effect) {
    lastEffect.withLock { $0 = effect }
    running.withLock { $0 = effect != .stopped }
  }
}

package struct RecordedTimers: Sendable {
  package let election = RecordedTimer()
  package let heartbeat = RecordedTimer()

  func setup(
    _ id: ServerID, _ peers: [ServerID], _ network: any Network, saved: PersistentState
  ) -> ServerSetup {
    ServerSetup(
      id: id, peers: peers, network: network, electionTimer: election, heartbeatTimer: heartbeat,
      persistedState: saved)
  }

  func clearEffects() {
    _ = election.takeEffect()
    _ = heartbeat.takeEffect()
  }
}
