internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 10.1 and 10.5: what a log says of the cluster, and whether a server is part of it.
extension MembershipChecks {
  // MARK: - 10.1

  @Checks static var currentConfiguration: [Check] {
    let whole = LogFixture.all.filter { $0.compacted == 0 }
    Checks.defaults(calling: "servers(upTo: index)", section: "dissertation, §4.1")

    configurationCheck(
      "10.1.founders", "Where no entry names servers, there are those that began the cluster.",
      whole.filter { $0.commands.allSatisfy { $0.servers == nil } })
    configurationCheck(
      "10.1.last", "The last entry that names servers counts, whether it is committed or not.",
      whole + LogFixture.long)
    configurationCheck(
      "10.1.up-to", "An entry counts from its own index on, and not before.", whole,
      atEveryIndex: true)

    Check("10.1.overwritten", "An entry that the log has no longer does not count.") { runs in
      try runs.withServer(State.self) { scene in
        await scene.follow(["put x 1", Command(servers: [1, 2, 3, 4]), "put x 2"])
        await scene.followS3(after: 1)
        try await expectConfiguration(
          runs, scene, 2, [1, 2, 3],
          "S1 had “servers 1 2 3 4” as entry 2, not committed. S3, a new leader, wrote "
            + "another entry there.")
      }
    }

    configurationCheck(
      "10.1.snapshot", "What is in no log any more is in the snapshot: its servers count.",
      LogFixture.all.filter { $0.compacted > 0 }, atEveryIndex: true)

    Check("10.1.leaders", "A leader's snapshot says what the entries before it said.") { runs in
      try runs.withServer(State.self) { scene in
        await scene.follow([Command(servers: [1, 2, 3, 4, 5]), "put x 1"])
        let snapshot = Snapshot(
          lastIncludedIndex: 7, lastIncludedTerm: 8, servers: [2, 4],
          contents: State.Store().contents)
        await scene.deliver(InstallSnapshot(term: 9, leaderID: 2, snapshot: snapshot))
        let happened =
          "S1 had “servers 1 2 3 4 5” in its log. Then came a snapshot, whose servers are S2 and "
          + "S4."
        try await expectConfiguration(runs, scene, 7, [2, 4], happened)
        await scene.follow(["put x 2", Command(servers: [1, 2, 4])])
        try await expectConfiguration(runs, scene, 8, [2, 4], happened + " Two entries followed.")
        try await expectConfiguration(
          runs, scene, 9, [1, 2, 4], happened + " “servers 1 2 4” followed.")
      }
    }

    Check(
      "10.1.newest", "A new snapshot counts at once, also before it is saved.",
      preparing: { try $0.withServer(State.self) { await $0.server.advanceCommitIndex() } },
      { runs in
        try runs.withServer(State.self, disk: DiskContents()) { scene in
          await scene.follow(["put x 1"], committing: 1)
          await scene.takeSnapshot()
          try await scene.server.save()
          await scene.follow(["servers 1 2"], committing: 2)
          await scene.takeSnapshot()
          try await expectConfiguration(
            runs, scene, 2, [1, 2], "S1 saved a snapshot, got “servers 1 2”, and took another.")
        }
      })
  }

  private static func configurationCheck(
    _ id: String, _ sentence: String, _ pasts: [LogFixture], atEveryIndex: Bool = false
  ) -> Check {
    Check(id, sentence) { runs in
      try runs.play(State.self, after: pasts) { scene, past in
        let last = past.commands.count
        for index in (atEveryIndex ? past.compacted : last)...last {
          try await expectConfiguration(
            runs, scene, LogIndex(index), past.servers(upTo: index),
            "S1 was asked which servers there are.", past.facts)
        }
        await scene.followS3(after: LogIndex(last))
        try await expectConfiguration(
          runs, scene, LogIndex(last + 1), past.servers,
          "A new leader added an entry. Then S1 was asked which servers there are.", past.facts)
      }
    }
  }

  private static func expectConfiguration(
    _ runs: CheckContext, _ scene: ServerHarness<State>, _ index: LogIndex, _ right: [ServerID],
    _ happened: String, _ facts: [Fact] = []
  ) async throws {
    let servers = await scene.invoke(handler: "servers(upTo:)") { $0.servers(upTo: index) }
    try runs.expect(
      servers.sorted() == right, happened,
      facts + [Fact("up to entry \(index)", servers.namesOrNone)],
      reference: right.namesOrNone)
  }

  // MARK: - 10.5

  @Checks static var joiningAndLeaving: [Check] {
    Checks.defaults(calling: "isMember()", section: "dissertation, §4.2.2")

    membershipCheck("10.5.in", "A server belongs to the cluster from the entry on that names it.") {
      $0.servers.contains(1)
    }
    membershipCheck(
      "10.5.not-yet",
      "A server is out if neither the committed list has it, nor a later one."
    ) { !$0.isMember }
    membershipCheck(
      "10.5.until-committed",
      "A server that is removed belongs to the cluster until that is committed."
    ) { $0.isMember && !$0.servers.contains(1) }

    // Kills: a leader that leaves before the entry that removes it is committed.
    Check("10.5.leads-on", "A leader that is removed leads until that is committed, and tells so.")
    { runs in
      let peers = ModelFollowers([2, 3]).replying(after: 70)
      try runs.withServer(State.self, disk: DiskContents(), peers: peers) { scene in
        await scene.makeLeader()
        await scene.run(until: .milliseconds(500))
        let isTaken = await scene.requestChange(to: [2, 3])
        let index = await scene.log.lastIndex
        await scene.run(until: .milliseconds(560))
        let early = await scene.server.report
        await scene.run(until: .milliseconds(900))
        let late = await scene.server.report
        let told = scene.sentAppendEntries.contains { $0.message.leaderCommit >= index }
        try runs.expect(
          isTaken && early.role == .leader && late.role == .follower && told,
          "S1 led, and was to remove itself: “servers 2 3”. Replies take 70 ms.",
          [
            Fact("60 ms later it was", early.role.rawValue),
            Fact("400 ms later it was", late.role.rawValue),
            Fact("the others heard of the commit", told ? "yes" : "no"),
          ], reference: "first a leader, then a follower, and the others heard of it")
      }
    }
  }

  private static func membershipCheck(
    _ id: String, _ sentence: String, where applies: @escaping @Sendable (LogFixture) -> Bool
  ) -> Check {
    Check(id, sentence) { runs in
      try runs.play(State.self, after: (LogFixture.all + LogFixture.long).filter(applies)) {
        scene, past in
        let isMember = await scene.invoke(handler: "isMember") { $0.isMember() }
        try runs.expect(
          isMember == past.isMember, "S1 was asked whether it has a part in the cluster.",
          past.facts + [Fact("isMember()", "\(isMember)")], reference: "\(past.isMember)")
      }
    }
  }
}
