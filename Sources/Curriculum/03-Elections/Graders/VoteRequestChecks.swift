internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 3.6: the conversation that asks for votes. It decides nothing, and hands on each reply at once.
extension ElectionsChecks {
  @Checks static var voteRequestChecks: [Check] {
    Checks.defaults(calling: "electionTimeoutElapsed()", section: "§5.2")

    Check("3.6.stands", "A server that hears from no leader stands for election: once a timeout.") {
      runs in
      try forEachServer(inClustersOf: 3...3) { servers, id in
        // On S1's disk is a vote as well.
        let saved = id == 1 ? PersistentState(currentTerm: 3, votedFor: 2) : PersistentState()
        try runs.withServer(
          State.self, servers: servers, id: id, saved: saved,
          peers: { _, _ in .unreachable(after: .milliseconds(250)) }
        ) { scene in
          var term = saved.currentTerm
          for second in 1...30 {
            // Once the timeout has elapsed, it does not matter whom it followed or voted for, nor
            // that it led.
            if second == 3 {
              await scene.deliver(AppendEntries(term: term, leaderID: scene.peers[0]))
            } else if second == 5 {
              await scene.makeLeader()
              await scene.deliver(RequestVote(term: term.next.next, candidateID: scene.peers[1]))
              term = await scene.server.report.currentTerm
            }
            scene.fireElectionTimer()
            await scene.wait(until: .seconds(second))
            let report = await scene.server.report
            term = term.next
            // Every request has failed by now: a server that gave the election up may be a follower
            // again.
            try runs.expect(
              report.currentTerm == term && report.role != .leader,
              "\(scene.id) does not lead. Its election timeout elapsed, and it did not stand.",
              [Fact("\(scene.id) has", report.shortDescription)],
              reference: "term \(term), candidate")
          }
        }
      }
    }

    Check(
      "3.6.peers-only", "A server sends to its peers alone: never to itself, never to strangers.",
      section: "chapter 3, Asking for votes"
    ) { runs in
      try forEachServer(inClustersOf: 1...5) { servers, id in
        try runs.withServer(
          State.self, servers: servers, id: id, peers: { _, _ in .vote(granted: false) }
        ) { scene in
          // S9 is no peer, but S1 has had a message from it.
          _ = await scene.server.receive(RequestVote(term: 3, candidateID: 9))
          scene.fireElectionTimer()
          await scene.wait(until: .seconds(1))
          if let stranger = scene.nonPeerRecipient {
            throw runs.violation(
              stranger == id
                ? "\(id) sent a request to itself."
                : "\(id) sent to \(stranger), which is no peer.",
              [Fact("sent to", scene.recipients.listed)], reference: scene.peers.listed)
          }
        }
      }
    }

    Check("3.6.every-peer", "A candidate asks every peer for its vote, each once.") { runs in
      try forEachServer(inClustersOf: 2...5) { servers, id in
        try runs.withServer(
          State.self, servers: servers, id: id, saved: PersistentState(currentTerm: 3),
          peers: { _, _ in .vote(granted: false, after: .milliseconds(10)) }
        ) { scene in
          // The leader that has fallen silent is asked, too, and so is an earlier candidate.
          if id.number.isMultiple(of: 2) {
            await scene.deliver(RequestVote(term: 3, candidateID: scene.peers[servers - 2]))
            await scene.deliver(AppendEntries(term: 3, leaderID: scene.peers[0]))
          }
          scene.fireElectionTimer()
          await scene.wait(until: .seconds(1))
          try runs.expect(
            scene.recipients.sorted() == scene.peers,
            "\(id) stood in a cluster of \(servers), and did not ask each peer once.",
            [Fact("it asked", scene.recipientsDescription)],
            reference: scene.peers.map(\.description).joined(separator: ", "))
          let right = AnyMessage(RequestVote(term: 4, candidateID: id))
          if let wrong = scene.network.sentRPCs.first(where: { $0.message != right }) {
            throw runs.violation(
              "\(id) stood in term 4 and asked \(wrong.peer) for something else.",
              [Fact("it sent", wrong.message.shortDescription)], reference: right.shortDescription)
          }
        }
      }
    }

    Check("3.6.at-once", "All peers are asked at once: none waits for another's reply.") { runs in
      for servers in 3...5 {
        try runs.withServer(
          State.self, servers: servers,
          peers: { _, peer in .unreachable(after: .seconds(peer.number)) }
        ) { scene in
          scene.fireElectionTimer()
          await scene.wait(until: .milliseconds(1))
          let asked = scene.recipients
          try runs.expect(
            asked.sorted() == scene.peers,
            "No peer had replied yet, and S1 had not asked all of them.",
            [Fact("it had asked", asked.listed)], reference: scene.peers.listed)
        }
      }
    }

    Check("3.6.every-election", "Each election asks every peer, also one that still owes a reply.")
    { runs in
      try runs.withServer(
        State.self, servers: 3, peers: { _, _ in .unreachable(after: .milliseconds(300)) }
      ) { scene in
        for term in 1...4 {
          let start = scene.simulation.now
          scene.fireElectionTimer()
          await scene.wait(until: .milliseconds(200 * term))
          let sent = scene.network.sentRPCs.filter { $0.time >= start }
          let asked = Set(sent.filter { $0.message.term == Term(term) }.map(\.peer))
          let isLate = sent.contains { $0.time > start && $0.message.term < Term(term) }
          try runs.expect(
            asked == Set(scene.peers) && !isLate,
            "S1 stood in term \(term), after elections in which no peer had replied.",
            [
              Fact(
                "it sent",
                sent.map { "\($0.peer) \($0.message.shortDescription)" }.joined(separator: "; "))
            ],
            reference: "a request of term \(term) to each peer")
        }
      }
    }

    Check(
      "3.6.single-server", "A server without peers wins as soon as it stands, and sends nothing."
    ) { runs in
      try runs.withServer(State.self, servers: 1) { scene in
        scene.fireElectionTimer()
        await scene.wait(until: .seconds(1))
        let report = await scene.server.report
        if report.role != .leader || report.currentTerm != 1 || !scene.recipients.isEmpty {
          throw runs.violation(
            "S1 has no peers. It stood, and does not lead term 1 in silence.",
            [Fact("S1 has", report.shortDescription), Fact("it sent to", scene.recipients.listed)],
            reference: "no server, and it leads in term 1")
        }
      }
    }

    voteCreditedToSender

    Check(
      "3.6.as-they-come",
      "Each reply is handed to its rule when it arrives: none waits, and none is left out."
    ) { runs in
      try runs.runOnce { simulation in
        let scene = ServerHarness<State>(simulation, servers: 5) { _, peer in
          switch peer {
          case 4: .vote(granted: true, after: .milliseconds(10))
          case 3: .vote(granted: true, after: .milliseconds(30))
          case 2: .vote(granted: true, after: .seconds(2))
          default: .unreachable(after: .seconds(3))
          }
        }
        scene.fireElectionTimer()
        for (time, votes) in [(20, [ServerID(1), 4]), (40, [1, 3, 4])] {
          await scene.wait(until: .milliseconds(time))
          let report = await scene.server.report
          let isRight = time == 40 ? report.role == .leader : report.votes.count == votes.count
          try runs.expect(
            isRight,
            "After \(time) ms the votes of \(votes.listed) were in, and S1 had not counted them.",
            [Fact("S1 had", report.shortDescription)],
            reference: time == 40 ? "leader" : "a candidate with these votes")
        }
      }
      // It has won and lost before. S2 votes for it in each term but every third one.
      try runs.runOnce { simulation in
        let scene = ServerHarness<State>(simulation, servers: 3) { message, peer in
          let isGranted = peer == 2 && !message.term.number.isMultiple(of: 3)
          return message.base is RequestVote
            ? .vote(granted: isGranted, after: .milliseconds(10)) : .unreachable()
        }
        for round in 1...30 {
          scene.fireElectionTimer()
          await scene.wait(until: .milliseconds(round * 20))
          let report = await scene.server.report
          let hasWon = !report.currentTerm.number.isMultiple(of: 3)
          try runs.expect(
            (report.role == .leader) == hasWon,
            "S1 stood \(round) times. Last, S2 " + (hasWon ? "gave" : "refused") + " it the vote "
              + "that it needs.",
            [Fact("S1 has", report.shortDescription)], reference: hasWon ? "leader" : "no leader")
          await scene.deliver(RequestVote(term: report.currentTerm.next, candidateID: 3))
        }
      }
      // Just as many votes as it takes, and all replies at the same moment.
      for servers in 3...7 {
        try runs.runSeeds(50) { simulation in
          let votes = Quorum(of: servers).size - 1
          let first = simulation.randomInt(below: servers - votes)
          let scene = ServerHarness<State>(simulation, servers: servers) { _, peer in
            let index = peer.number - 2 - first
            return .vote(granted: (0..<votes).contains(index), after: .milliseconds(10))
          }
          scene.fireElectionTimer()
          await scene.wait(until: .milliseconds(20))
          let report = await scene.server.report
          try runs.expect(
            report.role == .leader,
            "S1's peers replied at the same moment, with \(votes) votes. That is enough, and S1 "
              + "does not lead.",
            [Fact("S1 had", report.shortDescription)], reference: "leader")
        }
      }
    }

    voteReplyChecks

    Check(
      "3.6.keeps-timer", "What becomes of its requests leaves a server's election timer alone.",
      section: "chapter 3, Counting votes"
    ) { runs in
      for wins in [false, true] {
        try runs.runOnce { simulation in
          let scene = ServerHarness<State>(simulation, servers: 3) { _, peer in
            peer == 2
              ? .vote(granted: wins, after: .milliseconds(10))
              : .unreachable(after: .milliseconds(250))
          }
          scene.fireElectionTimer()
          await scene.wait(until: .milliseconds(wins ? 20 : 5))
          if wins { await scene.deliverTerm5VoteRequest() }
          _ = scene.timers.election.takeEffect()
          await scene.wait(until: .seconds(1))
          guard let called = scene.timers.election.takeEffect() else { return }
          throw runs.violation(
            wins
              ? "S1 led in term 1 and follows in term 5. Then its request of term 1 to S3 failed."
              : "S1 stood. S2 refused it its vote, and S3 did not reply.",
            [Fact("its election timer", "\(called)")], reference: "left alone")
        }
      }
    }
  }
}
