internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 8.3: a leader asks a majority whether it still leads.
extension ReadsChecks {
  /// What a check asks a leader. It may only say yes if it still leads.
  typealias LeadershipProbe = @Sendable (ServerHarness<State>) -> PendingCall<Bool>

  @Checks static var leadershipChecks: [Check] {
    Checks.defaults(calling: "isStillLeader()", section: "§8")

    let heartbeats = HeartbeatChecks<State>(step: "8.3", reply: .heartbeat(success: true))
    // Kills: a server that never led, and says yes or waits.
    Check("8.3.not-leading", "A server that does not lead says no at once.") { runs in
      try forEachNonLeaderRole(runs) { scene, role in
        let question = scene.leadershipProbe
        await scene.run(until: scene.simulation.now + .milliseconds(5))
        try runs.expect(
          question.result == false,
          "S1 is \(role).", [Fact("isStillLeader()", question.resultDescription)],
          reference: "false")
      }
    }

    // Kills: a server alone that waits for others; a silent minority that is waited for; answers
    // that count only until the next round begins; messages that have to be answered without a gap.
    Check("8.3.yes", "Where a majority answers, the leader soon knows that it still leads.") {
      runs in
      // How long answers take, until when messages are lost, when S1 is asked, and how soon it must
      // know. The next heartbeat is soon enough, though the reference does not wait for it.
      for (delay, lost, starts, bound) in [
        (5, 0, [0, 75, 200], 120), (130, 0, [310], 300), (5, 120, [210], 120),
      ] {
        for servers in 1...5 {
          try runs.runOnce { simulation in
            let scene = ServerHarness<State>(simulation, servers: servers) { _, peer in
              simulation.now >= .milliseconds(lost) && peer.number <= servers / 2 + 1
                ? .heartbeat(success: true, after: .milliseconds(delay))
                : .unreachable(after: .milliseconds(20))
            }
            await scene.makeLeader()
            for start in starts {
              await scene.run(until: .milliseconds(start))
              let question = scene.leadershipProbe
              await scene.run(until: .milliseconds(start + bound))
              try runs.expect(
                question.result == true,
                "S1 leads, and \(servers / 2) of \(servers - 1) peers answer within \(delay) ms."
                  + (lost > 0 ? " At first, all messages were lost." : ""),
                [Fact("\(bound) ms after the call", question.resultDescription)], reference: "true")
            }
          }
        }
      }
      try runs.withServer(
        State.self, servers: 3,
        peers: { _, _ in .heartbeat(success: true, after: .milliseconds(5)) }
      ) { scene in
        await scene.makeLeader()
        for _ in 1...30 {
          await scene.stepDownAndWinAgain()
          await scene.run(
            until: scene.simulation.now + .seconds(1), pollInterval: .milliseconds(10))
        }
        let question = scene.leadershipProbe
        await scene.run(until: scene.simulation.now + .milliseconds(120))
        try runs.expect(
          question.result == true,
          "S1 has won 30 elections and led for 30 s, and its peers answer within 5 ms.",
          [Fact("120 ms after the call", question.resultDescription)], reference: "true")
      }
    }

    // Kills: an answer that counts only where it is a yes; one that hides a newer one.
    Check(
      "8.3.every-answer",
      "A peer that refuses entries follows all the same, and an older answer does not hide a newer "
        + "one."
    ) { runs in
      func judge(
        _ happened: String, servers: Int,
        _ script: @escaping @Sendable (Simulation, ServerID) -> ScriptedPeers.Reply
      ) throws {
        try runs.runOnce { simulation in
          let saved = Log((1...1_000).map { LogEntry(term: 1, command: Command("put a \($0)")) })
          let scene = ServerHarness<State>(
            simulation, servers: servers, saved: PersistentState(currentTerm: 1, log: saved)
          ) { _, peer in script(simulation, peer) }
          await scene.makeLeader()
          await scene.run(until: .milliseconds(210))
          let question = scene.leadershipProbe
          await scene.run(until: .milliseconds(340))
          try runs.expect(
            question.result == true,
            happened, [Fact("130 ms after the call", question.resultDescription)], reference: "true"
          )
        }
      }
      for servers in 2...5 {
        try judge(
          "S1 leads, and every peer answers within 5 ms: it lacks entries before the new ones.",
          servers: servers
        ) { _, _ in .heartbeat(success: false, after: .milliseconds(5)) }
      }
      try judge(
        "S1 leads a cluster of 5. S2 and S3 answered messages that left after the call. Between "
          + "the two answers, older ones of S2 came.", servers: 5
      ) { simulation, peer in
        let (time, isLate) = (simulation.now, simulation.now >= .milliseconds(210))
        guard peer <= 3, time < .milliseconds(275) else { return .unreachable() }
        let arrival: Duration? =
          if peer == 2 { isLate ? nil : .milliseconds(285) } else {
            isLate ? .milliseconds(310) : nil
          }
        return .heartbeat(success: true, after: arrival.map { $0 - time } ?? .milliseconds(5))
      }
    }

    freshQuorumCheck("8.3.since-the-call", "isStillLeader()") { $0.leadershipProbe }
    lostLeadershipCheck("8.3.no-longer", "isStillLeader()") { $0.leadershipProbe }
    starvationCheck("8.3.busy", "isStillLeader()") { $0.leadershipProbe }

    // Kills: messages that are written in the child tasks, when the term may be another one.
    Check(
      "8.3.own-term", "A server sends heartbeats only for terms that it leads.", section: "§5.2",
      calling: "heartbeatIntervalElapsed()"
    ) { runs in
      try runs.runSeeds(100) { simulation in
        let scene = ServerHarness<State>(simulation, servers: 3) { _, _ in .heartbeat(success: true)
        }
        await scene.makeLeader()
        scene.fireHeartbeatTimer()
        simulation.spawn { await scene.deliverTerm5VoteRequest() }
        await scene.wait(until: .milliseconds(5))
        guard let sent = scene.network.sentRPCs.first(where: { $0.message.term != 1 }) else {
          return
        }
        throw runs.violation(
          "S1 led term 1. Its heartbeat was due when S3 opened term 5.",
          [Fact("S1 sent", "a heartbeat of term \(sent.message.term)")],
          reference: "of term 1, or none")
      }
    }

    heartbeats.leaderOnly
    heartbeats.sendsToEveryPeer
    heartbeats.sendsConcurrently
    heartbeats.restartsTimer
    heartbeats.slowPeer
    heartbeats.everyReply
    heartbeats.silentPeer
    heartbeats.upToDatePeer
  }

  /// S1 in each role in which it does not lead. Its store has a value of S2's.
  static func forEachNonLeaderRole(
    _ runs: CheckContext,
    _ judge: @escaping @Sendable (ServerHarness<State>, _ role: String) async throws -> Void
  ) throws {
    for role in [
      "a follower of S2", "a candidate", "a leader until a moment ago",
      "alone, and has not stood yet",
    ] {
      try runs.runOnce { simulation in
        let isAlone = role.hasPrefix("alone")
        let scene = ServerHarness<State>(simulation, servers: isAlone ? 1 : 3) { _, _ in
          .heartbeat(success: true)
        }
        let entry = LogEntry(term: 1, command: "put a 1")
        if !isAlone {
          await scene.deliver(
            AppendEntries(term: 1, leaderID: 2, entries: [entry], leaderCommit: 1))
        }
        if role == "a candidate" { _ = await scene.server.becomeCandidate() }
        if role == "a leader until a moment ago" {
          await scene.makeLeader()
          await scene.deliverTerm5VoteRequest()
        }
        try await judge(scene, role)
      }
    }
  }

  /// Kills: answers to what left before the call, or in an earlier term; half of the servers, or
  /// one peer, taken for a majority.
  ///
  /// - Parameters:
  ///   - lease: how much earlier such a message may have left.
  ///   - asker: a peer that asks S1, and so follows it.
  static func freshQuorumCheck(
    _ id: String, _ call: String, lease: Duration? = nil, by asker: ServerID? = nil,
    _ ask: @escaping LeadershipProbe
  ) -> Check {
    Check(
      id,
      lease == nil
        ? "A majority has to answer messages that left after the call: other answers tell of a "
          + "time before it, or of too few servers."
        : "A lease begins when a message leaves that a majority answers, and not when its answers "
          + "come.", section: "§8", calling: call
    ) { runs in
      try runs.runSeeds(120) { simulation in
        let servers = 2 + simulation.randomInt(below: 4)
        let slow = 1 + simulation.randomInt(below: 150)
        let scene = ServerHarness<State>(simulation, servers: servers, lease: lease) { _, _ in
          simulation.randomInt(below: 10) < 5
            ? .unreachable(after: .milliseconds(20))
            : .heartbeat(success: true, after: .milliseconds(1 + simulation.randomInt(below: slow)))
        }
        await scene.makeLeader()
        for _ in 1...5 {
          await scene.run(until: simulation.now + .milliseconds(simulation.randomInt(below: 200)))
          if simulation.randomInt(below: 3) == 0 { await scene.stepDownAndWinAgain() }
          let sent = scene.network.sentRPCs.count { $0.time <= simulation.now - (lease ?? .zero) }
          let question = ask(scene)
          for _ in 1...60 where question.result == nil {
            await scene.run(until: simulation.now + .milliseconds(1))
          }
          let answering = Set(
            scene.network.sentRPCs[sent...].filter { $0.replyTime != nil }.map(\.peer)
              + scene.peers.filter { $0 == asker })
          let isMajority = Quorum(of: servers).isReached(by: answering.count + 1)
          try runs.expect(
            question.result != true || isMajority,
            "S1 leads a cluster of \(servers), and many messages are late or lost.",
            [
              Fact(
                lease.map { "since \(ResultFormatter.describe($0)) before the call" }
                  ?? "since the call",
                "\(answering.listed) answered what left then"),
              Fact(call, question.resultDescription),
            ], reference: "not yet")
        }
      }
    }
  }

  /// Kills: an answer of a later term, counted; a question that never ends; a look at the role
  /// alone, after the wait.
  static func lostLeadershipCheck(_ id: String, _ call: String, _ ask: @escaping LeadershipProbe)
    -> Check
  {
    Check(
      id,
      "A leader that hears of a later term says no, also if it leads again by then: in between, "
        + "others may have led.", section: "§8", calling: call
    ) { runs in
      for end in ["a reply was of term 5", "S2 opened term 5", "S1 lost the lead and won again"] {
        for servers in [2, 3, 5] {
          try runs.runSeeds(3) { simulation in
            let scene = ServerHarness<State>(simulation, servers: servers) { message, _ in
              guard simulation.now > .milliseconds(60), message.term == 1 else {
                return .heartbeat(success: true, after: .milliseconds(2))
              }
              return end.hasPrefix("a reply")
                ? .heartbeat(success: false, term: 5, after: .milliseconds(5)) : .unreachable()
            }
            await scene.makeLeader()
            await scene.run(until: .milliseconds(70))
            let question = ask(scene)
            await scene.run(until: .milliseconds(90))
            if end.hasPrefix("S2") { await scene.deliver(RequestVote(term: 5, candidateID: 2)) }
            if end.hasPrefix("S1") {
              await scene.stepDownAndWinAgain()
              // A question of the new term changes nothing for the old one.
              _ = ask(scene)
            }
            // A server that waits for a reply learns after 500 ms that none comes.
            await scene.run(until: .milliseconds(700))
            try runs.expect(
              question.result == false,
              "S1 asked its peers. Then \(end).", [Fact(call, question.resultDescription)],
              reference: "false")
          }
        }
      }
    }
  }
}

extension ServerHarness where State: ReadsChapter {
  var leadershipProbe: PendingCall<Bool> {
    PendingCall(self, "isStillLeader()") { await $0.isStillLeader() }
  }

  /// S1 hears of a later term, and wins the next one before any other task has its turn.
  fileprivate func stepDownAndWinAgain() async {
    let peers = peers
    await invoke(handler: "a later term, and then votes of its peers") { server in
      server.observe(server.report.currentTerm.next)
      server.win(with: peers)
    }
  }
}
