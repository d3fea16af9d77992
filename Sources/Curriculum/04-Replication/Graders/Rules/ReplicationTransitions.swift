internal import Curriculum03
internal import Grading
package import Raft
package import RaftTesting

/// The specification of the replication handlers (§5.3, §5.4).
///
/// To add a rule, put a `TransitionRule` in the list for its handler. The rule's ID determines its
/// step, and the rule runs on every applicable test case in that step. Only the first failing rule
/// is reported. Then add a mutant that violates the rule to Tests/Mutants/04-Replication.md, and
/// run `certify 4` to confirm that the mutant is caught.
///
/// Every closure receives a `Transition`, which holds the `call`, its `output`, and the server's
/// state `before` and `after` the call.
/// - `when` filters by input and `whenOutcome` filters by result. Neither asserts anything.
/// - `then(.log, is:)` and `keeps(.log)` assert a `TransitionField`'s value, which appears in the
///   failure message. The fields for any handler are `.currentTerm`, `.votedFor`, `.role`,
///   `.leader`, `.votes`, `.log`, `.commitIndex`, and `.lastApplied`.
/// - `stating` supplies the statement to quote for the assertions that follow it.
/// - `keepsState()` asserts that the state in Figure 2 is unchanged.
/// - `then(expecting:)` asserts any other condition.
/// - `TransitionRule.allow` permits something that a later rule would reject.
package enum ReplicationTransitions {
  // MARK: - 4.1 The election restriction

  package static let comparingLogs: [TransitionRule<IsUpToDateCall>] =
    upToDateRules(.output, request: \.call.request).map { $0.summary(\.comparisonDescription) }

  /// Returns the rules for comparing two logs. `result` is the field that holds the outcome.
  @ListBuilder<TransitionRule<Call>>
  private static func upToDateRules<Call>(
    _ result: TransitionField<Call, Bool>,
    request: @escaping @Sendable (Transition<Call>) -> RequestVote
  ) -> [TransitionRule<Call>] {
    TransitionRule(
      "4.1.higher-last-term-wins", "§5.4.1",
      "The log that ends in the higher term is more up to date, even if it's shorter."
    )
    .when { request($0).lastLogTerm != $0.before.log.lastTerm }
    .then(result) { request($0).lastLogTerm > $0.before.log.lastTerm }
    TransitionRule(
      "4.1.longer-log-wins", "§5.4.1",
      "If two logs end in the same term, the longer log is more up to date."
    )
    .when { request($0).lastLogTerm == $0.before.log.lastTerm }
    .when { request($0).lastLogIndex != $0.before.log.lastIndex }
    .then(result) { request($0).lastLogIndex > $0.before.log.lastIndex }
    TransitionRule(
      "4.1.equal-logs", "§5.4.1", "A candidate's log only has to be as up to date as the voter's."
    )
    .when { request($0).lastLogTerm == $0.before.log.lastTerm }
    .when { request($0).lastLogIndex == $0.before.log.lastIndex }
    .then(result, is: true)
  }

  package static let voting: [TransitionRule<RequestVote>] = transitionRules {
    TransitionRule(
      "4.1.keeps-log", "§5.3",
      "A vote request doesn't change a leader's log, even if the leader steps down."
    )
    .when { $0.before.role == .leader }
    .keeps(.log)
    rejectingVotes
    given({ !$0.isCandidateBehind && $0.isVoteAvailable }) {
      upToDateRules(.voteGranted, request: \.call)
    }
    TransitionRule(
      "4.1.votes-as-before", "§5.2",
      "An up-to-date log isn't enough: the voting rules from chapter 3 still apply."
    )
    .stating("A reply carries the current term, so that a stale candidate can adopt it.")
    .then(.replyTerm, is: \.after.currentTerm).given(.currentTerm)
    .stating("A vote request doesn't change the voter's log.")
    .keeps(.log)
    .leavesHeartbeatTimerUnchanged()
    .then(ElectionTransitions.voting) {
      !$0.isCandidateBehind || $0.call.term < $0.before.currentTerm
    }
  }

  private static let rejectingVotes: [TransitionRule<RequestVote>] = transitionRules {
    ElectionTransitions.leaderStickiness
    TransitionRule.allow(
      "§5.2", "A server may grant the same vote again without comparing the logs."
    )
    .when(\.repeatsVote)

    given(\.isCandidateBehind) {
      rejectionAdoptsTerm
        .when { $0.call.term > $0.before.currentTerm && $0.before.role != .follower }
        .then(.currentTerm, is: \.call.term)
        .stating("A higher term makes a server step down, even if it rejects the candidate.")
        .then(.role, is: .follower)
        .keepsElectionTimerRunning()
      TransitionRule(
        "4.1.election-restriction", "§5.4.1",
        "A server doesn't vote for a candidate whose log is behind its own."
      )
      .when { $0.call.term > $0.before.currentTerm || $0.before.votedFor == nil }
      .then(.voteGranted, is: false)
      rejectionAdoptsTerm
        .when { $0.call.term > $0.before.currentTerm }
        .then(.currentTerm, is: \.call.term)
      TransitionRule(.rejectionKeepsState)
        .when { $0.call.term >= $0.before.currentTerm }
        .then(.voteGranted, is: false)
        .then(where: { $0.call.term > $0.before.currentTerm }) {
          $0.then(.votedFor, is: nil).keeps(.log).keepsElectionTimerRunning()
        }
        .then(where: { $0.call.term == $0.before.currentTerm }) {
          $0.keepsState().leavesElectionTimerUnchanged()
        }
    }
  }

  private static let rejectionAdoptsTerm = TransitionRule<RequestVote>(
    "4.1.higher-term", "§5.1",
    "A server adopts a request's higher term even if the candidate's log is behind.")

  package static let startingElection: [TransitionRule<BecomeCandidateCall>] = transitionRules {
    given({ !$0.isSingleServer }) {
      TransitionRule(
        "4.1.last-log-fields", "§5.4.1",
        "A vote request carries the index and term of the candidate's last entry."
      )
      .when { !$0.before.log.isEmpty }
      .then(.lastLogIndex, is: \.before.log.lastIndex)
      .then(.lastLogTerm, is: \.before.log.lastTerm)
      TransitionRule(
        "4.1.starts-election", "§5.2",
        "Starting an election works as in chapter 3, except for the request's log fields."
      )
      .then(ElectionTransitions.startingElection)
      .stating("Starting an election doesn't change the log or commitIndex.")
      .keeps(.log)
      .keeps(.commitIndex)
    }
    becomingLeader(ElectionTransitions.startingElection, when: \.isSingleServer)
  }
}

extension TransitionField where Call == BecomeCandidateCall {
  static var lastLogIndex: TransitionField<Call, LogIndex> {
    .init(output: "lastLogIndex") { $0.lastLogIndex }
  }
  static var lastLogTerm: TransitionField<Call, Term> {
    .init(output: "lastLogTerm") { $0.lastLogTerm }
  }
}

extension Transition<IsUpToDateCall> {
  /// A summary of the server's answer and each log's last entry.
  var comparisonDescription: String {
    let request = call.request
    return "\(serverID) considered \(request.candidateID)'s log (last index "
      + "\(request.lastLogIndex), term \(request.lastLogTerm)) "
      + "\(output ? "at least as up to date as" : "less up to date than") its own (last index "
      + "\(before.log.lastIndex), term \(before.log.lastTerm))."
  }
}

extension Transition<RequestVote> {
  var isCandidateBehind: Bool {
    (call.lastLogTerm, call.lastLogIndex) < (before.log.lastTerm, before.log.lastIndex)
  }

  /// Whether chapter 3's rules would grant this vote.
  var isVoteAvailable: Bool {
    call.term > before.currentTerm
      || call.term == before.currentTerm && [nil, call.candidateID].contains(before.votedFor)
  }

  /// Whether the server just repeated a vote that it had already granted to this candidate.
  var repeatsVote: Bool {
    before.votedFor == call.candidateID && call.term == before.currentTerm && output.voteGranted
      && output.term == before.currentTerm && keepsState && keepsElectionTimerRunning
      && leavesHeartbeatTimerUnchanged
  }
}

extension Rule {
  static let rejectionKeepsState = Rule(
    "4.1.rejection-keeps-state",
    "A server that rejects an out-of-date candidate doesn't record a vote or restart its timer.",
    section: "§5.2")
}
