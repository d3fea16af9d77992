internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Tracing

/// The checks whose situations a random history would reach only by luck.
extension ReadsChecks {
  static var idleLogCheck: Check {
    Check(CallRule.addsNothing.property(for: .read(key: "")).rule(at: "8.4"), call: "read(key)") {
      check in
      try check.runOnce { simulation in
        let harness = await ServerHarness<State>.leader(
          in: simulation, replyDelay: .milliseconds(5))
        await harness.run(for: .milliseconds(200))
        let before = await harness.server.report.log.lastIndex
        for _ in 1...20 {
          simulation.spawn { _ = await harness.server.read("a") }
          await harness.run(for: .milliseconds(30))
        }
        let after = await harness.server.report.log.lastIndex
        guard after != before else { return }
        var violation = check.violation(
          "S1's log grew, although its clients only read.",
          [Fact("history", "S1 committed its no-op, and then sent heartbeats and served 20 reads")],
          expected: "last index \(before)", actual: "last index \(after)")
        violation.functions = ["heartbeatIntervalElapsed", "read", "confirmLeadership"]
        throw violation
      }
    }
  }

  /// Returns a check that confirms leadership at every boundary, with or without a lease.
  static func confirmationBoundaries(_ step: StepID, lease: Duration? = nil) -> Check {
    boundaries(step, lease: lease) { history, harness, isQuorum, facts in
      await harness.run(for: .milliseconds(20))
      let probe = harness.leadershipProbe
      for _ in 1...(isQuorum ? 10 : 2) where probe.result == nil {
        await harness.run(for: .milliseconds(30))
      }
      let rule: CallRule = isQuorum ? .confirms : lease == nil ? .freshQuorum : .leaseStart
      try history.expect(
        (probe.result == true) == isQuorum, rule.property(for: .confirmLeadership),
        "`confirmLeadership()` \(isQuorum ? "didn't succeed with" : "succeeded without") a quorum.",
        facts,
        expected: isQuorum ? "true" : "still waiting",
        actual: probe.result?.description ?? "still waiting")
    }
  }

  static var checkQuorumBoundaries: Check {
    boundaries("8.5", lease: nil) { history, harness, isQuorum, facts in
      for _ in 1...3 where await harness.server.report.role == .leader {
        _ = harness.timers.election.takeEffect()
        await harness.run(for: .milliseconds(150))
        // A solution may restart its timer whenever a quorum replies.
        if harness.timers.election.takeEffect() != .restarted { harness.fireElectionTimer() }
        await harness.wait(for: .milliseconds(1))
      }
      let role = await harness.server.report.role
      try history.expect(
        (role == .leader) == isQuorum, isQuorum ? .staysLeader : .stepsDown,
        "S1 has the wrong role after three election timeouts.", facts,
        expected: isQuorum ? "leader" : "follower", actual: role.rawValue)
    }
  }

  /// Runs `body` on a new leader for each smallest quorum and each largest non-quorum.
  private static func boundaries(
    _ step: StepID, lease: Duration?,
    _ body:
      @escaping @Sendable (RandomHistory, ServerHarness<State>, _ isQuorum: Bool, [Fact])
      async throws -> Void
  ) -> Check {
    .randomHistories(step: step, historyStatement, call: Check.wholeServer, count: 1, length: 1) {
      history in
      for size in 2...5 {
        let groups: [[ServerID]] = peers(of: 1, clusterSize: size).subsets.map { [1] + $0 }
        let quorum = Quorum(of: size).size
        for group in groups where group.count == quorum || group.count == quorum - 1 {
          let harness = ServerHarness<State>(history.simulation, servers: size, lease: lease) {
            _, peer in
            group.contains(peer)
              ? .heartbeat(success: true, after: .milliseconds(15))
              : .unreachable(after: .milliseconds(10))
          }
          await harness.makeLeader()
          let facts = [
            Fact("cluster", "\(size) servers, led by S1" + (lease == nil ? "" : ", with leases")),
            Fact("reachable", "\(group.listed); other requests time out before any reply arrives"),
          ]
          try await body(history, harness, group.count == quorum, facts)
        }
      }
    }
  }
}
