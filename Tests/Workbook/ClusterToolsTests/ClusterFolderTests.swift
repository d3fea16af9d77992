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
