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

/// A search tries everything near a start, without knowing what to look for.
@Suite(.concurrent) struct ModelCheckerTests {
  private static let maxStates = 3_000

  private func elections<Own: ModelVariant>(
    _: Own.Type, _ start: SearchSetup
  ) throws -> ModelChecker<VariantNode<Own>>.Result {
    try ModelChecker<VariantNode<Own>>(
      chapter: 3, start: start, rules: .elections
    ).search(maxStates: Self.maxStates)
  }

  private func replication<Own: ModelVariant>(
    _: Own.Type, _ start: SearchSetup
  ) throws -> ModelChecker<VariantNode<Own>>.Result {
    try ModelChecker<VariantNode<Own>>(
      chapter: 4, start: start, rules: .replication
    ).search(maxStates: Self.maxStates)
  }

  @Test(arguments: SearchSetup.elections)
  func `right servers of chapter 3 are right from every start`(_ start: SearchSetup) throws {
    #expect(try elections(StandardModel.self, start).counterexample == nil)
    #expect(try elections(RestartsTimerOnHigherTerm.self, start).counterexample == nil)
    #expect(try elections(SticksWithLeader.self, start).counterexample == nil)
    #expect(try elections(DropsStaleReplies.self, start).counterexample == nil)
  }

  @Test(arguments: SearchSetup.replication)
  func `right servers of chapter 4 are right from every start`(_ start: SearchSetup) throws {
    #expect(try replication(StandardModel.self, start).counterexample == nil)
    #expect(try replication(AppendsNoOpWhenElected.self, start).counterexample == nil)
    #expect(try replication(SendsOneEntry.self, start).counterexample == nil)
    #expect(try replication(BacksUpByHalf.self, start).counterexample == nil)
    #expect(try replication(NeverReportsLeader.self, start).counterexample == nil)
    #expect(try replication(SticksWithLeader.self, start).counterexample == nil)
  }

  @Test func `a double vote is found`() throws {
    let found = SearchSetup.elections.compactMap {
      try? elections(VotesTwice.self, $0).counterexample
    }
    #expect(found.first?.violation.name == "a vote granted was a vote to grant")
    #expect(found.first?.steps == 3)
  }

  @Test func `votes of an earlier election are found where they make a leader`() throws {
    let found = SearchSetup.elections.compactMap {
      try? elections(CountsOldVotes.self, $0).counterexample
    }
    #expect(found.first?.violation.name == "Election Safety")
  }

  @Test func `Figure 8 is found`() throws {
    let found = try replication(CommitsOldTerms.self, SearchSetup.replication[1]).counterexample
    #expect(found?.violation.name == "what is committed, a majority holds")
    #expect(found?.steps == 9)
  }

  @Test func `a stale acknowledgement is found`() throws {
    let found = try replication(SetsMatchIndexToLogEnd.self, SearchSetup.replication[0])
      .counterexample
    #expect(found?.violation.name == "matchIndex is never ahead of the truth")
    #expect(found?.steps == 7)
  }

  private func isDetected<Own: ModelVariant>(_: Own.Type) -> Bool {
    SearchSetup.replication.contains { (try? replication(Own.self, $0).counterexample) != nil }
  }

  @Test func `other mistakes with logs are found`() {
    #expect(isDetected(CommitsWithHalf.self))
    #expect(isDetected(ComparesLengthOnly.self))
    #expect(isDetected(IgnoresPrevLogTerm.self))
    #expect(isDetected(KeepsConflict.self))
    #expect(isDetected(AppendsBlindly.self))
  }

  @Test func `a search is the same every time`() throws {
    let start = SearchSetup.replication[1]
    let first = try replication(CommitsOldTerms.self, start)
    let second = try replication(CommitsOldTerms.self, start)
    #expect(first.stateCount == second.stateCount)
    #expect(first.counterexample?.events == second.counterexample?.events)
  }

  @Test func `two servers with one election to hold are searched to the end`() throws {
    let start = SearchSetup(name: "two servers", servers: 2, maxElections: 1)
    let result = try elections(StandardModel.self, start)
    #expect(result.isComplete)
    #expect(result.counterexample == nil)
    // Either no server stands. Or one of the two does: then it has the other's vote, hears of it,
    // sends a heartbeat, and has the reply to that on its way.
    #expect(result.stateCount == 1 + 2 * 5)
  }

  @Test func `a find is shown in the chapter's words`() throws {
    let start = SearchSetup.replication[1]
    let run = ModelChecker<VariantNode<CommitsOldTerms>>(
      chapter: 4, start: start, rules: .replication)
    let breach = try #require(try run.search(maxStates: Self.maxStates).counterexample)
    let finding = run.violation(breach, of: ReplicationScenario.properties)
    #expect(finding.rule.id == "4.10.safe")
    #expect(finding.facts.first?.value == "search, \(start.name): in 9 steps, and not in fewer")
    #expect(finding.replayCommand == "swift run workbook search 4")
    #expect(run.diagram(of: breach, width: 100).contains { $0.contains("● commits 1–2") })
  }
}
