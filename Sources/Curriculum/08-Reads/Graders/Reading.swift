internal import Contracts
internal import Lab
internal import Raft
internal import RaftLab
internal import Simulator

extension Contracts.Outcome: Describable {}

/// 8.4: a read that writes nothing, and sees all that was committed when it began.
extension ReadsChecks {
  @Checks static var reading: [Check] {
    Checks.all(calling: "read(key)", section: "§8")

    // Kills: a follower that answers from its own store; a server that sends clients to itself.
    Check("8.4.refused", "A server that does not lead refuses, and may name the leader.") { runs in
      try roles(runs) { scene, role in
        let right = Contracts.Outcome.refused(leader: await scene.server.report.leader)
        let read = scene.read()
        await scene.run(until: scene.simulation.now + .milliseconds(5))
        try runs.expect(
          [right, .refused(leader: nil), .unknown].contains(read.answer), "S1 is \(role).",
          [Fact("read", read.told)], reference: right.told)
      }
    }

    // Kills: a read through the log; an entry for each read.
    Check("8.4.no-entry", "A read adds nothing to the log.") { runs in
      try traffic(runs) { scene, reads in
        let log = await scene.log
        try runs.expect(
          log.lastIndex.number <= reads.count + 1,
          "Clients wrote \(reads.count) times, and read as often.",
          [Fact("entries in the log", "\(log.lastIndex)")],
          reference: "\(reads.count + 1): S1's own, and one for each write")
      }
    }

    oldLeader
    sinceTheCall("8.4.since-the-call", "read(key)") { $0.readIsAnswered }

    // Kills: a look before the store is there; a read in a new term that is refused.
    Check("8.4.applied", "A read waits until all that it must see is applied.") { runs in
      // Later, a majority has answered S1, and it still knows of no commit.
      for (servers, start) in (1...5).flatMap({ [($0, 0), ($0, 30)] }) {
        try runs.once { simulation in
          let scene = await beforeCommit(simulation, servers: servers, refusals: 3)
          await scene.run(until: .milliseconds(start))
          let read = scene.read()
          await scene.run(until: .milliseconds(800))
          try runs.expect(
            read.answer == .applied(.value("40")),
            "The leader before S1 had put a to 40. S1 has just won, and its peers lack its entries "
              + "at first.", [Fact("read", read.told)],
            reference: "value \"40\", once it is applied")
        }
      }
      for (last, value) in [
        (.delete(key: "a"), nil), (.compareAndSet(key: "a", expected: "1", value: "2"), "2"),
      ] as [(KeyValue.Operation, String?)] {
        try runs.once { simulation in
          let commands = Array(repeating: "put a 1", count: 9) + [last.command]
          let scene = await beforeCommit(
            simulation, servers: 3, refusals: 3, commands: commands, committed: 9)
          let (read, right) = (scene.read(), Contracts.Outcome.applied(.value(value)))
          await scene.run(until: .milliseconds(800))
          try runs.expect(
            read.answer == right,
            "S1 has just won. It has applied “put a 1”, and not yet “\(last.command)”, which the "
              + "leader before it may have committed.", [Fact("read", read.told)],
            reference: right.told)
        }
      }
    }

    // Kills: an index, or a value, that was taken when another read began.
    Check("8.4.present", "A read finds what was there when it began, or what came later.") { runs in
      try traffic(runs) { _, reads in
        for (least, read) in reads {
          if case .applied(.value(let value)) = read.answer,
            value.flatMap({ Int($0) }) ?? 0 >= least
          {
            continue
          }
          throw runs.broken(
            "Clients put 1, 2, 3 and so on, and others read meanwhile.",
            [Fact("done when the read began", "put a \(least)"), Fact("read", read.told)],
            reference: "\(least) or more")
        }
      }
    }

    // Kills: a read that waits for ever, or that answers with a value all the same.
    Check("8.4.ends", "A read ends when its server leads no longer, and says so.") { runs in
      try runs.seeds(4) { simulation in
        let scene = await beforeCommit(simulation, servers: 3, refusals: .max)
        let read = scene.read()
        await scene.run(until: .milliseconds(100))
        await scene.hearCandidateOfTermFive()
        await scene.run(until: .milliseconds(700))
        if case .refused(let hint) = read.answer, hint != 1 { return }
        try runs.expect(
          read.answer == .unknown,
          "A client read from S1, whose peers lacked its entries. Then S3 opened a later term.",
          [Fact("600 ms later", read.told)], reference: "refused")
      }
    }

    busy("8.4.busy", "read(key)") { $0.readIsAnswered }
  }

  /// Clients write 1, 2, 3, and others read meanwhile; `least` was done when the read began.
  private static func traffic(
    _ runs: CheckRuns,
    _ judge:
      @escaping @Sendable (
        Scene<State>, [(least: Int, read: Asked<Contracts.Outcome>)]
      ) async throws -> Void
  ) throws {
    try runs.seeds(15) { simulation in
      let scene = Scene<State>(simulation, servers: 1 + simulation.chance(5)) { _, _ in
        .heartbeat(success: true, after: .milliseconds(5 + simulation.chance(40)))
      }
      await scene.lead()
      let done = Answers<Bool>()
      var reads: [(least: Int, read: Asked<Contracts.Outcome>)] = []
      for number in 1...25 {
        let command = KeyValue.Operation.put(key: "a", value: "\(number)").command
        simulation.spawn {
          if case .applied = await scene.server.submit(command) { done[number] = true }
        }
        // The commands enter the log in their order.
        await scene.run(until: simulation.now + .milliseconds(1 + simulation.chance(20)))
        reads.append(((1...number).last { done[$0] == true } ?? 0, scene.read()))
      }
      await scene.run(until: simulation.now + .seconds(2))
      try await judge(scene, reads)
    }
  }

  /// S1 has entries of an earlier leader. Its peers answer, and take nothing yet.
  ///
  /// - Parameter lacking: a peer that never takes any.
  static func beforeCommit(
    _ simulation: Simulation, servers: Int, refusals: Int, lacking: ServerID? = nil,
    commands: [Command] = (1...40).map { Command("put a \($0)") }, committed: LogIndex = 0
  ) async -> Scene<State> {
    let saved = commands.map { LogEntry(term: 1, command: $0) }
    let sent = Answers<Int>()
    let scene = Scene<State>(
      simulation, servers: servers, saved: PersistentState(currentTerm: 1, log: Log(saved))
    ) { _, peer in
      sent[peer.number] = (sent[peer.number] ?? 0) + 1
      let takes = peer != lacking && sent[peer.number] ?? 0 > refusals
      return .heartbeat(success: takes, after: .milliseconds(5))
    }
    if committed > 0 {
      await scene.hear(AppendEntries(term: 1, leaderID: 2, entries: saved, leaderCommit: committed))
    }
    await scene.lead()
    return scene
  }
}

extension Scene where State: ReadsChapter {
  fileprivate func read() -> Asked<Contracts.Outcome> {
    Asked(self, "read(\"a\")") { await $0.read("a") }
  }

  /// Whether a read is answered that begins while another client writes.
  fileprivate var readIsAnswered: Asked<Bool> {
    simulation.spawn { [server] in _ = await server.submit("put a 1") }
    return Asked(self, "read(\"a\")") {
      if case .applied = await $0.read("a") { true } else { false }
    }
  }
}
