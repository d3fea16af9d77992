internal import Commands
internal import Contracts
internal import Curriculum
internal import Foundation
internal import Lab
internal import Platform

/// What `redis-benchmark` has measured: the same program for the workbook's servers and for Redis.
struct Speed: Hashable {
  let perSecond: Double
  /// Within how many milliseconds half of the commands were answered, and 99 %.
  let half, most: Double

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
    (perSecond, self.half, self.most) = (rate, half, most)
  }
}

extension Bench {
  /// How `redis-benchmark` writes, or reads.
  struct Line {
    var test = "set"
    let clients: Int
    /// How many commands each client sends before it waits for answers.
    var depth = 1
    /// The size of each value, in bytes.
    var size = 3
    let count: Int
    /// How many keys it uses, drawn by chance.
    var keys = 1

    var words: [String] {
      ["-t", test, "-c", "\(clients)", "-P", "\(depth)", "-d", "\(size)", "-n", "\(count)"]
        + (keys > 1 ? ["-r", "\(keys)"] : [])
    }
  }

  /// Whether writes can be measured here.
  var canWrite: Bool { program("redis-benchmark") != nil }

  /// - Parameter port: where the leader takes clients.
  func speed(_ line: Line, port: Int) async throws -> Speed {
    let lines = try await run("redis-benchmark", ["-p", "\(port)", "--csv"] + line.words)
    guard let speed = Speed(lines) else {
      throw Trouble(
        "redis-benchmark said nothing of how it went:\n" + lines.joined(separator: "\n"))
    }
    return speed
  }

  /// The same at the leader. On a busy machine it may lose the lead meanwhile, and
  /// `redis-benchmark` ends: so there are three tries.
  func speed(_ line: Line, of fleet: Fleet) async throws -> Speed {
    var tries = 1
    while true {
      let leader = try await write("start", to: fleet)
      do {
        return try await speed(line, port: fleet.clientPorts[leader - 1])
      } catch let trouble as Trouble {
        guard tries < 3 else { throw trouble }
        tries += 1
      }
    }
  }

  /// Measures the write throughput of three kinds of cluster, with one Redis server for scale.
  ///
  /// There's no target, because Redis doesn't replicate anything here.
  func writeThroughput() async throws -> [Figure] {
    let line = Line(clients: 1_000, count: 100_000)
    let redis = try await redisThroughput(line)
    var figures = redis.map { [Figure("writes, 1 Redis with appendfsync always", .rate($0))] } ?? []
    for (chapter, name) in [
      (Self.replication, "writes, 3 servers"),
      (Curriculum.withDisks[0], "writes, 3 servers with their own write-ahead logs"),
      (Curriculum.withSnapshots[0], "writes, 3 servers with snapshots"),
    ] {
      let rate = try await throughput(line, of: chapter)
      figures.append(
        redis.map { Figure(name, .rate(rate), .ratio(rate / $0, to: "Redis", digits: 2)) }
          ?? Figure(name, .rate(rate)))
    }
    return figures
  }

  /// Compares reads that go through the log with reads that use ReadIndex (chapter 8).
  ///
  /// There's no target, because the difference is small enough for noise to reverse it.
  func readThroughput() async throws -> [Figure] {
    let line = Line(test: "get", clients: 1_000, count: 100_000)
    let log = try await throughput(line, of: Self.replication)
    let readIndex = try await throughput(line, of: Curriculum.withReads[0])
    return [
      Figure("reads through the log, 3 servers", .rate(log)),
      Figure(
        "reads with ReadIndex, 3 servers", .rate(readIndex),
        .ratio(readIndex / log, to: "log reads", digits: 2)),
    ]
  }

  private func throughput(_ line: Line, of chapter: Chapter) async throws -> Double {
    try await withFleet(of: 3, chapter) { try await speed(line, of: $0).perSecond }
  }

  /// Returns the commands per second of a single Redis server, or nil if Redis isn't installed.
  private func redisThroughput(_ line: Line) async throws -> Double? {
    guard let server = program("redis-server") else {
      surroundings.screen.complain("redis-server isn't installed, so the comparison is skipped.")
      return nil
    }
    var chance = SystemRandomNumberGenerator()
    guard let port = LoopbackPort.free(1, using: &chance)?.first else {
      throw Trouble("This machine has no free port.")
    }
    return try await withFolder { folder in
      // It ends with this process, however that ends: then `cat` has nothing more to wait for.
      let child = ChildProcess(
        executable: URL(fileURLWithPath: "/bin/sh"),
        arguments: [
          "-c", #""$@" & cat >/dev/null; kill $!"#, "sh", server, "--port", "\(port)",
          "--bind", "127.0.0.1", "--dir", folder.path, "--save", "", "--appendonly", "yes",
          "--appendfsync", "always",
        ], environment: surroundings.environment)
      let life = Task { _ = try await child.run { _ in } }
      let rate = await Result {
        try await waitForAnswer(port: port)
        return try await speed(line, port: port).perSecond
      }
      life.cancel()
      _ = try? await life.value
      return try rate.get()
    }
  }

  private func waitForAnswer(port: Int) async throws {
    let client = StoreClient(ports: [port])
    let deadline = ContinuousClock.now + .seconds(10)
    while case .refused = client.attempt(KeyValue.Operation.get(key: "a"), limit: .seconds(1)) {
      guard ContinuousClock.now < deadline else { throw Trouble("redis-server does not start.") }
      try await Task.sleep(for: .milliseconds(20))
    }
  }

  /// The first of these programs that is on the PATH.
  func program(_ names: String...) -> String? {
    let folders = surroundings.environment["PATH", default: ""].split(separator: ":")
    return names.lazy.flatMap { name in folders.map { "\($0)/\(name)" } }
      .first { FileManager.default.isExecutableFile(atPath: $0) }
  }
}
