import Foundation
import Networking
import Raft
import Testing

@testable import Server

/// Clients of others go on when the leader is gone. They follow MOVED, and repeat a command after
/// CLUSTERDOWN.
@Suite(.concurrent) struct FailoverTests {
  /// A leader notices soon that it is cut off, and never waits for an answer by itself.
  private static let fastDetectionLimits: NodeLimits = {
    var limits = NodeLimits.relaxed
    limits.unreachableTimeout = 500_000_000
    return limits
  }()

  /// The server that `id` names as the master of all slots.
  private func masterPort(_ cluster: TestCluster, reportedBy id: ServerID) async throws
    -> RedisValue?
  {
    guard case .array(let ranges) = try await cluster.execute(id, "CLUSTER", "SLOTS"),
      case .array(let range)? = ranges.first, case .array(let master) = range[2]
    else { return nil }
    return master[1]
  }

  private func clusterState(_ cluster: TestCluster, reportedBy id: ServerID) async throws -> String?
  {
    let info = try await cluster.execute(id, "CLUSTER", "INFO").text
    return info?.split(separator: "\r\n").first.map(String.init)
  }

  @Test func `a leader that is cut off takes nothing, and sends its clients to the others`()
    async throws
  {
    let cluster = try await TestCluster.withStableLeader(3, Self.fastDetectionLimits)
    try await cluster.put("x", "before")
    try await cluster.partition(1, from: [2, 3])
    try await eventually("a server that knows that it is alone") {
      try await clusterState(cluster, reportedBy: 1) == "cluster_state:fail" ? true : nil
    }
    let last = try #require(try await cluster.status(1)["lastIndex"] as? Int)
    let others = cluster.ids.dropFirst().map { cluster.address($0) }
    for words in [["SET", "colour", "lost"], ["GET", "colour"]] {
      let client = try await RawClient(cluster.address(1))
      client.send(RedisValue.command(words.map { Array($0.utf8) }).bytes)
      let answer = try await client.nextValue()
      #expect(others.map { RedisValue.error("MOVED 9502 \($0)") }.contains(answer))
    }
    let named = try await masterPort(cluster, reportedBy: 1)
    #expect(others.contains { named == .integer($0.port) })
    #expect(try await cluster.status(1)["lastIndex"] as? Int == last)
    try await cluster.partition(1, from: [])
    try await eventually("a server that is no longer alone") {
      try await cluster.execute(1, "SET", "x", "after") == .ok ? true : nil
    }
    #expect(try await clusterState(cluster, reportedBy: 1) == "cluster_state:ok")
  }

  @Test func `without a majority on any side, no client is sent to and fro without end`()
    async throws
  {
    var limits = Self.fastDetectionLimits
    limits.maxBlindRedirectsPerSecond = 1
    let cluster = try await TestCluster.withStableLeader(3, limits)
    for id in cluster.ids { try await cluster.partition(id, from: cluster.ids.filter { $0 != id }) }
    let client = try await RawClient(cluster.address(1))
    try await eventually("the end of the way") {
      try await client.execute("GET", "x").code == "CLUSTERDOWN" ? true : nil
    }
  }

  @Test func `where the others are down, no client is sent to them`() async throws {
    let cluster = try await TestCluster.withStableLeader(3, Self.fastDetectionLimits)
    for id in cluster.ids.dropFirst() { cluster.stop(id) }
    try await eventually("a server that knows that it is alone") {
      try await clusterState(cluster, reportedBy: 1) == "cluster_state:fail" ? true : nil
    }
    #expect(
      try await cluster.execute(1, "SET", "x", "lost")
        == .error("CLUSTERDOWN No leader is known at the moment: try again soon."))
  }

  @Test func `what a leader without a majority has in its log is unknown, and a read is not`()
    async throws
  {
    // Long enough that both commands are in the log before the leader notices.
    var limits = NodeLimits.relaxed
    limits.unreachableTimeout = 2_000_000_000
    limits.isolatedResponseTimeout = 1_000_000
    let cluster = try await TestCluster.withStableLeader(3, limits)
    try await eventually("both answers") { () async throws -> Bool? in
      try await cluster.partition(1, from: [])
      try await cluster.put("x", "before", among: [1])
      try await cluster.partition(1, from: [2, 3])
      let last = try await cluster.status(1)["lastIndex"] as? Int ?? 0
      let address = cluster.address(1)
      async let write = RawClient(address).execute("SET", "x", "lost?")
      async let read = RawClient(address).execute("GET", "x")
      let codes = (try await write.code, try await read.code)
      // On a busy machine the leader may have been quicker than a client.
      guard try await cluster.status(1)["lastIndex"] as? Int == last + 2 else { return nil }
      #expect(codes.0 == "UNKNOWN")
      #expect(codes.1 == "MOVED")
      return true
    }
  }

  @Test func `a command waits for the next leader where the last one has fallen`() async throws {
    var limits = NodeLimits.relaxed
    limits.leaderWaitTimeout = 300_000_000_000
    let cluster = try await TestCluster.withStableLeader(3, limits)
    cluster.stop(1)
    try await eventually("a server that notices") {
      try await clusterState(cluster, reportedBy: 2) == "cluster_state:fail" ? true : nil
    }
    #expect(try await masterPort(cluster, reportedBy: 2) == .integer(cluster.address(3).port))
    // The next leader, and its follower. Neither is asked to send its clients to S1, which both of
    // them still take for the leader.
    var clients: [RawClient] = []
    for id in [2, 3] as [ServerID] {
      let client = try await RawClient(cluster.address(id))
      client.send(RedisValue.command([Array("SET".utf8), Array("colour".utf8), [49]]).bytes)
      clients.append(client)
    }
    #expect(try await cluster.elect(2).status == 200)
    let moved = RedisValue.error("MOVED 9502 \(cluster.address(2))")
    for client in clients { #expect(try await client.nextValue() == moved) }
    #expect(try await clients[0].execute("SET", "colour", "1") == .ok)
    #expect(try await masterPort(cluster, reportedBy: 3) == .integer(cluster.address(2).port))
  }
}
