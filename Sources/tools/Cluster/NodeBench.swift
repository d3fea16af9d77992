internal import Commands
internal import Contracts
internal import Foundation
internal import Lab

/// What servers as processes of their own do in a second, and how soon they are back.
extension Bench {
  /// Clusters of the reference on this machine, which they share with the clients.
  func nodes() async throws -> [Figure] {
    var figures: [Figure] = []
    for servers in [3, 5] {
      figures += try await withFleet(of: servers, Self.replication) { fleet in
        var figures: [Figure] = []
        for clients in servers == 3 ? [1, 10, 100, 1_000] : [1, 1_000] where canWrite {
          figures += try await writes(to: fleet, by: clients)
        }
        guard servers == 3 else { return figures }
        figures.append(try await eventToPage(in: fleet))
        figures.append(try await failover(in: fleet))
        return canWrite ? figures + (try await restart(in: fleet)) : figures
      }
    }
    return figures + [try await distantJoin()]
  }

  /// Runs servers of a chapter's reference while `body` runs.
  func withFleet<Result: Sendable>(
    of servers: Int, _ chapter: Chapter, isLastAbsent: Bool = false,
    _ body: (Fleet) async throws -> Result
  ) async throws -> Result {
    let plan = Fleet.Plan(
      chapter: chapter, subject: .solution, servers: servers,
      folder: surroundings.url(".workbook/bench"), root: surroundings.root,
      isLastAbsent: isLastAbsent)
    let fleet = try Fleet(plan, runner: try await runner(of: chapter))
    return try await fleet.run { try await body(fleet) }
  }

  /// Values of 256 bytes, each confirmed by a majority of disks before the client goes on.
  private func writes(to fleet: Fleet, by clients: Int) async throws -> [Figure] {
    let before = storage(of: fleet)
    // More clients get more done in the same time.
    let line = Line(clients: clients, size: 256, count: min(60_000, 3_000 * clients))
    let writes = try await speed(line, of: fleet)
    let after = storage(of: fleet)
    let fsyncs = max(1, after.fsyncs - before.fsyncs)
    let time = (after.milliseconds - before.milliseconds) / Double(fsyncs)
    let label = clients == 1 ? "client" : "clients"
    return [
      Figure("writes, \(fleet.plan.servers) servers, \(clients) \(label)", .rate(writes.perSecond)),
      Figure(
        "  latency", .milliseconds(writes.half, label: "median"),
        .milliseconds(writes.most, label: "p99")),
      Figure(
        "  the leader's disk", .init(number: Double(fsyncs), unit: "fsyncs"),
        .milliseconds(time, label: "each"),
        .init(
          number: Double(line.count) / Double(fsyncs), unit: "writes", label: "batch", digits: 1)),
    ]
  }

  /// What the leader has had its disk do so far.
  private func storage(of fleet: Fleet) -> (fsyncs: Int, milliseconds: Double) {
    let leader = fleet.statuses.filter(\.isLeader).max { $0.term < $1.term }
    guard let storage = leader?.storage else { return (0, 0) }
    return (storage.fsyncs, storage.fsyncMilliseconds["mean", default: 0] * Double(storage.fsyncs))
  }

  /// Writes until it is acknowledged, and returns the server that did so.
  @discardableResult
  func write(_ value: String, to fleet: Fleet) async throws -> Int {
    let client = StoreClient(ports: fleet.clientPorts)
    let deadline = ContinuousClock.now + .seconds(30)
    while ContinuousClock.now < deadline {
      for server in fleet.running {
        let reply = client.ask(
          .put(key: "bench", value: value), port: fleet.clientPorts[server - 1],
          limit: .seconds(6))
        if reply == .answered(.done) { return server }
      }
      try await Task.sleep(for: .milliseconds(5))
    }
    throw Trouble("No server has acknowledged a write within 30 s.")
  }

  /// The leader is killed: how soon another one acknowledges writes, the median of five.
  private func failover(in fleet: Fleet) async throws -> Figure {
    var times: [Duration] = []
    for number in 1...5 {
      let leader = try await write("before \(number)", to: fleet)
      let start = ContinuousClock.now
      try await fleet.kill(leader)
      try await write("after \(number)", to: fleet)
      times.append(ContinuousClock.now - start)
      try await fleet.restart(leader)
    }
    return Figure("failover after the leader is killed, median", .seconds(times.sorted()[2]))
  }

  /// A server that starts again with the long log that all the writes have left: how soon it has
  /// applied all of it.
  private func restart(in fleet: Fleet) async throws -> [Figure] {
    let leader = try await write("last", to: fleet)
    guard let server = fleet.running.first(where: { $0 != leader }) else {
      throw Trouble("Only one server is left.")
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
    guard time < .seconds(30) else { throw Trouble("S\(server) didn't catch up within 30 s.") }
    let memory = fleet.statuses.compactMap(\.memory).max() ?? 0
    guard memory > 0 else { throw Trouble("No server says how much memory it takes.") }
    return [
      Figure("restart and apply \(last) entries", .seconds(time)),
      Figure("memory of a server with that log", .megabytes(memory), wanted: .under(150)),
    ]
  }
}
