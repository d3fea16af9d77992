internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 10.6: a server says whether it would vote for another one.
extension MembershipChecks {
  /// What S1 is when it is asked.
  fileprivate enum VoterState: String, CaseIterable {
    case leaderless = "is in term 10, and hears no leader"
    case voted = "has voted for S2 in term 10, and hears no leader"
    case candidate = "stands for election in term 10"
    case follower = "hears S2, which leads term 9"
    case leader = "leads term 10"

    /// The pasts after which S1 can be that.
    var fixtures: [LogFixture] {
      LogFixture.all.filter { past in
        switch self {
        case .leaderless, .voted: true
        case .candidate: past.isMember && past.servers != [1]
        case .follower: past.servers(upTo: past.committed).contains(2)
        case .leader: past.isMember
        }
      }
    }
  }

  @Checks static var grantingPreVotes: [Check] {
    Checks.defaults(calling: "receive(request)", section: "dissertation, §9.6")

    // Kills: a vote, a later term, or a timer that starts anew.
    Check("10.6.changes-nothing", "It is only a question: whatever the answer, nothing changes.") {
      runs in
      for standing in VoterState.allCases {
        // The leader's own question may arrive after its first heartbeat.
        for (term, id) in [(2, 3), (10, 3), (15, 3), (8, 2), (9, 2)] as [(Term, ServerID)] {
          try runs.withServer(State.self) { scene in
            await scene.follow(["put x 1", "put x 2"])
            await scene.enter(state: standing)
            let before = await scene.server.report
            _ = (scene.timers.election.takeEffect(), scene.timers.heartbeat.takeEffect())
            await scene.deliver(
              PreVote(term: term, candidateID: id, lastLogIndex: 9, lastLogTerm: 9))
            let after = await scene.server.report
            let happened =
              "S1 \(standing.rawValue). \(id), in term \(term), asked whether S1 would vote for it."
            try runs.expect(
              before == after, happened,
              [
                Fact("S1 had", before.shortDescription), Fact("now it has", after.shortDescription),
              ],
              reference: "what it had")
            let timer = scene.timers.election.takeEffect() ?? scene.timers.heartbeat.takeEffect()
            try runs.expect(
              timer == nil, happened, [Fact("S1's timer was", timer.map { "\($0)" } ?? "")],
              reference: "left alone")
          }
        }
      }
    }

    decisionCheck("10.6.yes", "A server that hears no leader would vote for one with a good log.")
    decisionCheck("10.6.log", "A candidate that lacks entries would not get the vote.")
    decisionCheck("10.6.term", "A candidate of an earlier term would not get the vote.")
    decisionCheck(
      "10.6.leader", "A server that hears a leader, or leads, would vote for nobody.",
      [.follower, .leader])
    decisionCheck(
      "10.6.anybody", "Who is in the own list does not matter for a vote: lists may be old.",
      section: "dissertation, §4.1")

    // Kills: a leader that steps down for any candidate with a later term.
    Check(
      "10.6.undisturbed", "While a leader is heard, a candidate's later term changes nothing.",
      section: "dissertation, §4.2.3", calling: "hearsLeader()"
    ) { runs in
      for leads in [true, false] {
        try runs.withServer(State.self) { scene in
          await scene.follow(["put x 1"])
          if leads { await scene.makeLeader() }
          let before = await scene.server.report
          let reply = await scene.deliver(
            RequestVote(term: 40, candidateID: 3, lastLogIndex: 90, lastLogTerm: 30))
          let after = await scene.server.report
          try runs.expect(
            reply?.voteGranted == false && before == after,
            "S1 \(leads ? "leads" : "hears S2, which leads"). S3 stood in term 40. Perhaps it was "
              + "removed, and does not know.",
            [Fact("now S1 has", after.shortDescription)],
            reference: "term \(before.currentTerm), \(before.role.rawValue)")
        }
      }
    }

    hearsLeaderCheck(after: 140, expecting: true)
    hearsLeaderCheck(after: 160, expecting: false).advising(
      "your server backs its leader until its own timer fires. That's safe, but elections are "
        + "quicker if `hearsLeader()` turns false after the minimum election timeout.")
  }

  /// S1 gets two heartbeats, and then none for this many milliseconds.
  private static func hearsLeaderCheck(after silence: Int, expecting expected: Bool) -> Check {
    Check(
      "10.6.leader", "A server backs its leader for the minimum election timeout.",
      section: "dissertation, §4.2.3", calling: "hearsLeader()"
    ) { runs in
      try runs.withServer(State.self) { scene in
        for time in [100, 200] {
          await scene.wait(until: .milliseconds(time))
          await scene.follow([])
        }
        await scene.wait(until: .milliseconds(200 + silence))
        let actual = await scene.server.hearsLeader()
        try runs.expect(
          actual == expected,
          "S1 last heard from S2 \(silence) ms ago. The minimum election timeout is 150 ms.",
          [Fact("hearsLeader()", "\(actual)")], reference: "\(expected)")
      }
    }
  }

  /// Questions of S3 from an earlier, the same and a later term, with worse and better logs.
  private static func preVoteRequests(to own: ServerReport) -> [PreVote] {
    [0, 3, -1].flatMap { later in
      [(0, 0), (1, 0), (-1, 0), (-1, 1), (5, -1)].compactMap { longer, newer in
        let (index, last) = (own.log.lastIndex.number + longer, own.log.lastTerm.number + newer)
        let term = own.currentTerm.number + later
        guard index > 0 ? (1...term).contains(last) : index == 0 && last == 0 else { return nil }
        return PreVote(
          term: Term(term), candidateID: 3, lastLogIndex: LogIndex(index), lastLogTerm: Term(last))
      }
    }
  }

  /// The right answer, and the rule that decides it.
  private static func expectedDecision(
    on question: PreVote, _ own: ServerReport, _ standing: VoterState, _ past: LogFixture
  ) -> (isYes: Bool, rule: String) {
    if [.follower, .leader].contains(standing) { return (false, "10.6.leader") }
    if question.term < own.currentTerm { return (false, "10.6.term") }
    if (question.lastLogTerm, question.lastLogIndex) < (own.log.lastTerm, own.log.lastIndex) {
      return (false, "10.6.log")
    }
    return (true, Set(past.servers).isSuperset(of: [1, 3]) ? "10.6.yes" : "10.6.anybody")
  }

  /// Asks S1 all questions that this rule decides.
  private static func decisionCheck(
    _ id: String, _ sentence: String,
    _ standings: [VoterState] = [.leaderless, .voted, .candidate],
    section: String = ""
  ) -> Check {
    Check(id, sentence, section: section) { runs in
      for standing in standings {
        try runs.play(State.self, after: standing.fixtures) { scene, past in
          await scene.enter(state: standing)
          let own = await scene.server.report
          // A yes to one server is no reason to say no to the next one.
          _ = await scene.server.receive(
            PreVote(term: 10, candidateID: 4, lastLogIndex: 9, lastLogTerm: 9))
          for question in preVoteRequests(to: own) {
            let (right, rule) = expectedDecision(on: question, own, standing, past)
            guard rule == id else { continue }
            let reply = await scene.server.receive(question)
            try runs.expect(
              reply.voteGranted == right && reply.term == own.currentTerm,
              "S1 \(standing.rawValue). After S4, S3 asked in term \(question.term) whether it "
                + "would get S1's vote.",
              past.facts + [
                Fact("S1's log ends", "at \(own.log.lastIndex), term \(own.log.lastTerm)"),
                Fact("S3's log ends", "at \(question.lastLogIndex), term \(question.lastLogTerm)"),
                Fact("S1 replied", "\(reply.voteGranted), term \(reply.term)"),
              ], reference: "\(right), term \(own.currentTerm)")
          }
        }
      }
    }
  }
}

extension ServerHarness where State: MembershipChapter {
  fileprivate func enter(state standing: MembershipChecks<State>.VoterState) async {
    switch standing {
    case .follower: break
    case .leaderless: await invoke(handler: "observe(10)") { $0.observe(10) }
    case .voted:
      let request = RequestVote(term: 10, candidateID: 2, lastLogIndex: 9, lastLogTerm: 9)
      await invoke(handler: "S2's request for a vote") { _ = $0.receive(request) }
    case .candidate: await invoke(handler: "becomeCandidate") { _ = $0.becomeCandidate() }
    case .leader: await makeLeader()
    }
  }
}
