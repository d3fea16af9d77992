internal import Contracts
internal import Networking
internal import Platform
internal import Raft
internal import Tracing

/// The connection that carries this server's requests to one peer.
///
/// A request that can't be sent right away is dropped, as on any unreliable network, because a
/// fresh request is more useful than a stale one. The dropped request's RPC fails only when its
/// timeout expires. Use only on the event loop's thread.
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
  private var requests: OutgoingRequests = OutgoingRequests()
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
  var isDown: Bool { hasHungUp || hasRefused }
  private var hasHungUp: Bool = false
  private var hasRefused: Bool = false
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
    environment.loop.assertInLoop()
    guard !isStopped, requests.count < limits.maxPendingRPCs else {
      return rpc.complete(with: .failure(RPCTimeout(peer)))
    }
    let (requestID, now) = (environment.traffic.nextRequestID(), MonotonicClock.nanoseconds)
    if unreachableSince == nil { unreachableSince = now }
    let snapshot = (rpc.request.base as? InstallSnapshot)?.snapshot
    let isCopy: Bool = connection.map { requests.isCopy(rpc.request, on: $0) } ?? false
    let start: Int? = connection?.queuedByteCount
    let (size, loss): (Int, LossReason?) =
      isCopy ? (0, .dropped) : transmit(rpc.request, requestID: requestID, snapshot: snapshot)
    // A request that an injected delay holds back isn't on the connection yet.
    let end: Int? = connection?.queuedByteCount
    requests.add(rpc, id: requestID, size: size, end: end == start ? nil : end, now: now)
    environment.traffic.recordSent(rpc.request, requestID, to: peer, loss)
    checkTimeout(of: requestID, after: limits.lostRequestTimeout)
    // Send an empty heartbeat in place of a dropped snapshot or copy, or the follower's election
    // timer would fire. This heartbeat passes any consistency check.
    if snapshot != nil || isCopy, loss == .dropped, let leader = rpc.request.sender {
      let heartbeat = AppendEntries(term: rpc.request.term, leaderID: leader)
      sendRPC(PendingRPC(AnyMessage(heartbeat), peer: peer))
    }
  }

  /// Sends a request. Returns its size in bytes, or the reason if it's lost.
  private func transmit(_ request: AnyMessage, requestID: Int, snapshot: Snapshot?)
    -> (size: Int, loss: LossReason?)
  {
    guard isEstablished, let queue else { return (0, isPartitioned ? .cut : .down) }
    guard !queue.isFull, snapshot == nil || snapshotInFlight == nil else { return (0, .dropped) }
    // Check this first. Encoding such a snapshot for every heartbeat would stall the event loop.
    if let snapshot, let warning = limits.warning(forSnapshotOfSize: snapshot.data.count) {
      environment.logThrottled("oversized \(peer)", "Can't send a snapshot to \(peer). \(warning)")
      return (0, .dropped)
    }
    guard let frame = PeerMessage.raft(requestID: requestID, request).frame else {
      let message =
        "Dropped a message to \(peer) that exceeds \(PeerMessage.maxSize >> 20) MB. Use "
        + "log.batch(from:) to limit the entries per message."
      environment.logThrottled("oversized \(peer)", message)
      return (0, .dropped)
    }
    guard queue.send(frame) else { return (0, .dropped) }
    if snapshot != nil { snapshotInFlight = requestID }
    return (frame.count, nil)
  }

  func flushDelayed() { queue?.flushDelayed() }

  /// Looks at an RPC after a delay, and keeps looking until it has ended or timed out.
  private func checkTimeout(of requestID: Int, after delay: Int64) {
    environment.loop.after(delay) { [weak self] in
      guard let self, let deadline = requests.deadline(of: requestID, limits: limits) else {
        return
      }
      let remaining: Int64 = deadline - MonotonicClock.nanoseconds
      guard remaining > 0 else { return timeOut(requestID) }
      // Losing the connection brings the deadline forward.
      checkTimeout(of: requestID, after: min(remaining, limits.lostRequestTimeout))
    }
  }

  private func timeOut(_ requestID: Int) {
    guard let rpc = removeRPC(requestID) else { return }
    // With no request in flight, a silent peer isn't a sign of failure.
    if requests.count == 0, isEstablished { unreachableSince = nil }
    environment.traffic.recordTimeout(requestID, peer: peer)
    rpc.complete(with: .failure(RPCTimeout(peer)))
  }

  private func removeRPC(_ requestID: Int) -> PendingRPC? {
    if snapshotInFlight == requestID { snapshotInFlight = nil }
    return requests.remove(requestID)
  }

  func stop() {
    isStopped = true
    disconnect()
    for rpc in requests.removeAll() { rpc.complete(with: .failure(CancellationError())) }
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
    connection.onOpen = { [weak self] in
      guard let self else { return }
      (hasHungUp, hasRefused) = (false, false)
      limitSilence()
      sendHello()
    }
    connection.onBytes = { [weak self] in self?.read($0) }
    connection.onEnd = { [weak self] error in
      guard let self else { return }
      if isEstablished, error?.isConnectionReset ?? true { hasHungUp = true }
      handleDisconnect(error)
    }
  }

  /// Introduces this server, or brings the peer's knowledge of the folders up to date.
  func sendHello() {
    let settings: NodeSettings = environment.settings
    let hello = Hello(
      version: environment.formatVersion.protocolVersion, from: settings.id, to: peer,
      serverCount: settings.servers.count, folderIDs: environment.registry.folderIDs)
    connection?.send(PeerMessage.hello(hello).frame ?? [])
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
    requests.disconnect()
    isEstablished = false
    if unreachableSince == nil { unreachableSince = MonotonicClock.nanoseconds }
    // A live peer also hangs up when an injected partition reaches it first, but it never refuses.
    if isPartitioned { hasHungUp = false }
  }

  /// Drops the connection and retries with exponential backoff and jitter.
  private func handleDisconnect(_ error: SystemError? = nil) {
    if error?.isConnectionRefused == true { hasRefused = true }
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
    requests.recordProgress(of: connection, now: now)
    // On a slow link, the system's buffer can take longer than this to make room for a write.
    let isStalled: Bool =
      connection.isStalled(timeout: limits.stallTimeout, now: now)
      && now - requests.lastDelivery > limits.stallTimeout
    if isOverdue || isStalled { handleDisconnect() }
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
    case .welcome(let folderIDs) where !isEstablished:
      if let reason = environment.registry.admit(peer, knowing: folderIDs) {
        log("was rejected: \(reason)", topic: "rejected")
        return false
      }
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
      // Another server may have taken over the address, so don't keep trying it.
      if !isEstablished { Connection.forgetAddress(of: address) }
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
