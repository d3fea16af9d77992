internal import Contracts
package import Networking
internal import Platform
internal import Synchronization
internal import Tracing

/// The parts of the real world that a host is given.
package final class HostEnvironment: Sendable {
  let settings: NodeSettings
  let limits: NodeLimits
  let loop: EventLoop
  let storage: NodeStorage
  let outbox: Outbox
  let traffic: TrafficRecorder
  /// Writes a trace of what happens; nil where none is wanted.
  let tracer: NodeTracer?
  private let rng: Mutex<any RandomNumberGenerator & Sendable>
  private let log: @Sendable (String) -> Void
  /// When each subject was last noted.
  private let lastLogTimes = Mutex<[String: Int64]>([:])

  /// Opens what the server has saved, and begins its trace.
  ///
  /// - Parameters:
  ///   - savesItself: whether the server writes its own files.
  ///   - say: called with a sentence that a person may want to read.
  ///   - fail: called when the disk fails, or what is on it cannot be used. Nothing leaves the
  ///     server from then on.
  package init(
    _ settings: NodeSettings, _ limits: NodeLimits, on loop: EventLoop, chapter: Int,
    managesOwnFiles: Bool = false, rng: any RandomNumberGenerator & Sendable,
    log: @escaping @Sendable (String) -> Void, fail: @escaping @Sendable (StorageError) -> Void
  ) throws(StorageError) {
    let onFailure = { @Sendable (error: any Error) in loop.perform { fail(StorageError(error)) } }
    (self.settings, self.limits, self.loop, self.log) = (settings, limits, loop, log)
    storage = try NodeStorage.open(
      settings, chapter, managesOwnFiles: managesOwnFiles, onRepair: log, onFailure: onFailure)
    tracer = try Self.makeTracer(settings, chapter, log)
    outbox = Outbox(loop, storage, tracer, onFailure: onFailure)
    traffic = TrafficRecorder(of: settings.id, tracer, since: MonotonicClock.nanoseconds)
    self.rng = Mutex(rng)
  }

  private static func makeTracer(
    _ settings: NodeSettings, _ chapter: Int, _ say: @escaping @Sendable (String) -> Void
  ) throws(StorageError) -> NodeTracer? {
    let teller = settings.logsRoleChanges ? RoleChangeLogger(of: settings.id, say) : nil
    guard let wanted = settings.trace else {
      return teller.map { NodeTracer(nil, $0, of: settings.id) }
    }
    let header = Trace.Header(
      chapter: chapter, servers: settings.servers.count, seed: nil, scenario: "\(settings.id)")
    let file = try TraceFile(
      wanted.file, of: settings.id, header: header,
      since: wanted.start ?? MonotonicClock.nanoseconds)
    return NodeTracer(file, teller, of: settings.id)
  }

  var clock: ServerClock {
    ServerClock(minimumElectionTimeout: .milliseconds(settings.electionTimeout.lowerBound)) {
      .nanoseconds(MonotonicClock.nanoseconds)
    }
  }

  func random(in range: ClosedRange<Int64>) -> Int64 {
    rng.withLock { Int64.random(in: range, using: &$0) }
  }

  /// Draws how long a timer runs, in nanoseconds.
  func period(of timer: TimerKind) -> Int64 {
    if timer == .heartbeat { return Int64(settings.heartbeatInterval) * 1_000_000 }
    let timeout = settings.electionTimeout
    return random(in: Int64(timeout.lowerBound) * 1_000_000...Int64(timeout.upperBound) * 1_000_000)
  }

  /// Says a sentence, but at most one a second about each subject: an error that comes once often
  /// comes a thousand times.
  func logThrottled(_ subject: String, _ sentence: String) {
    let now = MonotonicClock.nanoseconds
    let isDue = lastLogTimes.withLock { last in
      if let before = last[subject], now - before < 1_000_000_000 { return false }
      // There are few subjects, unless unknown programs connect: then the list is cleared.
      if last.count >= 256 { last = [:] }
      last[subject] = now
      return true
    }
    if isDue { log(sentence) }
  }
}
