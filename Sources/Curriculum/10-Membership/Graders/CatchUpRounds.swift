internal import Contracts
internal import Lab
internal import Raft
internal import RaftLab
internal import Simulator

/// 10.4: a newcomer catches up in rounds, because under load it never has the very last entry.
extension MembershipChecks {
  @Checks static var catchUpRounds: [Check] {
    Checks.all(calling: "teach(newcomer)", section: "dissertation, §4.2.1")

    Check("10.4.waits", "A newcomer whose rounds take longer than an election timeout waits.") {
      runs in
      try underLoad(runs, roundTrip: 400, expectingJoin: false)
    }

    Check("10.4.under-load", "A distant newcomer joins after a fast round.") { runs in
      // A client may retry far more slowly than a round takes.
      for retry in [20, 700] {
        try underLoad(runs, roundTrip: 60, retryingEvery: retry, expectingJoin: true)
      }
    }.advising(
      "under steady writes, a server that's farther away than the others never gets to join. The "
        + "chapter's text explains how to catch up in rounds.")
  }

  /// S1 commits an entry every 10 ms with two nearby followers, while a client asks to add S4.
  private static func underLoad(
    _ runs: CheckRuns, roundTrip: Int, retryingEvery retry: Int = 20, expectingJoin: Bool
  ) throws {
    let followers = Followers([2, 3, 4])
    try runs.play(State.self, disk: DiskContents()) { message, peer in
      await followers.answering(after: peer == 4 ? roundTrip : 3)(message, peer)
    } _: { scene in
      await scene.lead()
      var hasJoined = false
      for time in stride(from: 10, through: 1_500, by: 10) where !hasJoined {
        await scene.propose(1)
        await scene.run(until: .milliseconds(time))
        if time >= 100, (time - 100).isMultiple(of: retry) {
          hasJoined = await scene.ask(for: [1, 2, 3, 4])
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
