import Contracts
import Curriculum
import Raft
import Simulator
import Testing

@testable import Curriculum03
@testable import Curriculum04
@testable import Grading
@testable import ModelVariants
@testable import RaftTesting

/// Tests that the model checker finds bugs by exploring every state near its starting point.
@Suite(.concurrent) struct ModelCheckerTests {
  private static let maxStates = 3_000

  private func elections<Variant: ModelVariant>(
    _: Variant.Type, _ start: SearchSetup
  ) throws -> ModelChecker<VariantNode<Variant>>.Result {
    try ModelChecker<VariantNode<Variant>>(
      chapter: 3, setup: start, handlers: .elections
    ).search(maxStates: Self.maxStates)
  }

  private func replication<Variant: ModelVariant>(
    _: Variant.Type, _ start: SearchSetup
  ) throws -> ModelChecker<VariantNode<Variant>>.Result {
    try ModelChecker<VariantNode<Variant>>(
      chapter: 4, setup: start, handlers: .replication
    ).search(maxStates: Self.maxStates)
  }

  @Test(arguments: SearchSetup.elections)
  func `correct chapter 3 servers pass from every starting state`(_ start: SearchSetup) throws {
    #expect(try elections(StandardModel.self, start).counterexample == nil)
    #expect(try elections(RestartsTimerOnHigherTerm.self, start).counterexample == nil)
    #expect(try elections(SticksWithLeader.self, start).counterexample == nil)
    #expect(try elections(DropsStaleReplies.self, start).counterexample == nil)
  }

  @Test(arguments: SearchSetup.replication)
  func `correct chapter 4 servers pass from every starting state`(_ start: SearchSetup) throws {
    #expect(try replication(StandardModel.self, start).counterexample == nil)
    #expect(try replication(AppendsNoOpWhenElected.self, start).counterexample == nil)
    #expect(try replication(SendsOneEntry.self, start).counterexample == nil)
    #expect(try replication(BacksUpByHalf.self, start).counterexample == nil)
    #expect(try replication(NeverReportsLeader.self, start).counterexample == nil)
    #expect(try replication(SticksWithLeader.self, start).counterexample == nil)
  }

  @Test func `a double vote is found`() throws {
    let counterexamples = SearchSetup.elections.compactMap {
      try? elections(VotesTwice.self, $0).counterexample
    }
    #expect(counterexamples.first?.violation.name == "only valid votes are granted")
    #expect(counterexamples.first?.steps == 3)
  }

  @Test func `counting votes from an earlier election violates Election Safety`() throws {
    let counterexamples = SearchSetup.elections.compactMap {
      try? elections(CountsOldVotes.self, $0).counterexample
    }
    #expect(counterexamples.first?.violation.name == "Election Safety")
  }

  @Test func `the commit bug from Figure 8 is found`() throws {
    let counterexample = try replication(CommitsOldTerms.self, SearchSetup.replication[1])
      .counterexample
    #expect(counterexample?.violation.name == "committed entries are on a quorum")
    #expect(counterexample?.steps == 9)
  }

  @Test func `a stale acknowledgment is found`() throws {
    let counterexample = try replication(SetsMatchIndexToLogEnd.self, SearchSetup.replication[0])
      .counterexample
    #expect(counterexample?.violation.name == "matchIndex never overestimates")
    #expect(counterexample?.steps == 7)
  }

  private func isDetected<Variant: ModelVariant>(_: Variant.Type) -> Bool {
    SearchSetup.replication.contains { (try? replication(Variant.self, $0).counterexample) != nil }
  }

  @Test func `other replication bugs are found`() {
    #expect(isDetected(CommitsWithHalf.self))
    #expect(isDetected(ComparesLengthOnly.self))
    #expect(isDetected(IgnoresPrevLogTerm.self))
    #expect(isDetected(KeepsConflict.self))
    #expect(isDetected(AppendsBlindly.self))
  }

  @Test func `the search is deterministic`() throws {
    let start = SearchSetup.replication[1]
    let first = try replication(CommitsOldTerms.self, start)
    let second = try replication(CommitsOldTerms.self, start)
    #expect(first.stateCount == second.stateCount)
    #expect(first.counterexample?.events == second.counterexample?.events)
  }

  @Test func `the search is exhaustive for two servers and one election`() throws {
    let start = SearchSetup(name: "two servers", servers: 2, maxElections: 1)
    let result = try elections(StandardModel.self, start)
    #expect(result.isComplete)
    #expect(result.counterexample == nil)
    // There's one initial state, and five more for each candidate: the election starts, the vote is
    // granted, the vote arrives, a heartbeat is sent, and the reply is in flight.
    #expect(result.stateCount == 1 + 2 * 5)
  }

  @Test func `a counterexample is reported as one of the chapter's rules`() throws {
    let start = SearchSetup.replication[1]
    let checker = ModelChecker<VariantNode<CommitsOldTerms>>(
      chapter: 4, setup: start, handlers: .replication)
    let counterexample = try #require(try checker.search(maxStates: Self.maxStates).counterexample)
    let violation = checker.violation(counterexample, of: ReplicationScenario.properties)
    #expect(violation.rule.id == "4.10.safe")
    #expect(
      violation.facts.first?.value
        == "model checking (\(start.name)); the shortest path has 9 steps")
    #expect(violation.replayCommand == "swift run workbook search 4")
    #expect(
      checker.diagram(of: counterexample, width: 100).contains { $0.contains("● commits 1–2") })
  }
}
