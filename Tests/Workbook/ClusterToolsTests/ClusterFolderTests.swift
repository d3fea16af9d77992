import Foundation
import Grading
import Platform
import Server
import Testing

@testable import ClusterTools

/// Tests what a new run does with the last one's data.
@Suite(.concurrent) struct ClusterFolderTests {
  private let helper: LocalClusterTests = LocalClusterTests()
  private let notices: Locked<[String]> = Locked([])
  private let manager: FileManager = .default

  private func url(_ name: String) -> URL { helper.folder.appending(path: name) }

  private func plan(chapter: Int = 4) throws -> LocalCluster.Plan {
    let base: LocalCluster.Plan = try helper.plan(1, chapter: chapter)
    var plan = LocalCluster.Plan(
      chapter: base.chapter, target: .solution, serverCount: 1, folder: url("cluster"),
      root: base.root)
    plan.timeoutScale = base.timeoutScale
    plan.keepsEarlierRuns = true
    plan.survivesExits = true
    return plan
  }

  @discardableResult
  private func run(_ line: String, chapter: Int = 4, keepingData: Bool = false) async throws
    -> [String]
  {
    let plan: LocalCluster.Plan = try plan(chapter: chapter)
    let cluster = try LocalCluster(
      plan, answers: [.solution(of: plan.chapter)], keepingData: keepingData
    ) { [notices] notice in notices.withLock { $0.append(notice) } }
    return try await cluster.run {
      _ = try await helper.leader(of: cluster)
      return try await ClusterSession(cluster: cluster, style: .plain).enter(line)
    }
  }

  @Test func `the last run is set aside, and the notice says how to get it back`() async throws {
    defer { try? manager.removeItem(at: helper.folder) }
    try await run("put color green")
    #expect(notices.value == [])
    try Data().write(to: url("cluster/.submission-1"))
    #expect(try await run("get color", chapter: 5) == ["(no value)"])
    #expect(
      notices.value == [
        "The last run's data and output are in .workbook/cluster-run-1. To go back, quit, swap "
          + "that folder with .workbook/cluster, and pass --keep."
      ])
    let names: [String] = try manager.contentsOfDirectory(atPath: url("cluster-run-1").path)
    #expect(names.sorted() == ["S1", "output", "servers"])
    try manager.moveItem(at: url("cluster"), to: url("swapped"))
    try manager.moveItem(at: url("cluster-run-1"), to: url("cluster"))
    #expect(try await run("get color", keepingData: true) == ["green"])
  }

  @Test(arguments: [("1.2.1", 4), ("1.2.1", 10), ("2.0", 4), ("2.0", 5), ("2.0", 10)])
  func `a released folder opens whole, and has an identity`(_ release: String, _ chapter: Int)
    async throws
  {
    defer { try? manager.removeItem(at: helper.folder) }
    let path: String = "Tests/Workbook/Stored/release-\(release)/chapter-\(chapter)"
    try manager.copyItem(at: URL.repositoryRoot.appending(path: path), to: helper.folder)
    let plan: LocalCluster.Plan = try helper.plan(3, chapter: chapter)
    for _ in 1...2 {
      let cluster = try LocalCluster(plan, keepingData: true)
      try await cluster.run {
        let session = ClusterSession(cluster: cluster, style: .plain)
        for (key, value) in ["color": "green", "gone": "(no value)", "last": "one"] {
          let answer: [String] = try await eventually(key) {
            try? await session.enter("get \(key)")
          }
          #expect(answer == [value])
        }
      }
      #expect(cluster.members.allSatisfy { FolderIdentity.isRecorded(in: plan.folder(of: $0)) })
    }
  }

  @Test func `only the newest runs are kept`() throws {
    defer { try? manager.removeItem(at: helper.folder) }
    for _ in 0...11 {
      let folder = try ClusterFolder(plan(), keepingData: false)
      _ = folder.commit()
      folder.release()
    }
    let names: [String] = try manager.contentsOfDirectory(atPath: helper.folder.path)
    #expect(Set(names) == Set(["cluster"] + (7...11).map { "cluster-run-\($0)" }))
  }

  @Test func `a run that launches no server changes nothing`() async throws {
    defer { try? manager.removeItem(at: helper.folder) }
    try await run("put color green")
    try manager.copyItem(at: url("cluster"), to: url("before"))
    try ClusterFolder(plan(), keepingData: false).release()
    #expect(manager.contentsEqual(atPath: url("before").path, andPath: url("cluster").path))
    #expect(try manager.contentsOfDirectory(atPath: helper.folder.path).count == 2)
  }

  @Test func `servers that fail to start leave their output, and the last run is kept`()
    async throws
  {
    defer { try? manager.removeItem(at: helper.folder) }
    try await run("put color green")
    try manager.copyItem(at: url("cluster/S1"), to: url("before"))
    var plan: LocalCluster.Plan = try plan()
    // The servers reject this value.
    plan.writtenBy = "never"
    let cluster = try LocalCluster(plan, answers: [.solution(of: plan.chapter)])
    let error = await #expect(throws: WorkbookError.self) { try await cluster.run {} }
    #expect(error?.description.contains(" is in .workbook/cluster/output, ") == true)
    let output: String = try String(contentsOf: url("cluster/output/S1.txt"), encoding: .utf8)
    #expect(output.contains("--written-by must be"))
    #expect(
      manager.contentsEqual(atPath: url("before").path, andPath: url("cluster-run-1/S1").path))
  }

  @Test(arguments: [false, true])
  func `a test run is set aside unless it has passed`(hasPassed: Bool) throws {
    defer { try? manager.removeItem(at: helper.folder) }
    var plan: LocalCluster.Plan = try plan()
    plan.survivesExits = false
    let first = try ClusterFolder(plan, keepingData: false)
    try Data().write(to: url("cluster/clue"))
    if hasPassed { first.markAsPassed() }
    first.release()
    let second = try ClusterFolder(plan, keepingData: false)
    let notice: String = "The last run's data and output are in .workbook/cluster-run-1."
    #expect(second.commit() == (hasPassed ? nil : notice))
    #expect(manager.fileExists(atPath: url("cluster-run-1/clue").path) == !hasPassed)
    #expect(try manager.contentsOfDirectory(atPath: url("cluster").path).count == 2)
  }
}

// MARK: - Runs that stored nothing

extension ClusterFolderTests {
  private var folderNames: Set<String> {
    get throws { Set(try manager.contentsOfDirectory(atPath: helper.folder.path)) }
  }

  private func failToStart(chapter: Int = 4) async throws {
    var plan: LocalCluster.Plan = try plan(chapter: chapter)
    // The servers reject this value.
    plan.writtenBy = "never"
    let cluster: LocalCluster = try LocalCluster(plan)
    await #expect(throws: WorkbookError.self) { try await cluster.run {} }
  }

  /// Goes through a run without starting servers. It leaves `log` in S1's folder, if there is one.
  private func pretendToRun(_ plan: LocalCluster.Plan, log: String? = nil) throws {
    let folder: ClusterFolder = try ClusterFolder(plan, keepingData: false)
    _ = folder.commit()
    defer { folder.release() }
    guard let log else { return }
    try manager.createDirectory(at: url("cluster/S1"), withIntermediateDirectories: true)
    try Data(log.utf8).write(to: url("cluster/S1/log"))
  }

  @Test(arguments: [4, 5])
  func `after failed starts, --keep continues the last run that stored something`(chapter: Int)
    async throws
  {
    defer { try? manager.removeItem(at: helper.folder) }
    try await run("put color green")
    for _ in 1...7 { try await failToStart(chapter: chapter) }
    #expect(try await run("get color", keepingData: true) == ["green"])
    #expect(
      notices.value == [
        "The last run stored nothing, and its output is in .workbook/cluster-run-8/output. "
          + "Continuing the run that was in .workbook/cluster-run-1."
      ])
    let file: URL = url("cluster-run-8/output/S1.txt")
    #expect(try String(contentsOf: file, encoding: .utf8).contains("--written-by must be"))
    #expect(try folderNames == Set(["cluster"] + (4...8).map { "cluster-run-\($0)" }))
  }

  @Test(arguments: [4, 5, 7, 8, 9, 10])
  func `elections, no-ops, and reads don't count as storing something`(chapter: Int) async throws {
    defer { try? manager.removeItem(at: helper.folder) }
    try await run("put color green", chapter: chapter)
    #expect(try await run("get color", chapter: chapter) == ["(no value)"])
    #expect(try await run("get color", chapter: chapter, keepingData: true) == ["green"])
  }

  @Test(arguments: [false, true])
  func `only a run that stored something displaces one that did`(isInteractive: Bool) throws {
    defer { try? manager.removeItem(at: helper.folder) }
    var plan: LocalCluster.Plan = try plan()
    plan.survivesExits = isInteractive
    for _ in 1...6 { try pretendToRun(plan, log: "data") }
    for _ in 1...7 { try pretendToRun(plan) }
    let numbers: [Int] = Array(1...6) + Array(8...12)
    #expect(try folderNames == Set(["cluster"] + numbers.map { "cluster-run-\($0)" }))
    try pretendToRun(plan, log: "data")
    #expect(try folderNames.isSuperset(of: (2...6).map { "cluster-run-\($0)" }))
    #expect(try !folderNames.contains("cluster-run-1"))
  }

  @Test func `--keep names the settings of the run with data, and they work`() async throws {
    defer { try? manager.removeItem(at: helper.folder) }
    try await run("put color green", chapter: 8)
    try await failToStart(chapter: 5)
    let error: WorkbookError? = #expect(throws: WorkbookError.self) {
      try ClusterFolder(plan(), keepingData: true)
    }
    #expect(error?.description.contains("cluster-run-1 holds the logs for chapter 8, 1") == true)
    #expect(try await run("get color", chapter: 8, keepingData: true) == ["green"])
  }

  @Test func `a run that's brought back but never launched returns to its folder`() throws {
    defer { try? manager.removeItem(at: helper.folder) }
    try pretendToRun(plan(), log: "data")
    try pretendToRun(plan())
    let before: [String] = try manager.subpathsOfDirectory(atPath: helper.folder.path).sorted()
    let folder: ClusterFolder = try ClusterFolder(plan(), keepingData: true)
    #expect(manager.fileExists(atPath: url("cluster/S1/log").path))
    folder.release()
    #expect(try manager.subpathsOfDirectory(atPath: helper.folder.path).sorted() == before)
  }

  @Test func `no server's folder from any release is taken for empty`() throws {
    let stored: URL = URL.repositoryRoot.appending(path: "Tests/Workbook/Stored")
    let paths: [String] = try manager.subpathsOfDirectory(atPath: stored.path)
      .filter { $0.hasSuffix("/S1") }
    #expect(paths.count > 10)
    for path in paths {
      #expect(FolderIdentity.mayHoldWrites(stored.appending(path: path)), "\(path)")
    }
  }

  enum Doubt: CaseIterable { case tornRecord, lostLog, unknownFile, noIdentity }

  @Test(arguments: [4, 5], Doubt.allCases)
  func `a folder that can't be proved empty counts as data`(chapter: Int, doubt: Doubt)
    async throws
  {
    defer { try? manager.removeItem(at: helper.folder) }
    try await run("get color", chapter: chapter)
    #expect(!FolderIdentity.mayHoldWrites(url("cluster/S1")))
    let log: URL = url("cluster/S1/log")
    switch doubt {
    case .tornRecord: try Data(contentsOf: log).dropLast().write(to: log)
    case .lostLog: try manager.removeItem(at: log)
    case .unknownFile: try Data("color green".utf8).write(to: url("cluster/S1/store"))
    case .noIdentity: try manager.removeItem(at: url("cluster/S1/.identity"))
    }
    #expect(FolderIdentity.mayHoldWrites(url("cluster/S1")))
  }
}

// MARK: - Test runs that passed

extension ClusterFolderTests {
  @Test(arguments: [false, true])
  func `cluster never deletes a run for having passed`(isContinued: Bool) async throws {
    defer { try? manager.removeItem(at: helper.folder) }
    try await run("put color green")
    try Data().write(to: url("cluster/passed"))
    if isContinued { try await run("put shape round", keepingData: true) }
    #expect(manager.fileExists(atPath: url("cluster/passed").path) == !isContinued)
    #expect(try await run("get color") == ["(no value)"])
    #expect(try await run("get color", keepingData: true) == ["green"])
  }

  @Test func `a test run is set aside if it has been used since it passed`() throws {
    defer { try? manager.removeItem(at: helper.folder) }
    var plan: LocalCluster.Plan = try plan()
    plan.survivesExits = false
    try pretendToRun(plan, log: "data")
    try Data().write(to: url("cluster/passed"))
    try manager.setAttributes(
      [.modificationDate: Date(timeIntervalSinceNow: -3600)],
      ofItemAtPath: url("cluster/passed").path)
    try pretendToRun(plan)
    #expect(manager.fileExists(atPath: url("cluster-run-1/S1/log").path))
  }
}
