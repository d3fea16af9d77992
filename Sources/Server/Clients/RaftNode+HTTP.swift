internal import Networking

/// The server's HTTP routes: its status and, if enabled, fault injection.
extension RaftNode {
  typealias Responder = @Sendable (HTTPResponse) -> Void

  func handle(_ request: HTTPRequest, then respond: @escaping Responder) {
    do throws(HTTPResponse) {
      try checkOrigin(of: request)
      if request.path == "/status" {
        try handleStatus(request, respond)
      } else if request.path.hasPrefix("/faults/") {
        try handleFault(request, respond)
      } else {
        throw .error(.notFound, "Not found. Try /status, or use redis-cli to access the store.")
      }
    } catch {
      respond(error)
    }
  }

  /// Rejects requests from websites that happen to be open in a local browser.
  private func checkOrigin(of request: HTTPRequest) throws(HTTPResponse) {
    guard let origin = request.headers["origin"] else { return }
    guard let host = origin.split(separator: "/").last, Self.isLoopback(host: String(host)) else {
      throw .error(.forbidden, "Cross-origin requests aren't allowed.")
    }
  }

  /// Returns whether a host, with or without a port, is a loopback address.
  static func isLoopback(host: String) -> Bool {
    (SocketAddress(host) ?? SocketAddress(host + ":80"))?.isLoopback ?? false
  }
}
