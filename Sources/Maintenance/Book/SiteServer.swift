internal import Foundation
internal import Networking
internal import Platform
internal import Server

/// Serves a site on loopback. It answers from memory, so no request can reach the file system.
final class SiteServer: Sendable {
  private static let mediaTypes: [String: String] = [
    "html": "text/html", "css": "text/css", "js": "text/javascript", "json": "application/json",
    "svg": "image/svg+xml",
  ]
  private let loop: EventLoop
  private let listener: Listener

  /// The site's URL, such as "http://127.0.0.1:8090/".
  var address: String { "http://\(listener.address)/" }

  /// Binds the port, or any free port if `port` is 0.
  init(port: Int) throws {
    guard let loopback = SocketAddress("127.0.0.1:\(port)") else {
      preconditionFailure("the loopback address must parse")
    }
    do {
      loop = try EventLoop()
      listener = try Listener(address: loopback, loop: loop)
    } catch {
      let reason = error.isAddressInUse ? "it's already in use" : "\(error)"
      throw WorkbookError("Can't serve on port \(port): \(reason). Change or omit `--port`.")
    }
  }

  func start(serving site: Site) {
    loop.start(threadName: "book")
    loop.execute { [loop, listener] in
      let port = ClientPort(
        listener, NodeLimits(), handler: { $1(Self.response(to: $0, in: site)) })
      port.start()
      loop.every(1_000_000_000) { port.sweep(MonotonicClock.nanoseconds) }
    }
  }

  func stop() {
    loop.execute { [listener] in listener.close() }
    loop.stop()
  }

  private static func response(to request: HTTPRequest, in site: Site) -> HTTPResponse {
    guard request.method == "GET" else {
      return .error(.methodNotAllowed, "The book supports only GET.", allowedMethods: "GET")
    }
    let names = request.path.split(separator: "/")
    for path in [names, names + ["index.html"]].map({ $0.joined(separator: "/") }) {
      guard let text = site[path] else { continue }
      let type = mediaTypes[URL(fileURLWithPath: path).pathExtension] ?? "text/plain"
      return HTTPResponse(.ok, .text(text, type: "\(type); charset=utf-8"))
    }
    return .error(.notFound, "Not found. The book is at /.")
  }
}
