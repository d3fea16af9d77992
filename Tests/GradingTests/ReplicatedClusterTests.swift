import Contracts
import Curriculum
import Foundation
import Raft
import Simulator
import Synchronization
import Testing

@testable import Curriculum04
@testable import Grading
@testable import RaftTesting
@testable import Tracing

/// The scenarios of chapter 4, on servers that differ from the reference: they send at heartbeats
/// alone, and step back one entry at a time.
@Suite(.concurrent) struct ReplicatedClusterTests {
  private func run(
    _ scenario: ReplicationScenario, servers: Int, seed: UInt64
  ) -> ScenarioRun<ReplicationScenario> {
    let members = Array(repeating: ModelNode.self, count: servers)
    return ScenarioRun(scenario, members: members, seed: seed)
  }

  @Test(arguments: ReplicationScenario.allCases)
  func `a right server passes every scenario, at every size`(
    _ scenario: ReplicationScenario
  ) throws {
    for servers in scenario.sizes {
      for seed in 1...2 as ClosedRange<UInt64> {
        try run(scenario, servers: servers, seed: seed).grade()
      }
    }
  }

  @Test func `a run is the same, told or not`() throws {
    for seed in 1...5 as ClosedRange<UInt64> {
      let random = run(.random, servers: 3, seed: seed)
      let (told, silent) = (try random.execute(tracing: true), try random.execute(tracing: false))
      #expect(told.outcome.steps == silent.outcome.steps)
      #expect(told.outcome.logs == silent.outcome.logs)
      #expect(told.remarks == silent.remarks)
    }
  }

  @Test func `a story ends with the logs, and what the clients did`() throws {
    let run = run(.none, servers: 3, seed: 1)
    let lines = run.narration(of: try run.execute(tracing: true), width: 80)
    #expect(lines.first == "3 servers, faults: none, seed 1")
    #expect(lines.contains { $0.hasPrefix("index ") })
    #expect(
      lines.contains { $0.contains("commands answered") && $0.contains("per virtual second") })
    #expect(lines.last?.hasPrefix("In the end S") == true)
  }

  @Test func `the command that shows a run again`() {
    #expect(
      run(.random, servers: 4, seed: 7).command
        == "swift run workbook simulate 4 --servers 4 --seed 7 --faults random")
    #expect(
      run(.none, servers: 1, seed: 2).command
        == "swift run workbook simulate 4 --servers 1 --seed 2")
  }

  @Test func `a cluster without a majority never agrees, and is reported`() throws {
    let problem = try #require(
      try runWithoutQuorum().violation, "two of three servers were down")
    #expect(problem.rule == .elects)
    #expect(problem.summary.hasSuffix("the servers had not agreed on a leader."))
    #expect(problem.facts.map(\.label) == ["S1", "S2", "S3"])
  }

  private func runWithoutQuorum() throws -> ScenarioRun<NoQuorumScenario>.Result {
    let members = Array(repeating: ModelNode.self, count: 3)
    return try ScenarioRun(NoQuorumScenario.none, members: members, seed: 1).execute(tracing: false)
  }

  @Test func `a term that no server is in any more keeps no cluster from agreeing`() throws {
    let members = Array(repeating: ModelNode.self, count: 3)
    let result = try ScenarioRun(LostTermScenario.none, members: members, seed: 1).execute(
      tracing: false)
    #expect(result.violation == nil)
  }

  @Test func `more runs go through every scenario and every size, each with its own seed`() throws {
    let played = Mutex<[String]>([])
    let checks = LostTermScenario.extraRuns(5, of: [(.none, servers: 3...4)])
    #expect(LostTermScenario.extraRuns(0, of: [(.none, servers: 3...4)]).isEmpty)
    #expect(checks.count == 1)
    let note: @Sendable (String) -> Void = { text in played.withLock { $0.append(text) } }
    try LostTermScenario.$tell.withValue(note) {
      for check in checks { try check.run() }
    }
    #expect(played.withLock { $0 } == ["4, 1", "3, 2", "4, 3", "3, 4", "4, 5"])
  }

  @Test func `a finding has the end of its diagram, and the whole run`() throws {
    let members = Array(repeating: ModelNode.self, count: 3)
    let found = #expect(throws: ShrinkableViolation.self) {
      try ScenarioRun(NoQuorumScenario.none, members: members, seed: 1).grade()
    }
    let finding = try #require(found?.violation)
    let last = try #require(finding.recording?.events.last)
    #expect(last.kind == .failed && last.word == "4.10.elects")
    #expect(last.sentence == finding.summary)
    let lines = try #require(finding.diagram).lines(width: 80)
    #expect(lines.count == 12)
    #expect(lines[0].hasSuffix(" earlier rows") && lines[1].hasSuffix("S3"))
    #expect(lines.contains { $0.contains("RequestVote") && $0.contains("✗") })
    // The trace stays in the process that found it: a report has no room for it.
    let told = try JSONDecoder().decode(RuleViolation.self, from: JSONEncoder().encode(finding))
    #expect(told.recording == nil && told.diagram == finding.diagram)
  }

  @Test func `faults have names by chapter`() {
    #expect(Curriculum.withServers.listDescription == "chapters 3, 4, 5, 8, 9 and 10")
    #expect(Curriculum.withClusters.listDescription == "chapters 3, 4, 5, 7, 8, 9 and 10")
    #expect(Curriculum.chapters[1].scenarios.isEmpty)
    #expect(Curriculum.chapters[2].scenarios.contains(FaultScenario("random", servers: 1...5)))
    #expect(Curriculum.chapters[3].scenarios.contains(FaultScenario("figure-8", servers: 5...5)))
  }
}

/// A server stands again and again while it is cut off, and goes down before the others hear of it.
private enum LostTermScenario: String, ClusterScenario, ClusterGrader {
  typealias Server = ModelNode
  typealias Scenario = Self
  case none

  static func checks(for step: String, extraRuns: Int) -> [Check] { [] }

  static let chapter = 4
  static let properties = ReplicationScenario.properties
  /// Called with the number of servers, and the seed.
  @TaskLocal static var tell: @Sendable (String) -> Void = { _ in }

  func configure(_ options: inout ClusterOptions, servers count: Int, seed: UInt64) {
    Self.tell("\(count), \(seed)")
  }

  func run(in scene: ClusterHarness, _ plan: FaultPlan) async throws -> [String] {
    let leader = try await scene.waitForLeader("after the start")
    let lonely = scene.others(than: leader)[0]
    scene.cluster.apply(.isolate(lonely))
    await scene.cluster.run(for: .seconds(1))
    scene.cluster.apply(.crash(lonely))
    try await scene.expectConvergence("after \(lonely) crashed", on: scene.runningServers)
    return []
  }
}

/// Two of three servers are down.
private enum NoQuorumScenario: String, ClusterScenario {
  case none

  static let chapter = 4
  static let properties = ReplicationScenario.properties

  func run(in scene: ClusterHarness, _ plan: FaultPlan) async throws -> [String] {
    scene.cluster.apply(.crash(2))
    scene.cluster.apply(.crash(3))
    try await scene.waitForLeader("with two of three down")
    return []
  }
}
