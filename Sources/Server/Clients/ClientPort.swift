package import Networking
internal import Platform

/// A client connection that speaks either HTTP or the Redis protocol.
protocol AcceptedClient: AnyObject {
  /// Called once, when the connection closes.
  var onEnd: (() -> Void)? { get set }
  func start()
  func read(_ bytes: UnsafeRawBufferPointer)
  /// Enforces the connection's timeouts. Times are in nanoseconds.
  func sweep(_ now: Int64, responseTimeout: Int64)
  func close()
}

/// Accepts client connections and reads their requests.
///
/// HTTP and Redis clients share one port, and `ProtocolDetector` tells them apart. Use only on the
/// event loop's thread.
package final class ClientPort: @unchecked Sendable {
  /// Handles a request and responds, either immediately or later.
  package typealias Handler = (HTTPRequest, @escaping @Sendable (HTTPResponse) -> Void) -> Void

  private let listener: Listener
  private let limits: NodeLimits
  private let handler: Handler
  /// The handler for Redis commands, or nil if the port serves only HTTP.
  private let redisHandler: RedisClient.Handler?
  private let limiter: AdmissionLimiter
  private var clients: [ObjectIdentifier: any AcceptedClient] = [:]
  private var lastRedisClientID = 0

  /// Called when one of a Redis client's commands is held.
  var onHold: ((RedisClient) -> Void)?

  var clientCount: Int { clients.count }

  package init(
    _ listener: Listener, _ limits: NodeLimits, redis: RedisClient.Handler? = nil,
    handler: @escaping Handler
  ) {
    self.listener = listener
    self.limits = limits
    redisHandler = redis
    limiter = AdmissionLimiter(limits)
    self.handler = handler
  }

  package func start() {
    listener.onConnection = { [weak self] in self?.accept($0) }
    listener.start()
  }

  private func accept(_ connection: Connection) {
    guard clients.count < limits.maxClients else {
      let reason = "\(limits.maxClients) clients are already connected. Try again later."
      if redisHandler == nil {
        connection.send(HTTPResponse.error(.unavailable, reason).bytes(isKeepAlive: false))
      } else {
        connection.send(RedisValue.error("ERR max number of clients reached: \(reason)").bytes)
      }
      return connection.closeAfterSending()
    }
    let client = HTTPConnection(connection, limits, handler)
    if let redisHandler {
      client.onRedisDetected = { [weak self, weak client, limits, limiter] bytes in
        guard let self else { return }
        client?.onEnd?()
        lastRedisClientID += 1
        let client = RedisClient(connection, id: lastRedisClientID, limits, limiter, redisHandler)
        client.onHold = onHold
        add(client)
        bytes.withUnsafeBytes { client.read($0) }
      }
    }
    add(client)
  }

  private func add(_ client: some AcceptedClient) {
    let key = ObjectIdentifier(client)
    clients[key] = client
    client.onEnd = { [weak self] in self?.clients[key] = nil }
    client.start()
  }

  package func sweep(_ now: Int64, responseTimeout: Int64? = nil) {
    listener.loop.assertInLoop()
    for client in clients.values {
      client.sweep(now, responseTimeout: responseTimeout ?? limits.responseTimeout)
    }
  }

  package func stop() {
    listener.loop.assertInLoop()
    listener.close()
    for client in clients.values { client.close() }
  }
}

/// An HTTP connection that handles one request at a time. Use only on the event loop's thread.
final class HTTPConnection: AcceptedClient, @unchecked Sendable {
  private enum Phase {
    case idle, receiving
    /// Request `number` is being handled. The other values determine how to send its response.
    case awaitingResponse(number: Int, isKeepAlive: Bool, withBody: Bool)
    /// The client is receiving server-sent events and sends no more requests.
    case streaming(EventStream)
  }

  var onEnd: (() -> Void)?
  /// Hands over the connection and the bytes received so far if the client speaks Redis.
  ///
  /// This is nil if the port serves only HTTP or the client is already known to speak HTTP.
  var onRedisDetected: (([UInt8]) -> Void)?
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
    onEnd.take()?()
    if case .streaming(let stream) = phase { stream.end() }
  }

  /// Closes the connection. If the client only half-closed it, sends any pending response first.
  private func handleEnd(_ error: SystemError?) {
    if error == nil, case .awaitingResponse = phase { isHalfClosed = true } else { close() }
  }

  func read(_ bytes: UnsafeRawBufferPointer) {
    if case .streaming = phase { return }
    guard let onRedisDetected else {
      parser.add(bytes)
      return processNextRequest()
    }
    switch detector.add(bytes) {
    case .redis: onRedisDetected(detector.bytes)
    case .http:
      self.onRedisDetected = nil
      parser.add(detector.bytes)
      processNextRequest()
    case nil: enter(detector.bytes.isEmpty ? .idle : .receiving)
    }
  }

  /// Dispatches the next request if it's complete and the previous one has been answered.
  private func processNextRequest() {
    if case .awaitingResponse = phase {
      // Buffer pipelined requests, but stop reading once they exceed `maxHeadSize`.
      connection.isReading = parser.bufferedByteCount <= HTTPParser.maxHeadSize
      return
    }
    connection.isReading = true
    do {
      guard let request = try parser.next() else {
        if parser.takeContinueExpectation() { connection.send(HTTPResponse.continueBytes) }
        return enter(parser.hasPartialRequest ? .receiving : .idle)
      }
      dispatch(request)
    } catch {
      reject(error)
    }
  }

  private func enter(_ nextPhase: Phase) {
    // A client must not be able to extend a request's deadline by sending bytes slowly.
    if case .receiving = nextPhase, case .receiving = phase { return }
    phase = nextPhase
    phaseStart = MonotonicClock.nanoseconds
  }

  private func dispatch(_ request: HTTPRequest) {
    requestCount += 1
    let number = requestCount
    let withBody = request.method != "HEAD"
    enter(.awaitingResponse(number: number, isKeepAlive: request.isKeepAlive, withBody: withBody))
    handler(request) { [weak self] in self?.respond(to: number, with: $0) }
  }

  private func respond(to number: Int, with response: HTTPResponse) {
    connection.loop.assertInLoop()
    guard case .awaitingResponse(number, let isKeepAlive, let withBody) = phase else { return }
    if case .events(let stream) = response.body { return startStreaming(response, stream) }
    let staysOpen = isKeepAlive && !isHalfClosed
    connection.send(response.bytes(isKeepAlive: staysOpen, withBody: withBody))
    enter(.idle)
    guard staysOpen else {
      connection.closeAfterSending()
      return notifyClosed()
    }
    // A pipelined request may already be buffered.
    if parser.hasPartialRequest { processNextRequest() }
  }

  private func startStreaming(_ response: HTTPResponse, _ stream: EventStream) {
    connection.send(response.bytes(isKeepAlive: false))
    phase = .streaming(stream)
    stream.begin { [weak self] bytes in
      guard let self else { return }
      // Disconnect a client that can't keep up. It can reconnect and start from the current state.
      guard connection.unsentByteCount <= limits.maxUnsentBytes else { return close() }
      connection.send(bytes)
    }
  }

  private func reject(_ error: HTTPResponse) {
    connection.send(error.bytes(isKeepAlive: false))
    connection.closeAfterSending()
    notifyClosed()
  }

  func sweep(_ now: Int64, responseTimeout: Int64) {
    if connection.isStalled(timeout: limits.stallTimeout, now: now) { return close() }
    switch phase {
    case .idle: if now - phaseStart > limits.idleTimeout { close() }
    case .receiving:
      guard now - phaseStart > limits.requestTimeout else { return }
      let seconds = limits.requestTimeout / 1_000_000_000
      reject(.error(.requestTimeout, "The request timed out after \(seconds) seconds."))
    case .streaming: break
    case .awaitingResponse(let number, _, _):
      guard now - phaseStart > responseTimeout else { return }
      let seconds = responseTimeout / 1_000_000_000
      let message = "Timed out after \(seconds) seconds. The command may or may not take effect."
      let body = JSON.object([("outcome", .string("unknown")), ("error", .string(message))])
      respond(to: number, with: HTTPResponse(.gatewayTimeout, body))
    }
  }
}
