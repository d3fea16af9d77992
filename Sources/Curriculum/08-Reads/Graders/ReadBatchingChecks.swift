internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// Step 8.8: a steady stream of reads shares rounds of heartbeats.
extension ReadsChecks {
  @Checks static var readBatchingChecks: [Check] {
    Check(
      "8.8.one-round",
      "Concurrent leadership checks share a round of heartbeats. The step counts as unwritten if "
        + "they take turns or send too many, or if a lone one waits for the next regular round. "
        + "It may do that while another read is waiting for its index to be applied.",
      section: "§8", call: "confirmLeadership()"
    ) { check in
      try check.runOnce { simulation in
        let harness = await ServerHarness<State>.leader(
          in: simulation, replyDelay: .milliseconds(20))
        await harness.run(until: .milliseconds(75))
        let singleProbe = harness.leadershipProbe
        await harness.run(until: .milliseconds(98))
        // By now, a round that the call started has finished, but the next regular round hasn't.
        let startsRoundImmediately = singleProbe.result == true
        let earlierCount = harness.network.sentRPCs.count
        var probes: [LeadershipProbe] = []
        for _ in 1...100 {
          probes += [harness.leadershipProbe, harness.leadershipProbe]
          await harness.run(for: .milliseconds(1))
        }
        await harness.run(for: .milliseconds(120))
        let promptCount: Int = probes.count { $0.result == true }
        let heartbeats: Int = harness.network.sentRPCs[earlierCount...].count { $0.peer == 2 }
        // Calls that take turns need a round each, which is slow but correct.
        for _ in probes where probes.contains(where: { $0.result == nil }) {
          await harness.run(for: .milliseconds(100))
        }
        let confirmedCount = probes.count { $0.result == true }
        try check.expect(
          confirmedCount == 200,
          "Some leadership checks never succeeded, although both peers kept replying.",
          [Fact("history", "two calls per millisecond for 100 ms; peers reply in 20 ms")],
          expected: "200 confirmed", actual: "\(confirmedCount) confirmed")
        // A server that doesn't batch is still correct, so report the step as not implemented.
        if heartbeats > 30 {
          throw IncompleteStep(
            "For 200 reads in 100 ms, S1 sent S2 \(heartbeats) heartbeats. This step allows 30.")
        }
        if promptCount < probes.count {
          throw IncompleteStep(
            "Of 200 reads, \(probes.count - promptCount) were still waiting 120 ms after the last "
              + "one began, so they didn't all share the next round.")
        }
        if !startsRoundImmediately {
          throw IncompleteStep(
            "Reads share rounds, but a lone read didn't start one. It was still waiting after "
              + "23 ms, although peers reply in 20 ms.")
        }
      }
    }
  }
}
