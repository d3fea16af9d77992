package import Contracts
package import Grading
internal import Raft
package import RaftTesting
internal import Simulator
internal import Tracing

/// The heartbeat checks that chapters share: who sends heartbeats, to whom, and when.
///
/// Starting in chapter 4, heartbeats also carry entries, so later chapters rerun these checks.
package struct HeartbeatChecks<State: ServerContract> {
  /// The step that the rule IDs belong to.
  package let step: String
  /// The reply that peers send when a check doesn't need a particular reply.
  package let reply: ScriptedPeers.Reply

  package init(step: String, reply: ScriptedPeers.Reply) {
    self.step = step
    self.reply = reply
  }

  private var hasLog: Bool { State.self is any ReplicationContract.Type }

  /// - Parameter section: The source of the rule, in the paper or the workbook.
  func makeCheck(
    _ name: String, _ statement: String, section: String = "§5.2",
    _ body: @escaping @Sendable (CheckContext) throws -> Void
  ) -> Check {
    Check("\(step).\(name)", statement, section: section, call: "heartbeatIntervalElapsed()", body)
  }

  package var sendsOnlyAsLeader: Check {
    makeCheck(
      "leader-only",
      "Only a leader sends heartbeats, because the recipient treats the sender as its leader."
    ) { check in
      for role in ["a follower", "a candidate", "a former leader"] {
        try check.runOnce { simulation in
          let harness = ServerHarness<State>(simulation, servers: 2) { _, _ in .unreachable() }
          if role == "a candidate" { _ = await harness.server.becomeCandidate() }
          if role == "a former leader" {
            await harness.makeLeader()
            await harness.run(until: .milliseconds(60))
            await harness.deliver(RequestVote(term: 5, candidateID: 2))
          }
          let start = simulation.now
          harness.fireHeartbeatTimer()
          await harness.wait(until: .seconds(2))
          if let sent = harness.network.sentRPCs.first(where: { $0.time >= start }) {
            let delay: String = ResultFormatter.describeRounded(sent.time - start)
            throw check.violation(
              sent.time == start
                ? "S1 was \(role), but it sent a message when its heartbeat timer fired."
                : "S1 was \(role), but it still sent a message, \(delay) after its timer fired.",
              [Fact("S1", await harness.server.report.shortDescription)], expected: "no message",
              actual: "\(sent.message.description(hasLog: hasLog)) to \(sent.peer)",
              at: sent.time)
          }
        }
      }
    }
  }

  package var sendsToPeersOnly: Check {
    makeCheck(
      "peers-only", "A server sends only to its peers, never to itself or to an unknown server.",
      section: "chapter 3, Sending heartbeats"
    ) { check in
      try forEachServer(clusterSizes: 1...5) { servers, id in
        try check.runOnce { simulation in
          let harness = ServerHarness<State>(simulation, servers: servers, id: id) { _, _ in reply }
          _ = await harness.server.receive(RequestVote(term: 3, candidateID: 9))
          await harness.makeLeader()
          await harness.run(until: .milliseconds(60))
          if let recipient = harness.nonPeerRecipient {
            throw check.violation(
              recipient == id
                ? "\(id) sent a heartbeat to itself."
                : "\(id) sent a heartbeat to \(recipient), which isn't a peer.",
              expected: "heartbeats to \(harness.peers.listed)",
              actual: "heartbeats to \(Set(harness.recipients).listed)")
          }
        }
      }
    }
  }

  package var sendsToEveryPeer: Check {
    makeCheck("every-peer", "A leader sends every peer one heartbeat per interval.") { check in
      try forEachServer(clusterSizes: 2...5) { servers, id in
        try check.runOnce { simulation in
          let harness = ServerHarness<State>(
            simulation, servers: servers, id: id, saved: PersistentState(currentTerm: 3)
          ) { _, _ in reply }
          await harness.makeLeader()
          await harness.run(until: .milliseconds(1_200))
          try expectEveryPeerReached(
            harness, check, "After a second as leader, \(id) hadn't sent every peer a heartbeat.")
          for sent in harness.sentAppendEntries {
            try check.expect(
              "\(id) is the leader in term 4, but sent \(sent.peer) an incorrect heartbeat.",
              [Fact("sent", describe(sent.message))], at: sent.time,
              equal: ComparedValue("term", expected: 4, actual: sent.message.term),
              ComparedValue("leaderID", expected: id, actual: sent.message.leaderID))
          }
        }
      }
    }
  }

  package var sendsConcurrently: Check {
    makeCheck("concurrent", "Heartbeats go out concurrently, without waiting for replies.") {
      check in
      for servers in 3...5 {
        try check.runOnce { simulation in
          let harness = ServerHarness<State>(simulation, servers: servers) { _, peer in
            .unreachable(after: .seconds(peer.number))
          }
          await harness.makeLeader()
          await harness.run(until: .milliseconds(2))
          try expectEveryPeerReached(
            harness, check, "S1 waited for a reply before it had sent every peer a heartbeat.")
        }
      }
    }
  }

  /// Detects a request built inside a child task, which may run after the leader has stepped down.
  package var sendsOwnTerm: Check {
    let check: Check = ownTermCheck
    return hasLog ? check.detailed(by: "Its entries come from the log that it had then.") : check
  }

  private var ownTermCheck: Check {
    Check(.sendsAsLeader(step: step), call: "heartbeatIntervalElapsed()") { check in
      let saved = PersistentState(currentTerm: 2, log: [LogEntry(term: 2, command: "a")])
      try check.exploreSchedules(exhaustiveClusterSize: 3, sampledClusterSize: 5) {
        simulation, servers in
        let harness = ServerHarness<State>(simulation, servers: servers, saved: saved) { _, _ in
          reply.withDelay(.milliseconds(1))
        }
        await harness.makeLeader()
        harness.fireHeartbeatTimer()
        simulation.spawn { await harness.deliverTerm5VoteRequest() }
        await harness.wait(until: .milliseconds(10))
        try await checkMessages(
          harness.sentAppendEntries, term: 3, harness,
          "S3 started term 5 while S1 was sending its heartbeats for term 3.", check)
        let report = await harness.server.report
        try check.expect(
          "S1 didn't step down when S3 started term 5 during a round of heartbeats.",
          equal: ComparedValue("term", expected: 5, actual: report.currentTerm),
          ComparedValue("role", expected: .follower, actual: report.role))
      }
      try check.runOnce { simulation in
        let harness = ServerHarness<State>(simulation, servers: 3, saved: saved) { _, _ in reply }
        for term in [Term(3), 6] {
          await harness.makeLeader()
          let start = simulation.now
          await harness.run(until: start + .milliseconds(60))
          try await checkMessages(
            harness.sentAppendEntries.filter { $0.time >= start }, term: term, harness,
            "S1 was elected in term \(term).", check)
          await harness.deliverTerm5VoteRequest()
        }
      }
    }
  }

  private func expectEveryPeerReached(
    _ harness: ServerHarness<State>, _ check: CheckContext, _ summary: String
  ) throws {
    let recipients = Set(harness.recipients)
    try check.expect(
      recipients == Set(harness.peers), summary, expected: "heartbeats to \(harness.peers.listed)",
      actual: "heartbeats to \(recipients.listed)")
  }

  private func checkMessages(
    _ messages: [SentRPC<AppendEntries>], term: Term, _ harness: ServerHarness<State>,
    _ context: String, _ check: CheckContext
  ) async throws {
    let log: Log = await harness.log
    let hasSteppedDown: Bool = await harness.server.report.role != .leader
    for sent in messages {
      let request: AppendEntries = sent.message
      if request.term > term {
        var violation: RuleViolation = check.violation(
          "\(context) S1 \(hasSteppedDown ? "stepped down, but then" : "then") sent \(sent.peer) "
            + "a heartbeat for term \(request.term), which it never won.",
          expected: "no request, or one for term \(term)", actual: describe(request))
        violation.functions = ["heartbeatIntervalElapsed"]
        throw violation
      }
      try check.expect(
        request.term == term && request.leaderID == 1 && sent.isSlice(of: log),
        "\(context) S1 then sent \(sent.peer) a request that doesn't match its state as leader.",
        hasLog ? [Fact("S1's log", log.fullDescription)] : [],
        expected: "a request from S1 for term \(term)" + (hasLog ? " that matches its log" : ""),
        actual: describe(request))
    }
  }

  private func describe(_ request: AppendEntries) -> String {
    hasLog ? request.fullDescription : request.description(hasLog: false)
  }
}
