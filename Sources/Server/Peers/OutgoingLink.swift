internal import Contracts
internal import Networking
internal import Platform
internal import Raft
internal import Tracing

/// The connection that carries this server's requests to one peer.
///
/// A request that can't be sent right away is dropped, as on any unreliable network, because a
/// fresh request is more useful than a stale one. The dropped request's RPC fails only when the
/// reply timeout expires. Use only on the event loop's thread.
final class OutgoingLink: @unchecked Sendable {
  /// The link's state, as reported by `/status`.
  enum State: String { case connected, connecting, cut }

  private let peer: ServerID
  private let address: SocketAddress
  private let environment: HostEnvironment
  private var limits: NodeLimits { environment.limits }
  private var connection: Connection?
  private var queue: SendQueue?
  private var reader = FrameReader()
  private var isEstablished = false
  private var connectStart: Int64 = 0
  private var backoff: Int64
  /// Identifies the current connection attempt, so that stale callbacks can be ignored.
  private var attempt = 0
  private var pendingRPCs: [Int: PendingRPC] = [:]
  /// The request ID of the snapshot in flight.
  ///
  /// A leader might resend its snapshot with every heartbeat, and each copy can be as large as the
  /// store. Until the reply arrives, this link sends a heartbeat in place of each further copy.
  private var snapshotInFlight: Int? {
    didSet { limitSilence() }
  }
  /// When the peer disconnected or the wait for its reply began. Nil if the peer is responsive.
  private var unreachableSince: Int64? = MonotonicClock.nanoseconds
  /// Whether the peer is down rather than partitioned: it has hung up or refused a connection, and
  /// hasn't accepted one since. A stopped container does only the former, and then it's silent.
  private(set) var isDown = false
  private var isStopped = false

  var isPartitioned = false {
    didSet {
      guard isPartitioned != oldValue else { return }
      if isPartitioned { disconnect() } else { reconnectNow() }
    }
  }

  var state: State { isPartitioned ? .cut : isEstablished ? .connected : .connecting }

  init(peer: ServerID, address: SocketAddress, environment: HostEnvironment) {
    self.peer = peer
    self.address = address
    self.environment = environment
    backoff = environment.limits.backoff.lowerBound
  }

  /// Returns whether the peer has been unreachable for at least `duration` nanoseconds.
  func isUnreachable(for duration: Int64, now: Int64) -> Bool {
    unreachableSince.map { now - $0 >= duration } ?? false
  }

  func sendRPC(_ rpc: PendingRPC) {
    guard !isStopped, pendingRPCs.count < limits.maxPendingRPCs else {
      return rpc.complete(with: .failure(RPCTimeout(peer)))
    }
    let requestID = environment.traffic.nextRequestID()
    pendingRPCs[requestID] = rpc
    if unreachableSince == nil { unreachableSince = MonotonicClock.nanoseconds }
    let snapshot = (rpc.request.base as? InstallSnapshot)?.snapshot
    let loss = transmit(rpc.request, requestID: requestID, snapshot: snapshot)
    environment.traffic.recordSent(rpc.request, requestID, to: peer, loss)
    let sentBytes = loss == nil ? snapshot?.data.count ?? 0 : 0
    let timeout = limits.replyTimeout + Int64(sentBytes) * limits.timeoutPerSnapshotByte
    environment.loop.after(timeout) { [weak self] in self?.timeOut(requestID) }
    // Send an empty heartbeat in place of a dropped snapshot, or the follower's election timer
    // would fire. This heartbeat passes any consistency check.
    if snapshot != nil, loss == .dropped, let leader = rpc.request.sender {
      let heartbeat = AppendEntries(term: rpc.request.term, leaderID: leader)
      sendRPC(PendingRPC(AnyMessage(heartbeat), peer: peer))
    }
  }

  /// Sends a request. Returns the reason if the request is lost, or nil otherwise.
  private func transmit(_ request: AnyMessage, requestID: Int, snapshot: Snapshot?) -> LossReason? {
    guard isEstablished, let queue else { return isPartitioned ? .cut : .down }
    guard !queue.isFull, snapshot == nil || snapshotInFlight == nil else { return .dropped }
    // Check this first. Encoding such a snapshot for every heartbeat would stall the event loop.
    if let snapshot, let warning = limits.warning(forSnapshotOfSize: snapshot.data.count) {
      environment.logThrottled("oversized \(peer)", "Can't send a snapshot to \(peer). \(warning)")
      return .dropped
    }
    guard let frame = PeerMessage.raft(requestID: requestID, request).frame else {
      let message =
        "Dropped a message to \(peer) that exceeds \(PeerMessage.maxSize >> 20) MB. Use "
        + "log.batch(from:) to limit the entries per message."
      environment.logThrottled("oversized \(peer)", message)
      return .dropped
    }
    guard queue.send(frame) else { return .dropped }
    if snapshot != nil { snapshotInFlight = requestID }
    return nil
  }

  func flushDelayed() { queue?.flushDelayed() }

  private func timeOut(_ requestID: Int) {
    guard let rpc = removeRPC(requestID) else { return }
    // With no request in flight, a silent peer isn't a sign of failure.
    if pendingRPCs.isEmpty, isEstablished { unreachableSince = nil }
    environment.traffic.recordTimeout(requestID, peer: peer)
    rpc.complete(with: .failure(RPCTimeout(peer)))
  }

  private func removeRPC(_ requestID: Int) -> PendingRPC? {
    if snapshotInFlight == requestID { snapshotInFlight = nil }
    return pendingRPCs.removeValue(forKey: requestID)
  }

  func stop() {
    isStopped = true
    disconnect()
    let rpcs = exchange(&pendingRPCs, with: [:]).values
    for rpc in rpcs { rpc.complete(with: .failure(CancellationError())) }
  }
}

// MARK: - Connecting

extension OutgoingLink {
  /// Resets the backoff and connects immediately, because the peer is known to be up.
  func reconnectNow() {
    guard !isEstablished else { return }
    backoff = limits.backoff.lowerBound
    connect()
  }

  func connect() {
    guard !isStopped, !isPartitioned, connection == nil else { return }
    attempt += 1
    let thisAttempt = attempt
    connectStart = MonotonicClock.nanoseconds
    Connection.connect(to: address, on: environment.loop) { [weak self] result in
      guard let self, attempt == thisAttempt, !isStopped, !isPartitioned else { return }
      switch result {
      case .success(let connection): startHandshake(connection)
      case .failure(let error): handleDisconnect(error)
      }
    }
  }

  private func startHandshake(_ connection: Connection) {
    self.connection = connection
    queue = SendQueue(connection, environment)
    reader = FrameReader(limit: PeerMessage.maxHelloSize)
    let settings = environment.settings
    connection.onOpen = { [weak self, unowned connection] in
      guard let self else { return }
      isDown = false
      limitSilence()
      let hello = Hello(from: settings.id, to: peer, serverCount: settings.servers.count)
      connection.send(PeerMessage.hello(hello).frame ?? [])
    }
    connection.onBytes = { [weak self] in self?.read($0) }
    connection.onEnd = { [weak self] error in
      guard let self else { return }
      if isEstablished, error?.isConnectionReset ?? true { isDown = true }
      handleDisconnect(error)
    }
  }

  /// Linux also counts a full receive buffer as silence, and a snapshot can fill a busy peer's.
  private func limitSilence() {
    let minimum: Int64 = snapshotInFlight == nil ? 0 : limits.stallTimeout
    connection?.limitSilence(to: max(limits.silenceTimeout, minimum))
  }

  private func disconnect() {
    attempt += 1
    connection?.close()
    (connection, queue, snapshotInFlight) = (nil, nil, nil)
    isEstablished = false
    if unreachableSince == nil { unreachableSince = MonotonicClock.nanoseconds }
    if isPartitioned { isDown = false }
  }

  /// Drops the connection and retries with exponential backoff and jitter.
  private func handleDisconnect(_ error: SystemError? = nil) {
    if error?.isConnectionRefused == true { isDown = true }
    disconnect()
    guard !isStopped, !isPartitioned else { return }
    let delay = environment.randomDelay(in: backoff / 2...backoff)
    backoff = min(backoff * 2, limits.backoff.upperBound)
    environment.loop.after(delay) { [weak self, thisAttempt = attempt] in
      guard let self, attempt == thisAttempt else { return }
      connect()
    }
  }

  /// Replaces the connection if it's slow to open, or if the peer has stopped reading.
  func sweep(_ now: Int64) {
    guard let connection else { return }
    if connection.isConnecting, now - connectStart > limits.connectTimeout {
      // The attempt was itself a long enough wait.
      disconnect()
      return connect()
    }
    let isOverdue = !isEstablished && now - connectStart > limits.handshakeTimeout
    if isOverdue || connection.isStalled(timeout: limits.stallTimeout, now: now) {
      handleDisconnect()
    }
  }
}

// MARK: - Receiving

extension OutgoingLink {
  private func read(_ bytes: UnsafeRawBufferPointer) {
    reader.add(bytes)
    do {
      while let message = try reader.next() {
        guard handle(message) else { return handleDisconnect() }
      }
    } catch {
      log("sent a malformed message: \(error).", topic: "malformed")
      handleDisconnect()
    }
  }

  /// Handles a message from the peer, and returns whether the connection can continue.
  private func handle(_ message: PeerMessage) -> Bool {
    switch message {
    case .welcome where !isEstablished:
      isEstablished = true
      unreachableSince = nil
      reader.limit = PeerMessage.maxSize
      backoff = limits.backoff.lowerBound
      return true
    case .raft(let requestID, let reply) where isEstablished && reply.kind.isReply:
      let rpc = removeRPC(requestID)
      if rpc != nil { unreachableSince = nil }
      environment.traffic.recordReceived(reply, requestID, from: peer, isAwaited: rpc != nil)
      rpc?.complete(with: .success(reply))
      return true
    case .rejection(let reason):
      log("rejected the connection: \(reason)", topic: "rejected")
      return false
    default:
      log("sent an unexpected message.", topic: "malformed")
      return false
    }
  }

  private func log(_ event: String, topic: String) {
    environment.logThrottled("\(topic) \(peer)", "\(peer) at \(address) \(event)")
  }
}
