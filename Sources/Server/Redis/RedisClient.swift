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

  private struct PendingCommand {
    var startTime: Int64
    var version: Int
    /// The total size of the arguments in bytes.
    let size: Int
    /// Whether the command might modify the store. If not, it's safe to retry on any server.
    var mayWrite = false
    /// The command's arguments. A retry clears them, so that the command is retried only once.
    var arguments: [[UInt8]]
    var response: RedisValue?
  }

  var onEnd: (() -> Void)?
  /// An ID that's unique among this server's clients.
  let id: Int
  /// The protocol version: 2, unless the client has asked for 3.
  var protocolVersion = 2
  private let connection: Connection
  private let limits: NodeLimits
  private let limiter: AdmissionLimiter
  private let handler: Handler
  private var reader = RedisReader()
  private var pipeline: [PendingCommand] = []
  /// The number of commands at the front of `pipeline` whose responses have been sent.
  private var respondedCount = 0
  /// The sequence number of the first command in `pipeline`.
  private var firstSequence = 0
  private var lastActivity = MonotonicClock.nanoseconds
  private var isProcessing = false
  private var isAwaitingAdmission = false
  private var hasLogFreeReadInFlight = false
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
    let unanswered = pipeline[respondedCount...].filter { $0.response == nil }
    limiter.release(commands: unanswered.count, bytes: unanswered.reduce(0) { $0 + $1.size })
  }

  func read(_ bytes: UnsafeRawBufferPointer) {
    lastActivity = MonotonicClock.nanoseconds
    reader.add(bytes)
    processCommands()
  }

  /// Handles the end of input. A client that has only half-closed may still await responses.
  private func handleEnd(_ error: SystemError?) {
    guard error == nil else { return close() }
    isHalfClosed = true
    processCommands()
  }

  /// Marks the command being dispatched as one that might modify the store.
  func markAsWrite() { pipeline[pipeline.count - 1].mayWrite = true }

  func closeWhenDrained() { isClosing = true }

  /// Returns whether the current read can bypass the Raft log. If so, later commands wait for it.
  ///
  /// The log is what keeps a client's commands in order, so a read can bypass the log only if the
  /// client has no other command in flight.
  func beginLogFreeRead() -> Bool {
    hasLogFreeReadInFlight = pipeline.count - respondedCount == 1
    return hasLogFreeReadInFlight
  }

  private var hasCapacity: Bool {
    !hasLogFreeReadInFlight && pipeline.count - respondedCount < limits.maxPipelineDepth
      && connection.unsentByteCount < limits.maxUnsentBytes
  }

  /// Resumes processing when the limiter admits this client.
  func admit() {
    isAwaitingAdmission = false
    processCommands()
  }

  private func processCommands() {
    // An immediate response reenters this method. If so, let the outer call's loop continue.
    guard !isProcessing, onEnd != nil else { return }
    isProcessing = true
    defer { isProcessing = false }
    do {
      let isAdmitted = limiter.canAdmit
      // Dispatch everything that's buffered, because batched responses are cheaper to send.
      while isAdmitted, !limiter.isAtByteLimit, hasCapacity, !isClosing,
        let arguments = try reader.nextCommand()
      {
        dispatch(arguments, to: handler)
      }
      if !isAdmitted || limiter.isAtByteLimit, !isAwaitingAdmission, reader.bufferedByteCount > 0 {
        isAwaitingAdmission = true
        limiter.enqueue(self)
      }
      if isHalfClosed, hasCapacity, !isAwaitingAdmission { isClosing = true }
    } catch {
      isClosing = true
      dispatch([]) { $2(.error("ERR Protocol error: \(error)")) }
    }
    // Let further commands accumulate in the socket so they can be read as one batch.
    connection.isReading = hasCapacity && !isAwaitingAdmission && respondedCount == pipeline.count
    if isClosing, respondedCount == pipeline.count {
      connection.closeAfterSending()
      notifyClosed()
    }
  }

  private func dispatch(_ arguments: [[UInt8]], to handler: Handler) {
    let sequence = firstSequence + pipeline.count
    let size = arguments.reduce(0) { $0 + $1.count }
    pipeline.append(
      PendingCommand(
        startTime: MonotonicClock.nanoseconds, version: protocolVersion, size: size,
        arguments: arguments))
    limiter.acquire(bytes: size)
    handler(arguments, self) { [weak self] in self?.respond(to: sequence, with: $0) }
    // The response to HELLO uses the version that HELLO asked for.
    if sequence >= firstSequence { pipeline[sequence - firstSequence].version = protocolVersion }
  }

  private func respond(to sequence: Int, with value: RedisValue) {
    connection.loop.assertInLoop()
    let offset = sequence - firstSequence
    guard onEnd != nil, offset >= respondedCount, pipeline[offset].response == nil else { return }
    hasLogFreeReadInFlight = false
    pipeline[offset].response = value
    let size = pipeline[offset].size
    defer { limiter.release(commands: 1, bytes: size) }
    guard offset == respondedCount else { return }
    var bytes: [UInt8] = []
    while respondedCount < pipeline.count, let response = pipeline[respondedCount].response {
      response.write(to: &bytes, version: pipeline[respondedCount].version)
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

  func sweep(_ now: Int64, responseTimeout: Int64) {
    if connection.isStalled(timeout: limits.stallTimeout, now: now) { return close() }
    if respondedCount == pipeline.count, now - lastActivity > limits.idleTimeout { return close() }
    expireCommands(startedBefore: now - responseTimeout)
    // The client may have read its backlog of responses, which makes room for more commands.
    processCommands()
  }

  /// Times out overdue writes. An overdue read is retried once before it fails.
  private func expireCommands(startedBefore time: Int64) {
    let sequences = firstSequence + respondedCount..<firstSequence + pipeline.count
    for sequence in sequences {
      // Responding can shift the pipeline, so recompute the offset each time.
      let offset = sequence - firstSequence
      guard offset >= respondedCount, offset < pipeline.count, pipeline[offset].startTime < time
      else { break }
      guard pipeline[offset].response == nil else { continue }
      let (arguments, reason) = (pipeline[offset].arguments, "The request timed out")
      if pipeline[offset].mayWrite {
        respond(to: sequence, with: .unknown(reason))
      } else if arguments.isEmpty {
        respond(to: sequence, with: .error("CLUSTERDOWN \(reason). Try again."))
      } else {
        // Retry, since this server may now have found the leader or noticed that it has no quorum.
        pipeline[offset].arguments = []
        pipeline[offset].startTime = MonotonicClock.nanoseconds
        handler(arguments, self) { [weak self] in self?.respond(to: sequence, with: $0) }
      }
    }
  }
}

extension RedisValue {
  /// Returns the error for a write whose outcome is unknown.
  ///
  /// The error code is nonstandard because clients retry on standard codes and could write twice.
  static func unknown(_ reason: String) -> RedisValue {
    .error("UNKNOWN \(reason). The command may or may not take effect.")
  }

  static let steppedDown = unknown("The leader stepped down before confirming the commit")

  var isUnknown: Bool {
    if case .error(let text) = self { text.hasPrefix("UNKNOWN ") } else { false }
  }
}
