internal import Contracts
internal import Curriculum03
internal import Grading
package import Raft
package import RaftTesting
internal import Simulator

/// Raft's rules of the log (§5.3, §5.4), as a server is asked about them.
///
/// To add a rule, put a `TransitionRule` into the list for its call, here or in a file beside this one. The
/// first clause that applies and does not hold is the verdict; its name says which step asks for
/// it. It is tried in those of that step's situations to which it applies. Then add a mistake that
/// breaks it to Tests/Mutants/04-Replication.md: `certify 4` shows whether it is found.
///
/// Every closure gets a `Transition`: the server `had` a report, `got` a call, `said` an answer, and
/// `has` a report now.
/// - `when { … }` picks situations, and `ifThen { … }` picks outcomes. Neither demands anything.
/// - `then(.log, is:)` and `keeps(.log)` demand the value of a `TransitionField`, which a verdict can show.
///   Every call has `.currentTerm`, `.votedFor`, `.role`, `.leader`, `.votes`, `.log`,
///   `.commitIndex` and `.lastApplied`. `keepsState()` demands that none of Figure 2 changes.
/// - `then { … }` demands anything else.
/// - `TransitionRule.may` allows what a clause after it would refuse.
package enum ReplicationTransitions {
  // MARK: - 4.1 The election restriction

  package static let comparingLogs: [TransitionRule<IsUpToDateCall>] = upToDate(
    .output, to: \.call.request
  )
  .map { $0.summary(\.comparisonDescription) }

  /// Which of two logs is more up to date, in whatever way the server says it.
  @ListBuilder<TransitionRule<Got>>
  private static func upToDate<Got>(
    _ answer: TransitionField<Got, Bool>,
    to request: @escaping @Sendable (Transition<Got>) -> RequestVote
  ) -> [TransitionRule<Got>] {
    TransitionRule(
      "4.1.later-last-term-wins", "§5.4.1",
      "The log whose last entry has the later term is more up to date, however short it is."
    )
    .when { request($0).lastLogTerm != $0.before.log.lastTerm }
    .then(answer) { request($0).lastLogTerm > $0.before.log.lastTerm }
    TransitionRule(
      "4.1.longer-log-wins", "§5.4.1",
      "Of two logs that end with the same term, the longer is more up to date."
    )
    .when { request($0).lastLogTerm == $0.before.log.lastTerm }
    .when { request($0).lastLogIndex != $0.before.log.lastIndex }
    .then(answer) { request($0).lastLogIndex > $0.before.log.lastIndex }
    TransitionRule(
      "4.1.equal-logs", "§5.4.1",
      "A candidate's log that is just as up to date as the voter's own will do."
    )
    .when { request($0).lastLogTerm == $0.before.log.lastTerm }
    .when { request($0).lastLogIndex == $0.before.log.lastIndex }
    .then(answer, is: true)
  }

  package static let voting: [TransitionRule<RequestVote>] = transitionRules {
    TransitionRule(
      "4.1.keeps-log", "§5.3",
      "A leader that is asked for its vote keeps its log, even if it stops leading."
    )
    .when { $0.before.role == .leader }
    .keeps(.log)
    rejectingVotes
    given({ !$0.isCandidateBehind && $0.isVoteAvailable }) { upToDate(.voteGranted, to: \.call) }
    TransitionRule(
      "4.1.votes-as-before", "§5.2",
      "A good log is not enough: everything that chapter 3 asks still holds."
    )
    .then(.replyTerm, is: \.after.currentTerm)
    .keeps(.log)
    .leavesHeartbeatTimerAlone()
    .then(ElectionTransitions.voting) {
      !$0.isCandidateBehind || $0.call.term < $0.before.currentTerm
    }
  }

  private static let rejectingVotes: [TransitionRule<RequestVote>] = transitionRules {
    TransitionRule.allow(
      "§6", "A server that hears from a leader may refuse all others, and stay in its term."
    )
    .when(\.staysWithLeader)
    TransitionRule.allow(
      "§5.2", "The candidate that has the vote already may get it again without being compared."
    )
    .when(\.repeatsVote)

    given(\.isCandidateBehind) {
      rejectionAdoptsTerm
        .when { $0.call.term > $0.before.currentTerm && $0.before.role != .follower }
        .then(.currentTerm, is: \.call.term)
        .then(.role, is: .follower)
        .keepsElectionTimerRunning()
      TransitionRule(
        "4.1.asks-about-the-log", "§5.4.1",
        "A candidate whose log is behind the voter's does not get its vote."
      )
      .when { $0.call.term > $0.before.currentTerm || $0.before.votedFor == nil }
      .then(.voteGranted, is: false)
      rejectionAdoptsTerm
        .when { $0.call.term > $0.before.currentTerm }
        .then(.currentTerm, is: \.call.term)
      TransitionRule(
        "4.1.refusal-changes-nothing", "§5.2",
        "Refusing a candidate for its log gives no vote away, and no timer more time."
      )
      .when { $0.call.term >= $0.before.currentTerm }
      .then(.voteGranted, is: false)
      .then(where: { $0.call.term > $0.before.currentTerm }) {
        $0.then(.votedFor, is: nil).keeps(.log).keepsElectionTimerRunning()
      }
      .then(where: { $0.call.term == $0.before.currentTerm }) {
        $0.keepsState().leavesElectionTimerAlone()
      }
    }
  }

  private static let rejectionAdoptsTerm = TransitionRule<RequestVote>(
    "4.1.refusal-follows-term", "§5.1",
    "A request that is refused for its log still carries a later term.")

  package static let startingElection: [TransitionRule<BecomeCandidateCall>] = transitionRules {
    given({ !$0.isSingleServer }) {
      TransitionRule(
        "4.1.request-tells-log", "§5.4.1",
        "A candidate tells the index and the term of its last entry."
      )
      .when { !$0.before.log.isEmpty }
      .then(.lastLogIndex, is: \.before.log.lastIndex)
      .then(.lastLogTerm, is: \.before.log.lastTerm)
      TransitionRule(
        "4.1.stands-as-before", "§5.2",
        "Standing is what it was in chapter 3, but for what the request says."
      )
      .then(ElectionTransitions.startingElection)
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
  /// What it takes the other log for, and how both end.
  var comparisonDescription: String {
    func end(_ term: Term, _ index: LogIndex) -> String {
      index == 0 ? "is empty" : "ends with an entry of term \(term) at index \(index)"
    }
    let request = call.request
    return
      "\(serverID) says that \(request.candidateID)'s log is \(output ? "" : "not ")up to date. It "
      + "\(end(request.lastLogTerm, request.lastLogIndex)), and \(serverID)'s own "
      + "\(end(before.log.lastTerm, before.log.lastIndex))."
  }
}

extension Transition<RequestVote> {
  /// The candidate's log is behind the voter's.
  var isCandidateBehind: Bool {
    (call.lastLogTerm, call.lastLogIndex) < (before.log.lastTerm, before.log.lastIndex)
  }

  /// By chapter 3's rules, it gets this vote.
  var isVoteAvailable: Bool {
    call.term > before.currentTerm
      || call.term == before.currentTerm && [nil, call.candidateID].contains(before.votedFor)
  }

  /// The candidate has this term's vote, and gets the same answer again.
  var repeatsVote: Bool {
    before.votedFor == call.candidateID && call.term == before.currentTerm && output.voteGranted
      && output.term == before.currentTerm && keepsState && keepsElectionTimerRunning
      && leavesHeartbeatTimerAlone
  }
}
