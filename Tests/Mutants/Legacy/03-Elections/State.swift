import Contracts
import Raft

/// Chapter 3: a server that takes part in leader election (Raft, §5.1 and §5.2).
///
/// The handlers make every decision. They're synchronous, so nothing can interrupt them. The
/// `async` methods only send RPCs and pass each reply to a handler.
public actor State: ElectionsChapter {
  let id: ServerID
  let peers: [ServerID]
  let network: any Network
  let electionTimer: any RestartableTimer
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
    let saved = setup.saved
    id = setup.id
    peers = setup.peers
    network = setup.network
    electionTimer = setup.electionTimer
    heartbeatTimer = setup.heartbeatTimer
    currentTerm = saved.currentTerm
    votedFor = saved.votedFor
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
    // BEGIN 3.1 Adopting a higher term
    guard term > currentTerm else { return }
    // A leader's election timer is stopped, so restart it when stepping down.
    if role == .leader { electionTimer.restart() }
    currentTerm = term
    votedFor = nil
    role = .follower
    // END 3.1
  }

  /// Grants at most one vote per term, to the first candidate whose log `isUpToDate` (§5.2).
  public func receive(_ request: RequestVote) -> RequestVote.Reply {
    // BEGIN 3.2 Granting votes
    observe(request.term)
    let canVote = votedFor == nil || votedFor == request.candidateID
    let isGranted = request.term == currentTerm && canVote && isUpToDate(request)
    if isGranted {
      votedFor = request.candidateID
      electionTimer.restart()
    }
    return RequestVote.Reply(term: currentTerm, voteGranted: isGranted)
    // END 3.2
  }

  /// Follows the sender and restarts the election timer, unless the request is stale (§5.2).
  public func receive(_ request: AppendEntries) -> AppendEntries.Reply {
    // BEGIN 3.3 Receiving heartbeats
    observe(request.term)
    guard request.term == currentTerm else {
      return AppendEntries.Reply(term: currentTerm, success: false)
    }
    role = .follower
    electionTimer.restart()
    return takeEntries(of: request)
    // END 3.3
  }

  /// Starts an election in the next term, and returns the request to send to each peer (§5.2).
  public func becomeCandidate() -> RequestVote {
    // BEGIN 3.4 Starting an election
    currentTerm = currentTerm.next
    votedFor = id
    role = .candidate
    votes = [id]
    electionTimer.restart()
    // A server with no peers is a quorum by itself.
    if peers.isEmpty { becomeLeader() }
    return requestForVotes()
    // END 3.4
  }

  /// Becomes the leader, stops the election timer, and triggers the first heartbeat (§5.2).
  func becomeLeader() {
    // BEGIN 3.4 Starting an election
    role = .leader
    electionTimer.stop()
    heartbeatTimer.fire()
    // END 3.4
  }

  /// Counts `peer`'s reply to `request`, which may belong to an election that's over (§5.2).
  public func receive(_ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote) {
    // BEGIN 3.5 Counting votes
    observe(reply.term)
    guard role == .candidate, request.term == currentTerm, reply.voteGranted else { return }
    votes.insert(peer)
    if votes.count > (peers.count + 1) / 2 { becomeLeader() }
    // END 3.5
  }

  /// Handles `peer`'s reply to a heartbeat, stepping down if it has a higher term (§5.1).
  public func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries
  ) {
    // BEGIN 3.5 Counting votes
    observe(reply.term)
    // END 3.5
  }

  // MARK: - Outgoing RPCs

  /// Starts an election and asks all peers for votes concurrently. A leader does nothing.
  public func electionTimeoutElapsed() async {
    // BEGIN 3.6 Requesting votes
    guard role != .leader else { return }
    let request = becomeCandidate()
    await withDiscardingTaskGroup { group in
      for peer in peers {
        group.addTask {
          guard let reply = try? await self.network.send(request, to: peer) else { return }
          await self.receive(reply, from: peer, to: request)
        }
      }
    }
    // END 3.6
  }

  /// If this server is the leader, schedules the next round and sends every peer a heartbeat.
  public func heartbeatIntervalElapsed() async {
    // BEGIN 3.7 Sending heartbeats
    guard role == .leader else { return }
    heartbeatTimer.restart()
    await withDiscardingTaskGroup { group in
      for peer in peers {
        let request = entries(for: peer)
        group.addTask {
          guard let reply = try? await self.network.send(request, to: peer) else { return }
          await self.receive(reply, from: peer, to: request)
        }
      }
    }
    // END 3.7
  }

  // MARK: - Provided helpers (chapter 4 adds the log here)

  /// Whether the candidate's log is up to date. In this chapter, every log is empty.
  func isUpToDate(_ request: RequestVote) -> Bool { true }

  /// Returns a follower's reply to its leader. With no entries to check, it always succeeds.
  func takeEntries(of request: AppendEntries) -> AppendEntries.Reply {
    AppendEntries.Reply(term: currentTerm, success: true)
  }

  /// Returns the request that a candidate sends to its peers.
  func requestForVotes() -> RequestVote { RequestVote(term: currentTerm, candidateID: id) }

  /// Returns the leader's request for `peer`. With no entries to send, it's just a heartbeat.
  func entries(for peer: ServerID) -> AppendEntries {
    AppendEntries(term: currentTerm, leaderID: id)
  }
}
