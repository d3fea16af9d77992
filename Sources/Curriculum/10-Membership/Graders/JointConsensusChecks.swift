internal import Contracts
internal import Curriculum
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 10.10: any number of servers change in one step, for which two lists count together.
extension MembershipChecks {
  @Checks static var jointConsensus: [Check] {
    Checks.defaults(calling: "goOnWithNewServers()", section: "§6")

    Check("10.10.follows", "When both lists are committed, the new one follows by itself.") {
      runs in
      try withJointConfiguration(runs) { scene in
        await scene.run(until: .seconds(2))
        let report = await scene.server.report
        let lists = report.log.entries.compactMap(\.command.servers)
        try runs.expect(
          lists.map(Set.init) == [[4, 5, 6]] && report.role == .follower,
          "S1 led, and took “servers 1 2 3 then 4 5 6”. S2, S4 and S5 confirm what they get.",
          [
            Fact("the lists that followed", lists.map(\.namesOrNone).joined(separator: "; ")),
            Fact("S1 is", "a \(report.role.rawValue)"),
          ], reference: "S4, S5 and S6, once, and S1 leaves")
      }
    }

    Check("10.10.committed-first", "The new list does not follow before both are committed.") {
      runs in
      for past: [Command] in [[], ["servers 1 2 3 then 1 2", "servers 1 2", "servers 1 2 3"]] {
        try withJointConfiguration(runs, after: 90, past: past) { scene in
          await scene.run(until: .milliseconds(320))
          await scene.propose(1)
          await scene.run(until: .milliseconds(380))
          let report = await scene.server.report
          try runs.expect(
            report.log.entries.dropFirst(past.count).allSatisfy { $0.command.servers == nil },
            "S1 led, and took “servers 1 2 3 then 4 5 6” and a command. No reply has come yet."
              + (past.isEmpty ? "" : " An earlier change with two lists is still in its log."),
            [Fact("S1's log", "has the new list")], reference: "does not have it yet")
        }
      }
      try withJointConfiguration(runs, byEarlierLeader: true, after: 400) { scene in
        try runs.expect(
          await scene.log.entries.allSatisfy { $0.command.servers == nil },
          "S1 got “servers 1 2 3 then 4 5 6”, not committed. Now it leads. No reply has come yet.",
          [Fact("S1's log", "has the new list")], reference: "does not have it yet")
      }
    }

    // Kills: a leader that finishes only what it has begun itself.
    Check("10.10.another-leader", "A new leader finishes what the old one has begun.") { runs in
      try withJointConfiguration(runs, byEarlierLeader: true) { scene in
        await scene.run(until: .seconds(2))
        let lists = await scene.log.entries.compactMap(\.command.servers)
        try runs.expect(
          lists.map(Set.init) == [[4, 5, 6]],
          "S2 led, and put “servers 1 2 3 then 4 5 6” into S1's log. Then S1 led.",
          [Fact("the lists that followed", lists.map(\.namesOrNone).joined(separator: "; "))],
          reference: "S4, S5 and S6")
      }
    }

    Check(
      "10.10.both", "While two lists count, everything needs a majority of each.",
      calling: "isMajority(servers)"
    ) { runs in
      for new in [[4, 5, 6], [3, 4, 5], [1, 2, 3, 4, 5], [1, 2], [4]] as [[ServerID]] {
        try runs.withServer(State.self, founders: [1, 2]) { scene in
          let both = Command(servers: [1, 2, 3], then: new)
          func expect(_ lists: [[ServerID]], _ more: String) async throws {
            try await expectQuorums(
              runs, scene, of: lists, among: [1, 2, 3, 4, 5, 6],
              "S1 got “servers 1 2 3” and “\(both)”." + more)
          }
          await scene.follow(["servers 1 2 3", both], committing: 1)
          try await expect([[1, 2, 3], new], "")
          await scene.follow([], committing: 2)
          try await expect([[1, 2, 3], new], " It is committed.")
          await scene.follow([Command(servers: new)], committing: 2)
          try await expect([new], " The new list followed.")
          await scene.takeSnapshot()
          await scene.followS3(after: 2)
          try await expect(
            [[1, 2, 3], new], " The new list followed, and the next leader overwrote that.")
        }
      }
    }

    // Kills: elections with both lists, and commits with one.
    commitCheck(
      "10.10.commits", "An entry needs a majority of each list, too.",
      [[1, 2, 3], [2, 3], [2, 3, 4, 5, 6], [4]], next: [[1, 4, 5], [4, 5, 6]])
    checkQuorumCheck(
      "10.10.steps-down", "A leader steps down unless a majority of each list answers it.",
      remainsLeader: false, next: [1, 6])

    // Kills: a server that only the second list has, and that never stands; questions to one list.
    Check(
      "10.10.elects", "A server of either list may stand, and asks the servers of both.",
      calling: "electionTimeoutElapsed()"
    ) { runs in
      for (old, new) in [([2, 3], [1, 4, 5]), ([1, 2, 3], [4, 5]), ([1, 2, 6], [4, 5, 7])]
        as [([ServerID], [ServerID])]
      {
        try runs.withServer(State.self, servers: 7, disk: DiskContents(), founders: old) {
          message, peer in
          await voters(peer < 6, after: peer < 6 ? 9 : 3)(message, peer)
        } _: { scene in
          let both = Command(servers: old, then: new)
          await scene.follow([both], committing: 1)
          scene.fireElectionTimer()
          await scene.wait(until: .milliseconds(100))
          let report = await scene.server.report
          try runs.expect(
            report.role == .leader,
            "S1 has “\(both)” in its log. Its timer elapsed, and all up to S5 would vote for it.",
            [
              Fact("it sent to", scene.recipientsDescription),
              Fact("S1 has", report.shortDescription),
            ],
            reference: "term 10, leader")
        }
      }
    }

    Check(
      "10.10.old-notes", "What a server confirmed in an earlier term does not count.",
      calling: "advanceCommitIndex()"
    ) { runs in
      try runs.withServer(State.self, servers: 5, disk: DiskContents()) { scene in
        await scene.lead([1, 2, 3])
        _ = await scene.server.teach(4)
        await scene.propose(9)
        await scene.acknowledge(from: [4])
        _ = await scene.server.teach(5)
        await scene.followS3(after: 2)
        await scene.makeLeader()
        await scene.acknowledge(from: [2, 3])
        await scene.invoke(handler: "propose") { _ = $0.propose("servers 1 2 3 then 4") }
        await scene.acknowledge(from: [2, 3])
        let index = await scene.server.report.commitIndex
        try runs.expect(
          index == 4,
          "S4 once had 11 entries of S1, and most were overwritten. S1 leads again, and its entry "
            + "5 is “servers 1 2 3 then 4”. Only S2 and S3 have confirmed it.",
          [Fact("S1 has committed", "up to \(index)")], reference: "up to 4")
      }
    }

    Check(Rule.jointConsensus.id, Rule.jointConsensus.statement) { runs in
      try withJointConfiguration(runs, after: 30) { scene in
        for time in stride(from: 310, through: 900, by: 10) {
          await scene.propose(1)
          await scene.run(until: .milliseconds(time))
        }
        try runs.expect(
          await scene.server.servers(upTo: scene.log.lastIndex).sorted() == [4, 5, 6],
          "S1 took “servers 1 2 3 then 4 5 6”, and then a command every 10 ms.",
          [Fact("the new configuration", "never followed")], reference: "follows")
      }
    }

    check(.jointConsensus, [.jointConsensus], servers: 2...6, seeds: 6)
  }

  /// S1 to S3 have “servers 1 2 3 then 4 5 6” from S1, or had it from S2 before S1 led.
  /// One server of each list is out of reach.
  private static func withJointConfiguration(
    _ runs: CheckContext, byEarlierLeader isOld: Bool = false, after delay: Int = 3,
    past: [Command] = [],
    _ judge: @escaping @Sendable (ServerHarness<State>) async throws -> Void
  ) throws {
    let both = Command(servers: [1, 2, 3], then: [4, 5, 6])
    let log = Log(isOld ? [LogEntry(term: 8, command: both)] : [])
    let saved = PersistentState(currentTerm: isOld ? 9 : 0, log: log)
    let followers = ModelFollowers([2, 4, 5], saved: [2: saved])
    try runs.withServer(State.self, disk: DiskContents(), peers: followers.replying(after: delay)) {
      scene in
      if !past.isEmpty { await scene.follow(past, committing: past.count) }
      if isOld { await scene.follow([both]) }
      await scene.lead(withVotesOf: [2, 3, 4, 5, 6])
      await scene.run(until: .milliseconds(300))
      if !isOld {
        _ = await scene.invoke(handler: "propose") { $0.propose(both) }
        try await scene.server.save()
      }
      try await judge(scene)
    }
  }
}
