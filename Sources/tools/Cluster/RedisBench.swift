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

  /// Three servers whose host saves for them, three that save by themselves, and one single Redis
  /// that syncs each write, where there is one: all with the same line.
  func besideRedis() async throws -> [Figure] {
    let lines = [
      Line(clients: 1_000, count: 100_000), Line(clients: 1_000, depth: 16, count: 500_000),
    ]
    let alone = try await redis(lines)
    var figures =
      alone.map { speeds in
        zip(lines, speeds).map { figure("one Redis, appendfsync always", $0, $1) }
      } ?? []
    for (chapter, title) in [
      (Self.replication, "3 servers"),
      (Curriculum.withDisks[0], "3 servers with files of their own"),
      (Curriculum.withSnapshots[0], "3 servers with snapshots"),
    ] {
      figures += try await withFleet(of: 3, chapter) { fleet in
        var figures: [Figure] = []
        for (index, line) in lines.enumerated() {
          let speed = try await speed(line, of: fleet).perSecond
          figures.append(figure(title, line, speed, wanted: alone.map { $0[index] / 1.5 }))
        }
        return figures
      }
    }
    return figures
  }

  /// What a read costs that has an entry in the log, and one that has none (chapter 8).
  func reads() async throws -> [Figure] {
    let line = Line(test: "get", clients: 1_000, count: 100_000)
    var speeds: [Double] = []
    for chapter in [Self.replication, Curriculum.withReads[0]] {
      speeds.append(try await withFleet(of: 3, chapter) { try await speed(line, of: $0).perSecond })
    }
    return [
      figure("3 servers, each read an entry in the log", line, speeds[0]),
      figure("3 servers, reads with the read index", line, speeds[1], wanted: speeds[0]),
    ]
  }

  private func figure(
    _ title: String, _ line: Line, _ speed: Double, wanted: Double? = nil
  ) -> Figure {
    Figure(
      "\(title), -t \(line.test) -P \(line.depth) -n \(line.count)",
      .init(number: speed, unit: "a second"), wanted: wanted.map { .atLeast($0.rounded()) })
  }

  /// What one Redis does with each line; nil where there is none.
  private func redis(_ lines: [Line]) async throws -> [Double]? {
    guard let server = program("redis-server") else {
      surroundings.screen.complain("There is no redis-server here to compare with.")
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
      let speeds = await Result {
        try await waitForAnswer(port: port)
        var speeds: [Double] = []
        for line in lines { speeds.append(try await speed(line, port: port).perSecond) }
        return speeds
      }
      life.cancel()
      _ = try? await life.value
      return try speeds.get()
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
