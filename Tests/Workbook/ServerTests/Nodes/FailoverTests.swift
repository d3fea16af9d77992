import Foundation
import Networking
import Platform
import Raft
import Testing

@testable import Server

/// Tests the MOVED and CLUSTERDOWN responses that let standard Redis clients survive a failover.
@Suite(.concurrent) struct FailoverTests {
  /// Limits under which a leader quickly notices a partition, but client requests never time out.
  private static let fastDetectionLimits: NodeLimits = {
    var limits = NodeLimits.relaxed
    limits.unreachableTimeout = 500_000_000
    return limits
  }()

  /// Returns the port of the server that `id` reports as the master of every slot.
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

  @Test func `an isolated leader accepts no commands and redirects its clients`()
    async throws
  {
    let cluster = try await TestCluster.withStableLeader(3, Self.fastDetectionLimits)
    try await cluster.put("x", "before")
    try await cluster.partition(1, from: [2, 3])
    try await eventually("the server to notice that it has no quorum") {
      try await clusterState(cluster, reportedBy: 1) == "cluster_state:fail" ? true : nil
    }
    let lastIndex = try #require(try await cluster.status(1)["lastIndex"] as? Int)
    let otherAddresses = cluster.ids.dropFirst().map { cluster.address($0) }
    for arguments in [["SET", "colour", "lost"], ["GET", "colour"]] {
      let client = try await RawClient(cluster.address(1))
      client.send(RedisValue.command(arguments.map { Array($0.utf8) }).bytes)
      let response = try await client.nextValue()
      #expect(otherAddresses.map { RedisValue.error("MOVED 9502 \($0)") }.contains(response))
    }
    let reportedPort = try await masterPort(cluster, reportedBy: 1)
    #expect(otherAddresses.contains { reportedPort == .integer($0.port) })
    #expect(try await cluster.status(1)["lastIndex"] as? Int == lastIndex)
    try await cluster.partition(1, from: [])
    try await eventually("the server to regain its quorum") {
      try await cluster.execute(1, "SET", "x", "after") == .ok ? true : nil
    }
    try await waitUntil { try await clusterState(cluster, reportedBy: 1) == "cluster_state:ok" }
  }

  @Test func `a server regains its quorum as soon as its peers reconnect`() async throws {
    let cluster = try await TestCluster.withStableLeader(3, Self.fastDetectionLimits)
    try await cluster.partition(1, from: [2, 3])
    try await waitUntil { try await clusterState(cluster, reportedBy: 1) == "cluster_state:fail" }
    try await cluster.partition(1, from: [])
    try await waitUntil {
      try await cluster.status(1)["peers"] as? [String: String] == [
        "2": "connected", "3": "connected",
      ]
    }
    #expect(try await cluster.execute(1, "SET", "x", "after") == .ok)
  }

  @Test func `redirects eventually stop if no side of a partition has a quorum`()
    async throws
  {
    var limits = Self.fastDetectionLimits
    limits.maxBlindRedirectsPerSecond = 1
    let cluster = try await TestCluster.withStableLeader(3, limits)
    for id in cluster.ids { try await cluster.partition(id, from: cluster.ids.filter { $0 != id }) }
    let client = try await RawClient(cluster.address(1))
    try await eventually("the redirects to stop") {
      try await client.execute("GET", "x").errorCode == "CLUSTERDOWN" ? true : nil
    }
  }

  @Test(arguments: [false, true])
  func `clients aren't redirected to servers that are down`(isPartitioned: Bool) async throws {
    let cluster = try await TestCluster.withStableLeader(3, Self.fastDetectionLimits)
    for id in cluster.ids.dropFirst() { cluster.stop(id) }
    try await eventually("the server to notice that it has no quorum") {
      try await clusterState(cluster, reportedBy: 1) == "cluster_state:fail" ? true : nil
    }
    if isPartitioned { try await cluster.partition(1, from: [2, 3]) }
    #expect(
      try await cluster.execute(1, "SET", "x", "lost")
        == .error(
          "CLUSTERDOWN This server can't reach a quorum. Too many servers are down, or the network "
            + "is partitioned."))
  }

  @Test func `peers that hang up because of a partition don't count as down`() async throws {
    // Reconnecting would show that the peers are up.
    var limits: NodeLimits = Self.fastDetectionLimits
    limits.backoff = 600_000_000_000...600_000_000_000
    let cluster: TestCluster = try await TestCluster.withStableLeader(3, limits)
    for id in cluster.ids.dropFirst() { try await cluster.partition(id, from: [1]) }
    try await waitUntil { try await clusterState(cluster, reportedBy: 1) == "cluster_state:fail" }
    try await cluster.partition(1, from: [2, 3])
    #expect(try await cluster.execute(1, "SET", "x", "lost").errorCode == "MOVED")
  }

  @Test func `after losing its quorum, a leader reports a write as unknown and redirects a read`()
    async throws
  {
    // Give both commands time to enter the log before the leader notices the partition.
    var limits = NodeLimits.relaxed
    limits.unreachableTimeout = 1_000_000_000
    limits.isolatedResponseTimeout = 1_000_000
    let cluster = try await TestCluster.withStableLeader(3, limits)
    try await eventually("both responses") { () async throws -> Bool? in
      try await cluster.partition(1, from: [])
      try await cluster.put("x", "before", among: [1])
      try await cluster.partition(1, from: [2, 3])
      let lastIndex = try await cluster.status(1)["lastIndex"] as? Int ?? 0
      let address = cluster.address(1)
      async let write = RawClient(address).execute("SET", "x", "lost?")
      async let read = RawClient(address).execute("GET", "x")
      let codes = (try await write.errorCode, try await read.errorCode)
      // On a busy machine, the leader may notice the partition before a command arrives.
      guard try await cluster.status(1)["lastIndex"] as? Int == lastIndex + 2 else { return nil }
      #expect(codes.0 == "UNKNOWN")
      #expect(codes.1 == "MOVED")
      return true
    }
  }

  @Test func `after the leader crashes, a command waits for the next leader`() async throws {
    var limits = NodeLimits.relaxed
    limits.leaderWaitTimeout = 300_000_000_000
    let cluster = try await TestCluster.withStableLeader(3, limits)
    cluster.stop(1)
    try await eventually("S2 to notice the crash") {
      try await clusterState(cluster, reportedBy: 2) == "cluster_state:fail" ? true : nil
    }
    #expect(try await masterPort(cluster, reportedBy: 2) == .integer(cluster.address(3).port))
    // Both servers still believe that S1 is the leader, but neither should redirect clients to it.
    var clients: [RawClient] = []
    for id in [2, 3] as [ServerID] {
      let client = try await RawClient(cluster.address(id))
      client.send(RedisValue.command([Array("SET".utf8), Array("colour".utf8), [49]]).bytes)
      clients.append(client)
    }
    #expect(try await cluster.elect(2).status == 200)
    #expect(try await clients[0].nextValue() == .ok)
    #expect(try await clients[1].nextValue() == .error("MOVED 9502 \(cluster.address(2))"))
    #expect(try await masterPort(cluster, reportedBy: 3) == .integer(cluster.address(2).port))
  }
}
