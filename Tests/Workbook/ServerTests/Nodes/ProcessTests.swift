import Foundation
import Platform
import Raft
import Testing

@testable import Server

/// Tests servers that run as processes and can be killed.
@Suite(.concurrent) struct ProcessTests {
  /// Covers three cases: the host persists the state, the server persists it, and the server
  /// persists it under simulated power failures.
  @Test(arguments: Sweep.cases([(4, []), (5, []), (5, ["--power-failures"])]))
  func `acknowledged writes survive kill -9 of every server`(
    _ chapter: Int, _ options: [String]
  ) async throws {
    let cluster = try TestCluster.replication(3)
    var nodes: [ServerID: NodeProcess] = [:]
    func start(_ id: ServerID) async throws {
      let node = NodeProcess(cluster.arguments(for: id, chapter: chapter) + options)
      try await node.waitUntilReady()
      nodes[id] = node
    }
    for id in cluster.ids { try await start(id) }
    var number = 0
    func write(_ count: Int) async throws {
      for _ in 0..<count {
        number += 1
        try await cluster.put("key\(number)", "value \(number)")
      }
    }
    for _ in 0..<3 {
      try await write(10)
      let leader = try await cluster.leader()
      try await nodes[leader]!.kill()
      try await write(10)
      try await start(leader)
    }
    for node in nodes.values { try await node.kill() }
    for id in cluster.ids { try await start(id) }
    for key in 1...number {
      #expect(try await cluster.get("key\(key)") == "value \(key)")
    }
    for node in nodes.values {
      #expect(try await node.terminate() == .exited(0))
      let output = node.output.filter { !$0.hasPrefix("Power failure: ") }
      #expect(output.count == 1, "\(output)")
    }
  }

  /// This runs alone because a large entry has to be replicated within an election timeout.
  @Test(.exclusive)
  func `a server that starts late gets compacted entries in a snapshot`() async throws {
    let cluster = try TestCluster.replication(3)
    func start(_ id: ServerID) async throws -> NodeProcess {
      let node = NodeProcess(cluster.arguments(for: id, chapter: 9) + ["--faults"])
      try await node.waitUntilReady()
      return node
    }
    let initialNodes = [try await start(1), try await start(2)]
    // Make the snapshot larger than the send buffer's limit.
    let largeValue = String(repeating: "x", count: 1_000_000)
    for number in 1...5 { try await cluster.put("long\(number)", largeValue, among: [1, 2]) }
    for number in 1...300 { try await cluster.put("key", "\(number)", among: [1, 2]) }
    func delayMessages(by milliseconds: Int) async throws {
      for id in cluster.ids.prefix(2) {
        let response = try await cluster.request(
          id, "POST /faults/slow\r\nX-Workbook: cut", #"{"milliseconds":\#(milliseconds)}"#)
        #expect(response.status == 200)
      }
    }
    for id in cluster.ids.prefix(2) {
      try await eventually("\(id) to take a snapshot") { try await cluster.status(id)["snapshot"] }
    }
    try await delayMessages(by: 100)
    let lateNode = try await start(3)
    try await eventually("S3 to install a snapshot") { try await cluster.status(3)["snapshot"] }
    try await delayMessages(by: 0)
    try await eventually("S3 to apply every entry") {
      let lastIndex = try #require(try await cluster.status(1)["lastIndex"] as? Int)
      return try await cluster.status(3)["lastApplied"] as? Int == lastIndex ? true : nil
    }
    // Make S3 the leader so that reads come from its own store.
    try await eventually("S3 to become the leader") {
      if try await cluster.leader() == 3 { return true }
      _ = try await cluster.elect(3)
      return nil
    }
    #expect(try await cluster.get("key", among: [3]) == "300")
    #expect(try await cluster.get("long5", among: [3]) == largeValue)
    for node in initialNodes + [lateNode] { try await node.kill() }
    let folder = cluster.settings[3]!.folder
    let listing = NodeProcess(["records", "9", "--subject", "solution", "--in", folder.path])
    #expect(try await listing.exitStatus == .exited(0))
    #expect(listing.output.contains { $0.hasPrefix("  A snapshot through index ") })
    #expect(listing.output.contains { $0.hasSuffix(" after the snapshot.") })
    let snapshot = folder.appendingPathComponent("snapshot")
    var bytes = try Data(contentsOf: snapshot)
    bytes[bytes.count / 2] ^= 1
    try bytes.write(to: snapshot)
    let corruptListing = NodeProcess(["records", "9", "--subject", "solution", "--in", folder.path])
    #expect(try await corruptListing.exitStatus == .exited(1))
    #expect(corruptListing.output.contains { $0.hasPrefix("         0  corrupt: ") })
  }

  @Test func `startup errors have a clear message and exit code`() async throws {
    let cluster = try TestCluster.replication(1)
    let first = NodeProcess(cluster.arguments(for: 1))
    try await first.waitUntilReady()
    // The second server uses the same folder and ports.
    let second = NodeProcess(cluster.arguments(for: 1))
    #expect(try await second.exitStatus == .exited(74))
    let folder = cluster.settings[1]!.folder.path
    #expect(
      second.output == [
        "Another server is running in \(folder). Only one process can use a folder at a time."
      ])
    let third = NodeProcess(cluster.arguments(for: 1).map { $0 == folder ? folder + "-other" : $0 })
    #expect(try await third.exitStatus == .exited(73))
    let peerAddress = cluster.settings[1]!.servers[1]!.peer
    #expect(third.output == ["The port is already in use (listening on \(peerAddress))."])
    #expect(try await first.terminate() == .exited(0))
    let fourth = NodeProcess(["node", "4", "--id", "1"])
    #expect(try await fourth.exitStatus == .exited(64))
    #expect(fourth.output.first == "--peers is required.")
  }

  @Test func `a torn write is repaired and a corrupt log is rejected`() async throws {
    let cluster = try TestCluster.replication(1)
    let first = NodeProcess(cluster.arguments(for: 1))
    try await first.waitUntilReady()
    for number in 1...5 { try await cluster.put("k\(number)", "value") }
    try await first.kill()
    let log = cluster.settings[1]!.folder.appendingPathComponent("log")
    let bytes = try Data(contentsOf: log)
    try (bytes + [9, 9, 9]).write(to: log)
    let recoveredNode = NodeProcess(cluster.arguments(for: 1))
    try await recoveredNode.waitUntilReady()
    #expect(recoveredNode.output.contains { $0.hasPrefix("Discarded a torn write of ") })
    #expect(try await cluster.get("k5") == "value")
    try await recoveredNode.kill()
    var corrupted = bytes
    corrupted[bytes.count / 2] ^= 1
    try corrupted.write(to: log)
    let corruptNode = NodeProcess(cluster.arguments(for: 1))
    #expect(try await corruptNode.exitStatus == .exited(74))
    #expect(corruptNode.output.first?.contains("is corrupt at byte") == true)
  }

  @Test func `a server whose first write was torn can keep restarting`() async throws {
    let cluster = try TestCluster.replication(3)
    // Without an election, the server has nothing to save.
    let arguments: [String] =
      cluster.arguments(for: 1, chapter: 5) + ["--election-timeout", "50000-60000"]
    let log: URL = try #require(cluster.settings[1]).folder.appending(path: "log")
    for start in 1...3 {
      let node = NodeProcess(arguments)
      try await node.waitUntilReady()
      try await node.kill()
      #expect(try Data(contentsOf: log).isEmpty)
      if start == 1 { try Data([9, 0, 0]).write(to: log) }
    }
  }

  @Test
  func `corruption found by the learner's code is reported with the path, offset, and reason`()
    async throws
  {
    let cluster = try TestCluster.replication(1)
    let folder = cluster.settings[1]!.folder
    let first = NodeProcess(cluster.arguments(for: 1, chapter: 5))
    try await first.waitUntilReady()
    for number in 1...5 { try await cluster.put("k\(number)", "value") }
    try await first.kill()
    let log = folder.appendingPathComponent("log")
    let bytes = Array(try Data(contentsOf: log))
    let corrupted = [bytes[0] ^ 1] + bytes.dropFirst()
    try Data(corrupted).write(to: log)
    let second = NodeProcess(cluster.arguments(for: 1, chapter: 5))
    #expect(try await second.exitStatus == .exited(74))
    #expect(second.output.count == 1)
    #expect(second.output.first?.hasPrefix("\(log.path) is corrupt at byte 0: ") == true)
    #expect(Array(try Data(contentsOf: log)) == corrupted)
    let listing = NodeProcess(["records", "5", "--subject", "solution", "--in", folder.path])
    #expect(try await listing.exitStatus == .exited(1))
    #expect(listing.output.contains { $0.hasPrefix("         0  corrupt: ") })
    // Restore the log and append the start of an unfinished record.
    try Data(bytes + bytes[..<7]).write(to: log)
    let tornListing = NodeProcess(["records", "5", "--subject", "solution", "--in", folder.path])
    #expect(try await tornListing.exitStatus == .exited(0))
    #expect(tornListing.output.contains { $0.hasSuffix("  after 4: put k5 value (term 1)") })
    #expect(
      tornListing.output.contains {
        $0.hasSuffix("\(bytes.count)  a torn write of 7 bytes, which `recover` truncates")
      })
    let chapter4Node = NodeProcess(cluster.arguments(for: 1))
    #expect(try await chapter4Node.exitStatus == .exited(74))
  }

  @Test func `a server that hits the file size limit exits and loses no acknowledged writes`()
    async throws
  {
    let cluster = try TestCluster.replication(1)
    let node = NodeProcess(cluster.arguments(for: 1), fileSizeLimit: 40)
    try await node.waitUntilReady()
    try await cluster.put("k0", "value")
    var acknowledgedCount = 0
    let value = String(repeating: "x", count: 1_000)
    while let response = try? await cluster.execute(1, "SET", "k\(acknowledgedCount + 1)", value) {
      guard response == .ok else { continue }
      acknowledgedCount += 1
    }
    #expect(try await node.exitStatus == .exited(74))
    #expect(node.output.last?.hasPrefix("The file has reached its size limit") == true)
    #expect(acknowledgedCount > 5)
    let restartedNode = NodeProcess(cluster.arguments(for: 1))
    try await restartedNode.waitUntilReady()
    for number in 1...acknowledgedCount { #expect(try await cluster.get("k\(number)") == value) }
  }

  #if os(Linux)
    @Test func `a server with a full disk exits with a clear message`()
      async throws
    {
      let cluster = try TestCluster.replication(1)
      let folder = cluster.settings[1]!.folder
      try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
      try FileManager.default.createSymbolicLink(
        atPath: folder.appendingPathComponent("log.new").path,
        withDestinationPath: "/dev/full")
      let node = NodeProcess(cluster.arguments(for: 1))
      #expect(try await node.exitStatus == .exited(74))
      #expect(node.output.first?.hasPrefix("The disk is full") == true)
      #expect(node.output.first?.contains("needs room for a second copy") == true)
    }
  #endif
}
