internal import Contracts
internal import Foundation
internal import Networking
internal import Raft

/// The server's HTTP routes: its status and, if enabled, the console's faults and raw commands.
extension RaftNode {
  typealias Responder = @Sendable (HTTPResponse) -> Void

  func handle(_ request: HTTPRequest, then respond: @escaping Responder) {
    do throws(HTTPResponse) {
      try checkHost(of: request)
      try checkOrigin(of: request)
      if request.path == "/status" {
        try handleStatus(request, respond)
      } else if request.path.hasPrefix("/faults/") {
        try handleFault(request, respond)
      } else if request.path == "/submit" {
        try handleRawCommand(request, respond)
      } else {
        throw .error(.notFound, "Not found. Try /status, or use redis-cli to access the store.")
      }
    } catch {
      respond(error)
    }
  }

  /// Submits the request's body as a log command, and responds with the `Outcome`.
  private func handleRawCommand(_ request: HTTPRequest, _ respond: @escaping Responder)
    throws(HTTPResponse)
  {
    // A raw command skips all validation, so it's restricted in the same way as a fault.
    try validateFaultRequest(request)
    guard host.acceptsCommands else {
      throw .error(.conflict, "Chapter \(chapter) servers only elect a leader.")
    }
    guard pendingCommandCount < limits.maxPendingCommands else {
      throw .error(.conflict, "\(pendingCommandCount) commands are already pending.")
    }
    guard let text = String(validating: request.body, as: UTF8.self) else {
      throw .error(.badRequest, "A command must be text in UTF-8.")
    }
    pendingCommandCount += 1
    host.submit(Command(text), bypassingLog: false, behind: nil) { [self] outcome in
      pendingCommandCount -= 1
      let json = String(decoding: (try? JSONEncoder().encode(outcome)) ?? Data(), as: UTF8.self)
      respond(HTTPResponse(.ok, .text(json, type: "application/json")))
    }
  }

  /// Rejects a request for any name but this server's.
  ///
  /// A website can point its own name at this machine (DNS rebinding), and a browser then sends no
  /// `Origin`. That takes a name, so a server that's open to other machines accepts any IP address.
  private func checkHost(of request: HTTPRequest) throws(HTTPResponse) {
    guard let host = request.headers["host"] else { return }
    if let address = Self.address(host: host) {
      if address.isLoopback || (settings.allowsRemoteAccess && address.isNumeric) { return }
      if settings.ownHosts.contains(address.host) { return }
    }
    throw .error(.forbidden, "Use localhost, 127.0.0.1, or this server's own name.")
  }

  /// Rejects requests from websites that happen to be open in a local browser.
  private func checkOrigin(of request: HTTPRequest) throws(HTTPResponse) {
    guard let origin = request.headers["origin"] else { return }
    guard let host = origin.split(separator: "/").last, Self.isLoopback(host: String(host)) else {
      throw .error(.forbidden, "Cross-origin requests aren't allowed.")
    }
  }

  /// Returns whether a host, with or without a port, is a loopback address.
  static func isLoopback(host: String) -> Bool { address(host: host)?.isLoopback ?? false }

  private static func address(host: String) -> SocketAddress? {
    SocketAddress(host.lowercased()) ?? SocketAddress(host.lowercased() + ":80")
  }
}
