public import Raft

/// All that a server is given when it starts.
///
/// One value, so that a later chapter can give a server more without a new initializer.
public struct ServerSetup: Sendable {
  public let id: ServerID
  /// The other servers: never this one.
  public let peers: [ServerID]
  /// The servers with which the cluster began. They may have changed since: then a log or a
  /// snapshot says so. One that joins later is not among them.
  public let founders: [ServerID]
  public let network: any Network
  public let electionTimer: any RestartableTimer
  public let heartbeatTimer: any RestartableTimer
  /// What the host saved before: an empty `PersistentState` the first time.
  public let saved: PersistentState
  /// Where a server saves by itself: from chapter 5 on.
  public let folder: any DataFolder
  /// What a leader may rely on instead of asking before each read: chapter 8's last step. Nil where
  /// it always has to ask.
  public let lease: Lease?
  /// Chapter 10 measures time with this. If the host supplies none, time stands still.
  public let clock: ServerClock

  public init(
    id: ServerID, peers: [ServerID], network: any Network,
    electionTimer: any RestartableTimer, heartbeatTimer: any RestartableTimer,
    saved: PersistentState = PersistentState(), folder: (any DataFolder)? = nil,
    lease: Lease? = nil, founders: [ServerID]? = nil, clock: ServerClock = ServerClock()
  ) {
    self.id = id
    self.peers = peers
    self.founders = founders ?? ([id] + peers).sorted()
    self.network = network
    self.electionTimer = electionTimer
    self.heartbeatTimer = heartbeatTimer
    self.saved = saved
    self.folder = folder ?? NoFolder()
    self.lease = lease
    self.clock = clock
  }
}

/// A promise of every server: when it has taken a message of its leader, it votes for no other
/// server for a while (Ongaro's dissertation, §6.4.1). Its host keeps this promise.
public struct Lease: Sendable {
  /// How long the promise holds.
  public let duration: Duration
  /// This server's clock. It shows another time than those of other servers, and runs as fast.
  public let now: @Sendable () -> Duration

  public init(duration: Duration, now: @escaping @Sendable () -> Duration) {
    self.duration = duration
    self.now = now
  }
}
