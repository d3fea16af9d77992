internal import Contracts
internal import Grading
internal import Platform
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Synchronization
internal import Tracing

/// Work of a known size for clusters that replicate, so that their pace can be measured.
extension ReplicationChecks {
  /// Runs `runs` clusters of so many servers for `seconds` virtual seconds each, with clients,
  /// faults and every invariant.
  static func churn(_ runs: Int, servers: Int, seconds: Int) throws {
    for seed in 1...UInt64(max(runs, 1)) {
      let end = Duration.seconds(seconds)
      let run = ClusterRun(
        serverTypes(servers), seed: seed, plan: .seeded(seed, servers: servers, until: end),
        duration: end, limits: SimulationLimits(maxSteps: .max))
      try requireNoViolations(
        run.outcome { cluster in
          let clients = ClientPool(of: cluster, seed: seed)
          await cluster.run(for: end)
          await clients.stop()
        })
    }
  }

  /// Hands `commands` commands to the leader of so many servers, fifty a virtual millisecond, and
  /// runs until all of them have been read from every server.
  static func replicate(_ commands: Int, servers: Int) throws {
    let isDone = Mutex(false)
    let run = ClusterRun(
      serverTypes(servers), seed: 1, duration: .zero, limits: SimulationLimits(maxSteps: .max))
    try requireNoViolations(
      run.outcome { cluster in
        await cluster.wait(atMost: .seconds(5)) { $0.liveness.agreement != nil }
        guard let leader = cluster.liveness.agreement?.leader else { return }
        for number in 1...max(commands, 1) {
          let put = KeyValue.Operation.put(key: "\(number % 100)", value: "\(number)")
          await cluster.propose(put.command, at: leader)
          if number.isMultiple(of: 50) { await cluster.run(for: .milliseconds(1)) }
        }
        let last = LogIndex(commands)
        let ends = await cluster.wait(atMost: .seconds(60)) { cluster in
          cluster.servers.allSatisfy { cluster.lastApplied(by: $0) ?? 0 >= last }
        }
        isDone.withLock { $0 = ends }
      })
    guard isDone.withLock({ $0 }) else {
      throw WorkbookError("Not all of the \(commands) commands were read everywhere.")
    }
  }

  /// The first `count` events of five servers with clients, so that a long run can be drawn.
  static func trace(events count: Int) throws -> Trace {
    var options = ClusterOptions()
    options.isTraced = true
    let run = ClusterRun(
      serverTypes(5), seed: 1, duration: .zero, options: options,
      limits: SimulationLimits(maxSteps: .max))
    let outcome = try run.outcome { cluster in
      let clients = ClientPool(of: cluster, seed: 1)
      // Five servers and their clients make more than a thousand events a second.
      await cluster.run(for: .milliseconds(max(count, 1)))
      await clients.stop()
    }
    try requireNoViolations(outcome)
    var trace = Trace(
      header: Trace.Header(chapter: 4, servers: 5, seed: 1, scenario: "none"),
      events: outcome.events)
    guard trace.events.count >= count else {
      throw WorkbookError("The run has \(trace.events.count) events, and not \(count).")
    }
    trace.events = Array(trace.events.prefix(count))
    return trace
  }

  private static func serverTypes(_ servers: Int) -> [any RaftServer.Type] {
    Array(repeating: State.self, count: servers)
  }

  private static func requireNoViolations(_ outcome: ClusterOutcome) throws {
    if let broken = outcome.violations.first { throw WorkbookError(broken.summary) }
    if let misuse = outcome.misuses.first { throw WorkbookError(misuse.summary) }
  }
}
