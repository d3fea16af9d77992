internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Tracing

/// Step 3.6: sending vote requests and passing each reply to its handler.
extension ElectionsChecks {
  @Checks static var voteRequestChecks: [Check] {
    Checks.defaults(call: "electionTimeoutElapsed()", section: "§5.2")

    electionsCheck(timeouts: 30)

    Check(
      "3.6.peers-only", "A server sends requests only to its peers, and never to itself.",
      section: "chapter 3, Requesting votes"
    ) { check in
      try forEachServer(clusterSizes: 1...5) { servers, id in
        try check.withServer(State.self, servers: servers, id: id, reply: .vote(granted: false)) {
          harness in
          // S9 has sent this server a message, but isn't one of its peers.
          _ = await harness.server.receive(RequestVote(term: 3, candidateID: 9))
          await harness.runElection(until: .seconds(1))
          if let recipient = harness.nonPeerRecipient {
            throw check.violation(
              recipient == id
                ? "\(id) sent a request to itself."
                : "\(id) sent a request to \(recipient), which isn't one of its peers.",
              expected: "requests to \(harness.peers.listed)",
              actual: "requests to \(harness.recipients.listed)")
          }
        }
      }
    }

    Check(
      "3.6.every-peer",
      "A candidate asks every peer for its vote, and never repeats an answered request."
    ) { check in
      try forEachServer(clusterSizes: 2...5) { servers, id in
        try check.withServer(
          State.self, servers: servers, id: id, saved: PersistentState(currentTerm: 3),
          reply: .vote(granted: false, after: .milliseconds(10))
        ) { harness in
          // The candidate must also ask the previous term's leader and the server it voted for.
          if id.number.isMultiple(of: 2) {
            await harness.deliver(RequestVote(term: 3, candidateID: harness.peers[servers - 2]))
            await harness.deliver(AppendEntries(term: 3, leaderID: harness.peers[0]))
          }
          await harness.runElection(until: .seconds(1))
          try check.expect(
            harness.recipients.sorted() == harness.peers,
            "\(id) started an election, but didn't send exactly one request to each peer.",
            [Fact("cluster", "\(servers) servers")],
            expected: "requests to " + harness.peers.map(\.description).joined(separator: ", "),
            actual: "requests to \(harness.recipientsDescription)")
          let expected = AnyMessage(RequestVote(term: 4, candidateID: id))
          if let wrongRPC = harness.network.sentRPCs.first(where: { $0.message != expected }) {
            throw check.violation(
              "\(id) started an election in term 4, but sent \(wrongRPC.peer) the wrong request.",
              expected: expected.description(hasLog: false),
              actual: wrongRPC.message.description(hasLog: false), at: wrongRPC.time)
          }
        }
      }
    }

    Check("3.6.concurrent", "A candidate sends all its requests concurrently.") { check in
      for servers in 3...5 {
        try check.withServer(
          State.self, servers: servers,
          peers: { _, peer in .unreachable(after: .seconds(peer.number)) }
        ) { harness in
          await harness.runElection(until: .milliseconds(1))
          try check.expect(
            harness.recipients.sorted() == harness.peers,
            "S1 didn't contact all of its peers before waiting for a reply.",
            expected: "requests to \(harness.peers.listed)",
            actual: "requests to \(harness.recipients.listed)")
        }
      }
    }

    Check(
      "3.6.every-election",
      "A new election asks every peer, even if earlier requests are pending, and stops retrying "
        + "those requests."
    ) { check in
      try check.withServer(State.self, reply: .unreachable(after: .milliseconds(300))) { harness in
        for term in 1...4 {
          let start = harness.simulation.now
          await harness.runElection(until: .milliseconds(200 * term))
          let sent = harness.network.sentRPCs.filter { $0.time >= start }
          let recipients = Set(sent.filter { $0.message.term == Term(term) }.map(\.peer))
          let sentStaleRequest = sent.contains { $0.time > start && $0.message.term < Term(term) }
          try check.expect(
            recipients == Set(harness.peers) && !sentStaleRequest,
            recipients == Set(harness.peers)
              ? "S1 kept requesting votes for an earlier term during its election in term \(term)."
              : "S1 skipped a peer in term \(term), after earlier requests went unanswered.",
            expected: harness.peers.map { "term \(term) to \($0)" }.joined(separator: ", "),
            actual: sent.isEmpty
              ? "no requests"
              : sent.map { "term \($0.message.term) to \($0.peer)" }.joined(separator: ", "))
        }
      }
    }

    Check("3.6.single-server", "A server with no peers wins at once and sends nothing.") { check in
      try check.withServer(State.self, servers: 1) { harness in
        await harness.runElection(until: .seconds(1))
        let report = await harness.server.report
        try check.expect(
          "S1 has no peers, so it should have won term 1 without sending any requests.",
          equal: ComparedValue("role", expected: .leader, actual: report.role) { $0.rawValue },
          ComparedValue("currentTerm", expected: 1, actual: report.currentTerm),
          ComparedValue("requests to", expected: [], actual: harness.recipients) { $0.listed })
      }
    }

    voteCreditedToSender

    Check("3.6.prompt-replies", "Every reply reaches the handler as soon as it arrives.") { check in
      try check.runOnce { simulation in
        let harness = ServerHarness<State>(simulation, servers: 5) { _, peer in
          switch peer {
          case 4: .vote(granted: true, after: .milliseconds(10))
          case 3: .vote(granted: true, after: .milliseconds(30))
          case 2: .vote(granted: true, after: .seconds(2))
          default: .unreachable(after: .seconds(3))
          }
        }
        harness.fireElectionTimer()
        for (time, votes) in [(20, [ServerID(1), 4]), (40, [1, 3, 4])] {
          await harness.wait(until: .milliseconds(time))
          let report = await harness.server.report
          let isCounted = time == 40 ? report.role == .leader : report.votes.count == votes.count
          try check.expect(
            isCounted,
            "By \(time) ms, \(votes.listed) had voted for S1, but S1 hadn't counted every vote.",
            expected: time == 40 ? "leader" : "votes from \(votes.listed)",
            actual: time == 40 ? report.role.rawValue : "votes from \(report.votes.listed)")
        }
      }
      // Mix wins and losses: S2 denies its vote in every third term.
      try check.runOnce { simulation in
        let harness = ServerHarness<State>(simulation, servers: 3) { message, peer in
          let isGranted = peer == 2 && !message.term.number.isMultiple(of: 3)
          return message.base is RequestVote
            ? .vote(granted: isGranted, after: .milliseconds(10)) : .unreachable()
        }
        for round in 1...30 {
          await harness.runElection(until: .milliseconds(round * 20))
          let report = await harness.server.report
          let shouldWin = !report.currentTerm.number.isMultiple(of: 3)
          try check.expect(
            (report.role == .leader) == shouldWin,
            shouldWin
              ? "S2 granted the deciding vote in election \(round), but S1 didn't win."
              : "S1 needed S2's vote in election \(round), but won without it.",
            [Fact("S1 after", report.shortDescription)],
            expected: shouldWin ? "leader" : "candidate", actual: report.role.rawValue)
          await harness.deliver(RequestVote(term: report.currentTerm.next, candidateID: 3))
        }
      }
      // Deliver all the replies at the same instant, with exactly enough votes to win.
      for servers in 3...7 {
        try check.runSeeds(50) { simulation in
          let votesNeeded = Quorum(of: servers).size - 1
          let firstVoterOffset = simulation.randomInt(below: servers - votesNeeded)
          let harness = ServerHarness<State>(simulation, servers: servers) { _, peer in
            let index = peer.number - 2 - firstVoterOffset
            return .vote(granted: (0..<votesNeeded).contains(index), after: .milliseconds(10))
          }
          await harness.runElection(until: .milliseconds(20))
          let report = await harness.server.report
          try check.expect(
            report.role == .leader,
            "All the replies arrived at once and gave S1 a quorum, but S1 didn't win.",
            [Fact("votes", "\(votesNeeded + 1) of \(servers), including its own")],
            expected: "leader", actual: report.shortDescription)
        }
      }
    }

    voteReplyChecks

    Check(
      "3.6.keeps-timer", "A rejected or lost vote request doesn't affect the election timer.",
      section: "chapter 3, Counting votes"
    ) { check in
      for wins in [false, true] {
        try check.runOnce { simulation in
          let harness = ServerHarness<State>(simulation, servers: 3) { _, peer in
            peer == 2
              ? .vote(granted: wins, after: .milliseconds(10))
              : .unreachable(after: .milliseconds(250))
          }
          await harness.runElection(until: .milliseconds(wins ? 20 : 5))
          if wins { await harness.deliverTerm5VoteRequest() }
          _ = harness.timers.election.takeEffect()
          await harness.wait(until: .seconds(1))
          guard let effect = harness.timers.election.takeEffect() else { return }
          throw check.violation(
            wins
              ? "S1 stepped down, then changed its election timer when an old vote request failed."
              : "S1 changed its election timer after S2 denied its vote and S3 timed out.",
            expected: "election timer unchanged", actual: "election timer \(effect)")
        }
      }
    }

    // This comes last, because a server that never stops retrying piles up requests in a long run.
    electionsCheck(timeouts: 300)
  }

  private static func electionsCheck(timeouts: Int) -> Check {
    Check(
      "3.6.starts-election",
      "A follower or candidate starts one election each time its timer fires."
    ) { check in
      try forEachServer(clusterSizes: 3...3) { servers, id in
        let saved = id == 1 ? PersistentState(currentTerm: 3, votedFor: 2) : PersistentState()
        try check.withServer(
          State.self, servers: servers, id: id, saved: saved,
          reply: .unreachable(after: .milliseconds(250))
        ) { harness in
          var term = saved.currentTerm
          for round in 1...timeouts {
            // Timeouts count even if the server just got a heartbeat, voted, or stepped down.
            if round == 3 {
              await harness.deliver(AppendEntries(term: term, leaderID: harness.peers[0]))
            } else if round == 5 {
              await harness.makeLeader()
              await harness.deliver(
                RequestVote(term: term.next.next, candidateID: harness.peers[1]))
              term = await harness.server.report.currentTerm
            }
            let before = await harness.server.report
            await harness.runElection(until: .seconds(round))
            let report = await harness.server.report
            term = term.next
            // Every request has failed by now, so the candidate may have given up and stepped down.
            try check.expect(
              report.currentTerm == term && report.role != .leader,
              report.currentTerm == term
                ? "\(id) started an election and became the leader, although no peer voted for it."
                : "\(id)'s election timer fired, but it didn't start exactly one new election.",
              [
                Fact("\(id) before", before.shortDescription),
                Fact("earlier timeouts", "\(round - 1)"),
              ],
              expected: "candidate in term \(term)", actual: report.roleAndTerm)
          }
        }
      }
    }
  }
}
