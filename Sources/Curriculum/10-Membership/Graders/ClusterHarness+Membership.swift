internal import Grading
internal import Raft
internal import RaftTesting

/// The scripted scenarios of chapter 10.
extension ClusterHarness {
  /// Isolates a follower for several election timeouts. Its return must not start a new term.
  func isolateFollower() async throws {
    let leader = try await waitForLeader("after the cluster started")
    let follower = others(than: leader)[Int(seed) % (servers.count - 1)]
    let term = cluster.liveness.highestTerm
    cluster.apply(.isolate(follower))
    await cluster.run(for: .seconds(1))
    cluster.apply(.heal)
    await cluster.run(for: .milliseconds(500))
    let finalTerm = cluster.state(of: leader)?.currentTerm
    if finalTerm == term { return }
    throw Rule.undisturbed.violation(
      "\(follower) was isolated for a second. When it returned, it deposed \(leader), the healthy "
        + "leader of term \(term).", serverFacts, expected: "\(leader) in term \(term)",
      actual: finalTerm.map { "\(leader) in term \($0)" } ?? "\(leader) is down")
  }

  /// Runs two competing changes whose quorums don't overlap.
  ///
  /// The first leader adds S5 and can reach only S5. A second leader tries to remove the first,
  /// and can reach only one other server. The first is then reelected by S5 and the server that
  /// knows about neither change.
  func runCompetingChanges() async throws -> [String] {
    let first = try await waitForLeader("after the cluster started")
    let initialMembers = Array(servers.prefix(4))
    let others = initialMembers.filter { $0 != first }
    // With nothing committed, S5 would count as caught up and join before the partition.
    try await replicate("put x 1", on: initialMembers)
    await cluster.propose(Command(servers: initialMembers + [5]), at: first)
    await cluster.run(for: .milliseconds(200))
    cluster.apply(.partition([[first, 5], others]))
    await cluster.propose(Command(servers: initialMembers + [5]), at: first)
    await cluster.wait(atMost: .seconds(3)) { $0.latestLeader.map(others.contains) == true }
    guard let second = cluster.latestLeader, others.contains(second) else {
      throw Rule.elects.violation(
        "Three of the four servers can reach each other, but they didn't elect a leader.",
        serverFacts, expected: "a leader within 3 s", actual: "no leader")
    }
    let rest = others.filter { $0 != second }
    cluster.apply(.partition([[first, 5], [second, rest[0]], [rest[1]]]))
    await cluster.propose(Command(servers: others), at: second)
    _ = await cluster.submit("put x 2", at: second, timeout: .milliseconds(100))
    cluster.apply(.partition([[first, 5, rest[1]], [second, rest[0]]]))
    await cluster.wait(atMost: .seconds(3)) { $0.latestLeader == first }
    await cluster.run(for: .milliseconds(100))
    cluster.apply(.heal)
    await cluster.run(for: .milliseconds(300))
    return []
  }

  /// Makes a server the only voter after it started catching up S3 in an earlier term.
  ///
  /// It wins without sending RequestVote, so nothing has made it persist its term. If it sends S3
  /// entries anyway and loses power, it leads the same term twice, with different entries.
  func runSoleLeader() async throws -> [String] {
    let first = try await waitForLeader("after the cluster started")
    let second: ServerID = first == 1 ? 2 : 1
    try await replicate("put x 1", on: [1, 2])
    await cluster.propose(Command(servers: [1, 2, 3]), at: first)
    for _ in 1...10 where cluster.latestLeader != second {
      cluster.apply(.partition([[first, 3], [second]]))
      await cluster.run(for: .milliseconds(700))
      cluster.apply(.heal)
      cluster.apply(.forceElection(second))
      await cluster.run(for: .milliseconds(60))
    }
    for _ in 1...50 where cluster.latestLeader == second {
      await cluster.propose(Command(servers: [first]), at: second)
      await cluster.run(for: .milliseconds(20))
    }
    // Its disk is idle by then, so the next two operations write the new term and fsync it.
    await cluster.run(for: .milliseconds(50))
    cluster.apply(.powerFailureAt(first, operation: 2))
    await cluster.wait(atMost: .seconds(1)) { $0.server(first) == nil }
    cluster.apply(.restart(first))
    try await change(to: [first, 3])
    try await replicate("put x 2", on: [first, 3])
    return []
  }
}
