internal import Contracts
internal import Grading
internal import Raft
internal import RaftChecks
internal import RaftTesting
internal import ServerHistories
internal import Simulator

/// Steps 5.8 and 5.11: counting the leader's own disk, and group commit.
extension DisksChecks {
  @Checks static var leaderDiskChecks: [Check] {
    Checks.defaults(call: "submit(command)")

    Check(.ownDisk, call: "advanceCommitIndex()") { check in
      // Try clusters of one to four servers, with every possible number of responsive peers.
      let clusters = (1...4).flatMap { count in (0..<count).map { (count, $0) } }
      for (servers, responsivePeers) in clusters {
        for wasLeaderBefore in [false, true] where !wasLeaderBefore || servers > 1 {
          try check.runSeeds(1) { simulation in
            let harness = try await makeLeader(
              servers: servers, responsivePeers: responsivePeers, in: simulation)
            if wasLeaderBefore { try await harness.reelectWithShorterLog() }
            let history = "S1's disk is slow" + (wasLeaderBefore ? "; its log was truncated" : "")
            harness.folder.syncLatency = 20_000...60_000
            for text in ["a", "b"] { simulation.spawn { _ = await harness.submit(text) } }
            for elapsed in 1...150 {
              // This command arrives during the fsync of the first two.
              if elapsed == 10 { simulation.spawn { _ = await harness.submit("c") } }
              await harness.base.run(for: .milliseconds(1))
              let report = await harness.server.report
              let index = report.commitIndex
              let diskState = await harness.durableState()
              let isSaved = diskState.state?.log.term(at: index) == report.log.term(at: index)
              let replicaCount =
                (isSaved ? 1 : 0) + harness.base.peers.count { report.matchIndex[$0] ?? 0 >= index }
              try check.expect(
                index == 0 || Quorum(of: servers).isReached(by: replicaCount),
                "S1 committed entry \(index) before it was durable on a quorum.",
                [
                  Fact("reachable", "\(responsivePeers + 1) of \(servers), including S1"),
                  Fact("history", history), Fact("S1", report.shortDescription),
                  Fact("S1 has", diskState.diskDescription),
                ], expected: "durable copies: at least \(Quorum(of: servers).size)",
                actual: "durable copies: \(replicaCount)")
            }
          }
        }
      }
    }

    Check(.commitsOwnWrite) { check in
      for servers in 1...3 {
        try check.runSeeds(15, onDeadlock: .ignored) { simulation in
          let harness = try await makeLeader(
            servers: servers, responsivePeers: servers / 2, in: simulation)
          let outcomes = TaskResults<Contracts.Outcome>()
          for number in 1...4 {
            simulation.spawn { outcomes[number] = await harness.submit("c\(number)") }
            await harness.base.run(for: .milliseconds(simulation.randomInt(below: 3)))
          }
          await harness.base.run(for: .milliseconds(400))
          let applied = outcomes.inOrder.filter { if case .applied = $0 { true } else { false } }
          if applied.count == 4 { return }
          let report = await harness.server.report
          let committedCount = report.log.entries.prefix(report.commitIndex.number)
            .count { $0.command.text.contains("c") }
          throw check.violation(
            "S1 didn't complete four client commands within 400 ms, although it had a quorum.",
            [Fact("cluster size", "\(servers)"), Fact("S1", report.shortDescription)],
            expected: "4 committed, 4 answered",
            actual: "\(committedCount) committed, \(applied.count) answered")
        }
      }
      for submits in [true, false] {
        for servers in 1...3 { try checkCommitsPromptly(servers: servers, submits: submits, check) }
      }
    }

    Check(
      "5.8.current-term-only",
      "As in chapter 4, only entries from the current term are committed by counting replicas.",
      section: "§5.4.2", call: "advanceCommitIndex()"
    ) { check in
      try check.runOnce { simulation in
        let harness = DiskHarness<State>(simulation) { message, _ in
          message.base is RequestVote ? .vote(granted: true) : .heartbeat(success: true)
        }
        func expectNoCommit(_ summary: String) async throws {
          try await harness.server.persist()
          await harness.base.run(for: .milliseconds(400))
          let index = await harness.server.report.commitIndex
          try check.expect(summary, equal: ComparedValue("commitIndex", expected: 0, actual: index))
        }
        let oldEntries = [LogEntry(1, "a"), LogEntry(2, "b"), LogEntry(2, "c")]
        await harness.deliver(AppendEntries(term: 2, leaderID: 2, entries: oldEntries))
        await harness.base.makeLeader()
        try await expectNoCommit("S1 committed entries from an earlier term by counting replicas.")
        let entries = (1...3).map { LogEntry(99, "\($0)") }
        await harness.deliver(AppendEntries(term: 99, leaderID: 3, entries: entries))
        try await expectNoCommit("S1 stepped down, but then committed entries on its own.")
      }
    }

    Check(.leaderOnly) { check in
      try check.runOnce(onDeadlock: .violatesRuleBecause("S1 never responded to a client.")) {
        simulation in
        let harness = DiskHarness<State>(simulation)
        let followerOutcome = await harness.submit("x")
        guard case .refused = followerOutcome else {
          throw check.violation(
            "S1 is a follower, but it didn't reject a client's command.", expected: "refused",
            actual: followerOutcome.shortDescription)
        }
        await harness.base.makeLeader()
        let client = Task { await harness.submit("x") }
        await harness.base.run(for: .milliseconds(20))
        await harness.deliver(AppendEntries(term: 9, leaderID: 2))
        let outcome = await client.value
        try check.expect(
          outcome == .unknown,
          "S1 stepped down before replicating a command, and gave its client the wrong outcome.",
          expected: "unknown", actual: outcome.shortDescription)
      }
      try check.runOnce { simulation in
        let harness = try await makeLeader(servers: 3, responsivePeers: 2, in: simulation)
        for operation in 1...9 {
          harness.folder.faults[harness.folder.operationCount + operation] = .ioError
        }
        // The client may be kept waiting, or polling, until the host stops the server.
        let outcomes = TaskResults<Contracts.Outcome>()
        simulation.spawn { outcomes[1] = await harness.submit("x") }
        await harness.base.wait(for: .seconds(60))
        guard let outcome = outcomes[1], case .refused = outcome else { return }
        throw check.violation(
          "S1's disk failed, and S1 rejected a command that S2 and S3 had already stored.",
          expected: "applied, unknown, or no response", actual: outcome.shortDescription)
      }
    }
  }

  /// Tries every set of acknowledging peers, with the others' rejections first and last.
  static var quorumCheck: Check {
    Check(
      "5.8.quorum", "An entry commits once it's durable on any quorum, and no sooner.",
      section: "§5.3", call: "advanceCommitIndex()"
    ) { check in
      for servers in 2...5 {
        let others = peers(of: 1, clusterSize: servers)
        for subset in others.subsets {
          let replies = others.map { (peer: $0, success: subset.contains($0)) }
          let ordered = replies.filter(\.success) + replies.filter { !$0.success }
          try checkQuorum(after: ordered, check)
          try checkQuorum(after: ordered.reversed(), check)
        }
      }
    }
  }

  private static func checkQuorum(
    after replies: [(peer: ServerID, success: Bool)], _ check: CheckContext
  ) throws {
    let servers = replies.count + 1
    try check.runOnce { simulation in
      let harness = DiskHarness<State>(simulation, servers: servers)
      await harness.deliver(AppendEntries(term: 1, leaderID: 2, entries: [LogEntry(1, "no-op")]))
      await harness.base.makeLeader()
      try await harness.server.persist()
      _ = await harness.server.propose("put x 1")
      let log = await harness.server.report.log
      let request = AppendEntries(
        term: log.lastTerm, leaderID: 1, prevLogIndex: 1, prevLogTerm: 1,
        entries: log.suffix(from: 2))
      for (peer, success) in replies {
        await harness.server.receive(
          AppendEntries.Reply(term: request.term, success: success), from: peer, to: request)
      }
      for isDurable in [false, true] {
        if isDurable {
          try await harness.server.persist()
          await harness.base.run(for: .milliseconds(1))
        }
        let copies = replies.count(where: \.success) + (isDurable ? 1 : 0)
        let hasQuorum = Quorum(of: servers).isReached(by: copies)
        // A leader may wait for its own disk, even if its peers are a quorum without it.
        if hasQuorum, !isDurable { continue }
        let isCommitted = await harness.server.report.commitIndex >= log.lastIndex
        try check.expect(
          "S1 is the leader, and its new entry is durable on \(copies) of \(servers) servers.",
          replies.map { Fact("\($0.peer)", $0.success ? "acknowledges it" : "rejects it") }
            + [Fact("S1", isDurable ? "persists it" : "hasn't persisted it")],
          equal: ComparedValue("committed", expected: hasQuorum, actual: isCommitted))
      }
    }
  }

  /// Checks that no commit waits for a later event, while commands arrive at random times.
  ///
  /// - Parameter submits: If false, commands are only proposed. This check's `persist` call then
  ///   doesn't queue behind the one from `submit`, which can hide a late commit without step 5.11.
  private static func checkCommitsPromptly(
    servers: Int, submits: Bool, _ check: CheckContext
  ) throws {
    try check.runSeeds(4, onDeadlock: .ignored) { simulation in
      let harness = try await makeLeader(
        servers: servers, responsivePeers: servers / 2, in: simulation)
      harness.folder.syncLatency = 5_000...20_000
      let savedIndex = SharedVariable<LogIndex>(0)
      for number in 1...60 {
        let (report, index) = (await harness.server.report, savedIndex.value)
        let copies = 1 + harness.base.peers.count { report.matchIndex[$0] ?? 0 >= index }
        let hasCommand = simulation.randomInt(below: 8) == 0
        if hasCommand, submits {
          simulation.spawn { _ = await harness.submit("c\(number)") }
        } else if hasCommand {
          _ = await harness.server.propose(Command("put c\(number) 1"))
        }
        await harness.base.run(for: .milliseconds(1))
        let later = await harness.server.report
        try check.expect(
          later.commitIndex >= index || !Quorum(of: servers).isReached(by: copies),
          "S1 finished persisting entry \(index), which is now durable on a quorum, but didn't "
            + "commit it right away.",
          [Fact("cluster size", "\(servers)"), Fact("S1", later.shortDescription)],
          expected: "commitIndex \(index) or higher", actual: "commitIndex \(later.commitIndex)")
        guard hasCommand else { continue }
        // A `persist` call may do more work after its fsync, so an entry counts only once `persist`
        // returns.
        simulation.spawn {
          guard (try? await harness.server.persist()) != nil else { return }
          savedIndex.value = max(savedIndex.value, later.log.lastIndex)
        }
      }
    }
  }

  /// Returns a harness in which S1 is leader and `responsivePeers` peers accept every request.
  private static func makeLeader(
    servers: Int, responsivePeers: Int, in simulation: Simulation
  ) async throws -> DiskHarness<State> {
    let harness = DiskHarness<State>(simulation, servers: servers) { message, peer in
      if peer.number > responsivePeers + 1 { return .unreachable() }
      return message.base is RequestVote ? .vote(granted: true) : .heartbeat(success: true)
    }
    await harness.base.makeLeader()
    try await harness.server.persist()
    await harness.base.run(for: .milliseconds(5))
    return harness
  }

  @Checks static var groupCommitChecks: [Check] {
    Check(.groupCommit, call: "persist()") { check in
      try check.runOnce { simulation in
        let harness = DiskHarness<State>(simulation)
        var saves: [Task<Void, any Error>] = []
        for term in 1...50 {
          let index = await harness.deliver(RequestVote(term: Term(term), candidateID: 2))
          let save = Task {
            try await harness.save(number: index + 1)
            try await harness.expectDurable(
              index, check, "persist() call \(index + 1) returned before its state was durable.",
              history: "50 persist() calls were in flight")
          }
          saves.append(save)
        }
        for save in saves { try await save.value }
        let fsyncs: Int = harness.folder.syncCount
        guard fsyncs > 10 else { return }
        throw IncompleteStep(
          "50 overlapping calls to persist() took \(fsyncs) fsyncs. This step allows 10.")
      }
    }

    State.keepsUpWithSlowDisk(detailing: .groupCommit).onViolation {
      throw IncompleteStep(
        "Calls to persist() share fsyncs, but their queue doesn't drain. With a new entry every "
          + "5 ms and an fsync that takes 20 ms, a call was still waiting after 150 ms.")
    }
    State.drainsSavesAfterTermChange(rule: "5.11.backlog")
  }
}

extension DiskHarness {
  /// Has S1 persist several entries, lets S2 overwrite them with one entry, and reelects S1.
  fileprivate func reelectWithShorterLog() async throws {
    for number in 1...5 { _ = await server.propose(Command("old \(number)")) }
    try await server.persist()
    await deliver(
      AppendEntries(term: 50, leaderID: 2, entries: [LogEntry(50, "new")]))
    try await server.persist()
    await base.makeLeader()
  }

  fileprivate func submit(_ text: String) async -> Contracts.Outcome {
    await server.submit(KeyValue.Operation.put(key: text, value: text).command)
  }
}

extension Rule {
  static let ownDisk = Rule(
    "5.8.own-disk", "A leader counts itself toward a quorum only for entries that are on its disk.",
    section: "§5.3; dissertation, §10.2.1")
  static let commitsOwnWrite = Rule(
    "5.8.commits", "If its own write completes a quorum, a leader commits and responds.",
    section: "§5.3")
  static let leaderOnly = Rule(
    "5.8.leader-only",
    "A server rejects a command if and only if it isn't the leader. A leader that steps down "
      + "reports an unknown outcome.", section: "§8")
  fileprivate static let groupCommit = Rule(
    "5.11.group-commit",
    "Calls to persist() that queue up while the disk is busy share the next fsync.",
    section: "chapter 5, step 5.11")
}
