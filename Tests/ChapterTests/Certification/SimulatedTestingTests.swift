import ClusterTesting
import Contracts
import Raft
import RaftTesting
import TestSupport
import Testing

@testable import ModelVariants

/// Runs a simulated test that goes wrong on purpose, and looks for text in its report.
struct ReportsTrait: TestTrait, TestScoping {
  let fragments: [String]

  func scopeProvider(for test: Test, testCase: Test.Case?) -> Self? { self }

  func provideScope(
    for test: Test, testCase: Test.Case?, performing body: @Sendable () async throws -> Void
  ) async throws {
    if let child = ChildRun.current { return try await child.run(test, testCase, body) }
    try await SchedulingTrait.concurrent.provideScope(for: test, testCase: testCase) {
      let report = try await TestProcess(test).run()
      for fragment in fragments { #expect("\(report)".contains(fragment), "\(report)") }
    }
  }
}

extension Trait where Self == ReportsTrait {
  static func reports(_ fragments: String...) -> Self { Self(fragments: fragments) }
}

@Suite(.enabled(if: TestProcess.isSupported)) struct SimulatedTestingTests {
  @Test(.reports("The test crashed: on purpose.", #"output: ["before"]"#))
  func `a crash fails one test`() {
    print("before")
    fatalError("on purpose")
  }

  @Test(.enabled(if: Sweep.isExhaustive), .reports("The test hung", "an infinite loop?"))
  func `an infinite loop fails one test`() {
    while elapsedTime == .zero {}
  }

  @Test(.reports("Deadlock"))
  func `a deadlock fails one test`() async {
    await withUnsafeContinuation { (_: UnsafeContinuation<Void, Never>) in }
  }

  @Test(.reports(#"failures: [], unimplementedStep: Optional("3.1 Terms")"#))
  func `a todo isn't a failure`() { todo("3.1 Terms") }

  @Test(
    .seeds(1...9),
    .reports("seed: 4,", "(seed → 4) < 4", "wins term", "▸ seed 4", #"output: ["seed 4"]"#))
  func `the first failing seed is reported with its timeline and output`() async throws {
    let seed = try SimulatedRun.require().seed
    try await TestCluster(ModelNode.self).waitForLeader()
    print("seed \(seed)")
    #expect(seed < 4)
  }

  @Test(.seeds(1...200), .reports("expected   ", "voted"))
  func `an invariant is checked even if the test ignores errors`() async throws {
    let cluster = try TestCluster(VariantNode<VotesTwice>.self, servers: 5)
    cluster.injectRandomFaults(for: .seconds(5))
    try? await cluster.run(for: .seconds(5))
  }

  @Test(.reports("has no server S4", "No leader was elected within 10 s.", "reach S2 or S3"))
  func `an unknown server and a missing leader are failures`() async throws {
    let cluster = try TestCluster(ModelNode.self)
    cluster.partition([1], [2])
    cluster.crash(4)
    try await cluster.waitForLeader()
  }

  @Test(.reports("(servers → 9) < 9"), arguments: 1...9)
  func `every argument gets a run of its own`(servers: Int) async throws {
    try #require(elapsedTime == .zero)
    let cluster = try TestCluster(ModelNode.self, servers: servers)
    cluster.injectRandomFaults(for: .seconds(servers - 1))
    try await cluster.run(for: .seconds(servers))
    try await cluster.waitForLeader()
    #expect(servers < 9)
  }

  @Test func `a cluster outside the simulator throws`() {
    #expect(throws: RunFailure.self) { try TestCluster(ModelNode.self) }
  }

  @Test func `a filter selects only the step or chapter that it names`() {
    func selected(_ arguments: String...) -> [String] {
      let selection = TestSelection(arguments: ["tests"] + arguments, chapter: nil)
      return [("1.1", 1), ("1.10", 1), ("10.1", 10)].filter(selection.includes).map(\.0)
    }
    #expect(selected("--filter", "1.1") == ["1.1"])
    #expect(selected("--filter=1.10", "--filter", #"10\.1"#) == ["1.10", "10.1"])
    #expect(selected("--filter", "Chapter1") == ["1.1", "1.10"])
    #expect(selected("--filter", "awaits") == ["1.1", "1.10", "10.1"])
  }
}
