import Contracts
import Raft
import Simulator
import Testing

@testable import RaftTesting

/// Tests which of a leader's requests a harness objects to, and its ending.
@Suite(.concurrent) struct HarnessLeadershipTests {
  private typealias Harness = ServerHarness<ModelNode>

  /// Runs `body` after S1 has led term 1 and stepped down in term 5. Its peers are unreachable.
  private func afterStepDown(
    _ body: @escaping @Sendable (Harness) async -> Finding?
  ) throws -> String? {
    try Simulation(schedule: .inOrder).run { simulation in
      let harness = Harness(simulation, servers: 3) { _, _ in .unreachable() }
      await harness.makeLeader()
      await harness.deliverTerm5VoteRequest()
      return await body(harness)?.summary
    }
  }

  private func objection(
    to request: AppendEntries, after delay: Duration = .zero
  ) throws -> String? {
    try afterStepDown { harness in
      await harness.wait(for: delay)
      _ = try? await harness.network.send(request, to: 2)
      return await harness.findRequestSentWithoutLeading()
    }
  }

  @Test func `a request that a leader built may go out just after it steps down`() throws {
    #expect(try objection(to: AppendEntries(term: 1, leaderID: 1)) == nil)
  }

  @Test func `a request must carry a term that its sender won`() throws {
    #expect(
      try objection(to: AppendEntries(term: 5, leaderID: 1))
        == "S1 sent S2 a leader's request for term 5, which it never won.")
  }

  @Test(arguments: [
    AppendEntries(term: 1, leaderID: 1, entries: [LogEntry(term: 5, command: "a")]),
    AppendEntries(term: 1, leaderID: 1, leaderCommit: 1),
  ])
  func `a request must not have contents from after its term`(_ request: AppendEntries) throws {
    #expect(
      try objection(to: request)
        == "S1 sent S2 a request for term 1 that it built after it had stepped down.")
  }

  @Test func `a request must not go out long after the step-down`() throws {
    #expect(
      try objection(to: AppendEntries(term: 1, leaderID: 1), after: .milliseconds(40))
        == "S1 sent S2 a request for term 1, 40 ms after it had stepped down.")
  }

  @Test func `a request may wait any time if there's no limit`() throws {
    let summary: String? = try afterStepDown { harness in
      await harness.wait(for: .seconds(1))
      _ = try? await harness.network.send(AppendEntries(term: 1, leaderID: 1), to: 2)
      return harness.findRequestSentWithoutLeading(given: await harness.server.report, grace: nil)
    }
    #expect(summary == nil)
  }

  @Test func `a correct server wins again, reaches its peers and serves a client`() throws {
    let summary: String? = try afterStepDown { harness in
      if let finding = await harness.findLostAbility() { return finding }
      if let finding = await harness.findUnservedClient("put a 1") { return finding }
      return await harness.findRequestSentWithoutLeading()
    }
    #expect(summary == nil)
  }

  @Test func `a server whose election timer has stopped can't win`() throws {
    let summary: String? = try afterStepDown { harness in
      harness.timers.election.stop()
      return await harness.findLostAbility()
    }
    #expect(summary?.hasPrefix("Every peer was ready to vote for S1, but it won no") == true)
  }
}
