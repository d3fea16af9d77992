internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 10.4: what a newcomer needs before it joins.
extension MembershipChecks {
  @Checks static var catchUp: [Check] {
    Checks.defaults(calling: "teach(newcomer)", section: "dissertation, §4.2.1")

    Check("10.4.catches-up", "A newcomer gets the log, and then it may join.") { runs in
      for (count, isCut) in [(0, false), (50, false), (1_200, false), (50, true)] {
        let followers = ModelFollowers([2, 3, 4])
        try runs.withServer(State.self, disk: DiskContents(), peers: followers.replying()) {
          scene in
          await scene.makeLeader()
          await scene.propose(count)
          await scene.run(until: .seconds(1))
          if isCut { await scene.takeSnapshot() }
          try await expectJoin(
            runs, scene, [1, 2, 3, 4], followers,
            isCut ? "S1 leads, and has taken a snapshot." : "S1 leads.")
        }
      }
    }

    // Kills: a goal that is set once; a leader whose patience ends.
    Check("10.4.waits", "A newcomer that has fallen behind doesn't join.") {
      runs in
      try runs.withServer(
        State.self, disk: DiskContents(), peers: ModelFollowers([2, 3]).replying()
      ) {
        scene in
        await scene.lead([1, 2, 3])
        _ = await scene.server.teach(4)
        await scene.acknowledge(from: [4])
        _ = await scene.server.teach(4)
        await scene.takeSnapshot()
        await scene.propose(50)
        for news in ["committed 50 more entries", "was elected again"] {
          await scene.acknowledge(from: [2, 3])
          // For one election timeout, S4's last quick round would still count.
          await scene.wait(until: scene.simulation.now + .milliseconds(400))
          let isTaken = await scene.requestChange(
            to: [1, 2, 3, 4], until: scene.simulation.now + .seconds(3))
          try runs.expect(
            !isTaken, "S4 got S1's log, and has not answered since. S1 \(news).",
            [Fact("asked for S4, S1", "took it in")],
            reference: "refuses: with S4, it would need three of four")
          await scene.makeLeader()
        }
      }
      try runs.withServer(State.self, disk: DiskContents()) { scene in
        await scene.lead([1, 2, 3])
        await scene.propose(4)
        await scene.acknowledge(from: [2, 3])
        for index in 0...5 {
          if index > 0 { await scene.acknowledge(from: [4], upTo: LogIndex(index)) }
          try runs.expect(
            await !scene.server.teach(4), "S1 has committed 6 entries, and S4 has \(index).",
            [Fact("teach(S4)", "true")], reference: "false")
        }
      }
    }

    // Kills: a leader that teaches the first newcomer for ever.
    Check("10.4.another", "Another newcomer can take the place of one that is given up.") { runs in
      let followers = ModelFollowers([2, 3, 5])
      try runs.withServer(State.self, disk: DiskContents(), peers: followers.replying()) { scene in
        await scene.makeLeader()
        await scene.propose(10)
        _ = await scene.requestChange(to: [1, 2, 3, 4], until: .milliseconds(200))
        let happened = "S4 was to join, and did not answer."
        try runs.expect(
          await scene.server.mayChange(to: [1, 2]), happened,
          [Fact("mayChange(to: S1 and S2)", "false")], reference: "true: no change has begun")
        try await expectJoin(runs, scene, [1, 2, 3, 5], followers, happened)
      }
    }

    // Kills: what the leader knew of a server when it was there before.
    Check("10.4.back-again", "A server that comes back has to catch up like any other.") { runs in
      for isAnotherFirst in [false, true] {
        let followers = ModelFollowers([2, 3, 4])
        try runs.withServer(State.self, disk: DiskContents(), peers: followers.replying()) {
          scene in
          await scene.lead([1, 2, 3, 4, 5])
          await scene.propose(9)
          await scene.acknowledge(from: [4])
          await scene.followS3(after: 2)
          await scene.followS3(after: 3, with: "servers 1 2 3 5")
          await scene.makeLeader()
          await scene.acknowledge(from: [2, 3, 5])
          if isAnotherFirst { _ = await scene.server.teach(6) }
          try await expectJoin(
            runs, scene, [1, 2, 3, 5, 4], followers,
            "S4 once confirmed 11 entries to S1. Another leader removed S4, and S1 leads again."
              + (isAnotherFirst ? " S6 was to join, and did not answer." : ""))
        }
      }
    }

    // Kills: a newcomer that must have everything at every moment.
    Check("10.4.under-load", "A newcomer may join although new entries come all the time.") {
      runs in
      try runs.withServer(
        State.self, disk: DiskContents(), peers: ModelFollowers([2, 3, 4]).replying()
      ) {
        scene in
        await scene.makeLeader()
        var isTaken = false
        while !isTaken, scene.simulation.now < .seconds(4) {
          await scene.run(until: scene.simulation.now + .milliseconds(7))
          await scene.propose(1)
          isTaken = await scene.requestChange(to: [1, 2, 3, 4])
        }
        try runs.expect(
          isTaken, "S1 leads, and gets a command every 7 ms. It was asked for S4 as often.",
          [Fact("after 4 s, S1", "had refused every time")], reference: "takes it in before long")
      }
      try runs.withServer(State.self, disk: DiskContents()) { scene in
        await scene.lead([1, 2, 3])
        _ = await scene.server.teach(4)
        await scene.propose(2)
        await scene.acknowledge(from: [4])
        try runs.expect(
          await scene.server.teach(4), "S4 has S1's whole log, also what is not committed yet.",
          [Fact("teach(S4)", "false")], reference: "true")
      }
    }
  }

  /// Asks S1 again and again to take in the last of these servers, whose disk is empty.
  private static func expectJoin(
    _ runs: CheckContext, _ scene: ServerHarness<State>, _ servers: [ServerID],
    _ followers: ModelFollowers,
    _ happened: String
  ) async throws {
    let (new, committed) = (servers[servers.count - 1], await scene.server.report.commitIndex)
    // Long enough for a leader that goes back through its log one entry at a time.
    let end = scene.simulation.now + .milliseconds(60 * committed.number + 2_000)
    let isTaken = await scene.requestChange(to: servers, until: end)
    let has = followers.log(of: new).lastIndex
    try runs.expect(
      isTaken && has >= committed,
      happened + " S1 was asked again and again to take in \(new), whose disk was empty.",
      [
        Fact("S1 had committed", "up to \(committed)"), Fact("\(new) got", "entries up to \(has)"),
        Fact("S1", isTaken ? "took it in" : "refused every time"),
      ], reference: "takes it in when it has what is committed")
  }
}
