internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 4.9, when several clients come at once: with the same command, or one right after the other.
extension ReplicationChecks {

  @Checks static var concurrentClientChecks: [Check] {
    Checks.defaults(calling: "submit(command)", section: "§8")

    // Kills: a command taken for a repetition of one that is the same, in the log or in the store.
    Check(
      "4.9.same-command",
      "Clients may submit the same command: each is carried out, and each client is answered."
    ) { runs in
      for servers in [1, 3] {
        try runs.withServer(
          State.self, servers: servers,
          peers: { _, _ in .heartbeat(success: true, after: .milliseconds(5)) }
        ) { scene in
          await scene.makeLeader()
          let clients = HarnessClients(scene)
          let create = KeyValue.Operation.compareAndSet(key: "a", expected: nil, value: "1")
          for _ in 1...3 { clients.submit(create) }
          await scene.run(until: .seconds(1))
          let outcomes = clients.outcomes(of: create.command)
          let swaps = outcomes.count { $0 == .applied(.swapped(true)) }
          let others = outcomes.count { $0 == .applied(.swapped(false)) }
          if swaps == 1, others == 2 { return }
          throw runs.violation(
            "Three clients submitted the same: \(create.shortDescription).",
            [
              Fact("S1 has", await scene.log.fullDescription),
              Fact(
                "they got",
                outcomes.isEmpty
                  ? "nothing" : outcomes.map(\.shortDescription).joined(separator: "; ")),
            ],
            reference: "one of them that it swapped, and two that it did not")
        }
      }
    }

    // Kills: a timer that each client restarts, so that it never elapses.
    Check("4.9.heartbeats-go-on", "However often clients come, peers hear from their leader.") {
      runs in
      try runs.runOnce { simulation in
        let scene = ServerHarness<State>(simulation, servers: 3) { _, _ in
          // Lost messages have to be sent again, and no reply makes S1 do so.
          simulation.now < .milliseconds(700)
            ? .unreachable(after: .milliseconds(30))
            : .heartbeat(success: true, after: .milliseconds(5))
        }
        await scene.makeLeader()
        let clients = HarnessClients(scene)
        for number in 1...20 {
          clients.submit(Command("x\(number)"))
          await scene.run(until: .milliseconds(30 * number))
        }
        for peer in scene.peers {
          let count = scene.appendEntries(to: peer, since: .milliseconds(100)).count
          try runs.expect(
            count >= 5,
            "A client came every 30 ms, for 600 ms, and what S1 sent was lost.",
            [Fact("in 500 ms it sent", "\(peer) \(count) messages")],
            reference: "one in each interval of 50 ms")
        }
      }
    }
  }
}
