internal import Lab
internal import Raft
package import RaftLab
internal import Simulator

extension ElectionClauses {
  // MARK: - 3.4 Standing for election

  package static let standing: [Clause<Stand>] = clauses {
    Clause("3.4.next-term", "§5.2", "To begin an election, a server raises its term by one.")
      .then(.currentTerm, is: \.had.currentTerm.next)
    Clause("3.4.candidate", "§5.2", "A server that stands for election is a candidate.")
      .then(.role, isOneOf: { _ in [.candidate, .leader] })

    given({ !$0.isAlone }) {
      Clause(
        "3.4.counts-anew", "§5.2",
        "Each election is counted anew: the candidate's own vote, and no other yet."
      )
      .ifThen { $0.has.votes.count > 1 }
      .then(.votes) { [$0.me] }
      Clause("3.4.needs-others", "§5.2", "With peers, a candidate's own vote is not a majority.")
        .then(.role, is: .candidate)
    }

    Clause(
      "3.4.votes-for-itself", "§5.2",
      "A candidate votes for itself, and for no other server in its term."
    )
    .then(.votedFor, is: \.me)
    .then(.votes) { $0.isAlone ? $0.has.votes : [$0.me] }

    given({ !$0.isAlone }) {
      Clause(
        "3.4.request", "Figure 2",
        "The request names the new term and the candidate; of a log, nothing yet (0, 0)."
      )
      .then(.answer) {
        RequestVote(
          term: $0.has.currentTerm, candidateID: $0.me, lastLogIndex: $0.had.log.lastIndex,
          lastLogTerm: $0.had.log.lastTerm)
      }
      Clause(
        "3.4.restarts-timer", "§5.2",
        "Standing restarts the election timer, for when no candidate wins."
      )
      .then(.electionTimer, is: .restarted)
      Clause(
        "3.4.no-heartbeat-yet", "§5.2", "Heartbeats begin with winning, not with standing."
      )
      .keepsBeating()
    }
    // A learner meets the small case last, as in the text.
    Clause(
      "3.4.single-server", "§5.2",
      "A server without peers is a majority: it leads as soon as it stands, and stands no more."
    )
    .when(\.isAlone)
    .then(.role, is: .leader)
    .waits()
  }

  // MARK: - 3.5 Counting votes

  package static let counting: [Clause<VoteAnswer>] = clauses {
    Clause.may("§5.2", "A reply of an election that is over may be dropped unread.")
      .when {
        ($0.got.request.term != $0.had.currentTerm || $0.had.role != .candidate)
          && $0.changesNothing
      }
    Clause("3.5.later-term", "§5.1", "A reply that carries a later term ends the candidacy.")
      .when(\.isNews)
      .follows(in: \.got.reply.term)

    given({ !$0.isNews }) {
      Clause(
        "3.5.same-election", "§5.2",
        "A vote counts only in the election for which it was asked."
      )
      .when { $0.got.request.term != $0.had.currentTerm }
      .keepsState()
      Clause(
        "3.5.wins-once", "§5.2",
        "An election is won once; later votes fire nothing and stop nothing."
      )
      .when { $0.had.role == .leader }
      .then(.heartbeatTimer, is: nil)
      .waits()
      Clause(
        "3.5.candidates-only", "§5.2",
        "Only a candidate counts votes; what comes later changes nothing."
      )
      .when { $0.had.role != .candidate }
      .keepsState()
      Clause.may(
        "§5.2", "A candidate that cannot win any more may be a follower until its timer elapses."
      )
      .when(\.givesUp)
      Clause("3.5.refusal-is-no-vote", "§5.2", "A refusal is not a vote.")
        .when { !$0.got.reply.voteGranted }
        .keepsState()
      Clause(
        "3.5.once-per-peer", "§5.2",
        "A peer's vote counts once, however often its reply arrives."
      )
      .when { $0.isCounted && $0.had.votes.contains($0.got.peer) }
      .keepsState()
      Clause(
        "3.5.counts", "§5.2",
        "A vote for this term's election is counted for the peer that gave it."
      )
      .when { $0.isCounted && $0.has.role == .candidate }
      .then(.votes, is: \.votes)
      Clause(
        "3.5.majority", "§5.2",
        "An election is won with votes of more than half of all servers, itself included."
      )
      .when(\.isCounted)
      .then(.role) { $0.wins ? .leader : .candidate }
      .then(.currentTerm, is: \.had.currentTerm)
      .then(.votedFor, is: \.had.votedFor)
      .told { turn in
        turn.has.role == .leader
          ? "\(turn.me) leads with the votes of \(turn.votes.listed)."
          : "\(turn.me) has the votes of \(turn.votes.listed), and does not lead."
      }
      Clause(
        "3.5.becomes-leader", "§5.2",
        "A server that wins calls becomeLeader(), which fires the heartbeat timer."
      )
      .when(\.wins)
      .ifThen { $0.electionTimer == nil && $0.heartbeatTimer == nil }
      .then(.heartbeatTimer, is: .fired)
      Clause(
        "3.4.first-heartbeat", "§5.2",
        "A server that wins sends heartbeats at once: winning fires the heartbeat timer."
      )
      .when(\.wins)
      .then(.heartbeatTimer, is: .fired)
      Clause("3.5.keeps-timer", "§5.2", "Counting leaves the candidate's election timer alone.")
        .keepsWaiting()
        .then(where: { !$0.wins }) { $0.keepsBeating() }
    }
  }

  static let acknowledged: [Clause<AppendAnswer>] = clauses {
    Clause.may("§5.2", "A reply of a leadership that is over may be dropped unread.")
      .when {
        ($0.got.request.term != $0.had.currentTerm || $0.had.role != .leader) && $0.changesNothing
      }
    Clause(
      "3.5.heartbeat-reply", "§5.1", "A heartbeat's reply with a later term ends the leadership."
    )
    .then(where: { $0.got.reply.term > $0.had.currentTerm }) { $0.follows(in: \.got.reply.term) }
    .then(where: { $0.got.reply.term <= $0.had.currentTerm }) { $0.changesNothing() }
  }
}

extension Turn<VoteAnswer> {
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
