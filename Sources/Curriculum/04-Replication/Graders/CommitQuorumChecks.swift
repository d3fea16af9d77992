internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 4.6 in larger clusters, and after a second election of the same leader.
extension ReplicationChecks {
  @Checks static var commitQuorumChecks: [Check] {
    Checks.defaults(calling: "advanceCommitIndex()", section: "§5.3, §5.4.2")

    // Kills: a majority that is right for up to five servers.
    Check("4.6.any-size", "More than half of all servers hold it: of nine servers, that is five.") {
      runs in
      for servers in 6...9 {
        try runs.withServer(State.self, servers: servers) { scene in
          await scene.makeLeader()
          guard let index = await scene.proposeAndGetIndex("x") else { return }
          for (place, peer) in scene.peers.enumerated() {
            await scene.acknowledge(upTo: index, by: peer)
            let holding = place + 2
            let report = await scene.server.report
            if (report.commitIndex >= index) == Quorum(of: servers).isReached(by: holding) {
              continue
            }
            throw runs.violation(
              "\(holding) of \(servers) servers hold x, and S1 "
                + (report.commitIndex >= index ? "has committed it." : "has not committed it."),
              [Fact("commitIndex", "\(report.commitIndex)"), Fact("x is at", "\(index)")],
              reference: "committed once \(Quorum(of: servers).size) hold it")
          }
        }
      }
    }

    Check("4.6.any-reply", "A reply may complete a majority for an entry before its own last one.")
    { runs in
      try runs.withServer(State.self, servers: 5) { scene in
        await scene.makeLeader()
        var held: [LogIndex] = [0, 0, 0, 0, 0]
        for peer in scene.peers {
          held[0] = await scene.proposeAndGetIndex("x") ?? 0
          held[peer.number - 1] = held[0]
          await scene.acknowledge(upTo: held[0], by: peer, advancingCommitIndex: false)
          await scene.settle()
          let (index, right) = (await scene.server.report.commitIndex, held.sorted()[2])
          try runs.expect(
            index == right, "S1 leads five servers, and \(peer) has just replied.",
            [Fact("they hold its log up to", "\(held)"), Fact("commitIndex", "\(index)")],
            reference: "\(right)")
        }
      }
    }

    // Kills: acknowledgements kept from an earlier term, by index alone; a leader's own first entry
    // with an earlier term.
    Check(
      "4.6.counts-anew",
      "A server that leads again counts anew: what it was told in an earlier term is over."
    ) { runs in
      try runs.runOnce { simulation in
        let scene = await makeReelectedLeader(simulation)
        let (old, most) = (await scene.log, await scene.server.report.commitIndex)
        if old.lastTerm < 6 {
          for peer in [ServerID(2), 3, 4] { await scene.acknowledge(upTo: old.lastIndex, by: peer) }
          try await expectCommitIndex(
            scene, atMost: most, "Then S2, S3 and S4 said that they hold S3's z.", runs)
        }
      }
      try runs.runOnce { simulation in
        let scene = await makeReelectedLeader(simulation)
        let most = await scene.server.report.commitIndex
        guard let index = await scene.proposeAndGetIndex("y") else { return }
        await scene.acknowledge(upTo: index, by: 4)
        try await expectCommitIndex(
          scene, atMost: most, "Then y came, and S4 said that it holds it, and all before.", runs)
      }
    }
  }

  /// S1 of five led in term 1. It committed x0, and S2 holds two more. In term 5, S3 has
  /// overwritten these two with one of its own. Now S1 leads in term 6.
  private static func makeReelectedLeader(_ simulation: Simulation) async -> ServerHarness<State> {
    let scene = ServerHarness<State>(simulation, servers: 5) { _, _ in .unreachable() }
    await scene.makeLeader()
    if let committed = await scene.proposeAndGetIndex("x0") {
      for peer in [ServerID(2), 3] { await scene.acknowledge(upTo: committed, by: peer) }
    }
    let first = await scene.proposeAndGetIndex("x1") ?? 1
    if let last = await scene.proposeAndGetIndex("x2") {
      await scene.acknowledge(upTo: last, by: 2)
    }
    await scene.deliver(
      AppendEntries(
        term: 5, leaderID: 3, prevLogIndex: first.previous,
        prevLogTerm: await scene.log.term(at: first.previous) ?? 0,
        entries: [LogEntry(term: 5, command: "z")]))
    await scene.makeLeader()
    return scene
  }

  private static func expectCommitIndex(
    _ scene: ServerHarness<State>, atMost most: LogIndex, _ happened: String, _ runs: CheckContext
  ) async throws {
    let commitIndex = await scene.server.report.commitIndex
    if commitIndex <= most { return }
    throw runs.violation(
      "S1 of five led in term 1, committed x0, and S2 held its x1 and x2. In term 5, S3's z took "
        + "their place. "
        + "S1 leads in term 6. " + happened,
      [Fact("S1 has", await scene.log.fullDescription), Fact("commitIndex", "\(commitIndex)")],
      reference: "\(most)")
  }
}

extension ServerHarness where State: ReplicationChapter {
  /// `peer` gets all that it is missing up to `index`, and acknowledges it.
  ///
  /// - Parameter counting: whether the check then calls `advanceCommitIndex` itself.
  fileprivate func acknowledge(
    upTo index: LogIndex, by peer: ServerID, advancingCommitIndex: Bool = true
  ) async {
    await invoke(handler: "entries(for:), and a yes of \(peer)") { server in
      // A server that sends one entry at a time needs a message for each.
      var messages = 0
      while server.report.matchIndex[peer] ?? 0 < index, messages < index.number {
        messages += 1
        let report = server.report
        if let snapshot = report.persistent.snapshot,
          report.nextIndex[peer] ?? 1 <= report.log.baseIndex
        {
          let request = InstallSnapshot(term: report.currentTerm, leaderID: id, snapshot: snapshot)
          let reply = InstallSnapshot.Reply(term: request.term)
          server.deliver(AnyMessage(reply), from: peer, to: AnyMessage(request))
          continue
        }
        let request = server.entries(for: peer)
        let reply = AppendEntries.Reply(term: request.term, success: true)
        server.receive(reply, from: peer, to: request)
      }
      if advancingCommitIndex { server.advanceCommitIndex() }
    }
  }
}
