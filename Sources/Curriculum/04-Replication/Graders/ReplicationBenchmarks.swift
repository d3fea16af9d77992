internal import Contracts
internal import Platform
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Synchronization
internal import Tracing

/// Fixed workloads for measuring the simulator's speed.
extension ReplicationChecks {
  /// Simulates `runs` clusters for `seconds` virtual seconds each, with clients and faults,
  /// checking every invariant.
  static func runChurn(runs: Int, servers: Int, seconds: Int) throws {
    for seed in 1...UInt64(max(runs, 1)) {
      let end = Duration.seconds(seconds)
      let run = ClusterRun(
        serverTypes(servers), seed: seed, plan: .seeded(seed, servers: servers, until: end),
        duration: end, limits: SimulationLimits(maxSteps: .max))
      try requireNoViolations(
        run.outcome { cluster in
          let clients = ClientPool(cluster: cluster, seed: seed)
          await cluster.run(for: end)
          await clients.stop()
        })
    }
  }

  /// Proposes the given number of commands, 50 per virtual millisecond, and runs until every server
  /// has applied them all.
  static func replicate(commands: Int, servers: Int) throws {
    let isDone = Mutex(false)
    let run = ClusterRun(
      serverTypes(servers), seed: 1, duration: .zero, limits: SimulationLimits(maxSteps: .max))
    try requireNoViolations(
      run.outcome { cluster in
        await cluster.wait(atMost: .seconds(5)) { $0.liveness.agreement != nil }
        guard let leader = cluster.liveness.agreement?.leader else { return }
        for number in 1...max(commands, 1) {
          let put = KeyValue.Operation.put(key: "\(number % 100)", value: "\(number)")
          await cluster.propose(put.command, to: leader)
          if number.isMultiple(of: 50) { await cluster.run(for: .milliseconds(1)) }
        }
        let lastIndex = LogIndex(commands)
        let didFinish = await cluster.wait(atMost: .seconds(60)) { cluster in
          cluster.servers.allSatisfy { cluster.lastApplied(by: $0) ?? 0 >= lastIndex }
        }
        isDone.withLock { $0 = didFinish }
      })
    guard isDone.withLock({ $0 }) else {
      throw WorkbookError("Not every server applied all \(commands) commands.")
    }
  }

  /// Returns the first `count` events of a five-server run, to test the rendering of long traces.
  static func trace(eventCount count: Int) throws -> Trace {
    var options = ClusterOptions()
    options.isTraced = true
    let run = ClusterRun(
      serverTypes(5), seed: 1, duration: .zero, options: options,
      limits: SimulationLimits(maxSteps: .max))
    let outcome = try run.outcome { cluster in
      let clients = ClientPool(cluster: cluster, seed: 1)
      // Five servers and their clients produce over 1,000 events per second.
      await cluster.run(for: .milliseconds(max(count, 1)))
      await clients.stop()
    }
    try requireNoViolations(outcome)
    var trace = Trace(
      header: Trace.Header(chapter: 4, servers: 5, seed: 1, scenario: "none"),
      events: outcome.events)
    guard trace.events.count >= count else {
      throw WorkbookError("The run produced only \(trace.events.count) of \(count) events.")
    }
    trace.events = Array(trace.events.prefix(count))
    return trace
  }

  private static func serverTypes(_ servers: Int) -> [any ServerContract.Type] {
    Array(repeating: State.self, count: servers)
  }

  private static func requireNoViolations(_ outcome: ClusterOutcome) throws {
    if let violation = outcome.violations.first { throw WorkbookError(violation.summary) }
    if let misuse = outcome.misuses.first { throw WorkbookError(misuse.summary) }
  }
}
