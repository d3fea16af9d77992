internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 10.4: a newcomer catches up in rounds, because under load it never has the very last entry.
extension MembershipChecks {
  @Checks static var catchUpRounds: [Check] {
    Checks.defaults(calling: "teach(newcomer)", section: "dissertation, §4.2.1")

    Check("10.4.waits", "A newcomer whose rounds take longer than an election timeout waits.") {
      runs in
      try verifyJoinUnderLoad(runs, roundTrip: 400, expectingJoin: false)
    }

    Check("10.4.waits", "A newcomer that stops replying after a fast round waits.") { runs in
      try runs.withServer(State.self, disk: DiskContents()) { scene in
        await scene.lead([1, 2, 3])
        _ = await scene.server.teach(4)
        await scene.propose(5)
        await scene.acknowledge(from: [2, 3])
        await scene.acknowledge(from: [4], upTo: 2)
        _ = await scene.server.teach(4)
        await scene.wait(until: scene.simulation.now + .milliseconds(400))
        try runs.expect(
          await !scene.server.teach(4),
          "S4 finished a round at once. It lacks five committed entries, and has been silent for "
            + "400 ms.", [Fact("teach(S4)", "true")], reference: "false")
      }
    }

    Check("10.4.another", "One newcomer's progress says nothing about the next one's.") { runs in
      try runs.withServer(State.self, disk: DiskContents()) { scene in
        await scene.lead([1, 2, 3])
        _ = await scene.server.teach(4)
        await scene.acknowledge(from: [4])
        for _ in 1...2 { _ = await scene.server.teach(4) }
        await scene.wait(until: scene.simulation.now + .milliseconds(20))
        for _ in 1...2 {
          try runs.expect(
            await !scene.server.teach(5), "S4 had just caught up. S5 has acknowledged nothing.",
            [Fact("teach(S5)", "true")], reference: "false")
        }
      }
    }

    Check("10.4.under-load", "A distant newcomer joins after a fast round.") { runs in
      // A client may retry far more slowly than a round takes.
      for retry in [20, 700] {
        try verifyJoinUnderLoad(runs, roundTrip: 60, retryingEvery: retry, expectingJoin: true)
      }
    }.advising(
      "under steady writes, a server that's farther away than the others never gets to join. The "
        + "chapter's text explains how to catch up in rounds.")
  }

  /// S1 commits an entry every 10 ms with two nearby followers, while a client asks to add S4.
  private static func verifyJoinUnderLoad(
    _ runs: CheckContext, roundTrip: Int, retryingEvery retry: Int = 20, expectingJoin: Bool
  ) throws {
    let followers = ModelFollowers([2, 3, 4])
    try runs.withServer(State.self, disk: DiskContents()) { message, peer in
      await followers.replying(after: peer == 4 ? roundTrip : 3)(message, peer)
    } _: { scene in
      await scene.makeLeader()
      var hasJoined = false
      for time in stride(from: 10, through: 1_500, by: 10) where !hasJoined {
        await scene.propose(1)
        await scene.run(until: .milliseconds(time))
        if time >= 100, (time - 100).isMultiple(of: retry) {
          hasJoined = await scene.requestChange(to: [1, 2, 3, 4])
        }
      }
      try runs.expect(
        hasJoined == expectingJoin,
        "S1 commits an entry every 10 ms. A round trip to S4 takes \(roundTrip) ms, and the "
          + "minimum election timeout is 150 ms.",
        [Fact("S1", hasJoined ? "added S4" : "refused to add S4")],
        reference: expectingJoin ? "adds S4" : "refuses")
    }
  }
}
