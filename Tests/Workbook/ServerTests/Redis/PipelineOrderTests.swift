import Foundation
import Networking
import Platform
import Raft
import Testing

@testable import Server

/// Tests that no command overtakes one that its client is going to resend.
@Suite(.concurrent) struct PipelineOrderTests {
  private static let forever: Int64 = 300_000_000_000

  private static func writes(_ numbers: ClosedRange<Int>) -> [UInt8] {
    numbers.flatMap { RedisValue.command(words: "SET k \($0)") }
  }

  @Test func `the winner of an election runs the commands that it held, in order`() async throws {
    var limits: NodeLimits = .relaxed
    limits.leaderWaitTimeout = Self.forever
    let cluster = try await TestCluster.withStableLeader(3, limits)
    cluster.stop(1)
    try await waitUntil { try await cluster.linkState(from: 2, to: 1) != "connected" }
    let client = try await RawClient(cluster.address(2))
    client.send(Self.writes(1...1_000) + RedisValue.command(words: "GET k"))
    #expect(try await cluster.elect(2).status == 200)
    #expect(try await client.nextValues(1_000) == Array(repeating: .ok, count: 1_000))
    #expect(try await client.nextValue() == .text("1000"))
  }

  @Test func `after a redirect, the rest of the pipeline is refused even by a new leader`()
    async throws
  {
    var limits: NodeLimits = .relaxed
    limits.pipelineGap = Self.forever
    let cluster = try await TestCluster.withStableLeader(3, limits)
    let client = try await RawClient(cluster.address(2))
    #expect(try await client.execute("SET", "k", "1").errorCode == "MOVED")
    try await cluster.makeLeader(2)
    client.send(Self.writes(2...2))
    #expect(try await client.nextValue() == .error("MOVED 7629 \(cluster.address(2))"))
    // The client never seems to pause, so only a new connection can start afresh.
    #expect(await client.readToEnd().isEmpty)
    #expect(try await cluster.get("k") == nil)
  }

  @Test func `a client that retries on the same connection gets through`() async throws {
    var limits: NodeLimits = .relaxed
    limits.leaderWaitTimeout = Self.forever
    let cluster = try await TestCluster.withStableLeader(3, limits)
    let client = try await RawClient(cluster.address(2))
    #expect(try await client.execute("SET", "k", "1").errorCode == "MOVED")
    try await cluster.makeLeader(2)
    var response: RedisValue = try await client.execute("SET", "k", "1")
    if response.errorCode == "MOVED" { response = try await client.execute("SET", "k", "1") }
    #expect(response == .ok)
  }

  @Test(arguments: 1...3)
  func `whenever elections interrupt a pipeline, nothing runs after a refusal`(_ server: Int)
    async throws
  {
    var limits: NodeLimits = .relaxed
    limits.pipelineGap = Self.forever
    limits.leaderWaitTimeout = 50_000_000
    let cluster = try await TestCluster.withStableLeader(3, limits)
    let client = try await RawClient(cluster.address(ServerID(server)))
    for (round, candidate) in [2, 3, 1, 3, 2, 1].enumerated() {
      client.send(Self.writes(round * 300 + 1...round * 300 + 300))
      _ = try await cluster.elect(ServerID(candidate))
      _ = try await cluster.status(ServerID(candidate))
    }
    var codes: [String?] = []
    while codes.count < 1_800, let value = try? await client.nextValue() {
      codes.append(value.errorCode)
    }
    let refused = codes.drop { $0 == nil || $0 == "UNKNOWN" }
    #expect(refused.allSatisfy { $0 == "MOVED" || $0 == "CLUSTERDOWN" })
    try await cluster.makeLeader(1)
    let value: Int = try await cluster.get("k").flatMap { Int($0) } ?? 0
    #expect(value <= refused.startIndex)
    #expect(value >= codes.lastIndex(of: nil).map { $0 + 1 } ?? 0)
  }

  @Test func `a read isn't redirected past a later write that may still commit`() async throws {
    let cluster = try await TestCluster.withStableLeader(3)
    try await cluster.put("k", "0")
    try await cluster.partition(1, from: [2, 3])
    let lastIndex: Int = try #require(try await cluster.status(1)["lastIndex"] as? Int)
    let client = try await RawClient(cluster.address(1))
    client.send(["GET k", "SET k 1", "GET k"].flatMap(RedisValue.command(words:)))
    try await waitUntil { try await cluster.status(1)["lastIndex"] as? Int == lastIndex + 3 }
    try await cluster.makeLeader(2, among: [2, 3])
    try await cluster.partition(1, from: [])
    let codes: [String?] = try await client.nextValues(3).map(\.errorCode)
    #expect(codes.prefix(2) == ["UNKNOWN", "UNKNOWN"])
    #expect(["MOVED", "CLUSTERDOWN"].contains(codes[2]))
  }

  @Test func `once the server has too many commands, the rest of a pipeline is refused`()
    async throws
  {
    var limits: NodeLimits = .relaxed
    limits.maxPendingCommands = 10
    limits.pipelineGap = Self.forever
    limits.leaderWaitTimeout = 50_000_000
    let cluster = try await TestCluster.withStableLeader(3, limits)
    let client = try await RawClient(cluster.address(1))
    client.send(Self.writes(1...300))
    let codes: [String?] = try await client.nextValues(256).map(\.errorCode)
    #expect(codes.prefix(10).allSatisfy { $0 == nil })
    #expect(codes[10] == "TRYAGAIN")
    #expect(!codes.dropFirst(10).contains(nil))
    #expect(try await cluster.get("k") == "10")
  }
}
