import Contracts
import Raft
import Simulator
import Testing

@testable import ModelVariants
@testable import RaftTesting

/// Every few milliseconds, hands a command to each server that takes itself for the leader: by the
/// rule and by the conversation in turn.
@Sendable func load(_ cluster: Cluster, until end: Duration) async {
  await withDiscardingTaskGroup { group in
    var number = 0
    while cluster.now < end, !cluster.hasFailures || !cluster.options.stopsAtFirstFailure {
      await cluster.run(for: .milliseconds(17))
      for id in cluster.servers where cluster.state(of: id)?.role == .leader {
        number += 1
        let command = Command("\(number)")
        if number.isMultiple(of: 2) {
          await cluster.propose(command, at: id)
        } else {
          group.addTask {
            _ = await cluster.submit(command, at: id, timeout: .milliseconds(300))
          }
        }
      }
    }
  }
}

/// Clusters of one kind of server, over several seeds, under load and with faults; `end` comes last.
private func outcomes(
  of kind: (some RaftServer).Type, _ count: Int, seeds: Range<UInt64>, _ options: ClusterOptions,
  end: @escaping @Sendable (Cluster) async throws -> Void = { _ in }
) throws -> [ClusterOutcome] {
  try seeds.map { seed in
    let calm = Duration.seconds(4)
    let plan = FaultPlan.seeded(
      seed, servers: count, until: calm,
      kinds: seed.isMultiple(of: 2) ? .all : FaultPlan.Kinds.all.union(.consumers))
    return try ClusterRun(
      Array(repeating: kind, count: count), seed: seed, plan: plan, duration: .zero,
      options: options
    ).outcome { cluster in
      await load(cluster, until: calm + .seconds(1))
      try await end(cluster)
    }
  }
}

private var rough: ClusterOptions {
  var options = ClusterOptions()
  options.conditions = .unreliable
  return options
}

/// Servers that are right: they commit, every consumer reads that, and no invariant is broken.
@Suite(.concurrent) struct CorrectLogVariantTests {
  private func findsNothing(
    _ kind: (some RaftServer).Type, _ count: Int, seeds: Range<UInt64> = 0..<6
  ) throws {
    let outcomes = try outcomes(of: kind, count, seeds: seeds, rough) { cluster in
      #expect(await cluster.wait(atMost: .seconds(3)) { $0.liveness.agreement != nil })
      guard let leader = cluster.liveness.agreement?.leader else { return }
      await cluster.propose("the last", at: leader)
      let last = cluster.state(of: leader)?.log.lastIndex ?? 0
      let isRead = await cluster.wait(atMost: .seconds(60), until: isEverywhere(last))
      #expect(isRead && cluster.commitIndex >= last)
    }
    for outcome in outcomes {
      #expect(outcome.violations == [])
      #expect(outcome.misuses == [])
    }
  }

  @Test(arguments: 1...5)
  func `nothing is found where nothing is wrong`(_ count: Int) throws {
    try findsNothing(ModelNode.self, count, seeds: 0..<20)
  }

  @Test(arguments: 1...5)
  func `nothing is found where servers differ, and are right`(_ count: Int) throws {
    try findsNothing(VariantNode<AppendsNoOpWhenElected>.self, count)
    try findsNothing(VariantNode<CountsItselfInMatchIndex>.self, count)
    try findsNothing(VariantNode<AppliesLater>.self, count)
    try findsNothing(VariantNode<SendsOneEntry>.self, count)
    try findsNothing(VariantNode<TruncatesOnMismatch>.self, count)
    try findsNothing(VariantNode<CapsLeaderCommitAtMatchIndex>.self, count)
    try findsNothing(VariantNode<SendsImmediately>.self, count)
    try findsNothing(VariantNode<SendsFromTheFirstEntry>.self, count)
  }

  @Test(arguments: 1...5)
  func `nothing is found where snapshots stand in for logs`(_ count: Int) throws {
    try findsNothing(VariantNode<TakesSnapshots>.self, count)
    try findsNothing(VariantNode<TakesOccasionalSnapshots>.self, count)
  }
}

/// Servers that are wrong, and the invariants that they break.
@Suite(.concurrent) struct ClusterLogInvariantTests {
  private func broken(
    by kind: (some RaftServer).Type, saving: Bool = true, seeds: Range<UInt64> = 0..<6
  ) throws -> [InvariantViolation] {
    var options = rough
    options.persistsBeforeSending = saving
    options.stopsAtFirstFailure = false
    return try outcomes(of: kind, 3, seeds: seeds, options).flatMap(\.violations)
  }

  /// Whether `kind` breaks the invariant, and says so with these words.
  private func breaks(
    _ number: Int, _ kind: (some RaftServer).Type, saying words: String, saving: Bool = true,
    location: SourceLocation = #_sourceLocation
  ) throws {
    let broken = try broken(by: kind, saving: saving)
    #expect(
      broken.contains { $0.number == number && $0.summary.contains(words) },
      "\(broken.map { "\($0.number) \($0.summary)" })", sourceLocation: location)
  }

  @Test func `a leader that changes its own log`() throws {
    try breaks(2, VariantNode<ChangesItsOwnLog>.self, saying: "changed its own log after index")
  }

  @Test func `logs that do not match`() throws {
    try breaks(3, VariantNode<AppendsBlindly>.self, saying: " of term ")
    try breaks(3, VariantNode<GarblesCommands>.self, saying: " holds “?” at index ")
    try breaks(
      3, VariantNode<AppendsWithHigherTerm>.self,
      saying: "holds an entry of term 2, and is in term 1.")
    try breaks(3, VariantNode<KeepsTail>.self, saying: "different ones before it.")
  }

  @Test func `a leader that lacks what is committed`() throws {
    try breaks(4, VariantNode<VotesForAnybody>.self, saying: " was committed in term ")
    try breaks(4, VariantNode<LosesItsTail>.self, saying: " and its log ends at index ")
  }

  @Test func `commits that are none, or are others`() throws {
    try breaks(
      5, VariantNode<AppliesTooEarly>.self, saying: " handed on index 1, and only those up to")
    try breaks(5, VariantNode<PublishesCurrentTerm>.self, saying: ": the entry is of term ")
    try breaks(
      5, VariantNode<AppliesWrongCommand>.self, saying: " handed on “?” at index 1, where “")
  }

  @Test func `indices that fall, or run ahead`() throws {
    try breaks(6, VariantNode<LowersCommitIndex>.self, saying: " had commitIndex ")
    try breaks(6, VariantNode<CommitsPastTheEnd>.self, saying: ", and its log is empty.")
    try breaks(6, VariantNode<LowersLastApplied>.self, saying: " had lastApplied 3, and then 2.")
    try breaks(6, VariantNode<AppliesPastCommitIndex>.self, saying: " has applied index ")
  }

  @Test func `commits that no majority holds`() throws {
    try breaks(8, VariantNode<CommitsWithoutQuorum>.self, saying: ": 1 of 3 servers hold it.")
    try breaks(8, VariantNode<CommitsItsWholeLog>.self, saying: " committed index ")
    try breaks(
      8, VariantNode<OverstatesLeaderCommit>.self, saying: " told that the entries up to index ")
  }

  @Test func `a matchIndex ahead of the truth`() throws {
    try breaks(9, VariantNode<AssumesFollowersMatch>.self, saying: " with matchIndex ")
    try breaks(9, VariantNode<TreatsRejectionAsSuccess>.self, saying: ", whose log ends at index ")
  }

  @Test func `what is acknowledged, and is not there`() throws {
    try breaks(10, VariantNode<AcknowledgesBlindly>.self, saying: " that it holds index ")
    try breaks(10, ModelNode.self, saying: " sent its entries up to index ", saving: false)
    try breaks(10, ModelNode.self, saying: ", and its disk is empty.", saving: false)
  }

  @Test func `a vote for a candidate whose log is behind`() throws {
    try breaks(11, VariantNode<VotesForAnybody>.self, saying: ", whose log was behind its own.")
  }

  @Test func `a message that is no piece of its leader's log`() throws {
    try breaks(12, VariantNode<SkipsEntries>.self, saying: " for index ")
    try breaks(
      12, VariantNode<SendsWrongPrevLogTerm>.self, saying: " sent AppendEntries after index ")
  }

  @Test func `a message that appends again when it comes again`() throws {
    try breaks(13, VariantNode<AppendsBlindly>.self, saying: " the same message of ")
  }

  @Test func `snapshots of what is not committed, or not there`() throws {
    try breaks(8, VariantNode<CompactsUncommittedEntries>.self, saying: "that is not committed.")
    try breaks(3, VariantNode<KeepsConflictingSuffix>.self, saying: "different ones before it.")
    try breaks(10, VariantNode<IgnoresSnapshots>.self, saying: " that it holds index ")
  }

  @Test func `a server that loses its first snapshot in a crash knows the cluster again`() {
    let log = Log([LogEntry(term: 1, command: "a"), LogEntry(term: 1, command: "servers 1 2")])
    var history = LogHistory(servers: 3, initialMembers: [1, 2, 3])
    _ = history.update(1, to: log) { _, _, _ in }
    history.restore(
      1, from: Snapshot(lastIncludedIndex: 2, lastIncludedTerm: 1, servers: [1, 2], contents: []))
    _ = history.update(1, to: Log([], after: 2, of: 1)) { _, _, _ in }
    _ = history.update(1, to: log) { _, _, _ in }
    #expect(history.configurations(of: 1).map(\.servers) == [[1, 2, 3], [1, 2]])
  }

  @Test func `commits that are left out or repeated`() throws {
    try breaks(14, VariantNode<SkipsACommit>.self, saying: " handed on index 4 after index 2.")
    try breaks(14, VariantNode<RepeatsACommit>.self, saying: " handed on index 3 after index 3.")
    try breaks(14, VariantNode<AppliesTooEarly>.self, saying: " first.")
  }

  /// Figure 8, from (c) on: the entry of term 2 on a majority, and none of term 4.
  @Test func `Figure 8, an older entry that a majority holds is not committed by that`() throws {
    func log(_ terms: Term...) -> PersistentState {
      let entries = terms.map { LogEntry(term: $0, command: Command("of term \($0)")) }
      return PersistentState(currentTerm: 3, votedFor: nil, log: Log(entries))
    }
    var options = ClusterOptions()
    options.disks = [log(1, 2), log(1, 2), log(1), log(1), log(1, 3)]
    func play(_ kind: (some RaftServer).Type) throws -> ClusterOutcome {
      try ClusterRun(
        Array(repeating: kind, count: 5), seed: 1, duration: .zero, options: options
      ).outcome { cluster in
        cluster.apply(.partition([[1, 2, 3], [4], [5]]))
        await cluster.run(for: .seconds(2))
        if !cluster.hasFailures {
          #expect(cluster.state(of: 3)?.log.lastTerm == 2)
          #expect(cluster.commitIndex == 0)
        }
      }
    }
    #expect(try play(ModelNode.self).violations == [])
    let broken = try #require(try play(VariantNode<CommitsOldTerms>.self).violations.first)
    #expect(broken.number == 8)
    #expect(
      broken.summary.contains(" committed index 2 of term 2: a majority holds it, and none "))
  }
}
