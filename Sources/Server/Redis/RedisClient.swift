internal import Networking
internal import Platform

/// A client that speaks the protocol of Redis. On the loop's thread.
///
/// Its commands are carried out in their order, without waiting for each other's answers, and the
/// answers leave in the same order.
package final class RedisClient: AcceptedClient, @unchecked Sendable {
  /// Carries out the words of a command, and answers now or later.
  package typealias Handler = (_ words: [[UInt8]], RedisClient, @escaping ResponseHandler) -> Void
  package typealias ResponseHandler = @Sendable (RedisValue) -> Void

  /// A command that has been taken.
  private struct PendingCommand {
    var startTime: Int64
    var version: Int
    /// How many bytes its words have.
    let size: Int
    /// Whether it may change something. Any other one may be carried out anew, here or elsewhere.
    var mayWrite = false
    /// Its words, until it is carried out anew.
    var arguments: [[UInt8]]
    var response: RedisValue?
  }

  var onEnd: (() -> Void)?
  /// No other client of this server has had the same.
  let id: Int
  /// Of the protocol: 2, or 3 once the client has said so.
  var version = 2
  private let connection: Connection
  private let limits: NodeLimits
  private let limiter: AdmissionLimiter
  private let handler: Handler
  private var reader = RedisReader()
  private var pipeline: [PendingCommand] = []
  /// How many of these have been answered to the client.
  private var respondedCount = 0
  /// The number of the first in `taken`, counted from the first command of all.
  private var firstSequence = 0
  private var lastActivity = MonotonicClock.nanoseconds
  private var isProcessing = false
  /// Whether it stands in the gate's line.
  private var isAwaitingAdmission = false
  /// Whether a get is under way that has no entry in the log.
  private var hasLogFreeReadInFlight = false
  private var isHalfClosed = false
  /// Whether the connection ends after the answers to what has been taken.
  private var isClosing = false

  init(
    _ connection: Connection, id: Int = 1, _ limits: NodeLimits, _ gate: AdmissionLimiter,
    _ handler: @escaping Handler
  ) {
    self.id = id
    self.connection = connection
    self.limits = limits
    self.limiter = gate
    self.handler = handler
  }

  func start() {
    connection.onBytes = { [weak self] in self?.read($0) }
    connection.onEnd = { [weak self] in self?.handleEnd($0) }
  }

  func close() {
    connection.close()
    notifyClosed()
  }

  private func notifyClosed() {
    guard let tell = onEnd else { return }
    onEnd = nil
    tell()
    let open = pipeline[respondedCount...].filter { $0.response == nil }
    limiter.release(commands: open.count, bytes: open.reduce(0) { $0 + $1.size })
  }

  func read(_ bytes: UnsafeRawBufferPointer) {
    lastActivity = MonotonicClock.nanoseconds
    reader.add(bytes)
    processCommands()
  }

  /// A client that sends nothing more may still wait for answers.
  private func handleEnd(_ error: SystemError?) {
    guard error == nil else { return close() }
    isHalfClosed = true
    processCommands()
  }

  /// Notes that the command that is being taken goes into the log, and may change something there.
  func markAsWrite() { pipeline[pipeline.count - 1].mayWrite = true }

  /// Ends the connection after the answers to what has been taken.
  func closeWhenDrained() { isClosing = true }

  /// Whether a get may go without an entry in the log. Only the log keeps a client's commands in
  /// their order: so this needs that no other one is under way, and the next one waits for it.
  func beginLogFreeRead() -> Bool {
    hasLogFreeReadInFlight = pipeline.count - respondedCount == 1
    return hasLogFreeReadInFlight
  }

  private var hasCapacity: Bool {
    !hasLogFreeReadInFlight && pipeline.count - respondedCount < limits.maxPipelineDepth
      && connection.unsentByteCount < limits.maxUnsentBytes
  }

  /// Takes what has waited for the gate.
  func admit() {
    isAwaitingAdmission = false
    processCommands()
  }

  private func processCommands() {
    // An answer that comes at once makes room for the next command, which is taken below.
    guard !isProcessing, onEnd != nil else { return }
    isProcessing = true
    defer { isProcessing = false }
    do {
      let isIn = limiter.canAdmit
      // All that has come: answers that leave together cost less.
      while isIn, !limiter.isAtByteLimit, hasCapacity, !isClosing,
        let words = try reader.nextCommand()
      {
        dispatch(words, to: handler)
      }
      if !isIn || limiter.isAtByteLimit, !isAwaitingAdmission, reader.count > 0 {
        isAwaitingAdmission = true
        limiter.enqueue(self)
      }
      if isHalfClosed, hasCapacity, !isAwaitingAdmission { isClosing = true }
    } catch {
      isClosing = true
      dispatch([]) { $2(.error("ERR Protocol error: \(error)")) }
    }
    // What comes meanwhile waits in the connection, and is taken in one piece.
    connection.isReading = hasCapacity && !isAwaitingAdmission && respondedCount == pipeline.count
    closeIfDrained()
  }

  private func dispatch(_ words: [[UInt8]], to handler: Handler) {
    let number = firstSequence + pipeline.count
    let size = words.reduce(0) { $0 + $1.count }
    pipeline.append(
      PendingCommand(
        startTime: MonotonicClock.nanoseconds, version: version, size: size, arguments: words))
    limiter.acquire(bytes: size)
    handler(words, self) { [weak self] in self?.respond(to: number, with: $0) }
    // HELLO is answered in the version that it asks for.
    if number >= firstSequence { pipeline[number - firstSequence].version = version }
  }

  private func respond(to number: Int, with value: RedisValue) {
    let offset = number - firstSequence
    guard onEnd != nil, offset >= respondedCount, pipeline[offset].response == nil else { return }
    hasLogFreeReadInFlight = false
    pipeline[offset].response = value
    let size = pipeline[offset].size
    defer { limiter.release(commands: 1, bytes: size) }
    guard offset == respondedCount else { return }
    var bytes: [UInt8] = []
    while respondedCount < pipeline.count, let answer = pipeline[respondedCount].response {
      answer.write(to: &bytes, version: pipeline[respondedCount].version)
      pipeline[respondedCount].response = nil
      pipeline[respondedCount].arguments = []
      respondedCount += 1
    }
    connection.send(bytes)
    if respondedCount == pipeline.count || respondedCount > limits.maxPipelineDepth {
      pipeline.removeFirst(respondedCount)
      firstSequence += respondedCount
      respondedCount = 0
    }
    processCommands()
  }

  private func closeIfDrained() {
    guard isClosing, respondedCount == pipeline.count else { return }
    connection.closeAfterSending()
    notifyClosed()
  }

  /// Ends what has taken too long. Called now and then.
  func sweep(_ now: Int64, responseTimeout: Int64) {
    if connection.isStalled(for: limits.stallTimeout, at: now) { return close() }
    if respondedCount == pipeline.count, now - lastActivity > limits.idleTimeout { return close() }
    expireCommands(startedBefore: now - responseTimeout)
    // The client may have read what it had to read before the next commands are taken.
    processCommands()
  }

  /// Ends the wait for answers to commands that were taken before `time`.
  private func expireCommands(startedBefore time: Int64) {
    let numbers = firstSequence + respondedCount..<firstSequence + pipeline.count
    for number in numbers {
      // An answer may let go of others before it.
      let offset = number - firstSequence
      guard offset >= respondedCount, offset < pipeline.count, pipeline[offset].startTime < time
      else { break }
      guard pipeline[offset].response == nil else { continue }
      let (words, late) = (pipeline[offset].arguments, "No answer came in time")
      if pipeline[offset].mayWrite {
        respond(to: number, with: .unknown(late))
      } else if words.isEmpty {
        respond(to: number, with: .error("CLUSTERDOWN \(late): try again."))
      } else {
        // By now, this server may know where the leader is, or that it has no majority.
        pipeline[offset].arguments = []
        pipeline[offset].startTime = MonotonicClock.nanoseconds
        handler(words, self) { [weak self] in self?.respond(to: number, with: $0) }
      }
    }
  }
}

extension RedisValue {
  /// Clients repeat a command after some errors of Redis. This one is none of them: the command
  /// could be carried out twice.
  static func unknown(_ reason: String) -> RedisValue {
    .error("UNKNOWN \(reason): the command may still be carried out, or never be.")
  }

  var isUnknown: Bool {
    if case .error(let text) = self { text.hasPrefix("UNKNOWN ") } else { false }
  }
}
