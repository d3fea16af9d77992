internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

extension Contracts.Outcome: Describable {}

/// 8.4: a read that writes nothing, and sees all that was committed when it began.
extension ReadsChecks {
  @Checks static var leaderReadChecks: [Check] {
    Checks.defaults(calling: "read(key)", section: "§8")

    // Kills: a follower that answers from its own store; a server that sends clients to itself.
    Check("8.4.refused", "A server that does not lead refuses, and may name the leader.") { runs in
      try forEachNonLeaderRole(runs) { scene, role in
        let right = Contracts.Outcome.refused(leader: await scene.server.report.leader)
        let read = scene.read()
        await scene.run(until: scene.simulation.now + .milliseconds(5))
        try runs.expect(
          [right, .refused(leader: nil), .unknown].contains(read.result), "S1 is \(role).",
          [Fact("read", read.resultDescription)], reference: right.shortDescription)
      }
    }

    // Kills: a read through the log; an entry for each read.
    Check("8.4.no-entry", "A read adds nothing to the log.") { runs in
      try runMixedWorkload(runs) { scene, reads in
        let log = await scene.log
        try runs.expect(
          log.lastIndex.number <= reads.count + 1,
          "Clients wrote \(reads.count) times, and read as often.",
          [Fact("entries in the log", "\(log.lastIndex)")],
          reference: "\(reads.count + 1): S1's own, and one for each write")
      }
    }

    staleLeaderChecks
    freshQuorumCheck("8.4.since-the-call", "read(key)") { $0.readProbe }

    // Kills: a look before the store is there; a read in a new term that is refused.
    Check("8.4.applied", "A read waits until all that it must see is applied.") { runs in
      // Later, a majority has answered S1, and it still knows of no commit.
      for (servers, start) in (1...5).flatMap({ [($0, 0), ($0, 30)] }) {
        try runs.runOnce { simulation in
          let scene = await makeNewLeader(simulation, servers: servers, rejections: 3)
          await scene.run(until: .milliseconds(start))
          let read = scene.read()
          await scene.run(until: .milliseconds(800))
          try runs.expect(
            read.result == .applied(.value("40")),
            "The leader before S1 had put a to 40. S1 has just won, and its peers lack its entries "
              + "at first.", [Fact("read", read.resultDescription)],
            reference: "value \"40\", once it is applied")
        }
      }
      for (last, value) in [
        (.delete(key: "a"), nil), (.compareAndSet(key: "a", expected: "1", value: "2"), "2"),
      ] as [(KeyValue.Operation, String?)] {
        try runs.runOnce { simulation in
          let commands = Array(repeating: "put a 1", count: 9) + [last.command]
          let scene = await makeNewLeader(
            simulation, servers: 3, rejections: 3, commands: commands, committed: 9)
          let (read, right) = (scene.read(), Contracts.Outcome.applied(.value(value)))
          await scene.run(until: .milliseconds(800))
          try runs.expect(
            read.result == right,
            "S1 has just won. It has applied “put a 1”, and not yet “\(last.command)”, which the "
              + "leader before it may have committed.", [Fact("read", read.resultDescription)],
            reference: right.shortDescription)
        }
      }
    }

    // Kills: an index, or a value, that was taken when another read began.
    Check("8.4.present", "A read finds what was there when it began, or what came later.") { runs in
      try runMixedWorkload(runs) { _, reads in
        for (least, read) in reads {
          if case .applied(.value(let value)) = read.result,
            value.flatMap({ Int($0) }) ?? 0 >= least
          {
            continue
          }
          throw runs.violation(
            "Clients put 1, 2, 3 and so on, and others read meanwhile.",
            [
              Fact("done when the read began", "put a \(least)"),
              Fact("read", read.resultDescription),
            ],
            reference: "\(least) or more")
        }
      }
    }

    // Kills: a read that waits for ever, or that answers with a value all the same.
    Check("8.4.ends", "A read ends when its server leads no longer, and says so.") { runs in
      try runs.runSeeds(4) { simulation in
        let scene = await makeNewLeader(simulation, servers: 3, rejections: .max)
        let read = scene.read()
        await scene.run(until: .milliseconds(100))
        await scene.deliverTerm5VoteRequest()
        await scene.run(until: .milliseconds(700))
        if case .refused(let hint) = read.result, hint != 1 { return }
        try runs.expect(
          read.result == .unknown,
          "A client read from S1, whose peers lacked its entries. Then S3 opened a later term.",
          [Fact("600 ms later", read.resultDescription)], reference: "refused")
      }
    }

    starvationCheck("8.4.busy", "read(key)") { $0.readProbe }
  }

  /// Clients write 1, 2, 3, and others read meanwhile; `least` was done when the read began.
  private static func runMixedWorkload(
    _ runs: CheckContext,
    _ judge:
      @escaping @Sendable (
        ServerHarness<State>, [(least: Int, read: PendingCall<Contracts.Outcome>)]
      ) async throws -> Void
  ) throws {
    try runs.runSeeds(15) { simulation in
      let scene = ServerHarness<State>(simulation, servers: 1 + simulation.randomInt(below: 5)) {
        _, _ in
        .heartbeat(success: true, after: .milliseconds(5 + simulation.randomInt(below: 40)))
      }
      await scene.makeLeader()
      let done = TaskResults<Bool>()
      var reads: [(least: Int, read: PendingCall<Contracts.Outcome>)] = []
      for number in 1...25 {
        let command = KeyValue.Operation.put(key: "a", value: "\(number)").command
        simulation.spawn {
          if case .applied = await scene.server.submit(command) { done[number] = true }
        }
        // The commands enter the log in their order.
        await scene.run(until: simulation.now + .milliseconds(1 + simulation.randomInt(below: 20)))
        reads.append(((1...number).last { done[$0] == true } ?? 0, scene.read()))
      }
      await scene.run(until: simulation.now + .seconds(2))
      try await judge(scene, reads)
    }
  }

  /// S1 has entries of an earlier leader. Its peers answer, and take nothing yet.
  ///
  /// - Parameter lacking: a peer that never takes any.
  static func makeNewLeader(
    _ simulation: Simulation, servers: Int, rejections: Int, laggingPeer: ServerID? = nil,
    commands: [Command] = (1...40).map { Command("put a \($0)") }, committed: LogIndex = 0
  ) async -> ServerHarness<State> {
    let saved = commands.map { LogEntry(term: 1, command: $0) }
    let sent = TaskResults<Int>()
    let scene = ServerHarness<State>(
      simulation, servers: servers, saved: PersistentState(currentTerm: 1, log: Log(saved))
    ) { _, peer in
      sent[peer.number] = (sent[peer.number] ?? 0) + 1
      let takes = peer != laggingPeer && sent[peer.number] ?? 0 > rejections
      return .heartbeat(success: takes, after: .milliseconds(5))
    }
    if committed > 0 {
      await scene.deliver(
        AppendEntries(term: 1, leaderID: 2, entries: saved, leaderCommit: committed))
    }
    await scene.makeLeader()
    return scene
  }
}

extension ServerHarness where State: ReadsChapter {
  fileprivate func read() -> PendingCall<Contracts.Outcome> {
    PendingCall(self, "read(\"a\")") { await $0.read("a") }
  }

  /// Whether a read is answered that begins while another client writes.
  fileprivate var readProbe: PendingCall<Bool> {
    simulation.spawn { [server] in _ = await server.submit("put a 1") }
    return PendingCall(self, "read(\"a\")") {
      if case .applied = await $0.read("a") { true } else { false }
    }
  }
}
