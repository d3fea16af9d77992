internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 8.8, and parts of 8.3 and 8.4: reads that come all the time.
extension ReadsChecks {
  /// S1 leads, and its peers answer within 20 ms.
  private static func makeLeader(in simulation: Simulation) async -> ServerHarness<State> {
    let scene = ServerHarness<State>(simulation, servers: 3) { _, _ in
      .heartbeat(success: true, after: .milliseconds(20))
    }
    await scene.makeLeader()
    await scene.run(until: .milliseconds(60))
    return scene
  }

  /// Kills: a question that waits for all later ones; a heartbeat that each question puts off; a
  /// read that waits for every later write.
  static func starvationCheck(_ id: String, _ call: String, _ ask: @escaping LeadershipProbe)
    -> Check
  {
    Check(
      id, "Reads that come all the time do not hold up those before them.",
      section: "§8", calling: call
    ) { runs in
      try runs.runOnce { simulation in
        let scene = await makeLeader(in: simulation)
        let first = ask(scene)
        for _ in 1...100 {
          _ = ask(scene)
          await scene.run(until: simulation.now + .milliseconds(4))
        }
        try runs.expect(
          first.result == true,
          "S1 leads, and its peers answer within 20 ms. A read comes every 4 ms.",
          [Fact("the first read, 400 ms later", first.resultDescription)], reference: "answered")
      }
    }
  }

  /// Kills: one question after another.
  @Checks static var readBatchingChecks: [Check] {
    Check(
      "8.8.one-round", "Questions that come at the same time are answered together.", section: "§8",
      calling: "isStillLeader()"
    ) { runs in
      try runs.runOnce { simulation in
        let scene = await makeLeader(in: simulation)
        await scene.run(until: .milliseconds(75))
        let alone = scene.leadershipProbe
        await scene.run(until: .milliseconds(98))
        // A round that a read begins is over by now. One that waited for the heartbeat is not.
        let isAtOnce = alone.result == true
        let before = scene.network.sentRPCs.count
        var questions: [PendingCall<Bool>] = []
        for _ in 1...100 {
          questions += [scene.leadershipProbe, scene.leadershipProbe]
          await scene.run(until: simulation.now + .milliseconds(1))
        }
        await scene.run(until: simulation.now + .milliseconds(120))
        let yes = questions.count { $0.result == true }
        try runs.expect(
          yes == 200,
          "Two reads began in each of 100 ms, and every answer took 20 ms.",
          [Fact("120 ms later", "\(yes) of 200 had been answered")], reference: "all")
        // Not a mistake: the step is not begun.
        let isFewer = scene.network.sentRPCs[before...].count { $0.peer == 2 } <= 30
        if !isFewer || !isAtOnce {
          todo("8.8 Batching reads", path: "Chapters/08-Reads/State.swift", line: 0)
        }
      }
    }
  }
}
