public import Foundation
public import Networking
public import Raft

/// A server's identity, its peers' addresses, and its options.
public struct NodeSettings: Sendable {
  public struct Addresses: Hashable, Sendable {
    /// The address that other servers connect to.
    public let peer: SocketAddress
    /// The address that clients connect to, if known.
    public var client: SocketAddress?
  }

  public let id: ServerID
  /// Every server, including this one and any that might join later.
  public let servers: [ServerID: Addresses]
  /// The servers in the initial configuration.
  public var initialConfiguration: [ServerID]
  /// The address on which this server accepts clients. Port 0 means any free port.
  public let clientListenAddress: SocketAddress
  /// The folder that holds the server's durable state.
  public let folder: URL
  /// The range, in milliseconds, from which each election timeout is drawn (§5.2).
  public var electionTimeout = 300...600
  /// The time between heartbeats in milliseconds.
  public var heartbeatInterval = 75
  /// Whether other machines are allowed to connect to this server.
  public var allowsRemoteAccess = false
  /// Whether the server prints a line each time it becomes a candidate, leader, or follower.
  public var logsRoleChanges = false
  /// Whether the `/faults/` routes are enabled.
  public var allowsFaultInjection = false
  /// Whether a server that manages its own files loses unsynced writes when it restarts.
  public var simulatesPowerFailures = false
  /// The release that wrote the folder, for a folder that doesn't record its format.
  public var writtenBy: String?

  /// The trace file to create or overwrite, and the `MonotonicClock` reading to use as time 0.
  /// If `start` is nil, time 0 is when the server starts.
  public var trace: (file: URL, start: Int64?)?

  init(id: ServerID, servers: [ServerID: Addresses], client: SocketAddress, folder: URL) {
    self.id = id
    self.servers = servers
    initialConfiguration = servers.keys.sorted()
    self.clientListenAddress = client
    self.folder = folder
  }

  func clientAddress(of id: ServerID) -> SocketAddress? {
    servers[id]?.client ?? (id == self.id ? clientListenAddress : nil)
  }

  /// The names and IP addresses that this server has been given, in lowercase.
  var ownHosts: [String] {
    let addresses: [SocketAddress?] = [clientListenAddress, servers[id]?.peer, servers[id]?.client]
    return addresses.compactMap { $0?.host.lowercased() }
  }

  var peers: [ServerID] { servers.keys.filter { $0 != id }.sorted() }

  /// Returns where a peer's folder would be if it's beside this one and named alike.
  package func siblingFolder(of peer: ServerID) -> URL? {
    let suffix = "\(id.number)"
    guard folder.lastPathComponent.hasSuffix(suffix) else { return nil }
    let name = "\(folder.lastPathComponent.dropLast(suffix.count))\(peer.number)"
    return folder.deletingLastPathComponent().appending(path: name)
  }
}

/// A server's timeouts, in nanoseconds, and its resource limits.
package struct NodeLimits: Sendable {
  /// How long an RPC waits for its reply after its request last made progress. This exceeds the
  /// election timeout so that the server still sees late replies from earlier elections.
  var replyTimeout: Int64 = 1_000_000_000
  /// The same wait for a request that was dropped, or whose connection has closed.
  var lostRequestTimeout: Int64 = 1_000_000_000
  /// The extra time that the peer gets to store a large request, which would otherwise time out and
  /// be resent forever.
  var timeoutPerByte: Int64 = 100
  /// A snapshot is sent as one message, which also needs room for its metadata.
  var maxSnapshotSize: Int = PeerMessage.maxSize - (64 << 10)
  /// The initial and maximum delay before reconnecting.
  var backoff: ClosedRange<Int64> = 10_000_000...1_000_000_000
  /// The time limit for opening a connection and exchanging the hello message.
  var handshakeTimeout: Int64 = 3_000_000_000
  /// How long a peer's machine can go without accepting a connection. TCP's own retries get further
  /// and further apart, so a new attempt notices sooner when a partition has healed.
  var connectTimeout: Int64 = 1_000_000_000
  /// How long a peer's machine can go without acknowledging anything before it's disconnected.
  var silenceTimeout: Int64 = 2_000_000_000
  /// How long the other side can go without reading pending output before it's disconnected.
  var stallTimeout: Int64 = 5_000_000_000
  /// The maximum number of bytes buffered for a slow peer. Further messages to it are dropped.
  package var maxUnsentBytes = 4 << 20
  /// The maximum number of in-flight requests from one peer.
  var maxInboundRequests = 64
  /// The maximum number of connections that haven't finished their handshake.
  var maxPendingHandshakes = 32
  /// The maximum number of RPCs awaiting a reply from one peer.
  var maxPendingRPCs = 4_096

  package var maxClients = 4_096
  /// How long a client waits before it's told that the outcome is unknown. This must stay below
  /// five seconds, because many Redis clients retry on their own after that long.
  package var responseTimeout: Int64 = 4_000_000_000
  /// The response timeout for a server without a quorum, whose entries won't commit any time soon.
  /// This must stay below two seconds, because some clients retry after that long.
  var isolatedResponseTimeout: Int64 = 1_400_000_000
  /// How long a peer must be disconnected or silent to count as unreachable.
  var unreachableTimeout: Int64 = 1_000_000_000
  /// How long a held command waits for a new leader.
  var leaderWaitTimeout: Int64 = 1_500_000_000
  /// How long a client must be silent for its next command to count as a new pipeline.
  var pipelineGap: Int64 = 300_000_000
  /// The rate limit for blind redirects, which point to a server that might not know the leader.
  var maxBlindRedirectsPerSecond = 100
  /// The time limit for a client to finish sending a request.
  var requestTimeout: Int64 = 10_000_000_000
  /// How long a client connection can stay idle before it's closed.
  var idleTimeout: Int64 = 300_000_000_000
  /// The maximum number of commands awaiting an outcome, including those that clients gave up on.
  var maxPendingCommands = 65_536
  /// The maximum number of in-flight commands per client. The rest wait in the socket's buffer.
  var maxPipelineDepth = 256
  /// The maximum number of in-flight commands across all clients.
  var maxCommandsInFlight = 2_048
  /// The maximum size of all the commands that have been read ahead of their turn.
  var maxBufferedBytes: Int = 64 << 20
  /// How long a client can go without reading before commands past that limit are dropped.
  var readerPatience: Int64 = 1_000_000_000
  package var maxBodySize = HTTPParser.maxBodySize

  package init() {}
}

extension NodeLimits {
  /// Returns these limits for a network that's slow enough to need the given election timeout.
  func allowing(electionTimeout milliseconds: Int) -> NodeLimits {
    var limits: NodeLimits = self
    limits.replyTimeout = max(replyTimeout, Int64(milliseconds) * 1_500_000)
    limits.connectTimeout = max(connectTimeout, Int64(milliseconds) * 1_000_000)
    limits.silenceTimeout = max(silenceTimeout, Int64(milliseconds) * 3_000_000)
    return limits
  }

  /// Explains that a snapshot of this many bytes is too large to send, or returns nil if it isn't.
  package func warning(forSnapshotOfSize size: Int) -> String? {
    guard size > maxSnapshotSize else { return nil }
    return "The leader's snapshot is \(size >> 20) MB, which doesn't fit in a message of at most "
      + "\(PeerMessage.maxSize >> 20) MB. A server that needs it can't catch up until you delete "
      + "some keys and the leader compacts its log again."
  }
}
