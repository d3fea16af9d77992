import Contracts
import Raft

/// The solution to chapter 3. `carry 10` replaces these functions with your own.
extension State {
  /// Follows a later term the moment it is seen (§5.1).
  public func observe(_ term: Term) {
    guard term > currentTerm else { return }
    // A leader has stopped waiting for one. As a follower it waits again.
    if role == .leader { electionTimer.restart() }
    currentTerm = term
    votedFor = nil
    role = .follower
  }

  /// Answers a candidate that `isUpToDate`: one vote a term, first come, first served (§5.2).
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

  /// Follows the leader of this term, and waits one more election timeout for its next message.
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
