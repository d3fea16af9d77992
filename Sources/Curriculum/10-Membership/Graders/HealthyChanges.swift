internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Tracing

/// Step 10.10: a joint change begins at any point in an election timeout, and every server replies.
extension MembershipChecks {
  static var healthyChanges: Check {
    .randomHistories(
      step: "10.10", historyStatement, call: Check.wholeServer, count: 12, length: 1,
      properties: [.healthyChange]
    ) { history in
      guard await hasJointQuorums(history.simulation) else { return }
      var rng: SeededGenerator = history.setup
      let harness = ServerHarness<State>(
        history.simulation, servers: 5, folder: SimulatedFolder(simulation: history.simulation),
        initialConfiguration: [1, 2, 3]
      ) { _, _ in .heartbeat(success: true, after: .milliseconds(11)) }
      history.recordSetup("cluster", "S1 leads S2 and S3; every server replies in 11 ms")
      await harness.runElection(voters: [2, 3])
      await harness.run(for: .milliseconds(150), pollInterval: .milliseconds(5))
      let term: Term = await harness.server.report.currentTerm
      let joint = Configuration(old: [1, 2, 3], new: rng.pick([1, 4, 5], [1, 4], [1, 2, 4, 5]))
      let result: ProposalResult = await harness.server.propose(joint.command)
      guard Situation.isReached("S1 accepts the change", if: result != .refused(leader: 1)) else {
        return
      }
      history.record("S1 appends “\(joint.command)”")
      for delay in [rng.pick(0, 5, 20, 60), 150, 150] {
        await harness.run(for: .milliseconds(delay), pollInterval: .milliseconds(5))
        history.record("\(delay) ms later, its election timer fires")
        harness.fireElectionTimer()
        await harness.wait(for: .milliseconds(1))
        let report: ServerReport = await harness.server.report
        try history.expect(
          .healthyChange, "S1 stopped leading, although every server replies promptly.",
          equal: ComparedValue("role", expected: .leader, actual: report.role),
          ComparedValue("currentTerm", expected: term, actual: report.currentTerm))
      }
    }
  }
}
