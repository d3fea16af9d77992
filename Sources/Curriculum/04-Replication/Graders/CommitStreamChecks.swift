internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Synchronization

/// 4.7: what is committed comes out of `commits`: in order, each entry once, without waiting.
extension ReplicationChecks {
  @Checks static var commitStreamChecks: [Check] {
    Checks.defaults(calling: "commits", section: "§5.3, Figure 2")

    // Kills: an entry left out, or handed on twice, or in another order, on a leader.
    Check("4.7.leader", "A leader hands on every committed entry, in order, each once.") { runs in
      for servers in 1...5 {
        try runs.runSeeds(servers == 1 ? 1 : 4) { simulation in
          let peers = RaftTesting.peers(of: 1, in: servers)
          let followers = ModelFollowers(peers)
          let scene = ServerHarness<State>(simulation, servers: servers) { message, peer in
            // A minority is out of reach.
            peer.number > 1 + servers / 2 + servers % 2
              ? .unreachable(after: .milliseconds(20))
              : followers.reply(
                message, peer, after: .milliseconds(1 + simulation.randomInt(below: 40)))
          }
          await scene.makeLeader()
          let reader = CommitReader(scene.server, simulation)
          for number in 1...10 {
            // A command of zero bytes is a command.
            await scene.propose(Command(number == 4 ? "" : "x\(number)"))
            await scene.run(
              until: simulation.now + .milliseconds(simulation.randomInt(below: 60) + 1))
          }
          await scene.run(until: simulation.now + .seconds(1))
          try await expectCommits(
            reader, scene, wholeLog: true, "S1 led, and took ten commands.", runs)
          reader.stop()
        }
      }
    }

    reappliesAfterRestart

    // Kills: a commit that carries the leader's term, or the term of now, and not the entry's.
    Check("4.7.own-term", "A commit carries the term of its entry, not the term of now.") { runs in
      let log = Log([1, 1, 3].map { LogEntry(term: $0, command: "a") })
      try runs.withServer(
        State.self, servers: 3, saved: PersistentState(currentTerm: 4, log: log),
        peers: { _, _ in .heartbeat(success: true) }
      ) { scene in
        let reader = CommitReader(scene.server, scene.simulation)
        await scene.makeLeader()
        await scene.propose("x")
        // One round is enough, unless a message brings only a few entries.
        for round in 1...5 {
          scene.fireHeartbeatTimer()
          await scene.wait(until: .milliseconds(10 * round))
        }
        try await expectCommits(
          reader, scene, wholeLog: true, "S1 leads in term 5, with entries of terms 1 and 3.", runs)
        reader.stop()
      }
      try runs.withServer(State.self, servers: 3, saved: PersistentState(currentTerm: 4, log: log))
      {
        scene in
        let reader = CommitReader(scene.server, scene.simulation)
        await scene.deliver(
          AppendEntries(
            term: 7, leaderID: 3, prevLogIndex: 3, prevLogTerm: 3, leaderCommit: 3))
        await scene.wait(until: .milliseconds(10))
        try await expectCommits(
          reader, scene, wholeLog: true, "S3 leads in term 7, and all entries are committed.", runs)
        reader.stop()
      }
    }

    // Kills: a follower that only notes what is committed; entries handed on as they arrive.
    Check(
      "4.7.follower", "A follower hands on what the leader says is committed, and nothing else."
    ) { runs in
      try runs.withServer(State.self, servers: 3) { scene in
        let reader = CommitReader(scene.server, scene.simulation)
        let entries = (1...6).map { LogEntry(term: Term(($0 + 2) / 3), command: Command("a\($0)")) }
        // The leader's messages: how many entries have come, and how many of them are committed.
        // The last message comes twice, and after it an old one.
        for (count, committed) in [(0, 0), (2, 0), (2, 1), (5, 1), (6, 4), (6, 6), (6, 6), (2, 1)] {
          let held = await scene.log.lastIndex.number
          let previous = min(held, count)
          await scene.deliver(
            AppendEntries(
              term: 2, leaderID: 2, prevLogIndex: LogIndex(previous),
              prevLogTerm: previous == 0 ? 0 : entries[previous - 1].term,
              entries: Array(entries[previous..<count]), leaderCommit: LogIndex(committed)))
          await scene.wait(until: scene.simulation.now + .milliseconds(1))
          try await expectCommits(
            reader, scene, wholeLog: false, "S2 leads, and S1 heard from it.", runs)
        }
        reader.stop()
      }
      // A message that replaces entries, and says that the new ones are committed.
      try runs.runOnce { simulation in
        let log = Log(["a", "b", "c"].map { LogEntry(term: 1, command: $0) })
        let scene = ServerHarness<State>(
          simulation, servers: 3, saved: PersistentState(currentTerm: 1, log: log)
        ) { _, _ in .unreachable() }
        let reader = CommitReader(scene.server, simulation)
        await scene.deliver(
          AppendEntries(
            term: 2, leaderID: 2, prevLogIndex: 1, prevLogTerm: 1,
            entries: ["x", "y"].map { LogEntry(term: 2, command: $0) }, leaderCommit: 3))
        await scene.wait(until: .milliseconds(1))
        try await expectCommits(
          reader, scene, wholeLog: true, "S2's x and y took the place of S1's b and c.", runs)
        reader.stop()
      }
    }

    // Kills: entries handed on by tasks that overtake each other, or that look at lastApplied at
    // the same time.
    Check("4.7.every-order", "Commits come in order, each once, in whatever order tasks run.") {
      runs in
      try runs.runEverySchedule { simulation in
        let log = Log(["a", "b", "c"].map { LogEntry(term: 1, command: $0) })
        let scene = ServerHarness<State>(
          simulation, servers: 3, saved: PersistentState(currentTerm: 1, log: log)
        ) { _, _ in .unreachable() }
        for committed: LogIndex in [1, 3] {
          await scene.deliver(
            AppendEntries(
              term: 1, leaderID: 2, prevLogIndex: 3, prevLogTerm: 1, leaderCommit: committed))
        }
        await scene.wait(until: .milliseconds(1))
        let reader = CommitReader(scene.server, simulation)
        await scene.wait(until: .milliseconds(2))
        try await expectCommits(
          reader, scene, wholeLog: true, "S1 learned twice that more is committed.", runs)
        reader.stop()
      }
    }

    // Kills: entries handed on when they are stored on this server, or when one peer has them.
    Check("4.7.not-before", "Nothing is handed on before commitIndex covers it.") { runs in
      for servers in 2...5 {
        try runs.withServer(
          State.self, servers: servers,
          peers: { _, peer in .heartbeat(success: true, after: .milliseconds(10 * peer.number)) }
        ) { scene in
          await scene.makeLeader()
          let reader = CommitReader(scene.server, scene.simulation)
          await scene.propose("x")
          scene.fireHeartbeatTimer()
          await scene.wait(until: .milliseconds(5))
          for _ in 0...6 {
            let happened = "Replies came one after another: each 10 ms later than the last."
            try await expectCommits(reader, scene, wholeLog: false, happened, runs)
            await scene.wait(until: scene.simulation.now + .milliseconds(10))
          }
          reader.stop()
        }
      }
    }

    commitConsumerChecks
  }

  /// Judges that the stream had the beginning of S1's log, as far as it is committed, and no more.
  private static func expectCommits(
    _ reader: CommitReader, _ scene: ServerHarness<State>, wholeLog: Bool, _ happened: String,
    _ runs: CheckContext
  ) async throws {
    let report = await scene.server.report
    let log = scene.uncompacted(report.log)
    let end = wholeLog ? log.lastIndex : report.commitIndex
    let right = log.suffix(from: 1).prefix(end.number).enumerated().map { place, entry in
      Commit(index: LogIndex(place + 1), term: entry.term, command: entry.command)
    }
    if reader.commits == right, report.commitIndex == end { return }
    let place = zip(reader.commits, right).prefix { $0 == $1 }.count
    var facts = [
      Fact("S1's log", log.fullDescription), Fact("commitIndex", "\(report.commitIndex)"),
      Fact("commits gave", reader.commits.abbreviated),
    ]
    if place >= 3 {
      let wrong = reader.commits.dropFirst(place).first?.shortDescription ?? "nothing"
      facts.append(Fact("after \(place) right ones", wrong))
    }
    // The missing entries were never committed: another step's check reports that.
    let isAllHandedOn =
      report.commitIndex < end && place == report.commitIndex.number
      && place == reader.commits.count
    let wrong =
      isAllHandedOn
      ? "It handed on all that it takes for committed, and that is too little: see 4.5 and 4.6."
      : "What commits gave is not what is committed."
    throw runs.violation(
      "\(happened) \(wrong)", facts,
      reference: Array(right.dropFirst(max(0, place - 2))).abbreviated)
  }
}
