internal import Raft
package import RaftLab
internal import Simulator

// Conditions that the clauses of chapter 3 use.

extension Turn<RequestVote> {
  /// A follower that knows its leader says no, and does not even take a later term.
  package var declines: Bool {
    had.role == .follower && known.leaders[had.currentTerm] != nil && got.term >= had.currentTerm
      && !said.voteGranted && said.term == had.currentTerm && changesNothing
  }
}

extension Turn<Answer<RequestVote>> {
  /// The reply carries a later term.
  var isNews: Bool { got.reply.term > had.currentTerm }

  /// The reply is a vote in the election that goes on.
  var isCounted: Bool {
    had.role == .candidate && got.request.term == had.currentTerm && got.reply.voteGranted
  }

  /// The votes that the candidate has with this one.
  var votes: Set<ServerID> { had.votes.union([got.peer]) }
  package var wins: Bool { isCounted && Quorum(of: servers).isReached(by: votes) }

  /// Too many have refused, and the candidate is a follower again.
  var givesUp: Bool {
    let replies = known.elections[got.request.term]?.replies ?? [:]
    let refusing = replies.values.count { !$0.voteGranted }
    return !got.reply.voteGranted && !Quorum(of: servers).isReached(by: servers - refusing)
      && has.role == .follower && has.currentTerm == had.currentTerm
      && has.votedFor == had.votedFor && isWaiting && keepsBeating
  }
}
