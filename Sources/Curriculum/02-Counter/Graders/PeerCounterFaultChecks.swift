internal import Contracts
internal import Grading
internal import Platform
internal import Raft
internal import Simulator

/// 2.7, continued: messages that are lost, and several servers together.
extension CounterChecks {
  @Checks static var peerCounterFaultChecks: [Check] {
    Checks.defaults(calling: "exchange()", section: "chapter 2, A counter per peer")

    Check("2.7.lost", "A message that is lost stops no other message.") { runs in
      try runs.runSeeds(20) { simulation in
        let network = ScriptedNetwork(
          simulation,
          [
            2: .init(delay: .milliseconds(250), reply: nil), 3: .init(delay: .seconds(1), reply: 8),
            4: .init(delay: .milliseconds(100), reply: 9),
          ])
        let state = makeState(id: 1, peers: [2, 3, 4], network: network)
        await state.exchange()
        let known = await state.counters
        if known[3] != 8 || known[4] != 9 || known[2] ?? 0 != 0 {
          throw runs.violation(
            "S2 was out of reach, and S1 does not know what S3 and S4 replied.",
            [Fact("it knows", list(known))], reference: "S1: 1, S3: 8, S4: 9")
        }
        try runs.expect(
          network.sentRequests.count == 3,
          "S2 was out of reach, and S1 did not send to each of its peers once.",
          [network.recipients], reference: "S2, S3, S4")
      }
    }

    Check(
      "2.7.cluster",
      "What a server knows of another never falls, and is never more than the other has."
    ) { runs in
      try runs.runSeeds(60, replay: simulateCommand) { simulation in
        let cluster = await CounterCluster<State>(servers: 3, in: simulation)
        if let problem = cluster.firstViolation.value {
          var finding = runs.violation(
            problem.happened, [Fact("network", "loses, delays, repeats and reorders")])
          // The events up to the problem, and the one that is recorded just after it.
          finding.trace = Array(simulation.trace.prefix(problem.events + 1))
          throw finding
        }
        try runs.expect(
          cluster.hasConverged,
          "After a round without faults, some server still does not know another's count.",
          cluster.counters.value.enumerated().map { Fact("S\($0 + 1) knows", list($1)) })
      }
    }
  }
}
