internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 3.6, when something goes another way: lost, late and stale replies, and a term that changes
/// while a conversation waits.
extension ElectionsChecks {

  @Checks static var voteReplyChecks: [Check] {
    Checks.defaults(calling: "electionTimeoutElapsed()", section: "§5.2")

    Check("3.6.unreachable", "A peer that cannot be reached stops no other peer's vote.") { runs in
      // Never at once: `send` gives up after a while, and a server may ask again then (§5.1).
      for lost in [Duration.milliseconds(1), .milliseconds(250)] {
        try runs.runOnce { simulation in
          let scene = ServerHarness<State>(simulation, servers: 3) { _, peer in
            peer == 2
              ? .unreachable(after: lost) : .vote(granted: true, after: .milliseconds(400))
          }
          scene.fireElectionTimer()
          await scene.wait(until: .seconds(1))
          let report = await scene.server.report
          try runs.expect(
            report.role == .leader,
            "S2 was out of reach, and S3 gave its vote later. S1 did not count it.",
            [Fact("S1 has", report.shortDescription)], reference: "leader of term 1")
        }
      }
    }

    Check(
      "3.6.every-reply", "Refusals are handed to the rule as well: they may carry a later term.",
      section: "§5.1"
    ) { runs in
      for opened in [Term(1), 9] {
        try runs.runOnce { simulation in
          let scene = ServerHarness<State>(simulation, servers: 3) { _, peer in
            peer == 2
              ? .vote(granted: false, term: 7, after: .milliseconds(20))
              : .unreachable(after: .milliseconds(250))
          }
          scene.fireElectionTimer()
          await scene.wait(until: .milliseconds(10))
          if opened > 1 { await scene.deliver(RequestVote(term: opened, candidateID: 3)) }
          await scene.wait(until: .milliseconds(30))
          let report = await scene.server.report
          if report.currentTerm != max(7, opened) || report.role != .follower {
            throw runs.violation(
              "S2 refused S1 its vote, from term 7, and S1 did not follow to that term.",
              [Fact("S1 has", report.shortDescription)],
              reference: "term \(max(7, opened)), follower")
          }
        }
      }
    }

    Check(
      "3.6.its-request", "A reply is handed over with the request that it answers, however late.",
      section: "chapter 3, Asking for votes"
    ) { runs in
      try runs.runOnce { simulation in
        let scene = ServerHarness<State>(simulation, servers: 3) { message, _ in
          // The first election's votes come when the second has begun; the second's never come.
          if message.base is RequestVote, message.term == 1 {
            return .vote(granted: true, after: .milliseconds(300))
          }
          return .unreachable(after: .milliseconds(900))
        }
        for time in [200, 400] {
          scene.fireElectionTimer()
          await scene.wait(until: .milliseconds(time))
        }
        let report = await scene.server.report
        if report.role != .candidate || report.currentTerm != 2 || report.votes != [1] {
          throw runs.violation(
            "S1 stood in term 2 when the votes of term 1 came, and it counted them.",
            [Fact("S1 has", report.shortDescription)],
            reference: "term 2, candidate with its own vote only")
        }
      }
    }

    Check(
      "3.6.next-election", "However an old election ends, it does not disturb the next one.",
      section: "chapter 3, Asking for votes"
    ) { runs in
      try runs.runSeeds(60) { simulation in
        let scene = ServerHarness<State>(simulation, servers: 5) { message, peer in
          let delay = Duration.milliseconds(1 + simulation.randomInt(below: 60))
          guard message.term == 1 else {
            return peer < 4 ? .vote(granted: true, after: delay * 2) : .unreachable()
          }
          let (late, end) = (delay + .milliseconds(200), simulation.randomInt(below: 4))
          return end < 2 ? .vote(granted: end == 0, after: late) : .unreachable(after: late)
        }
        for time in [200, 340] {
          scene.fireElectionTimer()
          await scene.wait(until: .milliseconds(time))
        }
        let report = await scene.server.report
        try runs.expect(
          report.role == .leader && report.currentTerm == 2,
          "S1 is one of five, and S2 and S3 voted for it in term 2. Meanwhile its requests of term "
            + "1 were answered, or failed.", [Fact("S1 has", report.shortDescription)],
          reference: "term 2, leader")
      }
    }

    Check(
      "3.6.one-election",
      "All requests of a conversation are for the one election that it stands in.",
      section: "chapter 3, Asking for votes"
    ) { runs in
      try runs.everySchedule(of: 3, andSeedsOf: 5) { simulation, servers in
        let scene = ServerHarness<State>(simulation, servers: servers) { _, _ in
          .vote(granted: true, after: .milliseconds(1))
        }
        scene.fireElectionTimer()
        simulation.spawn { await scene.deliverTerm5VoteRequest() }
        await scene.wait(until: .seconds(1))
        let sent = Set(scene.voteRequests)
        let terms = [1, 6].map { RequestVote(term: $0, candidateID: 1) }
        if sent.count > 1 || !sent.isSubset(of: terms) {
          throw runs.violation(
            "S3 opened term 5 while S1 asked for votes, and S1 did not send one request to all.",
            [Fact("S1 sent", sent.map(\.shortDescription).sorted().joined(separator: "; "))],
            reference: "one request, of the term in which it stood")
        }
        let report = await scene.server.report
        let stoodLater = sent == [terms[1]]
        if report.currentTerm != (stoodLater ? 6 : 5)
          || report.role != (stoodLater ? .leader : .follower)
        {
          throw runs.violation(
            "S3 opened term 5 while S1 asked for votes, and S1 is not what it should be.",
            [Fact("S1 has", report.shortDescription)],
            reference: stoodLater ? "term 6, leader" : "term 5, follower")
        }
      }
      try runs.runOnce { simulation in
        let scene = ServerHarness<State>(simulation, servers: 3) { _, peer in
          peer == 2
            ? .vote(granted: true, after: .milliseconds(10))
            : .unreachable(after: .milliseconds(250))
        }
        scene.fireElectionTimer()
        await scene.wait(until: .milliseconds(20))
        await scene.deliverTerm5VoteRequest()
        await scene.wait(until: .seconds(1))
        if let later = scene.voteRequests.first(where: { $0.term > 1 }) {
          throw runs.violation(
            "S1 stood in term 1 only. It asked for votes of another term as well.",
            [Fact("it sent", later.shortDescription)], reference: "nothing of a later term")
        }
        let report = await scene.server.report
        if report.currentTerm != 5 || report.role != .follower {
          throw runs.violation(
            "S1 led in term 1, S3 opened term 5, and S1 did not follow.",
            [Fact("S1 has", report.shortDescription)], reference: "term 5, follower")
        }
      }
    }

    Check(
      "3.6.keeps-vote",
      "A candidate has given its vote to itself, for the whole term, even if it has lost."
    ) { runs in
      for answer in [
        ScriptedPeers.Reply.vote(granted: false, after: .milliseconds(10)),
        .unreachable(after: .milliseconds(10)),
      ] {
        try runs.withServer(State.self, servers: 3, peers: { _, _ in answer }) { scene in
          scene.fireElectionTimer()
          await scene.wait(until: .milliseconds(50))
          let reply = await scene.deliver(RequestVote(term: 1, candidateID: 3))
          try runs.expect(
            reply?.voteGranted != true,
            "S1 stood in term 1, and no peer voted for it. Then it gave its vote to S3 in term 1.",
            [Fact("it said", "voteGranted true")], reference: "false")
        }
      }
    }

    Check("3.6.leader-stays", "A leader does not stand: its election timeout means nothing.") {
      runs in
      for servers in [1, 3, 4] {
        try runs.withServer(State.self, servers: servers, peers: { _, _ in .vote(granted: true) }) {
          scene in
          await scene.makeLeader()
          scene.fireElectionTimer()
          await scene.wait(until: .seconds(1))
          let report = await scene.server.report
          if report.currentTerm != 1 || report.role != .leader || !scene.voteRequests.isEmpty {
            throw runs.violation(
              "S1 led in term 1, and it stood for election: an election timeout came late.",
              [Fact("S1 has", report.shortDescription)], reference: "term 1, leader")
          }
        }
      }
      try runs.runEverySchedule { simulation in
        let scene = ServerHarness<State>(simulation, servers: 3) { _, _ in
          .vote(granted: false, after: .milliseconds(1))
        }
        let request = await scene.invoke(handler: "becomeCandidate") { $0.becomeCandidate() }
        scene.fireElectionTimer()
        simulation.spawn {
          let vote = RequestVote.Reply(term: request.term, voteGranted: true)
          await scene.invoke(handler: "a vote of S2") { $0.receive(vote, from: 2, to: request) }
        }
        await scene.wait(until: .seconds(1))
        let report = await scene.server.report
        // If the vote comes first, the server leads. If the timeout comes first, the vote is of an
        // earlier term.
        try runs.expect(
          report.role == .leader || scene.timers.heartbeat.takeEffect() != .fired,
          "S2's vote made S1 leader of term 1 as its election timeout came. S1 does not lead now.",
          [Fact("S1 has", report.shortDescription)], reference: "term 1, leader")
      }
    }

    // A server may let the election timer run on while it leads. Then it has to start it again when
    // it becomes a follower: the timer elapses only once.
    Check("3.6.waits-again", "A server that does not lead has its election timer running.") {
      runs in
      try runs.withServer(State.self, servers: 3, peers: { _, _ in .vote(granted: true) }) {
        scene in
        scene.fireElectionTimer()
        await scene.wait(until: .seconds(1))
        let timer = scene.timers.election
        if timer.isRunning {
          scene.fireElectionTimer()
          await scene.wait(until: .seconds(2))
        }
        await scene.server.observe(9)
        let report = await scene.server.report
        if report.role == .follower, !timer.isRunning {
          throw runs.violation(
            "S1 led, saw term 9 and is a follower now, and its election timer does not run.",
            [Fact("S1 has", report.shortDescription), Fact("election timer", "not running")],
            reference: "running")
        }
      }
      for time in [Duration.milliseconds(1), .seconds(3)] {
        try runs.withServer(
          State.self, servers: 3, peers: { _, _ in .unreachable(after: .seconds(2)) }
        ) {
          scene in
          scene.fireElectionTimer()
          await scene.wait(until: time)
          try runs.expect(
            scene.timers.election.isRunning,
            time < .seconds(2)
              ? "S1 stood, no peer has replied yet, and S1's election timer does not run."
              : "S1 stood, no peer replied in time, and S1's election timer does not run.",
            [Fact("election timer", "not running")],
            reference: "running, so that it stands again if no server wins")
        }
      }
    }
  }

  static var voteCreditedToSender: Check {
    Check(
      "3.6.its-peer", "A reply is handed over with the peer that gave it.",
      section: "chapter 3, Asking for votes", calling: "electionTimeoutElapsed()"
    ) { runs in
      try forEachServer(inClustersOf: 5...5) { servers, id in
        for voter in RaftTesting.peers(of: id, in: servers) {
          try runs.runOnce { simulation in
            let scene = ServerHarness<State>(simulation, servers: servers, id: id) { _, peer in
              peer == voter
                ? .vote(granted: true, after: .milliseconds(5))
                : .unreachable(after: .milliseconds(250))
            }
            scene.fireElectionTimer()
            await scene.wait(until: .seconds(1))
            let votes = await scene.server.report.votes
            // Other checks report a reply that is not handed over at all; and a server that gives
            // up an election may forget its votes.
            try runs.expect(
              votes.isSubset(of: [id, voter]),
              "Only \(voter) gave \(id) its vote, and \(id) counts other votes.",
              [Fact("\(id) counts", votes.listed)], reference: [id, voter].listed)
          }
        }
      }
    }
  }
}
