internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// Step 4.11: sending commands before the next heartbeat, without flooding the network.
extension ReplicationChecks {
  @Checks static var optimizationChecks: [Check] {
    Checks.defaults(section: "chapter 4, Fast log backtracking")

    conflictHintChecks

    Check(.sendsImmediately, call: "propose(command)") { check in
      for servers in 2...5 {
        for olderEntries in [0, 2] {
          try check.runOnce { simulation in
            let saved = PersistentState(
              currentTerm: 1, log: Log(repeating: "a", count: olderEntries))
            let harness = ServerHarness<State>(simulation, servers: servers, saved: saved) { _, _ in
              .heartbeat(success: true, after: .milliseconds(5))
            }
            await harness.makeLeader()
            // S1 must not treat this entry as in flight once it's reelected in a new term.
            await harness.propose("w")
            await harness.deliverTerm5VoteRequest()
            await harness.makeLeader()
            // Stop between two heartbeats, after all replies have arrived.
            await harness.run(until: .milliseconds(120))
            for command: Command in ["x", "y"] {
              let start = simulation.now
              let index = await harness.proposeAndGetIndex(command) ?? 0
              await harness.run(until: start + .milliseconds(4))
              try await expectEntrySent(harness, index, since: start, "nothing else", check)
              await harness.run(until: start + .milliseconds(15))
            }
          }
        }
      }
    }

    Check(.sendsWhenCommitted, call: "receive(reply, from: peer, to: request)") { check in
      for servers in 2...5 {
        try check.withServer(
          State.self, servers: servers,
          peers: { _, peer in .heartbeat(success: true, after: .milliseconds(10)) }
        ) { harness in
          await harness.makeLeader()
          await harness.run(until: .milliseconds(120))
          let start = harness.simulation.now
          await harness.propose("x")
          await harness.run(until: start + .milliseconds(5))
          // Check only y, because a server that sends one entry at a time won't send z yet.
          let index = await harness.proposeAndGetIndex("y") ?? 0
          await harness.propose("z")
          await harness.run(until: start + .milliseconds(18))
          try await expectEntrySent(harness, index, since: start, "another entry", check)
        }
      }
    }

    Check(
      "4.11.no-storm", "A leader sends each peer at most two requests per command.",
      call: "heartbeatIntervalElapsed()"
    ) { check in
      for servers in 3...5 {
        try check.runSeeds(2) { simulation in
          let followers = ModelFollowers(RaftTesting.peers(of: 1, clusterSize: servers))
          let harness = ServerHarness<State>(simulation, servers: servers) {
            followers.reply(
              $0, $1, after: .microseconds(5_000 + simulation.randomInt(below: 10_000)))
          }
          await harness.makeLeader()
          // Poll the timer often, so that the harness doesn't throttle a flood of messages.
          let interval = Duration.microseconds(100)
          await harness.run(until: .milliseconds(100), pollInterval: interval)
          let commandCount = 150
          for number in 1...commandCount {
            await harness.propose(Command("x\(number)"))
            await harness.run(for: .milliseconds(1), pollInterval: interval)
          }
          await harness.run(until: .milliseconds(400), pollInterval: interval)
          try await expectMessageCount(
            harness, since: .milliseconds(100), atMost: 2 * commandCount + 8,
            "S1 accepted \(commandCount) commands, one per millisecond.", check)
          // Give a server that sends one entry at a time a chance to finish.
          for _ in 1...50 where await !followers.peers(differingFrom: harness.log).isEmpty {
            await harness.run(for: .milliseconds(100))
          }
          let start = simulation.now + .milliseconds(100)
          await harness.run(until: start + .milliseconds(500), pollInterval: interval)
          try await expectMessageCount(
            harness, since: start, atMost: 14,
            "S1 was idle for 500 ms, with everything committed.", check)
        }
      }
    }
  }

  private static func expectEntrySent(
    _ harness: ServerHarness<State>, _ index: LogIndex, since start: Duration, _ inFlight: String,
    _ check: CheckContext
  ) async throws {
    for peer in harness.peers {
      let sent = harness.appendEntries(to: peer, since: start)
      if sent.contains(where: { $0.message.lastIndex >= index }) { continue }
      throw check.violation(
        "S1 had \(inFlight) in flight, but didn't send \(peer) the new command promptly.",
        [Fact("S1's log", await harness.log.fullDescription)],
        expected: "a request with the entry at index \(index)",
        actual: sent.isEmpty ? "no request" : sent.abbreviated(as: \.message.fullDescription))
    }
  }

  private static func expectMessageCount(
    _ harness: ServerHarness<State>, since start: Duration, atMost limit: Int, _ situation: String,
    _ check: CheckContext
  ) async throws {
    for peer in harness.peers {
      let count = harness.appendEntries(to: peer, since: start).count
      try check.expect(
        count <= limit, "S1 sent \(peer) too many requests.", [Fact("history", situation)],
        expected: "at most \(limit) requests, including heartbeats", actual: "\(count) requests")
    }
  }
}

extension Rule {
  static let sendsImmediately = Rule(
    "4.11.sends-immediately",
    "A leader sends a command immediately if no other command from this term is in flight.",
    section: "chapter 4, Fast log backtracking")
  static let sendsWhenCommitted = Rule(
    "4.11.batches",
    "Commands that arrive while another is in flight are sent once that one is committed.",
    section: "chapter 4, Fast log backtracking")
}
