internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 10.7: a server asks before it opens a new term.
extension MembershipChecks {
  @Checks static var requestingPreVotes: [Check] {
    Checks.defaults(calling: "wouldWin()", section: "dissertation, §9.6")

    Check("10.7.question", "Every peer is asked, with the term and with where the log ends.") {
      runs in
      try runs.play(State.self, after: LogFixture.all.filter(\.isMember)) { scene, past in
        await scene.server.observe(10)
        scene.simulation.spawn { _ = await scene.server.wouldWin() }
        await scene.wait(until: .milliseconds(40))
        let (log, peers) = (await scene.log, past.servers.filter { $0 != 1 })
        let right = AnyMessage(
          PreVote(term: 10, candidateID: 1, lastLogIndex: log.lastIndex, lastLogTerm: log.lastTerm))
        let happened = "S1, in term 10, was to ask whether it would win. No answer has come yet."
        for sent in scene.network.sentRPCs {
          try runs.expect(
            sent.message == right, happened,
            past.facts + [Fact("it sent", sent.message.shortDescription)],
            reference: right.shortDescription)
        }
        try runs.expect(
          Set(scene.recipients) == Set(peers), happened,
          past.facts + [Fact("it asked", scene.recipientsDescription)], reference: peers.namesOrNone
        )
      }
    }

    preVoteRoundCheck(
      "10.7.majority", "A server would win if a majority would vote for it.",
      [
        (3, [2: 5], true), (3, [2: 5, 3: 5], true), (5, [2: 5, 4: 5], true), (5, [2: 5], false),
        (4, [3: 5], false), (3, [:], false), (1, [:], true), (2, [2: 5], true),
        (5, [3: 25, 5: 25], true),
      ], othersAfter: 2)

    preVoteRoundCheck(
      "10.7.at-once", "All peers are asked at once, and the slow ones are not waited for.",
      [(3, [2: 5, 3: 400], true), (3, [2: 400, 3: 5], true), (5, [2: 450, 4: 5, 5: 5], true)],
      othersAfter: 300)

    // Kills: a server that counts itself although it is not in the list.
    Check("10.7.list", "The answers are counted by the last list, as votes are.") { runs in
      for willing in [[], [2], [3, 4]] as [[ServerID]] {
        try runs.play(State.self, after: LogFixture.all.filter(\.isMember)) { _, peer in
          .preVote(willing.contains(peer), after: 5)
        } _: { scene, past in
          await scene.server.observe(10)
          let said = await scene.server.wouldWin()
          let voters = past.servers.filter(([1] + willing).contains)
          try runs.expect(
            said == voters.isQuorum(of: [past.servers]),
            "Of the servers in S1's last list, \(voters.namesOrNone) would vote for S1.",
            past.facts + [Fact("wouldWin()", "\(said)")], reference: "\(!said)")
        }
      }
    }

    Check("10.7.anew", "An answer counts for its own question, and not for the next one.") { runs in
      let willing = TaskResults<[ServerID]>()
      try runs.withServer(State.self, servers: 5, disk: DiskContents()) { _, peer in
        .preVote(willing[1]?.contains(peer) == true, after: 5)
      } _: { scene in
        for peers in [[2], [3], [4, 5], []] as [[ServerID]] {
          willing[1] = peers
          let said = await scene.server.wouldWin()
          try runs.expect(
            said == (peers.count == 2),
            "S1 is one of five, and asks again and again. This time, \(peers.namesOrNone) said yes.",
            [Fact("wouldWin()", "\(said)")], reference: "\(!said)")
        }
      }
    }

    // Kills: a server that asks in its old term for ever.
    Check("10.7.later-term", "A reply from a later term says that this term is over.") { runs in
      for (isYes, term) in [(false, 0), (true, 0), (false, 12), (false, 14)] as [(Bool, Term)] {
        try runs.withServer(State.self, disk: DiskContents()) { _, peer in
          peer == 2 ? .preVote(false, after: 5, term: 12) : .preVote(isYes, after: 9)
        } _: { scene in
          scene.simulation.spawn { _ = await scene.server.wouldWin() }
          await scene.wait(until: .milliseconds(2))
          if term > 0 { await scene.deliver(RequestVote(term: term, candidateID: 3)) }
          await scene.wait(until: .milliseconds(50))
          let report = await scene.server.report
          let (right, vote) = (max(12, term), term > 0 ? ServerID(3) : nil)
          try runs.expect(
            report.currentTerm == right && report.votedFor == vote && report.role == .follower,
            "S1 asked in term 0\(term > 0 ? ", and then voted for S3 in term \(term)" : ""). S2 "
              + "answered from term 12, then S3 said \(isYes ? "yes" : "no").",
            [Fact("S1 has", report.shortDescription)],
            reference: "term \(right), votedFor \(vote.shortDescription), follower")
        }
      }
    }
  }

  /// S1 asks in a cluster of so many servers. Some say yes, after so many milliseconds. Of the
  /// others, the odd ones say no, and the even ones cannot be reached.
  private static func preVoteRoundCheck(
    _ id: String, _ sentence: String,
    _ cases: [(servers: Int, willing: [ServerID: Int], right: Bool)], othersAfter late: Int
  ) -> Check {
    Check(id, sentence) { runs in
      for (servers, willing, right) in cases {
        try runs.withServer(State.self, servers: servers, disk: DiskContents(), seeds: 4) {
          _, peer in
          guard let delay = willing[peer] else {
            return peer.number % 2 == 0
              ? .unreachable(after: .milliseconds(late)) : .preVote(false, after: late)
          }
          // A question raises no term, so a yes may come from an earlier one.
          return .preVote(true, after: delay, term: peer == 2 ? 2 : 3)
        } _: { scene in
          await scene.server.observe(3)
          let before = await scene.server.report
          let said = TaskResults<Bool>()
          scene.simulation.spawn { said[1] = await scene.server.wouldWin() }
          let end = right ? 40 : 600
          await scene.wait(until: .milliseconds(end))
          let happened =
            "S1 is one of \(servers) servers. All are in term 3, but S2 is still in term 2. "
            + (willing.isEmpty
              ? "Nobody else would vote for it."
              : willing.sorted { $0.key < $1.key }.map { "\($0.key) said yes after \($0.value) ms" }
                .joined(separator: ", ") + ".")
          try runs.expect(
            said[1] == right, happened,
            [
              Fact("S1 asked", scene.recipients.namesOrNone),
              Fact("after \(end) ms, wouldWin()", said[1]?.description ?? "waits"),
            ], reference: "\(right)")
          let after = await scene.server.report
          try runs.expect(
            before == after, happened, [Fact("now S1 has", after.shortDescription)],
            reference: "what it had: it has only asked")
        }
      }
    }
  }
}

extension ScriptedPeers.Reply {
  /// Whether a server would vote for S1; it is in S1's term, or in this one.
  static func preVote(_ isYes: Bool, after delay: Int, term: Term? = nil) -> Self {
    Self(to: PreVote.self, after: .milliseconds(delay)) {
      PreVote.Reply(term: term ?? $0.term, voteGranted: isYes)
    }
  }
}
