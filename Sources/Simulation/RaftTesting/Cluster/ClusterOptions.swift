public import Raft

/// Settings for a cluster's hosts and network.
public struct ClusterOptions: Hashable, Sendable {
  /// The range of election timeouts, in milliseconds. Each timer restart picks a new value (§5.2).
  public var electionTimeout = 150...300
  public var heartbeatInterval = Duration.milliseconds(50)
  /// How long `send` waits for a reply. This exceeds the election timeout, so replies can be stale.
  public var rpcTimeout = Duration.milliseconds(500)
  public var conditions = NetworkConditions.reliable
  /// Each link's additional delay in milliseconds, by sender and then receiver. Empty for none.
  public var linkDelays: [[Int]] = []
  /// Each server's range of fsync latencies, in microseconds. Empty for the default range.
  public var syncLatencies: [ClosedRange<Int>] = []
  /// The messages to drop, by number. Dropping them doesn't affect the other random choices.
  public var droppedMessages: Set<Int> = []
  /// Whether hosts persist state before sending. Only tests of data loss turn this off.
  public var persistsBeforeSending = true
  /// Whether servers that manage their own persistence rewrite their files at each start.
  public var rewritesFiles = false
  /// The host requests a snapshot after this many applied entries. If nil, the server decides.
  public var snapshotInterval: Int?
  public var checksInvariants = true
  /// Whether leader leases are enabled: a server that hears from its leader won't vote for another.
  public var usesLeases = false
  /// The size of the initial configuration, or nil for all servers. Other servers can join later.
  public var initialMemberCount: Int?
  /// The initial disks, starting with S1's. The remaining disks are empty.
  public var disks: [PersistentState] = []
  /// Whether to record events, which slows the run down.
  public var isTraced = false
  /// Whether the run ends at the first invariant violation or host misuse.
  public var stopsAtFirstFailure = true
  /// How long a commit consumer takes to process each entry (chapter 4).
  public var consumerDelay = Duration.zero
  /// The maximum number of messages and timeouts per server in one virtual second.
  public var floodLimit = 2_000
  /// Whether a client that times out cancels the task that's running the server's `submit`.
  package var cancelsAbandonedSubmissions: Bool = false

  public init() {}

  /// A lease also lasts this long: after hearing from its leader, a server withholds its vote.
  var minElectionTimeout: Duration { .milliseconds(electionTimeout.lowerBound) }

  public var maxElectionTimeout: Duration { .milliseconds(electionTimeout.upperBound) }
}

/// The delays and faults that the network applies to each message independently.
///
/// Delays are whole milliseconds so that events often coincide, which lets the scheduler vary their
/// order.
public struct NetworkConditions: Hashable, Sendable {
  /// The range of normal one-way delays, in milliseconds.
  public var delay: ClosedRange<Int>
  /// The percentage of messages that are delayed by `slowDelay` instead of `delay`.
  public var slowPercent: Int
  public var slowDelay: ClosedRange<Int>
  public var dropPercent: Int
  public var duplicatePercent: Int

  package init(
    delay: ClosedRange<Int> = 1...10, slowPercent: Int = 0, slowDelay: ClosedRange<Int> = 100...600,
    dropPercent: Int = 0, duplicatePercent: Int = 0
  ) {
    (self.delay, self.slowPercent, self.slowDelay) = (delay, slowPercent, slowDelay)
    (self.dropPercent, self.duplicatePercent) = (dropPercent, duplicatePercent)
  }

  /// Every message arrives promptly, exactly once.
  public static let reliable = NetworkConditions()

  /// Messages may be dropped, duplicated, reordered, or delayed past an election timeout.
  public static let unreliable = NetworkConditions(
    delay: 1...30, slowPercent: 8, dropPercent: 8, duplicatePercent: 8)
}
