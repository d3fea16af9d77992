/// Applies backpressure by limiting the commands in flight across all clients.
///
/// Without a limit, a thousand clients could keep the leader too busy to send heartbeats. Just four
/// clients with large values could do the same, because heartbeats wait until the log is durable.
///
/// The limit is soft: an admitted client submits everything it has buffered, while the others wait
/// their turn. Use only on the event loop's thread.
final class AdmissionLimiter {
  /// The limit on bytes in flight, which is about what fits in one AppendEntries request.
  private static let maxBytes = 1 << 20

  private let maxCount: Int
  private var commandsInFlight = 0
  private var bytesInFlight = 0
  private var waitingClients: [RedisClient] = []
  private var isAdmitting = false

  /// The limit on `bufferedByteCount`, past which the server stops reading ahead.
  let maxBufferedBytes: Int
  /// The total size of the commands that have been read, but haven't started.
  var bufferedByteCount: Int = 0

  init(_ limits: NodeLimits) {
    maxCount = limits.maxCommandsInFlight
    maxBufferedBytes = limits.maxBufferedBytes
  }

  var isBufferFull: Bool { bufferedByteCount >= maxBufferedBytes }

  /// Whether there's capacity for another client, and admitting it wouldn't skip a waiting client.
  var canAdmit: Bool {
    commandsInFlight < maxCount && !isAtByteLimit && (waitingClients.isEmpty || isAdmitting)
  }

  /// Whether so many bytes are in flight that even an admitted client must wait.
  var isAtByteLimit: Bool { bytesInFlight >= Self.maxBytes }

  func acquire(bytes size: Int) {
    commandsInFlight += 1
    bytesInFlight += size
  }

  func enqueue(_ client: RedisClient) { waitingClients.append(client) }

  /// Releases the capacity that commands held, once they complete or their client disconnects.
  func release(commands: Int, bytes size: Int) {
    commandsInFlight -= commands
    bytesInFlight -= size
    // An admitted client may get an immediate response, which reenters this method.
    guard !isAdmitting else { return }
    isAdmitting = true
    while commandsInFlight < maxCount, !isAtByteLimit, !waitingClients.isEmpty {
      waitingClients.removeFirst().admit()
    }
    isAdmitting = false
  }
}
