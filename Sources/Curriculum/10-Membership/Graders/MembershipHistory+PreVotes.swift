internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Tracing

/// The events in which S1 runs a pre-vote.
extension MembershipHistory {
  /// How the peers respond to one pre-vote. Times are in milliseconds.
  private struct Poll: Sendable {
    var grants: [ServerID: Int] = [:]
    /// When the grants amount to a quorum, or nil if they never do.
    var winTime: Int?
    /// A peer that rejects the request before any other replies, because it's in a higher term.
    var ahead: (peer: ServerID, term: Term)?
    /// Whether the peers that grant the pre-vote then grant their real votes.
    var votesArrive: Bool = false
    /// Describes what every peer does.
    var describe: @Sendable () -> [String] = { [] }
  }

  private func makePoll(using rng: inout SeededGenerator) -> Poll {
    var poll = Poll(grants: randomDelays(8, 8, 20, 60, using: &rng), votesArrive: !rng.oneIn(3))
    if latest.isJoint, rng.oneIn(2) {
      // A joint quorum can be a minority of all the servers, so try the smallest ones.
      var quorum = Set(peers + [1])
      for peer in peers.shuffled(using: &rng) where latest.isQuorum(quorum.subtracting([peer])) {
        quorum.remove(peer)
      }
      poll.grants = Dictionary(uniqueKeysWithValues: quorum.subtracting([1]).map { ($0, 20) })
    }
    let others = peers.filter { poll.grants[$0] == nil }
    if !others.isEmpty, !latest.isQuorum([1]), rng.oneIn(3) {
      poll.ahead = (rng.pick(from: others), Term(report.currentTerm.number + rng.pick(1, 2, 5)))
    }
    // A nonmember may or may not ask for pre-votes, so the replies mustn't change its state.
    if !isMember { poll.ahead = nil }
    poll.winTime = [0, 8, 20, 60].first { time in
      latest.isQuorum([1] + poll.grants.filter { $0.value <= time }.keys)
    }
    let silent = others.filter { $0 != poll.ahead?.peer && rng.oneIn(2) }
    let delay = rng.pick(6, 60)
    // A pre-vote doesn't raise the peer's term, so a grant can carry a lower one.
    let grantTerm = Term(max(0, report.currentTerm.number - rng.pick(0, 0, 1)))
    poll.describe = { [poll, peers] in
      peers.map { peer in
        if let time = poll.grants[peer] {
          return "\(peer), in term \(grantTerm), grants the pre-vote after \(time) ms"
        }
        if let ahead = poll.ahead, ahead.peer == peer {
          return "\(peer) replies first, with term \(ahead.term)"
        }
        return silent.contains(peer)
          ? "\(peer) is unreachable" : "\(peer) rejects S1 after \(delay) ms"
      }
    }
    script.value = { [poll] message, peer in
      let isGranted = poll.grants[peer] != nil
      if silent.contains(peer) || !(message.base is PreVote || poll.votesArrive) {
        return .unreachable(after: .milliseconds(delay))
      }
      guard message.base is PreVote else { return .vote(granted: isGranted) }
      let term = peer == poll.ahead?.peer ? poll.ahead?.term : isGranted ? grantTerm : nil
      let time = peer == poll.ahead?.peer ? 5 : poll.grants[peer] ?? delay
      return .init(requestType: PreVote.self, after: .milliseconds(time)) {
        PreVote.Reply(term: term ?? $0.term, voteGranted: isGranted)
      }
    }
    return poll
  }

  /// Calls `requestPreVotes()` or fires the election timer, and may interrupt S1 while it waits.
  func runPreVote(isTimeout: Bool, using rng: inout SeededGenerator) async throws {
    if isTimeout, isMember, !latest.isQuorum([1]), rng.oneIn(4) {
      candidacy = await server.becomeCandidate()
      report = await server.report
      history.record("S1 starts an election in term \(report.currentTerm), but gets no reply yet")
    }
    let (poll, before, count) = (makePoll(using: &rng), report, harness.network.sentRPCs.count)
    let trigger = isTimeout ? "S1's election timer fires" : "S1 calls `requestPreVotes()`"
    history.record(([trigger] + poll.describe()).joined(separator: "; "))
    let (start, result) = (now, TaskResults<(wins: Bool, time: Duration)>())
    if isTimeout {
      harness.fireElectionTimer()
      contact?.time = nil
    } else {
      harness.simulation.spawn { [self] in result[1] = (await server.requestPreVotes(), now - start)
      }
    }
    await harness.wait(for: .milliseconds(2))
    if !isTimeout { try checkRequests(after: count, hasWon: result[1]?.wins == true) }
    if isTimeout { try await history.expectSameVote(in: harness.server.report, as: before) }
    let asked: [ServerID] = peers
    var (expected, interruption) = (before, nil as RandomHistory.Property?)
    if poll.winTime != 0, await server.report.currentTerm == before.currentTerm {
      // Let the model know whatever S1 has persisted.
      try await save()
      _ = try await checkHearsLeader()
      interruption = try await interrupt(
        wasCandidate: isTimeout && before.role == .candidate, using: &rng)
      if isTimeout || interruption != nil { expected = report }
    }
    await harness.wait(for: .milliseconds(150))
    report = await server.report
    if !isTimeout, interruption == nil, poll.ahead == nil || poll.winTime == nil {
      try checkResult(result[1], of: poll, isFirst: count == 0)
    }
    if !isTimeout, !harness.network.sentRPCs[count...].contains(where: \.isInFlight) {
      try history.expect(
        result[1] != nil, .preVoteQuorum,
        "`requestPreVotes()` didn't return, although all of its requests had ended.", facts,
        expected: "true or false", actual: "still waiting")
    }
    // A new configuration can decide the result, and later replies may then be ignored.
    let isDecided: Bool = latest.isQuorum([1]) || !latest.isQuorum([1] + asked)
    // A timeout may abandon a stale pre-vote, and a canceled request has no reply.
    let isAbandoned: Bool =
      interruption != nil && (isTimeout || didCancelRequest(to: poll.ahead?.peer, after: count))
    let didIgnoreReply: Bool =
      (isDecided || isAbandoned) && report.currentTerm == expected.currentTerm
    if let term = poll.ahead?.term, term > expected.currentTerm, !didIgnoreReply {
      try history.expect(
        !isTimeout ? .higherTerm : poll.winTime == nil ? .stays : .abandons,
        "S1's state is wrong after a pre-vote reply with term \(term).",
        equal: ComparedValue("role", expected: .follower, actual: report.role),
        ComparedValue("currentTerm", expected: term, actual: report.currentTerm),
        ComparedValue("votedFor", expected: nil, server: report.votedFor))
    } else if let interruption {
      try expectState(
        expected, isTimeout ? interruption : .higherTerm,
        "The last event happened during the pre-vote, but S1 still acted on the result."
      )
    } else if isTimeout {
      try await checkElection(after: poll, from: before)
    } else {
      try expectState(before, .preVoteQuorum, "Running a pre-vote changed S1's state.")
    }
    try await save()
  }

  private func didCancelRequest(to peer: ServerID?, after count: Int) -> Bool {
    harness.network.sentRPCs.dropFirst(count).contains {
      $0.peer == peer && $0.cancellationTime != nil
    }
  }

  /// Makes the pre-vote in flight out of date, or doesn't and returns nil.
  ///
  /// - Parameter wasCandidate: Whether the pre-vote began because S1's election timed out.
  private func interrupt(wasCandidate: Bool, using rng: inout SeededGenerator) async throws
    -> RandomHistory.Property?
  {
    if wasCandidate, var candidacy, candidacy.term == report.currentTerm, rng.oneIn(2) {
      if report.role == .follower {
        // S1 has abandoned that election, so only a later timeout can make it the leader.
        candidacy = await server.becomeCandidate()
        self.candidacy = candidacy
        report = await server.report
        history.record("an overlapping call wins its pre-vote, and starts term \(candidacy.term)")
      }
      history.record("meanwhile, every peer's vote for term \(candidacy.term) arrives")
      for peer in peers { await receiveVote(from: peer, for: candidacy) }
      try await appendNoOp()
      return isLeader ? .alreadyLeader : nil
    }
    if rng.oneIn(5) { return try await sendEntries(using: &rng) ? .abandons : nil }
    guard rng.oneIn(6) else { return nil }
    try await requestVote(using: &rng)
    return .abandons
  }

  private func checkRequests(after count: Int, hasWon: Bool) throws {
    let sent = harness.network.sentRPCs.dropFirst(count)
    let expected = PreVote(
      term: report.currentTerm, candidateID: 1, lastLogIndex: LogIndex(terms.count),
      lastLogTerm: terms.last ?? 0)
    for rpc in sent {
      try history.expect(
        rpc.message == AnyMessage(expected), .question, "S1 sent \(rpc.peer) the wrong request.",
        expected: AnyMessage(expected).shortDescription, actual: rpc.message.shortDescription)
    }
    // With an earlier round's grants, a call can win and cancel its requests before they're sent.
    let isRepeat: Bool = harness.network.sentRPCs.prefix(count).contains {
      ($0.message.base as? PreVote)?.term == expected.term
    }
    let reusesGrants: Bool = hasWon && sent.isEmpty && isRepeat
    let property: RandomHistory.Property = reusesGrants ? .fromScratch : .question
    let summary: String =
      reusesGrants
      ? "`requestPreVotes()` returned true without asking any server in this round."
      : "S1 asked the wrong servers for pre-votes, or didn't ask them all concurrently."
    try history.expect(
      latest.isJoint ? .jointPreVote : property, summary, facts,
      equal: ComparedValue("asked", expected: Set(peers), actual: Set(sent.map(\.peer))) {
        $0.listed
      })
  }

  private func checkResult(_ result: (wins: Bool, time: Duration)?, of poll: Poll, isFirst: Bool)
    throws
  {
    let wins = poll.winTime != nil
    var property: RandomHistory.Property = isFirst || wins ? .preVoteQuorum : .fromScratch
    if !wins, 2 * poll.grants.count + 2 > latest.voters.count { property = .preVoteList }
    try history.expect(
      result?.wins == wins, latest.isJoint ? .jointPreVote : property,
      "`requestPreVotes()` didn't return \(wins).", facts, expected: "\(wins)",
      actual: result?.wins.description ?? "still waiting")
    guard let winTime = poll.winTime, let time = result?.time else { return }
    try history.expect(
      time < .milliseconds(winTime + 10), .promptly,
      "`requestPreVotes()` kept waiting with a quorum.",
      expected: "returns after \(winTime) ms", actual: "after \(ResultFormatter.describe(time))")
  }

  private func checkElection(after poll: Poll, from before: ServerReport) async throws {
    let starts = isMember && poll.winTime != nil
    var property: RandomHistory.Property = before.role == .candidate ? .standsAgain : .stands
    if !starts { property = .stays }
    if !latest.voters.contains(1) { property = .onlyMembers }
    // A candidate that loses the pre-vote may give up its candidacy.
    var role: Role = report.role == .follower ? .follower : before.role
    if starts { role = poll.votesArrive || latest.isQuorum([1]) ? .leader : .candidate }
    let term = starts ? before.currentTerm.next : before.currentTerm
    try history.expect(
      latest.isJoint ? .jointElection : property,
      "S1 should \(starts ? "have started an election" : "only have restarted its timer").", facts,
      equal: ComparedValue("currentTerm", expected: term, actual: report.currentTerm),
      ComparedValue("role", expected: role, actual: report.role),
      ComparedValue("votedFor", expected: starts ? 1 : before.votedFor, server: report.votedFor))
    if isMember { try expectRunningTimer() }
    if starts {
      candidacy = RequestVote(
        term: term, candidateID: 1, lastLogIndex: before.log.lastIndex,
        lastLogTerm: before.log.lastTerm)
      try await saveOwnEntries()
      report = await server.report
      try await appendNoOp()
    }
  }
}
