internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 8.5: what a leader keeps when it steps down, and when it must not.
extension ReadsChecks {
  @Checks static var stepDownChecks: [Check] {
    Checks.defaults(calling: "leaderTimeoutElapsed()", section: "dissertation, §6.2")

    // Kills: a vote, or entries, that are taken back together with the lead.
    Check(
      "8.5.keeps-all",
      "A leader that steps down follows, keeps its log, and gives no second vote in its term."
    ) { runs in
      try runs.runOnce { simulation in
        let saved = (1...4).map { LogEntry(term: 1, command: Command("put a \($0)")) }
        let scene = ServerHarness<State>(
          simulation, servers: 3, saved: PersistentState(currentTerm: 1, log: Log(saved))
        ) { _, _ in .unreachable() }
        await scene.makeLeader()
        for _ in 1...4 {
          scene.fireElectionTimer()
          await scene.wait(until: simulation.now + .milliseconds(5))
          let report = await scene.server.report
          try runs.expect(
            report.currentTerm > 2 || report.role != .candidate,
            "S1 had won term 2, and stepped down.", [Fact("S1 is", report.shortDescription)],
            reference: "a follower: a late vote must not elect it again")
          try runs.expect(
            report.log.lastIndex >= 4,
            "S1 had won term 2 with four entries, and stepped down.",
            [Fact("its log", report.log.fullDescription)], reference: "these four, and its own")
          let request = RequestVote(term: 2, candidateID: 3, lastLogIndex: 9, lastLogTerm: 2)
          guard await scene.deliver(request)?.voteGranted == true else { continue }
          throw runs.violation(
            "S1 had won term 2 with its own vote, and stepped down.",
            [Fact("S3 asked in term 2", "voteGranted true")], reference: "voteGranted false")
        }
      }
    }

    electionTimerCheck("8.5.timer", "isStillLeader()") { _ = $0.leadershipProbe }

    // Kills: a leader that wants the answers to its last rounds.
    Check("8.5.slow-peers", "A leader whose peers answer late goes on leading.") { runs in
      try runs.withServer(
        State.self, servers: 3,
        peers: { _, _ in .heartbeat(success: true, after: .milliseconds(170)) }
      ) { scene in
        await scene.makeLeader()
        for time in 1...8 {
          await scene.run(until: .milliseconds(time * 250))
          scene.fireElectionTimer()
          await scene.run(until: .milliseconds(time * 250 + 2))
          let report = await scene.server.report
          try runs.expect(
            report.role == .leader,
            "S1 led, and its peers answered within 170 ms. Its election timer ran for 250 ms.",
            [Fact("S1 is", report.shortDescription)], reference: "leader")
        }
      }
    }

    // Kills: rounds that are counted anew after an election, so that old answers count for them.
    Check("8.5.late-answers", "Answers of before an election count for nothing after it.") { runs in
      try runs.runOnce { simulation in
        let scene = ServerHarness<State>(simulation, servers: 3) { message, _ in
          if simulation.now < .milliseconds(400) { return .heartbeat(success: true) }
          return message.term == 1
            ? .heartbeat(success: true, after: .milliseconds(450)) : .unreachable()
        }
        await scene.makeLeader()
        await scene.run(until: .milliseconds(500))
        for _ in 1...3 {
          guard await scene.server.report.role == .leader else { break }
          scene.fireElectionTimer()
          await scene.run(until: simulation.now + .milliseconds(90))
        }
        await scene.makeLeader()
        await scene.run(until: .milliseconds(960))
        let question = scene.leadershipProbe
        await scene.run(until: .milliseconds(1_100))
        try runs.expect(
          question.result != true,
          "S1 stepped down and won again. Its peers do not answer any more, but late answers to "
            + "its first term come.", [Fact("isStillLeader()", question.resultDescription)],
          reference: "not yet, or false")
      }
    }
  }
}
