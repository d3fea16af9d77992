package import Contracts
package import Grading
internal import Raft
internal import Simulator

/// The rules of heartbeats, which are the same in every chapter: who sends them, to whom, and when.
///
/// Each check is judged at its own step: from chapter 4 on, heartbeats carry entries.
package struct HeartbeatChecks<State: RaftServer> {
  /// The step whose rules these are.
  package let step: String
  /// What peers reply where the reply does not matter.
  package let reply: ScriptedPeers.Reply

  package init(step: String, reply: ScriptedPeers.Reply) {
    self.step = step
    self.reply = reply
  }

  /// - Parameter section: where the text says what the paper does not.
  func makeCheck(
    _ name: String, _ sentence: String, section: String = "§5.2",
    _ body: @escaping @Sendable (CheckContext) throws -> Void
  ) -> Check {
    Check(
      "\(step).\(name)", sentence, section: section, calling: "heartbeatIntervalElapsed()", body)
  }

  package var leaderOnly: Check {
    makeCheck(
      "leader-only", "Only a leader sends heartbeats: a server that gets one follows its sender."
    ) { runs in
      for role in ["a follower", "a candidate", "a leader until a moment ago"] {
        try runs.runOnce { simulation in
          let scene = ServerHarness<State>(simulation, servers: 2) { _, _ in .unreachable() }
          if role == "a candidate" { _ = await scene.server.becomeCandidate() }
          if role == "a leader until a moment ago" {
            await scene.makeLeader()
            await scene.run(until: .milliseconds(60))
            await scene.deliver(RequestVote(term: 5, candidateID: 2))
          }
          let start = simulation.now
          scene.fireHeartbeatTimer()
          await scene.wait(until: .seconds(2))
          if let sent = scene.network.sentRPCs.first(where: { $0.time >= start }) {
            throw runs.violation(
              "S1 is \(role), and sent something when a heartbeat interval elapsed.",
              [
                Fact("S1 had", await scene.server.report.shortDescription),
                Fact(
                  "\(ResultFormatter.describe(sent.time - start)) later it sent",
                  "\(sent.peer) \(sent.message.shortDescription)"),
              ], reference: "nothing")
          }
        }
      }
    }
  }

  package var sendsToPeersOnly: Check {
    makeCheck(
      "peers-only", "A server sends to its peers alone: never to itself, never to strangers.",
      section: "chapter 3, Sending heartbeats"
    ) { runs in
      try forEachServer(inClustersOf: 1...5) { servers, id in
        try runs.runOnce { simulation in
          let scene = ServerHarness<State>(simulation, servers: servers, id: id) { _, _ in reply }
          _ = await scene.server.receive(RequestVote(term: 3, candidateID: 9))
          await scene.makeLeader()
          await scene.run(until: .milliseconds(60))
          if let stranger = scene.nonPeerRecipient {
            throw runs.violation(
              stranger == id
                ? "\(id) sent a heartbeat to itself."
                : "\(id) sent to \(stranger), which is no peer.",
              [Fact("sent to", scene.recipients.listed)], reference: scene.peers.listed)
          }
        }
      }
    }
  }

  package var sendsToEveryPeer: Check {
    makeCheck("every-peer", "Every interval, a leader sends one heartbeat to every peer.") { runs in
      try forEachServer(inClustersOf: 2...5) { servers, id in
        try runs.runOnce { simulation in
          let scene = ServerHarness<State>(
            simulation, servers: servers, id: id, saved: PersistentState(currentTerm: 3)
          ) { _, _ in reply }
          await scene.makeLeader()
          await scene.run(until: .milliseconds(1_200))
          try runs.expect(
            Set(scene.recipients) == Set(scene.peers),
            "\(id) led a cluster of \(servers) for a second, and did not send to every peer.",
            [Fact("it sent to", scene.recipientsDescription)],
            reference: scene.peers.map(\.description).joined(separator: ", "))
          for sent in scene.sentAppendEntries
          where sent.message.term != 4 || sent.message.leaderID != id {
            throw runs.violation(
              "\(id) leads in term 4 and sent \(sent.peer) something else.",
              [Fact("it sent", sent.message.fullDescription)],
              reference: AppendEntries(term: 4, leaderID: id).shortDescription)
          }
        }
      }
    }
  }

  package var sendsConcurrently: Check {
    makeCheck("at-once", "All peers hear at once: none waits for another's reply.") { runs in
      for servers in 3...5 {
        try runs.runOnce { simulation in
          let scene = ServerHarness<State>(simulation, servers: servers) { _, peer in
            .unreachable(after: .seconds(peer.number))
          }
          await scene.makeLeader()
          await scene.run(until: .milliseconds(2))
          try runs.expect(
            Set(scene.recipients) == Set(scene.peers),
            "No peer had replied yet, and S1 had not told all of them.",
            [Fact("it had told", scene.recipients.listed)], reference: scene.peers.listed)
        }
      }
    }
  }

  /// Kills: a message made in the task that sends it, without asking whether S1 still leads.
  package var ownTerm: Check {
    makeCheck(
      "own-term", "What a leader sends is of a term that it leads, and of its log in that term.",
      section: "§5.1"
    ) { runs in
      let saved = PersistentState(currentTerm: 2, log: [LogEntry(term: 2, command: "a")])
      try runs.everySchedule(of: 3, andSeedsOf: 5) { simulation, servers in
        let scene = ServerHarness<State>(simulation, servers: servers, saved: saved) { _, _ in
          reply.delayed(by: .milliseconds(1))
        }
        await scene.makeLeader()
        scene.fireHeartbeatTimer()
        simulation.spawn { await scene.deliverTerm5VoteRequest() }
        await scene.wait(until: .milliseconds(10))
        try checkMessages(
          scene.sentAppendEntries, of: 3, await scene.log,
          "S1 led in term 3, and S3 opened term 5 while the heartbeats went out.", runs)
        let report = await scene.server.report
        if report.currentTerm != 5 || report.role != .follower {
          throw runs.violation(
            "S3 opened term 5 while S1's heartbeats went out.",
            [Fact("S1 has", report.shortDescription)], reference: "term 5, follower")
        }
      }
      try runs.runOnce { simulation in
        let scene = ServerHarness<State>(simulation, servers: 3, saved: saved) { _, _ in reply }
        for term in [Term(3), 6] {
          await scene.makeLeader()
          let start = simulation.now
          await scene.run(until: start + .milliseconds(60))
          try checkMessages(
            scene.sentAppendEntries.filter { $0.time >= start }, of: term, await scene.log,
            "S1 led in term 3, and leads in term 6.", runs)
          await scene.deliverTerm5VoteRequest()
        }
      }
    }
  }

  private func checkMessages(
    _ messages: [SentRPC<AppendEntries>], of term: Term, _ log: Log,
    _ happened: String, _ runs: CheckContext
  ) throws {
    for sent in messages
    where sent.message.term != term || sent.message.leaderID != 1 || !sent.isSlice(of: log) {
      throw runs.violation(
        happened, [Fact("S1 sent", "\(sent.peer) \(sent.message.fullDescription)")],
        reference: "a message of term \(term), or nothing")
    }
  }
}
