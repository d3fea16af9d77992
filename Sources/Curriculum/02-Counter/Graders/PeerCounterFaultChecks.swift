internal import Contracts
internal import Grading
internal import Raft
internal import Simulator

/// Step 2.7, continued: message loss, and simulations of a whole cluster.
extension CounterChecks {
  @Checks static var peerCounterFaultChecks: [Check] {
    Checks.defaults(call: "exchange()", section: "chapter 2, A counter per peer")

    Check("2.7.lost", "A lost message isn't retried, and doesn't affect any other.") { check in
      try check.runSeeds(20) { simulation in
        let scripts: [ServerID: ScriptedNetwork.PeerScript] = [
          2: .init(delay: .milliseconds(250), reply: nil), 3: .init(delay: .seconds(1), reply: 8),
          4: .init(delay: .milliseconds(100), reply: 9),
        ]
        let network = ScriptedNetwork(simulation, scripts)
        let state = makeState(id: 1, peers: [2, 3, 4], network: network)
        await state.exchange()
        let counters = await state.counts
        try check.expect(
          "S2 was unreachable, and S1 ended the exchange with the wrong counts for its peers.",
          equal: ComparedValue("count for S2:", expected: 0, actual: counters[2] ?? 0),
          ComparedValue("count for S3:", expected: 8, actual: counters[3] ?? 0),
          ComparedValue("count for S4:", expected: 9, actual: counters[4] ?? 0))
        try check.expect(
          network.sentRequests.count == 3,
          "S2 was unreachable, and S1 didn't send exactly one request to each peer.",
          expected: "sends to S2, S3, S4", actual: "sends to \(network.recipients)")
      }
    }

    Check(
      "2.7.cluster",
      "A server's count for a peer never decreases and never exceeds the peer's own count. "
        + "After a round without faults, the two are equal."
    ) { check in
      try check.runSeeds(60, replay: simulateCommand) { simulation in
        let cluster = await CounterCluster<State>(servers: 3, simulation: simulation)
        if let problem = cluster.firstViolation.value {
          var violation = check.violation(
            problem.summary, [Fact("network", "loses, delays, duplicates, and reorders messages")],
            expected: problem.expected, actual: problem.actual)
          // Include one more event, because a delivery is recorded just after it's validated.
          violation.trace = Array(simulation.trace.prefix(problem.eventCount + 1))
          throw violation
        }
        try check.expect(
          cluster.hasConverged,
          "After a round without faults, a server still has the wrong count for a peer.",
          expected: "every server has \(list(cluster.trueCounts))",
          actual: cluster.counters.value.enumerated().map { "S\($0 + 1) has \(list($1))" }
            .joined(separator: "; "))
      }
    }
  }
}
