internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 4.11: commands are sent before the next heartbeat, without needless messages.
extension ReplicationChecks {
  @Checks static var optimizationChecks: [Check] {
    Checks.defaults(section: "chapter 4, Fewer round trips")

    conflictHintChecks

    // Kills: a command that waits for the interval, always or where older entries are under way.
    Check(
      "4.11.at-once", "A command is sent at once when no other is under way.",
      calling: "propose(command)"
    ) { runs in
      for servers in 2...5 {
        for older in [0, 2] {
          try runs.runOnce { simulation in
            let saved = PersistentState(
              currentTerm: 1,
              log: Log(Array(repeating: LogEntry(term: 1, command: "a"), count: older)))
            let scene = ServerHarness<State>(simulation, servers: servers, saved: saved) { _, _ in
              .heartbeat(success: true, after: .milliseconds(5))
            }
            await scene.makeLeader()
            // What was under way in an earlier term is so no longer.
            await scene.propose("earlier")
            await scene.deliverTerm5VoteRequest()
            await scene.makeLeader()
            // Between two intervals, when all replies are in.
            await scene.run(until: .milliseconds(120))
            for command: Command in ["x", "y"] {
              let start = simulation.now
              let index = await scene.proposeAndGetIndex(command) ?? 0
              await scene.run(until: start + .milliseconds(4))
              try await expectEntrySent(
                scene, index, since: start, "nothing else was under way", runs)
              await scene.run(until: start + .milliseconds(15))
            }
          }
        }
      }
    }

    // Kills: commands that came during a round trip and are left for the interval.
    Check(
      "4.11.meanwhile",
      "What came while a command was under way goes out when that one is answered.",
      calling: "receive(reply, from: peer, to: request)"
    ) { runs in
      for servers in 2...5 {
        try runs.withServer(
          State.self, servers: servers,
          peers: { _, peer in .heartbeat(success: true, after: .milliseconds(10)) }
        ) { scene in
          await scene.makeLeader()
          await scene.run(until: .milliseconds(120))
          let start = scene.simulation.now
          await scene.propose("x")
          await scene.run(until: start + .milliseconds(5))
          // A server that sends one entry at a time sends only the first of them when the reply
          // comes.
          let index = await scene.proposeAndGetIndex("y") ?? 0
          await scene.propose("z")
          await scene.run(until: start + .milliseconds(18))
          try await expectEntrySent(scene, index, since: start, "another one was under way", runs)
        }
      }
    }

    // Kills: a reply that is answered with a message, a message to all for each reply, or more.
    Check(
      "4.11.no-storm", "Sending at once takes few messages: never more than two for each command.",
      calling: "heartbeatIntervalElapsed()"
    ) { runs in
      for servers in 3...5 {
        try runs.runSeeds(2) { simulation in
          let followers = ModelFollowers(RaftTesting.peers(of: 1, in: servers))
          let scene = ServerHarness<State>(simulation, servers: servers) {
            followers.reply(
              $0, $1, after: .microseconds(5_000 + simulation.randomInt(below: 10_000)))
          }
          await scene.makeLeader()
          // The host looks often, so that it does not slow a flood of messages down.
          let pause = Duration.microseconds(100)
          await scene.run(until: .milliseconds(100), pollInterval: pause)
          let commands = 150
          for number in 1...commands {
            await scene.propose(Command("x\(number)"))
            await scene.run(until: simulation.now + .milliseconds(1), pollInterval: pause)
          }
          await scene.run(until: .milliseconds(400), pollInterval: pause)
          try await expectMessageCount(
            scene, since: .milliseconds(100), atMost: 2 * commands + 8,
            "\(commands) commands came, one each millisecond.", runs)
          // A server that sends one entry at a time needs a while.
          for _ in 1...50 where await !followers.peers(differingFrom: scene.log).isEmpty {
            await scene.run(until: simulation.now + .milliseconds(100))
          }
          let start = simulation.now + .milliseconds(100)
          await scene.run(until: start + .milliseconds(500), pollInterval: pause)
          try await expectMessageCount(
            scene, since: start, atMost: 14,
            "No command came for half a second, and everything was committed.", runs)
        }
      }
    }
  }

  /// Every peer has been sent what stands at `index`.
  private static func expectEntrySent(
    _ scene: ServerHarness<State>, _ index: LogIndex, since start: Duration, _ when: String,
    _ runs: CheckContext
  ) async throws {
    for peer in scene.peers {
      let sent = scene.appendEntries(to: peer, since: start)
      if sent.contains(where: { $0.message.lastIndex >= index }) { continue }
      throw runs.violation(
        "A command came when \(when), and \(peer) was not sent it before the next heartbeat.",
        [
          Fact("S1 has", await scene.log.fullDescription),
          Fact(
            "\(peer) was sent",
            sent.isEmpty ? "nothing" : sent.abbreviated(as: \.message.fullDescription)),
        ], reference: "the entry at \(index)")
    }
  }

  private static func expectMessageCount(
    _ scene: ServerHarness<State>, since start: Duration, atMost: Int, _ happened: String,
    _ runs: CheckContext
  ) async throws {
    for peer in scene.peers {
      let count = scene.appendEntries(to: peer, since: start).count
      try runs.expect(
        count <= atMost,
        happened, [Fact("\(peer) was sent", "\(count) messages")],
        reference: "\(atMost) at the most, heartbeats included")
    }
  }
}
