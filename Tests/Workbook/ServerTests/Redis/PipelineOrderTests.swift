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

  /// Limits under which a pipeline never ends, and a held command is soon refused.
  private static let endlessPipeline: NodeLimits = {
    var limits: NodeLimits = .relaxed
    limits.pipelineGap = forever
    limits.leaderWaitTimeout = 50_000_000
    return limits
  }()

  @Test(arguments: [2, 3, nil] as [ServerID?])
  func `after a redirect, the rest of the pipeline gets the same one`(_ nextLeader: ServerID?)
    async throws
  {
    let cluster = try await TestCluster.withStableLeader(3, Self.endlessPipeline)
    try await waitUntil { try await cluster.linkState(from: 2, to: 1) == "connected" }
    let client = try await RawClient(cluster.address(2))
    let redirect: RedisValue = .error("MOVED 7629 \(cluster.address(1))")
    #expect(try await client.execute("SET", "k", "1") == redirect)
    cluster.stop(1)
    try await waitUntil { try await cluster.linkState(from: 2, to: 1) != "connected" }
    if let nextLeader { try await cluster.makeLeader(nextLeader, among: [2, 3]) }
    #expect(try await client.execute("SET", "k", "2") == redirect)
    // The client never seems to pause, so only a new connection can start afresh.
    #expect(await client.readToEnd().isEmpty)
    try await cluster.makeLeader(nextLeader ?? 2, among: [2, 3])
    #expect(try await cluster.get("k", among: [2, 3]) == nil)
  }

  @Test(arguments: [2, 3] as [ServerID])
  func `a pipeline that found no leader isn't redirected to the next one`(_ nextLeader: ServerID)
    async throws
  {
    let cluster = try await TestCluster.withStableLeader(3, Self.endlessPipeline)
    cluster.stop(1)
    try await waitUntil { try await cluster.linkState(from: 2, to: 1) != "connected" }
    let client = try await RawClient(cluster.address(2))
    #expect(try await client.execute("SET", "k", "1").errorCode == "CLUSTERDOWN")
    try await cluster.makeLeader(nextLeader, among: [2, 3])
    #expect(try await client.execute("SET", "k", "2").errorCode == "CLUSTERDOWN")
    #expect(try await cluster.get("k", among: [2, 3]) == nil)
  }

  @Test func `after a read times out, the rest of the pipeline isn't redirected`() async throws {
    var limits: NodeLimits = Self.endlessPipeline
    limits.responseTimeout = 1_000_000_000
    let cluster = try await TestCluster.withStableLeader(3, limits)
    try await cluster.partition(1, from: [2, 3])
    let client = try await RawClient(cluster.address(1))
    #expect(try await client.execute("GET", "k").errorCode == "CLUSTERDOWN")
    try await cluster.partition(1, from: [])
    #expect(try await client.execute("SET", "k", "1").errorCode == "CLUSTERDOWN")
  }

  @Test func `the limit on blind redirects doesn't split a pipeline`() async throws {
    var limits: NodeLimits = .relaxed
    limits.unreachableTimeout = 500_000_000
    limits.maxBlindRedirectsPerSecond = 1
    let cluster = try await TestCluster.withStableLeader(3, limits)
    try await cluster.partition(1, from: [2, 3])
    try await waitUntil {
      try await cluster.execute(1, "CLUSTER", "INFO").text?.contains("cluster_state:fail") == true
    }
    let client = try await RawClient(cluster.address(1))
    client.send(Self.writes(1...600))
    let responses: Set<RedisValue> = Set(try await client.nextValues(600))
    #expect(responses.map(\.errorCode) == ["MOVED"])
  }

  @Test func `a server's own pause doesn't end a pipeline`() async throws {
    var limits: NodeLimits = .relaxed
    limits.maxPendingCommands = 1
    limits.pipelineGap = 3_000_000_000
    let cluster = try await TestCluster.withStableLeader(3, limits)
    let client = try await RawClient(cluster.address(1))
    client.send(Self.writes(1...2))
    #expect(try await client.nextValues(2).map(\.errorCode) == [nil, "TRYAGAIN"])
    try await cluster.stall(1, seconds: 3.1)
    #expect(try await client.execute("SET", "k", "3").errorCode == "TRYAGAIN")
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
    let cluster = try await TestCluster.withStableLeader(3, Self.endlessPipeline)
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
    #expect([[], ["MOVED"], ["CLUSTERDOWN"]].contains(Set(refused)))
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
    var limits: NodeLimits = Self.endlessPipeline
    limits.maxPendingCommands = 10
    let cluster = try await TestCluster.withStableLeader(3, limits)
    let client = try await RawClient(cluster.address(1))
    client.send(Self.writes(1...300))
    let codes: [String?] = try await client.nextValues(256).map(\.errorCode)
    #expect(codes.prefix(10).allSatisfy { $0 == nil })
    #expect(Set(codes.dropFirst(10)) == ["TRYAGAIN"])
    #expect(try await cluster.get("k") == "10")
  }
}
