internal import ClusterTools
internal import Contracts
internal import Feedback
internal import Grading
internal import Platform

extension Bench {
  /// Measures clusters of the reference solution. Servers and clients all run on this machine.
  func clusterMetrics() async throws -> [Metric] {
    var metrics: [Metric] = []
    for servers in [3, 5] {
      metrics += try await withCluster(serverCount: servers, Self.replicationChapter) { cluster in
        var metrics: [Metric] = []
        for clients in servers == 3 ? [1, 10, 100, 1_000] : [1, 1_000] where hasRedisBenchmark {
          metrics += try await writeMetrics(for: cluster, clients: clients)
        }
        guard servers == 3 else { return metrics }
        metrics += [try await livePageLatency(in: cluster), try await failoverTime(in: cluster)]
        return hasRedisBenchmark ? metrics + (try await restartMetrics(for: cluster)) : metrics
      }
    }
    return metrics + [try await highLatencyJoin()]
  }

  /// Calls `body` with a running cluster of the chapter's reference solution.
  func withCluster<Result: Sendable>(
    serverCount servers: Int, _ chapter: Chapter, startsLastServerLate: Bool = false,
    _ body: (LocalCluster) async throws -> Result
  ) async throws -> Result {
    let plan = LocalCluster.Plan(
      chapter: chapter, target: .solution, serverCount: servers,
      folder: context.url(".workbook/bench"), root: context.root,
      startsLastServerLate: startsLastServerLate)
    let cluster = try LocalCluster(plan, runner: try await runner(for: chapter))
    return try await cluster.run { try await body(cluster) }
  }

  /// Measures 256-byte writes. Each client waits until its write is durable on a quorum.
  private func writeMetrics(for cluster: LocalCluster, clients: Int) async throws -> [Metric] {
    let totalsBefore = fsyncTotals(of: cluster)
    // Scale the request count with the number of clients, so that all runs take a similar time.
    let workload = Workload(
      clientCount: clients, valueSize: 256, requestCount: min(60_000, 3_000 * clients))
    let writes = try await benchmark(workload, on: cluster)
    let totalsAfter = fsyncTotals(of: cluster)
    let fsyncs = max(1, totalsAfter.fsyncs - totalsBefore.fsyncs)
    let fsyncTime = (totalsAfter.milliseconds - totalsBefore.milliseconds) / Double(fsyncs)
    let load = "\(cluster.plan.serverCount) servers, \(clients) client\(clients == 1 ? "" : "s")"
    let batchSize = Double(workload.requestCount) / Double(fsyncs)
    return [
      Metric("writes, \(load)", .rate(writes.requestsPerSecond)),
      Metric(
        "  latency", .milliseconds(writes.medianLatency, label: "median"),
        .milliseconds(writes.p99Latency, label: "p99")),
      Metric(
        "  the leader's disk", .init(number: Double(fsyncs), unit: "fsyncs"),
        .milliseconds(fsyncTime, label: "each"),
        .init(number: batchSize, unit: "writes", label: "batch", digits: 1)),
    ]
  }

  /// Returns the number and total duration of the leader's fsyncs so far.
  private func fsyncTotals(of cluster: LocalCluster) -> (fsyncs: Int, milliseconds: Double) {
    let leader = cluster.statuses.filter(\.isLeader).max { $0.term < $1.term }
    guard let storage = leader?.storage else { return (0, 0) }
    return (storage.fsyncs, storage.fsyncMilliseconds["mean", default: 0] * Double(storage.fsyncs))
  }

  /// Retries a write until it's acknowledged, and returns the server that acknowledged it.
  @discardableResult
  func write(_ value: String, to cluster: LocalCluster) async throws -> Int {
    let client = StoreClient(ports: cluster.clientPorts)
    let deadline = ContinuousClock.now + .seconds(30)
    while ContinuousClock.now < deadline {
      for server in cluster.runningServers {
        let port = cluster.clientPorts[server - 1]
        let result = client.send(.put(key: "bench", value: value), port: port, timeout: .seconds(6))
        if result == .answered(.done) { return server }
      }
      try await Task.sleep(for: .milliseconds(5))
    }
    throw WorkbookError("No server acknowledged a write within 30 s.")
  }

  /// Measures the median time from killing the leader to the next acknowledged write.
  private func failoverTime(in cluster: LocalCluster) async throws -> Metric {
    var times: [Duration] = []
    for number in 1...5 {
      let leader = try await write("before \(number)", to: cluster)
      let start = ContinuousClock.now
      try await cluster.kill(leader)
      try await write("after \(number)", to: cluster)
      times.append(ContinuousClock.now - start)
      try await cluster.restart(leader)
    }
    return Metric(
      "failover after the leader is killed, median", .seconds(times.median), table: "Failures")
  }

  /// Measures how long a restarted server takes to apply the log left by the earlier benchmarks.
  private func restartMetrics(for cluster: LocalCluster) async throws -> [Metric] {
    let leader = try await write("last", to: cluster)
    guard let server = cluster.runningServers.first(where: { $0 != leader }) else {
      throw WorkbookError("Only one server is left.")
    }
    let lastIndex = cluster.statuses.compactMap(\.lastIndex).max() ?? 0
    try await cluster.kill(server)
    let start = ContinuousClock.now
    try await cluster.restart(server)
    while cluster.status(of: server)?.lastApplied ?? 0 < lastIndex, .now - start < .seconds(30) {
      try await Task.sleep(for: .milliseconds(5))
    }
    let time = ContinuousClock.now - start
    if time >= .seconds(30) { throw WorkbookError("S\(server) didn't catch up within 30 s.") }
    let memory = cluster.statuses.compactMap(\.memory).max() ?? 0
    guard memory > 0 else { throw WorkbookError("No server reported its memory use.") }
    return [
      Metric("restart and apply \(lastIndex) entries", .seconds(time)),
      Metric("peak memory of a server", .megabytes(memory), target: .under(150), table: "Memory"),
    ]
  }
}
