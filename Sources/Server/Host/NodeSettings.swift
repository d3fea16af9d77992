public import Foundation
public import Networking
public import Raft

/// Which server a node is, who the others are, and where all of them are found.
public struct NodeSettings: Sendable {
  /// Where one server is found.
  public struct Addresses: Hashable, Sendable {
    /// The address for the other servers.
    public let peer: SocketAddress
    /// The address for clients; nil where none was given.
    public var client: SocketAddress?
  }

  public let id: ServerID
  /// All servers of the cluster, this one included; also those that may join it later.
  public let servers: [ServerID: Addresses]
  /// Those with which the cluster began.
  public var founders: [ServerID]
  /// Where this one listens to clients; port 0 for any that is free.
  public let client: SocketAddress
  /// The folder for everything that must survive a crash.
  public let folder: URL
  /// The election timeout is drawn from these milliseconds at each restart of the timer (§5.2).
  public var electionTimeout = 300...600
  /// Milliseconds between two heartbeats.
  public var heartbeatInterval = 75
  /// Whether other machines may reach the node.
  public var isOpen = false
  /// Whether the node says when its server stands, leads or follows.
  public var logsRoleChanges = false
  /// Whether clients may cut connections between servers.
  public var allowsFaultInjection = false
  /// Whether a server that saves by itself loses at its next start what it has not synced, as after
  /// a power cut.
  public var simulatesPowerFailures = false

  /// The trace file, and the moment that counts as its time 0, by `MonotonicClock`; nil for the
  /// node's start. A file that is there is written over.
  public var trace: (file: URL, start: Int64?)?

  init(
    id: ServerID, servers: [ServerID: Addresses], client: SocketAddress, folder: URL
  ) {
    self.id = id
    self.servers = servers
    founders = servers.keys.sorted()
    self.client = client
    self.folder = folder
  }

  /// Where clients find a server; nil where that is not known.
  func clientAddress(of id: ServerID) -> SocketAddress? {
    servers[id]?.client ?? (id == self.id ? client : nil)
  }

  var peers: [ServerID] { servers.keys.filter { $0 != id }.sorted() }
}

/// How long a node waits, and how much it keeps. Times are in nanoseconds.
package struct NodeLimits: Sendable {
  /// How long `send` waits for a reply: longer than an election timeout, so that replies of an
  /// election long over still arrive.
  var replyTimeout: Int64 = 1_000_000_000
  /// The first pause before connecting anew, and the longest.
  var backoff: ClosedRange<Int64> = 10_000_000...1_000_000_000
  /// How long a connection may take to open, and to send its hello.
  var handshakeTimeout: Int64 = 3_000_000_000
  /// How long a connection may take nothing of what is sent to it.
  var stallTimeout: Int64 = 5_000_000_000
  /// How many bytes may wait for a server that reads slowly before messages to it are dropped.
  package var maxUnsentBytes = 4 << 20
  /// How many requests of one server may be in work.
  var maxInboundRequests = 64
  /// How many connections may be open that have not sent their hello yet.
  var maxPendingHandshakes = 32
  /// How many conversations with one peer may wait for replies.
  var maxPendingRPCs = 4_096

  package var maxClients = 4_096
  /// How long a client waits before it is answered that the outcome is unknown. Many clients of
  /// Redis repeat a command by themselves after five seconds.
  package var responseTimeout: Int64 = 4_000_000_000
  /// The same for the clients of a server that no majority answers: what it has in its log is not
  /// going to be committed soon. Some clients repeat a command after two seconds.
  var isolatedResponseTimeout: Int64 = 1_400_000_000
  /// How long a peer may be away, or answer nothing, before it counts as out of reach.
  var unreachableTimeout: Int64 = 1_000_000_000
  /// How long a command that no server has taken waits for a new leader.
  var leaderWaitTimeout: Int64 = 1_500_000_000
  /// How often a second clients are sent on to a server that may not know a leader.
  var maxBlindRedirectsPerSecond = 100
  /// How long a client may take to send a request, once it has begun.
  var requestTimeout: Int64 = 10_000_000_000
  /// How long a client may keep a connection without using it.
  var idleTimeout: Int64 = 300_000_000_000
  /// How many commands may wait for what becomes of them, also where their clients have given up.
  var maxPendingCommands = 65_536
  /// How many commands of one client may be under way, and of all clients. Others wait in their
  /// connections.
  var maxPipelineDepth = 256
  var maxCommandsInFlight = 2_048
  /// How many bytes the body of a request may have.
  package var maxBodySize = HTTPParser.maxBodySize

  package init() {}
}
