internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 10.8: what a server does when its election timer elapses.
extension MembershipChecks {
  @Checks static var electionTimeouts: [Check] {
    Checks.defaults(calling: "electionTimeoutElapsed()", section: "dissertation, §9.6")

    Check("10.8.stands", "A server that would win stands in the next term.") { runs in
      for servers in 1...5 {
        try runs.withServer(State.self, servers: servers, disk: DiskContents(), peers: voters()) {
          scene in
          scene.fireElectionTimer()
          await scene.wait(until: .milliseconds(100))
          let report = await scene.server.report
          try runs.expect(
            report.role == .leader && report.currentTerm == 1,
            "S1 is one of \(servers) servers. Its election timer elapsed, and all would vote for "
              + "it.", [Fact("100 ms later, S1 has", report.shortDescription)],
            reference: "term 1, leader")
        }
      }
    }

    // Kills: a candidate for which `hearsLeader()` is true.
    Check("10.8.again", "A candidate that has not won asks again, and stands again.") { runs in
      let hasTime = TaskResults<Bool>()
      try runs.withServer(State.self, disk: DiskContents()) { message, _ in
        if message.base is PreVote { return .preVote(true, after: 3) }
        return hasTime[1] == true ? .vote(granted: true, after: .milliseconds(3)) : .unreachable()
      } _: { scene in
        scene.fireElectionTimer()
        await scene.wait(until: .milliseconds(200))
        hasTime[1] = true
        scene.fireElectionTimer()
        await scene.wait(until: .milliseconds(300))
        let report = await scene.server.report
        try runs.expect(
          report.role == .leader && report.currentTerm == 2,
          "S1 stood in term 1, and no votes came. Its timer elapsed again, and all were there.",
          [Fact("S1 has", report.shortDescription)], reference: "term 2, leader")
      }
    }

    // Kills: a term that rises while a server cannot win; a timer that is not started again.
    Check("10.8.stays", "A server that would not win opens no new term, and tries again later.") {
      runs in
      try runs.withServer(State.self, disk: DiskContents(), peers: voters(false)) { scene in
        await scene.deliver(RequestVote(term: 1, candidateID: 2))
        for number in 1...10 {
          scene.fireElectionTimer()
          await scene.wait(until: .milliseconds(number * 100))
          let isWaiting = scene.timers.election.takeEffect() == .restarted
          let report = await scene.server.report
          try runs.expect(
            report.currentTerm == 1 && report.votedFor == 2 && report.role == .follower
              && scene.voteRequests.isEmpty && isWaiting,
            "S1's election timer elapsed, and nobody would vote for S1.",
            [
              Fact("S1 has", report.shortDescription),
              Fact("its election timer", isWaiting ? "runs again" : "does not run"),
            ], reference: "term 1, votedFor S2, follower, and the timer runs again")
        }
        _ = await scene.invoke(handler: "becomeCandidate") { $0.becomeCandidate() }
        scene.fireElectionTimer()
        await scene.wait(until: .seconds(4))
        let report = await scene.server.report
        try runs.expect(
          report.currentTerm == 2,
          "S1 stood in term 2. Its timer elapsed again, and nobody would vote for S1.",
          [Fact("S1 has", report.shortDescription)], reference: "term 2")
      }
    }

    // Kills: a server that waits for a leader for ever.
    Check("10.8.forgets", "A server whose timer has elapsed hears no leader any more.") { runs in
      let pasts = LogFixture.all.filter { $0.servers != [1] }
      try runs.play(State.self, after: pasts, peers: voters(false)) { scene, past in
        scene.fireElectionTimer()
        await scene.wait(until: .milliseconds(100))
        let reply = await scene.deliver(
          PreVote(term: 9, candidateID: 3, lastLogIndex: 9, lastLogTerm: 8))
        let vote = await scene.deliver(
          RequestVote(term: 10, candidateID: 3, lastLogIndex: 9, lastLogTerm: 8))
        try runs.expect(
          reply?.voteGranted == true && vote?.voteGranted == true,
          "S1 had heard S2, and then nothing until its timer elapsed. S3, with a longer log, asked "
            + "whether it would get S1's vote, and then for the vote.",
          past.facts + [
            Fact("S1 replied", reply?.voteGranted == true ? "yes" : "no"),
            Fact("and then", vote?.voteGranted == true ? "yes" : "no"),
          ], reference: "yes, both times")
      }
    }

    Check(
      "10.8.heard", "If a leader is heard while a server asks, or a term begins, it does not stand."
    ) { runs in
      try runs.withServer(State.self, disk: DiskContents(), peers: voters(after: 60)) { scene in
        scene.fireElectionTimer()
        await scene.wait(until: .milliseconds(30))
        await scene.deliver(RequestVote(term: 4, candidateID: 3))
        await scene.wait(until: .milliseconds(200))
        let report = await scene.server.report
        try runs.expect(
          report.currentTerm == 4 && report.role == .follower,
          "S1's timer elapsed, and S1 asked the others. Before they said yes, S3 stood in term 4.",
          [Fact("S1 has", report.shortDescription)], reference: "term 4, follower")
      }
      for isYes in [true, false] {
        try runs.withServer(State.self, disk: DiskContents(), peers: voters(isYes, after: 60)) {
          scene in
          await scene.follow(["put x 1"])
          scene.fireElectionTimer()
          await scene.wait(until: .milliseconds(30))
          await scene.follow(["put x 2"])
          await scene.wait(until: .milliseconds(200))
          let report = await scene.server.report
          try runs.expect(
            report.currentTerm == 9 && report.role == .follower && report.leader == 2,
            "S1's timer elapsed, and S1 asked the others. S2, the leader, was heard again before "
              + "they said \(isYes ? "yes" : "no").",
            [
              Fact("S1 has", "\(report.shortDescription), leader \(report.leader.shortDescription)")
            ],
            reference: "term 9, follower, leader S2")
        }
      }
    }

    // Kills: a leader that opens another term when a late yes arrives.
    Check("10.8.once", "If a server leads by now, a late answer changes nothing.") {
      runs in
      for (votes, isYes) in [(10, true), (20, true), (30, true), (20, false)] {
        try runs.withServer(State.self, disk: DiskContents()) { message, _ in
          guard let request = message.base as? PreVote else {
            return .vote(granted: true, after: .milliseconds(votes))
          }
          return request.term == 0 ? .preVote(true, after: 3) : .preVote(isYes, after: 80)
        } _: { scene in
          scene.fireElectionTimer()
          await scene.wait(until: .milliseconds(9))
          // It stands by now, and has no votes yet.
          scene.fireElectionTimer()
          await scene.wait(until: .milliseconds(70))
          // It may have given up the first election when its timer elapsed.
          guard await scene.server.report.role == .leader else { return }
          await scene.wait(until: .milliseconds(300))
          let report = await scene.server.report
          try runs.expect(
            report.role == .leader && report.currentTerm == 1,
            "S1 stood in term 1, and asked once more before it had won. The answers came when it "
              + "led.", [Fact("S1 has", report.shortDescription)], reference: "term 1, leader")
        }
      }
    }

    Check(
      "10.8.members", "Only members stand, and one that is removed may until that is committed.",
      section: "dissertation, §4.2.2"
    ) { runs in
      try runs.play(State.self, after: LogFixture.all, peers: voters()) { scene, past in
        scene.fireElectionTimer()
        await scene.wait(until: .milliseconds(100))
        let hasStood = await scene.server.report.currentTerm > 9
        try runs.expect(
          hasStood == past.isMember, "S1's election timer elapsed, and all would vote for it.",
          past.facts + [Fact("S1", hasStood ? "stood" : "did not stand")],
          reference: past.isMember ? "stands" : "does not stand")
      }
      let members = LogFixture.all.filter { $0.isMember && $0.servers != [1] }
      try runs.play(State.self, after: members, peers: voters(false)) { scene, past in
        scene.fireElectionTimer()
        await scene.wait(until: .milliseconds(100))
        try runs.expect(
          scene.timers.election.isRunning, "S1's election timer elapsed, and its peers said no.",
          past.facts + [Fact("its election timer", "does not run")], reference: "runs again")
      }
    }

    checkQuorumCheck(
      "10.8.steps-down", "A leader that no majority answers any more steps down.",
      remainsLeader: false)
    checkQuorumCheck(
      "10.8.leads-on", "A leader that a majority answers goes on leading.",
      remainsLeader: true)
  }

  /// All peers answer after so many milliseconds: whether they would vote, and then with a vote.
  static func voters(
    _ isYes: Bool = true, after delay: Int = 3, votesAfter late: Int = 3
  ) -> ScriptedPeers.Script {
    { message, _ in
      message.base is PreVote
        ? .preVote(isYes, after: delay) : .vote(granted: isYes, after: .milliseconds(late))
    }
  }

  /// S1 leads with a list that is not committed, and teaches S6. All answer at first. Then only
  /// some do, and its election timer elapses several times.
  ///
  /// - Parameter next: a second list that counts, too.
  static func checkQuorumCheck(
    _ id: String, _ sentence: String, remainsLeader: Bool, next: [ServerID] = []
  ) -> Check {
    Check(id, sentence, section: "dissertation, §6.2", calling: "electionTimeoutElapsed()") {
      runs in
      for servers in [[1, 2, 3], [1, 2, 3, 4], [1, 2, 3, 4, 5], [1, 2], [1], [2, 3]] as [[ServerID]]
      {
        let list = Command(servers, next: next)
        let founders = next.isEmpty ? nil : servers
        for answering in ([2, 3, 6] as [ServerID]).filter((servers + [6]).contains).subsets
        where ([1] + answering).isQuorum(of: [servers, next]) == remainsLeader {
          let isCut = TaskResults<Bool>()
          try runs.withServer(State.self, servers: 6, disk: DiskContents(), founders: founders) {
            message, peer in
            guard isCut[1] == nil || answering.contains(peer) else { return .unreachable() }
            // A refusal is an answer, too. With it, a change is not done.
            return .heartbeat(
              success: servers.contains(1) && next.isEmpty, term: message.term,
              after: .milliseconds(3))
          } _: { scene in
            await scene.follow([list])
            await scene.makeLeader()
            if answering.contains(6), next.isEmpty { _ = await scene.server.teach(6) }
            for number in 1...6 {
              await scene.run(until: .milliseconds(200 * number), pollInterval: .milliseconds(10))
              isCut[1] = true
              scene.fireElectionTimer()
            }
            await scene.wait(until: .seconds(2))
            let report = await scene.server.report
            let isWaiting = scene.timers.election.takeEffect() == .restarted
            let role: Role = remainsLeader ? .leader : .follower
            try runs.expect(
              report.role == role && report.currentTerm == 10 && report.votedFor == 1 && isWaiting,
              "S1 led with “\(list)”. Of the others, \(answering.namesOrNone) answered it "
                + "for a second. Its election timer elapsed every 200 ms.",
              [
                Fact("its election timer", isWaiting ? "runs" : "does not run"),
                Fact("S1 has", report.shortDescription),
              ], reference: "term 10, votedFor S1, \(role.rawValue), and the timer runs")
          }
        }
      }
    }
  }
}
