internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 4.5: replies carried to their rule, each with its peer and with the request that it answers.
///
/// It is judged by what S1 sends in the end, and by whether a `matchIndex` is higher than its peer
/// has acknowledged. A `matchIndex` that lags behind is no mistake.
extension ReplicationChecks {
  @Checks static var appendReplyChecks: [Check] {
    let shared = HeartbeatChecks<State>(step: "4.5", reply: .heartbeat(success: true))
    Checks.defaults(calling: "heartbeatIntervalElapsed()", section: "§5.3")

    // Kills: a reply handed over as another peer's, as the last peer's, or as that of all peers.
    Check("4.5.its-peer", "A reply is handed over with the peer that gave it.") { runs in
      for (id, quick, isRight) in [
        (ServerID(1), ServerID(2), true), (1, 3, true), (1, 5, true), (1, 4, false), (3, 1, true),
        (5, 4, true),
      ] {
        try runs.withServer(
          State.self, servers: 5, id: id,
          saved: PersistentState(currentTerm: 1, log: [LogEntry(term: 1, command: "a")]),
          peers: { _, peer in
            peer == quick ? .heartbeat(success: isRight) : .unreachable(after: .milliseconds(10))
          }
        ) { scene in
          await scene.makeLeader()
          await scene.propose("x")
          await scene.run(until: .milliseconds(20))
          await scene.propose("y")
          await scene.run(until: .milliseconds(21))
          try await expectSoundMatchIndexes(
            scene, runs,
            "\(quick) \(isRight ? "acknowledged x" : "refused"), and no other peer answered.")
        }
      }
    }

    // Kills: replies gathered first and handed over when all are in, or handed over in turn.
    Check("4.5.as-they-come", "Each reply is handed to its rule when it arrives; no reply waits.") {
      runs in
      let entry = LogEntry(term: 1, command: "a")
      for quick in [ServerID(2), 3, 4, 5] {
        try runs.runOnce { simulation in
          let scene = ServerHarness<State>(
            simulation, servers: 5,
            saved: PersistentState(currentTerm: 1, log: [entry, entry])
          ) { _, peer in
            peer == quick
              ? .heartbeat(success: true, after: .milliseconds(7))
              : .unreachable(after: .seconds(2))
          }
          await scene.makeLeader()
          await scene.propose("x")
          await scene.run(until: .milliseconds(20))
          let held = scene.lastIndexAcknowledged(by: quick)
          await scene.propose("y")
          await scene.run(until: .milliseconds(130))
          let sent = scene.appendEntries(to: quick, since: .milliseconds(20)).map(\.message)
          if sent.contains(where: { $0.prevLogIndex >= held && !$0.entries.isEmpty }) { return }
          let log = await scene.log
          // The finding names a server that sends its whole log every time as just that.
          if let last = sent.last, last.prevLogIndex == 0, last.entries == log.entries { return }
          throw runs.violation(
            "\(quick) acknowledged after 7 ms, no other peer did. Then y came.",
            [
              Fact("\(scene.id) had", log.fullDescription),
              Fact("then it sent", "\(quick) " + (sent.last?.fullDescription ?? "nothing")),
            ], reference: "what comes after \(held)")
        }
      }
    }

    shared.everyReply
    shared.upToDatePeer
    noRedundantEntries

    // Kills: the match taken from the log's end, or from nextIndex, when the reply comes.
    Check(
      "4.5.its-request", "A reply is handed over with the request that it answers, however late."
    ) { runs in
      for count in [1, 3] {
        try runs.runOnce { simulation in
          let scene = ServerHarness<State>(simulation, servers: 3) { _, peer in
            peer == 2
              ? .heartbeat(success: true, after: .milliseconds(70))
              : .unreachable(after: .seconds(1))
          }
          await scene.makeLeader()
          await scene.propose("x")
          await scene.run(until: .milliseconds(40))
          for number in 1...count { await scene.propose(Command("y\(number)")) }
          let happened = "S2 was sent x, then more came, then S2 acknowledged x after 70 ms."
          await scene.run(until: .milliseconds(80))
          try await expectSoundMatchIndexes(scene, runs, happened)
          await scene.run(until: .milliseconds(1_000))
          // A server that sends one entry at a time needs a round trip for each.
          let log = await scene.log
          try runs.expect(
            scene.lastIndexAcknowledged(by: 2) == log.lastIndex,
            happened,
            [
              Fact("S1 has", log.fullDescription),
              Fact(
                "a second later it had sent", "S2 all up to \(scene.lastIndexAcknowledged(by: 2))"),
            ], reference: "all up to \(log.lastIndex)")
        }
      }
    }

    catchUpChecks
    shared.silentPeer
    longAbsentPeer
  }

  /// No peer is known to hold more than it has acknowledged in this term.
  static func expectSoundMatchIndexes(
    _ scene: ServerHarness<State>, _ runs: CheckContext, _ happened: String
  ) async throws {
    let report = await scene.server.report
    for peer in scene.peers {
      let most = scene.lastIndexAcknowledged(by: peer, in: report.persistent.currentTerm)
      let known = report.matchIndex[peer] ?? 0
      try runs.expect(
        known <= most,
        happened, [Fact("matchIndex[\(peer)]", "\(known)")],
        reference: most == 0 ? "0" : "\(most) at the most")
    }
  }
}

extension ServerHarness {
  /// How far `peer` has said that its log is this server's: in any term, or in one.
  func lastIndexAcknowledged(by peer: ServerID, in term: Term? = nil) -> LogIndex {
    network.sentRPCs.filter { $0.peer == peer && (term == nil || $0.message.term == term) }
      .compactMap(\.acknowledgedIndex).max() ?? 0
  }
}
