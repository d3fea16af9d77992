import Contracts
import Raft
import Simulator
import Testing

@testable import Curriculum03
@testable import Curriculum04
@testable import Grading
@testable import ModelVariants
@testable import RaftTesting

/// Tests which handler bugs are caught, which rule reports them, and which variants are accepted.
@Suite(.concurrent) struct RuleTests {
  private func firstViolation(_ checks: [Check]) -> RuleViolation? {
    #expect(!checks.isEmpty)
    for check in checks {
      do { try check.run() } catch {
        return error as? RuleViolation ?? RuleViolation(interruptedRule: check.rule, "\(error)")
      }
    }
    return nil
  }

  private func firstViolation<Variant: ModelVariant>(
    _: Variant.Type, steps: ClosedRange<Int> = 1...5
  )
    -> RuleViolation?
  {
    firstViolation(
      steps.flatMap {
        ElectionsChecks<VariantNode<Variant>>.checks(for: StepID(stringLiteral: "3.\($0)"))
      })
  }

  @Test func `a correct server passes the election rules`() {
    #expect(
      firstViolation(
        (1...5).flatMap { ElectionsChecks<ModelNode>.checks(for: StepID(stringLiteral: "3.\($0)")) }
      ) == nil)
  }

  @Test func `a correct server passes the replication rules`() {
    let checks = (1...7).flatMap {
      HandlerChecks<ReplicationRules<ModelNode>>.checks(forStep: $0, calling: "")
    }
    #expect(firstViolation(checks) == nil)
  }

  @Test func `each replication step rejects its classic bugs`() {
    func expectRejection<Bug: ModelVariant>(of bug: Bug.Type, at step: StepID) {
      let checks: [Check] = HandlerChecks<ReplicationRules<VariantNode<Bug>>>
        .checks(forStep: step.position, calling: "")
      #expect(firstViolation(checks)?.rule.step == step, "\(bug)")
    }
    expectRejection(of: ComparesLengthOnly.self, at: "4.1")
    expectRejection(of: AppendsWithHigherTerm.self, at: "4.2")
    expectRejection(of: SendsWrongPrevLogTerm.self, at: "4.3")
    expectRejection(of: IgnoresPrevLogTerm.self, at: "4.4")
    expectRejection(of: SetsMatchIndexToLogEnd.self, at: "4.5")
    expectRejection(of: CommitsOldTerms.self, at: "4.6")
    expectRejection(of: CommitsOnHalfOfServers.self, at: "4.6")
    expectRejection(of: NeverCommits.self, at: "4.6")
  }

  @Test func `correct variants are accepted`() {
    #expect(firstViolation(RestartsTimerOnHigherTerm.self, steps: 1...1) == nil)
    #expect(firstViolation(KeepsElectionTimerRunning.self, steps: 1...1) == nil)
    #expect(firstViolation(UsesLeaderStickiness.self, steps: 2...2) == nil)
    #expect(firstViolation(DropsStaleReplies.self, steps: 5...5) == nil)
  }

  @Test func `a violation shows the state, the request, and the reply`() {
    let violation = firstViolation(VotesTwice.self, steps: 2...2)
    #expect(violation?.rule.id == "3.2.one-vote-per-term")
    #expect(violation?.summary == "S1 voted twice in term 2: first for itself, then for S2.")
    #expect(
      violation?.facts == [
        Fact("cluster", "2 servers"), Fact("S1 before", "follower, term 2, votedFor S1"),
        Fact("received", "RequestVote(term 2, candidate S2)"),
      ])
    #expect(
      violation?.mismatch == Mismatch(expected: "voteGranted false", actual: "voteGranted true"))
  }

  @Test func `a bug in private state is reported with a short event sequence`() {
    let violation = firstViolation(CountsOldVotes.self, steps: 5...5)
    #expect(violation?.rule.id == "3.5.majority")
    let calls = violation?.facts.filter { $0.label == "then" } ?? []
    #expect((1...5).contains(calls.count))
  }

  @Test func `a bug is attributed to the step that owns the rule`() {
    #expect(firstViolation(SkipsTermIncrement.self, steps: 1...1) == nil)
    #expect(firstViolation(SkipsTermIncrement.self, steps: 4...5)?.rule.id == "3.4.next-term")
    // This bug appears only in a leader, and electing a leader requires later steps.
    #expect(firstViolation(NeverStepsDown.self)?.rule.id == "3.1.steps-down")
  }

  @Test func `hard-coding S1 is caught by running the server with another ID`() {
    let violation = firstViolation(CountsOwnVoteAsS1.self)
    #expect(violation?.rule.id == "3.4.votes-for-itself")
    #expect(
      violation?.summary
        == "S2 ended up with the wrong value for `votes` when it started an election.")
    #expect(violation?.facts.first == Fact("cluster", "2 servers (yours is S2)"))
    #expect(violation?.facts.last == Fact("call", "becomeCandidate()"))
    #expect(violation?.mismatch == Mismatch(expected: "votes S2", actual: "votes S1"))
  }

  @Test func `shrinking a failing event sequence removes irrelevant events`() async throws {
    let runner = HandlerRunner(
      specification: ElectionRules<VariantNode<VotesTwice>>.specification, step: 2)
    let path = EventPath(
      start: InitialState(servers: 3),
      events: [
        .observe(1), .appendEntries(leader: 1, term: 2), .electionTimeout, .requestVote(0, in: 4),
        .observe(3), .requestVote(1, in: 4),
      ])
    let failure = try #require(await runner.run(path))
    let shortest = await runner.shrink(failure)
    #expect(failure.path.events.count == 6)
    #expect(
      shortest.path
        == EventPath(
          start: InitialState(servers: 3), events: [.requestVote(0, in: 4), .requestVote(1, in: 4)])
    )
  }

  @Test func `a log is described by its terms, and abbreviated if it's long`() {
    func log(_ count: Int) -> Log {
      Log(Array(repeating: LogEntry(term: 1, command: "x"), count: count))
    }
    #expect(log(12).shortDescription == "[1 1 1 1 1 1 1 1 1 1 1 1]")
    #expect(log(1_000).shortDescription == "[1 1 1 … 1] (1000 entries)")
  }
}

/// Tests that a server receives only events that a real cluster could produce.
@Suite(.concurrent) struct ReachabilityTests {
  /// Returns whether `event` can follow `events`.
  private func canHappen(
    _ event: HandlerEvent, servers: Int, after events: [HandlerEvent] = []
  ) async -> Bool {
    let runner = HandlerRunner(specification: ElectionRules<ModelNode>.specification, step: 5)
    let path = EventPath(start: InitialState(servers: servers), events: events + [event])
    return await runner.execute(path).transitions.count == path.events.count
  }

  @Test func `each term has at most one leader`() async {
    let first = HandlerEvent.appendEntries(leader: 0, term: 1)
    #expect(await canHappen(first, servers: 3, after: [first]))
    #expect(await !canHappen(.appendEntries(leader: 1, term: 1), servers: 3, after: [first]))
  }

  @Test func `a leader must have won a quorum of votes`() async {
    // In a two-server cluster, S2 can't lead without S1's vote.
    let message = HandlerEvent.appendEntries(leader: 0, term: 1)
    #expect(await !canHappen(message, servers: 2, after: [.electionTimeout]))
    #expect(await canHappen(message, servers: 2, after: [.requestVote(0, in: 1)]))
  }

  @Test func `a peer grants a vote only if it was asked and hasn't already voted`() async {
    let vote = HandlerEvent.voteReply(0, in: 1, .granted)
    #expect(await !canHappen(vote, servers: 3))
    #expect(await canHappen(vote, servers: 3, after: [.electionTimeout]))
    #expect(await !canHappen(vote, servers: 3, after: [.electionTimeout, .requestVote(0, in: 1)]))
  }

  @Test func `an event sequence can be replayed with a different server ID`() async {
    let path = EventPath(
      start: InitialState(servers: 3), events: [.requestVote(0, in: 1), .requestVote(1, in: 2)])
    let runner = HandlerRunner(specification: ElectionRules<ModelNode>.specification, step: 5)
    #expect(
      await runner.execute(path).transitions[0].call.narration
        == "S2 asked for its vote in term 1")
    #expect(
      await runner.execute(path.withServerID(3)).transitions.map { $0.call.narration }
        == ["S1 asked for its vote in term 1", "S2 asked for its vote in term 2"])
  }

  @Test func `the logs for Figures 7 and 8 match the paper`() {
    let startStates = InitialState.figure7
    #expect(
      startStates.map { $0.cluster[1].log.shortDescription } == [
        "[1 1 1 4 4 5 5 6 6]", "[1 1 1 4]", "[1 1 1 4 4 5 5 6 6 6 6]",
        "[1 1 1 4 4 5 5 6 6 6 7 7]", "[1 1 1 4 4 4 4]", "[1 1 1 2 2 2 3 3 3 3 3]",
      ])
    for startState in startStates {
      var cluster = startState.cluster
      let didWin = cluster.elect(2, term: 8, voters: [3, 4, 5])
      #expect(didWin)
      #expect(cluster[2].log.shortDescription == "[1 1 1 4 4 5 5 6 6 6]")
    }
    #expect(InitialState.figure8.map { $0.cluster[1].log.shortDescription } == ["[1 2]"])
  }
}
