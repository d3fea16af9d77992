internal import Contracts
internal import Grading
internal import Raft
internal import RaftChecks
internal import RaftTesting
internal import Tracing

// Scenarios with network partitions and pauses.
extension ClusterHarness {
  func runTiedElection() async throws {
    await startTiedElection()
    for id in servers.prefix(1) + servers.suffix(1) {
      await cluster.propose(Command("put x \(id.number)"), to: id)
    }
    await cluster.run(for: .milliseconds(100))
    if !cluster.hasFailures { try await recover("after the partition healed") }
  }

  func runFollowerFailure() async throws {
    let leader = try await electLeaderAndCommit()
    var connected = servers
    for follower in otherServers(excluding: leader) {
      connected.removeAll { $0 == follower }
      cluster.apply(.isolate(follower))
      guard cluster.quorum.isReached(by: connected.count) else { break }
      try await replicate(Command("without \(follower)"), on: connected)
    }
    // With no quorum, these commands must not be committed. The invariant checker verifies that.
    _ = try await propose(makeCommands(2, prefix: "pending"), to: leader)
    await cluster.run(for: .seconds(1))
  }

  func runLeaderFailure() async throws {
    let firstLeader = try await electLeaderAndCommit()
    if servers.count > 3 {
      try await partitionPartially(firstLeader)
      try await recover("after \(firstLeader) rejoined")
    }
    var connected = servers
    while true {
      let oldLeader = try await waitForLeader("later")
      connected.removeAll { $0 == oldLeader }
      connect(only: connected)
      guard cluster.quorum.isReached(by: connected.count) else { break }
      try await waitForLeader("after \(oldLeader) was isolated", excluding: oldLeader)
      try await replicate(Command("without \(oldLeader)"), on: connected)
    }
    for id in servers { await cluster.propose(Command("pending at \(id)"), to: id) }
    await cluster.run(for: .seconds(1))
  }

  func runFollowerRejoin() async throws {
    let leader = try await electLeaderAndCommit()
    let follower = chosenFollower(of: leader)
    cluster.apply(.isolate(follower))
    try await replicate("without one", "and again", on: otherServers(excluding: follower))
    await cluster.run(for: cluster.options.maxElectionTimeout)
    try await replicate(
      makeCommands(5, prefix: "still without"), on: otherServers(excluding: follower))
    try await recover("after \(follower) rejoined")
  }

  func runQuorumLoss() async throws {
    let leader = try await electLeaderAndCommit()
    let isolated = otherServers(excluding: leader).prefix(servers.count / 2 + servers.count % 2)
    for id in isolated { cluster.apply(.isolate(id)) }
    _ = try await propose(makeCommands(2, prefix: "pending"), to: leader)
    await cluster.run(for: .milliseconds(1_500))
    try await recover("after \(isolated.listed) rejoined")
  }

  func runLeaderRejoin() async throws {
    let leader1 = try await electLeaderAndCommit()
    connect(only: otherServers(excluding: leader1))
    let lost = try await propose(makeCommands(3, prefix: "lost"), to: leader1)
    let leader2 = try await waitForLeader("after \(leader1) was isolated", excluding: leader1)
    try await replicate("by the second leader", on: otherServers(excluding: leader1))
    // Isolate the second leader, and reconnect the first leader, whose entries nobody else has.
    connect(only: otherServers(excluding: leader2))
    try await waitForLeader("after \(leader2) was isolated", excluding: leader2)
    try await replicate(excluding: leader2, command: "by the third leader")
    try await recover("after every server rejoined")
    try await expectOverwritten(lost)
  }

  private func electLeaderAndCommit() async throws -> ServerID {
    let leader = try await waitForLeader("after the cluster started")
    try await replicate("all")
    return leader
  }

  /// Replicates a command to every server except `id`. The time limit allows for followers that
  /// catch up with the new leader one entry at a time.
  private func replicate(excluding id: ServerID, command name: String) async throws {
    let leader = try await waitForLeader("later")
    let accepted = try await propose(Command(name), to: leader)
    try await waitUntilApplied(
      [accepted], on: otherServers(excluding: id), within: catchUpTimeLimit(entries: 5))
  }

  /// Checks that a deposed leader's uncommitted commands have disappeared from every log.
  private func expectOverwritten(_ lost: [AcceptedCommand]) async throws {
    let commands = Set(lost.map(\.command))
    @Sendable func hasLostEntries(_ id: ServerID) -> Bool {
      cluster.state(of: id)?.log.entries.contains { commands.contains($0.command) } ?? false
    }
    let wereRemoved = await cluster.wait(atMost: catchUpTimeLimit(entries: lost.count)) {
      !$0.servers.contains(where: hasLostEntries)
    }
    if wereRemoved { return }
    throw Rule.catchesUp.violation(
      "\(lost[0].leader) accepted commands while it had no quorum. Other entries were committed "
        + "at those indexes, but the old entries were never removed.",
      serverFacts, expected: "no old entries on any server",
      actual: "old entries on \(servers.filter(hasLostEntries).listed)")
  }

  func runIsolatedLeader() async throws {
    let oldLeader = try await waitForLeader("after the cluster started")
    try await replicate(makeCommands(3, prefix: "put x"))
    cluster.apply(.isolate(oldLeader))
    let lost = try await propose(makeCommands(20, prefix: "put y"), to: oldLeader)
    try await waitForLeader("after \(oldLeader) was isolated", excluding: oldLeader)
    try await replicate(makeCommands(5, prefix: "put z"), on: otherServers(excluding: oldLeader))
    await cluster.run(for: .milliseconds(100))
    async let response = cluster.submit("put y 21", to: oldLeader, timeout: .seconds(10))
    await cluster.run(for: .milliseconds(10))
    try await recover("after \(oldLeader) rejoined")
    try await expectOverwritten(lost)
    // The old leader is allowed to wait until another entry is applied at the lost command's index.
    try await replicate(makeCommands(25, prefix: "put w"), on: servers)
    try await expectUnknownOutcome(await response, from: oldLeader)
  }

  /// Checks the response to a command that was lost when its leader was deposed.
  private func expectUnknownOutcome(_ response: SubmitResult, from leader: ServerID) async throws {
    guard response != .answered(.unknown) else { return }
    throw Rule.linearizable.violation(
      "\(leader) accepted a command and was then deposed, but didn't tell the client that the "
        + "outcome is unknown.", expected: "unknown", actual: response.responseDescription)
  }

  func runShortLog() async throws {
    let leader = try await electLeaderAndCommit()
    let follower = chosenFollower(of: leader)
    cluster.apply(.isolate(follower))
    try await replicate(makeCommands(10, prefix: "missed"), on: otherServers(excluding: follower))
    await cluster.run(for: .milliseconds(1_500))
    try await recover("after \(follower) rejoined with a short log")
  }

  func runDroppedRPCs() async throws {
    let leader = try await electLeaderAndCommit()
    blockLinks(from: [leader], to: servers)
    cluster.schedule(FaultPlan([(.milliseconds(30), .heal)]))
    let put = KeyValue.Operation.put(key: "x", value: "1").command
    let response = await cluster.submit(put, to: leader, timeout: catchUpTimeLimit(entries: 1))
    let hasLeaderChanged = cluster.liveness.agreement?.leader != leader
    if response == .answered(.applied(.done)) || hasLeaderChanged { return }
    throw Rule.linearizable.violation(
      "\(leader)'s messages were dropped for 30 ms, and a waiting client's put didn't complete "
        + "within \(ResultFormatter.describe(catchUpTimeLimit(entries: 1))).",
      expected: "applied: done", actual: response.responseDescription)
  }

  func runBriefIsolation() async throws {
    let leader = try await electLeaderAndCommit()
    cluster.apply(.isolate(leader))
    let accepted = try await propose(makeCommands(2, prefix: "briefly alone"), to: leader)
    await cluster.run(for: .milliseconds(50))
    cluster.apply(.heal)
    if cluster.state(of: leader)?.currentTerm == cluster.liveness.highestTerm {
      try await waitUntilApplied(accepted, on: servers, within: catchUpTimeLimit(entries: 2))
    }
    try await recover("after \(leader) was isolated for 50 ms")
  }

  func runOneWayLinks() async throws {
    let leader = try await electLeaderAndCommit()
    let follower = chosenFollower(of: leader)
    // The leader can send but not receive, so nothing can be committed.
    blockLinks(from: otherServers(excluding: leader), to: [leader])
    _ = try await propose(makeCommands(2, prefix: "unheard"), to: leader)
    await cluster.run(for: .milliseconds(400))
    try await recover("after \(leader) could receive again")
    // A follower can receive but not send.
    blockLinks(from: [follower], to: servers)
    await cluster.run(for: .milliseconds(400))
    try await recover("after \(follower) could send again")
    // The leader can receive but not send.
    let finalLeader = try await waitForLeader("later")
    blockLinks(from: [finalLeader], to: servers)
    await cluster.propose("by a mute leader", to: finalLeader)
    await cluster.run(for: .milliseconds(600))
    try await recover("after \(finalLeader) could send again")
  }

  func runPausedLeader() async throws {
    let oldLeader = try await electLeaderAndCommit()
    let pending = try await propose(makeCommands(2, prefix: "before the pause"), to: oldLeader)
    await cluster.run(for: .milliseconds(choice(below: 3) * 4))
    cluster.apply(.pause(oldLeader))
    try await waitForLeader("after \(oldLeader) was paused", excluding: oldLeader)
    let newLeader = try await waitForLeader("later")
    try await waitUntilApplied(
      [try await propose("during the pause", to: newLeader)],
      on: otherServers(excluding: oldLeader),
      within: catchUpTimeLimit(entries: pending.count))
    try await recover("after \(oldLeader) resumed")
  }

  /// MIT's Backup test: leaders in minority partitions take turns accumulating uncommitted entries.
  func runLogBacktracking() async throws {
    let batchSize = 10
    let leader1 = try await electLeaderAndCommit()
    let peers = otherServers(excluding: leader1)
    let minority = [leader1, peers[0]]
    let majority = Array(peers.dropFirst())
    connect(only: minority)
    let lost = try await propose(
      makeCommands(batchSize, prefix: "lost with the first"), to: leader1)
    await cluster.run(for: .milliseconds(40))
    connect(only: majority)
    let leader2 = try await waitForLeader("after \(leader1) was isolated", excluding: leader1)
    try await replicate(makeCommands(batchSize, prefix: "kept"), on: majority)
    let upToDateFollower = majority.first { $0 != leader2 } ?? leader2
    connect(only: majority.filter { $0 != upToDateFollower })
    _ = try await propose(makeCommands(batchSize, prefix: "lost with the second"), to: leader2)
    await cluster.run(for: .milliseconds(40))
    let quorum = minority + [upToDateFollower]
    connect(only: quorum)
    let finalLeader = try await waitForLeader(
      "after \(leader1), \(peers[0]), and \(upToDateFollower) were connected", excluding: leader2)
    let kept = try await propose(makeCommands(batchSize, prefix: "kept too"), to: finalLeader)
    try await waitUntilApplied(kept, on: quorum, within: catchUpTimeLimit(entries: 3 * batchSize))
    try await recover("after every server rejoined")
    try await expectOverwritten(lost)
  }
}
