internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 4.9, when the leader loses its leadership before it sees the commit, or when the client goes
/// away.
///
/// A server may answer its clients "unknown" when it steps down, or only when another entry is
/// applied at the index of their command. It may also still answer "applied" if the command is
/// committed after all. The one thing that it may not do is to let them wait for ever.
extension ReplicationChecks {
  private static var section: String { "§8" }
  private static var call: String { "submit(command)" }
  private static var x: Command { KeyValue.Operation.put(key: "a", value: "x").command }
  private static var y: Command { KeyValue.Operation.put(key: "a", value: "y").command }

  @Checks static var leadershipLossChecks: [Check] {
    Checks.defaults(calling: call, section: section)

    // Kills: a client that waits for ever, or gets "applied" because another command was applied at
    // its index; a server that answers its clients in only some of the ways in which leadership
    // ends.
    Check(
      "4.9.unknown",
      "Where leadership is lost before the commit is seen, the answer is \"unknown\"."
    ) { runs in
      for end in ["a candidate's request", "a leader's message", "a reply"] {
        for isSent in [true, false] {
          try runs.runOnce { simulation in
            let scene = ServerHarness<State>(simulation, servers: 5) { _, peer in
              // S2 gets the entries, and is no majority.
              peer == 2
                ? .heartbeat(success: true, after: .milliseconds(1))
                : .heartbeat(
                  success: false, term: end == "a reply" ? 5 : nil, after: .milliseconds(2))
            }
            await scene.makeLeader()
            let clients = HarnessClients(scene)
            for command in [x, y] { clients.submit(command) }
            await scene.settle()
            if isSent || end == "a reply" { scene.fireHeartbeatTimer() }
            if end == "a candidate's request" { await scene.deliverTerm5VoteRequest() }
            await scene.settle()
            await scene.overwriteLog(from: 1)
            await scene.settle()
            try await expectUnknownOrApplied(
              clients, [x, y], scene, runs,
              "S1 led, until \(end) ended that. Then another entry was applied at each index.")
          }
        }
      }
    }

    // Kills: a client forgotten when the server steps down, and one that gets a false answer.
    Check(
      "4.9.comes-through",
      "A deposed leader's command may still be committed: its client gets a true answer."
    ) { runs in
      for missing in 0...1 {
        try runs.withServer(State.self, servers: 3) { scene in
          await scene.makeLeader()
          let clients = HarnessClients(scene)
          for command in [x, y] { clients.submit(command) }
          await scene.settle()
          let log = await scene.log
          // S3 has what S1 had, or all but the last. It leads now, and commits that with an entry
          // of its own.
          let last = LogIndex(max(0, log.lastIndex.number - missing))
          await scene.deliver(
            AppendEntries(
              term: 5, leaderID: 3, prevLogIndex: last, prevLogTerm: log.term(at: last) ?? 0,
              entries: [LogEntry(term: 5, command: "z")], leaderCommit: last.next))
          await scene.settle()
          try await expectUnknownOrApplied(
            clients, [x, y], scene, runs,
            "S1 led, then S3 did, and committed \(missing == 0 ? "both" : "one") of S1's commands.")
        }
      }
    }

    // Kills: a client whose place is taken by a later one with the same index; an answer by index
    // alone, when the entry there is of another term.
    Check("4.9.leads-again", "A client waits for its own entry: for its index and for its term.") {
      runs in
      try runs.runOnce { simulation in
        // Nothing is acknowledged in S1's first term, even if it sends at once: what S3 is to
        // overwrite must not be committed.
        let scene = ServerHarness<State>(simulation, servers: 3) { message, _ in
          guard message.base is AppendEntries, message.term > 1 else {
            return .unreachable(after: .milliseconds(1))
          }
          return .heartbeat(success: true, after: .milliseconds(1))
        }
        let clients = HarnessClients(scene)
        await scene.makeLeader()
        for command in [x, y] { clients.submit(command) }
        await scene.settle()
        let index = await scene.log.lastIndex
        // S3 leads, and puts an entry of its own in the place of the first. It is not committed
        // yet.
        await scene.deliver(
          AppendEntries(
            term: 5, leaderID: 3, prevLogIndex: index.previous.previous,
            prevLogTerm: await scene.log.term(at: index.previous.previous) ?? 0,
            entries: [LogEntry(term: 5, command: "z")]))
        await scene.makeLeader()
        let later = [KeyValue.Operation.get(key: "a").command, "later"]
        for command in later { clients.submit(command) }
        await scene.run(until: .seconds(1))
        try await expectApplied(
          clients, later, scene, runs, "S1 lost its leadership to S3, and leads again.")
        try await expectUnknownOrApplied(
          clients, [x, y], scene, runs,
          "S1 led, and had two commands. S3's entry took their place. Then S1 led again.")
      }
    }
  }

  /// Each client that waited has an answer: "unknown", or what is true.
  private static func expectUnknownOrApplied(
    _ clients: HarnessClients<State>, _ commands: [Command], _ scene: ServerHarness<State>,
    _ runs: CheckContext,
    _ happened: String
  ) async throws {
    let answers = await scene.expectedAnswers(KeyValue.Store.self)
    for command in commands {
      if clients[command] == .unknown { continue }
      if let right = answers[command], clients[command] == .applied(right) { continue }
      let wrong =
        clients[command] == nil ? "A client got no answer." : "A client got a wrong answer."
      var finding = runs.violation(
        "\(happened) \(wrong)",
        [
          Fact("S1 has", await scene.log.fullDescription),
          Fact("the client of", command.text.abbreviated),
          Fact("got", clients.describeOutcome(of: command)),
        ],
        reference: "unknown"
          + (answers[command].map { ", or applied: \($0.shortDescription)" } ?? ""))
      finding.functions = ["leadershipLost"]
      throw finding
    }
  }

  @Checks static var clientRaceChecks: [Check] {
    Checks.defaults(calling: call, section: section)

    // Kills: a cancellation that takes others with it, or that takes the command out of the log.
    Check(
      "4.9.client-gone",
      "A client that goes away disturbs no other: its command goes on without it."
    ) { runs in
      try runs.runSeeds(4) { simulation in
        let scene = ServerHarness<State>(simulation, servers: 3) { _, _ in
          .heartbeat(success: true, after: .milliseconds(10 + simulation.randomInt(below: 20)))
        }
        await scene.makeLeader()
        let clients = HarnessClients(scene)
        let operations: [KeyValue.Operation] = [
          .put(key: "a", value: "1"), .compareAndSet(key: "a", expected: "1", value: "2"),
          .get(key: "a"),
        ]
        let commands = operations.map(\.command)
        for command in commands {
          clients.submit(command)
          await scene.run(until: simulation.now + .milliseconds(1))
        }
        clients.cancel(commands[0])
        await scene.run(until: .seconds(1))
        try await expectApplied(
          clients, Array(commands.dropFirst()), scene, runs,
          "The first of three clients went away before its command was committed.")
        var store = await scene.server.store
        let kept = store.apply(.get(key: "a"))
        var isRefused = false
        if case .refused = clients[commands[0]] { isRefused = true }
        try runs.expect(
          kept == .value("2") && !isRefused,
          "The first of three clients went away before its command was committed.",
          [
            Fact("a is", kept.shortDescription),
            Fact("its client got", clients.describeOutcome(of: commands[0])),
          ],
          reference: "value \"2\", and no refusal: the command is in the log")
      }
    }

    // Kills: a role or a term that is read, and used after a suspension.
    Check(
      "4.9.own-term",
      "A command gets into the log in a term that this server leads, or not at all.",
      section: "§5.3"
    ) { runs in
      try runs.runEverySchedule { simulation in
        let scene = ServerHarness<State>(simulation, servers: 3) { _, _ in .unreachable() }
        await scene.makeLeader()
        HarnessClients(scene).submit(x)
        simulation.spawn { await scene.deliverTerm5VoteRequest() }
        await scene.settle()
        let log = await scene.log
        if log.lastTerm <= 1 { return }
        throw runs.violation(
          "S1 led in term 1, and S3 opened term 5 while a client submitted to S1.",
          [Fact("S1 has", log.fullDescription)], reference: "no entry of term 5")
      }
    }

    // Kills: whatever is decided before a suspension and done after it: a client that is noted too
    // late, or answered twice.
    Check(
      "4.9.every-order",
      "Each client is answered once, in whatever order clients, replies and later terms come."
    ) { runs in
      for (servers, isBeating, commands) in [(3, false, [x, y]), (2, true, [x])] {
        try runs.runEverySchedule { simulation in
          let scene = ServerHarness<State>(simulation, servers: servers) { _, _ in
            .heartbeat(success: true)
          }
          await scene.makeLeader()
          let clients = HarnessClients(scene)
          for command in commands { clients.submit(command) }
          if isBeating { scene.fireHeartbeatTimer() }
          simulation.spawn { await scene.deliverTerm5VoteRequest() }
          await scene.settle()
          let report = await scene.server.report
          let first = report.commitIndex.next
          if first <= report.persistent.log.lastIndex { await scene.overwriteLog(from: first) }
          await scene.settle()
          try await expectResponsesAfterStepDown(clients, commands, scene, runs)
        }
      }
    }
  }

  /// A command that was refused is in no log; a client that waited has its answer.
  private static func expectResponsesAfterStepDown(
    _ clients: HarnessClients<State>, _ commands: [Command], _ scene: ServerHarness<State>,
    _ runs: CheckContext
  ) async throws {
    let log = await scene.uncompacted(scene.log).entries.map(\.command)
    for command in commands {
      if case .refused = clients[command], !log.contains(command) { continue }
      try await expectUnknownOrApplied(
        clients, [command], scene, runs, "S3 opened term 5 while a client submitted to S1.")
    }
  }
}
