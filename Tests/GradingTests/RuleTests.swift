import Contracts
import Raft
import Simulator
import Testing

@testable import Curriculum03
@testable import Curriculum04
@testable import Grading
@testable import ModelVariants
@testable import RaftTesting

/// A server's rules beside the specification: what is found, at which rule, and what is accepted.
@Suite(.concurrent) struct RuleTests {
  private func firstViolation(_ checks: [Check]) -> RuleViolation? {
    #expect(!checks.isEmpty)
    for check in checks {
      do { try check.run() } catch {
        return error as? RuleViolation ?? RuleViolation(check.rule, "\(error)")
      }
    }
    return nil
  }

  private func firstViolation<Own: ModelVariant>(_: Own.Type, on steps: ClosedRange<Int> = 1...5)
    -> RuleViolation?
  {
    firstViolation(steps.flatMap { ElectionsChecks<VariantNode<Own>>.checks(for: "3.\($0)") })
  }

  @Test func `a correct server passes the election rules`() {
    #expect(
      firstViolation((1...5).flatMap { ElectionsChecks<ModelNode>.checks(for: "3.\($0)") }) == nil)
  }

  @Test func `a correct server passes the replication rules`() {
    let checks = (1...7).flatMap {
      HandlerChecks<ReplicationRules<ModelNode>>.checks(forStep: $0, calling: "")
    }
    #expect(firstViolation(checks) == nil)
  }

  @Test func `what is right although it differs is accepted`() {
    #expect(firstViolation(RestartsTimerOnHigherTerm.self, on: 1...1) == nil)
    #expect(firstViolation(LetsTimersRun.self, on: 1...1) == nil)
    #expect(firstViolation(SticksWithLeader.self, on: 2...2) == nil)
    #expect(firstViolation(DropsStaleReplies.self, on: 5...5) == nil)
  }

  @Test func `a wrong rule is shown with what was had, got and said`() {
    let finding = firstViolation(VotesTwice.self, on: 2...2)
    #expect(finding?.rule.id == "3.2.one-vote-per-term")
    #expect(finding?.summary == "S1 voted twice in term 2: for itself, then for S2.")
    #expect(
      finding?.facts == [
        Fact("cluster", "2 servers"), Fact("S1 had", "term 2, votedFor S1, follower"),
        Fact("it got", "RequestVote(term 2, candidate S2)"), Fact("it said", "voteGranted true"),
      ])
    #expect(finding?.reference == "false")
  }

  @Test func `a mistake that the report does not show is found, by a short way`() {
    let finding = firstViolation(CountsOldVotes.self, on: 5...5)
    #expect(finding?.rule.id == "3.5.majority")
    let calls = finding?.facts.filter { ["first", "then"].contains($0.label) } ?? []
    #expect((1...5).contains(calls.count))
  }

  @Test func `a mistake is laid at the step whose rule it is, whatever comes before`() {
    #expect(firstViolation(KeepsItsTerm.self, on: 1...1) == nil)
    #expect(firstViolation(KeepsItsTerm.self, on: 4...5)?.rule.id == "3.4.next-term")
    // Seen only in a leader, and later steps make one.
    #expect(firstViolation(KeepsLeading.self)?.rule.id == "3.1.steps-down")
  }

  @Test func `a server that is right as S1 alone is found as another, by its name`() {
    let finding = firstViolation(CountsOwnVoteAsS1.self)
    #expect(finding?.rule.id == "3.4.votes-for-itself")
    #expect(finding?.summary == "S2 stood for election, and S2's votes are S1.")
    #expect(finding?.facts.first == Fact("cluster", "2 servers, yours is S2"))
    #expect(finding?.facts.last == Fact("it has", "votes S1"))
    #expect(finding?.reference == "S2")
  }

  @Test func `a way is shrunk to the calls that it needs`() async throws {
    let lockstep = HandlerRunner(
      specification: ElectionRules<VariantNode<VotesTwice>>.specification, step: 2)
    let path = EventPath(
      start: InitialState(servers: 3),
      events: [
        .observe(1), .appendEntries(leader: 1, term: 2), .electionTimeout, .requestVote(0, in: 4),
        .observe(3),
        .requestVote(1, in: 4),
      ])
    let found = try #require(await lockstep.run(path))
    let shortest = await lockstep.shrink(found)
    #expect(found.path.events.count == 6)
    #expect(
      shortest.path
        == EventPath(
          start: InitialState(servers: 3), events: [.requestVote(0, in: 4), .requestVote(1, in: 4)])
    )
  }

  @Test func `a log is shown by its terms, and by its ends where no screen can show it`() {
    func log(_ count: Int) -> Log {
      Log(Array(repeating: LogEntry(term: 1, command: "x"), count: count))
    }
    #expect(log(12).shortDescription == "[1 1 1 1 1 1 1 1 1 1 1 1]")
    #expect(log(1_000).shortDescription == "[1 1 1 … 1] (1000 of them)")
  }
}

/// What can happen to a server, and what no cluster could do to it.
@Suite(.concurrent) struct ReachabilityTests {
  /// Whether `event` can happen after those before it.
  private func canHappen(
    _ event: HandlerEvent, servers: Int, after events: [HandlerEvent] = []
  ) async -> Bool {
    let lockstep = HandlerRunner(specification: ElectionRules<ModelNode>.specification, step: 5)
    let path = EventPath(start: InitialState(servers: servers), events: events + [event])
    return await lockstep.execute(path).transitions.count == path.events.count
  }

  @Test func `there is one leader a term`() async {
    let first = HandlerEvent.appendEntries(leader: 0, term: 1)
    #expect(await canHappen(first, servers: 3, after: [first]))
    #expect(await !canHappen(.appendEntries(leader: 1, term: 1), servers: 3, after: [first]))
  }

  @Test func `a leader had the votes of a majority`() async {
    // Of two servers, S2 cannot lead without S1's vote.
    let message = HandlerEvent.appendEntries(leader: 0, term: 1)
    #expect(await !canHappen(message, servers: 2, after: [.electionTimeout]))
    #expect(await canHappen(message, servers: 2, after: [.requestVote(0, in: 1)]))
  }

  @Test func `a vote comes from a server that can have given it, to what was asked`() async {
    let vote = HandlerEvent.voteReply(0, in: 1, .granted)
    #expect(await !canHappen(vote, servers: 3))
    #expect(await canHappen(vote, servers: 3, after: [.electionTimeout]))
    #expect(await !canHappen(vote, servers: 3, after: [.electionTimeout, .requestVote(0, in: 1)]))
  }

  @Test func `the same happens to another server of the cluster, under its own name`() async {
    let path = EventPath(
      start: InitialState(servers: 3), events: [.requestVote(0, in: 1), .requestVote(1, in: 2)])
    let lockstep = HandlerRunner(specification: ElectionRules<ModelNode>.specification, step: 5)
    #expect(
      await lockstep.execute(path).transitions[0].call.narration(for: 1)
        == "S2 asked for S1's vote in term 1")
    #expect(
      await lockstep.execute(path.relocated(to: 3)).transitions.map { $0.call.narration(for: 3) }
        == ["S1 asked for S3's vote in term 1", "S2 asked for S3's vote in term 2"])
  }

  @Test func `the followers of Figure 7, and their leader, have the paper's logs`() {
    let followers = InitialState.figure7
    #expect(
      followers.map { $0.cluster[1].log.shortDescription } == [
        "[1 1 1 4 4 5 5 6 6]", "[1 1 1 4]", "[1 1 1 4 4 5 5 6 6 6 6]",
        "[1 1 1 4 4 5 5 6 6 6 7 7]", "[1 1 1 4 4 4 4]", "[1 1 1 2 2 2 3 3 3 3 3]",
      ])
    for follower in followers {
      var cluster = follower.cluster
      let wins = cluster.elect(2, in: 8, asking: [3, 4, 5])
      #expect(wins)
      #expect(cluster[2].log.shortDescription == "[1 1 1 4 4 5 5 6 6 6]")
    }
    #expect(InitialState.figure8.map { $0.cluster[1].log.shortDescription } == ["[1 2]"])
  }
}
