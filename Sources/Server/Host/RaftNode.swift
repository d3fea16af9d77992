package import Contracts
package import Networking
package import Platform
internal import Raft

/// A Raft server running in this process with real sockets, a real clock, and a real disk.
///
/// The code that ran in the simulator runs here unchanged and gets the same guarantees: no message
/// is sent until the state it depends on is durable, and each timer or message is handled
/// atomically.
///
/// The node serves its key-value store over the Redis protocol and its status over HTTP. After
/// initialization, use the node only on the event loop's thread.
package final class RaftNode: @unchecked Sendable {
  let environment: HostEnvironment
  let chapter: Int
  let host: any AnyServerHost
  let peers: PeerConnections
  /// Nil once the server has stopped.
  private(set) var clientPort: ClientPort?
  var pendingCommandCount = 0
  /// The clients whose commands are held until there's a leader, by ID.
  var waitingClients: [Int: RedisClient] = [:]
  var isPollingForLeader = false
  /// The start of the current rate-limiting window, and the number of blind redirects since then.
  var blindRedirects: (since: Int64, count: Int) = (0, 0)
  var configurationTracker: ConfigurationTracker
  /// When this server last knew of a leader. Updated only if membership changes are supported.
  private(set) var lastLeaderSeenTime = MonotonicClock.nanoseconds

  var settings: NodeSettings { environment.settings }
  var limits: NodeLimits { environment.limits }

  /// Binds the ports and starts the server.
  ///
  /// - Parameters:
  ///   - commands: Nil if the server doesn't accept commands.
  ///   - persistence: Nil if the host persists the server's state.
  ///   - onReady: Called with the client and peer addresses once the server has recovered its state
  ///     and accepts requests.
  package init<Server: ServerContract>(
    _: Server.Type, chapter: Int, _ commands: CommandHooks<Server>?,
    _ persistence: PersistenceHooks<Server>?,
    environment: HostEnvironment,
    onReady: @escaping @Sendable (SocketAddress, SocketAddress) -> Void
  ) throws(SystemError) {
    let settings = environment.settings
    guard let addresses = settings.servers[settings.id] else {
      preconditionFailure("\(settings.id) is not one of the cluster's servers")
    }
    let peerAddress: SocketAddress =
      settings.allowsRemoteAccess ? try addresses.peer.followingAddressChanges() : addresses.peer
    let peerListener = try Listener(address: peerAddress, loop: environment.loop)
    let clientListener = try Listener(address: settings.clientListenAddress, loop: environment.loop)
    self.environment = environment
    self.chapter = chapter
    configurationTracker = ConfigurationTracker(initialConfiguration: settings.initialConfiguration)
    peers = PeerConnections(peerListener, environment)
    host = ServerHost<Server>(environment, commands, persistence) { [peers] in peers.sendRPC($0) }
    clientPort = ClientPort(clientListener, environment.limits) { [self] in
      execute($0, for: $1, then: $2)
    } handler: { [self] in
      handle($0, then: $1)
    }
    clientPort?.onHold = { [weak self] in self?.awaitLeader(for: $0) }
    host.start { [self] in
      guard let clientPort else { return }
      peers.start(host: host)
      clientPort.start()
      environment.loop.every(100_000_000) { [weak self] in self?.sweep() }
      onReady(clientListener.address, peerListener.address)
    }
  }

  /// Closes every connection and stops delivering events to the server.
  func stop() {
    environment.loop.execute { [self] in
      clientPort?.stop()
      clientPort = nil
      peers.stop()
      host.stop()
    }
  }

  private func updateMembership(_ report: ServerReport) {
    environment.loop.assertInLoop()
    environment.registry.members = servers(in: report)
    if reachableLeader(in: report) != nil { lastLeaderSeenTime = MonotonicClock.nanoseconds }
  }

  /// Enforces the timeouts of all connections.
  private func sweep() {
    environment.loop.assertInLoop()
    let now = MonotonicClock.nanoseconds
    // Trust `hasLostQuorum` only if it holds for two sweeps in a row. If this process was just
    // paused, the peers may have sent replies that haven't been read yet.
    let hadLostQuorum = peers.hasLostQuorum
    if host.supportsMembershipChanges { host.fetchReport { [self] in updateMembership($0) } }
    peers.sweep(now)
    let isIsolated = hadLostQuorum && peers.hasLostQuorum
    clientPort?.sweep(now, responseTimeout: isIsolated ? limits.isolatedResponseTimeout : nil)
  }
}
