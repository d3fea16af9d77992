internal import Networking
internal import Raft

/// The connections to all peers and from them, and what may pass over them. On the loop's thread.
final class PeerConnections: @unchecked Sendable {
  private let environment: HostEnvironment
  private let listener: Listener
  private let links: [ServerID: OutgoingLink]
  private var incoming: [ObjectIdentifier: IncomingLink] = [:]
  /// Whether no majority has been within reach for a while, this server included: then it cannot
  /// commit anything or win an election, and the others may have another leader.
  private(set) var hasLostQuorum = false
  /// The servers that count toward a quorum, as far as this one knows.
  var members: [ServerID]

  init(_ listener: Listener, _ world: HostEnvironment) {
    self.listener = listener
    self.environment = world
    members = world.settings.founders
    var links: [ServerID: OutgoingLink] = [:]
    for peer in world.settings.peers {
      guard let address = world.settings.servers[peer]?.peer else { continue }
      links[peer] = OutgoingLink(to: peer, at: address, world)
    }
    self.links = links
  }

  var states: [(ServerID, OutgoingLink.State)] {
    links.sorted { $0.key < $1.key }.map { ($0.key, $0.value.state) }
  }

  /// Connects to the peers, and hands their requests to `host` from now on.
  func start(for host: any AnyServerHost) {
    listener.onConnection = { [weak self] in self?.accept($0, for: host) }
    listener.start()
    for link in links.values { link.connect() }
  }

  func sendRPC(_ question: PendingRPC) {
    if let link = links[question.peer] { link.sendRPC(question) }
  }

  func isConnected(to peer: ServerID) -> Bool { links[peer]?.state == .connected }

  /// The peers that may know a leader that this server doesn't know.
  ///
  /// Without a quorum, these are the members on the other side of a partition. If there are none,
  /// this server's configuration may be out of date, and servers outside of it may know better.
  var redirectCandidates: [ServerID] {
    let connected = links.keys.filter(isConnected).sorted()
    let (inside, outside) = (
      connected.filter(members.contains), connected.filter { !members.contains($0) }
    )
    let unreachable = members.filter {
      links[$0].map { $0.state != .connected && !$0.isDown } == true
    }
    let first = hasLostQuorum ? unreachable.sorted() : inside
    return first.isEmpty ? outside : first
  }

  /// Lets nothing pass between this server and these peers; for all others again.
  func partition(from peers: Set<ServerID>) {
    for (peer, link) in links { link.isPartitioned = peers.contains(peer) }
    for link in incoming.values {
      if let peer = link.peer, peers.contains(peer) { link.partition() }
    }
  }

  /// Holds back what is sent from now on for so many nanoseconds.
  func delayMessages(by delay: Int64) {
    guard environment.traffic.delay != delay else { return }
    environment.traffic.delay = delay
    for link in links.values { link.flushDelayed() }
    for link in incoming.values { link.flushDelayed() }
  }

  func sweep(_ now: Int64) {
    for link in links.values { link.sweep(now) }
    let away = members.count {
      links[$0]?.isUnreachable(for: environment.limits.unreachableTimeout, at: now) == true
    }
    hasLostQuorum = 2 * away >= members.count
    for link in incoming.values { link.sweep(now) }
  }

  func stop() {
    listener.close()
    for link in incoming.values { link.close() }
    for link in links.values { link.stop() }
  }

  // MARK: - Connections that others open

  private func accept(_ connection: Connection, for host: any AnyServerHost) {
    guard incoming.values.count(where: { $0.peer == nil }) < environment.limits.maxPendingHandshakes
    else {
      return connection.close()
    }
    let link = IncomingLink(connection, environment, host)
    incoming[ObjectIdentifier(link)] = link
    link.onHello = { [weak self, unowned link] in self?.handleHello(link, $0) }
    link.onEnd = { [weak self, unowned link] complaint in
      self?.incoming[ObjectIdentifier(link)] = nil
      guard let complaint else { return }
      let name = link.peer.map { "\($0)" } ?? "A stranger"
      self?.environment.logThrottled(
        "incoming \(name)", "\(name) was shown the door: \(complaint).")
    }
    link.start()
  }

  /// Lets in a peer of this cluster, and refuses every other program with the reason.
  private func handleHello(_ link: IncomingLink, _ hello: Hello) {
    if let reason = rejectionReason(for: hello) { return link.reject(reason) }
    // Closed without an answer, as if the network had lost the hello.
    guard links[hello.from]?.isPartitioned != true else { return link.close() }
    // A peer that connects again has lost its earlier connection, even if this side has not
    // noticed.
    for other in incoming.values where other.peer == hello.from { other.close() }
    link.accept(hello.from)
    // The peer is there, so the link to it can connect, too.
    links[hello.from]?.reconnectNow()
  }

  private func rejectionReason(for hello: Hello) -> String? {
    let settings = environment.settings
    if hello.version != Hello.version {
      return "it speaks version \(Hello.version) of the protocol, and you speak version "
        + "\(hello.version)."
    }
    if hello.to != settings.id { return "it is \(settings.id), and you look for \(hello.to)." }
    if hello.serverCount != settings.servers.count {
      return "its cluster has \(settings.servers.count) servers, and yours \(hello.serverCount)."
    }
    if hello.from == settings.id { return "it is itself \(settings.id), and so you are not." }
    if settings.servers[hello.from] == nil { return "no \(hello.from) is in its cluster." }
    return nil
  }
}
