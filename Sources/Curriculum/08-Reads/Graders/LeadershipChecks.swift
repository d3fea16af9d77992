internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// Step 8.3: a leader confirms its leadership with a quorum.
extension ReadsChecks {
  /// Starts a call that may succeed only if the server is still the leader.
  typealias LeadershipProbe = @Sendable (ServerHarness<State>) -> PendingCall<Bool>

  @Checks static var leadershipChecks: [Check] {
    Checks.defaults(calling: "isStillLeader()", section: "§8")

    let heartbeats = HeartbeatChecks<State>(step: "8.3", reply: .heartbeat(success: true))
    // Catches a server that returns true, or waits, although it isn't the leader.
    Check("8.3.not-leading", "A server that isn't the leader returns false immediately.") { check in
      try forEachNonLeaderRole(check) { harness, role in
        let probe = harness.leadershipProbe
        await harness.run(until: harness.simulation.now + .milliseconds(5))
        try check.expect(
          probe.result == false,
          "S1 is \(role), but isStillLeader() didn't promptly return false.", expected: "false",
          actual: probe.resultDescription)
      }
    }

    // Catches a single server that waits for peers, waiting for a silent minority, counting replies
    // only until the next round starts, and relying on a reply to every request.
    Check("8.3.yes", "If a quorum replies, the leader promptly confirms its leadership.") { check in
      // All times are in milliseconds. The deadline allows waiting for the next regular heartbeat,
      // although the reference solution doesn't.
      for (delay, lostUntil, starts, deadline) in [
        (5, 0, [0, 75, 200], 120), (130, 0, [310], 300), (5, 120, [210], 120),
      ] {
        for servers in 1...5 {
          try check.runOnce { simulation in
            let harness = ServerHarness<State>(simulation, servers: servers) { _, peer in
              simulation.now >= .milliseconds(lostUntil) && peer.number <= servers / 2 + 1
                ? .heartbeat(success: true, after: .milliseconds(delay))
                : .unreachable(after: .milliseconds(20))
            }
            await harness.makeLeader()
            for start in starts {
              await harness.run(until: .milliseconds(start))
              let probe = harness.leadershipProbe
              await harness.run(until: .milliseconds(start + deadline))
              try check.expect(
                probe.result == true,
                "S1 didn't confirm its leadership within \(deadline) ms.",
                [
                  Fact(
                    "peers",
                    "\(servers / 2) of \(servers - 1) reply in \(delay) ms"
                      + (lostUntil > 0 ? ", after losing all messages for \(lostUntil) ms" : ""))
                ], expected: "true", actual: probe.resultDescription)
            }
          }
        }
      }
      try check.withServer(
        State.self, servers: 3,
        peers: { _, _ in .heartbeat(success: true, after: .milliseconds(5)) }
      ) { harness in
        await harness.makeLeader()
        for _ in 1...30 {
          await harness.stepDownAndWinAgain()
          await harness.run(
            until: harness.simulation.now + .seconds(1), pollInterval: .milliseconds(10))
        }
        let probe = harness.leadershipProbe
        await harness.run(until: harness.simulation.now + .milliseconds(120))
        try check.expect(
          probe.result == true,
          "After 30 elections and 30 s as leader, S1 didn't confirm its leadership within 120 ms.",
          [Fact("peers", "all reply in 5 ms")], expected: "true", actual: probe.resultDescription)
      }
    }

    // Catches counting only successful replies, and letting a delayed reply overwrite a newer one.
    Check(
      "8.3.every-answer",
      "A peer that rejects entries still acknowledges the leader, and a delayed reply doesn't "
        + "replace a newer one."
    ) { check in
      func expectConfirmation(
        _ history: String, servers: Int,
        _ script: @escaping @Sendable (Simulation, ServerID) -> ScriptedPeers.Reply
      ) throws {
        try check.runOnce { simulation in
          let saved = Log((1...1_000).map { LogEntry(term: 1, command: Command("put a \($0)")) })
          let harness = ServerHarness<State>(
            simulation, servers: servers, saved: PersistentState(currentTerm: 1, log: saved)
          ) { _, peer in script(simulation, peer) }
          await harness.makeLeader()
          await harness.run(until: .milliseconds(210))
          let probe = harness.leadershipProbe
          await harness.run(until: .milliseconds(340))
          try check.expect(
            probe.result == true,
            "S1 didn't confirm its leadership within 130 ms, although a quorum replied.",
            [Fact("cluster size", "\(servers)"), Fact("history", history)], expected: "true",
            actual: probe.resultDescription)
        }
      }
      for servers in 2...5 {
        try expectConfirmation(
          "every peer replies in 5 ms, but rejects the entries because its log is behind",
          servers: servers
        ) { _, _ in .heartbeat(success: false, after: .milliseconds(5)) }
      }
      try expectConfirmation(
        "S2 and S3 replied to requests sent after the call; older replies from S2 arrived between",
        servers: 5
      ) { simulation, peer in
        let (time, isLate) = (simulation.now, simulation.now >= .milliseconds(210))
        guard peer <= 3, time < .milliseconds(275) else { return .unreachable() }
        let arrival: Duration? =
          if peer == 2 { isLate ? nil : .milliseconds(285) } else {
            isLate ? .milliseconds(310) : nil
          }
        return .heartbeat(success: true, after: arrival.map { $0 - time } ?? .milliseconds(5))
      }
    }

    freshQuorumCheck("8.3.since-the-call", "isStillLeader()") { $0.leadershipProbe }
    lostLeadershipCheck("8.3.no-longer", "isStillLeader()") { $0.leadershipProbe }
    starvationCheck("8.3.busy", "isStillLeader()") { $0.leadershipProbe }

    // Catches building the request in a child task, by which time the term may have changed.
    Check(
      "8.3.own-term", "A server sends heartbeats only in terms in which it's the leader.",
      section: "§5.2",
      calling: "heartbeatIntervalElapsed()"
    ) { check in
      try check.runSeeds(100) { simulation in
        let harness = ServerHarness<State>(simulation, servers: 3) { _, _ in
          .heartbeat(success: true)
        }
        await harness.makeLeader()
        harness.fireHeartbeatTimer()
        simulation.spawn { await harness.deliverTerm5VoteRequest() }
        await harness.wait(until: .milliseconds(5))
        guard let sent = harness.network.sentRPCs.first(where: { $0.message.term != 1 }) else {
          return
        }
        throw check.violation(
          "S1 sent a heartbeat in a term that it never won.",
          [Fact("history", "S1's heartbeat for term 1 was due just as S3 started term 5")],
          expected: "term 1, or no heartbeat", actual: "term \(sent.message.term)")
      }
    }

    heartbeats.leaderOnly
    heartbeats.sendsToEveryPeer
    heartbeats.sendsConcurrently
    heartbeats.restartsTimer
    heartbeats.slowPeer
    heartbeats.everyReply
    heartbeats.silentPeer
    heartbeats.upToDatePeer
  }
}
