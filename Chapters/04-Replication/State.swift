import Contracts
import Raft

/// Chapter 4: one server that keeps the same log as its peers (Raft, §5.3 and §5.4).
///
/// What chapter 3 had to say is in Elections.swift, solved; `carry 4` puts your own there.
public actor State: ReplicationChapter {
  let id: ServerID
  let peers: [ServerID]
  let network: any Network
  let electionTimer, heartbeatTimer: any RestartableTimer

  // Persistent state: the host saves it before anything leaves this server (Figure 2).
  /// A new term has no leader yet.
  var currentTerm: Term { didSet { if currentTerm != oldValue { leader = nil } } }
  var votedFor: ServerID?
  var log: Log

  // Volatile state: gone after a crash.
  /// Winning the lead calls `leadershipWon` (4.3), and losing it `leadershipLost` (4.9).
  var role = Role.follower {
    didSet {
      if role == .leader, oldValue != .leader { leadershipWon() }
      if role != .leader, !waiting.isEmpty { leadershipLost() }
    }
  }
  var votes: Set<ServerID> = []
  /// The leader of `currentTerm`, once it has been heard of.
  var leader: ServerID?
  /// The last entry known to be committed, and the last one applied.
  var commitIndex: LogIndex = 0, lastApplied: LogIndex = 0
  /// As a leader: the next entry to send to each peer, and the last one it is known to hold.
  var nextIndex: [ServerID: LogIndex] = [:], matchIndex: [ServerID: LogIndex] = [:]

  /// The committed entries, as a stream; `committed` is the end to put them in.
  public nonisolated let commits: AsyncStream<Commit>
  let committed: AsyncStream<Commit>.Continuation
  /// The state machine, and the clients that wait for its answer, by the index of their entry.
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

  // MARK: - Elections, with a log

  /// Whether the candidate's log is at least as up to date as this server's own (§5.4.1).
  public func isUpToDate(_ request: RequestVote) -> Bool {
    todo("4.1 The election restriction")
  }

  /// What a candidate asks its peers: it says where its log ends.
  func requestForVotes() -> RequestVote {
    todo("4.1 The election restriction")
  }

  // MARK: - The leader

  /// Takes a client's command into the log, if this server leads (§5.3).
  public func propose(_ command: Command) -> Proposal {
    todo("4.2 Accepting commands")
  }

  /// Of the peers nothing is known: the next entry for each is the one after the log's last.
  func leadershipWon() {
    todo("4.3 Sending entries")
  }

  /// The message for `peer`: what it is missing, and what must stand before that (§5.3).
  public func entries(for peer: ServerID) -> AppendEntries {
    todo("4.3 Sending entries")
  }

  /// Makes this log agree with the leader's, as far as the message reaches (§5.3).
  func takeEntries(of request: AppendEntries) -> AppendEntries.Reply {
    todo("4.4 The consistency check")
  }

  /// Learns from the reply of `peer` to `request` what that peer holds, or does not (§5.3).
  public func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries
  ) {
    todo("4.5 Handling replies")
  }

  /// Commits what a majority holds, if it ends with an entry of this term (§5.3, §5.4.2).
  public func advanceCommitIndex() {
    todo("4.6 The commit rule")
  }

  /// Hands on what is committed and not yet applied, in order (Figure 2, all servers).
  func applyCommitted() {
    todo("4.7 Applying entries")
  }

  /// Hands a client's command to the cluster, and waits for what becomes of it (§8).
  public func submit(_ command: Command) async -> Outcome {
    todo("4.9 Responding to clients")
  }

  /// Tells every waiting client that its command may yet be applied, or never.
  func leadershipLost() {
    todo("4.9 Responding to clients")
  }

  // MARK: - Extra: fewer round trips

  /// The hint for a leader whose entry before the new ones is not at `index` here (end of §5.3).
  func conflict(at index: LogIndex) -> AppendEntries.Conflict {
    todo("4.11 Fast log backtracking")
  }

  /// Where to go on with a follower that has no entry like the leader's at `index`.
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
