/// Lets about so many commands be under way at a time, of all clients together. On the loop's
/// thread.
///
/// A client that is let in brings all it has. The others wait in line, and their commands in their
/// connections. Otherwise a thousand clients could bring so much at once that the server has no
/// time for its heartbeats, and loses the lead. And nothing leaves a server before the disk has its
/// log: so four clients with large values could keep the heartbeats back for as long.
final class AdmissionLimiter {
  /// How many bytes may be under way before the next command waits: what goes into one message.
  private static let maxBytes = 1 << 20

  private let maxCount: Int
  private var count = 0
  private var bytes = 0
  private var waitingClients: [RedisClient] = []
  private var isAdmitting = false

  init(maxCount: Int) { self.maxCount = maxCount }

  /// Whether a client may bring its commands: there is room, and no other client waits for it.
  var canAdmit: Bool {
    count < maxCount && !isAtByteLimit && (waitingClients.isEmpty || isAdmitting)
  }

  /// Whether the commands under way are so large that also a client that is in has to wait.
  var isAtByteLimit: Bool { bytes >= Self.maxBytes }

  func acquire(bytes size: Int) {
    count += 1
    bytes += size
  }

  func enqueue(_ client: RedisClient) { waitingClients.append(client) }

  /// So many commands with so many bytes have been answered, or their client is gone.
  func release(commands: Int, bytes size: Int) {
    count -= commands
    bytes -= size
    // A client that is called may be answered at once, and so come here again.
    guard !isAdmitting else { return }
    isAdmitting = true
    while count < maxCount, !isAtByteLimit, !waitingClients.isEmpty {
      waitingClients.removeFirst().admit()
    }
    isAdmitting = false
  }
}
