internal import Platform
internal import Raft

/// The links to all peers, and what may pass over them. On the loop's thread.
final class Links: @unchecked Sendable {
  private let links: [ServerID: Link]
  private let loop: EventLoop
  private let silence: Int64
  private let hasNewcomers: Bool
  /// Whether no majority has been within reach for a while, this server included: then it cannot
  /// commit anything or win an election, and the others may have another leader.
  ///
  /// Never where servers come and go: there, a leader without a majority steps down by itself.
  private(set) var isAlone = false

  init(_ world: HostWorld, _ notices: Notices) {
    loop = world.loop
    silence = world.limits.silence
    hasNewcomers = world.settings.hasNewcomers
    var links: [ServerID: Link] = [:]
    for peer in world.settings.peers {
      guard let address = world.settings.servers[peer]?.peer else { continue }
      links[peer] = Link(to: peer, at: address, world, notices)
    }
    self.links = links
  }

  var states: [(ServerID, Link.State)] {
    links.sorted { $0.key < $1.key }.map { ($0.key, $0.value.state) }
  }

  func start() {
    for link in links.values { link.connect() }
  }

  func ask(_ question: Question) {
    if let link = links[question.peer] { link.ask(question) }
  }

  func isConnected(to peer: ServerID) -> Bool { links[peer]?.state == .connected }

  /// The peers that may know a leader that this server does not know. Where no majority is on its
  /// side of a cut, these are the peers on the other one.
  var informants: [ServerID] {
    links.filter { isAlone ? $1.state != .connected && !$1.isDown : $1.state == .connected }
      .keys.sorted()
  }

  func isCut(from peer: ServerID) -> Bool { links[peer]?.isCut ?? false }

  /// Lets nothing pass to these peers; to all others again.
  func cut(from peers: Set<ServerID>) {
    for (peer, link) in links { link.isCut = peers.contains(peer) }
  }

  func release() {
    for link in links.values { link.release() }
  }

  /// A peer has just connected to this server, so its link can connect, too.
  func hear(of peer: ServerID) { links[peer]?.connectSoon() }

  func sweep(_ now: Int64) {
    for link in links.values { link.sweep(now) }
    let away = links.values.count { $0.isAway(for: silence, at: now) }
    isAlone = !hasNewcomers && 2 * away > links.count
  }

  func end() {
    for link in links.values { link.end() }
  }
}
