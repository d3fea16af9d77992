internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Tracing

/// Step 3.6: lost, late, and stale replies, and terms that change while RPCs are in flight.
extension ElectionsChecks {
  @Checks static var voteReplyChecks: [Check] {
    Checks.defaults(call: "electionTimeoutElapsed()", section: "§5.2")

    Check("3.6.unreachable", "An unreachable peer doesn't keep other votes from counting.") {
      check in
      // Delay each failure. A server that retries (§5.1) would spin if `send` failed instantly.
      for timeout in [Duration.milliseconds(1), .milliseconds(250)] {
        try check.runOnce { simulation in
          let harness = ServerHarness<State>(simulation, servers: 3) { _, peer in
            peer == 2
              ? .unreachable(after: timeout) : .vote(granted: true, after: .milliseconds(400))
          }
          await harness.runElection(until: .seconds(1))
          let report = await harness.server.report
          try check.expect(
            report.role == .leader,
            "S2 was unreachable, and S1 didn't count the vote that S3 granted afterward.",
            expected: "leader in term 1", actual: report.roleAndTerm)
        }
      }
    }

    Check(
      "3.6.every-reply", "Rejections reach the handler too, because they may carry a higher term.",
      section: "§5.1"
    ) { check in
      for observedTerm in [Term(1), 9] {
        try check.runOnce { simulation in
          let harness = ServerHarness<State>(simulation, servers: 3) { _, peer in
            peer == 2
              ? .vote(granted: false, term: 7, after: .milliseconds(20))
              : .unreachable(after: .milliseconds(250))
          }
          await harness.runElection(until: .milliseconds(10))
          if observedTerm > 1 {
            await harness.deliver(RequestVote(term: observedTerm, candidateID: 3))
          }
          await harness.wait(until: .milliseconds(30))
          try check.expect(
            await harness.server.report, role: .follower, term: max(7, observedTerm),
            observedTerm > 7
              ? "S1 was a follower in term 9, but S2's late rejection (term 7) changed its state."
              : "S2 rejected S1's request with term 7, but S1 didn't step down and adopt that term."
          )
        }
      }
    }

    Check(
      "3.6.original-request",
      "Each reply, however late, goes to the handler with its original request.",
      section: "chapter 3, Requesting votes"
    ) { check in
      try check.runOnce { simulation in
        let harness = ServerHarness<State>(simulation, servers: 3) { message, _ in
          // Votes from the first election arrive during the second election, which gets no replies.
          message.base is RequestVote && message.term == 1
            ? .vote(granted: true, after: .milliseconds(300))
            : .unreachable(after: .milliseconds(900))
        }
        for time in [200, 400] { await harness.runElection(until: .milliseconds(time)) }
        let report = await harness.server.report
        try check.expect(
          "Late votes from term 1 affected S1's election in term 2.",
          equal: ComparedValue("role", expected: .candidate, actual: report.role) { $0.rawValue },
          ComparedValue("currentTerm", expected: 2, actual: report.currentTerm),
          ComparedValue("votes", expected: [1], actual: report.votes) { $0.listed })
      }
    }

    Check(
      "3.6.next-election", "RPCs from an earlier election don't affect the current election.",
      section: "chapter 3, Requesting votes"
    ) { check in
      try check.runSeeds(60) { simulation in
        let harness = ServerHarness<State>(simulation, servers: 5) { message, peer in
          let delay = Duration.milliseconds(1 + simulation.randomInt(below: 60))
          guard message.term == 1 else {
            return peer < 4 ? .vote(granted: true, after: delay * 2) : .unreachable()
          }
          let (late, outcome) = (delay + .milliseconds(200), simulation.randomInt(below: 4))
          return outcome < 2 ? .vote(granted: outcome == 0, after: late) : .unreachable(after: late)
        }
        for time in [200, 340] { await harness.runElection(until: .milliseconds(time)) }
        try check.expect(
          await harness.server.report, role: .leader, term: 2,
          "S1 had three votes out of five in term 2, but didn't end up as the leader. Its RPCs "
            + "from term 1 finished during that election.")
      }
    }

    Check(
      "3.6.one-election", "Each timeout requests votes only for the election that it started.",
      section: "chapter 3, Requesting votes"
    ) { check in
      try check.exploreSchedules(exhaustiveClusterSize: 3, sampledClusterSize: 5) {
        simulation, servers in
        let harness = ServerHarness<State>(simulation, servers: servers) { _, _ in
          .vote(granted: true, after: .milliseconds(1))
        }
        harness.fireElectionTimer()
        simulation.spawn { await harness.deliverTerm5VoteRequest() }
        await harness.wait(until: .seconds(1))
        let sent = Set(harness.voteRequests)
        let validRequests = [1, 6].map { RequestVote(term: $0, candidateID: 1) }
        try check.expect(
          sent.count <= 1 && sent.isSubset(of: validRequests),
          "S1 saw term 5 just as its timer fired, and requested votes for the wrong term.",
          expected: "the same RequestVote to every peer, for term 1 or term 6",
          actual: sent.map { $0.description(hasLog: false) }.sorted().joined(separator: "; "))
        let report = await harness.server.report
        let ranInTerm6 = sent == [validRequests[1]]
        try check.expect(
          report, role: ranInTerm6 ? .leader : .follower, term: ranInTerm6 ? 6 : 5,
          ranInTerm6
            ? "S1 saw term 5 and then received every vote in term 6, but isn't that term's leader."
            : "S1 saw term 5 while requesting votes, but didn't become a follower in term 5.")
      }
      try check.runOnce { simulation in
        let harness = ServerHarness<State>(simulation, servers: 3) { _, peer in
          peer == 2
            ? .vote(granted: true, after: .milliseconds(10))
            : .unreachable(after: .milliseconds(250))
        }
        await harness.runElection(until: .milliseconds(20))
        await harness.deliverTerm5VoteRequest()
        await harness.wait(until: .seconds(1))
        if let request = harness.voteRequests.first(where: { $0.term > 1 }) {
          throw check.violation(
            "S1 started an election only in term 1, but also requested votes for a higher term.",
            expected: "requests for term 1 only", actual: request.description(hasLog: false))
        }
        try check.expect(
          await harness.server.report, role: .follower, term: 5,
          "S1 won term 1 and then saw term 5, but didn't end up as a follower in that term.")
      }
    }

    Check(
      "3.6.keeps-vote", "A candidate's vote for itself lasts for the whole term, even if it loses."
    ) { check in
      let delay = Duration.milliseconds(10)
      let rejection = ScriptedPeers.Reply.vote(granted: false, after: delay)
      for peerReply in [rejection, .unreachable(after: delay)] {
        try check.withServer(State.self, reply: peerReply) { harness in
          await harness.runElection(until: .milliseconds(50))
          let reply = await harness.deliver(RequestVote(term: 1, candidateID: 3))
          try check.expect(
            reply?.voteGranted != true,
            "S1 voted twice in term 1: first for itself, then for S3 after losing the election.",
            expected: "voteGranted false", actual: "voteGranted true")
        }
      }
    }

    Check("3.6.leader-stays", "A leader ignores election timeouts.") { check in
      for servers in [1, 3, 4] {
        try check.withServer(State.self, servers: servers, reply: .vote(granted: true)) { harness in
          await harness.makeLeader()
          await harness.runElection(until: .seconds(1))
          let report = await harness.server.report
          try check.expect(
            "S1 was already the leader of term 1, but a late timeout made it start an election.",
            equal: ComparedValue("role", expected: .leader, actual: report.role) { $0.rawValue },
            ComparedValue("currentTerm", expected: 1, actual: report.currentTerm),
            ComparedValue("vote requests", expected: 0, actual: harness.voteRequests.count))
        }
      }
      try check.runEverySchedule { simulation in
        let harness = ServerHarness<State>(simulation, servers: 3) { _, _ in
          .vote(granted: false, after: .milliseconds(1))
        }
        let request = await harness.invoke(handler: "becomeCandidate") { $0.becomeCandidate() }
        harness.fireElectionTimer()
        simulation.spawn { await harness.deliverVote(granted: true, from: 2, to: request) }
        await harness.wait(until: .seconds(1))
        let report = await harness.server.report
        // If the vote arrived before the timeout, S1 won term 1 and must still be the leader.
        try check.expect(
          report.role == .leader || harness.timers.heartbeat.takeEffect() != .fired,
          "S1 won term 1 just as its election timer fired, and then gave up its leadership.",
          expected: "leader in term 1", actual: report.roleAndTerm)
      }
    }

    // A leader may leave its election timer running. But the timer fires only once, so if it fires
    // while the server is leading, the server has to restart it when it steps down.
    Check("3.6.timer-running", "Every server except the leader keeps its election timer running.") {
      check in
      try check.withServer(State.self, reply: .vote(granted: true)) { harness in
        await harness.runElection(until: .seconds(1))
        let timer = harness.timers.election
        if timer.isRunning { await harness.runElection(until: .seconds(2)) }
        await harness.server.observe(9)
        let report = await harness.server.report
        try check.expect(
          report.role != .follower || timer.isRunning,
          "S1 stepped down after seeing term 9, but didn't restart its election timer.",
          expected: "election timer running", actual: "election timer not running")
      }
      for time in [Duration.milliseconds(1), .seconds(3)] {
        try check.withServer(State.self, reply: .unreachable(after: .seconds(2))) { harness in
          await harness.runElection(until: time)
          try check.expect(
            harness.timers.election.isRunning,
            time < .seconds(2)
              ? "S1 is waiting for votes, but its election timer isn't running, so it can't retry."
              : "S1's vote requests all timed out, but its election timer isn't running.",
            expected: "election timer running", actual: "election timer not running")
        }
      }
    }
  }

  static var voteCreditedToSender: Check {
    Check(
      "3.6.reply-sender", "Each reply goes to the handler with the ID of the peer that sent it.",
      section: "chapter 3, Requesting votes", call: "electionTimeoutElapsed()"
    ) { check in
      try forEachServer(clusterSizes: 5...5) { servers, id in
        for voter in RaftTesting.peers(of: id, clusterSize: servers) {
          try check.runOnce { simulation in
            let harness = ServerHarness<State>(simulation, servers: servers, id: id) { _, peer in
              peer == voter
                ? .vote(granted: true, after: .milliseconds(5))
                : .unreachable(after: .milliseconds(250))
            }
            await harness.runElection(until: .seconds(1))
            let votes = await harness.server.report.votes
            // Allow missing votes. Other checks catch dropped replies, and a candidate that gives
            // up may clear `votes`.
            try check.expect(
              votes.isSubset(of: [id, voter]),
              "Only \(voter) voted for \(id), but \(id) counted a vote from another peer.",
              expected: "votes from \([id, voter].listed)", actual: "votes from \(votes.listed)")
          }
        }
      }
    }
  }
}
