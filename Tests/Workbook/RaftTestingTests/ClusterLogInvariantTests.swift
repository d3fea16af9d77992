import Contracts
import Raft
import Simulator
import Testing

@testable import ModelVariants
@testable import RaftTesting

/// Sends a command every few milliseconds to each server that believes it's the leader, alternating
/// between `propose` and `submit`.
@Sendable func generateLoad(_ cluster: Cluster, until end: Duration) async {
  await withDiscardingTaskGroup { group in
    var number = 0
    while cluster.now < end, !cluster.hasFailures || !cluster.options.stopsAtFirstFailure {
      await cluster.run(for: .milliseconds(17))
      for id in cluster.servers where cluster.state(of: id)?.role == .leader {
        number += 1
        let command = Command("\(number)")
        if number.isMultiple(of: 2) {
          await cluster.propose(command, to: id)
        } else {
          group.addTask {
            _ = await cluster.submit(command, to: id, timeout: .milliseconds(300))
          }
        }
      }
    }
  }
}

/// Runs one type of server under load and faults, once per seed. Each run ends by calling `finish`.
private func outcomes(
  serverType: (some ServerContract).Type, count: Int, seeds: Range<UInt64>,
  options: ClusterOptions,
  finish: @escaping @Sendable (Cluster) async throws -> Void = { _ in }
) throws -> [ClusterOutcome] {
  try seeds.map { seed in
    let faultsEnd = Duration.seconds(4)
    let plan = FaultPlan.seeded(
      seed, servers: count, until: faultsEnd,
      kinds: seed.isMultiple(of: 2) ? .all : FaultPlan.Kinds.all.union(.consumers))
    return try ClusterRun(
      Array(repeating: serverType, count: count), seed: seed, plan: plan, duration: .zero,
      options: options
    ).outcome { cluster in
      await generateLoad(cluster, until: faultsEnd + .seconds(1))
      try await finish(cluster)
    }
  }
}

private var unreliableOptions: ClusterOptions {
  var options = ClusterOptions()
  options.conditions = .unreliable
  return options
}

/// Tests that correct servers commit and apply commands without violating any invariant.
@Suite(.concurrent) struct CorrectLogVariantTests {
  private func expectNoViolations(
    _ serverType: (some ServerContract).Type, _ count: Int, seeds: Range<UInt64> = 0..<6
  ) throws {
    let outcomes = try outcomes(
      serverType: serverType, count: count, seeds: seeds, options: unreliableOptions
    ) { cluster in
      #expect(await cluster.wait(atMost: .seconds(3)) { $0.liveness.agreement != nil })
      guard let leader = cluster.liveness.agreement?.leader else { return }
      await cluster.propose("the last", to: leader)
      let lastIndex = cluster.state(of: leader)?.log.lastIndex ?? 0
      let isApplied = await cluster.wait(atMost: .seconds(60), until: allServersApplied(lastIndex))
      #expect(isApplied && cluster.commitIndex >= lastIndex)
    }
    for outcome in outcomes {
      #expect(outcome.violations == [])
      #expect(outcome.misuses == [])
    }
  }

  @Test(arguments: 1...5)
  func `the model violates no invariant`(_ count: Int) throws {
    try expectNoViolations(ModelNode.self, count, seeds: 0..<20)
  }

  @Test(arguments: Sweep.cases(Array(1...5)))
  func `correct variants violate no invariant`(_ count: Int) throws {
    try expectNoViolations(VariantNode<AppendsNoOpWhenElected>.self, count)
    try expectNoViolations(VariantNode<CountsItselfInMatchIndex>.self, count)
    try expectNoViolations(VariantNode<AppliesLater>.self, count)
    try expectNoViolations(VariantNode<SendsOneEntry>.self, count)
    try expectNoViolations(VariantNode<TruncatesOnMismatch>.self, count)
    try expectNoViolations(VariantNode<CapsLeaderCommitAtMatchIndex>.self, count)
    try expectNoViolations(VariantNode<SendsImmediately>.self, count)
    try expectNoViolations(VariantNode<SendsFromTheFirstEntry>.self, count)
  }

  @Test(arguments: 1...5)
  func `variants that take snapshots violate no invariant`(_ count: Int) throws {
    try expectNoViolations(VariantNode<TakesSnapshots>.self, count)
    try expectNoViolations(VariantNode<TakesOccasionalSnapshots>.self, count)
  }
}

/// Tests that the log invariants catch buggy servers.
@Suite(.concurrent) struct ClusterLogInvariantTests {
  private func violations(
    serverType: (some ServerContract).Type, persists: Bool = true, seeds: Range<UInt64> = 0..<6
  ) throws -> [InvariantViolation] {
    var options = unreliableOptions
    options.persistsBeforeSending = persists
    options.stopsAtFirstFailure = false
    return try outcomes(serverType: serverType, count: 3, seeds: seeds, options: options).flatMap(
      \.violations)
  }

  /// Expects a violation of invariant `number` with a message that contains `fragment`.
  private func expectViolation(
    _ number: Int, _ serverType: (some ServerContract).Type, containing fragment: String,
    persists: Bool = true,
    location: SourceLocation = #_sourceLocation
  ) throws {
    let detected = try violations(serverType: serverType, persists: persists)
    #expect(
      detected.contains { $0.number == number && $0.message.contains(fragment) },
      "\(detected.map { "\($0.number) \($0.message)" })", sourceLocation: location)
    #expect(detected.filter { $0.expected == $0.actual } == [], sourceLocation: location)
  }

  @Test func `detects a leader that changes its own log`() throws {
    try expectViolation(
      2, VariantNode<ChangesItsOwnLog>.self, containing: "changed its own log after index")
  }

  @Test func `detects violations of Log Matching`() throws {
    try expectViolation(3, VariantNode<AppendsBlindly>.self, containing: "term ")
    try expectViolation(3, VariantNode<GarblesCommands>.self, containing: " has “?” at index ")
    try expectViolation(
      3, VariantNode<AppendsWithHigherTerm>.self,
      containing: "has an entry from term 2, but it's only in term 1.")
    try expectViolation(
      3, VariantNode<KeepsEntriesAfterConflict>.self, containing: "entries before it.")
  }

  @Test func `detects a leader that's missing committed entries`() throws {
    try expectViolation(
      4, VariantNode<SkipsUpToDateCheck>.self, containing: " was committed in term ")
    try expectViolation(
      4, VariantNode<DropsLastEntry>.self, containing: "actual: a log that ends at index ")
  }

  @Test func `detects applied entries that are uncommitted or wrong`() throws {
    try expectViolation(
      5, VariantNode<AppliesTooEarly>.self, containing: " applied index 1 before it was committed.")
    try expectViolation(
      5, VariantNode<PublishesCurrentTerm>.self, containing: " with the wrong term.")
    try expectViolation(
      5, VariantNode<AppliesWrongCommand>.self,
      containing: #" applied the wrong command at index 1. expected: ""#)
  }

  @Test func `detects indexes that decrease or exceed their bounds`() throws {
    try expectViolation(
      6, VariantNode<LowersCommitIndex>.self, containing: " decreased its commitIndex.")
    try expectViolation(
      6, VariantNode<CommitsPastEndOfLog>.self, containing: ", but its log is empty.")
    try expectViolation(
      6, VariantNode<LowersLastApplied>.self,
      containing: "lastApplied at least 3; actual: lastApplied 2")
    try expectViolation(
      6, VariantNode<AppliesPastCommitIndex>.self, containing: ", but its commitIndex is only ")
  }

  @Test func `detects commits without a quorum`() throws {
    try expectViolation(
      8, VariantNode<CommitsWithoutQuorum>.self, containing: "actual: stored on 1 of 3 servers")
    try expectViolation(8, VariantNode<CommitsEntireLog>.self, containing: " committed index ")
    try expectViolation(
      8, VariantNode<OverstatesLeaderCommit>.self, containing: " sent a leaderCommit past ")
  }

  @Test func `detects a matchIndex that's too high`() throws {
    try expectViolation(9, VariantNode<AssumesFollowersMatch>.self, containing: " has matchIndex ")
    try expectViolation(
      9, VariantNode<TreatsRejectionAsSuccess>.self, containing: ", whose log ends at index ")
  }

  @Test(arguments: [(2, true), (4, false)] as [(ServerID, Bool)])
  func `a stale matchIndex counts only for a member`(_ peer: ServerID, _ isViolation: Bool) {
    var checker = InvariantChecker(servers: 4, initialMembers: [1, 2, 3])
    let persistent = PersistentState(currentTerm: 1, votedFor: 1)
    let before = ServerState(ServerReport(persistent: persistent, role: .leader))
    let after = ServerState(
      ServerReport(persistent: persistent, role: .leader, matchIndex: [peer: 6]))
    checker.checkStart(1, before)
    checker.checkChange(1, from: before, to: after)
    #expect(checker.violations.contains { $0.number == 9 } == isViolation)
  }

  @Test func `detects entries that are sent or acknowledged without being persisted`() throws {
    try expectViolation(
      10, VariantNode<AcknowledgesBlindly>.self, containing: " acknowledged index ")
    try expectViolation(
      10, ModelNode.self, containing: " sent entries up to index ", persists: false)
    try expectViolation(
      10, ModelNode.self, containing: "actual: a log on disk that is empty", persists: false)
  }

  @Test func `detects a vote for a candidate whose log is behind`() throws {
    try expectViolation(
      11, VariantNode<SkipsUpToDateCheck>.self, containing: "log was less up to date than its own.")
  }

  @Test func `detects a request that doesn't match the leader's log`() throws {
    try expectViolation(12, VariantNode<SkipsEntries>.self, containing: " for index ")
    try expectViolation(
      12, VariantNode<SendsWrongPrevLogTerm>.self,
      containing: "prevLogTerm that don't match its log.")
  }

  @Test func `detects a duplicate request that appends its entries twice`() throws {
    try expectViolation(13, VariantNode<AppendsBlindly>.self, containing: " the same message from ")
  }

  @Test func `detects snapshots that are uncommitted, conflicting or ignored`() throws {
    try expectViolation(
      8, VariantNode<CompactsUncommittedEntries>.self, containing: "which isn't committed.")
    try expectViolation(
      3, VariantNode<KeepsConflictingSuffix>.self, containing: "entries before it.")
    try expectViolation(10, VariantNode<IgnoresSnapshots>.self, containing: " acknowledged index ")
  }

  @Test func `configurations are restored when a server loses its first snapshot in a crash`() {
    let log = Log([LogEntry(term: 1, command: "a"), LogEntry(term: 1, command: "servers 1 2")])
    var history = LogHistory(servers: 3, initialMembers: [1, 2, 3])
    _ = history.update(1, to: log) { _, _, _ in }
    history.restore(
      1, from: Snapshot(lastIncludedIndex: 2, lastIncludedTerm: 1, configuration: [1, 2], data: []))
    _ = history.update(1, to: Log([], baseIndex: 2, baseTerm: 1)) { _, _, _ in }
    _ = history.update(1, to: log) { _, _, _ in }
    #expect(history.configurations(of: 1).map(\.servers) == [[1, 2, 3], [1, 2]])
  }

  @Test func `detects skipped and repeated commits`() throws {
    try expectViolation(
      14, VariantNode<SkipsACommit>.self, containing: " applied index 4 after index 2.")
    try expectViolation(
      14, VariantNode<RepeatsACommit>.self, containing: " applied index 3 after index 3.")
    try expectViolation(14, VariantNode<AppliesTooEarly>.self, containing: " first.")
  }

  /// Starts at Figure 8(c), where a quorum has the term 2 entry but no entry from term 4.
  @Test func `an earlier term's entry isn't committed just because a quorum has it`() throws {
    func disk(_ terms: Term...) -> PersistentState {
      let entries = terms.map { LogEntry(term: $0, command: Command("of term \($0)")) }
      return PersistentState(currentTerm: 3, votedFor: nil, log: Log(entries))
    }
    var options = ClusterOptions()
    options.disks = [disk(1, 2), disk(1, 2), disk(1), disk(1), disk(1, 3)]
    func run(_ serverType: (some ServerContract).Type) throws -> ClusterOutcome {
      try ClusterRun(
        Array(repeating: serverType, count: 5), seed: 1, duration: .zero, options: options
      ).outcome { cluster in
        cluster.apply(.partition([[1, 2, 3], [4], [5]]))
        await cluster.run(for: .seconds(2))
        if !cluster.hasFailures {
          #expect(cluster.state(of: 3)?.log.lastTerm == 2)
          #expect(cluster.commitIndex == 1, "Only the entry that every server starts with.")
        }
      }
    }
    #expect(try run(ModelNode.self).violations == [])
    let violation = try #require(try run(VariantNode<CommitsOldTerms>.self).violations.first)
    #expect(violation.number == 8)
    #expect(
      violation.summary.contains(" committed index 2 (term 2), which can still be overwritten"))
  }
}
