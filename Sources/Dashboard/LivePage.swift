public import Foundation
internal import Networking
public import Platform
internal import Server
internal import Synchronization

/// A page on which a running cluster is seen and handled, for browsers on this machine alone.
///
/// It listens on loopback. Pages of other sites can reach it as well, from a browser on this
/// machine. So it checks where a request comes from (`SimulatedHost` and `Origin`), and a request that
/// changes something needs a token that only its own page has.
public final class LivePage: @unchecked Sendable {
  /// What came of a command.
  public struct CommandResult: Sendable {
    let succeeded: Bool
    let lines: [String]

    public init(succeeded: Bool, _ lines: [String]) {
      self.succeeded = succeeded
      self.lines = lines
    }
  }

  /// Carries out a line as it may be typed to the cluster.
  public typealias CommandHandler = @Sendable (String) async -> CommandResult

  /// Where a browser finds it: "http://127.0.0.1:8090/".
  public let address: String
  private let loop: EventLoop
  private let commandHandler: CommandHandler
  /// How many pages listen.
  private let viewerCount = Atomic(0)

  // The rest belongs to the loop's thread.

  private let templateValues: [String: Data]
  /// This machine as browsers write it in `SimulatedHost`.
  private let allowedHosts: Set<String>
  private let token: String
  private var rng: any RandomNumberGenerator
  private var port: ClientPort?
  private var streams: [ObjectIdentifier: EventStream] = [:]
  private var state = "{}"
  private var trace: String?

  private static let maxViewers = 16

  /// Whether a browser shows the page.
  public var hasViewers: Bool { viewerCount.load(ordering: .relaxed) > 0 }

  /// Takes the port, and serves until `stop`.
  ///
  /// - Parameters:
  ///   - port: 0 is one that is free.
  ///   - chance: must be impossible to guess, since the token comes from it.
  ///   - script: what the page runs besides its own: tests drive it from within.
  ///   - patience: how many seconds a command has for its answer: it may wait for a leader first.
  /// - Throws: where the port is taken; `isAddressInUse` says so.
  public init(
    _ scene: Mode, port: Int, rng: any RandomNumberGenerator & Sendable, script: String = "",
    commandTimeout: Int64 = 60, command: @escaping CommandHandler
  ) throws(SystemError) {
    guard var place = SocketAddress("127.0.0.1:0") else {
      preconditionFailure("an address in digits")
    }
    place.port = port
    loop = try EventLoop()
    let listener = try Listener(at: place, on: loop)
    address = "http://\(listener.address)/"
    allowedHosts = ["127.0.0.1:\(listener.address.port)", "localhost:\(listener.address.port)"]
    var parts = scene.templateValues
    parts["script"]?.append(Data(script.utf8))
    self.templateValues = parts
    self.commandHandler = command
    var rng: any RandomNumberGenerator = rng
    token = Self.makeToken(using: &rng)
    self.rng = rng
    var limits = NodeLimits()
    limits.maxUnsentBytes = 1 << 20
    limits.maxClients = 64
    limits.responseTimeout = commandTimeout * 1_000_000_000
    limits.maxBodySize = 64 << 10
    self.port = ClientPort(listener, limits, handler: { [weak self] in self?.handle($0, then: $1) })
    loop.start("page")
    loop.execute { [self] in
      self.port?.start()
      loop.every(1_000_000_000) { [weak self] in self?.port?.sweep(MonotonicClock.nanoseconds) }
    }
  }

  /// Shows a new state on every page that is open.
  ///
  /// - Parameter state: a JSON object in one line.
  public func show(_ state: String) {
    loop.execute { [self] in
      guard state != self.state else { return }
      self.state = state
      for stream in streams.values { stream.send(state) }
    }
  }

  /// Has a run's trace ready for pages that fetch it.
  ///
  /// - Parameter trace: JSON lines, as `Trace` writes them.
  public func publish(trace: Data) {
    loop.execute { [self] in self.trace = String(decoding: trace, as: UTF8.self) }
  }

  /// Closes every connection.
  public func stop() {
    loop.execute { [self] in port?.stop() }
    loop.stop()
  }

  /// 128 bits of chance, in hexadecimal digits.
  private static func makeToken(using chance: inout any RandomNumberGenerator) -> String {
    (0..<2).map { _ in
      let digits = String(chance.next() as UInt64, radix: 16)
      return String(repeating: "0", count: 16 - digits.count) + digits
    }.joined()
  }
}

// MARK: - Requests

extension LivePage {
  private typealias ResponseHandler = @Sendable (HTTPResponse) -> Void

  private func handle(_ request: HTTPRequest, then answer: @escaping ResponseHandler) {
    do throws(HTTPResponse) {
      try checkHostAndOrigin(of: request)
      switch (request.path, request.method) {
      case ("/", "GET"): answer(pageResponse())
      case ("/events", "GET"): answer(try eventStreamResponse())
      case ("/trace", "GET"): answer(try traceResponse())
      case ("/command", "POST"): try runCommand(request, answer)
      case ("/", _), ("/events", _), ("/trace", _):
        throw .error(.methodNotAllowed, "This can only be read.", allowed: "GET")
      case ("/command", _):
        throw .error(.methodNotAllowed, "A command is sent with POST.", allowed: "POST")
      default: throw .error(.notFound, "There is nothing here: the page is at /.")
      }
    } catch {
      answer(error)
    }
  }

  /// Refuses a request under another site's name for this machine, and one that another site's page
  /// makes.
  private func checkHostAndOrigin(of request: HTTPRequest) throws(HTTPResponse) {
    guard let host = request.headers["host"], allowedHosts.contains(host) else {
      throw .error(
        .forbidden, "The page is for browsers on this machine, at 127.0.0.1 or localhost.")
    }
    guard let origin = request.headers["origin"] else { return }
    guard origin == "http://\(host)" else {
      throw .error(.forbidden, "Pages of other sites may not ask for anything here.")
    }
  }

  private func pageResponse() -> HTTPResponse {
    let nonce = Self.makeToken(using: &rng)
    var parts = self.templateValues
    parts["nonce"] = Data(nonce.utf8)
    parts["token"] = Data(token.utf8)
    let page = Data(template: PackageResources.page_html, parts)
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

  private func traceResponse() throws(HTTPResponse) -> HTTPResponse {
    guard let trace else { throw .error(.notFound, "There is no trace here.") }
    return HTTPResponse(
      .ok, .text(trace, type: "application/jsonl; charset=utf-8"), headers: Self.securityHeaders)
  }

  private func eventStreamResponse() throws(HTTPResponse) -> HTTPResponse {
    guard streams.count < Self.maxViewers else {
      throw .error(.unavailable, "\(streams.count) pages are open already: close one of them.")
    }
    let stream = EventStream(initialEvent: state)
    let name = ObjectIdentifier(stream)
    streams[name] = stream
    viewerCount.store(streams.count, ordering: .relaxed)
    stream.onEnd = { [weak self] in
      guard let self else { return }
      streams[name] = nil
      viewerCount.store(streams.count, ordering: .relaxed)
    }
    return HTTPResponse(.ok, .events(stream), headers: Self.securityHeaders)
  }

  private func runCommand(_ request: HTTPRequest, _ answer: @escaping ResponseHandler)
    throws(HTTPResponse)
  {
    guard request.headers["x-workbook-token"] == token else {
      throw .error(
        .forbidden, "The token is missing, or is of a cluster that has ended: reload the page.")
    }
    let typed = try? JSONDecoder().decode([String: String].self, from: Data(request.body))
    guard let line = typed?["line"] else {
      throw .error(.badRequest, #"The body should be like: {"line":"kill 3"}"#)
    }
    Task { [commandHandler, loop] in
      let came = await commandHandler(line)
      let said = JSON.object([
        ("ok", .bool(came.succeeded)), ("said", .array(came.lines.map(JSON.string))),
      ])
      loop.execute { answer(HTTPResponse(.ok, said)) }
    }
  }
}
