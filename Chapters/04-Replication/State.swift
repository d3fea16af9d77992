import Contracts
import Raft

/// Chapter 4: a server that replicates a log (Raft, §5.3 and §5.4).
///
/// Elections.swift holds the solution to chapter 3. Run `carry 4` to replace it with your own.
public actor State: ReplicationChapter {
  let id: ServerID
  let peers: [ServerID]
  let network: any Network
  let electionTimer, heartbeatTimer: any RestartableTimer

  // Persistent state: the host writes it to disk before sending any message (Figure 2).
  /// The highest term this server has seen. Changing it clears `leader`.
  var currentTerm: Term { didSet { if currentTerm != oldValue { leader = nil } } }
  var votedFor: ServerID?
  var log: Log

  // Volatile state: lost in a crash.
  /// Becoming the leader calls `leadershipWon` (4.3). Stepping down calls `leadershipLost` (4.9).
  var role = Role.follower {
    didSet {
      if role == .leader, oldValue != .leader { leadershipWon() }
      if role != .leader, !waiting.isEmpty { leadershipLost() }
    }
  }
  var votes: Set<ServerID> = []
  /// The leader of `currentTerm`, or `nil` until this server hears from it.
  var leader: ServerID?
  /// The indexes of the last entry known to be committed and the last entry applied.
  var commitIndex: LogIndex = 0, lastApplied: LogIndex = 0
  /// For each peer, the next entry the leader will send and the last one known to be replicated.
  var nextIndex: [ServerID: LogIndex] = [:], matchIndex: [ServerID: LogIndex] = [:]

  /// The stream of committed entries. Add to it with `committed.yield`.
  public nonisolated let commits: AsyncStream<Commit>
  let committed: AsyncStream<Commit>.Continuation
  /// The state machine, and the clients awaiting a result, keyed by their entry's index.
  public var store = KeyValueStore()
  var waiting: [LogIndex: CheckedContinuation<Outcome, Never>] = [:]

  public init(_ setup: ServerSetup) {
    let saved = setup.saved
    (id, peers, network) = (setup.id, setup.peers, setup.network)
    (electionTimer, heartbeatTimer) = (setup.electionTimer, setup.heartbeatTimer)
    (currentTerm, votedFor, log) = (saved.currentTerm, saved.votedFor, saved.log)
    (commits, committed) = AsyncStream.makeStream()
  }

  public var report: ServerReport {
    ServerReport(
      persistent: PersistentState(currentTerm: currentTerm, votedFor: votedFor, log: log),
      role: role, votes: votes, leader: role == .leader ? id : leader, commitIndex: commitIndex,
      lastApplied: lastApplied, nextIndex: nextIndex, matchIndex: matchIndex)
  }

  // MARK: - The election restriction

  /// Whether the candidate's log is at least as up to date as this server's (§5.4.1).
  public func isUpToDate(_ request: RequestVote) -> Bool {
    todo("4.1 The election restriction")
  }

  /// Returns a candidate's request, which includes the index and term of its last entry.
  func requestForVotes() -> RequestVote {
    todo("4.1 The election restriction")
  }

  // MARK: - Log replication

  /// Appends a client's command to the log if this server is the leader (§5.3).
  public func propose(_ command: Command) -> Proposal {
    todo("4.2 Accepting commands")
  }

  /// Resets `nextIndex` and `matchIndex`, because a new leader knows nothing about its peers' logs.
  func leadershipWon() {
    todo("4.3 Sending entries")
  }

  /// Returns a request with the entries `peer` is missing and the position just before them (§5.3).
  public func entries(for peer: ServerID) -> AppendEntries {
    todo("4.3 Sending entries")
  }

  /// Runs the consistency check and, if it passes, merges the leader's entries into the log (§5.3).
  func takeEntries(of request: AppendEntries) -> AppendEntries.Reply {
    todo("4.4 The consistency check")
  }

  /// Updates `nextIndex` and `matchIndex` from `peer`'s reply to `request` (§5.3).
  public func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries
  ) {
    todo("4.5 Handling replies")
  }

  /// Commits up to the last entry stored on a quorum, if it's from the current term (§5.3, §5.4.2).
  public func advanceCommitIndex() {
    todo("4.6 The commit rule")
  }

  /// Applies newly committed entries in order and yields them to `commits` (Figure 2, All Servers).
  func applyCommitted() {
    todo("4.7 Applying entries")
  }

  /// Proposes a client's command and waits for its outcome (§8).
  public func submit(_ command: Command) async -> Outcome {
    todo("4.9 Responding to clients")
  }

  /// Responds `.unknown` to every waiting client, because its command may or may not be committed.
  func leadershipLost() {
    todo("4.9 Responding to clients")
  }

  // MARK: - Optional: fast log backtracking

  /// Returns the hint for a leader whose consistency check failed at `index` (end of §5.3).
  func conflict(at index: LogIndex) -> AppendEntries.Conflict {
    todo("4.11 Fast log backtracking")
  }

  /// Returns the new `nextIndex` for a follower that failed the consistency check at `index`.
  func backingUp(from index: LogIndex, to conflict: AppendEntries.Conflict?) -> LogIndex {
    todo("4.11 Fast log backtracking")
  }
}

/// The replicated key-value store.
public struct KeyValueStore: StateMachine {
  var values: [String: String] = [:]
  public init() {}

  public mutating func apply(_ operation: KeyValue.Operation) -> KeyValue.Answer {
    todo("4.8 The key-value store")
  }
}
