import Contracts
import Raft

/// Chapter 3: one server that takes part in electing a leader (Raft, §5.1 and §5.2).
///
/// A *rule* has no `async`: nothing can happen between its first line and its last, so rules
/// decide. A *conversation* is `async`: it sends, waits, and carries each reply to a rule.
public actor State: ElectionsChapter {
  let id: ServerID
  let peers: [ServerID]
  let network: any Network
  let electionTimer: any RestartableTimer
  let heartbeatTimer: any RestartableTimer

  // Persistent state: the host saves it before anything leaves this server (Figure 2).

  /// The latest term this server has seen. It only rises.
  var currentTerm: Term
  /// The candidate that got this server's vote in `currentTerm`, or nil.
  var votedFor: ServerID?

  // Volatile state: gone after a crash.

  /// What this server is in `currentTerm`.
  var role = Role.follower
  /// As a candidate: the servers that voted for this one in `currentTerm`, itself included.
  var votes: Set<ServerID> = []

  public init(_ setup: ServerSetup) {
    let saved = setup.saved
    id = setup.id
    peers = setup.peers
    network = setup.network
    electionTimer = setup.electionTimer
    heartbeatTimer = setup.heartbeatTimer
    currentTerm = saved.currentTerm
    votedFor = saved.votedFor
  }

  /// What the host saves, and what others may see of this server.
  public var report: ServerReport {
    ServerReport(
      persistent: PersistentState(currentTerm: currentTerm, votedFor: votedFor),
      role: role, votes: votes)
  }

  // MARK: - Rules

  /// Follows a later term the moment it is seen (§5.1).
  public func observe(_ term: Term) {
    todo("3.1 Adopting a higher term")
  }

  /// Answers a candidate that `isUpToDate`: one vote a term, first come, first served (§5.2).
  public func receive(_ request: RequestVote) -> RequestVote.Reply {
    todo("3.2 Granting votes")
  }

  /// Follows the leader of this term, and waits one more election timeout for its next message.
  public func receive(_ request: AppendEntries) -> AppendEntries.Reply {
    todo("3.3 Receiving heartbeats")
  }

  /// Opens the next term as a candidate, whose first vote is its own (§5.2).
  public func becomeCandidate() -> RequestVote {
    todo("3.4 Starting an election")
  }

  /// Leads from now on: no election timeout any more, and a first heartbeat at once (§5.2).
  func becomeLeader() {
    todo("3.4 Starting an election")
  }

  /// Counts the reply of `peer` to `request`, which may be of an election long over (§5.2).
  public func receive(_ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote) {
    todo("3.5 Counting votes")
  }

  /// Learns from the reply of `peer` to a heartbeat whether this leader's term is over (§5.1).
  public func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries
  ) {
    todo("3.5 Counting votes")
  }

  // MARK: - Conversations

  /// Stands for election, and asks every peer for its vote at once, unless this server leads.
  public func electionTimeoutElapsed() async {
    todo("3.6 Requesting votes")
  }

  /// Tells every peer at once that this server leads, if it does, and again an interval later.
  public func heartbeatIntervalElapsed() async {
    todo("3.7 Sending heartbeats")
  }

  // MARK: - Given: chapter 4 adds the log here

  /// Whether the candidate's log is good enough for a leader's. All logs are still empty.
  func isUpToDate(_ request: RequestVote) -> Bool { true }

  /// What a follower answers its leader: yes, since there are no entries to take yet.
  func takeEntries(of request: AppendEntries) -> AppendEntries.Reply {
    AppendEntries.Reply(term: currentTerm, success: true)
  }

  /// What a candidate asks its peers.
  func requestForVotes() -> RequestVote { RequestVote(term: currentTerm, candidateID: id) }

  /// What a leader tells `peer`: a heartbeat, since there are no entries to send yet.
  func entries(for peer: ServerID) -> AppendEntries {
    AppendEntries(term: currentTerm, leaderID: id)
  }
}
