internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Synchronization

/// Servers that have run for long: their logs are long, and they have lost many messages and many
/// elections.
extension ReplicationChecks {
  /// Kills: the term and the index in one number, which a long log lets overflow into the term.
  static var longLogs: Check {
    Check(
      "4.1.long-logs", "The later last term wins, also over a log of ten million entries.",
      section: "§5.4.1", calling: "receive(request)"
    ) { runs in
      try runs.runOnce { simulation in
        let saved = PersistentState(currentTerm: 2, log: [LogEntry(term: 2, command: "a")])
        let scene = ServerHarness<State>(simulation, servers: 3, saved: saved) { _, _ in
          .unreachable()
        }
        let request = RequestVote(
          term: 3, candidateID: 2, lastLogIndex: 10_000_000, lastLogTerm: 1)
        guard await scene.deliver(request)?.voteGranted == true else { return }
        throw runs.violation(
          "S2's log is long, and ends with an entry of an earlier term than S1's.",
          [
            Fact("S1 had", saved.log.fullDescription), Fact("it got", request.fullDescription),
            Fact("voteGranted", "true"),
          ], reference: "false")
      }
    }
  }

  /// Kills: a limit to what is read of a message, which the yes does not tell.
  static var fullMessage: Check {
    Check(
      "4.4.full-message", "A yes means that all entries of the message are in the log.",
      section: "§5.3", calling: "receive(request)"
    ) { runs in
      try runs.withServer(State.self, servers: 3) { scene in
        let entries = Array(repeating: LogEntry(term: 1, command: "a"), count: 1_000)
        let reply = await scene.deliver(AppendEntries(term: 1, leaderID: 2, entries: entries))
        let log = await scene.log
        try runs.expect(
          reply?.success != true || log.entries == entries,
          "S2 leads, and sent S1 a message with 1000 entries. S1 said yes.",
          [Fact("S1 has", "\(log.lastIndex) entries")], reference: "1000 entries")
      }
    }
  }

  /// Kills: a limit to how many commands wait, or how many clients.
  static var manyClients: Check {
    Check(
      "4.9.many", "A leader takes the commands of a thousand clients, and answers each.",
      section: "§8", calling: "submit(command)"
    ) { runs in
      try runs.withServer(
        State.self, servers: 3,
        peers: { _, _ in .heartbeat(success: true, after: .milliseconds(30)) }
      ) { scene in
        await scene.makeLeader()
        let clients = HarnessClients(scene)
        let commands = (1...1_100).map {
          KeyValue.Operation.put(key: "\($0)", value: "1").command
        }
        // All of them before the first reply, but no server has to take them all in one go.
        for (offset, command) in commands.enumerated() {
          clients.submit(command)
          if offset % 50 == 49 { await scene.wait(until: scene.simulation.now + .milliseconds(1)) }
        }
        // A server that sends one entry at a time needs a round for each.
        for _ in 1...commands.count where clients[commands[commands.count - 1]] == nil {
          await scene.run(
            until: scene.simulation.now + .milliseconds(60), pollInterval: .milliseconds(10))
        }
        try await expectApplied(clients, commands, scene, runs, "1100 clients submitted at once.")
      }
    }
  }

  /// Kills: whatever is counted with each lost message and never counted back; a peer that is given
  /// up; a limit to how far a leader goes back.
  static var longAbsentPeer: Check {
    Check(
      "4.5.comes-back", "A peer that was away for long gets all that it has missed.",
      section: "§5.3", calling: "heartbeatIntervalElapsed()"
    ) { runs in
      try runs.runOnce { simulation in
        let followers = ModelFollowers([2, 3])
        let isAway = Mutex(true)
        let scene = ServerHarness<State>(simulation, servers: 3) { message, peer in
          peer == 2 && isAway.withLock { $0 }
            ? .unreachable(after: .milliseconds(10))
            : followers.reply(message, peer, after: .milliseconds(1))
        }
        for round in 1...30 {
          await scene.makeLeader()
          await scene.propose(Command("x\(round)"))
          await scene.run(
            until: simulation.now + .milliseconds(round < 30 ? 200 : 30_000),
            pollInterval: .milliseconds(10))
          if round < 30 { await scene.depose(by: 3, followers: followers) }
        }
        isAway.withLock { $0 = false }
        let end = simulation.now + .seconds(10)
        while simulation.now < end, await !followers.peers(differingFrom: scene.log).isEmpty {
          await scene.run(
            until: simulation.now + .milliseconds(100), pollInterval: .milliseconds(10))
        }
        let log = await scene.log
        try runs.expect(
          followers.peers(differingFrom: log).isEmpty,
          "S1 led thirty times, and S2 was out of reach all that time. Then it could be reached "
            + "for 10 s.",
          [
            Fact("S1 has", log.fullDescription),
            Fact("S2 has", followers.log(of: 2).fullDescription),
            Fact(
              "S1 sent last", scene.appendEntries(to: 2).last?.message.fullDescription ?? "nothing"),
          ], reference: "what S1 has")
      }
      // Once more entries than go into a message, and then many times a few.
      for (count, elections) in [(1_100, 1), (50, 70)] {
        try checkBacktracking(count, elections, runs)
      }
    }
  }

  /// S2 has nothing, and in each term that S1 leads it refuses until it is sent the first entry.
  private static func checkBacktracking(_ count: Int, _ elections: Int, _ runs: CheckContext) throws
  {
    try runs.runOnce { simulation in
      let log = Log(Array(repeating: LogEntry(term: 1, command: "a"), count: count))
      let scene = ServerHarness<State>(
        simulation, servers: 3, saved: PersistentState(currentTerm: 1, log: log)
      ) { _, _ in .unreachable() }
      for _ in 1...elections {
        await scene.makeLeader()
        let last = await scene.server.visit { server in
          var request = server.entries(for: 2)
          for _ in 0...server.report.log.lastIndex.number where request.prevLogIndex > 0 {
            server.receive(.init(term: request.term, success: false), from: 2, to: request)
            request = server.entries(for: 2)
          }
          return request
        }
        try runs.expect(
          last.prevLogIndex == 0 && !last.entries.isEmpty,
          "S1 has \(count) entries or more, S2 has none, and refused a message for each.",
          [Fact("then S1 sent", last.fullDescription)], reference: "entries from the first one on")
        await scene.deliver(RequestVote(term: last.term.next, candidateID: 3))
      }
    }
  }
}

extension ServerHarness where State: ReplicationChapter {
  /// `peer`, which has a log of its own, leads the next term, and sends S1 an entry.
  fileprivate func depose(by peer: ServerID, followers: ModelFollowers) async {
    let term = await server.report.currentTerm.next
    let log = followers.log(of: peer)
    let request = AppendEntries(
      term: term, leaderID: peer, prevLogIndex: log.lastIndex, prevLogTerm: log.lastTerm,
      entries: [LogEntry(term: term, command: "z")])
    _ = followers.reply(AnyMessage(request), peer)
    await deliver(request)
  }
}
