internal import Networking

/// What a node answers by HTTP: its status, and, where it was asked to, faults.
extension RaftNode {
  typealias ResponseHandler = @Sendable (HTTPResponse) -> Void

  func handle(_ request: HTTPRequest, then answer: @escaping ResponseHandler) {
    do throws(HTTPResponse) {
      try checkOrigin(of: request)
      if request.path == "/status" {
        try handleStatus(request, answer)
      } else if request.path.hasPrefix("/faults/") {
        try handleFault(request, answer)
      } else {
        throw .error(.notFound, "There is nothing here: try /status. The store is for redis-cli.")
      }
    } catch {
      answer(error)
    }
  }

  /// Refuses requests of other sites' pages, which may be open in a browser on this machine.
  private func checkOrigin(of request: HTTPRequest) throws(HTTPResponse) {
    guard let origin = request.headers["origin"] else { return }
    let host = origin.split(separator: "/", omittingEmptySubsequences: true).last.map(String.init)
    guard let host, Self.isLoopback(host: host) else {
      throw .error(.forbidden, "Pages of other sites may not ask this server.")
    }
  }

  /// Whether a Host header, or the like in an origin, names this machine; with or without a port.
  static func isLoopback(host: String) -> Bool {
    (SocketAddress(host) ?? SocketAddress(host + ":80"))?.isLoopback ?? false
  }
}
