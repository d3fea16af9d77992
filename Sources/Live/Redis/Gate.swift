/// Lets about so many commands be under way at a time, of all clients together. On the loop's
/// thread.
///
/// A client that is let in brings all it has. The others wait in line, and their commands in their
/// connections. Otherwise a thousand clients could bring so much at once that the server has no
/// time for its heartbeats, and loses the lead. And nothing leaves a server before the disk has its
/// log: so four clients with large values could keep the heartbeats back for as long.
final class Gate {
  /// How many bytes may be under way before the next command waits: what goes into one message.
  private static let mostOfBytes = 1 << 20

  private let most: Int
  private var count = 0
  private var bytes = 0
  private var line: [RedisClient] = []
  private var isCalling = false

  init(most: Int) { self.most = most }

  /// Whether a client may bring its commands: there is room, and no other client waits for it.
  var isOpen: Bool { count < most && !isFull && (line.isEmpty || isCalling) }

  /// Whether the commands under way are so large that also a client that is in has to wait.
  var isFull: Bool { bytes >= Self.mostOfBytes }

  func enter(_ size: Int) {
    count += 1
    bytes += size
  }

  func wait(_ client: RedisClient) { line.append(client) }

  /// So many commands with so many bytes have been answered, or their client is gone.
  func leave(_ commands: Int, _ size: Int) {
    count -= commands
    bytes -= size
    // A client that is called may be answered at once, and so come here again.
    guard !isCalling else { return }
    isCalling = true
    while count < most, !isFull, !line.isEmpty { line.removeFirst().enter() }
    isCalling = false
  }
}
