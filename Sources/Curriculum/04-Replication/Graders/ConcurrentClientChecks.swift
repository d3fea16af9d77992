internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// Step 4.9: clients that submit the same command, or that arrive in quick succession.
extension ReplicationChecks {
  @Checks static var concurrentClientChecks: [Check] {
    Checks.defaults(calling: "submit(command)", section: "§8")

    // Catches a log or store that treats equal commands as duplicates.
    Check(
      "4.9.same-command",
      "If clients submit equal commands, each one is applied and answered separately."
    ) { check in
      for servers in [1, 3] {
        try check.withServer(
          State.self, servers: servers,
          peers: { _, _ in .heartbeat(success: true, after: .milliseconds(5)) }
        ) { harness in
          await harness.makeLeader()
          let clients = HarnessClients(harness)
          let create = KeyValue.Operation.compareAndSet(key: "a", expected: nil, value: "1")
          for _ in 1...3 { clients.submit(create) }
          await harness.run(until: .seconds(1))
          let outcomes = clients.outcomes(of: create.command)
          let swaps = outcomes.count { $0 == .applied(.swapped(true)) }
          let failedSwaps = outcomes.count { $0 == .applied(.swapped(false)) }
          if swaps == 1, failedSwaps == 2 { return }
          throw check.violation(
            "Three clients each submitted \(create.shortDescription), but didn't get the results "
              + "of three separate operations.",
            [Fact("S1's log", await harness.log.fullDescription)],
            expected: "one swapped: true and two swapped: false",
            actual: outcomes.isEmpty
              ? "no responses" : outcomes.map(\.shortDescription).joined(separator: "; "))
        }
      }
    }

    // Catches a heartbeat timer that every client restarts, so that it never fires.
    Check("4.9.heartbeats-go-on", "A steady stream of clients doesn't hold up heartbeats.") {
      check in
      try check.runOnce { simulation in
        let harness = ServerHarness<State>(simulation, servers: 3) { _, _ in
          // With every request lost, only the timer can make S1 send again.
          simulation.now < .milliseconds(700)
            ? .unreachable(after: .milliseconds(30))
            : .heartbeat(success: true, after: .milliseconds(5))
        }
        await harness.makeLeader()
        let clients = HarnessClients(harness)
        for number in 1...20 {
          clients.submit(Command("x\(number)"))
          await harness.run(until: .milliseconds(30 * number))
        }
        for peer in harness.peers {
          let count = harness.appendEntries(to: peer, since: .milliseconds(100)).count
          try check.expect(
            count >= 5,
            "S1 fell behind on heartbeats to \(peer) while a client arrived every 30 ms.",
            [Fact("history", "Every request was lost, so S1 got no replies.")],
            expected: "at least 5 requests in 500 ms", actual: "\(count) in 500 ms")
        }
      }
    }
  }
}
