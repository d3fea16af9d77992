internal import Platform

/// What a node does for clients. By the protocol of Redis: the key-value store. By HTTP: its
/// status, and, where it was asked to, faults. On the loop's thread.
final class Service: @unchecked Sendable {
  typealias Answer = @Sendable (HTTPResponse) -> Void

  let world: HostWorld
  let chapter: Int
  let host: any AnyServerHost
  let links: Links
  let door: PeerDoor
  /// Where this service is offered.
  weak var port: ClientPort?
  /// How many commands wait for their answers.
  var commands = 0
  /// Commands that are in no log, in their order.
  var refused: [RefusedCommand] = []
  var isLookingForLeader = false
  /// How many clients were sent on to a server that may not know a leader, and since when.
  var guesses: (since: Int64, count: Int) = (0, 0)

  init(
    _ world: HostWorld, chapter: Int, _ host: any AnyServerHost, _ links: Links, _ door: PeerDoor
  ) {
    self.world = world
    self.chapter = chapter
    self.host = host
    self.links = links
    self.door = door
  }

  func handle(_ request: HTTPRequest, then answer: @escaping Answer) {
    do throws(HTTPError) {
      try checkOrigin(of: request)
      if request.path == "/status" {
        try handleStatus(request, answer)
      } else if request.path.hasPrefix("/faults/") {
        try handleFault(request, answer)
      } else {
        throw HTTPError(
          .notFound, "There is nothing here: try /status. The store is for redis-cli.")
      }
    } catch {
      answer(HTTPResponse(error))
    }
  }

  /// Refuses requests of other sites' pages, which may be open in a browser on this machine.
  private func checkOrigin(of request: HTTPRequest) throws(HTTPError) {
    guard let origin = request.headers["origin"] else { return }
    let host = origin.split(separator: "/", omittingEmptySubsequences: true).last.map(String.init)
    guard let host, Self.isLoopback(host: host) else {
      throw HTTPError(.forbidden, "Pages of other sites may not ask this server.")
    }
  }

  /// Whether a Host header, or the like in an origin, names this machine; with or without a port.
  static func isLoopback(host: String) -> Bool {
    (SocketAddress(host) ?? SocketAddress(host + ":80"))?.isLoopback ?? false
  }
}
