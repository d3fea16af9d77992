public import Raft

/// How a cluster's hosts and its network behave, beyond what is scripted.
public struct ClusterOptions: Hashable, Sendable {
  /// The election timeout is drawn from these milliseconds at each restart of the timer (§5.2).
  public var electionTimeout = 150...300
  public var heartbeatInterval = Duration.milliseconds(50)
  /// How long `send` waits for a reply. Longer than an election timeout, so that replies of an
  /// election long over still arrive.
  public var rpcTimeout = Duration.milliseconds(500)
  public var conditions = NetworkConditions.reliable
  /// The numbers of messages that are lost whatever chance says. It is asked about these as well,
  /// so that it says of all others what it would have said.
  public var droppedMessages: Set<Int> = []
  /// Whether hosts save the persistent state before anything leaves. Only the tests that show what
  /// the saving is good for turn it off.
  public var persistsBeforeSending = true
  /// Whether servers that save by themselves write their files anew each time they start.
  public var rewritesFiles = false
  /// After how many applied entries hosts have their servers take a snapshot; nil where servers see
  /// to that themselves.
  public var snapshotInterval: Int?
  public var checksInvariants = true
  /// Whether servers vote for no other one while they hear their leader, and may rely on it.
  public var usesLeases = false
  /// How many servers begin the cluster; nil for all. An entry in the log may add the others.
  public var initialMemberCount: Int?
  /// What is on the servers' disks when they start: S1's first. The other disks are empty.
  public var disks: [PersistentState] = []
  /// Whether events are kept. A run is faster without them.
  public var isTraced = false
  /// Whether `run` ends at the first broken invariant or misuse.
  public var stopsAtFirstFailure = true
  /// How long the consumer of a server's commits takes over each (chapter 4).
  public var consumerDelay = Duration.zero
  /// How many messages and timeouts of one server within one virtual second are a flood.
  public var floodLimit = 2_000

  public init() {}

  /// How long a server votes for no other one after a message of its leader: for as long as it does
  /// not stand itself.
  var minElectionTimeout: Duration { .milliseconds(electionTimeout.lowerBound) }

  /// The longest time that a server waits before it stands for election.
  public var maxElectionTimeout: Duration { .milliseconds(electionTimeout.upperBound) }
}

/// What the network does to messages, each on its own. Whole milliseconds, so that events meet:
/// which of them comes first is then the schedule's to choose.
public struct NetworkConditions: Hashable, Sendable {
  /// The usual way takes from one to so many milliseconds.
  public var delay = 1...10
  /// Of a hundred messages, how many take `slowDelay` instead.
  public var slowPercent = 0
  public var slowDelay = 100...600
  /// Of a hundred messages, how many are lost, and how many arrive twice.
  public var dropPercent = 0
  public var duplicatePercent = 0

  public init(
    delay: ClosedRange<Int> = 1...10, slowPercent: Int = 0, slowDelay: ClosedRange<Int> = 100...600,
    dropPercent: Int = 0, duplicatePercent: Int = 0
  ) {
    self.delay = delay
    self.slowPercent = slowPercent
    self.slowDelay = slowDelay
    self.dropPercent = dropPercent
    self.duplicatePercent = duplicatePercent
  }

  /// Everything arrives, once and soon.
  public static let reliable = NetworkConditions()

  /// Some messages are lost, repeated, or later than an election timeout; order is by chance.
  public static let unreliable = NetworkConditions(
    delay: 1...30, slowPercent: 8, dropPercent: 8, duplicatePercent: 8)
}
