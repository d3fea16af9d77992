package import Contracts
package import Networking
package import Platform
internal import Raft

/// One server of a cluster, hosted by this process: on TCP, on a real clock, on a real disk.
///
/// The code that ran in the simulator runs here unchanged. The host keeps the same promises: no
/// message leaves the server before its promises are on the disk, and handling an expiry or a
/// message is one step.
///
/// It offers its clients the key-value store by the protocol of Redis, and its status by HTTP. On
/// the loop's thread, once it is made.
package final class RaftNode: @unchecked Sendable {
  let environment: HostEnvironment
  let chapter: Int
  let host: any AnyServerHost
  let peers: PeerConnections
  /// Nil once the node is stopped.
  private(set) var port: ClientPort?
  /// How many commands wait for their answers.
  var pendingCommandCount = 0
  /// Commands that are in no log, in their order.
  var rejectedCommands: [RejectedCommand] = []
  var isPollingForLeader = false
  /// How many clients were sent on to a server that may not know a leader, and since when.
  var blindRedirects: (since: Int64, count: Int) = (0, 0)
  var configuration: ConfigurationTracker
  /// When this server last knew a leader. Only kept if the configuration can change.
  private(set) var leaderSeenAt = MonotonicClock.nanoseconds

  /// Takes the ports, and starts the server.
  ///
  /// - Parameters:
  ///   - commands: nil for a server that takes none.
  ///   - saving: nil where the host saves for the server.
  ///   - begin: called once the server has read what it had saved, and takes requests, with its
  ///     addresses for clients and for the other servers.
  package init<Server: RaftServer>(
    _: Server.Type, of chapter: Int, _ commands: Commands<Server>?, _ saving: Saving<Server>?,
    in world: HostEnvironment,
    then begin: @escaping @Sendable (SocketAddress, SocketAddress) -> Void
  ) throws(SystemError) {
    let settings = world.settings
    guard let own = settings.servers[settings.id] else {
      preconditionFailure("\(settings.id) is none of the cluster's servers")
    }
    let peerListener = try Listener(at: own.peer, on: world.loop)
    let clientListener = try Listener(at: settings.client, on: world.loop)
    self.environment = world
    self.chapter = chapter
    configuration = ConfigurationTracker(founders: settings.founders)
    peers = PeerConnections(peerListener, world)
    host = ServerHost<Server>(world, commands, saving) { [peers] in peers.sendRPC($0) }
    port = ClientPort(clientListener, world.limits) { [self] in
      execute($0, for: $1, then: $2)
    } handler: { [self] in
      handle($0, then: $1)
    }
    host.start { [self] in
      guard let port else { return }
      peers.start(for: host)
      port.start()
      world.loop.every(100_000_000) { [weak self] in self?.sweep() }
      begin(clientListener.address, peerListener.address)
    }
  }

  /// Closes every connection, and delivers nothing any more.
  func stop() {
    environment.loop.execute { [self] in
      port?.stop()
      port = nil
      peers.stop()
      host.stop()
    }
  }

  private func updateMembership(_ report: ServerReport) {
    peers.members = servers(in: report)
    if reachableLeader(in: report) != nil { leaderSeenAt = MonotonicClock.nanoseconds }
  }

  /// Looks after connections that have taken too long.
  private func sweep() {
    let now = MonotonicClock.nanoseconds
    // Asked twice: where this process itself has stood still, answers may wait to be read.
    let wasAlone = peers.hasLostQuorum
    if host.supportsMembershipChanges { host.fetchReport { [self] in updateMembership($0) } }
    peers.sweep(now)
    let limits = environment.limits
    port?.sweep(
      now,
      responseTimeout: wasAlone && peers.hasLostQuorum
        ? limits.isolatedResponseTimeout : limits.responseTimeout)
  }
}
