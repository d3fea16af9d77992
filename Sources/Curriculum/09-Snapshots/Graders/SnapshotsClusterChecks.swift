internal import Contracts
internal import Curriculum
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 9.10: servers whose logs are cut all the time, and which lose their power at any moment.
extension SnapshotsChecks {
  @Checks static var cluster: [Check] {
    check(.agrees, [.none], servers: 1...5, seeds: 2)
    check(.catchesUp, [.followerAway], servers: 3...5, seeds: 4)
    powerFailureSweep(.durable, .powerCut, servers: [1, 3], maxOperations: 40)
    check(.durable, [.allLosePower], servers: 1...4, seeds: 6)
    check(.durable, [.diskFails], servers: 3...3, seeds: 6)
    check(.safe, [.random], servers: 1...5, seeds: 8)
  }
}

/// The promises of a cluster whose logs do not grow for ever.
extension Rule {
  static let agrees = Rule(
    "9.10.agrees", "A leader takes clients' commands, and every server soon applies them.",
    section: "§5.3")
  static let catchesUp = Rule(
    "9.10.catches-up", "A server that lacks what is in no log any more gets the leader's snapshot.",
    section: "§7")
  static let durable = Rule(
    "9.10.keeps", "What a client was told stays true, whenever the power goes.", section: "§8, §7")
  static let safe = Rule(
    "9.10.safe", "Whatever is cut from a log: what is committed stays.", section: "Figure 3, §7")
  static let traffic = Rule(
    "9.10.manners", "A server sends to its peers alone, and not too much.",
    section: "chapter 9, The cluster")
}

extension SnapshotsScenario: ClusterScenario {
  static let chapter = 9
  static let properties = ClusterProperties(
    election: .agrees, agreement: .agrees, recovery: .catchesUp, linearizability: .durable,
    safety: .safe,
    hostContract: .traffic)

  func configure(_ options: inout ClusterOptions, servers count: Int, seed: UInt64) {
    // Hosts ask for far more snapshots than a server would take by itself.
    options.snapshotInterval = [1, 3, 10][Int(seed % 3)]
    if self == .random { options.conditions = .unreliable }
  }

  func faultPlan(servers count: Int, seed: UInt64) -> FaultPlan {
    self == .random
      ? .seeded(seed, servers: count, until: .milliseconds(1_500), kinds: [.crashes, .partitions])
      : .none
  }

  func run(in scene: ClusterHarness, _ plan: FaultPlan) async throws -> [String] {
    let load = ClientWorkload(
      clientCount: 2, keyCount: 2, thinkTime: 5...30, retryTimeout: .seconds(1))
    return try await scene.withClients(load) {
      scene.cluster.schedule(plan)
      if self == .none { await scene.cluster.run(for: .milliseconds(800)) }
      if self == .followerAway { try await leaveFollowerBehind(scene) }
      if self == .powerCut {
        try await cutPower(scene)
      } else if let trouble = DiskFault(rawValue: rawValue) {
        try await scene.injectDiskFault(trouble)
      }
      await scene.cluster.run(for: plan.end)
    } then: {
      try await scene.recover()
    }
  }

  /// One server loses its power before an operation of its disk, and is soon back. What comes later
  /// has nothing to do with the cut, so the run ends then.
  ///
  /// Of several servers, the last one was away before, and has a snapshot to install.
  private func cutPower(_ scene: ClusterHarness) async throws {
    let (operation, offset) = Int(scene.seed).quotientAndRemainder(dividingBy: scene.servers.count)
    let victim = scene.servers[offset]
    if offset > 0, victim == scene.servers.last {
      scene.cluster.apply(.crash(victim))
      try await commitCommands(scene, without: victim)
    }
    // Of what was not synced, nothing is left, all, or some.
    let remains: [DiskContents.SurvivingWrites] = [.nothing, .everything, .partial(scene.seed)]
    scene.cluster.apply(
      .powerFailureAt(victim, operation: operation + 1, leaving: remains[(operation + offset) % 3]))
    scene.cluster.apply(.restart(victim))
    await scene.cluster.wait(atMost: .milliseconds(700)) { $0.server(victim) == nil }
    await scene.cluster.run(for: .milliseconds(100))
  }

  /// A follower is away while others agree on commands, until these are in snapshots.
  private func leaveFollowerBehind(_ scene: ClusterHarness) async throws {
    let others = scene.others(than: try await scene.waitForLeader("after the start"))
    let follower = others[Int(scene.seed) % others.count]
    scene.cluster.apply(scene.seed.isMultiple(of: 2) ? .crash(follower) : .isolate(follower))
    try await commitCommands(scene, without: follower)
    // Without a snapshot, nothing of this chapter would have been tried.
    let isTaken = await scene.cluster.wait(atMost: .seconds(1)) { cluster in
      cluster.servers.contains { cluster.state(of: $0)?.persistent.snapshot != nil }
    }
    if isTaken { return }
    throw Rule.catchesUp.violation(
      "The hosts asked for snapshots, and no server took one.",
      scene.serverFacts)
  }

  private func commitCommands(_ scene: ClusterHarness, without server: ServerID) async throws {
    try await scene.replicate(
      (1...12).map { Command("while it was away \($0)") }, on: scene.others(than: server))
  }
}
