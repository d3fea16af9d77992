internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Tracing

extension ReadHistory {
  /// Starts one of the calls that this step and stage allow, if any.
  ///
  /// - Parameter kind: The call to make, or nil for a random one.
  func startCall(_ kind: ReadCall.Kind? = nil) async throws {
    if step < 3 || stage == .nonLeader && isLeader { return }
    if !stage.allowsOverlap, !calls.isEmpty { return }
    let call = ReadCall(
      kind ?? drawCall(), report: report, start: (now, round, network.sentCount, stores.count - 1))
    callCount += 1
    (call.number, call.isUnrecorded) = (callCount, isQuiet)
    call.hasPredecessor = !calls.isEmpty
    call.isQueued = !calls.isEmpty || confirmedRound < round
    for other in calls { other.hasCompetition = true }
    for rpc in acknowledged.values { call.note(rpc.reply, to: rpc, lease: lease) }
    if case .readIndex(let request) = call.kind {
      // The sender was in its term after its own read began. A stale request may be rejected.
      if request.term == report.currentTerm { call.witnesses.insert(request.followerID) }
      call.mayFail = request.term != report.currentTerm
      for other in calls { other.precedesRequest = true }
      record(
        "\(request.followerID)'s ReadIndex request for term \(request.term) reaches S1 "
          + "(call \(callCount)).")
    } else {
      record("A client calls \(call.name) on S1 (call \(callCount)).")
    }
    calls.append(call)
    history.simulation.spawn { [server] in await call.run(on: server!) }
    let lastIndex = log.lastIndex
    let timerEffect = try await runTasks()
    try expect(
      log.lastIndex == lastIndex, .addsNothing, call, "appended to S1's log.",
      expected: "last index \(lastIndex)", actual: "last index \(log.lastIndex)")
    // A single server is a quorum, so it may restart the timer whenever it starts a round.
    try history.expect(
      step < 5 || peers.isEmpty || timerEffect == nil
        || report.currentTerm > call.report.currentTerm,
      .keepsTimer, "\(call.name) changed S1's election timer.", expected: "timer unchanged",
      actual: "timer \(timerEffect.shortDescription)")
  }

  private func drawCall() -> ReadCall.Kind {
    if step == 3 || stage == .leadershipChecks { return .confirmLeadership }
    let key = rng.pick("a", "a", "a", "b")
    if step >= 6, !isLeader, !rng.oneIn(step == 6 ? 4 : 2) { return .followerRead(key: key) }
    if step >= 6, !peers.isEmpty, !rng.oneIn(3), let peer = models[rng.pick(from: peers)] {
      // The request may have been delayed, or come from a peer that has moved on to a higher term.
      let terms = termsWon.filter { $0 == peer.term || $0 < min(peer.term, report.currentTerm) }
      if peer.term > report.currentTerm, !termsWon.isEmpty, rng.oneIn(3) {
        return .readIndex(ReadIndex(term: peer.term, followerID: peer.id))
      } else if let last = terms.last {
        let term = rng.pick(last, last, rng.pick(from: terms))
        return .readIndex(ReadIndex(term: term, followerID: peer.id))
      }
    }
    return rng.oneIn(step == 4 ? 8 : 2) ? .confirmLeadership : .read(key: key)
  }

  /// Throws a violation of `rule` unless the condition is true. `problem` follows the call's name.
  private func expect(
    _ condition: Bool, _ rule: CallRule, _ call: ReadCall, _ problem: @autoclosure () -> String,
    _ facts: @autoclosure () -> [Fact] = [], expected: @autoclosure () -> String,
    actual: @autoclosure () -> String? = nil
  ) throws {
    if condition { return }
    let subject = call.isUnrecorded ? "One of the new reads" : "Call \(call.number)"
    try history.expect(
      false, rule.property(for: call.kind), "\(subject), \(call.name), \(problem())",
      facts() + roundFacts, expected: expected(), actual: actual() ?? call.resultDescription)
  }

  /// What a leader's unrecorded rounds have led to.
  private var roundFacts: [Fact] {
    guard isQuiet, isLeader, !peers.isEmpty else { return [] }
    let rounds: [String] = peers.map { peer in
      "\(peer): " + (answered[peer].map { "round \($0)" } ?? "none")
    }
    return [
      Fact("last round sent", "\(round)"),
      Fact("last acknowledged", rounds.joined(separator: ", ")),
    ]
  }

  /// Checks a call that has just returned. `before` is S1's state before the latest event.
  func expectValidResult(of call: ReadCall, before: ServerReport) throws {
    let term = call.report.currentTerm
    if case .index(let reply) = call.result {
      try history.expect(
        (term...report.currentTerm).contains(reply.term), .repliesWithTerm,
        "Call \(call.number), \(call.name), didn't reply with S1's term.",
        expected: "term \(report.currentTerm)", actual: "term \(reply.term)")
    }
    guard call.succeeded else { return try expectValidFailure(of: call) }
    if call.isFollowerRead, !call.indexes.isEmpty { return try expectFreshResult(of: call) }
    if call.isFollowerRead {
      let mustRefuse: Bool = call.mayFail || call.report.leader == nil
      try expect(
        before.role == .leader, mustRefuse ? .followerFinishes : .freshValue, call,
        "succeeded without a read index that S1 requested after the call.",
        expected: mustRefuse ? "refused" : "a new ReadIndex request first")
    } else {
      try expect(
        call.report.role == .leader || call.mayTakeTurns && before.role == .leader, .leaderOnly,
        call, "succeeded, although S1 wasn't the leader.", expected: "failure")
    }
    let isConfirmed = quorum.isReached(by: call.witnesses.count + 1)
    var needsSameTerm = !isConfirmed
    if case .confirmLeadership = call.kind { needsSameTerm = true }
    try expect(
      !needsSameTerm || before.role == .leader && before.currentTerm == term, .stepsDown, call,
      "succeeded, although S1 had lost its leadership during the call.", expected: "failure")
    var rule = lease == nil ? CallRule.freshQuorum : .leaseStart
    if step == 5, hasOldReply { rule = .oldReplies }
    if step == 6, call.precedesRequest { rule = .oldRequests }
    try expect(
      isConfirmed, rule, call, "succeeded before a quorum had confirmed S1 as the leader.",
      [Fact("confirmed by", call.witnesses.union([1]).listed)],
      expected: isLeader ? "still waiting" : "failure")
    try expectFreshResult(of: call)
  }

  private func expectValidFailure(of call: ReadCall) throws {
    let isUnchanged =
      report.currentTerm == call.report.currentTerm && report.role == call.report.role
    let canServe = call.isFollowerRead ? call.report.leader != nil : isLeader
    try expect(
      call.mayFail || !canServe || !isUnchanged, call.progressRule, call,
      "gave up, although S1's term and role hadn't changed.", expected: "success, or still waiting")
    guard case .read = call.kind, case .refused(let hint) = call.result, !isLeader else { return }
    // A call that was pending may have ended before S1 heard from its successor.
    let wasLeader = call.report.role == .leader
    try expect(
      hint == report.leader || hint == nil && (wasLeader || report.leader == 1),
      wasLeader ? .stepsDown : .leaderOnly, call, "didn't name the leader that S1 knows of.",
      expected: Contracts.Outcome.refused(leader: report.leader).shortDescription)
  }

  private func expectFreshResult(of call: ReadCall) throws {
    let committed = call.start.commitIndex
    switch (call.kind, call.result) {
    case (.read(let key), .answer(let answer)), (.followerRead(let key), .answer(let answer)):
      let values = (committed..<stores.count).map {
        KeyValue.Response.value(value(of: key, at: $0))
      }
      var rule = CallRule.freshValue
      if call.isFollowerRead {
        if call.indexes.allSatisfy({ $0.term < report.currentTerm }) { rule = .oldIndex }
      } else if !isLeader || report.currentTerm > call.report.currentTerm {
        rule = .stepsDown
      } else if call.report.lastApplied.number < committed {
        rule = .waitsForIndex
      }
      try expect(
        values.contains(answer), rule, call,
        "returned a value that the key never had during the call.",
        expected: values.map(\.shortDescription).shortDescription)
    case (_, .index(let reply)):
      // A deposed leader's log may have been truncated since it took the index.
      let lastIndex = max(log.lastIndex, call.report.log.lastIndex).number
      guard let index = reply.index?.number else { return }
      // Confirmation in a new term says nothing about an index from the old one.
      let isReelected = isLeader && termsWon.dropLast().last == call.report.currentTerm
      try expect(
        !isReelected || call.isConfirmedInOwnTerm || index >= lastInheritedIndex.number, .stepsDown,
        call, "returned an index from before S1 stepped down.",
        expected: "no index, or at least \(lastInheritedIndex)", actual: "index \(index)")
      try expect(
        index >= committed && index <= lastIndex, .validIndex, call,
        "returned an index that's "
          + (index < committed ? "below a committed entry." : "past the end of S1's log."),
        expected: index < committed ? "at least \(committed)" : "at most \(lastIndex)",
        actual: "\(index)")
    default: break
    }
  }

  /// Checks that a pending call still has something to wait for.
  func expectReasonToWait(for call: ReadCall) throws {
    // A solution may send requests of its own for a call, and wait for their outcomes.
    guard network.inFlight.allSatisfy({ $0.round != nil }) else { return }
    // The earlier call has to have a reason of its own.
    if call.mayTakeTurns, call !== calls.first { return }
    switch call.kind {
    case .followerRead where !isLeader:
      let indexes = call.indexes.filter { $0.term == report.currentTerm }
      guard indexes.allSatisfy({ $0.index <= report.lastApplied }) else { return }
      try expectFinished(
        call, indexes.isEmpty ? .followerFinishes : .freshValue,
        "S1 has no request in flight and no read index left to wait for")
    case _ where !isLeader:
      try expectFinished(
        call, call.report.role == .leader ? .stepsDown : .leaderOnly, "S1 isn't the leader")
    case .confirmLeadership
    where call.report.currentTerm == report.currentTerm && round > call.start.round
      && !call.isQueued && quorum.isReached(by: call.responders.count + 1):
      try expectFinished(call, nil, "a quorum has acknowledged a round that began after it")
    default: break
    }
  }

  /// Checks that a call has returned. If `rule` is nil, the call could have succeeded.
  func expectFinished(_ call: ReadCall, _ rule: CallRule?, _ reason: String) throws {
    try expect(
      call.result != nil, rule ?? (call.hasCompetition ? .noStarvation : call.progressRule), call,
      "hasn't returned, although \(reason).", [Fact("S1", report.shortDescription)],
      expected: "a result")
  }
}
