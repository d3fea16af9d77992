// If your code doesn't compile, run `swift run workbook check 3`, which explains the error.

import Contracts
import Raft

/// Chapter 3: a server that takes part in leader election (Raft, §5.1 and §5.2).
///
/// The handlers make every decision. They're synchronous, so nothing can interrupt them. The
/// `async` methods only send RPCs and pass each reply to a handler.
public actor State: ElectionsContract {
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

  /// The highest term this server has seen. It never decreases.
  var currentTerm: Term
  /// The candidate this server voted for in `currentTerm`, or `nil` if it hasn't voted.
  var votedFor: ServerID?

  // Volatile state: lost in a crash.

  /// This server's role in `currentTerm`.
  var role = Role.follower
  /// The servers that voted for this one in its latest election, including itself.
  var votes: Set<ServerID> = []

  public init(_ setup: ServerSetup) {
    id = setup.id
    peers = setup.peers
    network = setup.network
    electionTimer = setup.electionTimer
    heartbeatTimer = setup.heartbeatTimer
    currentTerm = setup.persistedState.currentTerm
    votedFor = setup.persistedState.votedFor
  }

  /// This server's state, for the host to persist and the grader to inspect.
  public var report: ServerReport {
    ServerReport(
      persistent: PersistentState(currentTerm: currentTerm, votedFor: votedFor),
      role: role, votes: votes)
  }

  // MARK: - Handlers

  /// Adopts `term` and steps down if it's higher than `currentTerm` (§5.1).
  public func observe(_ term: Term) {
    // TODO: 3.1 If the term is higher than yours, join it as a follower.
    todo("3.1 Adopting a higher term")
  }

  /// Grants at most one vote per term, to the first candidate whose log `isUpToDate` (§5.2).
  public func receive(_ request: RequestVote) -> RequestVote.Reply {
    // TODO: 3.2 Decide whether this candidate gets your vote, and remember it if so.
    todo("3.2 Granting votes")
  }

  /// Follows the sender and restarts the election timer, unless the request is stale (§5.2).
  public func receive(_ request: AppendEntries) -> AppendEntries.Reply {
    // TODO: 3.3 Reject a stale leader. Follow a current one, and reply with `appendEntries(from:)`.
    todo("3.3 Receiving heartbeats")
  }

  /// Starts an election in the next term, and returns the request to send to each peer (§5.2).
  public func becomeCandidate() -> RequestVote {
    // TODO: 3.4 Become a candidate in a new term, and be ready to try again if nobody wins.
    todo("3.4 Starting an election")
  }

  /// Becomes the leader, stops the election timer, and triggers the first heartbeat (§5.2).
  func becomeLeader() {
    // TODO: 3.4 Take over as the leader, and leave both timers as a leader needs them.
    todo("3.4 Starting an election")
  }

  /// Counts `peer`'s reply to `request`, which may belong to an election that's over (§5.2).
  public func receive(_ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote) {
    // TODO: 3.5 Count the vote if it still matters, and become the leader once you have a quorum.
    todo("3.5 Counting votes")
  }

  /// Handles `peer`'s reply to a heartbeat, stepping down if it has a higher term (§5.1).
  public func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries
  ) {
    // TODO: 3.5 Find out from the reply whether your term is over.
    todo("3.5 Counting votes")
  }

  // MARK: - Outgoing RPCs

  /// Starts an election and asks all peers for votes concurrently. A leader does nothing.
  public func electionTimeoutElapsed() async {
    // TODO: 3.6 Run an election. A slow or dead peer must not delay the other votes.
    todo("3.6 Requesting votes")
  }

  /// If this server is the leader, schedules the next round and sends every peer a heartbeat.
  public func heartbeatIntervalElapsed() async {
    // TODO: 3.7 Keep heartbeats flowing to every peer for as long as you're the leader.
    todo("3.7 Sending heartbeats")
  }

  // MARK: - Provided helpers (chapter 4 adds the log here)

  /// Whether the candidate's log is up to date. In this chapter, every log is empty.
  func isUpToDate(_ request: RequestVote) -> Bool { true }

  /// Returns a follower's reply to its leader. With no entries to check, it always succeeds.
  func appendEntries(from request: AppendEntries) -> AppendEntries.Reply {
    AppendEntries.Reply(term: currentTerm, success: true)
  }

  /// Returns the request that a candidate sends to its peers.
  func makeRequestVote() -> RequestVote { RequestVote(term: currentTerm, candidateID: id) }

  /// Returns the leader's request for `peer`. With no entries to send, it's just a heartbeat.
  func makeAppendEntries(for peer: ServerID) -> AppendEntries {
    AppendEntries(term: currentTerm, leaderID: id)
  }
}
