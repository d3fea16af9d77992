internal import Contracts
internal import Curriculum
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 8.9: a leader that need not ask, as long as a majority votes for no other server.
extension ReadsChecks {
  private static var lease: Duration { .milliseconds(150) }

  @Checks static var leaseChecks: [Check] {
    Checks.defaults(calling: "isStillLeader()", section: "dissertation, §6.4.1")

    // Two that a server passes which always asks: so a wrong lease is not taken for none.
    // Kills: a lease that outlives the lead.
    Check("8.9.no-lead", "A server that leads no longer has no lease.") { runs in
      try runs.runOnce { simulation in
        let scene = ServerHarness<State>(simulation, servers: 3, lease: lease) { _, _ in
          .heartbeat(success: true, after: .milliseconds(10))
        }
        await scene.makeLeader()
        await scene.run(until: .milliseconds(90))
        await scene.deliverTerm5VoteRequest()
        let question = scene.leadershipProbe
        await scene.run(until: .milliseconds(95))
        try runs.expect(
          question.result == false,
          "S1 led, and S3 opened a later term.",
          [Fact("isStillLeader()", question.resultDescription)],
          reference: "false")
      }
    }

    freshQuorumCheck("8.9.from-sending", "isStillLeader()", lease: lease) { $0.leadershipProbe }

    // A server that always asks has not begun this step.
    Check("8.9.at-once", "While its lease lasts, a leader says yes without asking.") { runs in
      try runs.runOnce { simulation in
        let scene = ServerHarness<State>(simulation, servers: 3, lease: lease) { _, _ in
          .heartbeat(success: true, after: .milliseconds(10))
        }
        await scene.makeLeader()
        await scene.run(until: .milliseconds(90))
        let question = scene.leadershipProbe
        await scene.run(until: .milliseconds(92))
        if question.result == nil {
          todo("8.9 Leader leases", path: "Chapters/08-Reads/State.swift", line: 0)
        }
        try runs.expect(
          question.result == true,
          "S1 leads, and its peers answered 30 ms ago.",
          [Fact("isStillLeader()", question.resultDescription)],
          reference: "true")
      }
    }

    check(.leases, [.leases], servers: 1...5, seeds: 12)
  }
}
