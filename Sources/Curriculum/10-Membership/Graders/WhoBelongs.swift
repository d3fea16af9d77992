internal import Contracts
internal import Lab
internal import Raft
internal import RaftLab
internal import Simulator

/// 10.1 and 10.5: what a log says of the cluster, and whether a server is part of it.
extension MembershipChecks {
  // MARK: - 10.1

  @Checks static var whichServers: [Check] {
    let whole = Past.all.filter { $0.compacted == 0 }
    Checks.all(calling: "servers(upTo: index)", section: "dissertation, §4.1")

    named(
      "10.1.founders", "Where no entry names servers, there are those that began the cluster.",
      whole.filter { $0.commands.allSatisfy { $0.servers == nil } })
    named(
      "10.1.last", "The last entry that names servers counts, whether it is committed or not.",
      whole + Past.long)
    named(
      "10.1.up-to", "An entry counts from its own index on, and not before.", whole,
      atEveryIndex: true)

    Check("10.1.overwritten", "An entry that the log has no longer does not count.") { runs in
      try runs.play(State.self) { scene in
        await scene.follow(["put x 1", Command(servers: [1, 2, 3, 4]), "put x 2"])
        await scene.followS3(after: 1)
        try await expect(
          runs, scene, 2, [1, 2, 3],
          "S1 had “servers 1 2 3 4” as entry 2, not committed. S3, a new leader, wrote "
            + "another entry there.")
      }
    }

    named(
      "10.1.snapshot", "What is in no log any more is in the snapshot: its servers count.",
      Past.all.filter { $0.compacted > 0 }, atEveryIndex: true)

    Check("10.1.leaders", "A leader's snapshot says what the entries before it said.") { runs in
      try runs.play(State.self) { scene in
        await scene.follow([Command(servers: [1, 2, 3, 4, 5]), "put x 1"])
        let snapshot = Snapshot(
          lastIncludedIndex: 7, lastIncludedTerm: 8, servers: [2, 4],
          contents: State.Store().contents)
        await scene.hear(InstallSnapshot(term: 9, leaderID: 2, snapshot: snapshot))
        let happened =
          "S1 had “servers 1 2 3 4 5” in its log. Then came a snapshot, whose servers are S2 and "
          + "S4."
        try await expect(runs, scene, 7, [2, 4], happened)
        await scene.follow(["put x 2", Command(servers: [1, 2, 4])])
        try await expect(runs, scene, 8, [2, 4], happened + " Two entries followed.")
        try await expect(runs, scene, 9, [1, 2, 4], happened + " “servers 1 2 4” followed.")
      }
    }

    Check(
      "10.1.newest", "A new snapshot counts at once, also before it is saved.",
      preparing: { try $0.play(State.self) { await $0.server.advanceCommitIndex() } },
      { runs in
        try runs.play(State.self, disk: DiskContents()) { scene in
          await scene.follow(["put x 1"], committing: 1)
          await scene.takeSnapshot()
          try await scene.server.save()
          await scene.follow(["servers 1 2"], committing: 2)
          await scene.takeSnapshot()
          try await expect(
            runs, scene, 2, [1, 2], "S1 saved a snapshot, got “servers 1 2”, and took another.")
        }
      })
  }

  private static func named(
    _ id: String, _ sentence: String, _ pasts: [Past], atEveryIndex: Bool = false
  ) -> Check {
    Check(id, sentence) { runs in
      try runs.play(State.self, after: pasts) { scene, past in
        let last = past.commands.count
        for index in (atEveryIndex ? past.compacted : last)...last {
          try await expect(
            runs, scene, LogIndex(index), past.servers(upTo: index),
            "S1 was asked which servers there are.", past.facts)
        }
        await scene.followS3(after: LogIndex(last))
        try await expect(
          runs, scene, LogIndex(last + 1), past.servers,
          "A new leader added an entry. Then S1 was asked which servers there are.", past.facts)
      }
    }
  }

  private static func expect(
    _ runs: CheckRuns, _ scene: Scene<State>, _ index: LogIndex, _ right: [ServerID],
    _ happened: String, _ facts: [Fact] = []
  ) async throws {
    let servers = await scene.looking(at: "servers(upTo:)") { $0.servers(upTo: index) }
    try runs.expect(
      servers.sorted() == right, happened, facts + [Fact("up to entry \(index)", servers.told)],
      reference: right.told)
  }

  // MARK: - 10.5

  @Checks static var inOrOut: [Check] {
    Checks.all(calling: "isMember()", section: "dissertation, §4.2.2")

    member("10.5.in", "A server belongs to the cluster from the entry on that names it.") {
      $0.servers.contains(1)
    }
    member(
      "10.5.not-yet",
      "A server is out if neither the committed list has it, nor a later one."
    ) { !$0.isMember }
    member(
      "10.5.until-committed",
      "A server that is removed belongs to the cluster until that is committed."
    ) { $0.isMember && !$0.servers.contains(1) }

    // Kills: a leader that leaves before the entry that removes it is committed.
    Check("10.5.leads-on", "A leader that is removed leads until that is committed, and tells so.")
    { runs in
      let peers = Followers([2, 3]).answering(after: 70)
      try runs.play(State.self, disk: DiskContents(), peers: peers) { scene in
        await scene.lead()
        await scene.run(until: .milliseconds(500))
        let isTaken = await scene.ask(for: [2, 3])
        let index = await scene.log.lastIndex
        await scene.run(until: .milliseconds(560))
        let early = await scene.server.report
        await scene.run(until: .milliseconds(900))
        let late = await scene.server.report
        let told = scene.sentEntries.contains { $0.message.leaderCommit >= index }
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

  private static func member(
    _ id: String, _ sentence: String, where applies: @escaping @Sendable (Past) -> Bool
  ) -> Check {
    Check(id, sentence) { runs in
      try runs.play(State.self, after: (Past.all + Past.long).filter(applies)) { scene, past in
        let isMember = await scene.looking(at: "isMember") { $0.isMember() }
        try runs.expect(
          isMember == past.isMember, "S1 was asked whether it has a part in the cluster.",
          past.facts + [Fact("isMember()", "\(isMember)")], reference: "\(past.isMember)")
      }
    }
  }
}
