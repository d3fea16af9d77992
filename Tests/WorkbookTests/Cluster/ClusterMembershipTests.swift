import Contracts
import Curriculum
import Foundation
import Grading
import Server
import Testing

@testable import ClusterTools

/// Real servers of chapter 10 whose configuration changes.
@Suite(.exclusive) struct ClusterMembershipTests {
  private let helper = LocalClusterTests()

  private func run(_ servers: Int, _ body: (LocalCluster) async throws -> Void) async throws {
    defer { try? FileManager.default.removeItem(at: helper.folder) }
    let fleet = try LocalCluster(helper.plan(servers, chapter: 10), keeps: false)
    try await fleet.run {
      _ = try await helper.leader(of: fleet)
      try await body(fleet)
    }
  }

  private func send(_ words: String..., at server: Int, of fleet: LocalCluster) throws -> RedisValue
  {
    var reader = RedisReader()
    let request = RedisValue.command(words.map { Array($0.utf8) }).bytes
    return try ConnectionPool().send(
      request, port: fleet.clientPorts[server - 1], timeout: .seconds(30)
    ) { bytes in
      reader.add(bytes)
      return try reader.next()
    }
  }

  /// Asks a server until it redirects the client to one of `targets`.
  private func waitForRedirect(from server: Int, to targets: [Int], in fleet: LocalCluster)
    async throws
  {
    let ports = targets.map { fleet.clientPorts[$0 - 1] }
    let deadline = ContinuousClock.now + .seconds(60)
    var reply: RedisValue
    repeat {
      try await Task.sleep(for: .milliseconds(50))
      reply = try send("GET", "x", at: server, of: fleet)
      if StoreClient.redirectPort(in: reply).map(ports.contains) == true { return }
    } while ContinuousClock.now < deadline
    Issue.record("S\(server) keeps answering \(reply).")
  }

  @Test func `removed servers don't count toward a quorum, and redirect their clients`()
    async throws
  {
    try await run(5) { fleet in
      let leader = try await helper.leader(of: fleet).server
      let others = fleet.members.filter { $0 != leader }
      try await fleet.remove(others[0])
      try await fleet.removeFromConfiguration(others[1])
      try await fleet.kill(others[2])
      // This takes longer than the others need to notice who is gone.
      try await waitForRedirect(from: others[1], to: [leader, others[3]], in: fleet)
      try await fleet.kill(others[1])
      let client = StoreClient(ports: fleet.clientPorts)
      let end = ContinuousClock.now + .milliseconds(1_500)
      repeat { helper.put("1", at: "x", client) } while ContinuousClock.now < end
      helper.put("2", at: "x", client)
    }
  }

  @Test func `after the founders are gone, an isolated server names a master`() async throws {
    try await run(1) { fleet in
      for _ in 2...4 { _ = try await fleet.add() }
      try await fleet.remove(1)
      let leader = try await helper.leader(of: fleet).server
      let isolated = try #require(fleet.members.first { $0 != leader })
      let rest = fleet.members.filter { $0 != isolated }
      try fleet.partition([[isolated]])
      try await waitForRedirect(from: isolated, to: rest, in: fleet)
      guard case .bytes(let nodes) = try send("CLUSTER", "NODES", at: isolated, of: fleet) else {
        throw WorkbookError("CLUSTER NODES didn't return a string.")
      }
      let masters = String(decoding: nodes, as: UTF8.self).split(separator: "\n")
        .filter { $0.contains("master") }.compactMap { Int($0.prefix(40)) }
      #expect(masters.count == 1 && masters.allSatisfy(rest.contains))
    }
  }

  @Test func `a distant server joins under steady writes`() async throws {
    try await run(3) { fleet in
      let counter = SoakCounter(ports: fleet.clientPorts, readsWithoutSession: true)
      counter.start()
      defer { counter.stop() }
      try #require(try await counter.longestPause(within: .seconds(60), while: {}) != nil)
      let server = try await fleet.startSpare()
      try fleet.slow(server, by: 100)
      try await fleet.addToConfiguration(server)
      _ = try await counter.verify(fleet)
      #expect(try await helper.leader(of: fleet).servers == [1, 2, 3, 4])
    }
  }

  @Test func `the console doesn't pass a value's escape codes to the terminal`() async throws {
    try await run(1) { fleet in
      helper.put("\u{1B}[2Ja\u{9B}b", at: "x", StoreClient(ports: fleet.clientPorts))
      let session = ClusterSession(fleet: fleet, style: .plain)
      func enter(_ line: String) async throws -> String {
        let command = try #require(try ClusterCommand(line, servers: fleet.servers))
        return try await session.run(command).joined()
      }
      let (value, log) = (try await enter("get x"), try await enter("log 1"))
      #expect(value == #"\u{1B}[2Ja\u{9B}b"#)
      #expect(log.contains(#"put x %1B[2Ja\u{9B}b"#))
    }
  }
}
