internal import Contracts
internal import Raft
internal import RaftTesting
internal import Simulator

// Scenarios in which servers crash, and start again from what their hosts saved.
extension ClusterHarness {
  func followerCrashes() async throws {
    let leader = try await waitForLeader("after the start")
    try await replicate(makeCommands(3, named: "all"))
    let follower = others(than: leader)[Int(seed) % (servers.count - 1)]
    cluster.apply(.crash(follower))
    try await replicate(makeCommands(5, named: "without \(follower)"))
    await cluster.run(for: .milliseconds(300))
    try await recover("after \(follower) started again")
  }

  func leaderCrashes() async throws {
    for round in 1...2 {
      let old = try await waitForLeader("later")
      try await replicate(makeCommands(2, named: "all, \(round)"))
      await cluster.propose(Command("on its way, \(round)"), at: old)
      // The seed decides whether another server has it by then.
      await cluster.run(for: .milliseconds(Int(seed) * round % 5 * 3))
      cluster.apply(.crash(old))
      let new = try await waitForLeader("after \(old) crashed", excluding: old)
      try await waitUntilApplied(
        [try await propose(Command("after the crash, \(round)"), at: new)], on: others(than: old),
        within: catchUpTimeLimit(entries: 2))
      try await recover("after \(old) started again")
    }
  }

  func allCrash() async throws {
    for round in 1...2 {
      let leader = try await waitForLeader("later")
      let kept = try await propose(makeCommands(3, named: "before the crash, \(round)"), at: leader)
      try await waitUntilApplied(kept, on: servers)
      await cluster.propose(Command("on its way, \(round)"), at: leader)
      await cluster.run(for: .milliseconds(Int(seed) * 4 % 12))
      for id in servers { cluster.apply(.crash(id)) }
      await cluster.run(for: .milliseconds(100))
      try await recover("after all started again")
      // After the restart, entries are applied again from the first one on.
      try await waitUntilApplied(kept, on: servers, within: .zero)
    }
  }

  /// One of three servers stands still while another elects the third, and crashes. When the voter
  /// is back, and the leader out of reach, the first one stands in the same term.
  func voterCrashes() async throws {
    let late = servers[Int(seed) % servers.count]
    cluster.apply(.isolate(late))
    cluster.apply(.pause(late))
    let leader = try await waitForLeader("with \(late) standing still")
    let voter = others(than: leader, late)[0]
    cluster.apply(.crash(voter))
    cluster.apply(.heal)
    cluster.apply(.isolate(leader))
    cluster.apply(.restart(voter))
    cluster.apply(.resume(late))
    // If this took longer, the voter could stand itself.
    await cluster.run(for: .milliseconds(145))
    try await recover("after \(voter) started again")
  }

  /// The leader and a follower in turn crash after their first message, their second, …
  func crashEveryMessage() async throws {
    for messages in 1...5 {
      let leader = try await waitForLeader("later")
      let follower = others(than: leader)[messages % (servers.count - 1)]
      let victim = messages.isMultiple(of: 2) == seed.isMultiple(of: 2) ? leader : follower
      cluster.apply(.crashAfterSending(victim, messages: messages))
      for command in makeCommands(2, named: "before message \(messages)") {
        await cluster.propose(command, at: leader)
      }
      await cluster.wait(atMost: .milliseconds(400)) { $0.state(of: victim) == nil }
      cluster.apply(.restart(victim))
    }
    try await recover("after the last crash")
  }

  /// MIT's Figure8: leaders crash before, or while, others receive their entries.
  func figure8Crashes() async throws {
    var random = SeededGenerator(seed: seed ^ 0xF16)
    for round in 1...14 {
      for id in servers { await cluster.propose(Command("\(round) at \(id)"), at: id) }
      let isLong = Int.random(in: 0..<4, using: &random) == 0
      await cluster.run(for: .milliseconds(Int.random(in: 1...(isLong ? 250 : 13), using: &random)))
      if let leader = servers.first(where: { cluster.state(of: $0)?.role == .leader }) {
        cluster.apply(.crash(leader))
      }
      let down = servers.filter { cluster.state(of: $0) == nil }
      if !cluster.quorum.isReached(by: servers.count - down.count),
        let lucky = down.randomElement(using: &random)
      {
        cluster.apply(.restart(lucky))
      }
      await cluster.wait(atMost: .milliseconds(400)) { $0.liveness.agreement != nil }
    }
    try await recover("after the last crash")
  }

  /// MIT's Figure8Unreliable: the same by cuts, on a rough network.
  func figure8Unreliable() async throws {
    var random = SeededGenerator(seed: seed ^ 0xF168)
    var connected = servers
    for round in 1...14 {
      for id in servers { await cluster.propose(Command("\(round) at \(id)"), at: id) }
      await cluster.run(for: .milliseconds(Int.random(in: 1...120, using: &random)))
      let leader = connected.first { cluster.state(of: $0)?.role == .leader }
      if let leader, Bool.random(using: &random) { connected.removeAll { $0 == leader } }
      if !cluster.quorum.isReached(by: connected.count) {
        connected = (connected + servers.filter { !connected.contains($0) }.prefix(2)).sorted()
      }
      connect(only: connected)
    }
    try await recover("after the network was calm")
  }
}
