import Foundation
import Grading
import Platform
import Raft
import Testing

@testable import ClusterTools
@testable import Server

/// Damages a cluster, and then does what its messages say.
@Suite(.concurrent) struct RecoveryAdviceTests {
  enum Damage: CaseIterable { case corruptLog, corruptSnapshot, missingLog }

  private let helper = LocalClusterTests()
  private let notices = Locked<[String]>([])

  /// Runs an interactive cluster on the data of the previous one.
  private func run(
    _ servers: Int = 3, chapter: Int = 10, _ body: (ClusterSession) async throws -> Void
  ) async throws {
    var plan = try helper.plan(servers, chapter: chapter)
    plan.survivesExits = true
    let cluster = try LocalCluster(plan, answers: [.solution(of: plan.chapter)], keepingData: true)
    { [notices] notice in
      notices.withLock { $0.append(notice) }
    }
    try await cluster.run {
      _ = try await helper.leader(of: cluster)
      try await body(ClusterSession(cluster: cluster, style: .plain))
    }
  }

  /// Writes a key, and in chapter 10, keeps writing until S2 has a snapshot.
  private func fill(_ cluster: LocalCluster) async throws {
    let client = StoreClient(ports: cluster.clientPorts)
    helper.put("green", forKey: "color", client)
    try await waitUntil { cluster.status(of: 2)?.lastApplied ?? 0 > 0 }
    guard cluster.plan.spareCount > 0 else { return }
    try await waitUntil {
      for _ in 1...20 { helper.put("1", forKey: "filler", client) }
      return FileManager.default.fileExists(atPath: file("snapshot").path)
    }
  }

  private func file(_ name: String) -> URL { helper.folder.appending(path: "S2/\(name)") }

  /// Each file in S2's folder, or nil if there's no such folder.
  private var folderContents: [String: Data]? {
    let names: [String]? = try? FileManager.default.contentsOfDirectory(atPath: file("").path)
    return names?.reduce(into: [:]) { contents, name in
      contents[name] = try? Data(contentsOf: file(name))
    }
  }

  private func apply(_ damage: Damage) throws {
    guard damage != .missingLog else { return try FileManager.default.removeItem(at: file("log")) }
    let file = file(damage == .corruptLog ? "log" : "snapshot")
    var bytes = try Data(contentsOf: file)
    bytes[1] ^= 1
    try bytes.write(to: file)
  }

  private func follow(_ advice: String, in session: ClusterSession) async throws {
    for command in try advice.captures(of: "`([^`]+)`")
    where command == "remove" || command == "add"
      || command.hasPrefix("restart")
    {
      try await session.enter(command == "remove" ? "remove 2" : command)
    }
  }

  private func expectHealthy(_ session: ClusterSession, servers: [Int]? = nil) async throws {
    if let servers { try await waitUntil { session.cluster.leader?.servers == servers } }
    #expect(try await eventually("a read") { try? await session.enter("get color") } == ["green"])
  }

  @Test(arguments: Damage.allCases)
  func `a cluster starts without a damaged server, and replaces it`(_ damage: Damage) async throws {
    defer { try? FileManager.default.removeItem(at: helper.folder) }
    try await run { try await fill($0.cluster) }
    try apply(damage)
    let before: [String: Data]? = folderContents
    try await run { session in
      #expect(folderContents == before)
      let message = try await eventually("the error") { notices.value.first }
      #expect(!message.contains(damage == .corruptSnapshot ? "S2/log" : "S2/snapshot"))
      try await follow(message, in: session)
      try await expectHealthy(session, servers: [1, 3, 4])
    }
  }

  @Test func `a server that fails to restart doesn't disable add and remove`() async throws {
    defer { try? FileManager.default.removeItem(at: helper.folder) }
    try await run { session in
      try await fill(session.cluster)
      try await session.enter("kill 2")
      try apply(.corruptLog)
      let error = await #expect(throws: WorkbookError.self) { try await session.enter("restart 2") }
      try await follow(try #require(error).description, in: session)
      try await expectHealthy(session, servers: [1, 3, 4])
    }
  }

  @Test(arguments: [4, 5])
  func `a cluster carries on without a server whose log is corrupt`(_ chapter: Int) async throws {
    defer { try? FileManager.default.removeItem(at: helper.folder) }
    try await run(chapter: chapter) { try await fill($0.cluster) }
    try apply(.corruptLog)
    let before: [String: Data]? = folderContents
    try await run(chapter: chapter) { session in
      #expect(folderContents == before)
      let message = try await eventually("the error") { notices.value.first }
      #expect(message.contains("S2/log") && message.contains("Leave it down"))
      try await expectHealthy(session)
    }
  }

  enum Loss: CaseIterable {
    case wholeFolder, visibleFiles
    /// The folder is deleted while the cluster is as release 1.2.1 left it.
    case beforeIdentities
  }

  private func apply(_ loss: Loss) throws {
    let manager: FileManager = .default
    for name in try manager.contentsOfDirectory(atPath: file("").path) where !name.hasPrefix(".") {
      try manager.removeItem(at: file(name))
    }
    if loss != .visibleFiles { try manager.removeItem(at: file("")) }
    guard loss == .beforeIdentities else { return }
    for path in ["S1/.identity", "S3/.identity"] {
      try manager.removeItem(at: helper.folder.appending(path: path))
    }
  }

  @Test(arguments: [4, 5, 10], Loss.allCases)
  func `a server that comes back empty stays down until it has its folder`(
    _ chapter: Int, _ loss: Loss
  ) async throws {
    let manager: FileManager = .default
    defer { try? manager.removeItem(at: helper.folder) }
    try await run(chapter: chapter) { try await fill($0.cluster) }
    let aside: URL = helper.folder.appending(path: "aside")
    try manager.copyItem(at: file(""), to: aside)
    if loss == .beforeIdentities { try manager.removeItem(at: aside.appending(path: ".identity")) }
    try apply(loss)
    let before: [String: Data]? = folderContents
    try await run(chapter: chapter) { session in
      let message: String = try await eventually("the error") { notices.value.first }
      #expect(message.hasPrefix("S2 exited: S2 has run before"))
      await #expect(throws: WorkbookError(message)) { try await session.enter("restart 2") }
      #expect(folderContents == before)
      try await expectHealthy(session)
      if loss == .visibleFiles { try manager.removeItem(at: file("")) }
      try manager.moveItem(at: aside, to: file(""))
      try await session.enter("restart 2")
      try await session.enter("kill 1")
      try await expectHealthy(session)
    }
  }

  @Test(arguments: Loss.allCases)
  func `a server that comes back empty can be replaced`(_ loss: Loss) async throws {
    defer { try? FileManager.default.removeItem(at: helper.folder) }
    try await run { try await fill($0.cluster) }
    try apply(loss)
    try await run { session in
      let message: String = try await eventually("the error") { notices.value.first }
      try await follow(message, in: session)
      try await expectHealthy(session, servers: [1, 3, 4])
    }
  }

  @Test(arguments: [4, 5, 10])
  func `a server with another cluster's folder doesn't start`(_ chapter: Int) async throws {
    let manager: FileManager = .default
    let other: URL = helper.folder.appendingPathExtension("other")
    defer { for url in [helper.folder, other] { try? manager.removeItem(at: url) } }
    try await run(chapter: chapter) { try await fill($0.cluster) }
    try manager.moveItem(at: helper.folder, to: other)
    try await run(chapter: chapter) { session in
      try await fill(session.cluster)
      try await session.enter("kill 1,2,3")
      try manager.moveItem(at: file(""), to: other.appending(path: "own"))
      try manager.moveItem(at: other.appending(path: "S2"), to: file(""))
      let before: [String: Data]? = folderContents
      let error = await #expect(throws: WorkbookError.self) { try await session.enter("restart 2") }
      #expect(error?.description.contains("doesn't belong to the same cluster as S1, S3") == true)
      #expect(folderContents == before)
      try await session.enter("restart 1,3")
      try await expectHealthy(session)
      try manager.moveItem(at: file(""), to: other.appending(path: "S2"))
      try manager.moveItem(at: other.appending(path: "own"), to: file(""))
      try await session.enter("restart 2")
      try await session.enter("kill 1")
      try await expectHealthy(session)
    }
  }

  @Test func `servers that all crashed during their first start aren't taken for lost ones`()
    async throws
  {
    let manager: FileManager = .default
    defer { try? manager.removeItem(at: helper.folder) }
    // S1 has got as far as its log's header, S2 has only made its folder, and S3 has nothing.
    for name in ["S1", "S2", "output"] {
      try manager.createDirectory(
        at: helper.folder.appending(path: name), withIntermediateDirectories: true)
    }
    for name in ["S1/.exact-keys", "output/S1.txt", "output/S2.txt", "output/S3.txt"] {
      try Data().write(to: helper.folder.appending(path: name))
    }
    try Data(ParsedLog.header(server: 1)).write(to: helper.folder.appending(path: "S1/log"))
    try await run(chapter: 4) { session in
      #expect(session.cluster.runningServers == [1, 2, 3])
    }
  }

  @Test func `without a quorum, a write says how many servers are down`() async throws {
    defer { try? FileManager.default.removeItem(at: helper.folder) }
    try await run(chapter: 4) { session in
      try await session.enter("kill 1,2,3")
      try await session.enter("restart 1")
      // The last attempt gets little time, so on a busy machine, its outcome can be unknown.
      let message: String = try await eventually("a refusal") {
        let error = await #expect(throws: WorkbookError.self) { try await session.enter("put a b") }
        return error?.description.hasPrefix("No server") == true ? error?.description : nil
      }
      #expect(
        message == "No server accepted the command, so it had no effect. 2 of 3 servers are down, "
          + "and a leader needs votes from a quorum (§5.2).")
    }
  }

  @Test(arguments: ["remove 1", "add"])
  func `without a quorum, a membership change names the servers to bring back`(_ change: String)
    async throws
  {
    defer { try? FileManager.default.removeItem(at: helper.folder) }
    try await run(5) { session in
      helper.put("green", forKey: "color", StoreClient(ports: session.cluster.clientPorts))
      try await session.enter("kill 1,2,3")
      var refusals = 0
      while case .failure(let error) = await Result(catching: { try await session.enter(change) }) {
        refusals += 1
        try #require(refusals == 1, "\(error)")
        try await follow("\(error)", in: session)
      }
      #expect(refusals == 1)
      try await expectHealthy(
        session, servers: change == "add" ? [1, 2, 3, 4, 5, 6] : [2, 3, 4, 5])
    }
  }
}

extension ClusterSession {
  @discardableResult func enter(_ line: String) async throws -> [String] {
    try await run(#require(try ClusterCommand(line, servers: cluster.servers)))
  }
}
