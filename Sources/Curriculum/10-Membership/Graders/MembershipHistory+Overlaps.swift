internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Tracing

/// How the peers respond to one of two pre-votes that are in flight at the same time.
private struct Attempt: Sendable {
  enum Answer: Sendable { case grant, rejection, timeout }

  /// Each peer's answer, and how many milliseconds it takes.
  var answers: [ServerID: (answer: Answer, delay: Int)] = [:]

  func peers(answering answer: Answer) -> Set<ServerID> {
    Set(answers.keys.filter { answers[$0]?.answer == answer })
  }

  var description: String {
    answers.sorted { $0.key < $1.key }.map { peer, plan in
      switch plan.answer {
      case .grant: "\(peer) grants it after \(plan.delay) ms"
      case .rejection: "\(peer) rejects it after \(plan.delay) ms"
      case .timeout: "the request to \(peer) times out after \(plan.delay) ms"
      }
    }.joined(separator: ", ")
  }

  /// No real vote ever arrives, so a server that starts an election remains a candidate.
  func reply(to message: AnyMessage, from peer: ServerID) -> ScriptedPeers.Reply {
    guard message.base is PreVote, let plan = answers[peer] else { return .unreachable() }
    let delay: Duration = .milliseconds(plan.delay)
    if plan.answer == .timeout { return .unreachable(after: delay) }
    return ScriptedPeers.Reply(requestType: PreVote.self, after: delay) { request in
      PreVote.Reply(term: request.term, voteGranted: plan.answer == .grant)
    }
  }
}

/// Two pre-votes, and what happened between their starts.
private struct Overlap {
  let first: Attempt
  let second: Attempt
  let firstTerm: Term
  let secondTerm: Term
  let firstConfiguration: Configuration
  /// Whether the second call sent requests without waiting for the first.
  let didAskAtOnce: Bool
  /// The peers that S1 has asked since the second call began, by the term in which it asked.
  let asked: [Term: Set<ServerID>]
  /// What the second call of `requestPreVotes` returned, if the history called it directly.
  let result: Bool?

  var facts: [Fact] {
    let grants: Set<ServerID> = second.peers(answering: .grant)
    let outcome: String =
      asked[secondTerm] == nil ? "sent no requests in that term" : "granted by \(grants.listed)"
    return [
      Fact("call 1", "in term \(firstTerm), granted by \(first.peers(answering: .grant).listed)"),
      Fact("call 2", "in term \(secondTerm), \(outcome)"),
    ]
  }
}

/// The event in which S1 starts a pre-vote while the previous one is still waiting for replies.
extension MembershipHistory {
  /// The time between the two calls, which is a little over the minimum election timeout.
  private static var gap: Duration { .milliseconds(160) }

  private var needsGrants: Bool { !isLeader && isMember && !latest.isQuorum([1]) }

  /// Ends the history, because the model doesn't follow whichever call goes on to an election.
  func overlapPreVotes(isTimeout: Bool, using rng: inout SeededGenerator) async throws {
    guard Situation.isReached("S1 needs a peer's pre-vote", if: needsGrants) else { return }
    let first: Attempt = makeFirstAttempt(using: &rng)
    let firstTerm: Term = report.currentTerm
    let firstConfiguration: Configuration = latest
    _ = await start(first, number: 1, isTimeout: isTimeout)
    try await save()
    if rng.oneIn(3) {
      try await requestVote(using: &rng)
    } else if rng.oneIn(2) {
      _ = try await sendEntries(using: &rng)
    }
    guard needsGrants else { return }
    await harness.wait(for: Self.gap)

    let second: Attempt = makeAttempt(delays: [8, 60, 100, 200], using: &rng)
    let secondTerm: Term = report.currentTerm
    let sentCount: Int = harness.network.sentRPCs.count
    let result: SharedVariable<Bool?> = await start(second, number: 2, isTimeout: isTimeout)
    let didAskAtOnce: Bool = harness.network.sentRPCs.count > sentCount
    // That's long enough for the calls to take turns, even if each one waits out an election.
    await harness.wait(for: .seconds(3))
    report = await server.report
    var asked: [Term: Set<ServerID>] = [:]
    for rpc in harness.network.sentRPCs.dropFirst(sentCount) where rpc.message.base is PreVote {
      asked[rpc.message.term, default: []].insert(rpc.peer)
    }
    let overlap = Overlap(
      first: first, second: second, firstTerm: firstTerm, secondTerm: secondTerm,
      firstConfiguration: firstConfiguration, didAskAtOnce: didAskAtOnce, asked: asked,
      result: result.value)
    if isTimeout { try checkElection(after: overlap) } else { try checkResult(of: overlap) }
  }

  private func makeAttempt(delays: [Int], using rng: inout SeededGenerator) -> Attempt {
    var attempt = Attempt()
    for peer in peers {
      attempt.answers[peer] = (
        rng.pick(.grant, .grant, .rejection, .timeout), rng.pick(from: delays)
      )
    }
    return attempt
  }

  /// Returns an attempt that's still undecided when the second one starts.
  private func makeFirstAttempt(using rng: inout SeededGenerator) -> Attempt {
    var attempt: Attempt = makeAttempt(delays: [190, 240, 300], using: &rng)
    let granting: [ServerID] = attempt.peers(answering: .grant).sorted()
    if let peer = granting.first, peers.count > 1, !latest.isQuorum([1, peer]), rng.oneIn(2) {
      attempt.answers[peer]?.delay = 20
    }
    return attempt
  }

  private func start(_ attempt: Attempt, number: Int, isTimeout: Bool) async
    -> SharedVariable<Bool?>
  {
    let function: String = isTimeout ? "electionTimeoutElapsed" : "requestPreVotes"
    let time: String = number == 1 ? "" : "\(ResultFormatter.describe(Self.gap)) later, "
    history.record("\(time)call \(number) of `\(function)()` begins: \(attempt.description)")
    script.value = { attempt.reply(to: $0, from: $1) }
    let result = SharedVariable<Bool?>(nil)
    if isTimeout {
      harness.fireElectionTimer()
      contact?.time = nil
    } else {
      harness.simulation.spawn { [server] in result.value = await server.requestPreVotes() }
    }
    await harness.wait(for: .milliseconds(2))
    return result
  }

  /// Checks only the second call, since an answer may abandon the first.
  private func checkResult(of overlap: Overlap) throws {
    let wins: Bool = latest.isQuorum(overlap.second.peers(answering: .grant).union([1]))
    guard overlap.result != wins else { return }
    let problem: String =
      if overlap.asked.isEmpty {
        "sent no requests of its own"
      } else if wins {
        "should have succeeded, because a quorum granted its own requests"
      } else {
        "should have failed, because no quorum granted its own requests"
      }
    try history.expect(
      false, .overlappingPreVotes,
      "Call 2 of `requestPreVotes()` began while call 1 was waiting, and \(problem).",
      [facts[0]] + overlap.facts, expected: "call 2 returns \(wins)",
      actual: overlap.result.map { "call 2 returned \($0)" } ?? "still waiting")
  }

  private func checkElection(after overlap: Overlap) throws {
    let secondGrants: Set<ServerID> = overlap.second.peers(answering: .grant)
    // If the first call retries a request, it gets the same answer as the second call.
    let retried: Set<ServerID> = overlap.first.peers(answering: .timeout).intersection(secondGrants)
    let firstGrants: Set<ServerID> = overlap.first.peers(answering: .grant).union(retried + [1])
    let isFirstValid: Bool =
      overlap.firstTerm == overlap.secondTerm
      && (latest.isQuorum(firstGrants) || overlap.firstConfiguration.isQuorum(firstGrants))
    // The second call may have waited for the first, so what counts is whether it asked at all.
    func winsPreVote(in term: Term) -> Bool {
      guard let asked = overlap.asked[term] else { return false }
      return latest.isQuorum(secondGrants.intersection(asked).union([1]))
    }
    // A retry by the first call goes only to some of the peers.
    let didAsk: Bool = overlap.didAskAtOnce || overlap.asked[overlap.secondTerm] == Set(peers)
    let mustStart: Bool = didAsk && latest.isQuorum(secondGrants.union([1]))
    let mayStart: Bool = isFirstValid || winsPreVote(in: overlap.secondTerm)
    let starts: Bool = mustStart || mayStart && report.currentTerm > overlap.secondTerm
    var term: Term = starts ? overlap.secondTerm.next : overlap.secondTerm
    // If its turn came after the first call's election, it's like a timeout during that election.
    let asksAsCandidate: Bool = starts && !overlap.didAskAtOnce && overlap.asked[term] != nil
    if asksAsCandidate, winsPreVote(in: term), report.currentTerm > term { term = term.next }

    var problem: String = "S1 should have started exactly one election"
    if !starts {
      let reason: String =
        if overlap.firstTerm == overlap.secondTerm {
          "neither call had a quorum"
        } else {
          "call 1 was from an old term and call 2 had no quorum"
        }
      problem = "S1 started an election, although \(reason)"
    }
    let summary: String = "Call 2 of `electionTimeoutElapsed()` began while call 1 was waiting."
    try history.expect(
      .overlappingTimeouts, "\(summary) \(problem).", [facts[0]] + overlap.facts,
      equal: ComparedValue("currentTerm", expected: term, actual: report.currentTerm))
    try history.expect(
      !starts || asksAsCandidate || report.role == .candidate, .overlappingTimeouts,
      "\(summary) One of them started an election, which the other then undid.", overlap.facts,
      expected: "candidate", actual: report.role.rawValue)
    try expectRunningTimer()
  }
}

extension RandomHistory.Property {
  static let overlappingPreVotes: Self = Self(
    "Calls can overlap, so each one sends its own requests and counts only their replies.",
    section: "dissertation, §9.6", ids: ["10.7.overlapping-calls"], in: "requestPreVotes")
  static let overlappingTimeouts: Self = Self(
    "When timeouts overlap, each acts only on its own pre-vote, in the term in which that began.",
    section: "dissertation, §9.6", ids: ["10.8.overlapping-timeouts"], in: "electionTimeoutElapsed",
    "requestPreVotes")
}
