internal import Contracts
internal import Lab
internal import Platform
internal import Raft

/// The connection over which this server sends its requests to one peer. On the loop's thread.
///
/// A request that cannot leave at once is dropped, as a network may do: a new one, sent later, is
/// worth more than an old one. Its conversation gets the error at the deadline, and not before.
final class Link: @unchecked Sendable {
  /// The state of the link, as `status` shows it.
  enum State: String { case connected, connecting, cut }

  private let peer: ServerID
  private let address: SocketAddress
  private let world: HostWorld
  private var connection: Connection?
  private var queue: SendQueue?
  private var reader = FrameReader()
  private var isWelcome = false
  private var since: Int64 = 0
  private var backoff: Int64
  /// Counts the attempts, so that the timer of an earlier attempt does not end a later one.
  private var attempt = 0
  private var waiting: [Int: Question] = [:]
  /// The number of the snapshot that is on its way. Until its reply, the peer gets heartbeats in
  /// place of others: a leader may send one every time, and each can be as large as the store.
  private var snapshot: Int?
  /// Since when the peer is not connected, or has answered nothing that it was asked; nil where it
  /// is within reach.
  private var awaySince: Int64? = MonotonicClock.nanoseconds
  /// Whether no program takes connections at the peer's address. So it is down, and not cut off.
  private(set) var isDown = false
  private var isOver = false

  /// Whether nothing may pass.
  var isCut = false {
    didSet {
      guard isCut != oldValue else { return }
      if isCut { drop() } else { connectSoon() }
    }
  }

  var state: State { isCut ? .cut : isWelcome ? .connected : .connecting }

  init(to peer: ServerID, at address: SocketAddress, _ world: HostWorld) {
    self.peer = peer
    self.address = address
    self.world = world
    backoff = world.limits.backoff.lowerBound
  }

  /// Whether the peer has been out of reach for so many nanoseconds.
  func isAway(for time: Int64, at now: Int64) -> Bool {
    awaySince.map { now - $0 >= time } ?? false
  }

  /// Puts a question to the peer, if the way is free.
  func ask(_ question: Question) {
    guard !isOver, waiting.count < world.limits.questions else {
      return question.answer(.failure(Unreachable(peer)))
    }
    let number = world.traffic.nextQuestion()
    waiting[number] = question
    if awaySince == nil { awaySince = MonotonicClock.nanoseconds }
    world.loop.after(world.limits.replyDeadline) { [weak self] in self?.giveUp(number) }
    let isCopy = snapshot != nil && question.request.base is InstallSnapshot
    world.traffic.sent(question.request, number, to: peer, send(question.request, as: number))
    if isCopy { sendHeartbeat(inPlaceOf: question.request) }
  }

  /// Shows the peer that its leader is there, with a message that fits every log. To install a
  /// snapshot may take longer than a follower waits for its leader before it stands for election.
  private func sendHeartbeat(inPlaceOf request: AnyMessage) {
    guard let leader = request.sender else { return }
    let heartbeat = AppendEntries(term: request.term, leaderID: leader)
    ask(Question(AnyMessage(heartbeat), to: peer))
  }

  /// Nil where the question is on its way, or else why it is not.
  private func send(_ request: AnyMessage, as number: Int) -> Loss? {
    guard isWelcome, let queue else { return isCut ? .cut : .down }
    let isSnapshot = request.base is InstallSnapshot
    guard !queue.isFull, !isSnapshot || snapshot == nil else { return .dropped }
    guard let frame = PeerMessage.raft(number: number, request).frame else {
      world.note(
        "long \(peer)",
        "A message to \(peer) is longer than \(PeerMessage.most >> 20) MB, and was not sent: "
          + "log.batch(from:) takes what goes well into one message, and a snapshot has to fit.")
      return .dropped
    }
    guard queue.send(frame) else { return .dropped }
    if isSnapshot { snapshot = number }
    return nil
  }

  /// Sends all that was held back.
  func release() { queue?.release() }

  private func giveUp(_ number: Int) {
    guard let question = take(number) else { return }
    // A peer that is no longer asked need not answer.
    if waiting.isEmpty, isWelcome { awaySince = nil }
    world.traffic.gaveUp(number, to: peer)
    question.answer(.failure(Unreachable(peer)))
  }

  /// The question of this number, which waits no longer.
  private func take(_ number: Int) -> Question? {
    if snapshot == number { snapshot = nil }
    return waiting.removeValue(forKey: number)
  }

  func end() {
    isOver = true
    drop()
    let questions = waiting.values
    waiting = [:]
    for question in questions { question.answer(.failure(CancellationError())) }
  }
}

// MARK: - Connecting

extension Link {
  /// Tries again at once: the peer has just shown that it is there.
  func connectSoon() {
    guard !isWelcome else { return }
    backoff = world.limits.backoff.lowerBound
    if connection == nil { connect() }
  }

  func connect() {
    guard !isOver, !isCut, connection == nil else { return }
    attempt += 1
    let present = attempt
    since = MonotonicClock.nanoseconds
    Connection.begin(to: address, on: world.loop) { [weak self] result in
      guard let self, attempt == present, !isOver, !isCut else { return }
      switch result {
      case .success(let connection): begin(connection)
      case .failure(let error): lose(error)
      }
    }
  }

  private func begin(_ connection: Connection) {
    self.connection = connection
    queue = SendQueue(connection, world)
    reader = FrameReader(limit: PeerMessage.mostOfHello)
    let settings = world.settings
    connection.onOpen = { [weak self, unowned connection] in
      guard let self else { return }
      let hello = Hello(from: settings.id, to: peer, servers: settings.servers.count)
      connection.send(PeerMessage.hello(hello).frame ?? [])
    }
    connection.onBytes = { [weak self] in self?.read($0) }
    connection.onEnd = { [weak self] in self?.lose($0) }
  }

  private func lose(_ error: SystemError? = nil) {
    isDown = error?.isRefusal ?? false
    drop()
    retryLater()
  }

  /// Closes the connection, if there is one.
  private func drop() {
    attempt += 1
    connection?.close()
    (connection, queue, snapshot) = (nil, nil, nil)
    isWelcome = false
    if awaySince == nil { awaySince = MonotonicClock.nanoseconds }
    if isCut { isDown = false }
  }

  /// Comes back after a pause that grows, and that differs from server to server.
  private func retryLater() {
    guard !isOver, !isCut else { return }
    attempt += 1
    let present = attempt
    let pause = world.pick(from: backoff / 2...backoff)
    backoff = min(backoff * 2, world.limits.backoff.upperBound)
    world.loop.after(pause) { [weak self] in
      guard let self, attempt == present else { return }
      connect()
    }
  }

  /// Closes a connection on which nothing moves. Called now and then.
  func sweep(_ now: Int64) {
    guard let connection else { return }
    let isLate = !isWelcome && now - since > world.limits.greeting
    if isLate || connection.isStuck(for: world.limits.stall, at: now) { lose() }
  }
}

// MARK: - Listening

extension Link {
  private func read(_ bytes: UnsafeRawBufferPointer) {
    reader.add(bytes)
    do {
      while let message = try reader.next() {
        guard take(message) else { return lose() }
      }
    } catch {
      world.note("broken \(peer)", "\(peer) at \(address) sent what is no message: \(error).")
      lose()
    }
  }

  /// Takes a message of the peer; false where it should not have come.
  private func take(_ message: PeerMessage) -> Bool {
    switch message {
    case .welcome where !isWelcome:
      isWelcome = true
      awaySince = nil
      reader.limit = PeerMessage.most
      backoff = world.limits.backoff.lowerBound
      return true
    case .raft(let number, let reply) where isWelcome && reply.kind.isReply:
      let question = take(number)
      if question != nil { awaySince = nil }
      world.traffic.received(reply, number, from: peer, isAwaited: question != nil)
      question?.answer(.success(reply))
      return true
    case .refusal(let reason):
      world.note("refused \(peer)", "\(peer) at \(address) refused this server: \(reason)")
      return false
    default:
      world.note("broken \(peer)", "\(peer) at \(address) sent a message that was not expected.")
      return false
    }
  }
}
