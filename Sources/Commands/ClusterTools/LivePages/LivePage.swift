public import Dashboard
public import Foundation
internal import Networking
public import Platform
internal import Server
internal import Synchronization

/// A local web server for the dashboard, which shows and controls a cluster or a puzzle.
///
/// The server listens only on loopback, but any website open in a local browser can still reach it.
/// The server therefore checks the `Host` and `Origin` headers, and commands require a token that
/// only the dashboard knows. Mutable state is confined to the event loop's thread.
public final class LivePage: @unchecked Sendable {
  /// The outcome of a command, with the lines to show the user.
  public struct CommandResult: Sendable {
    let succeeded: Bool
    let lines: [String]
    /// What to draw, for a page that keeps its own state.
    var view: JSON?

    public init(succeeded: Bool, lines: [String]) {
      self.succeeded = succeeded
      self.lines = lines
    }
  }

  /// Executes a command, which has the same syntax as in the terminal.
  public typealias CommandHandler = @Sendable (String) async -> CommandResult

  /// The page's URL, such as "http://127.0.0.1:8090/".
  public let address: String
  private let loop: EventLoop
  private let commandHandler: CommandHandler
  private let viewerCount = Atomic(0)

  // The remaining properties are used only on the event loop's thread.

  private let templateValues: [String: Data]
  private let allowedHosts: Set<String>
  private let token: String
  private var rng: any RandomNumberGenerator
  private var port: ClientPort?
  private var streams: [ObjectIdentifier: EventStream] = [:] {
    didSet { viewerCount.store(streams.count, ordering: .relaxed) }
  }
  private var state = "{}"
  private var trace: String?

  private static let maxViewers = 16

  /// Whether the page is open in at least one browser.
  public var hasViewers: Bool { viewerCount.load(ordering: .relaxed) > 0 }

  /// Binds the port and serves the page until `stop` is called.
  ///
  /// - Parameters:
  ///   - port: The port to listen on, or 0 for any free port.
  ///   - rng: Generates the token. The generator must be unpredictable.
  ///   - script: Extra JavaScript to run in the page. Tests use it to drive the page.
  ///   - commandTimeout: A command's time limit in seconds, including any wait for a leader.
  /// - Throws: An error for which `isAddressInUse` is true if the port is taken.
  public init(
    _ mode: LivePageMode, port: Int, rng: any RandomNumberGenerator & Sendable, script: String = "",
    commandTimeout: Int64 = 60, command: @escaping CommandHandler
  ) throws(SystemError) {
    guard var loopback = SocketAddress("127.0.0.1:0") else {
      preconditionFailure("the loopback address must parse")
    }
    loopback.port = port
    loop = try EventLoop()
    let listener = try Listener(address: loopback, loop: loop)
    address = "http://\(listener.address)/"
    allowedHosts = ["127.0.0.1:\(listener.address.port)", "localhost:\(listener.address.port)"]
    var values = mode.templateValues
    values["script"]?.append(Data(script.utf8))
    templateValues = values
    commandHandler = command
    var rng: any RandomNumberGenerator = rng
    token = Self.makeToken(using: &rng)
    self.rng = rng
    var limits = NodeLimits()
    limits.maxUnsentBytes = 1 << 20
    limits.maxClients = 64
    limits.responseTimeout = commandTimeout * 1_000_000_000
    limits.maxBodySize = 64 << 10
    self.port = ClientPort(listener, limits, handler: { [weak self] in self?.handle($0, then: $1) })
    loop.start(threadName: "page")
    loop.execute { [self] in
      self.port?.start()
      loop.every(1_000_000_000) { [weak self] in self?.port?.sweep(MonotonicClock.nanoseconds) }
    }
  }

  /// Pushes a new state, which must be a single-line JSON object, to every open page.
  public func show(_ state: String) {
    loop.execute { [self] in
      guard state != self.state else { return }
      self.state = state
      for stream in streams.values { stream.send(state) }
    }
  }

  /// Serves a simulation's trace at `/trace`, in JSON Lines format.
  public func publish(trace: Data) {
    loop.execute { [self] in self.trace = String(decoding: trace, as: UTF8.self) }
  }

  public func stop() {
    loop.execute { [self] in port?.stop() }
    loop.stop()
  }

  /// Returns a random 128-bit token in hexadecimal.
  private static func makeToken(using rng: inout any RandomNumberGenerator) -> String {
    (0..<2).map { _ in
      let digits = String(rng.next() as UInt64, radix: 16)
      return String(repeating: "0", count: 16 - digits.count) + digits
    }.joined()
  }
}

extension LivePage {
  private typealias Responder = @Sendable (HTTPResponse) -> Void

  private func handle(_ request: HTTPRequest, then respond: @escaping Responder) {
    do throws(HTTPResponse) {
      try checkHostAndOrigin(of: request)
      switch (request.path, request.method) {
      case ("/", "GET"): respond(pageResponse())
      case ("/events", "GET"): respond(try eventStreamResponse())
      case ("/trace", "GET"):
        guard let trace else { throw .error(.notFound, "No trace is available.") }
        let body = HTTPResponse.Body.text(trace, type: "application/jsonl; charset=utf-8")
        respond(HTTPResponse(.ok, body, headers: Self.securityHeaders))
      case ("/command", "POST"): try runCommand(request, respond)
      case ("/", _), ("/events", _), ("/trace", _):
        throw .error(.methodNotAllowed, "This path supports only GET.", allowedMethods: "GET")
      case ("/command", _):
        throw .error(.methodNotAllowed, "Commands must use POST.", allowedMethods: "POST")
      default: throw .error(.notFound, "Not found. The dashboard is at /.")
      }
    } catch {
      respond(error)
    }
  }

  /// Rejects cross-origin requests and DNS rebinding attacks.
  private func checkHostAndOrigin(of request: HTTPRequest) throws(HTTPResponse) {
    guard let host = request.headers["host"], allowedHosts.contains(host) else {
      throw .error(.forbidden, "The dashboard is available only at 127.0.0.1 or localhost.")
    }
    if let origin = request.headers["origin"], origin != "http://\(host)" {
      throw .error(.forbidden, "Cross-origin requests aren't allowed.")
    }
  }

  private func pageResponse() -> HTTPResponse {
    let nonce = Self.makeToken(using: &rng)
    var values = templateValues
    values["nonce"] = Data(nonce.utf8)
    values["token"] = Data(token.utf8)
    let page = LivePageMode.html(with: values)
    let policy =
      "default-src 'none'; script-src 'nonce-\(nonce)'; style-src 'nonce-\(nonce)'; "
      + "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
    return HTTPResponse(
      .ok, .text(String(decoding: page, as: UTF8.self), type: "text/html; charset=utf-8"),
      headers: ["Content-Security-Policy: \(policy)"] + Self.securityHeaders)
  }

  private static let securityHeaders = [
    "Cache-Control: no-store", "X-Content-Type-Options: nosniff", "Referrer-Policy: no-referrer",
    "Cross-Origin-Resource-Policy: same-origin",
  ]

  private func eventStreamResponse() throws(HTTPResponse) -> HTTPResponse {
    guard streams.count < Self.maxViewers else {
      throw .error(.unavailable, "\(streams.count) pages are already open. Close one and retry.")
    }
    let stream = EventStream(initialEvent: state)
    let key = ObjectIdentifier(stream)
    streams[key] = stream
    stream.onEnd = { [weak self] in self?.streams[key] = nil }
    return HTTPResponse(.ok, .events(stream), headers: Self.securityHeaders)
  }

  private func runCommand(_ request: HTTPRequest, _ respond: @escaping Responder)
    throws(HTTPResponse)
  {
    guard request.headers["x-workbook-token"] == token else {
      throw .error(
        .forbidden, "The token is missing, or belongs to an earlier run. Reload the page.")
    }
    let fields = try? JSONDecoder().decode([String: String].self, from: Data(request.body))
    guard let line = fields?["line"] else {
      throw .error(.badRequest, #"Expected a body like {"line":"kill 3"}."#)
    }
    Task { [commandHandler, loop] in
      let result = await commandHandler(line)
      let lines = JSON.array(result.lines.map(JSON.string))
      var members: [(String, JSON)] = [("ok", .bool(result.succeeded)), ("said", lines)]
      if let view = result.view { members.append(("view", view)) }
      let body = JSON.object(members)
      loop.execute { respond(HTTPResponse(.ok, body)) }
    }
  }
}
