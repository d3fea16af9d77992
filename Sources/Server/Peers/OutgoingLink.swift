internal import Contracts
internal import Networking
internal import Platform
internal import Raft
internal import Tracing

/// The connection over which this server sends its requests to one peer. On the loop's thread.
///
/// A request that cannot leave at once is dropped, as a network may do: a new one, sent later, is
/// worth more than an old one. Its conversation gets the error at the deadline, and not before.
final class OutgoingLink: @unchecked Sendable {
  /// The state of the link, as `status` shows it.
  enum State: String { case connected, connecting, cut }

  private let peer: ServerID
  private let address: SocketAddress
  private let environment: HostEnvironment
  private var connection: Connection?
  private var queue: SendQueue?
  private var reader = FrameReader()
  private var isEstablished = false
  private var connectStart: Int64 = 0
  private var backoff: Int64
  /// Counts the attempts, so that the timer of an earlier attempt does not end a later one.
  private var attempt = 0
  private var pendingRPCs: [Int: PendingRPC] = [:]
  /// The number of the snapshot that is on its way. Until its reply, the peer gets heartbeats in
  /// place of others: a leader may send one every time, and each can be as large as the store.
  private var snapshotInFlight: Int?
  /// Since when the peer is not connected, or has answered nothing that it was asked; nil where it
  /// is within reach.
  private var unreachableSince: Int64? = MonotonicClock.nanoseconds
  /// Whether no program takes connections at the peer's address. So it is down, and not cut off.
  private(set) var isDown = false
  private var isStopped = false

  /// Whether nothing may pass.
  var isPartitioned = false {
    didSet {
      guard isPartitioned != oldValue else { return }
      if isPartitioned { disconnect() } else { reconnectNow() }
    }
  }

  var state: State { isPartitioned ? .cut : isEstablished ? .connected : .connecting }

  init(to peer: ServerID, at address: SocketAddress, _ world: HostEnvironment) {
    self.peer = peer
    self.address = address
    self.environment = world
    backoff = world.limits.backoff.lowerBound
  }

  /// Whether the peer has been out of reach for so many nanoseconds.
  func isUnreachable(for time: Int64, at now: Int64) -> Bool {
    unreachableSince.map { now - $0 >= time } ?? false
  }

  /// Puts a question to the peer, if the way is free.
  func sendRPC(_ question: PendingRPC) {
    guard !isStopped, pendingRPCs.count < environment.limits.maxPendingRPCs else {
      return question.complete(with: .failure(Unreachable(peer)))
    }
    let number = environment.traffic.nextRequestID()
    pendingRPCs[number] = question
    if unreachableSince == nil { unreachableSince = MonotonicClock.nanoseconds }
    environment.loop.after(environment.limits.replyTimeout) { [weak self] in self?.timeOut(number) }
    let isCopy = snapshotInFlight != nil && question.request.base is InstallSnapshot
    environment.traffic.recordSent(
      question.request, number, to: peer, transmit(question.request, as: number))
    if isCopy { sendHeartbeat(inPlaceOf: question.request) }
  }

  /// Shows the peer that its leader is there, with a message that fits every log. To install a
  /// snapshot may take longer than a follower waits for its leader before it stands for election.
  private func sendHeartbeat(inPlaceOf request: AnyMessage) {
    guard let leader = request.sender else { return }
    let heartbeat = AppendEntries(term: request.term, leaderID: leader)
    sendRPC(PendingRPC(AnyMessage(heartbeat), to: peer))
  }

  /// Nil where the question is on its way, or else why it is not.
  private func transmit(_ request: AnyMessage, as number: Int) -> LossReason? {
    guard isEstablished, let queue else { return isPartitioned ? .cut : .down }
    let isSnapshot = request.base is InstallSnapshot
    guard !queue.isFull, !isSnapshot || snapshotInFlight == nil else { return .dropped }
    guard let frame = PeerMessage.raft(number: number, request).frame else {
      environment.logThrottled(
        "long \(peer)",
        "A message to \(peer) is longer than \(PeerMessage.maxSize >> 20) MB, and was not sent: "
          + "log.batch(from:) takes what goes well into one message, and a snapshot has to fit.")
      return .dropped
    }
    guard queue.send(frame) else { return .dropped }
    if isSnapshot { snapshotInFlight = number }
    return nil
  }

  /// Sends all that was held back.
  func flushDelayed() { queue?.flushDelayed() }

  private func timeOut(_ number: Int) {
    guard let question = take(number) else { return }
    // A peer that is no longer asked need not answer.
    if pendingRPCs.isEmpty, isEstablished { unreachableSince = nil }
    environment.traffic.recordTimeout(number, to: peer)
    question.complete(with: .failure(Unreachable(peer)))
  }

  /// The question of this number, which waits no longer.
  private func take(_ number: Int) -> PendingRPC? {
    if snapshotInFlight == number { snapshotInFlight = nil }
    return pendingRPCs.removeValue(forKey: number)
  }

  func stop() {
    isStopped = true
    disconnect()
    let questions = pendingRPCs.values
    pendingRPCs = [:]
    for question in questions { question.complete(with: .failure(CancellationError())) }
  }
}

// MARK: - Connecting

extension OutgoingLink {
  /// Tries again at once: the peer has just shown that it is there.
  func reconnectNow() {
    guard !isEstablished else { return }
    backoff = environment.limits.backoff.lowerBound
    if connection == nil { connect() }
  }

  func connect() {
    guard !isStopped, !isPartitioned, connection == nil else { return }
    attempt += 1
    let present = attempt
    connectStart = MonotonicClock.nanoseconds
    Connection.connect(to: address, on: environment.loop) { [weak self] result in
      guard let self, attempt == present, !isStopped, !isPartitioned else { return }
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
      let hello = Hello(from: settings.id, to: peer, serverCount: settings.servers.count)
      connection.send(PeerMessage.hello(hello).frame ?? [])
    }
    connection.onBytes = { [weak self] in self?.read($0) }
    connection.onEnd = { [weak self] in self?.handleDisconnect($0) }
  }

  private func handleDisconnect(_ error: SystemError? = nil) {
    isDown = error?.isConnectionRefused ?? false
    disconnect()
    scheduleReconnect()
  }

  /// Closes the connection, if there is one.
  private func disconnect() {
    attempt += 1
    connection?.close()
    (connection, queue, snapshotInFlight) = (nil, nil, nil)
    isEstablished = false
    if unreachableSince == nil { unreachableSince = MonotonicClock.nanoseconds }
    if isPartitioned { isDown = false }
  }

  /// Comes back after a pause that grows, and that differs from server to server.
  private func scheduleReconnect() {
    guard !isStopped, !isPartitioned else { return }
    attempt += 1
    let present = attempt
    let pause = environment.random(in: backoff / 2...backoff)
    backoff = min(backoff * 2, environment.limits.backoff.upperBound)
    environment.loop.after(pause) { [weak self] in
      guard let self, attempt == present else { return }
      connect()
    }
  }

  /// Closes a connection on which nothing moves. Called now and then.
  func sweep(_ now: Int64) {
    guard let connection else { return }
    let isLate = !isEstablished && now - connectStart > environment.limits.handshakeTimeout
    if isLate || connection.isStalled(for: environment.limits.stallTimeout, at: now) {
      handleDisconnect()
    }
  }
}

// MARK: - Listening

extension OutgoingLink {
  private func read(_ bytes: UnsafeRawBufferPointer) {
    reader.add(bytes)
    do {
      while let message = try reader.next() {
        guard take(message) else { return handleDisconnect() }
      }
    } catch {
      environment.logThrottled(
        "broken \(peer)", "\(peer) at \(address) sent what is no message: \(error).")
      handleDisconnect()
    }
  }

  /// Takes a message of the peer; false where it should not have come.
  private func take(_ message: PeerMessage) -> Bool {
    switch message {
    case .welcome where !isEstablished:
      isEstablished = true
      unreachableSince = nil
      reader.limit = PeerMessage.maxSize
      backoff = environment.limits.backoff.lowerBound
      return true
    case .raft(let number, let reply) where isEstablished && reply.kind.isReply:
      let question = take(number)
      if question != nil { unreachableSince = nil }
      environment.traffic.recordReceived(reply, number, from: peer, isAwaited: question != nil)
      question?.complete(with: .success(reply))
      return true
    case .rejection(let reason):
      environment.logThrottled(
        "refused \(peer)", "\(peer) at \(address) refused this server: \(reason)")
      return false
    default:
      environment.logThrottled(
        "broken \(peer)", "\(peer) at \(address) sent a message that was not expected.")
      return false
    }
  }
}
