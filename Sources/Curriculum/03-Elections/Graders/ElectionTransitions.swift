internal import Grading
package import Raft
package import RaftTesting

/// The specification of the election handlers (§5.1, §5.2).
package enum ElectionTransitions {
  // MARK: - 3.1 Adopting a higher term

  static let observingTerm: [TransitionRule<ObserveCall>] = transitionRules {
    TransitionRule(
      "3.1.stale-term", "§5.1", "Terms never decrease: an equal or lower term changes nothing."
    )
    .when { $0.call.term <= $0.before.currentTerm }
    .changesNothing()

    given({ $0.call.term > $0.before.currentTerm }) {
      TransitionRule(
        "3.1.higher-term", "§5.1", "A server adopts a higher term as soon as it sees one."
      )
      .then(.currentTerm, is: \.call.term)
      TransitionRule(
        "3.1.steps-down", "§5.1",
        "A candidate or leader that sees a higher term immediately becomes a follower."
      )
      .then(.role, is: .follower)
      TransitionRule(
        "3.1.clears-vote", "Figure 2",
        "A vote lasts for one term, so adopting a higher term clears votedFor."
      )
      .then(.votedFor, is: nil)
    }

    TransitionRule(
      "3.1.timer-running", "§5.2",
      "Every server except the leader keeps its election timer running."
    )
    .keepsElectionTimerRunning()
    .leavesHeartbeatTimerUnchanged()
  }

  // MARK: - 3.2 Granting votes

  package static let leaderStickiness = TransitionRule<RequestVote>.allow(
    "§6", "A server with a known leader may reject all candidates and stay in its term."
  ).when(\.staysWithLeader)

  package static let voting: [TransitionRule<RequestVote>] = transitionRules {
    leaderStickiness
    TransitionRule(
      "3.2.grants", "§5.2",
      "A server that hasn't voted in this term votes for the first candidate that asks."
    )
    .when { $0.call.term == $0.before.currentTerm && $0.before.votedFor == nil }
    .then(.voteGranted, is: true)
    .summary {
      "\($0.serverID) rejected \($0.call.candidateID), although it hadn't voted in term "
        + "\($0.call.term)."
    }
    TransitionRule("3.2.one-vote-per-term", "§5.2", "A server grants at most one vote per term.")
      .when {
        $0.call.term == $0.before.currentTerm && $0.before.votedFor != nil
          && $0.before.votedFor != $0.call.candidateID
      }
      .then(.voteGranted, is: false)
      .summary { transition in
        let (id, request) = (transition.serverID, transition.call)
        let firstCandidate = transition.before.votedFor.map { $0 == id ? "itself" : "\($0)" } ?? ""
        return "\(id) voted twice in term \(request.term): first for \(firstCandidate), then for "
          + "\(request.candidateID)."
      }
    TransitionRule(
      "3.2.same-candidate", "Figure 2, RequestVote RPC 2",
      "If a candidate retries a request that was granted, the server grants it again."
    )
    .when { $0.call.term == $0.before.currentTerm && $0.before.votedFor == $0.call.candidateID }
    .then(.voteGranted, is: true)
    .summary {
      "\($0.serverID) voted for \($0.call.candidateID) in term \($0.call.term), but rejected the "
        + "same request the second time."
    }
    TransitionRule("3.2.stale-term", "§5.1", "A server rejects a request from a lower term.")
      .when { $0.call.term < $0.before.currentTerm }
      .then(.voteGranted, is: false)
      .stating("A request from a lower term changes nothing.")
      .keepsState()
    TransitionRule(
      "3.2.steps-down", "§5.1", "A candidate or leader steps down when a request has a higher term."
    )
    .when {
      $0.call.term > $0.before.currentTerm && $0.before.role != .follower
        && $0.after.currentTerm == $0.call.term
    }
    .then(.role, is: .follower)
    TransitionRule(
      "3.2.higher-term", "§5.1",
      "A server adopts a request's higher term, and is then free to vote in that term."
    )
    .when { $0.call.term > $0.before.currentTerm }
    .then(.currentTerm, is: \.call.term)
    .then(.voteGranted, is: true)
    .stating("A server that adopts a higher term is a follower in that term.")
    .then(.role, is: .follower)
    TransitionRule(
      "3.2.remembers-vote", "Figure 2",
      "A server records the vote it grants in votedFor, for the rest of the term."
    )
    .when(\.output.voteGranted)
    .then(.votedFor, is: \.call.candidateID)
    .stating("A vote request changes the server's role only if it has a higher term.")
    .then(.role) { $0.call.term > $0.before.currentTerm ? .follower : $0.before.role }
    TransitionRule(
      "3.2.rejection-keeps-state", "§5.2",
      "Rejecting a request from the current term changes nothing."
    )
    .when { !$0.output.voteGranted }
    .keepsState()
    TransitionRule(
      "3.2.reply-term", "Figure 2",
      "A reply carries the current term, so that a stale candidate can adopt it."
    )
    .then(.replyTerm, is: \.after.currentTerm).given(.currentTerm)
    TransitionRule(
      "3.2.restarts-timer", "§5.2",
      "Granting a vote restarts the election timer, to give the candidate time to win."
    )
    .when {
      $0.output.voteGranted
        && ($0.before.votedFor != $0.call.candidateID || $0.call.term > $0.before.currentTerm)
    }
    .then(.electionTimer, is: .restarted)
    TransitionRule(
      "3.2.rejection-keeps-timer", "§5.2", "Rejecting a request leaves the election timer alone."
    )
    .then(where: { !$0.output.voteGranted }) { $0.leavesElectionTimerUnchanged() }
    .keepsElectionTimerRunning()
    .leavesHeartbeatTimerUnchanged()
  }

  // MARK: - 3.3 Receiving heartbeats

  static let receivingHeartbeats: [TransitionRule<AppendEntries>] = transitionRules {
    leadingHeartbeatRules("3.3")
    acceptingLeader
    trailingHeartbeatRules("3.3")
  }

  static let acceptingLeader: [TransitionRule<AppendEntries>] = transitionRules {
    staleTermRule("3.3").then(.success, is: false)
    TransitionRule(
      "3.3.accepts", "§5.2", "A follower accepts a heartbeat from the leader of its current term."
    )
    .when { $0.call.term == $0.before.currentTerm && $0.before.role == .follower }
    .followsSender()
    TransitionRule(
      "3.3.candidate-steps-down", "§5.2",
      "A candidate becomes a follower when it hears from the leader of its term."
    )
    .when { $0.call.term == $0.before.currentTerm }
    .then(.role, is: .follower)
    .followsSender()
    TransitionRule(
      "3.3.leader-steps-down", "§5.1",
      "A candidate or leader steps down when it hears from the leader of a higher term."
    )
    .when { $0.call.term > $0.before.currentTerm && $0.before.role != .follower }
    .then(.role, is: .follower)
    .followsSender()
    higherTermRule("3.3").followsSender()
  }
}

/// The rules for every `AppendEntries` request, with or without entries (§5.1, §5.2).
///
/// Each chapter puts its own rules between `leadingHeartbeatRules` and `trailingHeartbeatRules`.
extension ElectionTransitions {
  /// Returns the rule for a request from a stale leader. The caller adds assertions with `then`.
  package static func staleTermRule(_ step: String) -> TransitionRule<AppendEntries> {
    TransitionRule(
      "\(step).stale-term", "§5.1",
      "A server rejects a request from a stale leader, and changes nothing."
    )
    .when { $0.call.term < $0.before.currentTerm }
  }

  /// Returns the rule for a request with a higher term. The caller adds assertions with `then`.
  private static func higherTermRule(_ step: String) -> TransitionRule<AppendEntries> {
    TransitionRule(
      "\(step).higher-term", "§5.1", "A server adopts the term of a leader that's ahead of it."
    )
    .when { $0.call.term > $0.before.currentTerm }
  }

  /// - Parameter step: The prefix of the rule IDs, such as "4.4".
  @ListBuilder<TransitionRule<AppendEntries>>
  package static func leadingHeartbeatRules(_ step: String) -> [TransitionRule<AppendEntries>] {
    staleTermRule(step).keepsState().keepsLeader()
    TransitionRule(
      "\(step).stale-keeps-timer", "§5.2",
      "A request from a stale leader doesn't restart the election timer."
    )
    .when { $0.call.term < $0.before.currentTerm }
    .leavesElectionTimerUnchanged()
    .leavesHeartbeatTimerUnchanged()
    higherTermRule(step).then(.currentTerm) { $0.call.term }
  }

  @ListBuilder<TransitionRule<AppendEntries>>
  package static func trailingHeartbeatRules(_ step: String) -> [TransitionRule<AppendEntries>] {
    // A follower is allowed to set `votedFor` to the leader's ID.
    higherTermRule(step)
      .stating("A vote lasts for one term, so adopting a higher term clears votedFor.")
      .then(.votedFor, isOneOf: { [nil, $0.call.leaderID] })
    TransitionRule(
      "\(step).keeps-vote", "Figure 2",
      "A request from the leader doesn't change a vote cast in this term."
    )
    .when { $0.call.term == $0.before.currentTerm }
    .then(.votedFor, isOneOf: { [$0.before.votedFor, $0.before.votedFor ?? $0.call.leaderID] })
    TransitionRule(
      "\(step).reply-term", "Figure 2",
      "A reply carries the current term, so that a stale leader steps down."
    )
    .then(.replyTerm, is: \.after.currentTerm).given(.currentTerm)
    TransitionRule(
      "\(step).restarts-timer", "§5.2",
      "Hearing from the current leader restarts the election timer."
    )
    .when { $0.call.term >= $0.before.currentTerm }
    .then(.electionTimer, is: .restarted)
    .leavesHeartbeatTimerUnchanged()
  }
}

extension TransitionRule<AppendEntries> {
  fileprivate func followsSender() -> Self {
    stating("After a heartbeat that isn't stale, the server is a follower in the sender's term.")
      .then(.role, is: .follower)
      .then(.currentTerm, is: \.call.term)
      .stating("A server accepts every heartbeat from its current term or a higher one.")
      .then(.success, is: true)
  }
}

extension Transition<RequestVote> {
  /// Whether a follower with a known leader rejected the request and stayed in its own term.
  package var staysWithLeader: Bool {
    before.role == .follower && history.leaders[before.currentTerm] != nil
      && call.term >= before.currentTerm
      && !output.voteGranted && output.term == before.currentTerm && changesNothing
  }
}
