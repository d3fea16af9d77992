internal import Contracts
internal import Networking
internal import Platform
internal import Raft
internal import Tracing

/// A connection that another program opened to the peer port. Use only on the event loop's thread.
final class IncomingLink: @unchecked Sendable {
  var onHello: ((Hello) -> Void)?
  /// Called when the connection closes, with a description of the protocol violation, if any.
  var onEnd: ((String?) -> Void)?
  /// The server at the other end, once its hello has been accepted.
  private(set) var peer: ServerID?

  private let connection: Connection
  private let queue: SendQueue
  private let environment: HostEnvironment
  private let host: any AnyServerHost
  private var limits: NodeLimits { environment.limits }
  private var reader = FrameReader(limit: PeerMessage.maxHelloSize)
  /// The number and total size of the requests still awaiting a reply.
  private var inFlight = (count: 0, bytes: 0)
  private var isClosed = false
  private var isPartitioned = false
  private let acceptedAt = MonotonicClock.nanoseconds

  init(_ connection: Connection, _ environment: HostEnvironment, _ host: any AnyServerHost) {
    self.connection = connection
    self.environment = environment
    self.host = host
    queue = SendQueue(connection, environment)
  }

  func start() {
    connection.limitSilence(to: limits.silenceTimeout)
    connection.onBytes = { [weak self] in self?.read($0) }
    connection.onEnd = { [weak self] _ in self?.close() }
  }

  func accept(_ peer: ServerID) {
    self.peer = peer
    reader.limit = PeerMessage.maxSize
    sendFolderIDs()
  }

  func sendFolderIDs() {
    connection.send(PeerMessage.welcome(environment.registry.folderIDs).frame ?? [])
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

  /// Closes the connection without sending a reason, to simulate a network partition.
  func closeForPartition() {
    isPartitioned = true
    close()
  }

  func flushDelayed() { queue.flushDelayed() }

  /// Closes the connection. If the other side is a known peer, sends it the reason first.
  private func close(reason: String) {
    if peer != nil { connection.send(PeerMessage.rejection(reason + ".").frame ?? []) }
    connection.closeAfterSending()
    notifyClosed(reason)
  }

  private func notifyClosed(_ reason: String?) {
    guard !isClosed else { return }
    isClosed = true
    onHello = nil
    onEnd.take()?(reason)
  }

  /// Closes the connection if the hello is overdue or the other side has stopped reading.
  func sweep(_ now: Int64) {
    if peer == nil, now - acceptedAt > limits.handshakeTimeout { return close() }
    if connection.isStalled(timeout: limits.stallTimeout, now: now) { close() }
  }

  private func read(_ bytes: UnsafeRawBufferPointer) {
    reader.add(bytes)
    processMessages()
  }

  /// Whether there's room for another in-flight request.
  ///
  /// If a snapshot is slow to install, the leader resends it. Without a limit, those copies could
  /// exhaust memory.
  private var hasCapacity: Bool {
    inFlight.count < limits.maxInboundRequests && inFlight.bytes < PeerMessage.maxSize
  }

  private func processMessages() {
    do {
      var bufferedCount = reader.bufferedByteCount
      while !isClosed, hasCapacity, let message = try reader.next() {
        handle(message, size: bufferedCount - reader.bufferedByteCount)
        bufferedCount = reader.bufferedByteCount
      }
    } catch {
      return close(reason: error.description)
    }
    connection.isReading = hasCapacity
  }

  private func handle(_ message: PeerMessage, size: Int) {
    switch message {
    case .hello(let hello) where peer == nil: onHello?(hello)
    case .hello(let hello) where hello.from == peer:
      if let reason = environment.registry.admit(hello.from, knowing: hello.folderIDs) {
        reject(reason)
      }
    case .raft(let requestID, let request) where peer != nil && !request.kind.isReply:
      guard let peer, request.sender == peer else {
        return close(reason: "received a message that claims to be from \(request.sender ?? 0)")
      }
      inFlight.count += 1
      inFlight.bytes += size
      host.deliver(request, requestID: requestID, from: peer) { [weak self] in
        self?.finishRequest(requestID, $0, size: size)
      }
    default: close(reason: "received an unexpected message")
    }
  }

  private func finishRequest(_ requestID: Int, _ reply: AnyMessage, size: Int) {
    environment.loop.assertInLoop()
    inFlight.count -= 1
    inFlight.bytes -= size
    guard let peer else { return }
    environment.traffic.recordSent(reply, requestID, to: peer, send(reply, requestID: requestID))
  }

  /// Sends a reply. Returns the reason if the reply is lost, or nil otherwise.
  private func send(_ reply: AnyMessage, requestID: Int) -> LossReason? {
    guard !isClosed else { return isPartitioned ? .cut : .down }
    guard !queue.isFull else {
      connection.close()
      notifyClosed("the peer stopped reading its replies")
      return .down
    }
    let wasSent = queue.send(PeerMessage.raft(requestID: requestID, reply).frame ?? [])
    if !connection.isReading { processMessages() }
    return wasSent ? nil : .dropped
  }
}
