internal import Contracts
internal import Lab
internal import Raft
internal import RaftLab
internal import Simulator

/// 5.8 and 5.11: the leader's own disk, and a disk that serves many at once.
extension DisksChecks {
  @Checks static var ownDisk: [Check] {
    Checks.all(calling: "submit(command)")

    // Kills: a leader that counts itself as soon as the entry is in its memory.
    Check(
      "5.8.own-disk", "A leader counts itself only for the entries that its disk has.",
      section: "§5.3; dissertation, §10.2.1"
    ) { runs in
      // Of one to four servers, none answers S1, or one, or more.
      for (servers, others) in (1...4).flatMap({ count in (0..<count).map { (count, $0) } }) {
        for hadMore in [false, true] where !hadMore || servers > 1 {
          try runs.seeds(1) { simulation in
            let scene = await leading(servers, heardBy: others, simulation)
            if hadMore { try await scene.leadAgainWithFewerEntries() }
            scene.folder.syncTime = 20_000...60_000
            for text in ["a", "b"] { simulation.spawn { _ = await scene.submit(text) } }
            for _ in 1...150 {
              await scene.scene.run(until: simulation.now + .milliseconds(1))
              let report = await scene.server.report
              let index = report.commitIndex
              let disk = await scene.remembered()
              let isSaved = disk?.log.term(at: index) == report.log.term(at: index)
              let holders =
                (isSaved ? 1 : 0) + scene.scene.peers.count { report.matchIndex[$0] ?? 0 >= index }
              try runs.expect(
                index == 0 || Quorum(of: servers).isReached(by: holders),
                "S1 leads a cluster of \(servers), \(others) of the others answer, and its disk is "
                  + "slow." + (hadMore ? " It had more entries when it led before." : ""),
                [
                  Fact("S1 has", report.told), Fact("after a power cut", disk?.told ?? "nothing"),
                ], reference: "commitIndex \(index) once \(Quorum(of: servers).size) disks have it")
            }
          }
        }
      }
    }

    // Kills: a leader that never looks again when its disk is done.
    Check(
      "5.8.commits",
      "When the leader's disk has an entry, that may be what its commit waits for. Then its client "
        + "is told.", section: "§5.3"
    ) { runs in
      for servers in 1...3 {
        try runs.seeds(15, hang: .isJudgedElsewhere) { simulation in
          let scene = await leading(servers, heardBy: servers / 2, simulation)
          let answers = Answers<Contracts.Outcome>()
          for number in 1...4 {
            simulation.spawn { answers[number] = await scene.submit("c\(number)") }
            await scene.scene.run(until: simulation.now + .milliseconds(simulation.chance(3)))
          }
          await scene.scene.run(until: simulation.now + .milliseconds(400))
          let done = answers.inOrder.filter { if case .applied = $0 { true } else { false } }
          if done.count == 4 { return }
          let report = await scene.server.report
          let committed = report.log.entries.prefix(report.commitIndex.number)
            .count { $0.command.text.contains("c") }
          throw runs.broken(
            "S1 leads a cluster of \(servers), and a majority runs. Four clients submitted a "
              + "command each, and 400 ms have passed.",
            [
              Fact("of these commands", "\(committed) are committed"),
              Fact("of these clients", "\(done.count) were answered"), Fact("S1 has", report.told),
            ], reference: "all 4 are committed, and all 4 clients answered")
        }
      }
    }

    // Kills: a rule that commits entries of earlier terms, or that forgets that followers save,
    // too.
    Check(
      "5.8.by-copies",
      "As in chapter 4, copies commit an entry only for the leader of the entry's own term.",
      section: "§5.4.2", calling: "advanceCommitIndex()"
    ) { runs in
      try runs.once { simulation in
        let scene = DiskScene<State>(simulation) { message, _ in
          message.base is RequestVote ? .vote(granted: true) : .heartbeat(success: true)
        }
        func expectNoCommit(_ happened: String) async throws {
          try await scene.server.save()
          await scene.scene.run(until: simulation.now + .milliseconds(400))
          let index = await scene.server.report.commitIndex
          try runs.expect(
            index == 0, happened, [Fact("its commitIndex", "\(index)")], reference: "0")
        }
        await scene.learn(DiskScene<State>.requests[1])
        await scene.scene.lead()
        try await expectNoCommit("All servers have the log of S1, and no entry is of its term.")
        await scene.learn(
          AppendEntries(
            term: 99, leaderID: 3, entries: (1...3).map { Examples.entry(99, "\($0)") }))
        try await expectNoCommit("S1 led. Now S3 does, and gives it entries, none committed.")
      }
    }

    // Kills: a command taken by a server that does not lead, and a client that waits for ever.
    Check(
      "5.8.refuses",
      "As in chapter 4, only a leader takes a command, and a client is answered "
        + "when its server leads no longer.", section: "§8"
    ) { runs in
      try runs.once(hang: .means("A client of S1 was never answered.")) { simulation in
        let scene = DiskScene<State>(simulation)
        let refusal = await scene.submit("x")
        guard case .refused = refusal else {
          throw runs.broken(
            "S1 follows.", [Fact("its client was told", refusal.told)], reference: "refused")
        }
        await scene.scene.lead()
        let client = Task { await scene.submit("x") }
        await scene.scene.run(until: simulation.now + .milliseconds(20))
        await scene.learn(AppendEntries(term: 9, leaderID: 2))
        let outcome = await client.value
        try runs.expect(
          outcome == .unknown,
          "S1 led, and its client's command was on no other server when S2 became leader.",
          [Fact("the client was told", outcome.told)], reference: "unknown")
      }
      try runs.once(hang: .isJudgedElsewhere) { simulation in
        let scene = await leading(3, heardBy: 2, simulation)
        for operation in 1...9 {
          scene.folder.troubles[scene.folder.operations + operation] = .fails
        }
        let outcome = await scene.submit("x")
        guard case .refused = outcome else { return }
        throw runs.broken(
          "S1 led, and its disk failed. S2 and S3 had its client's command.",
          [Fact("the client was told", outcome.told)],
          reference: "applied, unknown or nothing: the command counts")
      }
    }
  }

  /// S1 leads so many servers. The first of the others answer, and have everything at once.
  private static func leading(
    _ servers: Int, heardBy others: Int, _ simulation: Simulation
  ) async -> DiskScene<State> {
    let scene = DiskScene<State>(simulation, servers: servers) { message, peer in
      if peer.number > others + 1 { return .unreachable() }
      return message.base is RequestVote ? .vote(granted: true) : .heartbeat(success: true)
    }
    await scene.scene.lead()
    try? await scene.server.save()
    await scene.scene.run(until: simulation.now + .milliseconds(5))
    return scene
  }

  // MARK: - 5.11

  @Checks static var oneSyncForMany: [Check] {
    Check(
      "5.11.one-sync", "Saves that wait while the disk is busy share the next sync.",
      section: "chapter 5, Extra", calling: "save()"
    ) { runs in
      try runs.once { simulation in
        let scene = DiskScene<State>(simulation)
        var saves: [Task<Finding?, any Error>] = []
        for term in 1...50 {
          let place = await scene.learn(RequestVote(term: Term(term), candidateID: 2))
          saves.append(
            Task {
              try await scene.save(place + 1)
              if await scene.isSaved(place) { return nil }
              return runs.broken(
                "50 saves waited for the disk. Save \(place + 1) returned, and power was cut.",
                await scene.facts(place), reference: scene.known[place].told)
            })
        }
        for save in saves { if let finding = try await save.value { throw finding } }
        // Not a mistake: the step is not begun.
        if scene.folder.syncs > 10 {
          todo("5.11 One sync for many saves", path: "Chapters/05-Disks/State.swift", line: 0)
        }
      }
    }

    State.keepsUpWithSlowDisk(rule: "5.11.one-sync")
  }
}

extension DiskScene {
  /// S1 saves entries, S2 leads and replaces them with one, and S1 leads again.
  fileprivate func leadAgainWithFewerEntries() async throws {
    for number in 1...5 { _ = await server.propose(Command("old \(number)")) }
    try await server.save()
    await learn(AppendEntries(term: 50, leaderID: 2, entries: [Examples.entry(50, "new")]))
    try await server.save()
    await scene.lead()
  }

  fileprivate func submit(_ text: String) async -> Contracts.Outcome {
    await server.submit(KeyValue.Operation.put(key: text, value: text).command)
  }
}
