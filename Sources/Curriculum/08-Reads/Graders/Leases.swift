internal import Contracts
internal import Curriculum
internal import Lab
internal import Raft
internal import RaftLab
internal import Simulator

/// 8.9: a leader that need not ask, as long as a majority votes for no other server.
extension ReadsChecks {
  private static var lease: Duration { .milliseconds(150) }

  @Checks static var leases: [Check] {
    Checks.all(calling: "isStillLeader()", section: "dissertation, §6.4.1")

    // Two that a server passes which always asks: so a wrong lease is not taken for none.
    // Kills: a lease that outlives the lead.
    Check("8.9.no-lead", "A server that leads no longer has no lease.") { runs in
      try runs.once { simulation in
        let scene = Scene<State>(simulation, servers: 3, lease: lease) { _, _ in
          .heartbeat(success: true, after: .milliseconds(10))
        }
        await scene.lead()
        await scene.run(until: .milliseconds(90))
        await scene.hearCandidateOfTermFive()
        let question = scene.question
        await scene.run(until: .milliseconds(95))
        try runs.expect(
          question.answer == false,
          "S1 led, and S3 opened a later term.", [Fact("isStillLeader()", question.told)],
          reference: "false")
      }
    }

    sinceTheCall("8.9.from-sending", "isStillLeader()", lease: lease) { $0.question }

    // A server that always asks has not begun this step.
    Check("8.9.at-once", "While its lease lasts, a leader says yes without asking.") { runs in
      try runs.once { simulation in
        let scene = Scene<State>(simulation, servers: 3, lease: lease) { _, _ in
          .heartbeat(success: true, after: .milliseconds(10))
        }
        await scene.lead()
        await scene.run(until: .milliseconds(90))
        let question = scene.question
        await scene.run(until: .milliseconds(92))
        if question.answer == nil {
          todo("8.9 Leases", path: "Chapters/08-Reads/State.swift", line: 0)
        }
        try runs.expect(
          question.answer == true,
          "S1 leads, and its peers answered 30 ms ago.", [Fact("isStillLeader()", question.told)],
          reference: "true")
      }
    }

    check(.leases, [.leases], servers: 1...5, seeds: 12)
  }
}
