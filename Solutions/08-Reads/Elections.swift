import Contracts
import Raft

/// Chapter 3's functions: the solution's, until `carry 8` replaces them with yours.
extension State {
  /// Adopts `term` and steps down if it's higher than `currentTerm` (§5.1).
  public func observe(_ term: Term) {
    guard term > currentTerm else { return }
    // A leader that steps down needs a full election timeout to hear from its successor.
    if role == .leader { electionTimer.restart() }
    currentTerm = term
    votedFor = nil
    role = .follower
  }

  /// Grants at most one vote per term, to the first candidate whose log `isUpToDate` (§5.2).
  public func receive(_ request: RequestVote) -> RequestVote.Reply {
    observe(request.term)
    let canVote = votedFor == nil || votedFor == request.candidateID
    let isGranted = request.term == currentTerm && canVote && isUpToDate(request)
    if isGranted {
      votedFor = request.candidateID
      electionTimer.restart()
    }
    return RequestVote.Reply(term: currentTerm, voteGranted: isGranted)
  }

  /// Follows the sender and restarts the election timer, unless the request is stale (§5.2).
  public func receive(_ request: AppendEntries) -> AppendEntries.Reply {
    observe(request.term)
    guard request.term == currentTerm else {
      return AppendEntries.Reply(term: currentTerm, success: false)
    }
    role = .follower
    electionTimer.restart()
    return appendEntries(from: request)
  }

  /// Starts an election in the next term, and returns the request to send to each peer (§5.2).
  public func becomeCandidate() -> RequestVote {
    currentTerm = currentTerm.next
    votedFor = id
    role = .candidate
    votes = [id]
    electionTimer.restart()
    // A server with no peers is a quorum by itself.
    if peers.isEmpty { becomeLeader() }
    return makeRequestVote()
  }

  /// Counts `peer`'s reply to `request`, which may belong to an election that's over (§5.2).
  public func receive(_ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote) {
    observe(reply.term)
    guard role == .candidate, request.term == currentTerm, reply.voteGranted else { return }
    votes.insert(peer)
    if votes.count > (peers.count + 1) / 2 { becomeLeader() }
  }
}
