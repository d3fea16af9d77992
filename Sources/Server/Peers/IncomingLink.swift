internal import Contracts
internal import Networking
internal import Platform
internal import Raft
internal import Tracing

/// A connection that another program has opened to this server. On the loop's thread.
final class IncomingLink: @unchecked Sendable {
  var onHello: ((Hello) -> Void)?
  /// Called when the connection ends, with what the other side did wrong, if anything.
  var onEnd: ((String?) -> Void)?
  /// The server at the other end, once it is let in.
  private(set) var peer: ServerID?

  private let connection: Connection
  private let queue: SendQueue
  private let environment: HostEnvironment
  private let host: any AnyServerHost
  private var limits: NodeLimits { environment.limits }
  private var reader = FrameReader(limit: PeerMessage.maxHelloSize)
  /// How many requests are in work, and how many bytes they had.
  private var inFlight = (count: 0, bytes: 0)
  private var isClosed = false
  private var isPartitioned = false
  private let acceptedAt = MonotonicClock.nanoseconds

  init(_ connection: Connection, _ world: HostEnvironment, _ host: any AnyServerHost) {
    self.connection = connection
    self.environment = world
    self.host = host
    queue = SendQueue(connection, world)
  }

  func start() {
    connection.onBytes = { [weak self] in self?.read($0) }
    connection.onEnd = { [weak self] _ in self?.close() }
  }

  func accept(_ peer: ServerID) {
    self.peer = peer
    reader.limit = PeerMessage.maxSize
    connection.send(PeerMessage.welcome.frame ?? [])
  }

  func reject(_ reason: String) {
    connection.send(PeerMessage.rejection(reason).frame ?? [])
    connection.closeAfterSending()
    notifyClosed(nil)
  }

  func close() {
    connection.close()
    notifyClosed(nil)
  }

  /// Closes the connection without a word, as if the network were cut.
  func partition() {
    isPartitioned = true
    close()
  }

  /// Sends all that was held back.
  func flushDelayed() { queue.flushDelayed() }

  /// Closes the connection. A peer gets the reason first; another program could not read it.
  private func close(because complaint: String) {
    if peer != nil { connection.send(PeerMessage.rejection(complaint + ".").frame ?? []) }
    connection.closeAfterSending()
    notifyClosed(complaint)
  }

  private func notifyClosed(_ complaint: String?) {
    guard !isClosed else { return }
    isClosed = true
    let tell = onEnd
    (onHello, onEnd) = (nil, nil)
    tell?(complaint)
  }

  /// Closes a connection that sends no hello, or reads nothing. Called now and then.
  func sweep(_ now: Int64) {
    if peer == nil, now - acceptedAt > limits.handshakeTimeout { return close() }
    if connection.isStalled(for: limits.stallTimeout, at: now) { close() }
  }

  private func read(_ bytes: UnsafeRawBufferPointer) {
    reader.add(bytes)
    processMessages()
  }

  /// Whether more requests may be in work. A snapshot that takes long is sent again meanwhile, and
  /// the copies must not fill the memory.
  private var hasCapacity: Bool {
    inFlight.count < limits.maxInboundRequests && inFlight.bytes < PeerMessage.maxSize
  }

  /// Takes as many messages as may be in work at once.
  private func processMessages() {
    do {
      var before = reader.count
      while !isClosed, hasCapacity, let message = try reader.next() {
        handle(message, size: before - reader.count)
        before = reader.count
      }
    } catch {
      return close(because: error.description)
    }
    connection.isReading = hasCapacity
  }

  private func handle(_ message: PeerMessage, size: Int) {
    switch message {
    case .hello(let hello) where peer == nil: onHello?(hello)
    case .raft(let number, let request) where peer != nil && !request.kind.isReply:
      guard let peer, request.sender == peer else {
        return close(because: "it sent a message in the name of \(request.sender ?? 0)")
      }
      inFlight.count += 1
      inFlight.bytes += size
      host.deliver(request, as: number, from: peer) { [weak self] in
        self?.finishRequest(number, $0, size: size)
      }
    default: close(because: "it said what has no place there")
    }
  }

  /// - Parameter size: how many bytes the request had.
  private func finishRequest(_ number: Int, _ reply: AnyMessage, size: Int) {
    inFlight.count -= 1
    inFlight.bytes -= size
    if let peer { environment.traffic.recordSent(reply, number, to: peer, send(reply, to: number)) }
  }

  /// Nil where the reply is on its way, or else why it is not.
  private func send(_ reply: AnyMessage, to number: Int) -> LossReason? {
    guard !isClosed else { return isPartitioned ? .cut : .down }
    guard !queue.isFull else {
      connection.close()
      notifyClosed("it does not read its replies")
      return .down
    }
    let isOnItsWay = queue.send(PeerMessage.raft(number: number, reply).frame ?? [])
    if !connection.isReading { processMessages() }
    return isOnItsWay ? nil : .dropped
  }
}
