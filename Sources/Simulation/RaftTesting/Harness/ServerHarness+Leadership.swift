internal import Contracts
internal import Grading
package import Raft
internal import Simulator

/// The terms in which a harness has seen its server lead.
struct LeadershipRecord: Sendable {
  /// When the server was first seen to have stepped down, and the most that it had committed.
  struct StepDown: Sendable {
    let time: Duration
    let commitIndex: LogIndex
  }

  /// When the server was first seen as the leader of each term.
  var wins: [Term: Duration] = [:]
  var stepDowns: [Term: StepDown] = [:]
  /// The term that the server led when it was last seen, if any.
  var ledTerm: Term?
  var checkedRequestCount: Int = 0
}

extension ServerHarness {
  /// Records the server's role, for `findRequestSentWithoutLeading(grace:)`.
  ///
  /// The harness does this before and after each `invoke`. Call it yourself after a win that comes
  /// from calling the server directly, or in the middle of an `invoke` that also ends that term.
  package func noteRole(in report: ServerReport) {
    noteRole(in: report, commitIndexAsLeader: report.commitIndex)
  }

  func noteRole(in report: ServerReport, commitIndexAsLeader: LogIndex) {
    let ledTerm: Term? = report.role == .leader ? report.currentTerm : nil
    let previous: Term? = leadership.value.ledTerm
    guard ledTerm != previous else { return }
    if let previous {
      leadership.value.stepDowns[previous] = LeadershipRecord.StepDown(
        time: simulation.now, commitIndex: commitIndexAsLeader)
    }
    if let ledTerm { leadership.value.wins[ledTerm] = simulation.now }
    leadership.value.ledTerm = ledTerm
  }

  /// Returns the first AppendEntries or InstallSnapshot that the server didn't build as a leader.
  ///
  /// Such a request has a term that the server never won, has contents from after that term, or is
  /// sent long after the server stepped down. Each call looks only at the requests since the last
  /// one, so make it after every event:
  ///
  ///     try history.expect(no: await harness.findRequestSentWithoutLeading(), .ownTerm)
  ///
  /// - Parameter grace: How long a request that a leader built may wait to be sent. If the server
  ///   has a disk, allow for its slowest fsync.
  package func findRequestSentWithoutLeading(grace: Duration = .milliseconds(10)) async -> Finding?
  {
    findRequestSentWithoutLeading(given: await server.report, grace: grace)
  }

  /// Like `findRequestSentWithoutLeading(grace:)`, for a caller that has just read the report.
  ///
  /// - Parameter grace: Nil if a request may wait any time, as it does in a queue or for a retry.
  package func findRequestSentWithoutLeading(
    given report: ServerReport, grace: Duration? = .milliseconds(10)
  ) -> Finding? {
    noteRole(in: report)
    let rpcs: [SentRPC<AnyMessage>] = network.sentRPCs
    let start: Int = leadership.value.checkedRequestCount
    leadership.value.checkedRequestCount = rpcs.count
    for rpc in rpcs[start...] {
      guard let (flaw, expected) = flaw(in: rpc, grace: grace) else { continue }
      let won: [String] = leadership.value.wins.keys.sorted().map(\.description)
      return Finding(
        summary: "\(id) sent \(rpc.peer) \(flaw).",
        facts: [Fact("terms won", won.isEmpty ? "none" : won.joined(separator: ", "))],
        expected: expected, actual: rpc.message.description(hasLog: network.hasLog), time: rpc.time)
    }
    return nil
  }

  private func flaw(
    in rpc: SentRPC<AnyMessage>, grace: Duration?
  ) -> (description: String, expected: String)? {
    guard let request = LeaderRequest(rpc.message) else { return nil }
    let term: Term = request.term
    let stepDown: LeadershipRecord.StepDown? = leadership.value.stepDowns[term]
    let hasWon: Bool = leadership.value.wins[term] != nil || wasElected(in: term)
    if let flaw = request.flaw(hasWonTerm: hasWon, finalCommitIndex: stepDown?.commitIndex) {
      return flaw
    }
    guard let stepDown else { return nil }
    // Once the server leads again, repeating an old request is no worse than a duplicated message.
    let hasWonAgain: Bool = leadership.value.wins.contains { $0.key > term && $0.value <= rpc.time }
    guard let grace, rpc.time > stepDown.time + grace, !hasWonAgain else { return nil }
    let delay: String = ResultFormatter.describe(rpc.time - stepDown.time)
    return ("a request for term \(term), \(delay) after it had stepped down", "no request")
  }

  /// Whether the scripted peers elected the server, which may have stepped down unobserved since.
  private func wasElected(in term: Term) -> Bool {
    let grants: [SentRPC<AnyMessage>] = network.sentRPCs.filter {
      $0.message.term == term && $0.replyTime != nil
        && ($0.scriptedReply?.base as? RequestVote.Reply)?.voteGranted == true
    }
    // A configuration can be smaller than the harness's cluster.
    if State.self is any MembershipContract.Type { return !grants.isEmpty }
    return Quorum(of: peers.count + 1).isReached(by: Set(grants.map(\.peer)).count + 1)
  }
}
