import Contracts
import Curriculum
import Raft
import Solution10
import Testing

@testable import Curriculum04
@testable import Curriculum05
@testable import Curriculum08
@testable import Grading
@testable import ModelVariants
@testable import RaftTesting

/// The scenarios of earlier chapters accuse no right server whose log begins after a snapshot.
@Suite(.concurrent) struct CompactedLogTests {
  private func play<Plain: ClusterScenario>(
    _ scenario: Plain, on member: any RaftServer.Type, seeds: ClosedRange<UInt64>
  ) throws {
    for seed in seeds {
      let count = min(scenario.sizes.lowerBound + 2, scenario.sizes.upperBound)
      let members = Array(repeating: member, count: count)
      let result = try ScenarioRun(CompactingScenario(base: scenario), members: members, seed: seed)
        .execute(tracing: false)
      #expect(result.violation?.summary == nil)
      #expect(result.remarks.last == "cut")
    }
  }

  @Test(arguments: ReplicationScenario.allCases)
  func `chapter 4, with a model that takes a snapshot after every entry`(
    _ scenario: ReplicationScenario
  ) throws {
    try play(scenario, on: VariantNode<TakesSnapshots>.self, seeds: 0...1)
  }

  /// The model leaves out the extra step, 4.11.
  @Test func `the conversations of chapter 4, with the same model`() {
    typealias Checks = ReplicationChecks<VariantNode<TakesSnapshots>>
    let lists = [
      [Checks.longLogs, Checks.fullMessage], Checks.entrySendingChecks, Checks.appendReplyChecks,
      Checks.commitQuorumChecks, Checks.commitStreamChecks, Checks.clientResponseChecks,
    ]
    #expect(lists.allSatisfy { !$0.isEmpty })
    for check in lists.joined() {
      #expect(throws: Never.self) { try check.run() }
    }
  }

  // The model has no files, and never steps down by itself. The last chapter's reference does both.
  // For the conversations, each of the two chapters has a variant: a-snapshot-after-every-entry.

  @Test(arguments: DisksScenario.allCases) func `chapter 5`(_ scenario: DisksScenario) throws {
    try play(scenario, on: Solution10.State.self, seeds: 1...2)
  }

  @Test(arguments: ReadsScenario.allCases) func `chapter 8`(_ scenario: ReadsScenario) throws {
    try play(scenario, on: Solution10.State.self, seeds: 1...2)
  }
}

/// A scenario whose hosts ask for a snapshot after every entry. With seed 0, logs that would be
/// empty begin after index 100.
private struct CompactingScenario<Plain: ClusterScenario>: ClusterScenario {
  let base: Plain

  init(base: Plain) { self.base = base }
  init?(rawValue: String) {
    guard let plain = Plain(rawValue: rawValue) else { return nil }
    self.base = plain
  }

  static var chapter: Int { Plain.chapter }
  static var properties: ClusterProperties { Plain.properties }
  static var none: Self { Self(base: .none) }
  static var allCases: [Self] { Plain.allCases.map(Self.init(base:)) }
  var rawValue: String { base.rawValue }

  func configure(_ options: inout ClusterOptions, servers count: Int, seed: UInt64) {
    base.configure(&options, servers: count, seed: seed)
    options.snapshotInterval = 1
    guard seed == 0, options.disks.isEmpty else { return }
    let snapshot = Snapshot(
      lastIncludedIndex: 100, lastIncludedTerm: 1, servers: (1...count).map { ServerID($0) },
      contents: KeyValue.Store().contents)
    let disk = PersistentState(currentTerm: 1, log: Log([], after: 100, of: 1), snapshot: snapshot)
    options.disks = Array(repeating: disk, count: count)
  }

  func faultPlan(servers count: Int, seed: UInt64) -> FaultPlan {
    base.faultPlan(servers: count, seed: seed)
  }

  func run(in scene: ClusterHarness, _ plan: FaultPlan) async throws -> [String] {
    let remarks = try await base.run(in: scene, plan)
    let isCut = scene.servers.contains { scene.cluster.state(of: $0)?.log.baseIndex ?? 0 > 0 }
    return remarks + [isCut ? "cut" : "no log was cut"]
  }
}
