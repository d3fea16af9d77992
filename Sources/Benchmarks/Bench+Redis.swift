internal import CLI
internal import ClusterTools
internal import Contracts
internal import Curriculum
internal import Foundation
internal import Grading
internal import Networking
internal import Platform

/// What `redis-benchmark` has measured: the same program for the workbook's servers and for Redis.
struct RedisBenchmarkResult: Hashable {
  let perSecond: Double
  /// Within how many milliseconds half of the commands were answered, and 99 %.
  let medianLatency, p99Latency: Double

  /// Reads what `redis-benchmark --csv` prints; nil where it is something else.
  init?(_ lines: [String]) {
    let table = lines.map { $0.replacing("\"", with: "").split(separator: ",") }
    guard let names = table.first(where: { $0.first == "test" }),
      let values = table.last(where: { $0.count == names.count }), values != names
    else { return nil }
    func value(_ name: Substring) -> Double? {
      names.firstIndex(of: name).flatMap { Double(values[$0]) }
    }
    guard let rate = value("rps"), let half = value("p50_latency_ms"),
      let most = value("p99_latency_ms")
    else { return nil }
    (perSecond, self.medianLatency, self.p99Latency) = (rate, half, most)
  }
}

extension Bench {
  /// How `redis-benchmark` writes, or reads.
  struct Workload {
    var test = "set"
    let clients: Int
    /// How many commands each client sends before it waits for answers.
    var pipelineDepth = 1
    /// The size of each value, in bytes.
    var valueSize = 3
    let count: Int
    /// How many keys it uses, drawn by chance.
    var keys = 1

    var arguments: [String] {
      [
        "-t", test, "-c", "\(clients)", "-P", "\(pipelineDepth)", "-d", "\(valueSize)", "-n",
        "\(count)",
      ]
        + (keys > 1 ? ["-r", "\(keys)"] : [])
    }
  }

  /// Whether writes can be measured here.
  var hasRedisBenchmark: Bool { findProgram("redis-benchmark") != nil }

  /// - Parameter port: where the leader takes clients.
  func benchmark(_ line: Workload, port: Int) async throws -> RedisBenchmarkResult {
    let lines = try await run("redis-benchmark", ["-p", "\(port)", "--csv"] + line.arguments)
    guard let speed = RedisBenchmarkResult(lines) else {
      throw WorkbookError(
        "redis-benchmark said nothing of how it went:\n" + lines.joined(separator: "\n"))
    }
    return speed
  }

  /// The same at the leader. On a busy machine it may lose the lead meanwhile, and
  /// `redis-benchmark` ends: so there are three tries.
  func benchmark(_ line: Workload, on fleet: LocalCluster) async throws -> RedisBenchmarkResult {
    var tries = 1
    while true {
      let leader = try await write("start", to: fleet)
      do {
        return try await benchmark(line, port: fleet.clientPorts[leader - 1])
      } catch let trouble as WorkbookError {
        guard tries < 3 else { throw trouble }
        tries += 1
      }
    }
  }

  /// Measures the write throughput of three kinds of cluster, with one Redis server for scale.
  ///
  /// There's no target, because Redis doesn't replicate anything here.
  func writeThroughput() async throws -> [Metric] {
    let line = Workload(clients: 1_000, count: 100_000)
    let redis = try await redisThroughput(line)
    var figures = redis.map { [Metric("writes, 1 Redis with appendfsync always", .rate($0))] } ?? []
    for (chapter, name) in [
      (Self.replication, "writes, 3 servers"),
      (Curriculum.withDisks[0], "writes, 3 servers with their own write-ahead logs"),
      (Curriculum.withSnapshots[0], "writes, 3 servers with snapshots"),
    ] {
      let rate = try await throughput(line, of: chapter)
      figures.append(
        redis.map { Metric(name, .rate(rate), .ratio(rate / $0, to: "Redis", digits: 2)) }
          ?? Metric(name, .rate(rate)))
    }
    return figures
  }

  /// Compares reads that go through the log with reads that use ReadIndex (chapter 8).
  ///
  /// There's no target, because the difference is small enough for noise to reverse it.
  func readThroughput() async throws -> [Metric] {
    let line = Workload(test: "get", clients: 1_000, count: 100_000)
    let log = try await throughput(line, of: Self.replication)
    let readIndex = try await throughput(line, of: Curriculum.withReads[0])
    return [
      Metric("reads through the log, 3 servers", .rate(log)),
      Metric(
        "reads with ReadIndex, 3 servers", .rate(readIndex),
        .ratio(readIndex / log, to: "log reads", digits: 2)),
    ]
  }

  private func throughput(_ line: Workload, of chapter: Chapter) async throws -> Double {
    try await withCluster(of: 3, chapter) { try await benchmark(line, on: $0).perSecond }
  }

  /// Returns the commands per second of a single Redis server, or nil if Redis isn't installed.
  private func redisThroughput(_ line: Workload) async throws -> Double? {
    guard let server = findProgram("redis-server") else {
      context.console.writeError("redis-server isn't installed, so the comparison is skipped.")
      return nil
    }
    var chance = SystemRandomNumberGenerator()
    guard let port = LoopbackPort.allocate(1, using: &chance)?.first else {
      throw WorkbookError("This machine has no free port.")
    }
    return try await withTemporaryFolder { folder in
      // It ends with this process, however that ends: then `cat` has nothing more to wait for.
      let child = ChildProcess(
        executable: URL(fileURLWithPath: "/bin/sh"),
        arguments: [
          "-c", #""$@" & cat >/dev/null; kill $!"#, "sh", server, "--port", "\(port)",
          "--bind", "127.0.0.1", "--dir", folder.path, "--save", "", "--appendonly", "yes",
          "--appendfsync", "always",
        ], environment: context.environment)
      let life = Task { _ = try await child.run { _ in } }
      let rate = await Result {
        try await waitForRedis(port: port)
        return try await benchmark(line, port: port).perSecond
      }
      life.cancel()
      _ = try? await life.value
      return try rate.get()
    }
  }

  private func waitForRedis(port: Int) async throws {
    let client = StoreClient(ports: [port])
    let deadline = ContinuousClock.now + .seconds(10)
    while case .retryable = client.attempt(KeyValue.Operation.get(key: "a"), timeout: .seconds(1)) {
      guard ContinuousClock.now < deadline else {
        throw WorkbookError("redis-server does not start.")
      }
      try await Task.sleep(for: .milliseconds(20))
    }
  }

  /// The first of these programs that is on the PATH.
  func findProgram(_ names: String...) -> String? {
    let folders = context.environment["PATH", default: ""].split(separator: ":")
    return names.lazy.flatMap { name in folders.map { "\($0)/\(name)" } }
      .first { FileManager.default.isExecutableFile(atPath: $0) }
  }
}
