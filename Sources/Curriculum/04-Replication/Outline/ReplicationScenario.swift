/// The fault scenarios for chapter 4. The raw values are the names for `simulate 4 --faults`.
///
/// The names in parentheses are the equivalent tests in MIT 6.5840 (lab 3B and the log tests of 3C)
/// and in part 2 of the Go series.
public enum ReplicationScenario: String, Hashable, Sendable, CaseIterable {
  /// Clients and no faults (BasicAgree; CommitOneCommand, CommitMultipleCommands,
  /// SubmitNonLeaderFails).
  case none
  /// The guided tour: an election, a write, a crash, a partition, and Figure 8.
  case tour
  /// The largest possible minority never starts.
  case minorityDown = "minority-down"
  /// Many tasks propose commands concurrently (ConcurrentStarts).
  case concurrentProposals = "concurrent-proposals"
  /// Commands arrive while earlier commands are still unacknowledged.
  case unacknowledged
  /// Every server receives commands at the same time, even during elections.
  case proposalsEverywhere = "proposals-everywhere"
  /// Commands that are empty, a megabyte long, or full of unusual Unicode.
  case unusualCommands = "unusual-commands"
  /// On some servers, the consumer of `commits` is blocked for a while.
  case blockedConsumer = "blocked-consumer"
  /// With no faults, each command is sent to each peer about once (RPCBytes).
  case rpcBytes = "rpc-bytes"
  /// With no faults, the cluster sends few unnecessary messages (Count).
  case rpcCount = "rpc-count"

  /// One follower after another is isolated, until no quorum is left (FollowerFailure).
  case followerFailure = "follower-failure"
  /// One leader after another is isolated, until no quorum is left (LeaderFailure).
  case leaderFailure = "leader-failure"
  /// A follower is isolated and then rejoins (FailAgree; CommitWithDisconnectionAndRecover).
  case followerRejoins = "follower-rejoins"
  /// Most followers are isolated and then rejoin (FailNoAgree; NoCommitWithNoQuorum).
  case noQuorum = "followers-isolated"
  /// A deposed leader rejoins with entries that no other server has (Rejoin).
  case rejoin
  /// Leaders in minority partitions collect entries that are never committed (Backup).
  case backup
  /// An isolated leader keeps accepting commands (CommitsWithLeaderDisconnects,
  /// ReplaceMultipleLogEntries).
  case isolatedLeader = "isolated-leader"
  /// A follower rejoins with a short log and a high term.
  case shortLog = "short-log"
  /// The leader's messages are briefly dropped while a client waits (CommitAfterCallDrops).
  case droppedRPCs = "dropped-rpcs"
  /// The leader is isolated for less than an election timeout (DisconnectLeaderBriefly).
  case briefIsolation = "brief-isolation"
  /// Links fail in only one direction.
  case oneWayLinks = "one-way"
  case pausedLeader = "paused-leader"
  /// Two servers become candidates at the same moment, and each then receives a command.
  case tiedElection = "tied-election"

  /// A follower crashes and restarts (CrashFollower, CrashThenRestartFollower).
  case followerCrashes = "follower-crashes"
  /// The leader crashes with a command in flight (CrashThenRestartLeader).
  case leaderCrashes = "leader-crashes"
  /// All servers crash at once (CrashThenRestartAll).
  case allCrash = "all-crash"
  /// A server crashes after voting, and another candidate then asks for its vote in the same term.
  case voterCrashes = "voter-crashes"
  /// Servers crash after sending one message, then two messages, and so on.
  case crashAfterSending = "crash-every-message"
  /// The paper's Figure 7: a new leader whose followers' logs diverge in every possible way.
  case figure7 = "figure-7"
  /// The paper's Figure 8: an entry from an earlier term that's stored on a quorum.
  case figure8 = "figure-8"
  /// Leaders crash right after accepting a command (Figure8).
  case figure8Crashes = "figure-8-crashes"
  /// Like `figure8Crashes`, but with partitions on an unreliable network (Figure8Unreliable).
  case figure8Unreliable = "figure-8-unreliable"

  /// Clients run while the network drops, duplicates, and reorders messages (UnreliableAgree).
  case unreliable
  /// Clients run through random crashes, pauses, and partitions, with dropped, duplicated, and
  /// delayed messages (ReliableChurn, UnreliableChurn).
  case random
  /// Random conditions that are never repaired, such as a slow link or a constant load.
  case swarm
}

extension ReplicationScenario {
  /// The supported cluster sizes.
  public var clusterSizes: ClosedRange<Int> {
    switch self {
    case .none, .minorityDown, .concurrentProposals, .unacknowledged, .unusualCommands, .rpcBytes,
      .rpcCount, .unreliable, .random, .proposalsEverywhere, .swarm:
      1...5
    case .voterCrashes, .tour: 3...3
    case .backup, .figure7, .figure8: 5...5
    default: 3...5
    }
  }
}
