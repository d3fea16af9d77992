import Foundation
import Platform
import Raft
import Testing

@testable import Server

/// Tests servers that can't see each other's folders, as in containers.
@Suite(.concurrent) struct FolderIdentityTests {
  private let manager: FileManager = .default

  /// Starts some of a cluster's servers, and writes a value.
  private func makeCluster(_ count: Int = 3, starting ids: [ServerID]? = nil) async throws
    -> TestCluster
  {
    let cluster = try TestCluster.replication(count, hasSeparateDisks: true)
    try cluster.start(ids)
    try await cluster.put("color", "green", among: ids)
    _ = try await cluster.leader(among: ids)
    return cluster
  }

  private func folder(_ id: ServerID, in cluster: TestCluster) throws -> URL {
    try #require(cluster.settings[id]).folder
  }

  private func waitForMessage(_ text: String, in cluster: TestCluster) async throws {
    try await waitUntil { cluster.logMessages.value.contains { $0.contains(text) } }
  }

  @Test func `a server that lost its folder stops, and can't help to erase a write`() async throws {
    let cluster: TestCluster = try await makeCluster()
    cluster.stop(3)
    try await cluster.put("color", "red", among: [1, 2])
    for id in cluster.ids { cluster.stop(id) }
    let aside: URL = cluster.scratch.folder.appending(path: "aside")
    try manager.moveItem(at: folder(2, in: cluster), to: aside)
    for id in [2, 3] as [ServerID] { try await cluster.restart(id) }
    try await waitForMessage("S2 has run before", in: cluster)
    #expect(try await cluster.linkState(from: 3, to: 2) == "connecting")
    #expect(try await cluster.linkState(from: 2, to: 3) == "connecting")

    // The message says to put the folder back.
    cluster.stop(2)
    try manager.removeItem(at: folder(2, in: cluster))
    try manager.moveItem(at: aside, to: folder(2, in: cluster))
    try await cluster.restart(2)
    #expect(try await cluster.get("color", among: [2, 3]) == "red")
  }

  /// The messages of the servers that have had to stop.
  private func failures(in cluster: TestCluster) -> [String] {
    cluster.logMessages.value.filter { $0.contains("won't start") }
  }

  @Test(arguments: [false, true])
  func `empty servers that have accepted each other give way to the one with the data`(
    haveRestarted: Bool
  ) async throws {
    let cluster: TestCluster = try await makeCluster()
    let emptied: [ServerID] = [2, 3]
    try await waitUntil { try await cluster.status(1)["lastIndex"] as? Int ?? 0 > 0 }
    for id in emptied { cluster.stop(id) }
    try await cluster.partition(1, from: emptied)
    for id in emptied {
      let folder: URL = try folder(id, in: cluster)
      try manager.moveItem(at: folder, to: folder.appendingPathExtension("aside"))
      try await cluster.restart(id)
    }
    try await waitUntil { try await cluster.linkState(from: 2, to: 3) == "connected" }
    if haveRestarted { for id in emptied { try await cluster.restart(id) } }
    try await cluster.partition(1, from: [])
    for id in emptied { try await waitForMessage("\(id) has run before", in: cluster) }

    for id in emptied { cluster.stop(id) }
    for id in emptied {
      let folder: URL = try folder(id, in: cluster)
      try manager.removeItem(at: folder)
      try manager.moveItem(at: folder.appendingPathExtension("aside"), to: folder)
      try await cluster.restart(id)
    }
    #expect(try await cluster.get("color") == "green")
    let survivor: String = try folder(1, in: cluster).path
    #expect(failures(in: cluster).filter { $0.contains(survivor) } == [])
  }

  @Test func `a new cluster with data and a server from the old one both keep running`()
    async throws
  {
    let cluster: TestCluster = try await makeCluster()
    let first: URL = try folder(1, in: cluster)
    try await waitUntil { try FolderIdentity.read(from: first)?.folderIDs.ids.count == 3 }
    for id in cluster.ids { cluster.stop(id) }
    for id in [2, 3] as [ServerID] {
      try manager.removeItem(at: folder(id, in: cluster))
    }
    for id in [2, 3] as [ServerID] { try await cluster.restart(id) }
    try await cluster.put("color", "red", among: [2, 3])
    try await cluster.restart(1)
    for id in [2, 3] { try await waitForMessage("S1 and S\(id) know S2 by different", in: cluster) }
    #expect(try await cluster.get("color", among: [2, 3]) == "red")
    #expect(try await cluster.linkState(from: 1, to: 2) == "connecting")
    #expect(failures(in: cluster) == [])
  }

  @Test func `a restored server keeps its data if all the others have started over`() async throws {
    let cluster: TestCluster = try await makeCluster()
    let first: URL = try folder(1, in: cluster)
    let backup: URL = first.appendingPathExtension("aside")
    try await waitUntil { try await cluster.status(1)["lastIndex"] as? Int ?? 0 > 0 }
    try await waitUntil { try FolderIdentity.read(from: first)?.folderIDs.ids.count == 3 }
    try await waitUntil { FolderIdentity.mayHoldWrites(first) }
    for id in cluster.ids { cluster.stop(id) }
    try manager.copyItem(at: first, to: backup)
    for id in cluster.ids { try manager.removeItem(at: folder(id, in: cluster)) }
    for id in cluster.ids { try await cluster.restart(id) }
    for id in [2, 3] as [ServerID] {
      let other: URL = try folder(id, in: cluster)
      try await waitUntil { try FolderIdentity.read(from: other)?.folderIDs.ids.count == 3 }
    }
    cluster.stop(1)
    try manager.removeItem(at: first)
    try manager.copyItem(at: backup, to: first)
    try await cluster.restart(1)
    try await waitForMessage("know S1 by different data folders", in: cluster)
    cluster.stop(1)
    let log: Data = try Data(contentsOf: first.appending(path: "log"))
    #expect(log.range(of: Data("put color green".utf8)) != nil)
  }

  @Test func `a spare that met an emptied server can be added once it's been emptied too`()
    async throws
  {
    let cluster = try TestCluster.replication(4, hasSeparateDisks: true)
    var nodes: [ServerID: NodeProcess] = [:]
    func start(_ ids: ServerID...) async throws {
      for id in ids {
        let node: NodeProcess = NodeProcess(
          cluster.arguments(for: id, chapter: 10) + ["--initial-configuration", "1,2,3"])
        nodes[id] = node
        try await node.waitUntilReady()
      }
    }
    func wait(for id: ServerID, toHearOf other: ServerID) async throws {
      let folder: URL = try folder(id, in: cluster)
      try await eventually("\(id) to hear of \(other)") {
        try FolderIdentity.read(from: folder)?.folderIDs.ids[other]
      }
    }
    func configure(_ servers: String) async throws {
      try await eventually("the configuration \(servers)") { () -> Bool? in
        let client: RawClient = try await RawClient(cluster.address(cluster.leader(among: [1, 2])))
        defer { client.close() }
        client.send(RedisValue.command(words: "SERVERS \(servers)"))
        return try await client.nextValue().errorText == nil ? true : nil
      }
    }
    try await start(1, 2, 3)
    try await cluster.put("color", "green", among: [1, 2, 3])
    for id in [1, 2] as [ServerID] { try await wait(for: id, toHearOf: 3) }
    for node in nodes.values { try await node.kill() }
    try manager.removeItem(at: folder(3, in: cluster))
    try await start(3, 4)
    try await wait(for: 4, toHearOf: 3)
    try await start(1, 2)
    try await eventually("the advice") {
      nodes[4]?.output.first { $0.contains("empty S4's volume, and start S4 again") }
    }
    #expect(nodes[3]?.output.contains { $0.contains("empty S3's") } == false)

    for id in [3, 4] as [ServerID] { try await nodes[id]?.kill() }
    try manager.removeItem(at: folder(4, in: cluster))
    try await start(4)
    try await configure("1 2")
    try await configure("1 2 4")
    #expect(try await cluster.get("color", among: [1, 2, 4]) == "green")
    for node in nodes.values { try await node.kill() }
  }

  @Test func `a server that has joined its cluster isn't stopped by another one`() async throws {
    let cluster: TestCluster = try await makeCluster()
    let other: TestCluster = try await makeCluster()
    for id in [2, 3] as [ServerID] {
      let foreign: URL = try folder(id, in: other)
      try await waitUntil { try FolderIdentity.read(from: foreign)?.folderIDs.ids.count == 3 }
    }
    for id in [2, 3] as [ServerID] {
      other.stop(id)
      cluster.stop(id)
      try manager.removeItem(at: folder(id, in: cluster))
      try manager.copyItem(at: folder(id, in: other), to: folder(id, in: cluster))
      try await cluster.restart(id)
      try await waitForMessage("S1 and \(id) know S1 by different", in: cluster)
    }
    #expect(try await cluster.linkState(from: 1, to: 3) == "connecting")
    let survivor: String = try folder(1, in: cluster).path
    #expect(failures(in: cluster).filter { $0.contains(survivor) } == [])
  }

  @Test func `a server hears of a folder from its peers, even if it never meets its server`()
    async throws
  {
    let cluster: TestCluster = try await makeCluster(starting: [1, 3])
    try await cluster.partition(3, from: [2])
    try cluster.start([2])
    let third: URL = try folder(3, in: cluster)
    try await waitUntil { try FolderIdentity.read(from: third)?.folderIDs.ids.count == 3 }
    for id in cluster.ids { cluster.stop(id) }
    try manager.removeItem(at: folder(2, in: cluster))
    for id in [2, 3] as [ServerID] { try await cluster.restart(id) }
    try await waitForMessage("S2 has run before", in: cluster)
  }

  @Test func `a server with another cluster's folder stops, and the others don't`() async throws {
    let cluster: TestCluster = try await makeCluster()
    let other: TestCluster = try await makeCluster()
    for id in other.ids { other.stop(id) }
    cluster.stop(2)
    try manager.removeItem(at: folder(2, in: cluster))
    try manager.copyItem(at: folder(2, in: other), to: folder(2, in: cluster))
    try await cluster.restart(2)
    try await waitForMessage("doesn't belong to the same cluster as S1, S3", in: cluster)
    #expect(try await cluster.get("color", among: [1, 3]) == "green")
    let path: String = try folder(2, in: cluster).path
    #expect(failures(in: cluster).allSatisfy { $0.hasPrefix(path) && !$0.contains("delete") })
  }

  @Test func `a server that starts late joins, with only one of the others`() async throws {
    let cluster: TestCluster = try await makeCluster(starting: [1, 2])
    cluster.stop(1)
    try cluster.start([3])
    #expect(try await cluster.get("color", among: [2, 3]) == "green")
  }

  @Test func `a folder from a cluster of another size is refused, and left as it was`() throws {
    let five = try TestCluster.replication(5, hasSeparateDisks: true)
    try five.start([1])
    five.stop(1)
    let three = try TestCluster.replication(3, hasSeparateDisks: true)
    let (original, copy) = (try folder(1, in: five), try folder(1, in: three))
    try manager.createDirectory(
      at: copy.deletingLastPathComponent(), withIntermediateDirectories: true)
    try manager.copyItem(at: original, to: copy)
    let expected = StorageError.otherConfiguration(
      path: copy.path, recorded: [1, 2, 3, 4, 5], given: [1, 2, 3])
    #expect(throws: expected) { try three.start([1]) }
    #expect(manager.contentsEqual(atPath: original.path, andPath: copy.path))
  }

  @Test(arguments: [
    "", "{}", #"{"version":2,"server":1,"initialConfiguration":[1],"folderIDs":{}}"#,
  ])
  func `an identity that can't be read is never replaced`(_ text: String) throws {
    let cluster = try TestCluster.replication(1)
    let file: URL = try folder(1, in: cluster).appending(path: ".identity")
    try manager.createDirectory(at: folder(1, in: cluster), withIntermediateDirectories: true)
    try Data(text.utf8).write(to: file)
    let error = #expect(throws: StorageError.self) { try cluster.start() }
    #expect(error?.description.contains("it's corrupt, or a newer release") == true)
    #expect(try String(contentsOf: file, encoding: .utf8) == text)
  }

  @Test func `a server that manages its own files may be empty only until it has saved something`()
    async throws
  {
    let settings: NodeSettings = try #require(try TestCluster.replication(1).settings[1])
    defer { try? manager.removeItem(at: settings.folder.deletingLastPathComponent()) }
    let disk = try DiskFolder(settings.folder, owner: "S1") { _ in }
    try await disk.append([], to: "log")
    try await disk.sync("log")
    _ = try FolderIdentity.load(for: settings, newID: 1)
    try await disk.append([1], to: "log")
    try await disk.sync("log")
    try manager.removeItem(at: settings.folder.appending(path: "log"))
    #expect(throws: StorageError.lostFolder(path: settings.folder.path, server: "S1")) {
      try FolderIdentity.load(for: settings, newID: 1)
    }
  }
}
