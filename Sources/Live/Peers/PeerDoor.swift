internal import Platform
internal import Raft

/// Accepts connections of peers and takes their requests. On the loop's thread.
final class PeerDoor: @unchecked Sendable {
  private let world: HostWorld
  private let listener: Listener
  private let links: Links
  private let host: any AnyServerHost
  private let notices: Notices
  private var incoming: [ObjectIdentifier: IncomingLink] = [:]

  init(
    _ listener: Listener, _ world: HostWorld, _ links: Links, _ host: any AnyServerHost,
    _ notices: Notices
  ) {
    self.listener = listener
    self.world = world
    self.links = links
    self.host = host
    self.notices = notices
  }

  func start() {
    listener.onConnection = { [weak self] in self?.welcome($0) }
    listener.start()
  }

  private func welcome(_ connection: Connection) {
    guard incoming.values.count(where: { $0.peer == nil }) < world.limits.strangers else {
      return connection.close()
    }
    let link = IncomingLink(connection, world)
    incoming[ObjectIdentifier(link)] = link
    link.onHello = { [weak self, unowned link] in self?.greet(link, $0) }
    link.onRequest = { [host] request, number, peer, answer in
      host.deliver(request, as: number, from: peer, then: answer)
    }
    link.onEnd = { [weak self, unowned link] complaint in
      self?.incoming[ObjectIdentifier(link)] = nil
      guard let complaint else { return }
      let name = link.peer.map { "\($0)" } ?? "A stranger"
      self?.notices.note("incoming \(name)", "\(name) was shown the door: \(complaint).")
    }
    link.start()
  }

  /// Lets in a peer of this cluster, and refuses every other program with the reason.
  private func greet(_ link: IncomingLink, _ hello: Hello) {
    if let reason = refusal(of: hello) { return link.refuse(reason) }
    // Closed without an answer, as if the network had lost the hello.
    guard !links.isCut(from: hello.from) else { return link.close() }
    // A peer that connects again has lost its earlier connection, even if this side has not
    // noticed.
    for other in incoming.values where other.peer == hello.from { other.close() }
    link.letIn(hello.from)
    links.hear(of: hello.from)
  }

  private func refusal(of hello: Hello) -> String? {
    let settings = world.settings
    if hello.version != Hello.version {
      return "it speaks version \(Hello.version) of the protocol, and you speak version "
        + "\(hello.version)."
    }
    if hello.to != settings.id { return "it is \(settings.id), and you look for \(hello.to)." }
    if hello.servers != settings.servers.count {
      return "its cluster has \(settings.servers.count) servers, and yours \(hello.servers)."
    }
    if hello.from == settings.id { return "it is itself \(settings.id), and so you are not." }
    if settings.servers[hello.from] == nil { return "no \(hello.from) is in its cluster." }
    return nil
  }

  func cut(from peers: Set<ServerID>) {
    for link in incoming.values {
      if let peer = link.peer, peers.contains(peer) { link.cut() }
    }
  }

  func release() {
    for link in incoming.values { link.release() }
  }

  func sweep(_ now: Int64) {
    for link in incoming.values { link.sweep(now) }
  }

  func end() {
    listener.close()
    for link in incoming.values { link.close() }
  }
}
