internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 4.9: a client gets an answer to its command: after the commit, once, and in any case.
extension ReplicationChecks {
  @Checks static var clientResponseChecks: [Check] {
    Checks.defaults(calling: "submit(command)", section: "§8")

    // Kills: a follower that takes commands, or waits; a hint that is missing.
    Check(
      "4.9.refused",
      "A server that does not lead refuses at once, and names the leader if it knows it."
    ) { runs in
      for role in ["a follower", "a follower of S2", "a candidate", "a leader until a moment ago"] {
        try runs.withServer(State.self, servers: 3, peers: { _, _ in .heartbeat(success: true) }) {
          scene in
          switch role {
          case "a follower of S2": await scene.deliver(AppendEntries(term: 4, leaderID: 2))
          case "a candidate": _ = await scene.server.becomeCandidate()
          case "a leader until a moment ago":
            await scene.makeLeader()
            await scene.deliverTerm5VoteRequest()
          default: break
          }
          let before = await scene.log
          guard case .refused(let hint) = await scene.server.propose("y") else { return }
          let right = Contracts.Outcome.refused(leader: role == "a follower of S2" ? 2 : nil)
          let clients = HarnessClients(scene)
          clients.submit("x")
          await scene.settle()
          let log = await scene.log
          // Whether the hint of `propose` is right is judged in 4.2.
          if clients["x"] == right || clients["x"] == .refused(leader: hint), log == before {
            return
          }
          throw runs.violation(
            "S1 is \(role). A client submitted x, and it was not refused as it should be.",
            [
              Fact("S1 has", log.fullDescription),
              Fact("the client got", clients.describeOutcome(of: "x")),
            ], reference: right.shortDescription)
        }
      }
    }

    // Kills: an answer when the command is in the log, when one peer has it, or when it was sent.
    Check(
      "4.9.not-before-commit", "No client is answered before a majority holds its command.",
      section: "§8, §5.3"
    ) { runs in
      for servers in 2...5 {
        try runs.runOnce { simulation in
          let scene = ServerHarness<State>(simulation, servers: servers) { _, peer in
            // One server fewer than a majority has the entry.
            peer.number < servers / 2 + 1
              ? .heartbeat(success: true) : .unreachable(after: .milliseconds(10))
          }
          await scene.makeLeader()
          let clients = HarnessClients(scene)
          let command = KeyValue.Operation.put(key: "a", value: "1").command
          clients.submit(command)
          await scene.run(until: .milliseconds(390))
          try runs.expect(
            clients[command] == nil,
            "\(servers / 2) of \(servers) servers had the command, and its client had an answer.",
            [Fact("the client got", clients.describeOutcome(of: command))], reference: "nothing yet"
          )
        }
      }
    }

    // Kills: an answer that is made up, that belongs to another command, or that comes from another
    // store.
    Check("4.9.answer", "Once its command is applied, a client gets the store's answer.") { runs in
      for servers in 2...5 {
        try runs.withServer(
          State.self, servers: servers,
          peers: { _, _ in .heartbeat(success: true, after: .milliseconds(5)) }
        ) { scene in
          await scene.makeLeader()
          let clients = HarnessClients(scene)
          for operation: KeyValue.Operation in [
            .get(key: "a"), .put(key: "a", value: "1"), .get(key: "a "),
            .compareAndSet(key: "a", expected: "1", value: "2"),
            .compareAndSet(key: "a", expected: "1", value: "3"), .delete(key: "a"),
            .compareAndSet(key: "a", expected: nil, value: "3"),
          ] {
            clients.submit(operation)
            await scene.run(until: scene.simulation.now + .milliseconds(120))
            try await expectApplied(
              clients, [operation.command], scene, runs,
              "S1 leads, and a client submits one operation after another.")
          }
        }
      }
    }

    // Kills: a client noted after its command was proposed: alone, that is too late.
    Check(
      "4.9.alone",
      "A server alone commits inside propose: its client has to be in `waiting` before that."
    ) { runs in
      try runs.runEverySchedule { simulation in
        let scene = ServerHarness<State>(simulation, servers: 1) { _, _ in .unreachable() }
        await scene.makeLeader()
        let role = await scene.server.report.role
        if role != .leader {
          var finding = runs.violation(
            "S1 is alone and stood for election. Its own vote is a majority, and it does not lead.",
            [Fact("S1 is a", role.rawValue)], reference: "leader")
          finding.functions = ["becomeCandidate"]
          throw finding
        }
        let clients = HarnessClients(scene)
        let operations: [KeyValue.Operation] = [
          .compareAndSet(key: "a", expected: nil, value: "1"),
          .compareAndSet(key: "a", expected: nil, value: "2"),
        ]
        for operation in operations { clients.submit(operation) }
        await scene.settle()
        try await expectApplied(
          clients, operations.map(\.command), scene, runs, "S1 is alone, and leads.")
      }
    }

    // Kills: a command that is no operation, taken for one.
    Check("4.9.any-command", "Any command is applied and answered, also one that is no operation.")
    { runs in
      try runs.withServer(State.self, servers: 3, peers: { _, _ in .heartbeat(success: true) }) {
        scene in
        await scene.makeLeader()
        let clients = HarnessClients(scene)
        let commands: [Command] = [
          "", "x", "put", "put a", "get a b", "put %zz 1", "PUT a 1",
          Command(String(repeating: "put ", count: 1 << 18)),
          KeyValue.Operation.get(key: "").command,
        ]
        for command in commands { clients.submit(command) }
        await scene.run(until: .seconds(2))
        try await expectApplied(
          clients, commands, scene, runs, "Clients submitted what the store does not know.")
      }
    }

    // Kills: answers that go to another client; a command that is applied twice, or not through
    // the store; a client that is lost among several.
    Check("4.9.its-own", "Many clients at once: each gets the answer to its own command, once.") {
      runs in
      try runs.runSeeds(6) { simulation in
        let peers = RaftTesting.peers(of: 1, in: 5)
        let followers = ModelFollowers(peers)
        let scene = ServerHarness<State>(simulation, servers: 5) { message, peer in
          let answer = followers.reply(
            message, peer, after: .milliseconds(1 + simulation.randomInt(below: 80)))
          return simulation.randomInt(below: 10) < 2
            ? .unreachable(after: .milliseconds(30)) : answer
        }
        await scene.makeLeader()
        let clients = HarnessClients(scene)
        var commands: [Command] = []
        for number in 1...30 {
          // Each expects a value that another client may have put; no two are the same.
          let expected = number % 3 == 0 ? nil : "\(simulation.randomInt(below: number))"
          let command = KeyValue.Operation.compareAndSet(
            key: "a\(number % 2)", expected: expected, value: "\(number)"
          ).command
          commands.append(command)
          clients.submit(command)
          await scene.run(until: simulation.now + .milliseconds(simulation.randomInt(below: 15)))
        }
        await scene.run(until: simulation.now + .seconds(3))
        try await expectApplied(clients, commands, scene, runs, "30 clients, five servers.")
      }
    }

    // Kills: a store that only the leader keeps, or that begins when a server leads.
    Check(
      "4.9.followers-apply", "Every server applies: a new leader knows what was put before it led.",
      section: "§2, §8"
    ) { runs in
      try runs.withServer(State.self, servers: 3, peers: { _, _ in .heartbeat(success: true) }) {
        scene in
        let put = KeyValue.Operation.put(key: "a", value: "1")
        let get = KeyValue.Operation.get(key: "a")
        await scene.deliver(
          AppendEntries(
            term: 2, leaderID: 2, entries: [LogEntry(term: 2, command: put.command)],
            leaderCommit: 1))
        await scene.settle()
        var store = await scene.server.store
        let kept = store.apply(get)
        await scene.makeLeader()
        let clients = HarnessClients(scene)
        clients.submit(get)
        await scene.run(until: .seconds(1))
        let happened =
          "S2 led, and a was put to 1, and committed. Then S1 led, and a client got a."
        // The last fact that is shown is the wrong one.
        let told = Fact("the client got", clients.describeOutcome(of: get.command))
        let had = Fact("S1's store had", kept.shortDescription)
        try runs.expect(
          kept == .value("1"), happened, [told, had], reference: "value \"1\", before S1 led")
        try runs.expect(
          clients[get] == .applied(.value("1")), happened, [had, told],
          reference: "applied: value \"1\"")
      }
    }

    leadershipLossChecks
    concurrentClientChecks
    clientRaceChecks
    manyClients
  }

  /// Judges that each client got the store's answer at its command's index.
  static func expectApplied(
    _ clients: HarnessClients<State>, _ commands: [Command], _ scene: ServerHarness<State>,
    _ runs: CheckContext,
    _ happened: String
  ) async throws {
    let answers = await scene.expectedAnswers(KeyValue.Store.self)
    for command in commands {
      if let right = answers[command], clients[command] == .applied(right) { continue }
      let log = await scene.uncompacted(scene.log)
      let right =
        log.entries.contains { $0.command == command }
        ? "what the store answers when it is applied" : "nothing: the command is not in the log"
      let wrong =
        clients[command] == nil ? "A client got no answer." : "A client got a wrong answer."
      throw runs.violation(
        "\(happened) \(wrong)",
        [
          Fact("S1 has", log.fullDescription), Fact("the client of", command.text.abbreviated),
          Fact("got", clients.describeOutcome(of: command)),
        ], reference: answers[command].map { "applied: \($0.shortDescription)" } ?? right)
    }
  }
}
