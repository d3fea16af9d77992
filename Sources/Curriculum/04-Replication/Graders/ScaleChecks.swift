internal import Contracts
internal import Curriculum03
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Synchronization

/// Checks for bugs that appear only at scale: long logs and long outages.
extension ReplicationChecks {
  /// Catches a server that packs term and index into one integer, with too few bits for the index.
  static var longLogCheck: Check {
    Check(
      "4.1.long-logs", "The log with the higher last term wins, however long the other is.",
      section: "§5.4.1", call: "receive(request)"
    ) { check in
      try check.runOnce { simulation in
        let saved = PersistentState(currentTerm: 2, log: [LogEntry(term: 2, command: "a")])
        let harness = ServerHarness<State>(simulation, servers: 3, saved: saved)
        let request = RequestVote(term: 3, candidateID: 2, lastLogIndex: 10_000_000, lastLogTerm: 1)
        guard await harness.deliver(request)?.voteGranted == true else { return }
        throw check.violation(
          "S1 voted for S2, whose log is much longer than S1's but ends in a lower term.",
          [Fact("S1's log", saved.log.fullDescription), Fact("received", request.fullDescription)],
          expected: "voteGranted false", actual: "voteGranted true")
      }
    }
  }

  /// Catches a follower that acknowledges a whole request after appending only part of it.
  static var largeRequestCheck: Check {
    Check(
      "4.4.full-message", "A follower reports success only if it has every entry in the request.",
      section: "§5.3", call: "receive(request)"
    ) { check in
      try check.withServer(State.self) { harness in
        let entries = Array(repeating: LogEntry(term: 1, command: "a"), count: 1_000)
        let reply = await harness.deliver(AppendEntries(term: 1, leaderID: 2, entries: entries))
        let log = await harness.log
        try check.expect(
          reply?.success != true || log.entries == entries,
          "S1 acknowledged a request with 1,000 entries, but didn't store exactly those entries.",
          expected: "the request's 1,000 entries", actual: "log \(log.fullDescription)")
      }
    }
  }

  /// Catches a server that copies or scans the log to apply an entry, or that stops applying early.
  static var thousandsCheck: Check {
    Check(
      "4.7.long-log", "Every committed entry is applied, at a cost that's the same in any log.",
      section: "chapter 4, Applying entries", call: "receive(request)"
    ) { check in
      try check.withServer(State.self) { harness in
        await harness.receiveEntries(thousands: 2)
        // Discount the reads of a heartbeat that has nothing to apply.
        let overhead = await harness.countReads(committing: 0)
        _ = await harness.countReads(committing: 1_999)
        let lastApplied: LogIndex = await harness.server.report.lastApplied
        guard Situation.isReached("S1 applies a long log", if: lastApplied == 1_999) else { return }
        let reads = await harness.countReads(committing: 2_000) - overhead
        guard reads > 100 else { return }
        var violation = check.violation(
          "S1 scanned or copied much of its log to apply one entry.",
          [
            Fact("S1's log", "2000 entries, of which 1999 were already applied"),
            Fact("received", "a heartbeat with leaderCommit 2000"),
          ], expected: "at most 100 entries read", actual: "\(reads) entries read")
        violation.functions = ["applyCommitted", "appendEntries"]
        throw violation
      }
      try check.withServer(State.self) { harness in
        await harness.receiveEntries(thousands: 40)
        _ = await harness.countReads(committing: 40_000)
        let lastApplied = await harness.server.report.lastApplied
        try check.expect(
          lastApplied == 40_000,
          "The leader committed 40000 entries at once, but S1 didn't apply them all.",
          expected: "lastApplied 40000", actual: "lastApplied \(lastApplied)")
      }
    }
  }

  /// Catches an in-flight count that isn't decremented when a message is lost, a leader that gives
  /// up on a peer, and a limit on backtracking.
  static var longOutageCheck: Check {
    Check(.peerCatchesUp, call: "heartbeatIntervalElapsed()") { check in
      try check.runOnce { simulation in
        let followers = ModelFollowers([2, 3])
        let isUnreachable = Mutex(true)
        let harness = ServerHarness<State>(simulation, servers: 3) { message, peer in
          peer == 2 && isUnreachable.withLock { $0 }
            ? .unreachable(after: .milliseconds(10))
            : followers.reply(message, peer, after: .milliseconds(1))
        }
        for round in 1...30 {
          await harness.makeLeader()
          await harness.propose(Command("x\(round)"))
          await harness.run(
            for: .milliseconds(round < 30 ? 200 : 30_000), pollInterval: .milliseconds(10))
          if round < 30 { await harness.depose(by: 3, followers: followers) }
        }
        isUnreachable.withLock { $0 = false }
        let end = simulation.now + .seconds(10)
        while simulation.now < end, await !followers.peers(differingFrom: harness.log).isEmpty {
          await harness.run(for: .milliseconds(100), pollInterval: .milliseconds(10))
        }
        let log = await harness.log
        guard let peer = followers.peers(differingFrom: log).first else { return }
        let lastRequest = harness.appendEntries(to: peer).last?.message.fullDescription
        throw check.violation(
          "S2 was unreachable while S1 won 30 elections. Ten seconds after S2 returned, \(peer) "
            + "still hadn't caught up.", [Fact("last request", lastRequest ?? "none")],
          expected: "log \(log.fullDescription)",
          actual: "log \(followers.log(of: peer).fullDescription)")
      }
      // Backtrack once over more entries than fit in a request, then many times over a short log.
      try checkBacktracking(entries: 1_100, elections: 1, check)
      try checkBacktracking(entries: 50, elections: 70, check)
    }
  }

  /// Checks that after each election, S1 backtracks to index 1 for a peer whose log is empty.
  private static func checkBacktracking(
    entries count: Int, elections: Int, _ check: CheckContext
  ) throws {
    try check.runOnce { simulation in
      let log = Log(repeating: "a", count: count)
      let saved = PersistentState(currentTerm: 1, log: log)
      let harness = ServerHarness<State>(simulation, servers: 3, saved: saved)
      for _ in 1...elections {
        await harness.makeLeader()
        let lastRequest = await harness.server.withIsolation { server in
          var request = server.makeAppendEntries(for: 2)
          for _ in 0...server.report.log.lastIndex.number where request.prevLogIndex > 0 {
            CallMonitor.beginCall()
            server.receive(.init(term: request.term, success: false), from: 2, to: request)
            request = server.makeAppendEntries(for: 2)
          }
          return request
        }
        try check.expect(
          lastRequest.prevLogIndex == 0 && !lastRequest.entries.isEmpty,
          "S2's log is empty and it rejected at least \(count) requests, but S1 never "
            + "backtracked to the first entry.",
          expected: "prevLogIndex 0 and the entries after it", actual: lastRequest.fullDescription)
        await harness.deliver(RequestVote(term: lastRequest.term.next, candidateID: 3))
      }
    }
  }
}

extension ServerHarness where State: ReplicationContract {
  /// Fills S1's empty log with uncommitted entries from term 1.
  fileprivate func receiveEntries(thousands: Int) async {
    let entries = Array(repeating: LogEntry(term: 1, command: "x"), count: 1_000)
    for batch in 0..<thousands {
      _ = await server.receive(
        AppendEntries(
          term: 1, leaderID: 2, prevLogIndex: LogIndex(batch * 1_000),
          prevLogTerm: batch == 0 ? 0 : 1, entries: entries))
    }
  }

  /// Sends S1 a heartbeat that commits up to `index`, and returns how many entries S1 read.
  fileprivate func countReads(committing index: LogIndex) async -> Int {
    let request = await AppendEntries(
      term: 1, leaderID: 2, prevLogIndex: log.lastIndex, prevLogTerm: 1, leaderCommit: index)
    return await LogReads.count {
      _ = await server.receive(request)
      await wait(for: .milliseconds(1))
    }
  }

  /// Makes `peer` the leader of the next term, and has it send S1 an entry.
  fileprivate func depose(by peer: ServerID, followers: ModelFollowers) async {
    let term = await server.report.currentTerm.next
    let log = followers.log(of: peer)
    let request = AppendEntries(
      term: term, leaderID: peer, prevLogIndex: log.lastIndex, prevLogTerm: log.lastTerm,
      entries: [LogEntry(term: term, command: "z")])
    _ = followers.reply(AnyMessage(request), peer)
    await deliver(request)
  }
}

extension Rule {
  static let peerCatchesUp = Rule(
    "4.5.catches-up", "A peer gets everything it missed, no matter how long it was unreachable.",
    section: "§5.3")
}
