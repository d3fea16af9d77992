internal import Contracts
internal import Grading
internal import RaftTesting
internal import Simulator

/// A call to `confirmLeadership` that runs in the background.
struct LeadershipProbe: Sendable {
  fileprivate let results: TaskResults<Bool> = TaskResults()

  /// The call's result, or nil if it's still waiting.
  var result: Bool? { results[1] }
}

extension ServerHarness where State: ReadsContract {
  /// Returns a harness in which S1 has just been elected, and both of its peers reply.
  static func leader(in simulation: Simulation, lease: Duration? = nil, replyDelay: Duration) async
    -> ServerHarness
  {
    let harness = ServerHarness(simulation, servers: 3, lease: lease) { _, _ in
      .heartbeat(success: true, after: replyDelay)
    }
    await harness.makeLeader()
    return harness
  }

  var leadershipProbe: LeadershipProbe {
    let probe = LeadershipProbe()
    simulation.record("client", "calls confirmLeadership()")
    simulation.spawn {
      let result = await server.confirmLeadership()
      simulation.record("client", "confirmLeadership(): \(result)")
      probe.results[1] = result
    }
    return probe
  }
}
