internal import Networking
internal import Platform

/// The server's side of a connection from a Redis client.
///
/// Commands are pipelined: they start in order without waiting for one another, and their responses
/// are sent in the same order. Use only on the event loop's thread.
package final class RedisClient: AcceptedClient, @unchecked Sendable {
  /// Executes a command, given its arguments, and responds either immediately or later.
  package typealias Handler = ([[UInt8]], RedisClient, @escaping ResponseHandler) -> Void
  package typealias ResponseHandler = @Sendable (RedisValue) -> Void

  var onEnd: (() -> Void)?
  /// Called when a command is held, so that the server decides whether to retry or refuse it.
  var onHold: ((RedisClient) -> Void)?
  /// An ID that's unique among this server's clients.
  let id: Int
  /// The protocol version: 2, unless the client has asked for 3.
  var protocolVersion = 2
  let limits: NodeLimits
  var pipeline: Pipeline = Pipeline()
  var barrier: CommandBarrier = CommandBarrier()
  /// The first refusal in the pipeline that the client may still be sending.
  var firstRefusal: Refusal?
  /// When input last arrived, or when the server last resumed reading it.
  private(set) var lastActivity = MonotonicClock.nanoseconds
  /// Whether the client has been silent for so long that it must have sent its whole pipeline. This
  /// is tracked only while the barrier is raised.
  private(set) var isQuiet: Bool = false
  private var isWatchingForSilence: Bool = false
  private let connection: Connection
  private let limiter: AdmissionLimiter
  private let handler: Handler
  private var reader = RedisReader()
  private var transaction: TransactionFilter = TransactionFilter()
  /// How much of the limiter's count of buffered bytes is this client's.
  private var reportedByteCount: Int = 0
  /// The number of commands that were dropped to save memory, and have yet to get their error.
  private var droppedCount: Int = 0
  private var isProcessing = false
  private var isAwaitingAdmission = false
  /// The command that must be answered before another one starts.
  private var awaitedSequence: Int?
  private var isHalfClosed = false
  /// Whether to close the connection once the pipeline has drained.
  private var isClosing = false

  init(
    _ connection: Connection, id: Int = 1, _ limits: NodeLimits, _ limiter: AdmissionLimiter,
    _ handler: @escaping Handler
  ) {
    self.id = id
    self.connection = connection
    self.limits = limits
    self.limiter = limiter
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
    guard let callback = onEnd.take() else { return }
    callback()
    let sizes: [Int] = pipeline.unansweredSizes
    // A held command refers to this client.
    pipeline.removeAll()
    reader = RedisReader()
    reportBufferedBytes()
    limiter.release(commands: sizes.count, bytes: sizes.reduce(0, +))
  }

  func read(_ bytes: UnsafeRawBufferPointer) {
    if firstRefusal != nil, isQuiet, pipeline.isEmpty, reader.isBetweenCommands {
      firstRefusal = nil
      barrier = CommandBarrier()
    }
    recordActivity()
    reader.add(bytes)
    processCommands()
  }

  private func recordActivity() {
    lastActivity = MonotonicClock.nanoseconds
    isQuiet = false
    if barrier.isRaised { watchForSilence() }
  }

  /// Sets `isQuiet` once no input has arrived for `NodeLimits.pipelineGap`.
  func watchForSilence() {
    guard !isWatchingForSilence, !isQuiet else { return }
    isWatchingForSilence = true
    let start: Int64 = lastActivity
    let loop: EventLoop = connection.loop
    loop.after(start + limits.pipelineGap - MonotonicClock.nanoseconds) { [weak self] in
      // If it's this process that was paused, input may be waiting. The next turn reads it first.
      loop.after(0) { self?.checkForSilence(since: start) }
    }
  }

  private func checkForSilence(since start: Int64) {
    isWatchingForSilence = false
    guard lastActivity == start else { return watchForSilence() }
    isQuiet = connection.isReading
  }

  /// Handles the end of input. A client that has only half-closed may still await responses.
  private func handleEnd(_ error: SystemError?) {
    guard error == nil else { return close() }
    isHalfClosed = true
    processCommands()
  }

  func closeWhenDrained() { isClosing = true }

  /// Returns whether the current read can bypass the Raft log. If so, later commands wait for it.
  ///
  /// The log is what keeps a client's commands in order, so a read can bypass the log only if the
  /// client has no other command in flight.
  func beginLogFreeRead() -> Bool {
    guard pipeline.count == 1 else { return false }
    makeLaterCommandsWait()
    return true
  }

  /// Starts no more commands until the current one has been answered.
  func makeLaterCommandsWait() { awaitedSequence = pipeline.endIndex - 1 }

  /// Resumes processing when the limiter admits this client.
  func admit() {
    isAwaitingAdmission = false
    processCommands()
  }

  func sweep(_ now: Int64, responseTimeout: Int64) {
    let silence: Int64 = now - lastActivity
    let isStalled: Bool = connection.isStalled(timeout: limits.stallTimeout, now: now)
    if isStalled, silence > limits.stallTimeout { return close() }
    if pipeline.isEmpty, silence > limits.idleTimeout { return close() }
    expireCommands(startedBefore: now - responseTimeout)
    processCommands()
  }
}

// MARK: - Running commands

extension RedisClient {
  /// Whether so many responses are waiting for the client that no more should be produced.
  private var isBackedUp: Bool { connection.unsentByteCount >= limits.maxUnsentBytes }

  private var hasCapacity: Bool {
    awaitedSequence == nil && pipeline.count < limits.maxPipelineDepth && !isBackedUp
  }

  /// Starts as many commands as there's room for, and decides whether to read more.
  func processCommands() {
    // An immediate response reenters this method. If so, let the outer call's loop continue.
    guard !isProcessing, onEnd != nil else { return }
    isProcessing = true
    defer { isProcessing = false }
    do {
      let isAdmitted = limiter.canAdmit
      // Dispatch everything that's buffered, because batched responses are cheaper to send.
      while isAdmitted, !limiter.isAtByteLimit, hasCapacity, !isClosing, try startNextCommand() {}
      let hasInput: Bool = reader.bufferedByteCount > 0 || droppedCount > 0
      if !isAdmitted || limiter.isAtByteLimit, !isAwaitingAdmission, hasInput {
        isAwaitingAdmission = true
        limiter.enqueue(self)
      }
      if isHalfClosed, hasCapacity, !isAwaitingAdmission { isClosing = true }
      reportBufferedBytes()
      if isBackedUp { try dropExcessCommands() }
    } catch {
      isClosing = true
      reader = RedisReader()
      answerAtOnce(.error("ERR Protocol error: \(error)"))
    }
    let wasReading: Bool = connection.isReading
    connection.isReading = shouldRead
    if connection.isReading, !wasReading { recordActivity() }
    if isClosing, pipeline.isEmpty {
      connection.closeAfterSending()
      notifyClosed()
    }
  }

  /// Keeps new commands from starting until `body` has returned.
  func withoutStartingCommands(_ body: () -> Void) {
    let wasProcessing: Bool = exchange(&isProcessing, with: true)
    body()
    isProcessing = wasProcessing
    processCommands()
  }

  /// Starts the next command, or returns false if it hasn't arrived.
  private func startNextCommand() throws -> Bool {
    guard droppedCount == 0 else {
      droppedCount -= 1
      answerAtOnce(.pipelineIsTooLong(limit: limiter.maxBufferedBytes))
      return true
    }
    switch try reader.nextCommand() {
    case nil: return false
    case .oversized(let reason): answerAtOnce(.error("ERR \(reason)"))
    case .command(let arguments):
      if let response = transaction.response(to: arguments) {
        answerAtOnce(response)
      } else {
        dispatch(arguments, to: handler)
      }
    }
    return true
  }

  private func answerAtOnce(_ value: RedisValue) {
    dispatch([]) { _, _, respond in respond(value) }
  }

  private func dispatch(_ arguments: [[UInt8]], to handler: Handler) {
    let sequence: Int = pipeline.endIndex
    let version: Int = protocolVersion
    limiter.acquire(bytes: pipeline.append(arguments, version: version))
    handler(arguments, self) { [weak self] in self?.respond(to: sequence, with: $0) }
    // The response to HELLO uses the version that HELLO asked for.
    if protocolVersion != version, sequence >= pipeline.startIndex {
      pipeline[sequence].version = protocolVersion
    }
  }

  func respond(to sequence: Int, with value: RedisValue) {
    connection.loop.assertInLoop()
    guard let size = pipeline.answer(sequence, with: value) else { return }
    if sequence == awaitedSequence { awaitedSequence = nil }
    if sequence == pipeline.startIndex { sendResponses() }
    limiter.release(commands: 1, bytes: size)
  }

  /// Sends the responses that are ready, but encodes only as many as the connection has room for.
  private func sendResponses() {
    let room: Int = limits.maxUnsentBytes - connection.unsentByteCount
    connection.send(pipeline.removeResponses(byteLimit: room))
    if isBackedUp { connection.onDrain = { [weak self] in self?.sendResponses() } }
    processCommands()
  }
}

// MARK: - Reading ahead

extension RedisClient {
  private var shouldRead: Bool {
    guard !isClosing else { return false }
    // Some clients read nothing until they've sent their whole pipeline, so waiting would deadlock.
    if isBackedUp { return !limiter.isBufferFull || hasStoppedReading }
    // Only reading can show where the pipeline ends.
    if barrier.isRaised, !limiter.isBufferFull { return true }
    // Let further commands accumulate in the socket so they can be read as one batch.
    return pipeline.isEmpty && !isAwaitingAdmission
  }

  /// Whether the client has stopped reading its responses, as opposed to reading them slowly.
  private var hasStoppedReading: Bool {
    connection.isStalled(timeout: limits.readerPatience, now: MonotonicClock.nanoseconds)
  }

  private func reportBufferedBytes() {
    limiter.bufferedByteCount += reader.bufferedByteCount - reportedByteCount
    reportedByteCount = reader.bufferedByteCount
  }

  /// Frees memory by dropping the oldest commands that haven't started. Each gets an error later.
  private func dropExcessCommands() throws {
    guard limiter.isBufferFull, hasStoppedReading, !isClosing else { return }
    while limiter.isBufferFull, let request = try reader.nextCommand() {
      // A dropped MULTI must still keep the commands after it from running.
      if case .command(let arguments) = request { _ = transaction.response(to: arguments) }
      droppedCount += 1
      reportBufferedBytes()
    }
  }
}

extension RedisValue {
  fileprivate static func pipelineIsTooLong(limit: Int) -> RedisValue {
    .error(
      "ERR The command wasn't run, because \(limit >> 20) MB of commands were waiting for their "
        + "clients to read earlier replies. Send shorter pipelines.")
  }

  /// Returns the error for a write whose outcome is unknown.
  ///
  /// The error code is nonstandard because clients retry on standard codes and could write twice.
  static func unknown(_ reason: String) -> RedisValue {
    .error("UNKNOWN \(reason). The command may or may not take effect.")
  }

  static let steppedDown = unknown("The leader stepped down before confirming the commit")
}
