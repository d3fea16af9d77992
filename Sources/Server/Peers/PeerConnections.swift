internal import Networking
internal import Platform
internal import Raft

/// All connections to and from a server's peers. Use only on the event loop's thread.
final class PeerConnections: @unchecked Sendable {
  private let environment: HostEnvironment
  private let listener: Listener
  private let outgoingLinks: [ServerID: OutgoingLink]
  private var incomingLinks: [ObjectIdentifier: IncomingLink] = [:]
  private var lackedQuorumAtLastSweep = false
  private var members: [ServerID] { environment.registry.members }

  init(_ listener: Listener, _ environment: HostEnvironment) {
    self.listener = listener
    self.environment = environment
    let peers = environment.settings.servers.filter { $0.key != environment.settings.id }
    outgoingLinks = peers.reduce(into: [:]) { links, server in
      links[server.key] = OutgoingLink(
        peer: server.key, address: server.value.peer, environment: environment)
    }
  }

  /// Whether this server has been unable to reach a quorum for at least `unreachableTimeout`.
  ///
  /// If so, this server can't commit or win an election, and another server may be the leader.
  /// Only a sweep notices the loss, but it ends as soon as enough peers respond.
  var hasLostQuorum: Bool { lackedQuorumAtLastSweep && lacksQuorum(at: MonotonicClock.nanoseconds) }

  var linkStates: [(ServerID, OutgoingLink.State)] {
    outgoingLinks.sorted { $0.key < $1.key }.map { ($0.key, $0.value.state) }
  }

  /// Connects to the peers and starts delivering their requests to `host`.
  func start(host: any AnyServerHost) {
    listener.onConnection = { [weak self] in self?.accept($0, host: host) }
    listener.start()
    environment.registry.onChange = { [weak self] in self?.announceFolders() }
    environment.registry.onDisputeByStranger = { [weak self, weak host] in
      if let host { self?.stopIfEmpty(host) }
    }
    for link in outgoingLinks.values { link.connect() }
  }

  func sendRPC(_ rpc: PendingRPC) { outgoingLinks[rpc.peer]?.sendRPC(rpc) }

  func isConnected(to peer: ServerID) -> Bool { outgoingLinks[peer]?.state == .connected }

  /// Returns whether a peer is connected and answering. A paused one stays connected.
  func isResponding(_ peer: ServerID) -> Bool {
    guard let link = outgoingLinks[peer], link.state == .connected else { return false }
    let timeout: Int64 = environment.limits.unreachableTimeout
    return !link.isUnreachable(for: timeout, now: MonotonicClock.nanoseconds)
  }

  /// The peers to redirect clients to when this server doesn't know the leader.
  ///
  /// If this server has a quorum, it prefers connected members, and otherwise members across the
  /// partition. If no member qualifies, `members` may be stale, so it picks connected nonmembers.
  var redirectCandidates: [ServerID] {
    let connected = outgoingLinks.keys.filter(isConnected).sorted()
    let unreachable = members.filter {
      outgoingLinks[$0].map { $0.state != .connected && !$0.isDown } == true
    }
    let preferred = hasLostQuorum ? unreachable.sorted() : connected.filter(members.contains)
    return preferred.isEmpty ? connected.filter { !members.contains($0) } : preferred
  }

  /// Blocks traffic to and from these peers, and unblocks all others.
  func partition(from peers: Set<ServerID>) {
    environment.loop.assertInLoop()
    for (peer, link) in outgoingLinks { link.isPartitioned = peers.contains(peer) }
    for link in incomingLinks.values {
      if let peer = link.peer, peers.contains(peer) { link.closeForPartition() }
    }
  }

  /// Delays all further outgoing messages by `delay` nanoseconds.
  func delayMessages(by delay: Int64) {
    environment.loop.assertInLoop()
    guard environment.traffic.delay != delay else { return }
    environment.traffic.delay = delay
    for link in outgoingLinks.values { link.flushDelayed() }
    for link in incomingLinks.values { link.flushDelayed() }
  }

  func sweep(_ now: Int64) {
    environment.loop.assertInLoop()
    for link in outgoingLinks.values { link.sweep(now) }
    lackedQuorumAtLastSweep = lacksQuorum(at: now)
    for link in incomingLinks.values { link.sweep(now) }
  }

  private func lacksQuorum(at now: Int64) -> Bool {
    let unreachableCount = members.count {
      outgoingLinks[$0]?.isUnreachable(for: environment.limits.unreachableTimeout, now: now) == true
    }
    return 2 * unreachableCount >= members.count
  }

  func stop() {
    listener.close()
    for link in incomingLinks.values { link.close() }
    for link in outgoingLinks.values { link.stop() }
  }

  /// Tells the peers of a new folder before they get any entry that its server has acknowledged.
  private func announceFolders() {
    for link in outgoingLinks.values { link.sendHello() }
  }

  /// Gives way to a peer that remembers this server's earlier folder, unless entries are at stake.
  ///
  /// Empty servers accept each other, so only such a peer can show that they aren't a new cluster.
  /// But once they have entries, it might just as well be a stray from an old one.
  private func stopIfEmpty(_ host: any AnyServerHost) {
    host.fetchReport { [environment] report in
      if report.persistent.log.lastIndex == 0 { environment.registry.reportLostFolder() }
    }
  }

  private func accept(_ connection: Connection, host: any AnyServerHost) {
    let pendingCount = incomingLinks.values.count { $0.peer == nil }
    guard pendingCount < environment.limits.maxPendingHandshakes else { return connection.close() }
    let link = IncomingLink(connection, environment, host)
    incomingLinks[ObjectIdentifier(link)] = link
    link.onHello = { [weak self, unowned link] in self?.handleHello(link, $0) }
    link.onEnd = { [weak self, unowned link] reason in
      self?.incomingLinks[ObjectIdentifier(link)] = nil
      guard let reason else { return }
      let name = link.peer.map { "\($0)" } ?? "an unknown peer"
      self?.environment.logThrottled(
        "incoming \(name)", "Closed the connection from \(name): \(reason).")
    }
    link.start()
  }

  private func handleHello(_ link: IncomingLink, _ hello: Hello) {
    if let reason = rejectionReason(for: hello) { return link.reject(reason) }
    // During a partition, act as if the network lost the hello.
    guard outgoingLinks[hello.from]?.isPartitioned != true else { return link.close() }
    if let reason = environment.registry.admit(hello.from, knowing: hello.folderIDs) {
      // The peer has to see the conflict for itself, since it may be the one that must stop.
      link.sendFolderIDs()
      return link.reject(reason)
    }
    // A peer that reconnects has lost its old connection, even if this side hasn't noticed yet.
    for other in incomingLinks.values where other.peer == hello.from { other.close() }
    link.accept(hello.from)
    // The peer must be up, so skip the rest of the backoff delay.
    outgoingLinks[hello.from]?.reconnectNow()
  }

  private func rejectionReason(for hello: Hello) -> String? {
    let settings = environment.settings
    let version: Int = environment.formatVersion.protocolVersion
    if hello.version != version {
      return "the receiver uses protocol version \(version), not \(hello.version)."
    }
    if hello.to != settings.id { return "the receiver is \(settings.id), not \(hello.to)." }
    if hello.serverCount != settings.servers.count {
      return
        "the receiver's cluster has \(settings.servers.count) servers, not \(hello.serverCount)."
    }
    if hello.from == settings.id { return "both servers claim to be \(settings.id)." }
    if settings.servers[hello.from] == nil {
      return "\(hello.from) is not in the receiver's cluster."
    }
    return nil
  }
}
