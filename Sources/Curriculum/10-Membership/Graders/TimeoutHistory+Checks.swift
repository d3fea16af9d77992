internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Tracing

/// What must hold after every event of a `TimeoutHistory`.
extension TimeoutHistory {
  /// The longest that a request may take to go out, because it waits for an fsync.
  private static var sendDelay: Duration { .milliseconds(2) }

  func checkEverything() async throws {
    let before: ServerReport = report
    report = await harness.server.report
    let sent: [SentRPC<AnyMessage>] = harness.network.sentRPCs
    for call in calls where call.result == true { try checkSuccess(of: call, sent: sent) }
    calls.removeAll { $0.result != nil }
    guard case .timeout = trigger else { return }
    try history.expectSameVote(in: report, as: before)
    for index in checkedRequestCount..<sent.count {
      let rpc: SentRPC<AnyMessage> = sent[index]
      if rpc.message.base is PreVote { try checkTiming(of: rpc, earlier: sent[..<index]) }
      if rpc.message.base is RequestVote { try checkElection(begunBy: rpc, sent: sent) }
    }
    checkedRequestCount = sent.count
    try history.expect(no: await harness.findRequestSentWithoutLeading(), .leadsOwnTerm)
    try checkLeadership(since: before)
    try history.expect(
      harness.timers.election.isRunning, .timerRuns, "S1 didn't restart its election timer.",
      expected: "timer running", actual: "timer stopped")
  }

  func expectSuccess(within limit: Duration) throws {
    let time: String = ResultFormatter.describe(limit)
    guard case .timeout = trigger else {
      return try history.expect(
        hasSucceeded, .preVotesRecover,
        "A quorum would have granted S1's pre-votes, but no call returned true within \(time).",
        lastRequestFacts, expected: "true", actual: calls.isEmpty ? "false" : "still waiting")
    }
    try history.expect(
      hasSucceeded, .recovers,
      "A quorum would have voted for S1, but it didn't become their leader within \(time).",
      lastRequestFacts, expected: "leader",
      actual: "\(report.role.rawValue) in term \(report.currentTerm)")
  }

  private var lastRequestFacts: [Fact] {
    let last: SentRPC<AnyMessage>? = harness.network.sentRPCs.last { $0.message.base is PreVote }
    let text: String? = last.map {
      "for term \($0.message.term), \(ResultFormatter.describe(now - $0.time)) ago"
    }
    return [Fact("S1's term", "\(report.currentTerm)"), Fact("last pre-vote", text ?? "none")]
  }

  /// Returns the most servers, including S1, that had granted a single pre-vote by `time`.
  ///
  /// A pre-vote asks every peer at once. Any other request is a retry, which may be part of any.
  private func supporters(
    among grants: [ElectionPeers.Grant], by time: Duration, sent: [SentRPC<AnyMessage>]
  ) -> Set<ServerID> {
    var retried: Set<ServerID> = [1]
    var rounds: [Set<ServerID>] = []
    let arrived: [ElectionPeers.Grant] = grants.filter { $0.arrivalTime <= time }
    for grant in arrived {
      func isInRound(_ sendTime: Duration) -> Bool {
        (grant.sendTime - Self.sendDelay...grant.sendTime + Self.sendDelay).contains(sendTime)
      }
      let asked = sent.filter { isInRound($0.time) && $0.message.base is PreVote }.map(\.peer)
      if Set(asked).count < peers.ids.count {
        retried.insert(grant.peer)
      } else {
        rounds.append(Set(arrived.filter { isInRound($0.sendTime) }.map(\.peer)))
      }
    }
    return rounds.map(retried.union).max { $0.count < $1.count } ?? retried
  }

  private func checkSuccess(of call: PreVoteCall, sent: [SentRPC<AnyMessage>]) throws {
    let grants: [ElectionPeers.Grant] = peers.grants.filter { $0.sendTime >= call.start }
    let servers: Set<ServerID> = supporters(among: grants, by: now, sent: sent)
    try history.expect(
      quorum.isReached(by: servers.count), .overlappingPreVotes,
      "The call at \(ResultFormatter.describe(call.start)) returned true, but no quorum had "
        + "granted one set of its requests.", [Fact("granted by", servers.listed)],
      expected: "false, or still waiting", actual: "true")
    hasWonPreVote = true
  }

  private func checkElection(begunBy rpc: SentRPC<AnyMessage>, sent: [SentRPC<AnyMessage>]) throws {
    let term: Term = rpc.message.term
    // A candidate may resend its request, so only the first one marks the start of the election.
    let first = sent.first { $0.message.term == term && $0.message.base is RequestVote }
    guard first?.time == rpc.time, first?.peer == rpc.peer else { return }
    let grants: [ElectionPeers.Grant] = peers.grants.filter { $0.term.next == term }
    let servers: Set<ServerID> = supporters(among: grants, by: rpc.time, sent: sent)
    try history.expect(
      quorum.isReached(by: servers.count), .overlappingTimeouts,
      "S1 started an election, but no quorum had granted one pre-vote in the term before it.",
      [Fact("granted by", servers.listed)], expected: "no election", actual: "term \(term)")
    guard let contact = contacts.last(where: { $0.term.next == term }) else { return }
    let silence: Duration = rpc.time - contact.time
    try history.expect(
      silence >= Self.minimumTimeout, .abandons,
      "S1 started an election only \(ResultFormatter.describe(silence)) after it heard from its "
        + "leader.", expected: "term \(contact.term)", actual: "term \(term)")
  }

  /// Checks that a pre-vote was started by a timeout, or by the end of an earlier pre-vote.
  private func checkTiming(of rpc: SentRPC<AnyMessage>, earlier: ArraySlice<SentRPC<AnyMessage>>)
    throws
  {
    let recent: ClosedRange<Duration> = rpc.time - Self.sendDelay...rpc.time
    if triggerTimes.last(where: { $0 <= rpc.time }).map(recent.contains) == true { return }
    let ended: [SentRPC<AnyMessage>] = earlier.filter {
      ($0.replyTime ?? $0.timeoutTime ?? $0.cancellationTime).map(recent.contains) == true
    }
    let isAfterElection: Bool =
      ended.contains { $0.message.base is RequestVote }
      && !ended.contains { $0.message.base is PreVote }
    try history.expect(
      !isAfterElection, .doesNotAwaitElection,
      "S1 put off a pre-vote until the vote requests of its last election had ended.",
      expected: "a pre-vote when the timer fires, or none",
      actual: "a pre-vote at \(ResultFormatter.describe(rpc.time))")
  }

  /// Checks that a leader steps down only for a higher term, or at a timeout of its own term.
  private func checkLeadership(since before: ServerReport) throws {
    let isSameTerm: Bool = before.currentTerm == report.currentTerm
    if before.role == .leader, report.role != .leader, isSameTerm, let leadershipStart {
      try history.expect(
        triggerTimes.contains { $0 >= leadershipStart }, .alreadyLeader,
        "S1 stepped down without a higher term, although its timer hadn't fired since it won.",
        expected: "leader", actual: report.role.rawValue)
    }
    if report.role == .leader, before.role != .leader || !isSameTerm { leadershipStart = now }
  }
}

extension RandomHistory {
  /// Checks that a server that wasn't the leader still has any vote that it cast in this term.
  func expectSameVote(in report: ServerReport, as before: ServerReport) throws {
    guard before.role != .leader, before.votedFor != nil, report.currentTerm == before.currentTerm
    else { return }
    try expect(
      .timeoutKeepsVote,
      "S1 was a \(before.role.rawValue) in term \(before.currentTerm), and changed its vote "
        + "without leaving that term.",
      equal: ComparedValue("votedFor", expected: before.votedFor, server: report.votedFor))
  }
}

extension RandomHistory.Property {
  static let preVotesRecover: Self = Self(
    "Whatever happened during earlier calls, a pre-vote soon succeeds once a quorum is willing.",
    section: "dissertation, §9.6", ids: ["10.7.recovers"], in: "requestPreVotes")
  static let recovers: Self = Self(
    "Whatever happened during earlier timeouts, a server soon leads once a quorum is willing.",
    section: "dissertation, §9.6", ids: ["10.8.recovers"], in: "electionTimeoutElapsed",
    "requestPreVotes")
  static let doesNotAwaitElection: Self = Self(
    "A timeout doesn't wait for an earlier election, or two candidates could keep tying.",
    section: "§5.2", ids: ["10.8.split-vote"], in: "electionTimeoutElapsed")
  static let leadsOwnTerm: Self = Self(
    "A server sends a leader's requests only for a term that it won.", section: "§5.2",
    in: "electionTimeoutElapsed")
}
