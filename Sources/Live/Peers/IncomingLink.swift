internal import Contracts
internal import Lab
internal import Platform
internal import Raft

/// A connection that another program has opened to this server. On the loop's thread.
final class IncomingLink: @unchecked Sendable {
  var onHello: ((Hello) -> Void)?
  /// Called when the connection ends, with what the other side did wrong, if anything.
  var onEnd: ((String?) -> Void)?
  /// The server at the other end, once it is let in.
  private(set) var peer: ServerID?

  private let connection: Connection
  private let queue: SendQueue
  private let world: HostWorld
  private let host: any AnyServerHost
  private var limits: NodeLimits { world.limits }
  private var reader = FrameReader(limit: PeerMessage.mostOfHello)
  /// How many requests are in work, and how many bytes they had.
  private var unanswered = (count: 0, bytes: 0)
  private var isLeaving = false
  private var isCut = false
  private let since = MonotonicClock.nanoseconds

  init(_ connection: Connection, _ world: HostWorld, _ host: any AnyServerHost) {
    self.connection = connection
    self.world = world
    self.host = host
    queue = SendQueue(connection, world)
  }

  func start() {
    connection.onBytes = { [weak self] in self?.read($0) }
    connection.onEnd = { [weak self] _ in self?.close() }
  }

  func letIn(_ peer: ServerID) {
    self.peer = peer
    reader.limit = PeerMessage.most
    connection.send(PeerMessage.welcome.frame ?? [])
  }

  func refuse(_ reason: String) {
    connection.send(PeerMessage.refusal(reason).frame ?? [])
    connection.end()
    leave(nil)
  }

  func close() {
    connection.close()
    leave(nil)
  }

  /// Closes the connection without a word, as if the network were cut.
  func cut() {
    isCut = true
    close()
  }

  /// Sends all that was held back.
  func release() { queue.release() }

  /// Closes the connection. A peer gets the reason first; another program could not read it.
  private func close(because complaint: String) {
    if peer != nil { connection.send(PeerMessage.refusal(complaint + ".").frame ?? []) }
    connection.end()
    leave(complaint)
  }

  private func leave(_ complaint: String?) {
    guard !isLeaving else { return }
    isLeaving = true
    let tell = onEnd
    (onHello, onEnd) = (nil, nil)
    tell?(complaint)
  }

  /// Closes a connection that sends no hello, or reads nothing. Called now and then.
  func sweep(_ now: Int64) {
    if peer == nil, now - since > limits.greeting { return close() }
    if connection.isStuck(for: limits.stall, at: now) { close() }
  }

  private func read(_ bytes: UnsafeRawBufferPointer) {
    reader.add(bytes)
    advance()
  }

  /// Whether more requests may be in work. A snapshot that takes long is sent again meanwhile, and
  /// the copies must not fill the memory.
  private var hasRoom: Bool {
    unanswered.count < limits.unansweredRequests && unanswered.bytes < PeerMessage.most
  }

  /// Takes as many messages as may be in work at once.
  private func advance() {
    do {
      var before = reader.count
      while !isLeaving, hasRoom, let message = try reader.next() {
        take(message, of: before - reader.count)
        before = reader.count
      }
    } catch {
      return close(because: error.description)
    }
    connection.isReading = hasRoom
  }

  private func take(_ message: PeerMessage, of size: Int) {
    switch message {
    case .hello(let hello) where peer == nil: onHello?(hello)
    case .raft(let number, let request) where peer != nil && !request.kind.isReply:
      guard let peer, request.sender == peer else {
        return close(because: "it sent a message in the name of \(request.sender ?? 0)")
      }
      unanswered.count += 1
      unanswered.bytes += size
      host.deliver(request, as: number, from: peer) { [weak self] in
        self?.answer(number, $0, to: size)
      }
    default: close(because: "it said what has no place there")
    }
  }

  /// - Parameter size: how many bytes the request had.
  private func answer(_ number: Int, _ reply: AnyMessage, to size: Int) {
    unanswered.count -= 1
    unanswered.bytes -= size
    if let peer { world.traffic.sent(reply, number, to: peer, send(reply, to: number)) }
  }

  /// Nil where the reply is on its way, or else why it is not.
  private func send(_ reply: AnyMessage, to number: Int) -> Loss? {
    guard !isLeaving else { return isCut ? .cut : .down }
    guard !queue.isFull else {
      connection.close()
      leave("it does not read its replies")
      return .down
    }
    let isOnItsWay = queue.send(PeerMessage.raft(number: number, reply).frame ?? [])
    if !connection.isReading { advance() }
    return isOnItsWay ? nil : .dropped
  }
}
