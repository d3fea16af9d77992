internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 4.3: the conversation that brings every peer what it is missing.
///
/// No reply arrives here, since the rule that reads one is written in 4.5. So all peers are out of
/// reach, and lack every command that the leader has taken since its election.
extension ReplicationChecks {
  @Checks static var entrySendingChecks: [Check] {
    let shared = HeartbeatChecks<State>(
      step: "4.3", reply: .unreachable(after: .milliseconds(250)))
    Checks.defaults(calling: "heartbeatIntervalElapsed()", section: "§5.3")

    shared.leaderOnly
    shared.sendsToPeersOnly
    shared.sendsToEveryPeer
    shared.sendsConcurrently
    shared.restartsTimer
    shared.slowPeer
    shared.unreachablePeer
    shared.slowReplies

    // Kills: a message that is made once; commands that are cut short, or taken for nothing where
    // they are empty; a late vote that makes S1 forget what its peers are missing.
    Check(
      "4.3.as-of-now", "A message is made when it is sent: it has the commands that came before."
    ) { runs in
      for (servers, saved) in [
        (2, Log()), (3, [LogEntry(term: 1, command: "a"), LogEntry(term: 3, command: "b")]),
        (5, []),
      ] {
        try runs.withServer(
          State.self, servers: servers, saved: PersistentState(currentTerm: 3, log: saved),
          peers: { _, _ in .unreachable(after: .milliseconds(40)) }
        ) { scene in
          await scene.makeLeader()
          await scene.run(until: .milliseconds(60))
          // The first command alone is larger than a message should be.
          let first =
            await scene.proposeAndGetIndex(Command(String(repeating: "x", count: 1 << 20 + 1))) ?? 0
          for text in ["", "x", " ", "\u{0}"] {
            await scene.propose(Command(text))
          }
          if servers > 2 { await scene.deliverLateVote() }
          let start = scene.simulation.now
          await scene.run(until: start + .milliseconds(160))
          let log = await scene.log
          for peer in scene.peers {
            let sent = scene.appendEntries(to: peer, since: start)
            let isBrought = sent.contains {
              $0.message.prevLogIndex < first && !$0.message.entries.isEmpty
            }
            let wrong = sent.first { !$0.isSlice(of: log) }
            try runs.expect(
              isBrought && wrong == nil,
              "Commands came, three intervals elapsed, and no peer had answered anything.",
              [
                Fact("S1 had", log.fullDescription),
                Fact(
                  "\(peer) was sent", (wrong ?? sent.last)?.message.fullDescription ?? "nothing"),
              ], reference: "a piece of the log, from \(first) on or earlier")
          }
        }
      }
    }

    shared.ownTerm

    // Needs the rule of 4.5 to get peers that miss different things.
    //
    // Kills: one message for all peers, and the part of another peer (a variable that all share).
    Check(
      "4.3.its-own-part", "Each peer gets what it is missing itself.",
      preparing: {
        try $0.runOnce { simulation in
          _ = await makeLeaderWithUnevenPeers(simulation)
        }
      },
      { runs in
        try runs.runSeeds(20) { simulation in
          let scene = await makeLeaderWithUnevenPeers(simulation)
          // Step 4.5 reports a server that steps down because of a refusal.
          guard await scene.server.report.role == .leader else { return }
          let start = simulation.now
          let right = await scene.server.visit { server in
            scene.peers.map { server.entries(for: $0) }
          }
          await scene.run(until: start + .milliseconds(160))
          for (peer, message) in zip(scene.peers, right) {
            let sent = scene.appendEntries(to: peer, since: start).map(\.message)
            let isBrought = sent.contains {
              $0.prevLogIndex == message.prevLogIndex
                && $0.entries.isEmpty == message.entries.isEmpty
            }
            try runs.expect(
              isBrought,
              "S1's peers miss different entries, and three intervals elapsed.",
              [
                Fact("entries(for: \(peer))", message.fullDescription),
                Fact(
                  "\(peer) was sent",
                  sent.isEmpty ? "nothing" : sent.abbreviated(as: \.fullDescription)),
              ], reference: "what entries(for: \(peer)) says")
          }
        }
      })

    // Needs the rule of 4.4, by which another leader changes S1's log.
    //
    // Kills: a message of which a part is read later than the rest.
    Check(
      "4.3.one-moment",
      "A message is made in one moment: it has the log of then, not of before or after.",
      preparing: {
        try $0.runOnce { simulation in
          let scene = await deposedWhileSending(simulation, servers: 2).scene
          await scene.wait(until: .milliseconds(10))
        }
      },
      { runs in
        for servers in 2...3 {
          try runs.runEverySchedule { simulation in
            let (scene, before) = await deposedWhileSending(simulation, servers: servers)
            await scene.wait(until: .milliseconds(10))
            for sent in scene.sentAppendEntries {
              let request = sent.message
              // A leader may begin its term with an entry of its own, in its first heartbeat.
              var log = before.log
              let known = log.lastIndex.number - request.prevLogIndex.number
              log.append(
                contentsOf: request.entries.dropFirst(max(0, known)).filter { $0.term == 3 })
              // Step 4.6 judges whether that commit was right.
              if request.term == 3, request.leaderCommit <= before.commitIndex,
                sent.isSlice(of: log)
              {
                continue
              }
              throw runs.violation(
                "S1 led in term 3. While its messages went out, S3 led in term 5, and committed "
                  + "an entry of its own in the place of S1's x.",
                [Fact("S1 sent", "\(sent.peer) \(request.fullDescription)")],
                reference: "a message as S1 would have written it while it led, or nothing")
            }
          }
        }
        try runs.runOnce { simulation in try await checkRequestsAfterReelection(simulation, runs) }
      })
  }

  /// S1 leads: S2 has all but the last command, S3 has refused, S4 and S5 have not answered.
  private static func makeLeaderWithUnevenPeers(_ simulation: Simulation) async -> ServerHarness<
    State
  > {
    let saved = PersistentState(
      currentTerm: 3, log: Log((1...3).map { LogEntry(term: Term($0), command: "a") }))
    let scene = ServerHarness<State>(simulation, servers: 5, saved: saved) { _, _ in
      .unreachable(after: .milliseconds(20))
    }
    await scene.makeLeader()
    await scene.server.visit { server in
      _ = server.propose("x")
      for (peer, isRight) in [(ServerID(2), true), (3, false)] {
        let request = server.entries(for: peer)
        let reply = AppendEntries.Reply(term: request.term, success: isRight)
        server.receive(reply, from: peer, to: request)
      }
      _ = server.propose("y")
    }
    return scene
  }

  /// Another leader has changed S1's log, and S1 leads again. Its log is as long as before.
  private static func checkRequestsAfterReelection(_ simulation: Simulation, _ runs: CheckContext)
    async throws
  {
    let saved = PersistentState(currentTerm: 2, log: [LogEntry(term: 2, command: "a")])
    let scene = ServerHarness<State>(simulation, servers: 3, saved: saved) { _, _ in
      .unreachable(after: .milliseconds(1))
    }
    await scene.makeLeader()
    await scene.propose("x")
    await scene.run(until: .milliseconds(60))
    await scene.deliver(
      AppendEntries(term: 5, leaderID: 3, entries: [LogEntry(term: 5, command: "z")]))
    await scene.makeLeader()
    await scene.propose("y")
    let start = simulation.now
    await scene.run(until: start + .milliseconds(10))
    let log = await scene.log
    guard
      let wrong = scene.sentAppendEntries.first(where: {
        $0.time >= start && !$0.isSlice(of: log)
      })
    else { return }
    throw runs.violation(
      "S1 led with a and x. Then S3 led, and its z took their place. Then S1 led again, with y.",
      [Fact("S1 has", log.fullDescription), Fact("S1 sent", wrong.message.fullDescription)],
      reference: "a piece of its log")
  }

  /// - Returns: the scene, with what S1 had while it led.
  private static func deposedWhileSending(
    _ simulation: Simulation, servers: Int
  ) async -> (scene: ServerHarness<State>, before: ServerReport) {
    let saved = PersistentState(currentTerm: 2, log: [LogEntry(term: 2, command: "a")])
    let scene = ServerHarness<State>(simulation, servers: servers, saved: saved) { _, _ in
      .unreachable(after: .milliseconds(1))
    }
    await scene.makeLeader()
    await scene.propose("x")
    let before = await scene.server.report
    scene.fireHeartbeatTimer()
    simulation.spawn {
      await scene.deliver(
        AppendEntries(
          term: 5, leaderID: 3, prevLogIndex: 1, prevLogTerm: 2,
          entries: [LogEntry(term: 5, command: "z")], leaderCommit: 2))
    }
    return (scene, before)
  }
}

extension ServerHarness where State: ReplicationChapter {
  /// The last peer's vote, which S1 did not need to win.
  fileprivate func deliverLateVote() async {
    let report = await server.report
    guard let voter = peers.last else { return }
    let request = RequestVote(term: report.persistent.currentTerm, candidateID: id)
    let vote = RequestVote.Reply(term: request.term, voteGranted: true)
    await invoke(handler: "a vote of \(voter)") { $0.receive(vote, from: voter, to: request) }
  }
}
