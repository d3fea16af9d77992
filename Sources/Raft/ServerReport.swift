/// A point-in-time view of a server's Raft state, for its host and the grader.
///
/// Every chapter uses this type. A server that doesn't have a log yet can keep the defaults, which
/// describe an empty log with nothing committed.
public struct ServerReport: Hashable, Sendable {
  /// The state that must be durable before the server sends any message (Raft, Figure 2).
  public var persistent: PersistentState
  /// The server's role in its current term.
  public var role: Role
  /// The servers that voted for this candidate in its current term, including itself (§5.2).
  /// Meaningful only for a candidate.
  public var votes: Set<ServerID>
  /// The leader of the current term (possibly this server), or nil if the leader is unknown.
  public var leader: ServerID?
  /// The index of the last entry known to be committed, or 0 (Figure 2).
  public var commitIndex: LogIndex
  /// The index of the last entry applied to the state machine, or 0 (Figure 2).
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

  /// The highest term that the server has seen. It starts at 0, and never decreases (Figure 2).
  public var currentTerm: Term { persistent.currentTerm }
  /// The candidate that got the server's vote in `currentTerm`, or nil if none has (Figure 2).
  public var votedFor: ServerID? { persistent.votedFor }
  /// The server's log, whose first entry has index 1 (Figure 2).
  public var log: Log { persistent.log }
}
