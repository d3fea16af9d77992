package import Contracts
internal import Grading
package import Raft
internal import Simulator
internal import Tracing

// The ending of a history. A lock that's never released, or a task that has quit, violates no
// safety property, and shows only when the server is asked to work again.
extension ServerHarness {
  /// Repairs the network, and returns the first thing that the server can no longer do.
  ///
  /// A server that leads must reach every peer, and is then deposed. In any case, it must win an
  /// election through its own timer and RPCs, and reach every peer in that term. If the result is
  /// nil, the server is the leader, so a check can go on to `findUnservedClient(_:)`.
  ///
  ///     try history.expect(no: await harness.findLostAbility(), .stillWorks)
  ///
  /// This replaces the peers' script and runs both timers, so nothing else may drive the server.
  /// For a different ending, call the parts yourself.
  ///
  /// - Parameter members: The other servers in the configuration, or nil for all of the peers.
  package func findLostAbility(members: [ServerID]? = nil) async -> Finding? {
    await repairNetwork()
    let report: ServerReport = await server.report
    if report.role == .leader {
      if let finding = await findUnreachedPeer(among: members) { return finding }
      guard let successor = (members ?? peers).first else { return nil }
      let log: Log = await log
      await deliver(
        AppendEntries(
          term: report.currentTerm.next, leaderID: successor, prevLogIndex: log.lastIndex,
          prevLogTerm: log.lastTerm))
    }
    if let finding = await findFailureToWin() { return finding }
    return await findUnreachedPeer(among: members)
  }

  /// Makes every peer grant and acknowledge every request, and waits for the RPCs in flight to end.
  ///
  /// The wait lasts at most a second. The heartbeat timer runs, but the election timer doesn't.
  package func repairNetwork() async {
    let start: Duration = simulation.now
    network.replaceScript { message, _ in .agreeing(with: message, after: .milliseconds(2)) }
    simulation.record("network", "from now on, every peer replies within 2 ms")
    while simulation.now < start + .seconds(1),
      network.sentRPCs.contains(where: { $0.time <= start && $0.isInFlight })
    {
      await run(for: .milliseconds(50), pollInterval: .milliseconds(5))
    }
    await simulation.waitUntilIdle()
  }

  /// Fires the election timer every 200 ms while it's running, and expects a win within `limit`.
  package func findFailureToWin(within limit: Duration = .seconds(2)) async -> Finding? {
    let deadline: Duration = simulation.now + limit
    // A server may ignore a timeout that comes sooner after it last heard from a leader.
    var timeout: Duration = simulation.now + .milliseconds(200)
    var report: ServerReport = await server.report
    while report.role != .leader, simulation.now < deadline {
      await run(until: timeout, pollInterval: .milliseconds(5))
      timeout += .milliseconds(200)
      report = await server.report
      guard report.role != .leader, timers.election.isRunning else { continue }
      fireElectionTimer()
      await run(for: .milliseconds(20))
      report = await server.report
    }
    noteRole(in: report)
    if report.role == .leader { return nil }
    return Finding(
      summary: "Every peer was ready to vote for \(id), but it won no election within "
        + "\(ResultFormatter.describe(limit)).",
      facts: [Fact("election timer", timers.election.isRunning ? "running" : "not running")],
      expected: "leader", actual: "\(report.role.rawValue) in term \(report.currentTerm)")
  }

  /// Runs the leader for two heartbeat intervals, and expects it to send to every peer in its term.
  ///
  /// - Parameter members: The other servers in the configuration, or nil for all of the peers.
  package func findUnreachedPeer(among members: [ServerID]? = nil) async -> Finding? {
    let term: Term = await server.report.currentTerm
    let start: Int = network.sentRPCs.count
    await run(for: .milliseconds(110), pollInterval: .milliseconds(5))
    let requests: [SentRPC<AnyMessage>] = network.sentRPCs[start...].filter {
      $0.message.term == term
        && ($0.message.base is AppendEntries || $0.message.base is InstallSnapshot)
    }
    let reached: Set<ServerID> = Set(requests.map(\.peer))
    let expected: [ServerID] = members ?? peers
    guard let peer = expected.first(where: { !reached.contains($0) }) else { return nil }
    return Finding(
      summary: "\(id) won term \(term), but sent \(peer) nothing for two heartbeat intervals.",
      facts: [], expected: "requests to \(expected.listed)",
      actual: reached.isEmpty ? "no requests" : "requests to \(reached.listed)")
  }

  /// Gives the leader a client's command, and expects it to be applied within `limit`.
  ///
  /// Call this after `findLostAbility(members:)`. The command goes to `serve`, so it can be a read.
  package func findUnservedClient(
    _ command: Command, within limit: Duration = .seconds(2)
  ) async -> Finding? where State: ReplicationContract {
    let outcome = SharedVariable<Contracts.Outcome?>(nil)
    let deadline: Duration = simulation.now + limit
    simulation.record("client", "submits \(command.quoted)")
    simulation.spawn { outcome.value = await server.serve(command) }
    while outcome.value == nil, simulation.now < deadline { await run(for: .milliseconds(10)) }
    if case .applied = outcome.value { return nil }
    return Finding(
      summary: "\(id) is the leader and every peer replies, but it didn't serve \(command.quoted).",
      facts: [], expected: "a result within \(ResultFormatter.describe(limit))",
      actual: outcome.value?.shortDescription ?? "no response")
  }
}
