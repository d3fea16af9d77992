import ClusterTesting
import Contracts
import Grading
import Raft
import RaftTesting
import Simulator
import TestSupport
import Testing

@testable import ModelVariants
@testable import SimulatedTesting

/// Runs a simulated test that goes wrong on purpose, and looks for text in its cases' reports.
struct ReportsTrait: TestTrait, TestScoping {
  let fragments: [String]

  func scopeProvider(for test: Test, testCase: Test.Case?) -> Self? { self }

  func provideScope(
    for test: Test, testCase: Test.Case?, performing body: @Sendable () async throws -> Void
  ) async throws {
    try await test.provideIsolatedScope(for: testCase, body: body) { testCase in
      try await SchedulingTrait.concurrent.provideScope(for: test, testCase: testCase) {
        let report: TestReport = try await IsolatedTest.shared(test).run(testCase)
        #expect(report.caseLabels.last == testCase.label, "The child ran another case.")
        #expect(Set(report.caseLabels).count == report.caseLabels.count)
        for fragment in fragments { #expect("\(report)".contains(fragment), "\(report)") }
      }
    }
  }
}

extension Trait where Self == ReportsTrait {
  static func reports(_ fragments: String...) -> Self { Self(fragments: fragments) }
}

@Suite(.enabled(if: TestProcess.isSupported)) struct SimulatedTestingTests {
  @Test(
    .reports("The test crashed at Tests/ChapterTests/", ": on purpose.", #"output: ["before"]"#))
  func `a crash fails one test`() {
    print("before")
    fatalError("on purpose")
  }

  @Test(.enabled(if: Sweep.isExhaustive), .reports("The test hung", "an infinite loop?"))
  func `an infinite loop fails one test`() {
    while elapsedTime == .zero {}
  }

  @Test(.reports("issues: []", "isFinished: true"))
  func `a test may need more jobs than a grader's run gets`() async throws {
    for _ in 0..<SimulationLimits.grading.maxSteps { try await advanceTime(by: .seconds(1)) }
  }

  @Test(.reports("Deadlock"))
  func `a deadlock fails one test`() async {
    await withUnsafeContinuation { (_: UnsafeContinuation<Void, Never>) in }
  }

  @Test(.reports(#"issues: [], unimplementedStep: Optional("3.1 Terms")"#))
  func `a todo isn't a failure`() { todo("3.1 Terms") }

  @Test(
    .seeds(1...9),
    .reports("seed: 4,", "wins term", "▸ seed 4", #"output: ["seed 4"]"#))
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

  @Test(.seeds(1...2), .reports(#"output: ["[seed 1] hello", "[seed 2] hello"]"#))
  func `a passing test keeps the output of every seed`() { print("hello") }

  @Test(.reports("4242", "4243", "a comment"))
  func `a failed expectation has the values that it compared`() {
    let (left, right) = (Int("1092", radix: 16), Int("1093", radix: 16))
    #expect(left == right, "a comment")
  }

  @Test(.reports("issues: []", "isFinished: true"), arguments: 1...9)
  func `every argument gets a run of its own`(servers: Int) async throws {
    try #require(elapsedTime == .zero)
    let cluster = try TestCluster(ModelNode.self, servers: servers)
    cluster.injectRandomFaults(for: .seconds(servers - 1))
    try await cluster.run(for: .seconds(servers))
    try await cluster.waitForLeader()
  }

  @Test(
    .reports("issues: []", "isFinished: true"),
    arguments: [3: Set(1...3), 4: Set(2...5), 5: Set(3...7), 6: Set(4...9)] as [Int: Set<Int>])
  func `arguments are matched even if their order varies`(count: Int, servers: Set<Int>) {
    #expect(servers.count == count)
  }

  @Test(.reports("Kind.known", "Kind.warning", #"output: ["went on"]"#, #"name: "notes.txt""#))
  func `known issues, warnings and attachments are kept apart from failures`() {
    withKnownIssue { _ = Issue.record("known") }
    Issue.record("only a warning", severity: .warning)
    Attachment.record("some notes", named: "notes.txt")
    print("went on")
  }

  @Test(.reports("issues: []", #"cancellation: Optional("not today")"#))
  func `canceling a test isn't a failure`() throws { try Test.cancel("not today") }

  @Test func `a case is found by its label, or else by its position`() {
    var cases = CaseList(labels: ["a", "b", "c"])
    let claims = ["c", "x", "c", "a", "y"].map { cases.claim($0) }
    #expect(claims == [2, 0, 2, 1, nil])
    var alike = CaseList(labels: ["", ""])
    let positions = ["", ""].map { alike.claim($0) }
    #expect(positions == [0, 1])
  }

  @Test func `a cluster outside the simulator throws`() {
    #expect(throws: RunFailure.self) { try TestCluster(ModelNode.self) }
  }
}
