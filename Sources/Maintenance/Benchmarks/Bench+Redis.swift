internal import ClusterTools
internal import Contracts
internal import Curriculum
internal import Feedback
internal import Foundation
internal import Grading
internal import Networking
internal import Platform

/// The results of a `redis-benchmark` run against either the workbook's servers or Redis.
struct RedisBenchmarkResult: Hashable {
  let requestsPerSecond: Double
  /// Latencies in milliseconds.
  let medianLatency, p99Latency: Double

  /// Parses the output of `redis-benchmark --csv`.
  init?(_ lines: [String]) {
    let table = lines.map { $0.replacing("\"", with: "").split(separator: ",") }
    guard let names = table.first(where: { $0.first == "test" }),
      let values = table.last(where: { $0.count == names.count }), values != names
    else { return nil }
    func value(_ name: Substring) -> Double? {
      names.firstIndex(of: name).flatMap { Double(values[$0]) }
    }
    guard let rate = value("rps"), let median = value("p50_latency_ms"),
      let p99 = value("p99_latency_ms")
    else { return nil }
    (requestsPerSecond, medianLatency, p99Latency) = (rate, median, p99)
  }
}

/// A cluster's requests per second, and the CPU time for each request.
struct Throughput {
  let rate: Double
  let clientCPUTime, serverCPUTime: Duration

  /// Returns the servers' CPU time as a multiple of the client's, which factors out most noise.
  func cpuMetric(of cluster: String, limit: Double) -> Metric {
    Metric(
      "CPU time per write, \(cluster)", .ratio(serverCPUTime / clientCPUTime, to: "the client's"),
      .init(number: serverCPUTime / .microseconds(1), unit: "µs"), target: .atMost(limit),
      table: "CPU time per write")
  }
}

extension Bench {
  struct Workload {
    var test = "set"
    let clientCount: Int
    /// The number of commands that each client sends before it waits for responses.
    var pipelineDepth = 1
    /// The size of each value, in bytes.
    var valueSize = 3
    let requestCount: Int
    /// The number of keys to choose from at random.
    var keyCount = 1

    var arguments: [String] {
      let load = ["-c", "\(clientCount)", "-P", "\(pipelineDepth)", "-d", "\(valueSize)"]
      return ["-t", test] + load + ["-n", "\(requestCount)"]
        + (keyCount > 1 ? ["-r", "\(keyCount)"] : [])
    }
  }

  var hasRedisBenchmark: Bool { SearchPath(context.environment).find("redis-benchmark") != nil }

  func benchmark(_ workload: Workload, port: Int) async throws -> RedisBenchmarkResult {
    let lines = try await run("redis-benchmark", ["-p", "\(port)", "--csv"] + workload.arguments)
    guard let result = RedisBenchmarkResult(lines) else {
      throw WorkbookError("redis-benchmark reported no result:\n" + lines.joined(separator: "\n"))
    }
    return result
  }

  /// Runs a workload against the leader.
  func benchmark(_ workload: Workload, on cluster: LocalCluster) async throws
    -> RedisBenchmarkResult
  {
    try await retrying { try await benchmark(workload, port: leaderPort(of: cluster)) }
  }

  private func leaderPort(of cluster: LocalCluster) async throws -> Int {
    cluster.clientPorts[try await write("start", to: cluster) - 1]
  }

  /// The row that keeps a retry from hiding a failure.
  var retryMetric: Metric { .errors("runs that failed and were retried", count: retryCount.value) }

  /// Measures the write throughput of three cluster types, with one Redis server as a baseline.
  ///
  /// The rates have no target, because Redis doesn't replicate anything here. CPU time has one.
  func writeThroughput() async throws -> [Metric] {
    let unpipelined = Workload(clientCount: 1_000, requestCount: 100_000)
    let pipelined = Workload(clientCount: 100, pipelineDepth: 16, requestCount: 100_000)
    return try await writeThroughput(unpipelined, in: "Writes", limitsCPU: true)
      + writeThroughput(pipelined, in: "Pipelined writes (`-c 100 -P 16`)")
  }

  private func writeThroughput(_ workload: Workload, in table: String, limitsCPU: Bool = false)
    async throws -> [Metric]
  {
    let label: String = table.prefix(1).lowercased() + table.dropFirst()
    let redisRate = try await redisThroughput(workload)
    let redisName: String = "\(label), 1 Redis with appendfsync always"
    var metrics: [Metric] = redisRate.map { [Metric(redisName, .rate($0), table: table)] } ?? []
    // Each limit is 1.4 times the median of three runs, so noise passes and a doubling fails. The
    // ratios depend on the processor, and most limits were set on a 2 GHz Xeon.
    for (chapter, suffix, cpuLimit) in [
      (Self.replicationChapter, "", 6.0),
      (Curriculum.chapters(with: .persistence)[0], " with their own write-ahead logs", 7.3),
      (Curriculum.chapters(with: .snapshots)[0], " with snapshots", 8.7),
    ] {
      let name = "\(label), 3 servers" + suffix
      let run: Throughput = try await throughput(workload, chapter: chapter)
      let ratio = redisRate.map { Metric.Value.ratio(run.rate / $0, to: "Redis", digits: 2) }
      metrics.append(Metric(name, .rate(run.rate), ratio, table: table))
      if limitsCPU { metrics.append(run.cpuMetric(of: "3 servers" + suffix, limit: cpuLimit)) }
    }
    return metrics
  }

  /// Compares reads that go through the log with reads that use ReadIndex (chapter 8).
  ///
  /// There's no target, because the two are so close that either can win on a given run.
  func readThroughput() async throws -> [Metric] {
    let workload = Workload(test: "get", clientCount: 1_000, requestCount: 100_000)
    let logReadRate = try await throughput(workload, chapter: Self.replicationChapter).rate
    let readIndexRate = try await throughput(
      workload, chapter: Curriculum.chapters(with: .readIndex)[0]
    ).rate
    let ratio = Metric.Value.ratio(readIndexRate / logReadRate, to: "log reads", digits: 2)
    return [
      Metric("reads through the log, 3 servers", .rate(logReadRate), table: "Reads"),
      Metric("reads with ReadIndex, 3 servers", .rate(readIndexRate), ratio, table: "Reads"),
    ]
  }

  /// Runs a workload on a new cluster. So does a retry, which keeps its CPU time apart.
  private func throughput(_ workload: Workload, chapter: Chapter) async throws -> Throughput {
    try await retrying {
      // A child's CPU time is counted when it exits: first the client's, and then the servers'.
      let (rate, start, end) = try await withCluster(serverCount: 3, chapter) { cluster in
        let port: Int = try await leaderPort(of: cluster)
        let start: Duration = CurrentProcess.childCPUTime
        let result: RedisBenchmarkResult = try await benchmark(workload, port: port)
        return (result.requestsPerSecond, start, CurrentProcess.childCPUTime)
      }
      return Throughput(
        rate: rate, clientCPUTime: (end - start) / workload.requestCount,
        serverCPUTime: (CurrentProcess.childCPUTime - end) / workload.requestCount)
    }
  }

  /// Returns the commands per second of a single Redis server, or nil if Redis isn't installed.
  private func redisThroughput(_ workload: Workload) async throws -> Double? {
    guard let server = SearchPath(context.environment).find("redis-server")?.path else {
      context.console.writeError("redis-server isn't installed, so the comparison is skipped.")
      return nil
    }
    var rng = SystemRandomNumberGenerator()
    guard let port = LoopbackPort.allocate(1, using: &rng)?.first else {
      throw WorkbookError("Can't find a free port.")
    }
    return try await withTemporaryFolder { folder in
      // If this process exits or crashes, `cat` reaches end of file, and the shell kills Redis.
      let child = ChildProcess(
        executable: URL(fileURLWithPath: "/bin/sh"),
        arguments: [
          "-c", #""$@" & cat >/dev/null; kill $!"#, "sh", server, "--port", "\(port)",
          "--bind", "127.0.0.1", "--dir", folder.path, "--save", "", "--appendonly", "yes",
          "--appendfsync", "always",
        ], environment: context.environment)
      let task = Task { _ = try await child.run { _ in } }
      let rate = await Result {
        try await waitForRedis(port: port)
        return try await benchmark(workload, port: port).requestsPerSecond
      }
      task.cancel()
      _ = try? await task.value
      return try rate.get()
    }
  }

  private func waitForRedis(port: Int) async throws {
    let client = StoreClient(ports: [port])
    let deadline = ContinuousClock.now + .seconds(10)
    while case .retryable = client.attempt(KeyValue.Operation.get(key: "a"), timeout: .seconds(1)) {
      guard ContinuousClock.now < deadline else {
        throw WorkbookError("redis-server didn't start.")
      }
      try await Task.sleep(for: .milliseconds(20))
    }
  }
}
