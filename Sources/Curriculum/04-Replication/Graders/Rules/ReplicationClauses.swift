internal import Contracts
internal import Curriculum03
internal import Lab
package import Raft
package import RaftLab
internal import Simulator

/// Raft's rules of the log (§5.3, §5.4), as a server is asked about them.
///
/// To add a rule, put a `Clause` into the list for its call, here or in a file beside this one. The
/// first clause that applies and does not hold is the verdict; its name says which step asks for
/// it. It is tried in those of that step's situations to which it applies. Then add a mistake that
/// breaks it to Tests/Mutants/04-Replication.md: `certify 4` shows whether it is found.
///
/// Every closure gets a `Turn`: the server `had` a report, `got` a call, `said` an answer, and
/// `has` a report now.
/// - `when { … }` picks situations, and `ifThen { … }` picks outcomes. Neither demands anything.
/// - `then(.log, is:)` and `keeps(.log)` demand the value of a `Field`, which a verdict can show.
///   Every call has `.currentTerm`, `.votedFor`, `.role`, `.leader`, `.votes`, `.log`,
///   `.commitIndex` and `.lastApplied`. `keepsState()` demands that none of Figure 2 changes.
/// - `then { … }` demands anything else.
/// - `Clause.may` allows what a clause after it would refuse.
package enum ReplicationClauses {
  // MARK: - 4.1 The election restriction

  package static let comparing: [Clause<Comparison>] = upToDate(.answer, to: \.got.request)
    .map { $0.told(\.comparison) }

  /// Which of two logs is more up to date, in whatever way the server says it.
  @ListBuilder<Clause<Got>>
  private static func upToDate<Got>(
    _ answer: Field<Got, Bool>, to request: @escaping @Sendable (Turn<Got>) -> RequestVote
  ) -> [Clause<Got>] {
    Clause(
      "4.1.later-last-term-wins", "§5.4.1",
      "The log whose last entry has the later term is more up to date, however short it is."
    )
    .when { request($0).lastLogTerm != $0.had.log.lastTerm }
    .then(answer) { request($0).lastLogTerm > $0.had.log.lastTerm }
    Clause(
      "4.1.longer-log-wins", "§5.4.1",
      "Of two logs that end with the same term, the longer is more up to date."
    )
    .when { request($0).lastLogTerm == $0.had.log.lastTerm }
    .when { request($0).lastLogIndex != $0.had.log.lastIndex }
    .then(answer) { request($0).lastLogIndex > $0.had.log.lastIndex }
    Clause(
      "4.1.equal-logs", "§5.4.1",
      "A candidate's log that is just as up to date as the voter's own will do."
    )
    .when { request($0).lastLogTerm == $0.had.log.lastTerm }
    .when { request($0).lastLogIndex == $0.had.log.lastIndex }
    .then(answer, is: true)
  }

  package static let voting: [Clause<RequestVote>] = clauses {
    Clause(
      "4.1.keeps-log", "§5.3",
      "A leader that is asked for its vote keeps its log, even if it stops leading."
    )
    .when { $0.had.role == .leader }
    .keeps(.log)
    refusing
    given({ !$0.isBehind && $0.isDue }) { upToDate(.voteGranted, to: \.got) }
    Clause(
      "4.1.votes-as-before", "§5.2",
      "A good log is not enough: everything that chapter 3 asks still holds."
    )
    .then(.replyTerm, is: \.has.currentTerm)
    .keeps(.log)
    .keepsBeating()
    .then(ElectionClauses.voting) { !$0.isBehind || $0.got.term < $0.had.currentTerm }
  }

  private static let refusing: [Clause<RequestVote>] = clauses {
    Clause.may(
      "§6", "A server that hears from a leader may refuse all others, and stay in its term."
    )
    .when(\.declines)
    Clause.may(
      "§5.2", "The candidate that has the vote already may get it again without being compared."
    )
    .when(\.repeatsVote)

    given(\.isBehind) {
      refusalFollowsTerm
        .when { $0.got.term > $0.had.currentTerm && $0.had.role != .follower }
        .then(.currentTerm, is: \.got.term)
        .then(.role, is: .follower)
        .waits()
      Clause(
        "4.1.asks-about-the-log", "§5.4.1",
        "A candidate whose log is behind the voter's does not get its vote."
      )
      .when { $0.got.term > $0.had.currentTerm || $0.had.votedFor == nil }
      .then(.voteGranted, is: false)
      refusalFollowsTerm
        .when { $0.got.term > $0.had.currentTerm }
        .then(.currentTerm, is: \.got.term)
      Clause(
        "4.1.refusal-changes-nothing", "§5.2",
        "Refusing a candidate for its log gives no vote away, and no timer more time."
      )
      .when { $0.got.term >= $0.had.currentTerm }
      .then(.voteGranted, is: false)
      .then(where: { $0.got.term > $0.had.currentTerm }) {
        $0.then(.votedFor, is: nil).keeps(.log).waits()
      }
      .then(where: { $0.got.term == $0.had.currentTerm }) { $0.keepsState().keepsWaiting() }
    }
  }

  private static let refusalFollowsTerm = Clause<RequestVote>(
    "4.1.refusal-follows-term", "§5.1",
    "A request that is refused for its log still carries a later term.")

  package static let standing: [Clause<Stand>] = clauses {
    given({ !$0.isAlone }) {
      Clause(
        "4.1.request-tells-log", "§5.4.1",
        "A candidate tells the index and the term of its last entry."
      )
      .when { !$0.had.log.isEmpty }
      .then(.lastLogIndex, is: \.had.log.lastIndex)
      .then(.lastLogTerm, is: \.had.log.lastTerm)
      Clause(
        "4.1.stands-as-before", "§5.2",
        "Standing is what it was in chapter 3, but for what the request says."
      )
      .then(ElectionClauses.standing)
      .keeps(.log)
      .keeps(.commitIndex)
    }
    winning(ElectionClauses.standing, when: \.isAlone)
  }
}

extension Field where Got == Stand {
  static var lastLogIndex: Field<Got, LogIndex> { .init(said: "lastLogIndex") { $0.lastLogIndex } }
  static var lastLogTerm: Field<Got, Term> { .init(said: "lastLogTerm") { $0.lastLogTerm } }
}

extension Turn<Comparison> {
  /// What it takes the other log for, and how both end.
  var comparison: String {
    func end(_ term: Term, _ index: LogIndex) -> String {
      index == 0 ? "is empty" : "ends with an entry of term \(term) at index \(index)"
    }
    let request = got.request
    return "\(me) says that \(request.candidateID)'s log is \(said ? "" : "not ")up to date. It "
      + "\(end(request.lastLogTerm, request.lastLogIndex)), and \(me)'s own "
      + "\(end(had.log.lastTerm, had.log.lastIndex))."
  }
}

extension Turn<RequestVote> {
  /// The candidate's log is behind the voter's.
  var isBehind: Bool {
    (got.lastLogTerm, got.lastLogIndex) < (had.log.lastTerm, had.log.lastIndex)
  }

  /// By chapter 3's rules, it gets this vote.
  var isDue: Bool {
    got.term > had.currentTerm
      || got.term == had.currentTerm && [nil, got.candidateID].contains(had.votedFor)
  }

  /// The candidate has this term's vote, and gets the same answer again.
  var repeatsVote: Bool {
    had.votedFor == got.candidateID && got.term == had.currentTerm && said.voteGranted
      && said.term == had.currentTerm && keepsState && isWaiting && keepsBeating
  }
}
