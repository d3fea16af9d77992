import Curriculum
import Foundation
import Grading
import Platform
import Synchronization
import Testing

@testable import ClusterTools
@testable import CommandSupport

/// The reports for runs that fail.
@Suite(.concurrent) struct ServerExitTests {
  private let root = URL(fileURLWithPath: "/raft")

  @Test func `an exit is explained by the server's last output`() {
    #expect(
      ServerExit(
        3, status: .exited(3), lines: ["4.3 X isn't implemented: /raft/Chapters/a/State.swift:41"],
        root: root
      ).message == "S3 exited: 4.3 X isn't implemented: Chapters/a/State.swift:41.")
    #expect(
      ServerExit(
        3, status: .exited(73), lines: ["The port is already in use.", ""],
        root: root
      ).message == "S3 exited: The port is already in use.")
    #expect(
      ServerExit(3, status: .exited(71), lines: [], root: root).message
        == "S3 exited with code 71.")
    let crashOutput = [
      "State/State.swift:38: Fatal error: Index out of range",
      "*** Program crashed: Illegal instruction",
      "3 State.f() + 92 in runner at /raft/Chapters/04-Replication/State.swift:38:9",
    ]
    #expect(
      ServerExit(3, status: .signaled(4), lines: crashOutput, root: root).message
        == "S3 crashed: Index out of range (Chapters/04-Replication/State.swift:38).")
  }

  private func makeCluster(_ target: GradingTarget, in workbook: TestWorkbook) throws
    -> LocalCluster
  {
    try LocalCluster(
      LocalCluster.Plan(
        chapter: try #require(Curriculum.chapter(4)), target: target, serverCount: 3,
        folder: workbook.url.appendingPathComponent(".workbook/finale"), root: root), runner: root)
  }

  @Test func `a violation is reported with its rule and the commands to try next`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let failure = RuleViolation(
      Rule("promise", "A candidate needs votes from a quorum.", section: "§5.2"),
      "S2 won term 7 with only 2 of 5 servers running.",
      facts: [Fact("S2", "leader, term 7")], expected: "no leader", actual: "S2 is the leader")
    #expect(
      try await makeCluster(.learner, in: workbook).failureReport(for: failure) == [
        "    ✗ S2 won term 7 with only 2 of 5 servers running.",
        "      A candidate needs votes from a quorum (§5.2).",
        "        S2         leader, term 7",
        "        expected   no leader",
        "        actual     S2 is the leader",
        "", "Next:",
        "  swift run workbook check 4   grade each step to locate the bug",
        "  swift run workbook cluster   explore the same servers interactively",
      ])
  }

  @Test func `an unfinished chapter isn't reported as a failure`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let cluster = try makeCluster(.learner, in: workbook)
    cluster.unexpectedExits.withLock {
      $0 = [ServerExit(1, status: .exited(3), lines: ["4.1 X isn't implemented: a:1"], root: root)]
    }
    #expect(
      await cluster.failureReport(for: WorkbookError("There is no leader.")) == [
        "",
        "Chapter 4 isn't finished yet. S1 exited: 4.1 X isn't implemented: a:1.",
        "  swift run workbook check 4   grade each step to locate the bug",
      ])
  }
}
