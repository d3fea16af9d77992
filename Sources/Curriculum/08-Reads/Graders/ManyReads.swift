internal import Contracts
internal import Lab
internal import Raft
internal import RaftLab
internal import Simulator

/// 8.8, and parts of 8.3 and 8.4: reads that come all the time.
extension ReadsChecks {
  /// S1 leads, and its peers answer within 20 ms.
  private static func leading(_ simulation: Simulation) async -> Scene<State> {
    let scene = Scene<State>(simulation, servers: 3) { _, _ in
      .heartbeat(success: true, after: .milliseconds(20))
    }
    await scene.lead()
    await scene.run(until: .milliseconds(60))
    return scene
  }

  /// Kills: a question that waits for all later ones; a heartbeat that each question puts off; a
  /// read that waits for every later write.
  static func busy(_ id: String, _ call: String, _ ask: @escaping Question) -> Check {
    Check(
      id, "Reads that come all the time do not hold up those before them.",
      section: "§8", calling: call
    ) { runs in
      try runs.once { simulation in
        let scene = await leading(simulation)
        let first = ask(scene)
        for _ in 1...100 {
          _ = ask(scene)
          await scene.run(until: simulation.now + .milliseconds(4))
        }
        try runs.expect(
          first.answer == true,
          "S1 leads, and its peers answer within 20 ms. A read comes every 4 ms.",
          [Fact("the first read, 400 ms later", first.told)], reference: "answered")
      }
    }
  }

  /// Kills: one question after another.
  @Checks static var oneRoundForMany: [Check] {
    Check(
      "8.8.one-round", "Questions that come at the same time are answered together.", section: "§8",
      calling: "isStillLeader()"
    ) { runs in
      try runs.once { simulation in
        let scene = await leading(simulation)
        await scene.run(until: .milliseconds(75))
        let alone = scene.question
        await scene.run(until: .milliseconds(98))
        // A round that a read begins is over by now. One that waited for the heartbeat is not.
        let isAtOnce = alone.answer == true
        let before = scene.network.sendings.count
        var questions: [Asked<Bool>] = []
        for _ in 1...100 {
          questions += [scene.question, scene.question]
          await scene.run(until: simulation.now + .milliseconds(1))
        }
        await scene.run(until: simulation.now + .milliseconds(120))
        let yes = questions.count { $0.answer == true }
        try runs.expect(
          yes == 200,
          "Two reads began in each of 100 ms, and every answer took 20 ms.",
          [Fact("120 ms later", "\(yes) of 200 had been answered")], reference: "all")
        // Not a mistake: the step is not begun.
        let isFewer = scene.network.sendings[before...].count { $0.peer == 2 } <= 30
        if !isFewer || !isAtOnce {
          todo("8.8 One round for many reads", path: "Chapters/08-Reads/State.swift", line: 0)
        }
      }
    }
  }
}
