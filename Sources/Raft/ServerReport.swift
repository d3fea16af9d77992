/// A point-in-time view of a server's Raft state, for its host and the grader.
///
/// Every chapter uses this type. A server that doesn't have a log yet can keep the defaults, which
/// describe an empty log with nothing committed.
public struct ServerReport: Hashable, Sendable {
  /// The state that must be durable before the server sends any message (Raft, Figure 2).
  public var persistent: PersistentState
  public var role: Role
  /// The servers that voted for this candidate in its current term, including itself (§5.2).
  /// Meaningful only for a candidate.
  public var votes: Set<ServerID>
  /// The leader of the current term (possibly this server), or nil if the leader is unknown.
  public var leader: ServerID?
  public var commitIndex: LogIndex
  public var lastApplied: LogIndex
  /// The index of the next entry to send to each peer (Figure 2). Meaningful only for a leader.
  public var nextIndex: [ServerID: LogIndex]
  /// The highest index known to be replicated on each peer. Meaningful only for a leader.
  public var matchIndex: [ServerID: LogIndex]

  /// Creates a report. The defaults describe a server that has just started.
  public init(
    persistent: PersistentState, role: Role = .follower, votes: Set<ServerID> = [],
    leader: ServerID? = nil, commitIndex: LogIndex = 0, lastApplied: LogIndex = 0,
    nextIndex: [ServerID: LogIndex] = [:], matchIndex: [ServerID: LogIndex] = [:]
  ) {
    self.persistent = persistent
    self.role = role
    self.votes = votes
    self.leader = leader
    self.commitIndex = commitIndex
    self.lastApplied = lastApplied
    self.nextIndex = nextIndex
    self.matchIndex = matchIndex
  }

  public var currentTerm: Term { persistent.currentTerm }
  public var votedFor: ServerID? { persistent.votedFor }
  public var log: Log { persistent.log }
}
