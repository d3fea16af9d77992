public import Contracts
internal import Raft
internal import Synchronization

/// A timer that elapses only where a check says so, and that remembers its last call.
public final class RecordedTimer: RestartableTimer {
  /// What a rule did to a timer: the last of its calls.
  public enum Effect: String, Sendable {
    case restarted, stopped, fired
  }

  private let lastEffect = Mutex<Effect?>(nil)
  /// The host starts a server's election timer together with the server.
  private let running = Mutex(true)

  public init() {}

  public var isRunning: Bool { running.withLock { $0 } }

  /// The last call since `take` was called before.
  public func takeEffect() -> Effect? { lastEffect.withLock { $0.take() } }

  /// Goes off, as a one-shot timer does: it runs no longer.
  public func expire() { running.withLock { $0 = false } }

  public func restart() { record(.restarted) }
  public func stop() { record(.stopped) }
  public func fire() { record(.fired) }

  private func record(_ effect: Effect) {
    lastEffect.withLock { $0 = effect }
    running.withLock { $0 = effect != .stopped }
  }
}

/// A server's two timers.
package struct RecordedTimers: Sendable {
  package let election = RecordedTimer()
  package let heartbeat = RecordedTimer()

  func setup(
    _ id: ServerID, _ peers: [ServerID], _ network: any Network, saved: PersistentState
  ) -> ServerSetup {
    ServerSetup(
      id: id, peers: peers, network: network, electionTimer: election, heartbeatTimer: heartbeat,
      saved: saved)
  }

  func clearEffects() {
    _ = election.takeEffect()
    _ = heartbeat.takeEffect()
  }
}
