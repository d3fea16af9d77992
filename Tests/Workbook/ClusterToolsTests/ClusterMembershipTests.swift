import Contracts
import Curriculum
import Foundation
import Grading
import Platform
import Server
import Testing

@testable import ClusterTools

/// Membership changes on chapter 10's real servers.
@Suite(.concurrent) struct ClusterMembershipTests {
  private let helper = LocalClusterTests()

  private func run(_ servers: Int, _ body: (LocalCluster) async throws -> Void) async throws {
    defer { try? FileManager.default.removeItem(at: helper.folder) }
    let cluster = try LocalCluster(helper.plan(servers, chapter: 10))
    try await cluster.run {
      _ = try await helper.leader(of: cluster)
      try await body(cluster)
    }
  }

  private func send(_ arguments: String..., to server: Int, in cluster: LocalCluster) throws
    -> RedisValue
  {
    var reader = RedisReader()
    let request = RedisValue.command(arguments.map { Array($0.utf8) }).bytes
    return try ConnectionPool().send(
      request, port: cluster.clientPorts[server - 1], timeout: LocalClusterTests.timeout
    ) { bytes in
      reader.add(bytes)
      return try reader.next()
    }
  }

  /// Polls a server until it redirects the client to one of `targets`.
  private func waitForRedirect(from server: Int, to targets: [Int], in cluster: LocalCluster)
    async throws
  {
    let ports = targets.map { cluster.clientPorts[$0 - 1] }
    try await waitUntil {
      let response = try send("GET", "x", to: server, in: cluster)
      return StoreClient.redirectPort(in: response).map(ports.contains) == true
    }
  }

  @Test func `removed servers don't count toward a quorum, and redirect their clients`()
    async throws
  {
    try await run(5) { cluster in
      let leader = try await helper.leader(of: cluster).server
      let followers = cluster.members.filter { $0 != leader }
      try await cluster.remove(followers[0])
      try await cluster.removeFromConfiguration(followers[1])
      try await cluster.kill(followers[2])
      // Once this redirect arrives, the remaining servers have noticed which peers are gone.
      try await waitForRedirect(from: followers[1], to: [leader, followers[3]], in: cluster)
      try await cluster.kill(followers[1])
      let client = StoreClient(ports: cluster.clientPorts)
      // Keep writing for longer than it takes a leader to decide that it has lost its quorum.
      let end = ContinuousClock.now + .milliseconds(1_500)
      repeat { helper.put("1", forKey: "x", client) } while ContinuousClock.now < end
      helper.put("2", forKey: "x", client)
    }
  }

  @Test func `a repeated change is already in effect, and a malformed one is an error`()
    async throws
  {
    try await run(1) { cluster in
      let repeated = try send("SERVERS", "1", to: 1, in: cluster)
      let malformed = try send("SERVERS", "1", "1", to: 1, in: cluster)
      #expect(repeated == .configurationIsInEffect)
      #expect(malformed == .error("ERR SERVERS can't list a server twice."))
    }
  }

  @Test func `the console won't remove a server that the remaining quorum needs`() async throws {
    try await run(3) { cluster in
      let leader = try await helper.leader(of: cluster).server
      let followers = cluster.members.filter { $0 != leader }
      let session = ClusterSession(cluster: cluster, style: .plain)
      func remove(_ server: Int) async throws {
        _ = try await session.run(
          #require(try ClusterCommand("remove \(server)", servers: cluster.servers)))
      }
      try await cluster.kill(followers[0])
      let error = await #expect(throws: WorkbookError.self) { try await remove(followers[1]) }
      #expect(error?.description.contains("Use `restart \(followers[0])` first") == true)
      #expect(cluster.members == [1, 2, 3])
      // The other way out that the message offers.
      for server in followers { try await remove(server) }
      #expect(cluster.members == [leader])
    }
  }

  @Test func `SERVERS won't give up the quorum either`() async throws {
    try await run(3) { cluster in
      let down: Int = try await helper.leader(of: cluster).server
      try await cluster.kill(down)
      let leader: Int = try await helper.leader(of: cluster).server
      let refusal: RedisValue = .error(
        "TRYAGAIN The cluster needs a quorum before and after the change, and too few servers are "
          + "responding. Nothing was changed. Bring back S\(down) first.")
      func change() throws -> RedisValue {
        let server: Int = cluster.leader?.server ?? leader
        return try send("SERVERS", "\(leader)", "\(down)", to: server, in: cluster)
      }
      try await waitUntil { try change() == refusal }
      #expect(try await helper.leader(of: cluster).servers == [1, 2, 3])
      try await cluster.restart(down)
      try await waitUntil { [.ok, .configurationIsInEffect].contains(try change()) }
    }
  }

  /// The first change would lose the quorum, and the second adds two servers at once.
  @Test(arguments: ["1 4 5", "1 2 3 4 5"])
  func `when SERVERS is refused, so is the rest of its pipeline`(_ servers: String) async throws {
    try await run(3) { cluster in
      let request: [UInt8] = Array("SERVERS \(servers)\r\nSET k 1\r\n".utf8)
      let responses: [RedisValue] = try await eventually("the leader's refusal") {
        let port: Int = cluster.clientPorts[try await helper.leader(of: cluster).server - 1]
        var reader = RedisReader()
        var responses: [RedisValue] = []
        _ = try ConnectionPool().send(request, port: port, timeout: LocalClusterTests.timeout) {
          bytes -> Bool? in
          reader.add(bytes)
          while let response = try reader.next() { responses.append(response) }
          return responses.count == 2 ? true : nil
        }
        guard case .error(let text) = responses[0], text.hasPrefix("TRYAGAIN") else { return nil }
        return responses
      }
      #expect(
        responses[1]
          == .error("TRYAGAIN Another command on this connection was just refused. Try again."))
    }
  }

  @Test func `an isolated server still reports a Redis master after the initial member leaves`()
    async throws
  {
    try await run(1) { cluster in
      for _ in 2...4 { _ = try await cluster.addServer() }
      try await cluster.remove(1)
      let leader = try await helper.leader(of: cluster).server
      let isolatedServer = try #require(cluster.members.first { $0 != leader })
      let otherServers = cluster.members.filter { $0 != isolatedServer }
      try cluster.partition([[isolatedServer]])
      try await waitForRedirect(from: isolatedServer, to: otherServers, in: cluster)
      guard case .bytes(let nodes) = try send("CLUSTER", "NODES", to: isolatedServer, in: cluster)
      else {
        throw WorkbookError("CLUSTER NODES didn't return a string.")
      }
      let masters = String(decoding: nodes, as: UTF8.self).split(separator: "\n")
        .filter { $0.contains("master") }.compactMap { Int($0.prefix(40)) }
      #expect(masters.count == 1 && masters.allSatisfy(otherServers.contains))
    }
  }

  /// This runs alone because a round of catching up has to finish within an election timeout.
  @Test(.exclusive) func `a high-latency server can join while clients keep writing`() async throws
  {
    try await run(3) { cluster in
      let counter = SoakCounter(ports: cluster.clientPorts, readsWithoutSession: true)
      counter.start()
      defer { counter.stop() }
      try #require(try await counter.longestPause(timeout: .seconds(600), during: {}) != nil)
      let server = try await cluster.startSpare()
      try cluster.slow(server, milliseconds: 100)
      try await cluster.addToConfiguration(server)
      _ = try await counter.verify(cluster)
      #expect(try await helper.leader(of: cluster).servers == [1, 2, 3, 4])
    }
  }

  @Test func `the console doesn't pass a value's escape codes to the terminal`() async throws {
    try await run(1) { cluster in
      helper.put("\u{1B}[2Ja\u{9B}b", forKey: "x", StoreClient(ports: cluster.clientPorts))
      let session = ClusterSession(cluster: cluster, style: .plain)
      func enter(_ line: String) async throws -> String {
        let command = try #require(try ClusterCommand(line, servers: cluster.servers))
        return try await session.run(command).joined()
      }
      let (value, log) = (try await enter("get x"), try await enter("log 1"))
      #expect(value == #"\u{1B}[2Ja\u{9B}b"#)
      #expect(log.contains(#"put x %1B[2Ja\u{9B}b"#))
    }
  }
}
