internal import Contracts
internal import Grading
internal import Raft
internal import Simulator

/// Step 2.7: a counter per peer. Three methods are synchronous, and the fourth sends RPCs.
extension CounterChecks {
  @Checks static var peerCounterChecks: [Check] {
    Checks.defaults(call: "exchange()", section: PeerCounterProperties.section)

    firstMessageChecks
    peerHistories(.handlers, count: 30, length: 16)
    peerHistories(.exchanges, count: 40, length: 20)

    Check("2.7.single-server", "An exchange ticks even if the server has no peers.") { check in
      try check.runOnce { _ in
        let state = makeState(id: 1)
        let before = await state.counts
        await state.exchange()
        let ownCount = await state.counts[1] ?? 0
        try check.expect(
          "S1 has no peers, and its first exchange didn't take its count from 0 to 1.",
          [Fact("S1 before", list(before))],
          equal: ComparedValue("own count", expected: 1, actual: ownCount))
      }
    }

    peerHistories(.overlappingExchanges, count: 25, length: 16)
    clusterCheck
    peerHistories(.anything, count: 50, length: 20)

    Check("2.7.cost", "A server that remembers old messages or exchanges passes with a note.") {
      check in
      try check.runOnce { _ in
        let network = ManualNetwork()
        network.repliesImmediately.value = true
        let state = makeState(id: 1, peers: [2], network: network)
        try await check.noteGrowth(of: state, "during 60 exchanges in each direction") {
          for _ in 1...60 {
            await state.exchange()
            let count: Int = await state.tick()
            _ = await state.receive(Count(sender: 2, value: count))
            await state.receive(Count.Reply(value: count + 1), from: 2)
            _ = network.takeNewSends()
          }
        }
      }
    }
  }

  private static func peerHistories(
    _ stage: PeerCounterHistory<State>.Stage, count: Int, length: Int
  ) -> Check {
    var properties: [RandomHistory.Property] = PeerCounterProperties.ofHandlers
    if stage > .handlers { properties += PeerCounterProperties.ofExchanges }
    return .randomHistories(
      step: "2.7",
      "These rules hold after any series of ticks, messages, and exchanges. An exchange returns "
        + "once each of its requests has succeeded or failed.",
      call: Check.wholeServer, count: count, length: length, properties: properties
    ) { history in
      var server = PeerCounterHistory<State>(history, stage: stage)
      try await server.run()
    }
  }

  private static var clusterCheck: Check {
    Check(PeerCounterProperties.neverDecreases.rule(at: "2.7")) { check in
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

  /// These run first, because a history couldn't say which message a handler crashed on.
  @Checks private static var firstMessageChecks: [Check] {
    Check(
      "2.7.first-request", "A server records a request's count, even if it's the peer's first.",
      call: "receive(request)"
    ) { check in
      try expectFirstCount(check, from: "Count(7 from S2)") {
        _ = await $0.receive(Count(sender: 2, value: 7))
      }
    }

    Check(
      "2.7.first-reply", "A server records a reply's count, even if it's the peer's first.",
      call: PeerCounterProperties.replyHandler
    ) { check in
      try expectFirstCount(check, from: "Count.Reply(7) from S2") {
        await $0.receive(Count.Reply(value: 7), from: 2)
      }
    }
  }

  /// Checks that a new server has a count of 7 for S2 after `deliver` runs.
  private static func expectFirstCount(
    _ check: CheckContext, from message: String, deliver: @escaping @Sendable (State) async -> Void
  ) throws {
    try check.runOnce { _ in
      let state = makeState(id: 1, peers: [2, 3])
      await deliver(state)
      let counts = await state.counts
      try check.expect(
        "S1 didn't record the first count that it received from S2.",
        [Fact("received", message), Fact("S1 after", list(counts))],
        equal: ComparedValue("count for S2:", expected: 7, actual: counts[2] ?? 0))
    }
  }

  static func list(_ counters: [ServerID: Int]) -> String {
    let entries = counters.sorted { $0.key < $1.key }.map { "\($0.key): \($0.value)" }
    return entries.isEmpty ? "nothing" : entries.joined(separator: ", ")
  }
}
