// If your code doesn't compile, run `swift run workbook check 4`, which explains the error.

import Contracts
import Raft

/// Chapter 4: a server that replicates a log (Raft, §5.3 and §5.4).
///
/// Elections.swift has chapter 3's code: the solution's, until `carry 4` replaces it with yours.
public actor State: ReplicationContract {
  /// This server's ID.
  let id: ServerID
  /// The other servers in the cluster.
  let peers: [ServerID]
  /// The network for sending RPCs to peers.
  let network: any Network
  /// The timer that calls `electionTimeoutElapsed` when it fires.
  let electionTimer: any RestartableTimer
  /// The timer that calls `heartbeatIntervalElapsed` when it fires.
  let heartbeatTimer: any RestartableTimer

  // Persistent state: the host writes it to disk before sending any message (Figure 2).

  /// The highest term this server has seen. Changing it clears `leader`.
  var currentTerm: Term {
    didSet { if currentTerm != oldValue { leader = nil } }
  }
  /// The candidate this server voted for in `currentTerm`, or `nil` if it hasn't voted.
  var votedFor: ServerID?
  /// The log, whose first entry has index 1.
  var log: Log

  // Volatile state: lost in a crash.

  /// This server's role in `currentTerm`.
  var role = Role.follower {
    didSet {
      if role == .leader, oldValue != .leader { didBecomeLeader() }
      if role != .leader, !pendingClients.isEmpty { didStepDown() }
    }
  }
  /// The servers that voted for this one in its latest election, including itself.
  var votes: Set<ServerID> = []
  /// The leader of `currentTerm`, or `nil` until this server hears from it.
  var leader: ServerID?
  /// The index of the last entry known to be committed.
  var commitIndex: LogIndex = 0
  /// The index of the last entry applied to the state machine.
  var lastApplied: LogIndex = 0
  /// On a leader, the index of the next entry to send to each peer.
  var nextIndex: [ServerID: LogIndex] = [:]
  /// On a leader, the index of the last entry known to be replicated on each peer.
  var matchIndex: [ServerID: LogIndex] = [:]

  // The state machine and its clients.

  /// The stream of committed entries.
  public nonisolated let commits: AsyncStream<CommittedEntry>
  /// The continuation that feeds `commits`.
  let commitContinuation: AsyncStream<CommittedEntry>.Continuation
  /// The state machine.
  public var store = KeyValueStore()
  /// The clients that are waiting for a result, keyed by their entry's index.
  var pendingClients: [LogIndex: CheckedContinuation<Outcome, Never>] = [:]

  public init(_ setup: ServerSetup) {
    id = setup.id
    peers = setup.peers
    network = setup.network
    electionTimer = setup.electionTimer
    heartbeatTimer = setup.heartbeatTimer
    currentTerm = setup.persistedState.currentTerm
    votedFor = setup.persistedState.votedFor
    log = setup.persistedState.log
    (commits, commitContinuation) = AsyncStream.makeStream()
  }

  /// This server's state, for the host and the grader to inspect.
  public var report: ServerReport {
    ServerReport(
      persistent: PersistentState(currentTerm: currentTerm, votedFor: votedFor, log: log),
      role: role, votes: votes, leader: role == .leader ? id : leader, commitIndex: commitIndex,
      lastApplied: lastApplied, nextIndex: nextIndex, matchIndex: matchIndex)
  }

  // MARK: - The election restriction

  /// Whether the candidate's log is at least as up to date as this server's (§5.4.1).
  public func isUpToDate(_ request: RequestVote) -> Bool {
    // TODO: 4.1 Compare the end of the candidate's log with the end of yours.
    todo("4.1 The election restriction")
  }

  /// Returns a candidate's request, which includes the index and term of its last entry.
  func makeRequestVote() -> RequestVote {
    // TODO: 4.1 Tell the voters where your log ends.
    todo("4.1 The election restriction")
  }

  // MARK: - Log replication

  /// Appends a client's command to the log if this server is the leader (§5.3).
  public func propose(_ command: Command) -> ProposalResult {
    // TODO: 4.2 As the leader, add the command to your log. Otherwise, redirect the client.
    // TODO: 4.6 Come back and commit the entry if a quorum already has it.
    // TODO: 4.11 Optional: come back and send the command right away if none is in flight.
    todo("4.2 Accepting commands")
  }

  /// Resets `nextIndex` and `matchIndex`, because a new leader knows nothing about its peers' logs.
  func didBecomeLeader() {
    // TODO: 4.3 Initialize what you track about each peer's log.
    todo("4.3 Sending entries")
  }

  /// Returns a request with the entries `peer` is missing and the position just before them (§5.3).
  public func makeAppendEntries(for peer: ServerID) -> AppendEntries {
    // TODO: 4.3 Build the request that continues this peer's log from its `nextIndex`.
    todo("4.3 Sending entries")
  }

  /// Runs the consistency check and, if it passes, merges the leader's entries into the log (§5.3).
  func appendEntries(from request: AppendEntries) -> AppendEntries.Reply {
    // TODO: 4.4 Reject a request that doesn't match your log. Otherwise, store its entries, and
    // learn what's committed. Either way, remember who the leader is.
    // TODO: 4.7 Come back and apply whatever is newly committed.
    // TODO: 4.11 Optional: come back and include a hint in the rejection.
    todo("4.4 The consistency check")
  }

  /// Updates `nextIndex` and `matchIndex` from `peer`'s reply to `request` (§5.3).
  public func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries
  ) {
    // TODO: 4.5 Record the peer's progress, or back up after a rejection. The reply may be stale.
    // TODO: 4.6 Come back and commit whatever has now reached a quorum.
    // TODO: 4.11 Optional: come back and use the rejection's hint.
    todo("4.5 Handling replies")
  }

  /// Commits up to the last entry stored on a quorum, if it's from the current term (§5.3, §5.4.2).
  public func advanceCommitIndex() {
    // TODO: 4.6 Raise `commitIndex` as far as the commit rule allows.
    // TODO: 4.7 Come back and apply whatever is newly committed.
    // TODO: 4.11 Optional: come back and send the commands that were waiting for this commit.
    todo("4.6 The commit rule")
  }

  /// Applies newly committed entries in order and yields them to `commits` (Figure 2, All Servers).
  func applyCommitted() {
    // TODO: 4.7 Yield each newly committed entry, exactly once and in order.
    // TODO: 4.9 Come back and apply each command to `store`, and respond to its client.
    todo("4.7 Applying entries")
  }

  /// Proposes a client's command and waits for its outcome (§8).
  public func submit(_ command: Command) async -> Outcome {
    // TODO: 4.9 Propose the command, and suspend until its outcome is known.
    todo("4.9 Responding to clients")
  }

  /// Responds `.unknown` to every waiting client, because its command may or may not be committed.
  func didStepDown() {
    // TODO: 4.9 Leave no client waiting for a server that's no longer the leader.
    todo("4.9 Responding to clients")
  }

  // MARK: - Optional: fast log backtracking

  /// Returns the hint for a leader whose consistency check failed at `index` (end of §5.3).
  func conflictHint(at index: LogIndex) -> AppendEntries.ConflictHint? {
    // TODO: 4.11 Optional: describe where your log stops matching the leader's.
    nil
  }

  /// Returns the new `nextIndex` for a follower that failed the consistency check at `index`.
  func nextIndex(afterRejectionAt index: LogIndex, hint: AppendEntries.ConflictHint?) -> LogIndex {
    // TODO: 4.11 Optional: use the hint to skip a whole term, instead of one entry.
    max(1, index)
  }
}

/// Three puzzles, in which you play the network against servers that lack one rule.
extension State {
  /// Returns moves that overwrite a committed entry if servers vote for any log.
  public static func anyLogPuzzle() -> [PuzzleMove] {
    // TODO: 4.12 List your moves, such as `[.elect(1, asking: 2), .write(to: 1)]`, and add one at a
    // time.
    return []
  }

  /// Returns moves that overwrite a committed entry if voters compare only the logs' lengths.
  public static func longerLogPuzzle() -> [PuzzleMove] {
    // TODO: 4.12 Start again from empty logs. This time, the voter rejects a shorter log.
    return []
  }

  /// Returns moves that overwrite a committed entry if leaders count copies of old terms' entries.
  public static func oldTermPuzzle() -> [PuzzleMove] {
    // TODO: 4.12 Start again from empty logs. These voters follow the whole election restriction.
    return []
  }
}

/// The replicated key-value store.
public struct KeyValueStore: StateMachine {
  /// The current value of each key.
  var values: [String: String] = [:]

  public init() {}

  /// Applies an operation and returns the response.
  public mutating func apply(_ operation: KeyValue.Operation) -> KeyValue.Response {
    // TODO: 4.8 Perform each of the four operations on `values`.
    todo("4.8 The key-value store")
  }
}
