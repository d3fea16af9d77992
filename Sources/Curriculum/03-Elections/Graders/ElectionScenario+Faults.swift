internal import Curriculum
internal import Lab
internal import Raft
internal import RaftLab

extension ElectionScenario: ClusterScenario {
  static let chapter = 3
  static let promises = Promises(
    elects: .elects, agrees: .elects, catchesUp: .returns, linearizable: .safe, safe: .safe,
    majority: .waits, manners: .manners)

  func adjust(_ options: inout ClusterOptions, servers count: Int, seed: UInt64) {
    if self == .splitVotes {
      options.electionTimeout = 150...200
      options.conditions.delay = 10...20
    }
  }

  func plan(servers count: Int, seed: UInt64) -> FaultPlan {
    guard self == .random else { return .none }
    let down = seed.isMultiple(of: 2) ? (count - 1) / 2 : 0
    return FaultPlan.seeded(seed, servers: count, until: .seconds(4), leavingDown: down)
  }

  func play(in scene: ClusterScene, _ plan: FaultPlan) async throws -> [String] {
    if self == .random {
      try await scene.random(plan)
      return []
    }
    if self == .minorityDown { scene.crashMinority() }
    let leader = try await scene.leader("after the start")
    switch self {
    // A leader does not need the servers that never reply.
    case .none, .splitVotes, .minorityDown: try await scene.quiet()
    case .leaderLost: try await scene.lose(leader, crash: false)
    case .leaderKilled: try await scene.lose(leader, crash: true)
    case .followerReturns: try await scene.followerReturns(to: leader)
    case .noMajority: try await scene.noMajority(for: leader)
    case .allApart: try await scene.allApart()
    case .manyElections:
      for _ in 1...4 { try await scene.lose(try await scene.leader("later"), crash: false) }
    case .partlyCut: try await scene.cutPartly(leader)
    case .random: break
    }
    return []
  }
}

extension ClusterScene {
  fileprivate func crashMinority() {
    for index in 0..<(servers.count - 1) / 2 {
      cluster.apply(.crash(servers[(Int(seed % 60) + index) % servers.count]))
    }
  }

  fileprivate func lose(_ old: ServerID, crash: Bool) async throws {
    cluster.apply(crash ? .crash(old) : .isolate(old))
    let how = crash ? "crashed" : "was cut off"
    try await leader("after \(old) \(how)", not: old, breaking: .reelects)
    cluster.apply(crash ? .restart(old) : .heal)
    try await leader("after \(old) came back", breaking: .returns)
  }

  fileprivate func followerReturns(to old: ServerID) async throws {
    guard let follower = others(than: old).first else { return }
    cluster.apply(.isolate(follower))
    await cluster.run(for: .seconds(2))
    cluster.apply(.heal)
    try await leader("after \(follower) came back, after 2 s alone", breaking: .returns)
  }

  fileprivate func noMajority(for old: ServerID) async throws {
    for id in [old] + others(than: old).prefix((servers.count - 1) / 2) {
      cluster.apply(.isolate(id))
    }
    // No server may be elected now. The invariants check that.
    await cluster.run(for: .seconds(2))
    cluster.apply(.heal)
    try await leader("after a majority could be reached again", breaking: .returns)
  }

  fileprivate func allApart() async throws {
    cluster.apply(.partition(servers.map { [$0] }))
    await cluster.run(for: .seconds(2))
    cluster.apply(.heal)
    try await leader("after the servers could reach each other again", breaking: .returns)
  }

  fileprivate func random(_ plan: FaultPlan) async throws {
    cluster.schedule(plan)
    await cluster.run(for: plan.end)
    // Messages that were on their way when the faults ended may still raise a term.
    await cluster.run(for: .seconds(1))
    try await leader("after the faults were over", breaking: .returns)
    try await quiet()
  }

  /// With a leader, and without faults, no new term begins.
  fileprivate func quiet() async throws {
    // The term of the leader's own election may have begun at this very moment.
    let start = cluster.now + .nanoseconds(1)
    await cluster.run(for: .seconds(10))
    let changes = cluster.liveness.termChanges(since: start)
    guard changes > 0 else { return }
    throw Rule.stays.broken(
      "The servers had a leader, nothing stood in its way, and within 10 s \(changes) "
        + "new \(changes == 1 ? "term" : "terms") began.")
  }
}
