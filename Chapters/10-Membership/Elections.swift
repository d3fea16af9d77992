import Contracts
import Raft

/// The solution to chapter 3. `carry 10` replaces these functions with your own.
extension State {
  /// Adopts `term` and steps down if it's higher than `currentTerm` (§5.1).
  public func observe(_ term: Term) {
    guard term > currentTerm else { return }
    // A leader's election timer is stopped, so restart it when stepping down.
    if role == .leader { electionTimer.restart() }
    currentTerm = term
    votedFor = nil
    role = .follower
  }

  /// Grants at most one vote per term, to the first candidate whose log `isUpToDate` (§5.2).
  public func receive(_ request: RequestVote) -> RequestVote.Reply {
    observe(request.term)
    let isFree = votedFor == nil || votedFor == request.candidateID
    let isGranted = request.term == currentTerm && isFree && isUpToDate(request)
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
    return takeEntries(of: request)
  }
}
