internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting

// Scenarios in which servers can't reach each other for a while.
extension ClusterHarness {
  func followerFailure() async throws {
    let leader = try await waitForLeader("after the start")
    try await replicate("all")
    var left = servers
    for follower in others(than: leader) {
      left.removeAll { $0 == follower }
      cluster.apply(.isolate(follower))
      guard cluster.quorum.isReached(by: left.count) else { break }
      try await replicate(Command("without \(follower)"), on: left)
    }
    // No majority is left: the invariants check that nothing is committed.
    _ = try await propose(makeCommands(2, named: "in vain"), at: leader)
    await cluster.run(for: .seconds(1))
  }

  func leaderFailure() async throws {
    let first = try await waitForLeader("after the start")
    try await replicate("all")
    if servers.count > 3 {
      try await partitionPartially(first)
      try await recover("after \(first) came back")
    }
    var left = servers
    while true {
      let old = try await waitForLeader("later")
      left.removeAll { $0 == old }
      connect(only: left)
      guard cluster.quorum.isReached(by: left.count) else { break }
      try await waitForLeader("after \(old) was cut off", excluding: old)
      try await replicate(Command("without \(old)"), on: left)
    }
    for id in servers { await cluster.propose(Command("in vain at \(id)"), at: id) }
    await cluster.run(for: .seconds(1))
  }

  func failAgree() async throws {
    let leader = try await waitForLeader("after the start")
    try await replicate("all")
    let follower = others(than: leader)[Int(seed) % (servers.count - 1)]
    cluster.apply(.isolate(follower))
    try await replicate("without one", "and again", on: others(than: follower))
    await cluster.run(for: cluster.options.maxElectionTimeout)
    try await replicate(makeCommands(5, named: "still without"), on: others(than: follower))
    try await recover("after \(follower) came back")
  }

  func failNoAgree() async throws {
    let leader = try await waitForLeader("after the start")
    try await replicate("all")
    let apart = others(than: leader).prefix(servers.count / 2 + servers.count % 2)
    for id in apart { cluster.apply(.isolate(id)) }
    _ = try await propose(makeCommands(2, named: "in vain"), at: leader)
    await cluster.run(for: .milliseconds(1_500))
    try await recover("after \(apart.listed) came back")
  }

  func rejoin() async throws {
    let first = try await waitForLeader("after the start")
    try await replicate("all")
    connect(only: others(than: first))
    let lost = try await propose(makeCommands(3, named: "lost"), at: first)
    let second = try await waitForLeader("after \(first) was cut off", excluding: first)
    try await replicate("by the second leader", on: others(than: first))
    // Now the second is alone, and the first comes back with entries that no other server holds.
    connect(only: others(than: second))
    try await waitForLeader("after \(second) was cut off", excluding: second)
    try await replicate(excluding: second, command: "by the third leader")
    try await recover("after all came back")
    try await expectOverwritten(lost)
  }

  /// Has a command applied without `id`. The leader was just elected, so others may still have to
  /// catch up with its log, entry by entry.
  private func replicate(excluding id: ServerID, command name: String) async throws {
    let leader = try await waitForLeader("later")
    let accepted = try await propose(Command(name), at: leader)
    try await waitUntilApplied(
      [accepted], on: others(than: id), within: catchUpTimeLimit(entries: 5))
  }

  /// A leader took commands that reached no other server, and others were committed: no log has
  /// them any more.
  private func expectOverwritten(_ lost: [AcceptedCommand]) async throws {
    let commands = Set(lost.map(\.command))
    let isGone = await cluster.wait(atMost: catchUpTimeLimit(entries: lost.count)) { cluster in
      !cluster.servers.contains { id in
        cluster.state(of: id)?.log.entries.contains { commands.contains($0.command) } ?? false
      }
    }
    guard isGone else {
      throw Rule.catchesUp.violation(
        "\(lost[0].leader) took commands that reached no peer, others were committed in "
          + "their place, and they were still in a log.")
    }
  }

  func isolatedLeader() async throws {
    let old = try await waitForLeader("after the start")
    try await replicate(makeCommands(3, named: "all"))
    cluster.apply(.isolate(old))
    let lost = try await propose(makeCommands(20, named: "lost"), at: old)
    try await waitForLeader("after \(old) was cut off", excluding: old)
    try await replicate(makeCommands(5, named: "kept"), on: others(than: old))
    await cluster.run(for: .milliseconds(100))
    async let heard = cluster.submit("a client's", at: old, timeout: .seconds(10))
    await cluster.run(for: .milliseconds(10))
    try await recover("after \(old) came back")
    try await expectOverwritten(lost)
    // A server may wait until another entry is applied where the client's was.
    try await replicate(makeCommands(25, named: "after that"), on: servers)
    try await expectUnknownOutcome(await heard, from: old)
  }

  /// What a client must be answered about a command that its leader lost with the leadership.
  private func expectUnknownOutcome(_ heard: SubmitResult, from leader: ServerID) async throws {
    guard heard != .answered(.unknown) else { return }
    throw Rule.linearizable.violation(
      "\(leader) took a client's command, lost its leadership, and the client heard "
        + "\(heard.responseDescription). The right answer is \"unknown\".")
  }

  func shortLog() async throws {
    let leader = try await waitForLeader("after the start")
    try await replicate("all")
    let follower = others(than: leader)[Int(seed) % (servers.count - 1)]
    cluster.apply(.isolate(follower))
    try await replicate(makeCommands(10, named: "missed"), on: others(than: follower))
    await cluster.run(for: .milliseconds(1_500))
    try await recover("after \(follower) came back, with a short log")
  }

  func callDrops() async throws {
    let leader = try await waitForLeader("after the start")
    try await replicate("all")
    blockLinks(from: [leader], to: servers)
    cluster.schedule(FaultPlan([(.milliseconds(30), .heal)]))
    let put = KeyValue.Operation.put(key: "x", value: "1").command
    let heard = await cluster.submit(put, at: leader, timeout: catchUpTimeLimit(entries: 1))
    let hasChanged = cluster.liveness.agreement?.leader != leader
    guard heard == .answered(.applied(.done)) || hasChanged else {
      throw Rule.linearizable.violation(
        "\(leader)'s messages were lost for 30 ms while a client waited, and the client "
          + "heard nothing of its command for \(ResultFormatter.describe(catchUpTimeLimit(entries: 1))) after."
      )
    }
  }

  func leaderBriefly() async throws {
    let leader = try await waitForLeader("after the start")
    try await replicate("all")
    cluster.apply(.isolate(leader))
    let accepted = try await propose(makeCommands(2, named: "briefly alone"), at: leader)
    await cluster.run(for: .milliseconds(50))
    cluster.apply(.heal)
    if cluster.state(of: leader)?.currentTerm == cluster.liveness.highestTerm {
      try await waitUntilApplied(accepted, on: servers, within: catchUpTimeLimit(entries: 2))
    }
    try await recover("after \(leader) was cut off for 50 ms")
  }

  func oneWay() async throws {
    let leader = try await waitForLeader("after the start")
    try await replicate("all")
    let follower = others(than: leader)[Int(seed) % (servers.count - 1)]
    // The followers hear the leader, and it hears none of them: nothing can be committed.
    blockLinks(from: others(than: leader), to: [leader])
    _ = try await propose(makeCommands(2, named: "unheard"), at: leader)
    await cluster.run(for: .milliseconds(400))
    try await recover("after \(leader) heard the others again")
    // A follower gets every message, and none of its own arrives.
    blockLinks(from: [follower], to: servers)
    await cluster.run(for: .milliseconds(400))
    try await recover("after \(follower) was heard again")
    // A leader gets every message, and none of its own arrives.
    let mute = try await self.waitForLeader("later")
    blockLinks(from: [mute], to: servers)
    await cluster.propose("by a mute leader", at: mute)
    await cluster.run(for: .milliseconds(600))
    try await recover("after \(mute) was heard again")
  }

  func pausedLeader() async throws {
    let old = try await waitForLeader("after the start")
    try await replicate("all")
    let waiting = try await propose(makeCommands(2, named: "before the pause"), at: old)
    await cluster.run(for: .milliseconds(Int(seed) % 3 * 4))
    cluster.apply(.pause(old))
    try await waitForLeader("after \(old) stood still", excluding: old)
    let new = try await waitForLeader("later")
    try await waitUntilApplied(
      [try await propose("during the pause", at: new)], on: others(than: old),
      within: catchUpTimeLimit(entries: waiting.count))
    try await recover("after \(old) went on")
  }

  /// MIT's Backup: halves that take turns to collect commands that are never committed.
  func backup() async throws {
    let size = 10
    let first = try await waitForLeader("after the start")
    try await replicate("all")
    let friends = others(than: first)
    let small = [first, friends[0]]
    let large = Array(friends.dropFirst())
    connect(only: small)
    let lost = try await propose(makeCommands(size, named: "lost with the first"), at: first)
    await cluster.run(for: .milliseconds(40))
    connect(only: large)
    let second = try await waitForLeader("after \(first) was cut off", excluding: first)
    try await replicate(makeCommands(size, named: "kept"), on: large)
    let third = large.first { $0 != second } ?? second
    connect(only: large.filter { $0 != third })
    _ = try await propose(makeCommands(size, named: "lost with the second"), at: second)
    await cluster.run(for: .milliseconds(40))
    let mixed = small + [third]
    connect(only: mixed)
    let last = try await waitForLeader(
      "after \(first), \(friends[0]) and \(third) met", excluding: second)
    let kept = try await propose(makeCommands(size, named: "kept too"), at: last)
    try await waitUntilApplied(kept, on: mixed, within: catchUpTimeLimit(entries: 3 * size))
    try await recover("after all came back")
    try await expectOverwritten(lost)
  }
}
