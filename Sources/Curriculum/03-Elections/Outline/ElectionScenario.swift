/// What goes wrong in a cluster while it is watched, and what has to come of it.
///
/// The names are those of `simulate 3 --faults`. Among them are the scenarios of well-known test
/// suites: those of MIT 6.5840 3A, and of the Go series' Part 1.
public enum ElectionScenario: String, Hashable, Sendable, CaseIterable {
  /// Nothing (InitialElection; ElectionBasic).
  case none
  /// Election timeouts are nearly equal, so candidates compete. With some seeds, the vote splits.
  case splitVotes = "split-votes"
  /// As many servers as a cluster can do without never start.
  case minorityDown = "minority-down"
  /// The leader is cut off, and comes back (ReElection; LeaderDisconnect, and ThenReconnect).
  case leaderLost = "leader-lost"
  /// The leader crashes, and starts again from what its host saved.
  case leaderKilled = "leader-killed"
  /// A follower is cut off for a while, stands again and again, and comes back.
  case followerReturns = "follower-returns"
  /// The leader and others are cut off until no majority is left (LeaderAndAnotherDisconnect).
  case noMajority = "no-majority"
  /// Every server is alone for a while (DisconnectAllThenRestore).
  case allApart = "all-apart"
  /// One leader after another is cut off (ManyElections; DisconnectLoop).
  case manyElections = "many-elections"
  /// The leader loses its majority, but one of the others still hears it. Nothing heals.
  case partlyCut = "partly-cut"
  /// Faults by chance: crashes, pauses, cuts, and messages lost, repeated and late.
  case random

  /// Among three servers, a leader with one follower still has a majority.
  public var sizes: ClosedRange<Int> { self == .partlyCut ? 4...5 : 1...5 }
}
