internal import Grading
package import Raft
package import RaftTesting
internal import Simulator

/// Raft's rules of elections (§5.1, §5.2), as a server is asked about them.
package enum ElectionTransitions {
  // MARK: - 3.1 Adopting a higher term

  static let observingTerm: [TransitionRule<ObserveCall>] = transitionRules {
    TransitionRule(
      "3.1.ignores-earlier", "§5.1", "Terms only rise: one that is not later changes nothing."
    )
    .when { $0.call.term <= $0.before.currentTerm }
    .changesNothing()

    given({ $0.call.term > $0.before.currentTerm }) {
      TransitionRule(
        "3.1.takes-later-term", "§5.1", "A server that sees a later term takes it at once."
      )
      .then(.currentTerm, is: \.call.term)
      TransitionRule(
        "3.1.steps-down", "§5.1",
        "A candidate or leader that sees a later term becomes a follower at once."
      )
      .then(.role, is: .follower)
      TransitionRule(
        "3.1.frees-vote", "Figure 2",
        "A vote is given for one term; in a new term no candidate has it yet."
      )
      .then(.votedFor, is: nil)
    }

    TransitionRule(
      "3.1.waits-again", "§5.2", "A server that does not lead has its election timer running."
    )
    .keepsElectionTimerRunning()
    .leavesHeartbeatTimerAlone()
  }

  // MARK: - 3.2 Granting votes

  package static let voting: [TransitionRule<RequestVote>] = transitionRules {
    TransitionRule.allow(
      "§6", "A server that hears from a leader may refuse all others, and stay in its term."
    )
    .when(\.staysWithLeader)
    TransitionRule(
      "3.2.grants", "§5.2",
      "A vote that is still free goes to the first candidate that asks for it."
    )
    .when { $0.call.term == $0.before.currentTerm && $0.before.votedFor == nil }
    .then(.voteGranted, is: true)
    .summary {
      "\($0.serverID) had not voted in term \($0.call.term), and refused \($0.call.candidateID) its vote."
    }
    TransitionRule(
      "3.2.one-vote-per-term", "§5.2",
      "A server gives at most one vote per term, first come, first served."
    )
    .when {
      $0.call.term == $0.before.currentTerm && $0.before.votedFor != nil
        && $0.before.votedFor != $0.call.candidateID
    }
    .then(.voteGranted, is: false)
    .summary { turn in
      let first = turn.before.votedFor.map { $0 == turn.serverID ? "itself" : "\($0)" } ?? ""
      return "\(turn.serverID) voted twice in term \(turn.call.term): for \(first), then for "
        + "\(turn.call.candidateID)."
    }
    TransitionRule(
      "3.2.same-candidate", "Figure 2, RequestVote RPC 2",
      "The candidate that has this term's vote gets the same answer when it asks again."
    )
    .when { $0.call.term == $0.before.currentTerm && $0.before.votedFor == $0.call.candidateID }
    .then(.voteGranted, is: true)
    .summary {
      "\($0.serverID) gave \($0.call.candidateID) its vote in term \($0.call.term), and refused when asked "
        + "again."
    }
    TransitionRule("3.2.stale-term", "§5.1", "A request of an earlier term is refused.")
      .when { $0.call.term < $0.before.currentTerm }
      .then(.voteGranted, is: false)
      .keepsState()
    TransitionRule(
      "3.2.steps-down", "§5.1", "A request of a later term makes candidates and leaders followers."
    )
    .when {
      $0.call.term > $0.before.currentTerm && $0.before.role != .follower
        && $0.after.currentTerm == $0.call.term
    }
    .then(.role, is: .follower)
    TransitionRule(
      "3.2.later-term", "§5.1", "A request of a later term opens that term, with a vote still free."
    )
    .when { $0.call.term > $0.before.currentTerm }
    .then(.currentTerm, is: \.call.term)
    .then(.voteGranted, is: true)
    .then(.role, is: .follower)
    TransitionRule(
      "3.2.remembers-vote", "Figure 2",
      "A vote that is given is remembered in votedFor, for the whole term."
    )
    .when(\.output.voteGranted)
    .then(.votedFor, is: \.call.candidateID)
    .then(.role) { $0.call.term > $0.before.currentTerm ? .follower : $0.before.role }
    TransitionRule(
      "3.2.refusal-changes-nothing", "§5.2",
      "A request that is refused in the same term changes nothing."
    )
    .when { !$0.output.voteGranted }
    .keepsState()
    TransitionRule(
      "3.2.reply-term", "Figure 2",
      "A reply carries the current term, so that a late candidate learns it."
    )
    .then(.replyTerm, is: \.after.currentTerm)
    TransitionRule(
      "3.2.restarts-timer", "§5.2",
      "Giving a vote restarts the election timer: the candidate gets time."
    )
    .when {
      $0.output.voteGranted
        && ($0.before.votedFor != $0.call.candidateID || $0.call.term > $0.before.currentTerm)
    }
    .then(.electionTimer, is: .restarted)
    TransitionRule(
      "3.2.refusal-keeps-timer", "§5.2", "Refusing a vote leaves the election timer alone."
    )
    .then(where: { !$0.output.voteGranted }) { $0.leavesElectionTimerAlone() }
    .keepsElectionTimerRunning()
    .leavesHeartbeatTimerAlone()
  }

  // MARK: - 3.3 Receiving heartbeats

  static let receivingHeartbeats: [TransitionRule<AppendEntries>] = transitionRules {
    leadingHeartbeatRules("3.3")
    acceptingLeader
    trailingHeartbeatRules("3.3")
  }

  static let acceptingLeader: [TransitionRule<AppendEntries>] = transitionRules {
    staleTerm("3.3").then(.success, is: false)
    TransitionRule(
      "3.3.accepts", "§5.2", "A message of this term's leader is accepted, and followed."
    )
    .when { $0.call.term == $0.before.currentTerm && $0.before.role == .follower }
    .then(.success, is: true)
    .then(.role, is: .follower)
    .then(.currentTerm, is: \.call.term)
    TransitionRule(
      "3.3.candidate-yields", "§5.2",
      "A candidate that hears from its term's leader becomes a follower."
    )
    .when { $0.call.term == $0.before.currentTerm }
    .then(.role, is: .follower)
    .then(.success, is: true)
    .then(.currentTerm, is: \.call.term)
    TransitionRule(
      "3.3.leader-yields", "§5.1",
      "A leader that hears from a later term's leader becomes a follower."
    )
    .when { $0.call.term > $0.before.currentTerm && $0.before.role != .follower }
    .then(.role, is: .follower)
    .then(.success, is: true)
    higherTerm("3.3").then(.role, is: .follower).then(.success, is: true)
  }
}

/// What any leader's message does to the server that gets it, whatever is in it (§5.1, §5.2).
///
/// A chapter puts clauses of its own between `hearing` and `heard`.
extension ElectionTransitions {
  /// The rule for a message of an earlier term's leader. What it demands is added where it is used.
  package static func staleTerm(_ step: String) -> TransitionRule<AppendEntries> {
    TransitionRule(
      "\(step).stale-term", "§5.1",
      "A message of an earlier term's leader is refused, and changes nothing."
    )
    .when { $0.call.term < $0.before.currentTerm }
  }

  /// The rule for a message of a later term's leader. What it demands is added where it is used.
  private static func higherTerm(_ step: String) -> TransitionRule<AppendEntries> {
    TransitionRule(
      "\(step).later-term", "§5.1", "A message of a later term's leader opens that term."
    )
    .when { $0.call.term > $0.before.currentTerm }
  }

  /// - Parameter step: the step that asks for it, as in "4.4".
  @ListBuilder<TransitionRule<AppendEntries>>
  package static func leadingHeartbeatRules(_ step: String) -> [TransitionRule<AppendEntries>] {
    staleTerm(step).keepsState().keepsLeader()
    TransitionRule(
      "\(step).stale-keeps-timer", "§5.2",
      "An earlier term's leader does not restart the election timer."
    )
    .when { $0.call.term < $0.before.currentTerm }
    .leavesElectionTimerAlone()
    .leavesHeartbeatTimerAlone()
    higherTerm(step).then(.currentTerm) { $0.call.term }
  }

  @ListBuilder<TransitionRule<AppendEntries>>
  package static func trailingHeartbeatRules(_ step: String) -> [TransitionRule<AppendEntries>] {
    // A follower may note its leader as the one that it would have voted for.
    higherTerm(step).then(.votedFor, isOneOf: { [nil, $0.call.leaderID] })
    TransitionRule(
      "\(step).keeps-vote", "Figure 2", "A leader's message leaves this term's vote where it is."
    )
    .when { $0.call.term == $0.before.currentTerm }
    .then(.votedFor, isOneOf: { [$0.before.votedFor, $0.before.votedFor ?? $0.call.leaderID] })
    TransitionRule(
      "\(step).reply-term", "Figure 2",
      "A reply carries the current term, so that an old leader learns it."
    )
    .then(.replyTerm) { $0.after.currentTerm }
    TransitionRule(
      "\(step).restarts-timer", "§5.2",
      "Hearing from this term's leader restarts the election timer."
    )
    .when { $0.call.term >= $0.before.currentTerm }
    .then(.electionTimer, is: .restarted)
    .leavesHeartbeatTimerAlone()
  }
}

extension Transition<RequestVote> {
  /// A follower that knows its leader says no, and does not even take a later term.
  package var staysWithLeader: Bool {
    before.role == .follower && history.leaders[before.currentTerm] != nil
      && call.term >= before.currentTerm
      && !output.voteGranted && output.term == before.currentTerm && changesNothing
  }
}
