internal import Contracts
package import Grading
internal import Raft
internal import Simulator

/// What reaches each peer over time, whatever the others do; and that replies are waited for.
extension HeartbeatChecks {
  /// Kills: an interval that begins with the last reply, or does not begin, or takes no time.
  package var restartsTimer: Check {
    makeCheck(
      "goes-on", "A leader starts its heartbeat timer again at once, whatever its peers do."
    ) { runs in
      for servers in [2, 3] {
        try runs.runOnce { simulation in
          let scene = ServerHarness<State>(simulation, servers: servers) { _, _ in
            reply.delayed(by: .milliseconds(30))
          }
          await scene.makeLeader()
          await scene.run(until: .milliseconds(500))
          for peer in scene.peers {
            let count = scene.heartbeats(for: peer).count
            // Entries that a peer lacks may be sent in messages of their own.
            if (8...40).contains(count) { continue }
            if await scene.steppedDownWithoutQuorum { return }
            throw runs.violation(
              "S1 led for ten intervals, and did not send \(peer) ten heartbeats.",
              [Fact("each reply took", "30 ms"), Fact("\(peer) was sent", "\(count)")],
              reference: "10")
          }
        }
      }
    }
  }

  package var unreachablePeer: Check {
    makeCheck("unreachable", "A peer that cannot be reached delays no other heartbeat.") { runs in
      for lost in 2...5 {
        let others = (2...5).filter { $0 != lost }.map { ServerID($0) }
        try expectSteadyHeartbeats(
          others, of: 5, "S\(lost) was out of reach.", until: .milliseconds(700), runs
        ) {
          $0.number == lost ? .unreachable() : reply
        }
      }
    }
  }

  /// Kills: a round that waits for the one before it; a peer that gets nothing before it replies.
  package var slowPeer: Check {
    makeCheck(
      "slow-peer", "One slow peer delays no heartbeat: every peer hears at every interval."
    ) { runs in
      // S2 may have missed what it did not answer: it needs the next heartbeat as the others do.
      try expectSteadyHeartbeats(
        [2, 3], "S2 did not reply for 300 ms.", until: .milliseconds(300), runs
      ) {
        $0 == 2 ? .unreachable(after: .seconds(30)) : reply
      }
    }
  }

  /// Kills: a peer that is given up, or gets a message less and less often; one message more for
  /// each that was not answered.
  package var silentPeer: Check {
    makeCheck(
      "silent-peer",
      "A peer that has long been silent gets heartbeats like the others: it may be back."
    ) { runs in
      try expectSteadyHeartbeats(
        [2, 3], "S2 was out of reach for 100 intervals.", until: .seconds(5), runs
      ) {
        $0 == 2 ? .unreachable(after: .milliseconds(20)) : reply
      }
    }
  }

  /// Kills: a leader that sends nothing to a peer that has every entry.
  package var upToDatePeer: Check {
    makeCheck("up-to-date", "A peer that has everything still gets heartbeats.") { runs in
      let saved = PersistentState(currentTerm: 1, log: [LogEntry(term: 1, command: "a")])
      try expectSteadyHeartbeats(
        [2, 3], "All peers have all of S1's log.", until: .milliseconds(500), saved: saved, runs
      ) { _ in reply.delayed(by: .milliseconds(5)) }
    }
  }

  /// S1 leads until `end`, and these peers hear from it all the time.
  private func expectSteadyHeartbeats(
    _ peers: [ServerID], of servers: Int = 3, _ happened: String, until end: Duration,
    saved: PersistentState = PersistentState(), _ runs: CheckContext,
    answering answer: @escaping @Sendable (ServerID) -> ScriptedPeers.Reply
  ) throws {
    try runs.runOnce { simulation in
      let scene = ServerHarness<State>(
        simulation, servers: servers, saved: saved
      ) { _, peer in answer(peer) }
      await scene.makeLeader()
      await scene.run(until: end)
      try await checkHeartbeatGaps(peers, happened, scene, runs)
    }
  }

  /// Judges that no peer has waited for a heartbeat for longer than two intervals: after that it
  /// might stand for election; and that it does not get more and more of them.
  private func checkHeartbeatGaps(
    _ peers: [ServerID], _ happened: String, _ scene: ServerHarness<State>, _ runs: CheckContext
  ) async throws {
    let end = scene.simulation.now
    for peer in peers {
      let heard = scene.heartbeats(for: peer)
      let (count, intervals) = (heard.count, Int(end / .milliseconds(50)))
      // What a peer lacks may be sent in messages of their own, and again where it is lost.
      if count > 4 * intervals + 10 {
        throw runs.violation(
          "S1 led for \(intervals) intervals. " + happened,
          [Fact("\(peer) was sent", "\(count) messages")], reference: "\(intervals)")
      }
      let times = [.zero] + heard + [end]
      let pauses = zip(times, times.dropFirst())
      guard let pause = pauses.first(where: { $1 - $0 > .milliseconds(110) }) else { continue }
      if await scene.steppedDownWithoutQuorum { return }
      throw runs.violation(
        "S1 led for \(ResultFormatter.describe(end)). " + happened,
        [
          Fact(
            "\(peer) heard nothing",
            "from \(ResultFormatter.describe(pause.0)) to \(ResultFormatter.describe(pause.1))")
        ], reference: "a heartbeat every 50 ms")
    }
  }

  /// Kills: a round that cancels the one before it, so that no slow reply is ever heard.
  package var slowReplies: Check {
    makeCheck(
      "slow-replies", "A reply may take longer than an interval: it is waited for all the same.",
      section: "chapter 3, Sending heartbeats"
    ) { runs in
      try runs.runOnce { simulation in
        let scene = ServerHarness<State>(simulation, servers: 3) { _, _ in
          reply.delayed(by: .milliseconds(120))
        }
        await scene.makeLeader()
        await scene.run(until: .milliseconds(500))
        for peer in scene.peers {
          let sendings = scene.network.sentRPCs.filter { $0.peer == peer }
          guard let first = sendings.first(where: { $0.cancellationTime != nil }),
            sendings.allSatisfy({ $0.cancellationTime != nil || $0.time > .milliseconds(350) })
          else { continue }
          let waited = ResultFormatter.describe((first.cancellationTime ?? .zero) - first.time)
          throw runs.violation(
            "Every reply of \(peer) took 120 ms, and heartbeats went out every 50 ms.",
            [Fact("S1 waited for each", waited)], reference: "until it came")
        }
      }
    }
  }

  /// Kills: replies that are handled only once all are there, or not at all, or judged by the
  /// conversation instead of a rule.
  package var everyReply: Check {
    makeCheck(
      "every-reply", "Every reply is handed to its rule: it may carry a later term.",
      section: "§5.1"
    ) { runs in
      // From which server and when a reply of term 7 comes; what the other peer does; S1's term by
      // then.
      for (late, delay, other, opened) in [
        (ServerID(2), 20, ScriptedPeers.Reply.unreachable(after: .milliseconds(250)), Term(1)),
        (3, 20, .unreachable(after: .milliseconds(250)), 1),
        (3, 20, .unreachable(after: .milliseconds(5)), 1),
        (2, 20, .unreachable(after: .milliseconds(250)), 9),
        (2, 120, .heartbeat(success: true), 1),
        (2, 20, .heartbeat(success: true, after: .milliseconds(20)), 1),
        (3, 20, .heartbeat(success: true, after: .milliseconds(20)), 1),
      ] {
        try runs.runSeeds(10) { simulation in
          let scene = ServerHarness<State>(simulation, servers: 3) { _, peer in
            peer == late
              ? .heartbeat(success: false, term: 7, after: .milliseconds(delay)) : other
          }
          await scene.makeLeader()
          await scene.run(until: .milliseconds(10))
          if opened > 1 { await scene.deliver(RequestVote(term: opened, candidateID: 3)) }
          await scene.run(until: .milliseconds(delay + 10))
          let report = await scene.server.report
          try runs.expect(
            report.currentTerm == max(7, opened) && report.role == .follower,
            "S1 had term \(opened). \(late) replied after \(delay) ms, from term 7.",
            [Fact("10 ms later", report.shortDescription)],
            reference: "term \(max(7, opened)), follower")
        }
      }
    }
  }
}

extension ServerHarness {
  /// When the server told `peer` that it leads: with entries or none, or with a snapshot.
  fileprivate func heartbeats(for peer: ServerID) -> [Duration] {
    network.sentRPCs.filter {
      $0.peer == peer && ($0.message.base is AppendEntries || $0.message.base is InstallSnapshot)
    }.map(\.time)
  }

  /// Whether the server no longer leads, and no majority answered it: then it was right to step
  /// down.
  fileprivate var steppedDownWithoutQuorum: Bool {
    get async {
      let answering = Set(network.sentRPCs.filter { $0.replyTime != nil }.map(\.peer))
      if Quorum(of: peers.count + 1).isReached(by: answering.count + 1) { return false }
      return await server.report.role != .leader
    }
  }
}
