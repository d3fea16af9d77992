import Contracts
import Curriculum
import Raft
import Simulator
import Testing

@testable import Curriculum03
@testable import Curriculum04
@testable import Habits
@testable import Lab
@testable import RaftLab

/// A search tries everything near a start, without knowing what to look for.
@Suite(.concurrent) struct SearchTests {
  private static let situations = 3_000

  private func elections<Own: Habit>(
    _: Own.Type, _ start: SearchStart
  ) throws -> ClusterSearch<NodeWith<Own>>.Result {
    try ClusterSearch<NodeWith<Own>>(
      chapter: 3, start: start, rules: .elections
    ).result(situations: Self.situations)
  }

  private func replication<Own: Habit>(
    _: Own.Type, _ start: SearchStart
  ) throws -> ClusterSearch<NodeWith<Own>>.Result {
    try ClusterSearch<NodeWith<Own>>(
      chapter: 4, start: start, rules: .replication
    ).result(situations: Self.situations)
  }

  @Test(arguments: SearchStart.elections)
  func `right servers of chapter 3 are right from every start`(_ start: SearchStart) throws {
    #expect(try elections(NoHabit.self, start).breach == nil)
    #expect(try elections(RestartsOnTerm.self, start).breach == nil)
    #expect(try elections(RefusesForLeader.self, start).breach == nil)
    #expect(try elections(DropsStaleReplies.self, start).breach == nil)
  }

  @Test(arguments: SearchStart.replication)
  func `right servers of chapter 4 are right from every start`(_ start: SearchStart) throws {
    #expect(try replication(NoHabit.self, start).breach == nil)
    #expect(try replication(AddsEntryAtWinning.self, start).breach == nil)
    #expect(try replication(SendsOneEntry.self, start).breach == nil)
    #expect(try replication(BacksUpByHalf.self, start).breach == nil)
    #expect(try replication(KnowsNoLeader.self, start).breach == nil)
    #expect(try replication(RefusesForLeader.self, start).breach == nil)
  }

  @Test func `a double vote is found`() throws {
    let found = SearchStart.elections.compactMap { try? elections(VotesTwice.self, $0).breach }
    #expect(found.first?.broken.name == "a vote granted was a vote to grant")
    #expect(found.first?.steps == 3)
  }

  @Test func `votes of an earlier election are found where they make a leader`() throws {
    let found = SearchStart.elections.compactMap { try? elections(CountsOldVotes.self, $0).breach }
    #expect(found.first?.broken.name == "Election Safety")
  }

  @Test func `Figure 8 is found`() throws {
    let found = try replication(CommitsOldTerms.self, SearchStart.replication[1]).breach
    #expect(found?.broken.name == "what is committed, a majority holds")
    #expect(found?.steps == 9)
  }

  @Test func `a stale acknowledgement is found`() throws {
    let found = try replication(MatchesTheLogEnd.self, SearchStart.replication[0]).breach
    #expect(found?.broken.name == "matchIndex is never ahead of the truth")
    #expect(found?.steps == 7)
  }

  private func isFound<Own: Habit>(_: Own.Type) -> Bool {
    SearchStart.replication.contains { (try? replication(Own.self, $0).breach) != nil }
  }

  @Test func `other mistakes with logs are found`() {
    #expect(isFound(HalfIsEnough.self))
    #expect(isFound(ComparesLength.self))
    #expect(isFound(ChecksIndex.self))
    #expect(isFound(KeepsConflict.self))
    #expect(isFound(AppendsBlindly.self))
  }

  @Test func `a search is the same every time`() throws {
    let start = SearchStart.replication[1]
    let first = try replication(CommitsOldTerms.self, start)
    let second = try replication(CommitsOldTerms.self, start)
    #expect(first.situations == second.situations)
    #expect(first.breach?.events == second.breach?.events)
  }

  @Test func `two servers with one election to hold are searched to the end`() throws {
    let start = SearchStart(name: "two servers", servers: 2, timeouts: 1)
    let result = try elections(NoHabit.self, start)
    #expect(result.isComplete)
    #expect(result.breach == nil)
    // Either no server stands. Or one of the two does: then it has the other's vote, hears of it,
    // sends a heartbeat, and has the reply to that on its way.
    #expect(result.situations == 1 + 2 * 5)
  }

  @Test func `a find is shown in the chapter's words`() throws {
    let start = SearchStart.replication[1]
    let run = ClusterSearch<NodeWith<CommitsOldTerms>>(
      chapter: 4, start: start, rules: .replication)
    let breach = try #require(try run.result(situations: Self.situations).breach)
    let finding = run.finding(breach, of: ReplicationScenario.promises)
    #expect(finding.rule.id == "4.10.safe")
    #expect(finding.facts.first?.text == "search, \(start.name): in 9 steps, and not in fewer")
    #expect(finding.replay == "swift run workbook search 4")
    #expect(run.diagram(of: breach, width: 100).contains { $0.contains("● commits 1–2") })
  }
}
