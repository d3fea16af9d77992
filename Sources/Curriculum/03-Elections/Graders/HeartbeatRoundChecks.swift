internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 3.7: the conversation that sends heartbeats to all peers.
extension ElectionsChecks {
  @Checks static var heartbeatRoundChecks: [Check] {
    let shared = HeartbeatChecks<State>(step: "3.7", reply: .heartbeat(success: true))
    Checks.defaults(calling: "heartbeatIntervalElapsed()", section: "§5.2")

    shared.leaderOnly
    shared.sendsToPeersOnly
    shared.sendsToEveryPeer
    shared.sendsConcurrently
    shared.restartsTimer
    shared.slowPeer
    shared.unreachablePeer
    shared.silentPeer
    shared.slowReplies
    shared.everyReply

    Check("3.7.now-and-then", "A message that is lost now and then ends no leadership.") { runs in
      try runs.runOnce { simulation in
        let scene = ServerHarness<State>(simulation, servers: 3) { _, peer in
          Int(simulation.now / .milliseconds(50)) % 10 == 5 * (peer.number - 2)
            ? .unreachable(after: .milliseconds(20)) : .heartbeat(success: true)
        }
        await scene.makeLeader()
        await scene.run(until: .seconds(3))
        let report = await scene.server.report
        try runs.expect(
          report.role == .leader,
          "S1 led for 3 s. Each peer missed one heartbeat in ten, and never both the same.",
          [Fact("S1 has", report.shortDescription)], reference: "term 1, leader")
      }
    }

    Check("3.7.first", "The first heartbeats go out as soon as the election is won.") { runs in
      try runs.runOnce { simulation in
        let scene = ServerHarness<State>(simulation, servers: 3) { message, peer in
          if message.base is RequestVote {
            return .vote(granted: true, after: .milliseconds(peer == 2 ? 10 : 500))
          }
          return .heartbeat(success: true, after: .milliseconds(10))
        }
        for start in [.zero, .milliseconds(200)] as [Duration] {
          scene.fireElectionTimer()
          await scene.run(until: start + .milliseconds(15))
          let told = Set(scene.sentAppendEntries.filter { $0.time >= start }.map(\.peer))
          try runs.expect(
            told == Set(scene.peers),
            "S2 gave S1 the vote that it won with, and 5 ms later not all peers had heard of it."
              + (start > .zero ? " S1 had led once before." : ""),
            [Fact("it had told", told.listed)], reference: scene.peers.listed)
          await scene.deliverTerm5VoteRequest()
          await scene.run(until: .milliseconds(200))
        }
      }
    }

    shared.ownTerm

    // Kills: a round that ends in a later leadership, and ends that too.
    Check("3.7.leads-on", "A leader leads until it sees a later term, however long that takes.") {
      runs in
      try runs.runOnce { simulation in
        let scene = ServerHarness<State>(simulation, servers: 3) { message, _ in
          if message.term == 1 { return .unreachable(after: .milliseconds(300)) }
          return simulation.now < .seconds(120)
            ? .heartbeat(success: true) : .heartbeat(success: false, term: 7)
        }
        await scene.makeLeader()
        await scene.run(until: .milliseconds(100))
        await scene.deliverTerm5VoteRequest()
        await scene.makeLeader()
        await scene.run(until: .seconds(121), pollInterval: .milliseconds(10))
        let report = await scene.server.report
        let last = scene.network.sentRPCs.last?.time ?? .zero
        try runs.expect(
          report.role == .follower && report.currentTerm == 7 && last >= .seconds(120),
          "S1 led in term 1, where no peer replied. Then it led in term 6, and after 120 s its "
            + "peers replied from term 7.",
          [
            Fact("S1 has", report.shortDescription),
            Fact("its last heartbeat", "after \(ResultFormatter.describe(last))"),
          ], reference: "follower of term 7, and a heartbeat every 50 ms until then")
      }
    }

    Check(
      "3.7.keeps-timer", "What becomes of a heartbeat leaves the election timer alone.",
      section: "chapter 3, Counting votes"
    ) { runs in
      try runs.runOnce { simulation in
        let scene = ServerHarness<State>(simulation, servers: 3) { _, peer in
          peer == 2
            ? .heartbeat(success: true, after: .milliseconds(200))
            : .unreachable(after: .milliseconds(300))
        }
        await scene.makeLeader()
        await scene.run(until: .milliseconds(10))
        await scene.deliverTerm5VoteRequest()
        _ = scene.timers.election.takeEffect()
        await scene.wait(until: .seconds(1))
        guard let called = scene.timers.election.takeEffect() else { return }
        throw runs.violation(
          "S1 led in term 1 and follows in term 5. Then S2 replied to its last heartbeat, and S3 "
            + "did not.", [Fact("its election timer", "\(called)")], reference: "left alone")
      }
    }
  }
}
