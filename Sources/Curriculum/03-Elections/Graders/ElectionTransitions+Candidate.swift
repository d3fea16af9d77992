internal import Grading
internal import Raft
package import RaftTesting
internal import Simulator

extension ElectionTransitions {
  // MARK: - 3.4 Starting an election

  package static let startingElection: [TransitionRule<BecomeCandidateCall>] = transitionRules {
    TransitionRule(
      "3.4.next-term", "§5.2", "To begin an election, a server raises its term by one."
    )
    .then(.currentTerm, is: \.before.currentTerm.next)
    TransitionRule("3.4.candidate", "§5.2", "A server that stands for election is a candidate.")
      .then(.role, isOneOf: { _ in [.candidate, .leader] })

    given({ !$0.isSingleServer }) {
      TransitionRule(
        "3.4.counts-anew", "§5.2",
        "Each election is counted anew: the candidate's own vote, and no other yet."
      )
      .whenOutcome { $0.after.votes.count > 1 }
      .then(.votes) { [$0.serverID] }
      TransitionRule(
        "3.4.needs-others", "§5.2", "With peers, a candidate's own vote is not a majority."
      )
      .then(.role, is: .candidate)
    }

    TransitionRule(
      "3.4.votes-for-itself", "§5.2",
      "A candidate votes for itself, and for no other server in its term."
    )
    .then(.votedFor, is: \.serverID)
    .then(.votes) { $0.isSingleServer ? $0.after.votes : [$0.serverID] }

    given({ !$0.isSingleServer }) {
      TransitionRule(
        "3.4.request", "Figure 2",
        "The request names the new term and the candidate; of a log, nothing yet (0, 0)."
      )
      .then(.output) {
        RequestVote(
          term: $0.after.currentTerm, candidateID: $0.serverID,
          lastLogIndex: $0.before.log.lastIndex,
          lastLogTerm: $0.before.log.lastTerm)
      }
      TransitionRule(
        "3.4.restarts-timer", "§5.2",
        "Standing restarts the election timer, for when no candidate wins."
      )
      .then(.electionTimer, is: .restarted)
      TransitionRule(
        "3.4.no-heartbeat-yet", "§5.2", "Heartbeats begin with winning, not with standing."
      )
      .leavesHeartbeatTimerAlone()
    }
    // A learner meets the small case last, as in the text.
    TransitionRule(
      "3.4.single-server", "§5.2",
      "A server without peers is a majority: it leads as soon as it stands, and stands no more."
    )
    .when(\.isSingleServer)
    .then(.role, is: .leader)
    .keepsElectionTimerRunning()
  }

  // MARK: - 3.5 Counting votes

  package static let countingVotes: [TransitionRule<VoteReplyCall>] = transitionRules {
    TransitionRule.allow("§5.2", "A reply of an election that is over may be dropped unread.")
      .when {
        ($0.call.request.term != $0.before.currentTerm || $0.before.role != .candidate)
          && $0.changesNothing
      }
    TransitionRule(
      "3.5.later-term", "§5.1", "A reply that carries a later term ends the candidacy."
    )
    .when(\.hasHigherTerm)
    .becomesFollower(in: \.call.reply.term)

    given({ !$0.hasHigherTerm }) {
      TransitionRule(
        "3.5.same-election", "§5.2",
        "A vote counts only in the election for which it was asked."
      )
      .when { $0.call.request.term != $0.before.currentTerm }
      .keepsState()
      TransitionRule(
        "3.5.wins-once", "§5.2",
        "An election is won once; later votes fire nothing and stop nothing."
      )
      .when { $0.before.role == .leader }
      .then(.heartbeatTimer, is: nil)
      .keepsElectionTimerRunning()
      TransitionRule(
        "3.5.candidates-only", "§5.2",
        "Only a candidate counts votes; what comes later changes nothing."
      )
      .when { $0.before.role != .candidate }
      .keepsState()
      TransitionRule.allow(
        "§5.2", "A candidate that cannot win any more may be a follower until its timer elapses."
      )
      .when(\.concedesElection)
      TransitionRule("3.5.refusal-is-no-vote", "§5.2", "A refusal is not a vote.")
        .when { !$0.call.reply.voteGranted }
        .keepsState()
      TransitionRule(
        "3.5.once-per-peer", "§5.2",
        "A peer's vote counts once, however often its reply arrives."
      )
      .when { $0.isValidVote && $0.before.votes.contains($0.call.peer) }
      .keepsState()
      TransitionRule(
        "3.5.counts", "§5.2",
        "A vote for this term's election is counted for the peer that gave it."
      )
      .when { $0.isValidVote && $0.after.role == .candidate }
      .then(.votes, is: \.expectedVotes)
      TransitionRule(
        "3.5.majority", "§5.2",
        "An election is won with votes of more than half of all servers, itself included."
      )
      .when(\.isValidVote)
      .then(.role) { $0.winsElection ? .leader : .candidate }
      .then(.currentTerm, is: \.before.currentTerm)
      .then(.votedFor, is: \.before.votedFor)
      .summary { turn in
        turn.after.role == .leader
          ? "\(turn.serverID) leads with the votes of \(turn.expectedVotes.listed)."
          : "\(turn.serverID) has the votes of \(turn.expectedVotes.listed), and does not lead."
      }
      TransitionRule(
        "3.5.becomes-leader", "§5.2",
        "A server that wins calls becomeLeader(), which fires the heartbeat timer."
      )
      .when(\.winsElection)
      .whenOutcome { $0.electionTimer == nil && $0.heartbeatTimer == nil }
      .then(.heartbeatTimer, is: .fired)
      TransitionRule(
        "3.4.first-heartbeat", "§5.2",
        "A server that wins sends heartbeats at once: winning fires the heartbeat timer."
      )
      .when(\.winsElection)
      .then(.heartbeatTimer, is: .fired)
      TransitionRule(
        "3.5.keeps-timer", "§5.2", "Counting leaves the candidate's election timer alone."
      )
      .leavesElectionTimerAlone()
      .then(where: { !$0.winsElection }) { $0.leavesHeartbeatTimerAlone() }
    }
  }

  static let handlingHeartbeatReplies: [TransitionRule<AppendReplyCall>] = transitionRules {
    TransitionRule.allow("§5.2", "A reply of a leadership that is over may be dropped unread.")
      .when {
        ($0.call.request.term != $0.before.currentTerm || $0.before.role != .leader)
          && $0.changesNothing
      }
    TransitionRule(
      "3.5.heartbeat-reply", "§5.1", "A heartbeat's reply with a later term ends the leadership."
    )
    .then(where: { $0.call.reply.term > $0.before.currentTerm }) {
      $0.becomesFollower(in: \.call.reply.term)
    }
    .then(where: { $0.call.reply.term <= $0.before.currentTerm }) { $0.changesNothing() }
  }
}

extension Transition<VoteReplyCall> {
  /// The reply carries a later term.
  var hasHigherTerm: Bool { call.reply.term > before.currentTerm }

  /// The reply is a vote in the election that goes on.
  var isValidVote: Bool {
    before.role == .candidate && call.request.term == before.currentTerm && call.reply.voteGranted
  }

  /// The votes that the candidate has with this one.
  var expectedVotes: Set<ServerID> { before.votes.union([call.peer]) }
  package var winsElection: Bool { isValidVote && Quorum(of: servers).isReached(by: expectedVotes) }

  /// Too many have refused, and the candidate is a follower again.
  var concedesElection: Bool {
    let replies = history.elections[call.request.term]?.replies ?? [:]
    let refusing = replies.values.count { !$0.voteGranted }
    return !call.reply.voteGranted && !Quorum(of: servers).isReached(by: servers - refusing)
      && after.role == .follower && after.currentTerm == before.currentTerm
      && after.votedFor == before.votedFor && keepsElectionTimerRunning && leavesHeartbeatTimerAlone
  }
}
