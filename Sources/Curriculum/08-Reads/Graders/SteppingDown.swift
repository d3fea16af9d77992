internal import Contracts
internal import Lab
internal import Raft
internal import RaftLab
internal import Simulator

/// 8.5: what a leader keeps when it steps down, and when it must not.
extension ReadsChecks {
  @Checks static var whoAnswers: [Check] {
    Checks.all(calling: "leaderTimeoutElapsed()", section: "dissertation, §6.2")

    // Kills: a vote, or entries, that are taken back together with the lead.
    Check(
      "8.5.keeps-all",
      "A leader that steps down follows, keeps its log, and gives no second vote in its term."
    ) { runs in
      try runs.once { simulation in
        let saved = (1...4).map { LogEntry(term: 1, command: Command("put a \($0)")) }
        let scene = Scene<State>(
          simulation, servers: 3, saved: PersistentState(currentTerm: 1, log: Log(saved))
        ) { _, _ in .unreachable() }
        await scene.lead()
        for _ in 1...4 {
          scene.electionTimeout()
          await scene.wait(until: simulation.now + .milliseconds(5))
          let report = await scene.server.report
          try runs.expect(
            report.currentTerm > 2 || report.role != .candidate,
            "S1 had won term 2, and stepped down.", [Fact("S1 is", report.told)],
            reference: "a follower: a late vote must not elect it again")
          try runs.expect(
            report.log.lastIndex >= 4,
            "S1 had won term 2 with four entries, and stepped down.",
            [Fact("its log", report.log.toldInFull)], reference: "these four, and its own")
          let request = RequestVote(term: 2, candidateID: 3, lastLogIndex: 9, lastLogTerm: 2)
          guard await scene.hear(request)?.voteGranted == true else { continue }
          throw runs.broken(
            "S1 had won term 2 with its own vote, and stepped down.",
            [Fact("S3 asked in term 2", "voteGranted true")], reference: "voteGranted false")
        }
      }
    }

    keepsTimer("8.5.timer", "isStillLeader()") { _ = $0.question }

    // Kills: a leader that wants the answers to its last rounds.
    Check("8.5.slow-peers", "A leader whose peers answer late goes on leading.") { runs in
      try runs.play(
        State.self, servers: 3,
        peers: { _, _ in .heartbeat(success: true, after: .milliseconds(170)) }
      ) { scene in
        await scene.lead()
        for time in 1...8 {
          await scene.run(until: .milliseconds(time * 250))
          scene.electionTimeout()
          await scene.run(until: .milliseconds(time * 250 + 2))
          let report = await scene.server.report
          try runs.expect(
            report.role == .leader,
            "S1 led, and its peers answered within 170 ms. Its election timer ran for 250 ms.",
            [Fact("S1 is", report.told)], reference: "leader")
        }
      }
    }

    // Kills: rounds that are counted anew after an election, so that old answers count for them.
    Check("8.5.late-answers", "Answers of before an election count for nothing after it.") { runs in
      try runs.once { simulation in
        let scene = Scene<State>(simulation, servers: 3) { message, _ in
          if simulation.now < .milliseconds(400) { return .heartbeat(success: true) }
          return message.term == 1
            ? .heartbeat(success: true, after: .milliseconds(450)) : .unreachable()
        }
        await scene.lead()
        await scene.run(until: .milliseconds(500))
        for _ in 1...3 {
          guard await scene.server.report.role == .leader else { break }
          scene.electionTimeout()
          await scene.run(until: simulation.now + .milliseconds(90))
        }
        await scene.lead()
        await scene.run(until: .milliseconds(960))
        let question = scene.question
        await scene.run(until: .milliseconds(1_100))
        try runs.expect(
          question.answer != true,
          "S1 stepped down and won again. Its peers do not answer any more, but late answers to "
            + "its first term come.", [Fact("isStillLeader()", question.told)],
          reference: "not yet, or false")
      }
    }
  }
}
