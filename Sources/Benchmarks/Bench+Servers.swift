internal import CLI
internal import ClusterTools
internal import Contracts
internal import Foundation
internal import Grading
internal import Platform

/// What servers as processes of their own do in a second, and how soon they are back.
extension Bench {
  /// Clusters of the reference on this machine, which they share with the clients.
  func realServers() async throws -> [Metric] {
    var figures: [Metric] = []
    for servers in [3, 5] {
      figures += try await withCluster(of: servers, Self.replication) { fleet in
        var figures: [Metric] = []
        for clients in servers == 3 ? [1, 10, 100, 1_000] : [1, 1_000] where hasRedisBenchmark {
          figures += try await writes(to: fleet, by: clients)
        }
        guard servers == 3 else { return figures }
        figures.append(try await livePageLatency(in: fleet))
        figures.append(try await failover(in: fleet))
        return hasRedisBenchmark ? figures + (try await restart(in: fleet)) : figures
      }
    }
    return figures + [try await highLatencyJoin()]
  }

  /// Runs servers of a chapter's reference while `body` runs.
  func withCluster<Result: Sendable>(
    of servers: Int, _ chapter: Chapter, holdsBackLastServer: Bool = false,
    _ body: (LocalCluster) async throws -> Result
  ) async throws -> Result {
    let plan = LocalCluster.Plan(
      chapter: chapter, target: .solution, servers: servers,
      folder: context.url(".workbook/bench"), root: context.root,
      holdsBackLastServer: holdsBackLastServer)
    let fleet = try LocalCluster(plan, runner: try await runner(of: chapter))
    return try await fleet.run { try await body(fleet) }
  }

  /// Values of 256 bytes, each confirmed by a majority of disks before the client goes on.
  private func writes(to fleet: LocalCluster, by clients: Int) async throws -> [Metric] {
    let before = diskUsage(of: fleet)
    // More clients get more done in the same time.
    let line = Workload(clients: clients, valueSize: 256, count: min(60_000, 3_000 * clients))
    let writes = try await benchmark(line, on: fleet)
    let after = diskUsage(of: fleet)
    let fsyncs = max(1, after.fsyncs - before.fsyncs)
    let time = (after.milliseconds - before.milliseconds) / Double(fsyncs)
    let label = clients == 1 ? "client" : "clients"
    return [
      Metric("writes, \(fleet.plan.servers) servers, \(clients) \(label)", .rate(writes.perSecond)),
      Metric(
        "  latency", .milliseconds(writes.medianLatency, label: "median"),
        .milliseconds(writes.p99Latency, label: "p99")),
      Metric(
        "  the leader's disk", .init(number: Double(fsyncs), unit: "fsyncs"),
        .milliseconds(time, label: "each"),
        .init(
          number: Double(line.count) / Double(fsyncs), unit: "writes", label: "batch", digits: 1)),
    ]
  }

  /// What the leader has had its disk do so far.
  private func diskUsage(of fleet: LocalCluster) -> (fsyncs: Int, milliseconds: Double) {
    let leader = fleet.statuses.filter(\.isLeader).max { $0.term < $1.term }
    guard let storage = leader?.storage else { return (0, 0) }
    return (storage.fsyncs, storage.fsyncMilliseconds["mean", default: 0] * Double(storage.fsyncs))
  }

  /// Writes until it is acknowledged, and returns the server that did so.
  @discardableResult
  func write(_ value: String, to fleet: LocalCluster) async throws -> Int {
    let client = StoreClient(ports: fleet.clientPorts)
    let deadline = ContinuousClock.now + .seconds(30)
    while ContinuousClock.now < deadline {
      for server in fleet.running {
        let reply = client.send(
          .put(key: "bench", value: value), port: fleet.clientPorts[server - 1],
          timeout: .seconds(6))
        if reply == .answered(.done) { return server }
      }
      try await Task.sleep(for: .milliseconds(5))
    }
    throw WorkbookError("No server has acknowledged a write within 30 s.")
  }

  /// The leader is killed: how soon another one acknowledges writes, the median of five.
  private func failover(in fleet: LocalCluster) async throws -> Metric {
    var times: [Duration] = []
    for number in 1...5 {
      let leader = try await write("before \(number)", to: fleet)
      let start = ContinuousClock.now
      try await fleet.kill(leader)
      try await write("after \(number)", to: fleet)
      times.append(ContinuousClock.now - start)
      try await fleet.restart(leader)
    }
    return Metric("failover after the leader is killed, median", .seconds(times.sorted()[2]))
  }

  /// A server that starts again with the long log that all the writes have left: how soon it has
  /// applied all of it.
  private func restart(in fleet: LocalCluster) async throws -> [Metric] {
    let leader = try await write("last", to: fleet)
    guard let server = fleet.running.first(where: { $0 != leader }) else {
      throw WorkbookError("Only one server is left.")
    }
    let last = fleet.statuses.compactMap(\.lastIndex).max() ?? 0
    try await fleet.kill(server)
    let start = ContinuousClock.now
    try await fleet.restart(server)
    while fleet.status(of: server)?.lastApplied ?? 0 < last,
      ContinuousClock.now - start < .seconds(30)
    {
      try await Task.sleep(for: .milliseconds(5))
    }
    let time = ContinuousClock.now - start
    guard time < .seconds(30) else {
      throw WorkbookError("S\(server) didn't catch up within 30 s.")
    }
    let memory = fleet.statuses.compactMap(\.memory).max() ?? 0
    guard memory > 0 else { throw WorkbookError("No server says how much memory it takes.") }
    return [
      Metric("restart and apply \(last) entries", .seconds(time)),
      Metric("memory of a server with that log", .megabytes(memory), target: .under(150)),
    ]
  }
}
