internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Tracing

/// Step 10.10: CheckQuorum, when only one half of a joint configuration at a time reaches S1.
extension MembershipChecks {
  static var oneHalfAtATime: Check {
    .randomHistories(step: "10.10", historyStatement, call: Check.wholeServer, count: 16, length: 1)
    {
      history in
      guard await hasJointQuorums(history.simulation) else { return }
      let reachable = SharedVariable<[ServerID]>([2])
      let folder = SimulatedFolder(simulation: history.simulation)
      let harness = ServerHarness<State>(
        history.simulation, servers: 5, folder: folder,
        initialConfiguration: [1, 2, 3]
      ) { _, peer in
        reachable.value.contains(peer)
          ? .heartbeat(success: true, after: .milliseconds(11)) : .unreachable()
      }
      await harness.runElection(voters: [2, 3])
      try await harness.server.persist()
      await harness.acknowledge(from: [2, 3])
      // Until S1 persists this entry, S2 and S4 can't commit it.
      folder.syncLatency = 1_000_000...1_000_000
      let joint = Configuration(old: [1, 2, 3], new: [1, 4, 5])
      _ = await harness.server.propose(joint.command)
      history.recordSetup(
        "configuration", "“\(joint.command)”, which S1's slow disk hasn't persisted yet")
      var rng: SeededGenerator = history.setup
      // S2 is in the old half, and S4 is in the new one.
      let turns: [ServerID] = rng.pick([2], [4], [2, 4], [4, 2])
      let periods: [[ServerID]] =
        [rng.pick([2, 4], [2, 4], [])] + (0..<4).map { [turns[$0 % turns.count]] }
      for period in periods where await harness.server.report.role == .leader {
        reachable.value = period
        history.record("S1 hears from \(period.listed), and then its election timer fires")
        harness.fireHeartbeatTimer()
        await harness.wait(for: .milliseconds(30))
        harness.fireElectionTimer()
        await harness.wait(for: .milliseconds(1))
      }
      let report: ServerReport = await harness.server.report
      let isJoint: Bool =
        report.log[report.log.lastIndex]?.command == joint.command
        && report.commitIndex < report.log.lastIndex
      guard Situation.isReached("the joint entry stays uncommitted", if: isJoint) else { return }
      // A leader may wait for its disk before it steps down.
      await harness.wait(for: .seconds(10))
      try await history.expect(
        harness.server.report.role != .leader, .jointCheckQuorum,
        "S1 kept leading, although only one half replied before each of its last four timeouts.",
        expected: "S1 steps down", actual: "S1 is the leader")
    }
  }
}
