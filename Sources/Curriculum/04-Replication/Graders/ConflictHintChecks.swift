internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// Step 4.11: the conflict hints that let a leader backtrack a whole term at a time.
extension ReplicationChecks {
  @Checks static var conflictHintChecks: [Check] {
    Checks.defaults(call: "receive(reply, from: peer, to: request)", section: "end of §5.3")

    Check(
      "4.11.hint",
      "A rejection's hint gives the conflicting term and that term's first index in the log.",
      call: "receive(request)"
    ) { check in
      try check.runOnce { simulation in
        for terms in allLogs(maxLength: 4, maxTerm: 3) {
          let saved = PersistentState(
            currentTerm: 3, log: Log(terms.map { LogEntry(term: Term($0), command: "a") }))
          for index in 1...terms.count + 2 {
            for term in 1...3 where index > terms.count || terms[index - 1] != term {
              let harness = ServerHarness<State>(simulation, servers: 3, saved: saved)
              let request = AppendEntries(
                term: 4, leaderID: 2, prevLogIndex: LogIndex(index), prevLogTerm: Term(term))
              let hint = await harness.deliver(request)?.conflict
              let expected = expectedHint(logTerms: terms, prevLogIndex: index)
              try check.expect(
                hint == expected,
                "S1 failed the consistency check at index \(index), but didn't reply with the "
                  + "right conflict hint.",
                [
                  Fact("S1's log", saved.log.fullDescription),
                  Fact("received", request.fullDescription),
                ], expected: expected.shortDescription, actual: hint?.shortDescription ?? "no hint")
            }
          }
        }
      }
    }

    Check(
      "4.11.skips-terms", "With hints, repairing a peer takes at most one round trip per term."
    ) { check in
      // Each pair lists the terms in the leader's log, then the terms in the peer's log.
      for (leaderTerms, peerTerms) in [
        ([1, 3, 5], [1]), ([1, 3, 5], []), ([1, 1, 5, 5], [1, 2, 3, 4]),
        ([1, 2, 3, 4], [1, 1, 1]), ([4, 4, 4], [1, 2, 3, 3, 3]),
        ([1, 2, 2, 6], [1, 2, 2, 2, 2, 3]),
      ] {
        for isCommitted in [false, true] {
          try checkRepair(
            peerTerms: peerTerms, leaderTerms: leaderTerms, entriesPerTerm: 40,
            isCommitted: isCommitted, check)
        }
      }
    }

    // A server that copies the log for each skipped entry is slow enough to be reported as hung.
    Check("4.11.any-hint", "A leader follows a hint quickly, no matter how far back it points.") {
      check in
      try checkRepair(peerTerms: [1, 2], leaderTerms: [1, 3], entriesPerTerm: 100_000, check)
    }

    Check(
      "4.11.long-conflict", "A follower finds its hint quickly, no matter how far back it points.",
      call: "receive(request)"
    ) { check in
      // Slow code finishes with the shorter log, so it's reported with a count instead of as hung.
      for count in [1_000, 100_000] { try checkHint(entriesPerTerm: count, check) }
    }
  }

  /// Checks S1's hint when the second of the two terms in its log conflicts with the leader's.
  private static func checkHint(entriesPerTerm count: Int, _ check: CheckContext) throws {
    let log = Log(terms: [1, 2], entriesPerTerm: count)
    try check.withServer(State.self, saved: PersistentState(currentTerm: 2, log: log)) { harness in
      let request = AppendEntries(term: 4, leaderID: 2, prevLogIndex: log.lastIndex, prevLogTerm: 3)
      var hint: AppendEntries.ConflictHint?
      let reads = await LogReads.count { hint = await harness.server.receive(request).conflict }
      let expected = AppendEntries.ConflictHint(term: 2, firstIndex: LogIndex(count + 1))
      let facts = [
        Fact("S1's log", "\(count) entries from term 1, then \(count) from term 2"),
        Fact("received", request.fullDescription),
      ]
      try check.expect(
        hint == expected, "S1's hint doesn't point to the start of a long conflicting term.", facts,
        expected: expected.shortDescription, actual: hint?.shortDescription ?? "no hint")
      // A few passes over the log are fast enough, but a pass for each skipped entry isn't.
      let limit = 100 * count
      try check.expect(
        reads <= limit, "S1 scanned or copied its log over and over to find one hint.", facts,
        expected: "at most \(limit) entries read", actual: "\(reads) entries read")
    }
  }

  /// Returns every log of up to `maxLength` entries, as a nondecreasing list of terms.
  private static func allLogs(maxLength: Int, maxTerm: Int) -> [[Int]] {
    var logs: [[Int]] = [[]]
    var longestLogs = logs
    for _ in 1...maxLength {
      longestLogs = longestLogs.flatMap { log in ((log.last ?? 1)...maxTerm).map { log + [$0] } }
      logs += longestLogs
    }
    return logs
  }

  /// Returns the correct hint for a log with the given terms. See `AppendEntries.ConflictHint`.
  private static func expectedHint(logTerms terms: [Int], prevLogIndex index: Int)
    -> AppendEntries.ConflictHint
  {
    guard index <= terms.count else {
      return AppendEntries.ConflictHint(term: nil, firstIndex: LogIndex(terms.count + 1))
    }
    let term = terms[index - 1]
    let firstIndex = (terms.firstIndex(of: term) ?? 0) + 1
    return AppendEntries.ConflictHint(term: Term(term), firstIndex: LogIndex(firstIndex))
  }

  /// Checks that S1 uses S2's hints to find where their logs match.
  ///
  /// - Parameter isCommitted: Whether a previous leader, S3, committed S1's log without S2.
  private static func checkRepair(
    peerTerms: [Int], leaderTerms: [Int], entriesPerTerm count: Int, isCommitted: Bool = false,
    _ check: CheckContext
  ) throws {
    try check.runOnce { simulation in
      func saved(_ terms: [Int]) -> PersistentState {
        PersistentState(currentTerm: 6, log: Log(terms: terms, entriesPerTerm: count))
      }
      let followers = ModelFollowers([2], saved: [2: saved(peerTerms)])
      let own = saved(leaderTerms)
      let harness = ServerHarness<State>(simulation, servers: isCommitted ? 3 : 2, saved: own) {
        followers.reply($0, $1, after: .milliseconds(1), withHints: true)
      }
      if isCommitted {
        _ = await harness.deliver(
          AppendEntries(
            term: 6, leaderID: 3, prevLogIndex: own.log.lastIndex, prevLogTerm: own.log.lastTerm,
            leaderCommit: own.log.lastIndex))
      }
      await harness.makeLeader()
      // Allow one request per distinct term, plus the first request, which precedes any hint.
      let maxRejections = Set(leaderTerms + peerTerms).count + 1
      for _ in 0...maxRejections {
        let start = simulation.now
        harness.fireHeartbeatTimer()
        await harness.wait(until: start + .milliseconds(2))
      }
      let log = await harness.log
      let peerLog = followers.log(of: 2)
      // Require only a matching `prevLogIndex`, because S1 may not have sent every entry yet.
      if let last = harness.appendEntries(to: 2).last?.message,
        peerLog.term(at: last.prevLogIndex) == last.prevLogTerm
      {
        return
      }
      let probes = harness.appendEntries(to: 2).abbreviated { "\($0.message.prevLogIndex)" }
      throw check.violation(
        "S1 didn't find where its log matches S2's, although the logs span only "
          + "\(maxRejections - 1) terms.",
        [Fact("S1's log", log.fullDescription), Fact("S2's log", peerLog.fullDescription)]
          + (isCommitted ? [Fact("S1's commitIndex", "\(own.log.lastIndex)")] : []),
        expected: "a matching prevLogIndex within \(maxRejections + 1) rounds",
        actual: "no match after trying \(probes)")
    }
  }
}

extension Log {
  /// Creates a log with `count` entries from each of the terms.
  fileprivate init(terms: [Int], entriesPerTerm count: Int) {
    self.init(
      terms.flatMap { Array(repeating: LogEntry(term: Term($0), command: "a"), count: count) })
  }
}
