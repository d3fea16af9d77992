package import Networking
internal import Platform

/// A client's connection, whatever it speaks. On the loop's thread.
protocol AcceptedClient: AnyObject {
  /// Called once, when the connection is over.
  var onEnd: (() -> Void)? { get set }
  func start()
  func read(_ bytes: UnsafeRawBufferPointer)
  /// - Parameter patience: how long a request may wait for its answer, in nanoseconds.
  func sweep(_ now: Int64, responseTimeout: Int64)
  func close()
}

/// Accepts clients and reads their requests. On the loop's thread.
///
/// Clients speak HTTP, or the protocol of Redis where a store is. `ProtocolDetector` tells them apart.
package final class ClientPort: @unchecked Sendable {
  /// Answers a request, now or later.
  package typealias Handler = (HTTPRequest, @escaping @Sendable (HTTPResponse) -> Void) -> Void

  private let listener: Listener
  private let limits: NodeLimits
  private let handler: Handler
  /// Nil where only HTTP is spoken.
  private let redis: RedisClient.Handler?
  private let limiter: AdmissionLimiter
  private var clients: [ObjectIdentifier: any AcceptedClient] = [:]
  /// How many clients of Redis there have been.
  private var redisClientCount = 0

  /// How many are connected.
  var count: Int { clients.count }

  package init(
    _ listener: Listener, _ limits: NodeLimits, redis: RedisClient.Handler? = nil,
    handler: @escaping Handler
  ) {
    self.listener = listener
    self.limits = limits
    self.redis = redis
    limiter = AdmissionLimiter(maxCount: limits.maxCommandsInFlight)
    self.handler = handler
  }

  package func start() {
    listener.onConnection = { [weak self] in self?.accept($0) }
    listener.start()
  }

  private func accept(_ connection: Connection) {
    guard clients.count < limits.maxClients else {
      let reason = "\(limits.maxClients) clients are connected: try later."
      if redis == nil {
        let response = HTTPResponse.error(.unavailable, reason)
        connection.send(response.bytes(keepsAlive: false))
      } else {
        connection.send(RedisValue.error("ERR max number of clients reached: \(reason)").bytes)
      }
      return connection.closeAfterSending()
    }
    let client = HTTPConnection(connection, limits, handler)
    if let redis {
      client.onRedis = { [weak self, weak client, limits, limiter] bytes in
        guard let self else { return }
        client?.onEnd?()
        redisClientCount += 1
        let client = RedisClient(connection, id: redisClientCount, limits, limiter, redis)
        add(client)
        bytes.withUnsafeBytes { client.read($0) }
      }
    }
    add(client)
  }

  private func add(_ client: some AcceptedClient) {
    let name = ObjectIdentifier(client)
    clients[name] = client
    client.onEnd = { [weak self] in self?.clients[name] = nil }
    client.start()
  }

  package func sweep(_ now: Int64, responseTimeout: Int64? = nil) {
    for client in clients.values {
      client.sweep(now, responseTimeout: responseTimeout ?? limits.responseTimeout)
    }
  }

  package func stop() {
    listener.close()
    for client in clients.values { client.close() }
  }
}

/// One client's connection: a request, its answer, the next request. On the loop's thread.
final class HTTPConnection: AcceptedClient, @unchecked Sendable {
  private enum Phase {
    case idle, receiving
    /// Waits for the answer to the request of this number. The other two say how to send it.
    case awaitingResponse(number: Int, keepsAlive: Bool, withBody: Bool)
    /// Receives events, and sends no more requests.
    case streaming(EventStream)
  }

  var onEnd: (() -> Void)?
  /// Takes over a connection that begins with a command of Redis, with all that has come. Nil where
  /// only HTTP is spoken, and once that is known of the client.
  var onRedis: (([UInt8]) -> Void)?
  private var detector = ProtocolDetector()
  private let connection: Connection
  private let limits: NodeLimits
  private let handler: ClientPort.Handler
  private var parser: HTTPParser
  private var phase = Phase.idle
  private var phaseStart = MonotonicClock.nanoseconds
  private var requestCount = 0
  private var isHalfClosed = false

  init(_ connection: Connection, _ limits: NodeLimits, _ handler: @escaping ClientPort.Handler) {
    self.connection = connection
    self.limits = limits
    self.handler = handler
    parser = HTTPParser(bodyLimit: limits.maxBodySize)
  }

  func start() {
    connection.onBytes = { [weak self] in self?.read($0) }
    connection.onEnd = { [weak self] in self?.handleEnd($0) }
  }

  func close() {
    connection.close()
    notifyClosed()
  }

  private func notifyClosed() {
    let tell = onEnd
    onEnd = nil
    tell?()
    if case .streaming(let stream) = phase { stream.end() }
  }

  /// A client that sends nothing more may still wait for an answer.
  private func handleEnd(_ error: SystemError?) {
    if error == nil, case .awaitingResponse = phase { isHalfClosed = true } else { close() }
  }

  func read(_ bytes: UnsafeRawBufferPointer) {
    if case .streaming = phase { return }
    guard let onRedis else {
      parser.add(bytes)
      return processNextRequest()
    }
    switch detector.add(bytes) {
    case .redis: onRedis(detector.bytes)
    case .http:
      self.onRedis = nil
      parser.add(detector.bytes)
      processNextRequest()
    case nil: enter(detector.bytes.isEmpty ? .idle : .receiving)
    }
  }

  /// Takes the next request, if it is there and no other waits for its answer.
  private func processNextRequest() {
    if case .awaitingResponse = phase {
      // Requests may follow each other without waiting, but not for ever.
      connection.isReading = parser.count <= HTTPParser.maxHeadSize
      return
    }
    connection.isReading = true
    do {
      guard let request = try parser.next() else {
        if parser.takeContinue() { connection.send(HTTPResponse.continueBytes) }
        return enter(parser.hasPartialRequest ? .receiving : .idle)
      }
      dispatch(request)
    } catch {
      reject(error)
    }
  }

  private func enter(_ next: Phase) {
    // A request that trickles in has as long as any other.
    if case .receiving = next, case .receiving = phase { return }
    phase = next
    phaseStart = MonotonicClock.nanoseconds
  }

  private func dispatch(_ request: HTTPRequest) {
    requestCount += 1
    let number = requestCount
    enter(
      .awaitingResponse(
        number: number, keepsAlive: request.keepsAlive, withBody: request.method != "HEAD"))
    handler(request) { [weak self] in self?.respond(to: number, with: $0) }
  }

  private func respond(to number: Int, with response: HTTPResponse) {
    guard case .awaitingResponse(number, let keepsAlive, let withBody) = phase else { return }
    if case .events(let stream) = response.body { return startStreaming(response, stream) }
    let goesOn = keepsAlive && !isHalfClosed
    connection.send(response.bytes(keepsAlive: goesOn, withBody: withBody))
    enter(.idle)
    guard goesOn else {
      connection.closeAfterSending()
      return notifyClosed()
    }
    // The next request may be there already.
    if parser.hasPartialRequest { processNextRequest() }
  }

  private func startStreaming(_ response: HTTPResponse, _ stream: EventStream) {
    connection.send(response.bytes(keepsAlive: false))
    phase = .streaming(stream)
    stream.begin { [weak self] bytes in
      guard let self else { return }
      // A client that reads too slowly is cut off. It may connect again, and begins anew.
      if connection.unsentByteCount > limits.maxUnsentBytes {
        close()
      } else {
        connection.send(bytes)
      }
    }
  }

  private func reject(_ error: HTTPResponse) {
    connection.send(error.bytes(keepsAlive: false))
    connection.closeAfterSending()
    notifyClosed()
  }

  /// Ends what has taken too long. Called now and then.
  func sweep(_ now: Int64, responseTimeout: Int64) {
    if connection.isStalled(for: limits.stallTimeout, at: now) { return close() }
    switch phase {
    case .idle: if now - phaseStart > limits.idleTimeout { close() }
    case .receiving:
      guard now - phaseStart > limits.requestTimeout else { return }
      let seconds = limits.requestTimeout / 1_000_000_000
      reject(.error(.requestTimeout, "The request has not ended within \(seconds) seconds."))
    case .streaming: break
    case .awaitingResponse(let number, _, _):
      if now - phaseStart > responseTimeout {
        respond(to: number, with: .unknownOutcome(after: responseTimeout))
      }
    }
  }
}

extension HTTPResponse {
  fileprivate static func unknownOutcome(after nanoseconds: Int64) -> HTTPResponse {
    let seconds = nanoseconds / 1_000_000_000
    let sentence =
      "No answer came within \(seconds) seconds: the command may still be carried out, "
      + "or never be."
    return HTTPResponse(
      .gatewayTimeout, .object([("outcome", .string("unknown")), ("error", .string(sentence))]))
  }
}
