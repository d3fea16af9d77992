internal import Contracts
package import Grading
internal import Linearizability
package import Raft
package import RaftTesting
internal import Simulator
internal import Tracing

extension ClusterHarness {
  /// Restarts every server and heals the network, and then expects the cluster to converge.
  package func recover(
    _ when: String = "after all faults were repaired", rule: Rule? = nil
  ) async throws {
    for id in servers {
      cluster.apply(.restart(id))
      cluster.apply(.resume(id))
    }
    cluster.apply(.heal)
    cluster.apply(.conditions(.reliable))
    try await expectConvergence(when, on: servers, rule: rule)
  }

  /// Expects `servers` to apply a new command, retrying if the leader changes.
  package func expectConvergence(
    _ when: String, on servers: [ServerID], rule: Rule? = nil
  ) async throws {
    let limit = electionTimeLimit + catchUpTimeLimit(entries: maxLogLength)
    let end = cluster.now + limit
    var attempts = 0
    while cluster.now < end, !cluster.hasFailures {
      attempts += 1
      let leader = try await waitForLeader(when, rule: rule)
      let proposal = await cluster.propose(Command("last write \(attempts)"), to: leader)
      guard case .accepted(let index, let term)? = proposal else {
        await cluster.run(for: .milliseconds(10))
        continue
      }
      // Retry only if a running server has a higher term. A crashed server's term doesn't matter.
      await cluster.wait(atMost: end - cluster.now) { cluster in
        servers.contains { cluster.state(of: $0)?.currentTerm ?? 0 > term }
          || cluster.serversMissing(index, term: term, among: servers).isEmpty
      }
      if cluster.serversMissing(index, term: term, among: servers).isEmpty { return }
    }
    throw (rule ?? properties.recovery).violation(
      "The cluster still hadn't recovered \(ResultFormatter.describe(limit)) \(when).", serverFacts,
      expected: "a new command applied on \(servers.listed)",
      actual: "at least one of them hadn't applied it")
  }

  /// Runs clients during `body`, and checks that their history is linearizable.
  ///
  /// After the clients stop and `finish` returns, one client reads every key.
  ///
  /// - Returns: Lines that summarize the clients' results.
  package func withClients(
    _ workload: ClientWorkload = ClientWorkload(), rule: Rule? = nil,
    _ body: () async throws -> Void, then finish: () async throws -> Void = {}
  ) async throws -> [String] {
    let start = cluster.now
    let clients = ClientPool(cluster: cluster, workload: workload, seed: seed)
    try await body()
    await clients.stop()
    let seconds = Double(max((cluster.now - start).nanoseconds, 1)) / 1e9
    try await finish()
    await clients.readAllKeys()
    let counts = clients.history.counts
    // A history with no responses would be trivially linearizable.
    guard counts.ok > 0 else {
      throw properties.agreement.violation(
        "No client ever got a response.", serverFacts, expected: "at least 1 completed operation",
        actual: "0 completed operations")
    }
    let throughput = (Double(counts.ok) / seconds * 10).rounded() / 10
    let summary =
      "\(workload.clientCount) clients: \(counts.ok) operations completed "
      + "(\(ResultFormatter.describe(throughput)) per virtual second), "
      + "\(counts.unknown) with an unknown outcome, \(counts.failed) rejected."
    switch LinearizabilityChecker.result(for: clients.history) {
    case .linearizable: return [summary]
    case .undecided(let key):
      return [summary, "Linearizability is undecided: \(key) has too many orderings to check."]
    case .violated(let violation):
      throw (rule ?? properties.linearizability).violation(violation)
    }
  }
}
