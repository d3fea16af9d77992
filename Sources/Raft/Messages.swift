/// A question that one server sends another, and the reply that it expects (Raft, §5.1).
public protocol Request: Hashable, Codable, Sendable {
  associatedtype Reply: Hashable, Codable, Sendable
}

/// What Raft's servers say to each other. Every message tells the term of its sender (Raft, §5.1).
public protocol RaftMessage: Hashable, Codable, Sendable {
  var term: Term { get }
}

/// A request of Raft's. All of them are listed in `AnyMessage`.
public protocol RaftRequest: Request, RaftMessage where Reply: RaftMessage {
  /// The server in whose name it is made.
  var sender: ServerID { get }
}

/// Asks for a vote (Raft, Figure 2, §5.2 and §5.4.1).
public struct RequestVote: RaftRequest {
  public let term: Term
  public let candidateID: ServerID
  public let lastLogIndex: LogIndex
  public let lastLogTerm: Term

  public init(
    term: Term, candidateID: ServerID, lastLogIndex: LogIndex = 0, lastLogTerm: Term = 0
  ) {
    self.term = term
    self.candidateID = candidateID
    self.lastLogIndex = lastLogIndex
    self.lastLogTerm = lastLogTerm
  }

  public var sender: ServerID { candidateID }

  public struct Reply: RaftMessage {
    public let term: Term
    public let voteGranted: Bool

    public init(term: Term, voteGranted: Bool) {
      self.term = term
      self.voteGranted = voteGranted
    }
  }
}

/// Brings a follower the leader's entries; without entries, a heartbeat (Raft, Figure 2, §5.3).
public struct AppendEntries: RaftRequest {
  public let term: Term
  public let leaderID: ServerID
  public let prevLogIndex: LogIndex
  public let prevLogTerm: Term
  public let entries: [LogEntry]
  public let leaderCommit: LogIndex

  public init(
    term: Term, leaderID: ServerID, prevLogIndex: LogIndex = 0, prevLogTerm: Term = 0,
    entries: [LogEntry] = [], leaderCommit: LogIndex = 0
  ) {
    self.term = term
    self.leaderID = leaderID
    self.prevLogIndex = prevLogIndex
    self.prevLogTerm = prevLogTerm
    self.entries = entries
    self.leaderCommit = leaderCommit
  }

  public var sender: ServerID { leaderID }

  /// The follower's answer.
  ///
  /// Differs from the paper: `conflict` is the hint that §5.3 describes in prose, for servers that
  /// want to back up by a term at a time. A server may leave it out, and may ignore it.
  public struct Reply: RaftMessage {
    public let term: Term
    public let success: Bool
    public let conflict: Conflict?

    public init(term: Term, success: Bool, conflict: Conflict? = nil) {
      self.term = term
      self.success = success
      self.conflict = conflict
    }
  }

  /// Where a follower's log parts from the leader's (Raft, end of §5.3).
  public struct Conflict: Hashable, Codable, Sendable {
    /// The term of the entry that conflicts; nil where the follower has no entry there.
    public let term: Term?
    /// The first index that the follower holds of that term, or the one after its last entry.
    public let firstIndex: LogIndex

    public init(term: Term?, firstIndex: LogIndex) {
      self.term = term
      self.firstIndex = firstIndex
    }
  }
}

/// Asks the leader how far a server must have applied its log before it may read from its own store
/// (Ongaro's dissertation, §6.4).
public struct ReadIndex: RaftRequest {
  public let term: Term
  /// The server that wants to read.
  public let readerID: ServerID

  public init(term: Term, readerID: ServerID) {
    self.term = term
    self.readerID = readerID
  }

  public var sender: ServerID { readerID }

  public struct Reply: RaftMessage {
    public let term: Term
    /// Nil where the server that was asked does not lead, or no longer.
    public let index: LogIndex?

    public init(term: Term, index: LogIndex?) {
      self.term = term
      self.index = index
    }
  }
}

/// Brings a follower what the leader's log has no longer (Raft, §7, Figure 13).
///
/// Differs from the paper: the snapshot comes in one piece.
public struct InstallSnapshot: RaftRequest {
  public let term: Term
  public let leaderID: ServerID
  public let snapshot: Snapshot

  public init(term: Term, leaderID: ServerID, snapshot: Snapshot) {
    self.term = term
    self.leaderID = leaderID
    self.snapshot = snapshot
  }

  public var sender: ServerID { leaderID }

  public struct Reply: RaftMessage {
    public let term: Term

    public init(term: Term) { self.term = term }
  }
}

/// Asks whether a vote would be granted, before the sender opens a new term (Ongaro's dissertation,
/// §9.6).
public struct PreVote: RaftRequest {
  /// The term that the sender is in. It would stand in the next one.
  public let term: Term
  public let candidateID: ServerID
  public let lastLogIndex: LogIndex
  public let lastLogTerm: Term

  public init(
    term: Term, candidateID: ServerID, lastLogIndex: LogIndex = 0, lastLogTerm: Term = 0
  ) {
    self.term = term
    self.candidateID = candidateID
    self.lastLogIndex = lastLogIndex
    self.lastLogTerm = lastLogTerm
  }

  public var sender: ServerID { candidateID }

  public struct Reply: RaftMessage {
    public let term: Term
    /// Whether the server would vote for the sender as things are.
    public let voteGranted: Bool

    public init(term: Term, voteGranted: Bool) {
      self.term = term
      self.voteGranted = voteGranted
    }
  }
}

/// What a server must still know after a crash (Raft, Figure 2).
public struct PersistentState: Hashable, Codable, Sendable {
  public var currentTerm: Term
  public var votedFor: ServerID?
  public var log: Log
  /// What stands in for the beginning of the log; nil where the log has all entries.
  public var snapshot: Snapshot?

  public init(
    currentTerm: Term = 0, votedFor: ServerID? = nil, log: Log = Log(), snapshot: Snapshot? = nil
  ) {
    self.currentTerm = currentTerm
    self.votedFor = votedFor
    self.log = log
    self.snapshot = snapshot
  }

  /// Returns whether saving this state has also saved `other`: the term and the vote are the same,
  /// and this state has all of its entries and a snapshot that's at least as recent.
  public func covers(_ other: PersistentState) -> Bool {
    currentTerm == other.currentTerm && votedFor == other.votedFor
      && snapshot?.lastIncludedIndex ?? 0 >= other.snapshot?.lastIncludedIndex ?? 0
      && other.log.lastCommonIndex(with: log) == other.log.lastIndex
  }
}
