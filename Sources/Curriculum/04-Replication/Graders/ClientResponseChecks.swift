internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// Step 4.9: every client gets exactly one response, and no result before its command commits.
extension ReplicationChecks {
  @Checks static var clientResponseChecks: [Check] {
    Checks.defaults(calling: "submit(command)", section: "§8")

    // Catches a follower that accepts commands or hangs, and a missing leader hint.
    Check(
      "4.9.refused",
      "A non-leader rejects a command immediately, and names the leader if it knows it."
    ) { check in
      for role in ["a follower", "a follower of S2", "a candidate", "a former leader"] {
        try check.withServer(State.self, servers: 3, peers: { _, _ in .heartbeat(success: true) }) {
          harness in
          switch role {
          case "a follower of S2": await harness.deliver(AppendEntries(term: 4, leaderID: 2))
          case "a candidate": _ = await harness.server.becomeCandidate()
          case "a former leader":
            await harness.makeLeader()
            await harness.deliverTerm5VoteRequest()
          default: break
          }
          let before = await harness.log
          guard case .refused(let hint) = await harness.server.propose("y") else { return }
          let expected = Contracts.Outcome.refused(leader: role == "a follower of S2" ? 2 : nil)
          let clients = HarnessClients(harness)
          clients.submit("x")
          await harness.settle()
          let log = await harness.log
          // Step 4.2 checks the hint that `propose` returns.
          try check.expect(
            clients["x"] == expected || clients["x"] == .refused(leader: hint),
            "S1 is \(role), but didn't reject a client's command with the right leader hint.",
            expected: expected.shortDescription, actual: clients.describeOutcome(of: "x"))
          try check.expect(
            "S1 is \(role) and rejected a client's command, but its log changed.",
            equal: ComparedValue("log", expected: before, actual: log) { $0.fullDescription })
        }
      }
    }

    // Catches a response as soon as the command is appended, sent, or stored on one peer.
    Check(
      "4.9.not-before-commit",
      "A leader doesn't respond to a client until a quorum has the command.",
      section: "§8, §5.3"
    ) { check in
      for servers in 2...5 {
        try check.runOnce { simulation in
          let harness = ServerHarness<State>(simulation, servers: servers) { _, peer in
            // The entry reaches one server fewer than a quorum.
            peer.number < servers / 2 + 1
              ? .heartbeat(success: true) : .unreachable(after: .milliseconds(10))
          }
          await harness.makeLeader()
          let clients = HarnessClients(harness)
          let command = KeyValue.Operation.put(key: "a", value: "1").command
          clients.submit(command)
          await harness.run(until: .milliseconds(390))
          try check.expect(
            clients[command] == nil,
            "S1 responded when only \(servers / 2) of \(servers) servers had the command.",
            expected: "no response", actual: clients.describeOutcome(of: command)
          )
        }
      }
    }

    // Catches a result that's made up, belongs to another command, or comes from another store.
    Check("4.9.answer", "Once its command is applied, a client gets the store's answer.") { check in
      for servers in 2...5 {
        try check.withServer(
          State.self, servers: servers,
          peers: { _, _ in .heartbeat(success: true, after: .milliseconds(5)) }
        ) { harness in
          await harness.makeLeader()
          let clients = HarnessClients(harness)
          for operation: KeyValue.Operation in [
            .get(key: "a"), .put(key: "a", value: "1"), .get(key: "a "),
            .compareAndSet(key: "a", expected: "1", value: "2"),
            .compareAndSet(key: "a", expected: "1", value: "3"), .delete(key: "a"),
            .compareAndSet(key: "a", expected: nil, value: "3"),
          ] {
            clients.submit(operation)
            await harness.run(until: harness.simulation.now + .milliseconds(120))
            try await expectApplied(
              clients, [operation.command], harness, check,
              "A client submitted one operation at a time to S1, the leader.")
          }
        }
      }
    }

    // Catches a client that's registered after `propose`, which is too late for a single server.
    Check(
      "4.9.alone",
      "A single server commits inside propose, so its client must already be in `waiting`."
    ) { check in
      try check.runEverySchedule { simulation in
        let harness = ServerHarness<State>(simulation, servers: 1) { _, _ in .unreachable() }
        await harness.makeLeader()
        let role = await harness.server.report.role
        if role != .leader {
          var violation = check.violation(
            "S1 has no peers, so its own vote is a quorum, but it didn't win its election.",
            expected: "leader", actual: role.rawValue)
          violation.functions = ["becomeCandidate"]
          throw violation
        }
        let clients = HarnessClients(harness)
        let operations: [KeyValue.Operation] = [
          .compareAndSet(key: "a", expected: nil, value: "1"),
          .compareAndSet(key: "a", expected: nil, value: "2"),
        ]
        for operation in operations { clients.submit(operation) }
        await harness.settle()
        try await expectApplied(
          clients, operations.map(\.command), harness, check, "S1 is the only server.")
      }
    }

    // Catches code that assumes every command is a valid operation.
    Check("4.9.any-command", "Every command is applied and answered, even an invalid one.") {
      check in
      try check.withServer(State.self, servers: 3, peers: { _, _ in .heartbeat(success: true) }) {
        harness in
        await harness.makeLeader()
        let clients = HarnessClients(harness)
        let commands: [Command] = [
          "", "x", "put", "put a", "get a b", "put %zz 1", "PUT a 1",
          Command(String(repeating: "put ", count: 1 << 18)),
          KeyValue.Operation.get(key: "").command,
        ]
        for command in commands { clients.submit(command) }
        await harness.run(until: .seconds(2))
        try await expectApplied(
          clients, commands, harness, check,
          "Clients submitted commands that aren't valid operations.")
      }
    }

    // Catches results that go to the wrong client, commands that are applied twice or bypass the
    // store, and clients that are forgotten.
    Check("4.9.its-own", "Each concurrent client gets the answer to its own command, once.") {
      check in
      try check.runSeeds(6) { simulation in
        let peers = RaftTesting.peers(of: 1, in: 5)
        let followers = ModelFollowers(peers)
        let harness = ServerHarness<State>(simulation, servers: 5) { message, peer in
          let reply = followers.reply(
            message, peer, after: .milliseconds(1 + simulation.randomInt(below: 80)))
          return simulation.randomInt(below: 10) < 2
            ? .unreachable(after: .milliseconds(30)) : reply
        }
        await harness.makeLeader()
        let clients = HarnessClients(harness)
        var commands: [Command] = []
        for number in 1...30 {
          // Every command is unique, and expects a value that another client may have written.
          let expected = number % 3 == 0 ? nil : "\(simulation.randomInt(below: number))"
          let command = KeyValue.Operation.compareAndSet(
            key: "a\(number % 2)", expected: expected, value: "\(number)"
          ).command
          commands.append(command)
          clients.submit(command)
          await harness.run(until: simulation.now + .milliseconds(simulation.randomInt(below: 15)))
        }
        await harness.run(until: simulation.now + .seconds(3))
        try await expectApplied(
          clients, commands, harness, check, "30 clients used a cluster of five.")
      }
    }

    // Catches a store that's updated only while the server is the leader.
    Check(
      "4.9.followers-apply", "Followers apply entries too, so a new leader's store is current.",
      section: "§2, §8"
    ) { check in
      try check.withServer(State.self, servers: 3, peers: { _, _ in .heartbeat(success: true) }) {
        harness in
        let put = KeyValue.Operation.put(key: "a", value: "1")
        let get = KeyValue.Operation.get(key: "a")
        await harness.deliver(
          AppendEntries(
            term: 2, leaderID: 2, entries: [LogEntry(term: 2, command: put.command)],
            leaderCommit: 1))
        await harness.settle()
        var store = await harness.server.store
        let stored = store.apply(get)
        await harness.makeLeader()
        let clients = HarnessClients(harness)
        clients.submit(get)
        await harness.run(until: .seconds(1))
        let history = Fact("history", "S2 committed put \"a\" \"1\". Then S1 became the leader.")
        try check.expect(
          stored == .value("1"), "As a follower, S1 didn't apply a committed put to its store.",
          [history], expected: "value \"1\"", actual: stored.shortDescription)
        try check.expect(
          clients[get] == .applied(.value("1")),
          "A client of the new leader didn't get the value that the previous leader committed.",
          [history], expected: "applied: value \"1\"",
          actual: clients.describeOutcome(of: get.command))
      }
    }

    leadershipLossChecks
    concurrentClientChecks
    clientRaceChecks
    manyClients
  }

  /// Checks that each client got the store's answer to its command.
  static func expectApplied(
    _ clients: HarnessClients<State>, _ commands: [Command], _ harness: ServerHarness<State>,
    _ check: CheckContext, _ history: String
  ) async throws {
    let answers = await harness.expectedAnswers(KeyValue.Store.self)
    for command in commands {
      if let answer = answers[command], clients[command] == .applied(answer) { continue }
      let log = await harness.uncompacted(harness.log)
      let unapplied =
        log.entries.contains { $0.command == command }
        ? "a result after S1 applies the entry, which it hasn't"
        : "a result after S1 appends the command, which it hasn't"
      throw check.violation(
        clients.summarizeWrongOutcome(of: command),
        [Fact("history", history), Fact("S1's log", log.fullDescription)],
        expected: answers[command].map { "applied: \($0.shortDescription)" } ?? unapplied,
        actual: clients.describeOutcome(of: command))
    }
  }
}
