import Foundation
import Platform
import Raft
import Testing

@testable import Server

/// Servers as processes, which can be killed.
@Suite(.exclusive) struct ProcessTests {
  /// Servers whose host saves for them; servers that save by themselves; and the same, where each
  /// `kill -9` is a power cut.
  @Test(arguments: [(4, []), (5, []), (5, ["--power-cuts"])])
  func `whatever was acknowledged outlives kill -9 of every server`(
    _ chapter: Int, _ more: [String]
  ) async throws {
    let cluster = try TestCluster.replication(3)
    var nodes: [ServerID: NodeProcess] = [:]
    func start(_ id: ServerID) async throws {
      let node = NodeProcess(cluster.arguments(for: id, chapter: chapter) + more)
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
      let said = node.output.filter { !$0.hasPrefix("A power cut took ") }
      #expect(said.count == 1, "\(said)")
    }
  }

  @Test func `a server that starts late gets what is in no log any more`() async throws {
    let cluster = try TestCluster.replication(3)
    func start(_ id: ServerID) async throws -> NodeProcess {
      let node = NodeProcess(cluster.arguments(for: id, chapter: 9) + ["--faults"])
      try await node.waitUntilReady()
      return node
    }
    let first = [try await start(1), try await start(2)]
    // More than may wait for a peer, so that the snapshot has to leave alone.
    let long = String(repeating: "x", count: 1_000_000)
    for number in 1...5 { try await cluster.put("long\(number)", long, among: [1, 2]) }
    for number in 1...300 { try await cluster.put("key", "\(number)", among: [1, 2]) }
    func slow(by milliseconds: Int) async throws {
      for id in cluster.ids.prefix(2) {
        let answer = try await cluster.request(
          id, "POST /faults/slow\r\nX-Workbook: cut", #"{"milliseconds":\#(milliseconds)}"#)
        #expect(answer.status == 200)
      }
    }
    for id in cluster.ids.prefix(2) { #expect(try await cluster.status(id)["snapshot"] != nil) }
    try await slow(by: 100)
    let late = try await start(3)
    try await eventually("a snapshot for S3") { try await cluster.status(3)["snapshot"] }
    try await slow(by: 0)
    try await eventually("all entries at S3") {
      let last = try #require(try await cluster.status(1)["lastIndex"] as? Int)
      return try await cluster.status(3)["lastApplied"] as? Int == last ? true : nil
    }
    // A leader answers from its own store.
    try await eventually("S3 to lead") {
      if try await cluster.leader() == 3 { return true }
      _ = try await cluster.elect(3)
      return nil
    }
    #expect(try await cluster.get("key", among: [3]) == "300")
    #expect(try await cluster.get("long5", among: [3]) == long)
    for node in first + [late] { try await node.kill() }
    let folder = cluster.settings[3]!.folder
    let listing = NodeProcess(["records", "9", "--subject", "solution", "--in", folder.path])
    #expect(try await listing.exitStatus == .exited(0))
    #expect(listing.output.contains { $0.hasPrefix("  All that the entries up to ") })
    #expect(listing.output.contains { $0.hasSuffix(" after the snapshot.") })
    let snapshot = folder.appendingPathComponent("snapshot")
    var bytes = try Data(contentsOf: snapshot)
    bytes[bytes.count / 2] ^= 1
    try bytes.write(to: snapshot)
    let damaged = NodeProcess(["records", "9", "--subject", "solution", "--in", folder.path])
    #expect(try await damaged.exitStatus == .exited(1))
    #expect(damaged.output.contains { $0.hasPrefix("         0  damaged: ") })
  }

  @Test func `what a node cannot go on with is shown in a sentence`() async throws {
    let cluster = try TestCluster.replication(1)
    let first = NodeProcess(cluster.arguments(for: 1))
    try await first.waitUntilReady()
    // The same folder, and the same ports.
    let second = NodeProcess(cluster.arguments(for: 1))
    #expect(try await second.exitStatus == .exited(74))
    let folder = cluster.settings[1]!.folder.path
    #expect(
      second.output == [
        "Another server is running in \(folder). A folder belongs to one process at a time."
      ])
    let third = NodeProcess(cluster.arguments(for: 1).map { $0 == folder ? folder + "-other" : $0 })
    #expect(try await third.exitStatus == .exited(73))
    let port = cluster.settings[1]!.servers[1]!.peer
    #expect(third.output == ["Another program uses this port (listening at \(port))."])
    #expect(try await first.terminate() == .exited(0))
    let fourth = NodeProcess(["node", "4", "--id", "1"])
    #expect(try await fourth.exitStatus == .exited(64))
    #expect(fourth.output.first == "--peers is missing.")
  }

  @Test func `a log that is damaged is refused, one that is torn is put right`() async throws {
    let cluster = try TestCluster.replication(1)
    let first = NodeProcess(cluster.arguments(for: 1))
    try await first.waitUntilReady()
    for number in 1...5 { try await cluster.put("k\(number)", "value") }
    try await first.kill()
    let log = cluster.settings[1]!.folder.appendingPathComponent("log")
    let bytes = try Data(contentsOf: log)
    try (bytes + [9, 9, 9]).write(to: log)
    let torn = NodeProcess(cluster.arguments(for: 1))
    try await torn.waitUntilReady()
    #expect(torn.output.contains { $0.hasPrefix("The last write to ") })
    #expect(try await cluster.get("k5") == "value")
    try await torn.kill()
    var damaged = bytes
    damaged[bytes.count / 2] ^= 1
    try damaged.write(to: log)
    let last = NodeProcess(cluster.arguments(for: 1))
    #expect(try await last.exitStatus == .exited(74))
    #expect(last.output.first?.contains("is damaged at byte") == true)
  }

  @Test func `files that the server's own code finds damaged are told with path, place and reason`()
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
    let damaged = [bytes[0] ^ 1] + bytes.dropFirst()
    try Data(damaged).write(to: log)
    let second = NodeProcess(cluster.arguments(for: 1, chapter: 5))
    #expect(try await second.exitStatus == .exited(74))
    #expect(second.output.count == 1)
    #expect(second.output.first?.hasPrefix("\(log.path) is damaged at byte 0: ") == true)
    #expect(Array(try Data(contentsOf: log)) == damaged)
    let listing = NodeProcess(["records", "5", "--subject", "solution", "--in", folder.path])
    #expect(try await listing.exitStatus == .exited(1))
    #expect(listing.output.contains { $0.hasPrefix("         0  damaged: ") })
    // Put right, and with the beginning of a record that never came.
    try Data(bytes + bytes[..<7]).write(to: log)
    let torn = NodeProcess(["records", "5", "--subject", "solution", "--in", folder.path])
    #expect(try await torn.exitStatus == .exited(0))
    #expect(torn.output.contains { $0.hasSuffix("  after 4: put k5 value (term 1)") })
    #expect(
      torn.output.contains {
        $0.hasSuffix("\(bytes.count)  a torn end of 7 bytes, which `open` cuts off")
      })
    let other = NodeProcess(cluster.arguments(for: 1))
    #expect(try await other.exitStatus == .exited(74))
  }

  @Test func `a log that can grow no more ends the server, and what it confirmed is there`()
    async throws
  {
    let cluster = try TestCluster.replication(1)
    let node = NodeProcess(cluster.arguments(for: 1), fileSize: 40)
    try await node.waitUntilReady()
    try await cluster.put("k0", "value")
    var acknowledged = 0
    let value = String(repeating: "x", count: 1_000)
    while let answer = try? await cluster.execute(1, "SET", "k\(acknowledged + 1)", value) {
      guard answer == .ok else { continue }
      acknowledged += 1
    }
    #expect(try await node.exitStatus == .exited(74))
    #expect(node.output.last?.hasPrefix("A file has grown as large as it may") == true)
    #expect(acknowledged > 5)
    let again = NodeProcess(cluster.arguments(for: 1))
    try await again.waitUntilReady()
    for number in 1...acknowledged { #expect(try await cluster.get("k\(number)") == value) }
  }

  #if os(Linux)
    @Test func `a server whose disk is full confirms nothing, and ends with a sentence`()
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
      #expect(node.output.first?.hasPrefix("There is no room left on the disk") == true)
    }
  #endif
}
