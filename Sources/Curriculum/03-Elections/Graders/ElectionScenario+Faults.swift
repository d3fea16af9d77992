internal import Curriculum
internal import Grading
internal import Raft
internal import RaftTesting

extension ElectionScenario: ClusterScenario {
  static let chapter = 3
  static let properties = ClusterProperties(
    election: .elects, agreement: .elects, recovery: .returns, linearizability: .safe,
    safety: .safe,
    quorum: .waits, hostContract: .manners)

  func configure(_ options: inout ClusterOptions, servers count: Int, seed: UInt64) {
    if self == .splitVotes {
      options.electionTimeout = 150...200
      options.conditions.delay = 10...20
    }
  }

  func faultPlan(servers count: Int, seed: UInt64) -> FaultPlan {
    guard self == .random else { return .none }
    let down = seed.isMultiple(of: 2) ? (count - 1) / 2 : 0
    return FaultPlan.seeded(seed, servers: count, until: .seconds(4), leavingDown: down)
  }

  func run(in scene: ClusterHarness, _ plan: FaultPlan) async throws -> [String] {
    if self == .random {
      try await scene.runRandomFaults(plan)
      return []
    }
    if self == .minorityDown { scene.crashMinority() }
    let leader = try await scene.waitForLeader("after the start")
    switch self {
    // A leader does not need the servers that never reply.
    case .none, .splitVotes, .minorityDown: try await scene.expectStableLeader()
    case .leaderLost: try await scene.replaceLeader(leader, byCrashing: false)
    case .leaderKilled: try await scene.replaceLeader(leader, byCrashing: true)
    case .followerReturns: try await scene.followerReturns(to: leader)
    case .noMajority: try await scene.loseQuorum(leader: leader)
    case .allApart: try await scene.isolateAll()
    case .manyElections:
      for _ in 1...4 {
        try await scene.replaceLeader(try await scene.waitForLeader("later"), byCrashing: false)
      }
    case .partlyCut: try await scene.partitionPartially(leader)
    case .random: break
    }
    return []
  }
}

extension ClusterHarness {
  fileprivate func crashMinority() {
    for index in 0..<(servers.count - 1) / 2 {
      cluster.apply(.crash(servers[(Int(seed % 60) + index) % servers.count]))
    }
  }

  fileprivate func replaceLeader(_ old: ServerID, byCrashing: Bool) async throws {
    cluster.apply(byCrashing ? .crash(old) : .isolate(old))
    let how = byCrashing ? "crashed" : "was cut off"
    try await waitForLeader("after \(old) \(how)", excluding: old, rule: .reelects)
    cluster.apply(byCrashing ? .restart(old) : .heal)
    try await waitForLeader("after \(old) came back", rule: .returns)
  }

  fileprivate func followerReturns(to old: ServerID) async throws {
    guard let follower = others(than: old).first else { return }
    cluster.apply(.isolate(follower))
    await cluster.run(for: .seconds(2))
    cluster.apply(.heal)
    try await waitForLeader("after \(follower) came back, after 2 s alone", rule: .returns)
  }

  fileprivate func loseQuorum(leader old: ServerID) async throws {
    for id in [old] + others(than: old).prefix((servers.count - 1) / 2) {
      cluster.apply(.isolate(id))
    }
    // No server may be elected now. The invariants check that.
    await cluster.run(for: .seconds(2))
    cluster.apply(.heal)
    try await waitForLeader("after a majority could be reached again", rule: .returns)
  }

  fileprivate func isolateAll() async throws {
    cluster.apply(.partition(servers.map { [$0] }))
    await cluster.run(for: .seconds(2))
    cluster.apply(.heal)
    try await waitForLeader("after the servers could reach each other again", rule: .returns)
  }

  fileprivate func runRandomFaults(_ plan: FaultPlan) async throws {
    cluster.schedule(plan)
    await cluster.run(for: plan.end)
    // Messages that were on their way when the faults ended may still raise a term.
    await cluster.run(for: .seconds(1))
    try await waitForLeader("after the faults were over", rule: .returns)
    try await expectStableLeader()
  }

  /// With a leader, and without faults, no new term begins.
  fileprivate func expectStableLeader() async throws {
    // The term of the leader's own election may have begun at this very moment.
    let start = cluster.now + .nanoseconds(1)
    await cluster.run(for: .seconds(10))
    let changes = cluster.liveness.termChanges(since: start)
    guard changes > 0 else { return }
    throw Rule.stays.violation(
      "The servers had a leader, nothing stood in its way, and within 10 s \(changes) "
        + "new \(changes == 1 ? "term" : "terms") began.")
  }
}
