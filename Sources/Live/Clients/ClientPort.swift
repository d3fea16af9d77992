internal import Platform

/// A client's connection, whatever it speaks. On the loop's thread.
protocol PortClient: AnyObject {
  /// Called once, when the connection is over.
  var onEnd: (() -> Void)? { get set }
  func start()
  func read(_ bytes: UnsafeRawBufferPointer)
  /// - Parameter patience: how long a request may wait for its answer, in nanoseconds.
  func sweep(_ now: Int64, patience: Int64)
  func close()
}

/// Accepts clients and reads their requests. On the loop's thread.
///
/// Clients speak HTTP, or the protocol of Redis where a store is. `FirstLine` tells them apart.
final class ClientPort: @unchecked Sendable {
  /// Answers a request, now or later.
  typealias Handler = (HTTPRequest, @escaping @Sendable (HTTPResponse) -> Void) -> Void

  private let listener: Listener
  private let limits: NodeLimits
  private let handler: Handler
  /// Nil where only HTTP is spoken.
  private let redis: RedisClient.Handler?
  private let gate: Gate
  private var clients: [ObjectIdentifier: any PortClient] = [:]
  /// How many clients of Redis there have been.
  private var welcomed = 0

  /// How many are connected.
  var count: Int { clients.count }

  init(
    _ listener: Listener, _ limits: NodeLimits, redis: RedisClient.Handler? = nil,
    handler: @escaping Handler
  ) {
    self.listener = listener
    self.limits = limits
    self.redis = redis
    gate = Gate(most: limits.atOnce)
    self.handler = handler
  }

  func start() {
    listener.onConnection = { [weak self] in self?.welcome($0) }
    listener.start()
  }

  private func welcome(_ connection: Connection) {
    guard clients.count < limits.clients else {
      let reason = "\(limits.clients) clients are connected: try later."
      if redis == nil {
        let response = HTTPResponse.error(.unavailable, reason)
        connection.send(response.bytes(keepsAlive: false))
      } else {
        connection.send(RedisValue.error("ERR max number of clients reached: \(reason)").bytes)
      }
      return connection.end()
    }
    let client = Client(connection, limits, handler)
    if let redis {
      client.onRedis = { [weak self, weak client, limits, gate] bytes in
        guard let self else { return }
        client?.onEnd?()
        welcomed += 1
        let client = RedisClient(connection, id: welcomed, limits, gate, redis)
        add(client)
        bytes.withUnsafeBytes { client.read($0) }
      }
    }
    add(client)
  }

  private func add(_ client: some PortClient) {
    let name = ObjectIdentifier(client)
    clients[name] = client
    client.onEnd = { [weak self] in self?.clients[name] = nil }
    client.start()
  }

  func sweep(_ now: Int64, patience: Int64? = nil) {
    for client in clients.values { client.sweep(now, patience: patience ?? limits.patience) }
  }

  func end() {
    listener.close()
    for client in clients.values { client.close() }
  }
}

/// One client's connection: a request, its answer, the next request. On the loop's thread.
final class Client: PortClient, @unchecked Sendable {
  private enum Phase {
    case idle, receiving
    /// Waits for the answer to the request of this number. The other two say how to send it.
    case answering(number: Int, keepsAlive: Bool, withBody: Bool)
    /// Receives events, and sends no more requests.
    case listening(EventStream)
  }

  var onEnd: (() -> Void)?
  /// Takes over a connection that begins with a command of Redis, with all that has come. Nil where
  /// only HTTP is spoken, and once that is known of the client.
  var onRedis: (([UInt8]) -> Void)?
  private var firstLine = FirstLine()
  private let connection: Connection
  private let limits: NodeLimits
  private let handler: ClientPort.Handler
  private var parser: HTTPParser
  private var phase = Phase.idle
  private var since = MonotonicClock.nanoseconds
  private var requests = 0
  private var isLast = false

  init(_ connection: Connection, _ limits: NodeLimits, _ handler: @escaping ClientPort.Handler) {
    self.connection = connection
    self.limits = limits
    self.handler = handler
    parser = HTTPParser(bodyLimit: limits.body)
  }

  func start() {
    connection.onBytes = { [weak self] in self?.read($0) }
    connection.onEnd = { [weak self] in self?.hearEnd($0) }
  }

  func close() {
    connection.close()
    leave()
  }

  private func leave() {
    let tell = onEnd
    onEnd = nil
    tell?()
    if case .listening(let stream) = phase { stream.end() }
  }

  /// A client that sends nothing more may still wait for an answer.
  private func hearEnd(_ error: SystemError?) {
    if error == nil, case .answering = phase { isLast = true } else { close() }
  }

  func read(_ bytes: UnsafeRawBufferPointer) {
    if case .listening = phase { return }
    guard let onRedis else {
      parser.add(bytes)
      return advance()
    }
    switch firstLine.add(bytes) {
    case .redis: onRedis(firstLine.bytes)
    case .http:
      self.onRedis = nil
      parser.add(firstLine.bytes)
      advance()
    case nil: enter(firstLine.bytes.isEmpty ? .idle : .receiving)
    }
  }

  /// Takes the next request, if it is there and no other waits for its answer.
  private func advance() {
    if case .answering = phase {
      // Requests may follow each other without waiting, but not for ever.
      connection.isReading = parser.count <= HTTPParser.mostOfHead
      return
    }
    connection.isReading = true
    do {
      guard let request = try parser.next() else {
        if parser.takeContinue() { connection.send(HTTPResponse.goOn) }
        return enter(parser.isInside ? .receiving : .idle)
      }
      take(request)
    } catch {
      refuse(error)
    }
  }

  private func enter(_ next: Phase) {
    // A request that trickles in has as long as any other.
    if case .receiving = next, case .receiving = phase { return }
    phase = next
    since = MonotonicClock.nanoseconds
  }

  private func take(_ request: HTTPRequest) {
    requests += 1
    let number = requests
    enter(
      .answering(
        number: number, keepsAlive: request.keepsAlive, withBody: request.method != "HEAD"))
    handler(request) { [weak self] in self?.answer(number, $0) }
  }

  private func answer(_ number: Int, _ response: HTTPResponse) {
    guard case .answering(number, let keepsAlive, let withBody) = phase else { return }
    if case .events(let stream) = response.body { return tell(response, stream) }
    let goesOn = keepsAlive && !isLast
    connection.send(response.bytes(keepsAlive: goesOn, withBody: withBody))
    enter(.idle)
    guard goesOn else {
      connection.end()
      return leave()
    }
    // The next request may be there already.
    if parser.isInside { advance() }
  }

  private func tell(_ response: HTTPResponse, _ stream: EventStream) {
    connection.send(response.bytes(keepsAlive: false))
    phase = .listening(stream)
    stream.begin { [weak self] bytes in
      guard let self else { return }
      // A client that reads too slowly is cut off. It may connect again, and begins anew.
      if connection.unsent > limits.backlog { close() } else { connection.send(bytes) }
    }
  }

  private func refuse(_ error: HTTPResponse) {
    connection.send(error.bytes(keepsAlive: false))
    connection.end()
    leave()
  }

  /// Ends what has taken too long. Called now and then.
  func sweep(_ now: Int64, patience: Int64) {
    if connection.isStuck(for: limits.stall, at: now) { return close() }
    switch phase {
    case .idle: if now - since > limits.idle { close() }
    case .receiving:
      guard now - since > limits.request else { return }
      let seconds = limits.request / 1_000_000_000
      refuse(.error(.requestTimeout, "The request has not ended within \(seconds) seconds."))
    case .listening: break
    case .answering(let number, _, _):
      if now - since > patience { answer(number, .unknown(after: patience)) }
    }
  }
}

extension HTTPResponse {
  fileprivate static func unknown(after nanoseconds: Int64) -> HTTPResponse {
    let seconds = nanoseconds / 1_000_000_000
    let sentence =
      "No answer came within \(seconds) seconds: the command may still be carried out, "
      + "or never be."
    return HTTPResponse(
      .gatewayTimeout, .object([("outcome", .text("unknown")), ("error", .text(sentence))]))
  }
}
