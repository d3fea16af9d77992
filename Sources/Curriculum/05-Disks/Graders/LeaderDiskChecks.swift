internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 5.8 and 5.11: the leader's own disk, and a disk that serves many at once.
extension DisksChecks {
  @Checks static var leaderDiskChecks: [Check] {
    Checks.defaults(calling: "submit(command)")

    // Kills: a leader that counts itself as soon as the entry is in its memory.
    Check(
      "5.8.own-disk", "A leader counts itself only for the entries that its disk has.",
      section: "§5.3; dissertation, §10.2.1"
    ) { runs in
      // Of one to four servers, none answers S1, or one, or more.
      for (servers, others) in (1...4).flatMap({ count in (0..<count).map { (count, $0) } }) {
        for hadMore in [false, true] where !hadMore || servers > 1 {
          try runs.runSeeds(1) { simulation in
            let scene = await makeLeader(servers: servers, responsivePeers: others, in: simulation)
            if hadMore { try await scene.leadAgainWithFewerEntries() }
            scene.folder.syncLatency = 20_000...60_000
            for text in ["a", "b"] { simulation.spawn { _ = await scene.submit(text) } }
            for _ in 1...150 {
              await scene.base.run(until: simulation.now + .milliseconds(1))
              let report = await scene.server.report
              let index = report.commitIndex
              let disk = await scene.durableState()
              let isSaved = disk?.log.term(at: index) == report.log.term(at: index)
              let holders =
                (isSaved ? 1 : 0) + scene.base.peers.count { report.matchIndex[$0] ?? 0 >= index }
              try runs.expect(
                index == 0 || Quorum(of: servers).isReached(by: holders),
                "S1 leads a cluster of \(servers), \(others) of the others answer, and its disk is "
                  + "slow." + (hadMore ? " It had more entries when it led before." : ""),
                [
                  Fact("S1 has", report.shortDescription),
                  Fact("after a power cut", disk?.shortDescription ?? "nothing"),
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
        try runs.runSeeds(15, onDeadlock: .ignored) { simulation in
          let scene = await makeLeader(
            servers: servers, responsivePeers: servers / 2, in: simulation)
          let answers = TaskResults<Contracts.Outcome>()
          for number in 1...4 {
            simulation.spawn { answers[number] = await scene.submit("c\(number)") }
            await scene.base.run(
              until: simulation.now + .milliseconds(simulation.randomInt(below: 3)))
          }
          await scene.base.run(until: simulation.now + .milliseconds(400))
          let done = answers.inOrder.filter { if case .applied = $0 { true } else { false } }
          if done.count == 4 { return }
          let report = await scene.server.report
          let committed = report.log.entries.prefix(report.commitIndex.number)
            .count { $0.command.text.contains("c") }
          throw runs.violation(
            "S1 leads a cluster of \(servers), and a majority runs. Four clients submitted a "
              + "command each, and 400 ms have passed.",
            [
              Fact("of these commands", "\(committed) are committed"),
              Fact("of these clients", "\(done.count) were answered"),
              Fact("S1 has", report.shortDescription),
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
      try runs.runOnce { simulation in
        let scene = DiskHarness<State>(simulation) { message, _ in
          message.base is RequestVote ? .vote(granted: true) : .heartbeat(success: true)
        }
        func expectNoCommit(_ happened: String) async throws {
          try await scene.server.save()
          await scene.base.run(until: simulation.now + .milliseconds(400))
          let index = await scene.server.report.commitIndex
          try runs.expect(
            index == 0, happened, [Fact("its commitIndex", "\(index)")], reference: "0")
        }
        await scene.deliver(DiskHarness<State>.requests[1])
        await scene.base.makeLeader()
        try await expectNoCommit("All servers have the log of S1, and no entry is of its term.")
        await scene.deliver(
          AppendEntries(
            term: 99, leaderID: 3, entries: (1...3).map { DiskFixtures.entry(99, "\($0)") }))
        try await expectNoCommit("S1 led. Now S3 does, and gives it entries, none committed.")
      }
    }

    // Kills: a command taken by a server that does not lead, and a client that waits for ever.
    Check(
      "5.8.refuses",
      "As in chapter 4, only a leader takes a command, and a client is answered "
        + "when its server leads no longer.", section: "§8"
    ) { runs in
      try runs.runOnce(onDeadlock: .violatesRuleBecause("A client of S1 was never answered.")) {
        simulation in
        let scene = DiskHarness<State>(simulation)
        let refusal = await scene.submit("x")
        guard case .refused = refusal else {
          throw runs.violation(
            "S1 follows.", [Fact("its client was told", refusal.shortDescription)],
            reference: "refused")
        }
        await scene.base.makeLeader()
        let client = Task { await scene.submit("x") }
        await scene.base.run(until: simulation.now + .milliseconds(20))
        await scene.deliver(AppendEntries(term: 9, leaderID: 2))
        let outcome = await client.value
        try runs.expect(
          outcome == .unknown,
          "S1 led, and its client's command was on no other server when S2 became leader.",
          [Fact("the client was told", outcome.shortDescription)], reference: "unknown")
      }
      try runs.runOnce(onDeadlock: .ignored) { simulation in
        let scene = await makeLeader(servers: 3, responsivePeers: 2, in: simulation)
        for operation in 1...9 {
          scene.folder.faults[scene.folder.operationCount + operation] = .ioError
        }
        let outcome = await scene.submit("x")
        guard case .refused = outcome else { return }
        throw runs.violation(
          "S1 led, and its disk failed. S2 and S3 had its client's command.",
          [Fact("the client was told", outcome.shortDescription)],
          reference: "applied, unknown or nothing: the command counts")
      }
    }
  }

  /// S1 leads so many servers. The first of the others answer, and have everything at once.
  private static func makeLeader(
    servers: Int, responsivePeers others: Int, in simulation: Simulation
  ) async -> DiskHarness<State> {
    let scene = DiskHarness<State>(simulation, servers: servers) { message, peer in
      if peer.number > others + 1 { return .unreachable() }
      return message.base is RequestVote ? .vote(granted: true) : .heartbeat(success: true)
    }
    await scene.base.makeLeader()
    try? await scene.server.save()
    await scene.base.run(until: simulation.now + .milliseconds(5))
    return scene
  }

  // MARK: - 5.11

  @Checks static var groupCommitChecks: [Check] {
    Check(
      "5.11.one-sync", "Saves that wait while the disk is busy share the next sync.",
      section: "chapter 5, Extra", calling: "save()"
    ) { runs in
      try runs.runOnce { simulation in
        let scene = DiskHarness<State>(simulation)
        var saves: [Task<RuleViolation?, any Error>] = []
        for term in 1...50 {
          let place = await scene.deliver(RequestVote(term: Term(term), candidateID: 2))
          saves.append(
            Task {
              try await scene.save(place + 1)
              if await scene.isDurable(place) { return nil }
              return runs.violation(
                "50 saves waited for the disk. Save \(place + 1) returned, and power was cut.",
                await scene.facts(at: place), reference: scene.states[place].shortDescription)
            })
        }
        for save in saves { if let finding = try await save.value { throw finding } }
        // Not a mistake: the step is not begun.
        if scene.folder.syncCount > 10 {
          todo("5.11 Group commit", path: "Chapters/05-Disks/State.swift", line: 0)
        }
      }
    }

    State.keepsUpWithSlowDisk(rule: "5.11.one-sync")
  }
}

extension DiskHarness {
  /// S1 saves entries, S2 leads and replaces them with one, and S1 leads again.
  fileprivate func leadAgainWithFewerEntries() async throws {
    for number in 1...5 { _ = await server.propose(Command("old \(number)")) }
    try await server.save()
    await deliver(AppendEntries(term: 50, leaderID: 2, entries: [DiskFixtures.entry(50, "new")]))
    try await server.save()
    await base.makeLeader()
  }

  fileprivate func submit(_ text: String) async -> Contracts.Outcome {
    await server.submit(KeyValue.Operation.put(key: text, value: text).command)
  }
}
