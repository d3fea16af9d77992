internal import Contracts
internal import Curriculum03
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// Step 4.5: every schedule of a few replies, commands, and term changes.
extension ReplicationChecks {
  static var interleavedReplyCheck: Check {
    Check(
      "4.5.interleavings",
      "Replication works no matter how replies, commands, and term changes interleave.",
      section: "§5.3", call: "heartbeatIntervalElapsed()"
    ) { check in
      for (servers, actions) in [
        (2, ["x", "term 5"]), (2, ["heartbeat"]), (3, ["x"]), (3, ["term 5"]),
        (2, ["propose x, then send a heartbeat as the first reply arrives"]),
      ] {
        try check.runEverySchedule { simulation in
          let harness = ServerHarness<State>(simulation, servers: servers) { _, _ in
            .heartbeat(success: true, after: .milliseconds(1))
          }
          await harness.makeLeader()
          await harness.propose("a")
          harness.fireHeartbeatTimer()
          for action in actions { simulation.spawn { await harness.perform(action) } }
          await harness.wait(until: .milliseconds(10))
          try await expectConsistentProgress(harness, isDeposed: actions.contains("term 5"), check)
        }
      }
    }
  }

  /// Checks that every request from S1 was a slice of its log, sent in term 1. If `isDeposed`, S1
  /// must be a follower. Otherwise, its next request to a peer must start right after the last
  /// entry that the peer acknowledged.
  private static func expectConsistentProgress(
    _ harness: ServerHarness<State>, isDeposed: Bool, _ check: CheckContext
  ) async throws {
    let report = await harness.server.report
    let log = harness.uncompacted(report.log)
    for sent in harness.sentAppendEntries where sent.message.term != 1 || !sent.isSlice(of: log) {
      throw check.violation(
        "S1 sent \(sent.peer) a request that doesn't match its log as the leader of term 1.",
        [Fact("S1's log", log.fullDescription)], expected: "term 1 and a slice of S1's log",
        actual: sent.message.fullDescription, at: sent.time)
    }
    if isDeposed {
      return try check.expect(
        report, role: .follower, term: 5, "S1 saw term 5, but didn't step down and adopt that term."
      )
    }
    let start = harness.simulation.now
    harness.fireHeartbeatTimer()
    await harness.wait(until: start + .microseconds(500))
    for peer in harness.peers {
      let ackedIndex =
        harness.network.sentRPCs.filter { $0.peer == peer }.compactMap(\.acknowledgedIndex).max()
        ?? 0
      let sent = harness.appendEntries(to: peer, since: start).map(\.message)
      let resumesCorrectly = sent.contains {
        $0.prevLogIndex == ackedIndex && (ackedIndex == log.lastIndex || !$0.entries.isEmpty)
      }
      try check.expect(
        resumesCorrectly,
        "S1's next request to \(peer) didn't continue from that peer's last acknowledged entry.",
        expected: "prevLogIndex \(ackedIndex)"
          + (ackedIndex < log.lastIndex ? " and the entries after it" : ""),
        actual: sent.first?.fullDescription ?? "no request")
    }
  }
}

extension ServerHarness where State: ReplicationContract {
  fileprivate func perform(_ action: String) async {
    switch action {
    case "heartbeat": fireHeartbeatTimer()
    case "propose x, then send a heartbeat as the first reply arrives":
      await wait(until: .microseconds(500))
      await propose("x")
      await wait(until: .milliseconds(1))
      fireHeartbeatTimer()
    case "term 5": await deliverTerm5VoteRequest()
    default: await propose(Command(action))
    }
  }
}
