internal import Grading
internal import Raft
package import RaftTesting
internal import Tracing

extension ElectionTransitions {
  // MARK: - 3.4 Starting an election

  package static let startingElection: [TransitionRule<BecomeCandidateCall>] = transitionRules {
    TransitionRule(
      "3.4.next-term", "§5.2", "A server increments its term when it starts an election."
    )
    .then(.currentTerm, is: \.before.currentTerm.next)
    TransitionRule("3.4.candidate", "§5.2", "A server that starts an election becomes a candidate.")
      .then(.role, isOneOf: { _ in [.candidate, .leader] })

    given({ !$0.isSingleServer }) {
      TransitionRule(
        "3.4.resets-votes", "§5.2", "Each election starts with only the candidate's own vote."
      )
      .whenOutcome { $0.after.votes.count > 1 }
      .then(.votes) { [$0.serverID] }
      TransitionRule(
        "3.4.needs-quorum", "§5.2", "A candidate that has peers can't win with its own vote alone."
      )
      .then(.role, is: .candidate)
    }

    TransitionRule(
      "3.4.votes-for-itself", "§5.2",
      "A candidate votes for itself, and for nobody else in that term."
    )
    .then(.votedFor, is: \.serverID)
    .then(.votes) { $0.isSingleServer ? $0.after.votes : [$0.serverID] }

    given({ !$0.isSingleServer }) {
      TransitionRule(
        "3.4.request", "Figure 2",
        "A vote request has the new term and the candidate's ID, as from `makeRequestVote()`."
      )
      .then(.output) {
        RequestVote(
          term: $0.after.currentTerm, candidateID: $0.serverID,
          lastLogIndex: $0.before.log.lastIndex, lastLogTerm: $0.before.log.lastTerm)
      }
      TransitionRule(
        "3.4.restarts-timer", "§5.2",
        "Starting an election restarts the election timer, in case nobody wins."
      )
      .then(.electionTimer, is: .restarted)
      TransitionRule(
        "3.4.no-heartbeat-yet", "§5.2", "A candidate doesn't start heartbeats until it wins."
      )
      .leavesHeartbeatTimerUnchanged()
    }
    // Check the single-server case last, to match the order of the chapter's text.
    TransitionRule(
      "3.4.single-server", "§5.2",
      "A server with no peers is a quorum by itself, so it wins at once and stays the leader."
    )
    .when(\.isSingleServer)
    .then(.role, is: .leader)
    .keepsElectionTimerRunning()
  }

  // MARK: - 3.5 Counting votes

  package static let countingVotes: [TransitionRule<VoteReplyCall>] = transitionRules {
    TransitionRule.allow("§5.2", "A reply may be ignored once its election is over.")
      .when {
        ($0.call.request.term != $0.before.currentTerm || $0.before.role != .candidate)
          && $0.changesNothing
      }
    TransitionRule(
      "3.5.higher-term", "§5.1", "A candidate steps down when a reply has a higher term."
    )
    .when(\.hasHigherTerm)
    .becomesFollower(inTerm: \.call.reply.term)

    given({ !$0.hasHigherTerm }) {
      TransitionRule(
        "3.5.same-election", "§5.2", "A vote counts only in the election that requested it."
      )
      .when { $0.call.request.term != $0.before.currentTerm }
      .then(where: { $0.call.reply.voteGranted && $0.after.role != .follower }) { $0.keepsState() }
      .stating("A reply from an old election changes nothing unless its term exceeds currentTerm.")
      .keepsState()
      TransitionRule(
        "3.5.wins-once", "§5.2",
        "A server wins an election once. Later votes don't fire or stop any timer."
      )
      .when { $0.before.role == .leader }
      .then(.heartbeatTimer, is: nil)
      .keepsElectionTimerRunning()
      TransitionRule(
        "3.5.candidates-only", "§5.2",
        "Only a candidate counts votes. Votes that arrive after it wins or loses change nothing."
      )
      .when { $0.before.role != .candidate }
      .keepsState()
      TransitionRule.allow(
        "§5.2", "A candidate that can no longer win may become a follower until its timer fires."
      )
      .when(\.concedesElection)
      // A server that wins without having counted the rejection has the wrong quorum.
      majorityRule
        .when { !$0.call.reply.voteGranted }
        .whenOutcome { $0.after.role == .leader && $0.after.votes == $0.before.votes }
        .then(.role, is: .candidate)
        .summary { "\($0.serverID) became the leader with votes from \($0.before.votes.listed)." }
      TransitionRule(
        "3.5.granted-only", "§5.2",
        "A rejection doesn't count as a vote, and changes nothing."
      )
      .when { !$0.call.reply.voteGranted }
      .keepsState()
      TransitionRule(
        "3.5.once-per-peer", "§5.2", "A peer's vote counts once, even if its reply is duplicated."
      )
      .when { $0.isValidVote && $0.before.votes.contains($0.call.peer) }
      .keepsState()
      TransitionRule(
        "3.5.counts", "§5.2",
        "When a peer grants a vote in the current election, that peer is added to `votes`."
      )
      .when { $0.isValidVote && $0.after.role == .candidate }
      .then(.votes, is: \.expectedVotes)
      majorityRule
        .when(\.isValidVote)
        .then(.role) { $0.winsElection ? .leader : .candidate }
        .stating("Counting a vote or winning doesn't change the server's own term or vote.")
        .then(.currentTerm, is: \.before.currentTerm)
        .then(.votedFor, is: \.before.votedFor)
        .summary {
          $0.after.role == .leader
            ? "\($0.serverID) became the leader with votes from \($0.expectedVotes.listed)."
            : "\($0.serverID) has votes from \($0.expectedVotes.listed), but isn't the leader."
        }
      TransitionRule(
        "3.5.becomes-leader", "§5.2",
        "A candidate that wins calls becomeLeader(), which fires the heartbeat timer."
      )
      .when(\.winsElection)
      .whenOutcome { $0.electionTimer == nil && $0.heartbeatTimer == nil }
      .then(.heartbeatTimer, is: .fired)
      TransitionRule(
        "3.4.first-heartbeat", "§5.2",
        "A new leader fires the heartbeat timer, so that heartbeats go out immediately."
      )
      .when(\.winsElection)
      .blaming("becomeLeader")
      .then(.heartbeatTimer, is: .fired)
      TransitionRule(
        "3.5.keeps-timer", "§5.2", "Counting a vote leaves the candidate's election timer alone."
      )
      .leavesElectionTimerUnchanged()
      .then(where: { !$0.winsElection }) { $0.leavesHeartbeatTimerUnchanged() }
    }
  }

  static let handlingHeartbeatReplies: [TransitionRule<AppendReplyCall>] = transitionRules {
    TransitionRule.allow("§5.2", "A reply may be ignored once the leader has stepped down.")
      .when {
        ($0.call.request.term != $0.before.currentTerm || $0.before.role != .leader)
          && $0.changesNothing
      }
    TransitionRule(
      "3.5.heartbeat-reply", "§5.1",
      "In any role, a heartbeat reply matters if and only if its term exceeds currentTerm."
    )
    .then(where: { $0.call.reply.term > $0.before.currentTerm }) {
      $0.becomesFollower(inTerm: \.call.reply.term)
    }
    .then(where: { $0.call.reply.term <= $0.before.currentTerm }) { $0.changesNothing() }
  }

  private static var majorityRule: TransitionRule<VoteReplyCall> {
    TransitionRule(
      "3.5.majority", "§5.2",
      "A candidate wins with votes from more than half of all servers, including itself.")
  }
}

extension Transition<VoteReplyCall> {
  var hasHigherTerm: Bool { call.reply.term > before.currentTerm }

  var isValidVote: Bool {
    before.role == .candidate && call.request.term == before.currentTerm && call.reply.voteGranted
  }

  var expectedVotes: Set<ServerID> { before.votes.union([call.peer]) }
  package var winsElection: Bool {
    isValidVote && Quorum(of: clusterSize).isReached(by: expectedVotes)
  }

  /// Whether the candidate stepped down because it has too many rejections to win.
  var concedesElection: Bool {
    let replies = history.elections[call.request.term]?.replies ?? [:]
    let rejections = replies.values.count { !$0.voteGranted }
    return !call.reply.voteGranted
      && !Quorum(of: clusterSize).isReached(by: clusterSize - rejections)
      && after.role == .follower && after.currentTerm == before.currentTerm
      && after.votedFor == before.votedFor && keepsElectionTimerRunning
      && leavesHeartbeatTimerUnchanged
  }
}
