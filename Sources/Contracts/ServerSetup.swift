public import Raft

/// Everything that the host provides to a server at startup.
///
/// Passing a single value lets later chapters add dependencies without changing the initializer.
public struct ServerSetup: Sendable {
  /// This server's ID.
  public let id: ServerID
  /// The other servers in the cluster, not including this one.
  public let peers: [ServerID]
  /// The cluster's initial configuration, which excludes servers that join later. A configuration
  /// in the log or a snapshot takes precedence.
  public let initialConfiguration: [ServerID]
  /// The network for sending RPCs to peers.
  public let network: any Network
  /// The timer that calls `electionTimeoutElapsed` when it fires.
  public let electionTimer: any RestartableTimer
  /// The timer that calls `heartbeatIntervalElapsed` when it fires.
  public let heartbeatTimer: any RestartableTimer
  /// The state that the host persisted before a restart. It's empty on the first start.
  public let persistedState: PersistentState
  /// The directory where the server persists its own state, starting in chapter 5.
  public let directory: any DataDirectory
  /// The leader lease for the last step of chapter 8, or nil if the leader must confirm its
  /// leadership before every read.
  public let lease: Lease?
  /// The clock used in chapter 10. The default clock always reads zero.
  public let clock: ServerClock

  public init(
    id: ServerID, peers: [ServerID], network: any Network,
    electionTimer: any RestartableTimer, heartbeatTimer: any RestartableTimer,
    persistedState: PersistentState = PersistentState(), directory: (any DataDirectory)? = nil,
    lease: Lease? = nil, initialConfiguration: [ServerID]? = nil, clock: ServerClock = ServerClock()
  ) {
    self.id = id
    self.peers = peers
    self.initialConfiguration = initialConfiguration ?? ([id] + peers).sorted()
    self.network = network
    self.electionTimer = electionTimer
    self.heartbeatTimer = heartbeatTimer
    self.persistedState = persistedState
    self.directory = directory ?? NoDirectory()
    self.lease = lease
    self.clock = clock
  }
}

/// A guarantee that a server won't vote for anyone else for a while after it accepts a message from
/// its leader (Ongaro's dissertation, §6.4.1). The host enforces this.
public struct Lease: Sendable {
  /// How long the guarantee lasts.
  public let duration: Duration
  /// Reads this server's clock. Servers' clocks disagree, and real ones also drift apart.
  public let now: @Sendable () -> Duration

  public init(duration: Duration, now: @escaping @Sendable () -> Duration) {
    self.duration = duration
    self.now = now
  }
}
