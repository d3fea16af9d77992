internal import Contracts
package import Networking
internal import Platform
internal import Synchronization

/// The real clock, disk, event loop, and randomness that a hosted server runs on.
package final class HostEnvironment: Sendable {
  let settings: NodeSettings
  let limits: NodeLimits
  let loop: EventLoop
  let storage: NodeStorage
  let registry: FolderRegistry
  let keyComparison: KeyComparison
  let formatVersion: FormatVersion
  let outbox: Outbox
  let traffic: TrafficRecorder
  /// The tracer, or nil if both tracing and role logging are off.
  let tracer: NodeTracer?
  private let rng: Mutex<any RandomNumberGenerator & Sendable>
  private let log: @Sendable (String) -> Void
  private let lastLogTimes = Mutex<[String: Int64]>([:])

  /// Opens the server's storage and starts its trace.
  ///
  /// - Parameters:
  ///   - managesOwnFiles: Whether the server persists its state itself.
  ///   - log: Called with messages for the operator.
  ///   - fail: Called if the storage fails or is unusable. The server sends nothing after that.
  package init(
    _ settings: NodeSettings, _ limits: NodeLimits, loop: EventLoop, chapter: Int,
    managesOwnFiles: Bool = false, rng: any RandomNumberGenerator & Sendable,
    log: @escaping @Sendable (String) -> Void,
    onFailure fail: @escaping @Sendable (StorageError) -> Void
  ) throws(StorageError) {
    let onFailure = { @Sendable (error: any Error) in loop.perform { fail(StorageError(error)) } }
    (self.settings, self.loop, self.log) = (settings, loop, log)
    self.limits = limits.allowing(electionTimeout: settings.electionTimeout.upperBound)
    formatVersion = FormatVersion(chapter: chapter)
    var rng: any RandomNumberGenerator & Sendable = rng
    do { registry = try FolderRegistry(settings, newID: rng.next(), onFailure: onFailure) } catch {
      throw StorageError(error)
    }
    keyComparison = try KeyComparison.load(for: settings)
    storage = try NodeStorage.open(
      settings, chapter, managesOwnFiles: managesOwnFiles, onRepair: log, onFailure: onFailure)
    do { try registry.claimFolder() } catch { throw StorageError(error) }
    tracer = try NodeTracer(settings, chapter: chapter, log: log)
    outbox = Outbox(loop, storage, tracer, onFailure: onFailure)
    traffic = TrafficRecorder(
      server: settings.id, loop: loop, tracer: tracer, startTime: MonotonicClock.nanoseconds)
    self.rng = Mutex(rng)
  }

  var clock: ServerClock {
    ServerClock(minimumElectionTimeout: .milliseconds(settings.electionTimeout.lowerBound)) {
      .nanoseconds(MonotonicClock.nanoseconds)
    }
  }

  func randomDelay(in range: ClosedRange<Int64>) -> Int64 {
    rng.withLock { Int64.random(in: range, using: &$0) }
  }

  /// Returns a timer's next duration in nanoseconds. The election timer's duration is random.
  func nextDuration(for timer: TimerKind) -> Int64 {
    if timer == .heartbeat { return Int64(settings.heartbeatInterval) * 1_000_000 }
    let timeout = settings.electionTimeout
    return randomDelay(
      in: Int64(timeout.lowerBound) * 1_000_000...Int64(timeout.upperBound) * 1_000_000)
  }

  /// Logs at most one message per topic per second, so a recurring error can't flood the output.
  func logThrottled(_ topic: String, _ message: String) {
    let now = MonotonicClock.nanoseconds
    let shouldLog = lastLogTimes.withLock { times in
      if let lastTime = times[topic], now - lastTime < 1_000_000_000 { return false }
      // Cap the table's size, in case stray connections to the port keep adding topics.
      if times.count >= 256 { times = [:] }
      times[topic] = now
      return true
    }
    if shouldLog { log(message) }
  }
}
