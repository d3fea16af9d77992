import Curriculum
import Foundation
import Grading
import Platform
import Synchronization
import Testing

@testable import ClusterTools

/// The sentences about a run that did not come to its end.
@Suite(.concurrent) struct ServerExitTests {
  private let root = URL(fileURLWithPath: "/raft")

  @Test func `a server that ended says its last word`() {
    #expect(
      ServerExit(
        3, status: .exited(3), lines: ["4.3 X is not written yet: /raft/Chapters/a/State.swift:41"],
        root: root
      ).message == "S3 ended: 4.3 X is not written yet: Chapters/a/State.swift:41.")
    #expect(
      ServerExit(
        3, status: .exited(73), lines: ["Another program uses this port (listening).", ""],
        root: root
      ).message == "S3 ended: Another program uses this port (listening).")
    #expect(
      ServerExit(3, status: .exited(71), lines: [], root: root).message
        == "S3 ended with exit code 71.")
    let trap = [
      "State/State.swift:38: Fatal error: Index out of range",
      "*** Program crashed: Illegal instruction",
      "3 State.f() + 92 in runner at /raft/Chapters/04-Replication/State.swift:38:9",
    ]
    #expect(
      ServerExit(3, status: .signaled(4), lines: trap, root: root).message
        == "S3 crashed: Index out of range (Chapters/04-Replication/State.swift:38).")
  }

  private func makeCluster(_ subject: GradingTarget, in folder: TestWorkbook) throws -> LocalCluster
  {
    try LocalCluster(
      LocalCluster.Plan(
        chapter: try #require(Curriculum.chapter(4)), subject: subject, servers: 3,
        folder: folder.url.appendingPathComponent(".workbook/finale"), root: root), runner: root)
  }

  @Test func `a promise that does not hold is reported with its rule and what to type`() throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    let failure = RuleViolation(
      Rule("promise", "A candidate leads once a majority voted.", section: "§5.2"),
      "S2 leads term 7, and 2 of 5 servers run.",
      facts: [Fact("S2", "leader, term 7")])
    #expect(
      try makeCluster(.learner, in: folder).failureReport(for: failure, style: .plain) == [
        "    ✗ S2 leads term 7, and 2 of 5 servers run.",
        "      A candidate leads once a majority voted (§5.2).",
        "        S2   leader, term 7",
        "", "Next:",
        "  swift run workbook check 4   judges every step, and says where",
        "  swift run workbook cluster   the same servers, to look at and to try",
      ])
  }

  @Test func `a chapter that is not finished is no failure of the servers`() throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    let fleet = try makeCluster(.learner, in: folder)
    fleet.unexpectedExits.withLock {
      $0 = [ServerExit(1, status: .exited(3), lines: ["4.1 X is not written yet: a:1"], root: root)]
    }
    #expect(
      fleet.failureReport(for: WorkbookError("There is no leader."), style: .plain) == [
        "",
        "Chapter 4 is not finished yet. S1 ended: 4.1 X is not written yet: a:1.",
        "  swift run workbook check 4   judges every step, and says where",
      ])
  }
}
