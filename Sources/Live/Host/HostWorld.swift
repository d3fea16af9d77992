internal import Contracts
internal import Lab
internal import Platform
internal import Synchronization

/// The parts of the real world that a host is given.
final class HostWorld: Sendable {
  let settings: NodeSettings
  let limits: NodeLimits
  let loop: EventLoop
  let storage: Storage
  let outbox: Outbox
  let traffic: Traffic
  /// Writes a trace of what happens; nil where none is wanted.
  let tracer: Tracer?
  private let chance: Mutex<any RandomNumberGenerator & Sendable>
  private let say: @Sendable (String) -> Void
  /// When each subject was last noted.
  private let noted = Mutex<[String: Int64]>([:])

  /// Opens what the server has saved, and begins its trace.
  ///
  /// - Parameters:
  ///   - savesItself: whether the server writes its own files.
  ///   - say: called with a sentence that a person may want to read.
  ///   - fail: called when the disk fails, or what is on it cannot be used. Nothing leaves the
  ///     server from then on.
  init(
    _ settings: NodeSettings, _ limits: NodeLimits, on loop: EventLoop, chapter: Int,
    savesItself: Bool = false, chance: any RandomNumberGenerator & Sendable,
    say: @escaping @Sendable (String) -> Void, fail: @escaping @Sendable (StorageError) -> Void
  ) throws(StorageError) {
    let onFailure = { @Sendable (error: any Error) in loop.perform { fail(StorageError(error)) } }
    (self.settings, self.limits, self.loop, self.say) = (settings, limits, loop, say)
    storage = try Storage.open(
      settings, chapter, isOwn: savesItself, note: say, onFailure: onFailure)
    tracer = try Self.tracer(settings, chapter, say)
    outbox = Outbox(loop, storage, tracer, onFailure: onFailure)
    traffic = Traffic(of: settings.id, tracer, since: MonotonicClock.nanoseconds)
    self.chance = Mutex(chance)
  }

  private static func tracer(
    _ settings: NodeSettings, _ chapter: Int, _ say: @escaping @Sendable (String) -> Void
  ) throws(StorageError) -> Tracer? {
    let teller = settings.tellsRoles ? RoleTeller(of: settings.id, say) : nil
    guard let wanted = settings.trace else {
      return teller.map { Tracer(nil, $0, of: settings.id) }
    }
    let header = Trace.Header(
      chapter: chapter, servers: settings.servers.count, seed: nil, scenario: "\(settings.id)")
    let file = try TraceFile(
      wanted.file, of: settings.id, header: header,
      since: wanted.start ?? MonotonicClock.nanoseconds)
    return Tracer(file, teller, of: settings.id)
  }

  var clock: ServerClock {
    ServerClock(minimumElectionTimeout: .milliseconds(settings.electionTimeout.lowerBound)) {
      .nanoseconds(MonotonicClock.nanoseconds)
    }
  }

  func pick(from range: ClosedRange<Int64>) -> Int64 {
    chance.withLock { Int64.random(in: range, using: &$0) }
  }

  /// Draws how long a timer runs, in nanoseconds.
  func period(of timer: TimerKind) -> Int64 {
    if timer == .heartbeat { return Int64(settings.heartbeatInterval) * 1_000_000 }
    let timeout = settings.electionTimeout
    return pick(from: Int64(timeout.lowerBound) * 1_000_000...Int64(timeout.upperBound) * 1_000_000)
  }

  /// Says a sentence, but at most one a second about each subject: an error that comes once often
  /// comes a thousand times.
  func note(_ subject: String, _ sentence: String) {
    let now = MonotonicClock.nanoseconds
    let isDue = noted.withLock { last in
      if let before = last[subject], now - before < 1_000_000_000 { return false }
      // There are few subjects, unless unknown programs connect: then the list is cleared.
      if last.count >= 256 { last = [:] }
      last[subject] = now
      return true
    }
    if isDue { say(sentence) }
  }
}
