internal import Contracts
internal import Curriculum
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 5.10: servers that save by themselves, and lose their power at any moment.
extension DisksChecks {
  @Checks static var clusterChecks: [Check] {
    check(.agreement, [.none], servers: 1...5, seeds: 1)
    check(.durability, [.forgottenWrite], servers: 3...3, seeds: 3)
    // Of what was not synced, nothing is left, all, or some.
    powerFailureSweep(.durability, .powerCut, servers: [1, 3])
    check(.durability, [.allLosePower], servers: 1...4, seeds: 8)
    check(.durability, [.leaderLosesPower], servers: 3...4, seeds: 6)
    check(.durability, [.diskFails], servers: 3...3, seeds: 6)
    check(.safety, [.random], servers: 1...5, seeds: 8)
  }
}

/// The promises of a cluster whose servers save by themselves.
extension Rule {
  static let agreement = Rule(
    "5.10.agrees", "A leader takes clients' commands, and every server soon applies them.",
    section: "§5.3")
  static let durability = Rule(
    "5.10.keeps", "What a client was told stays true, whenever the power goes.",
    section: "§8, Figure 3")
  static let safety = Rule(
    "5.10.safe",
    "A server keeps every promise that has left it: its vote, its term, and the entries that "
      + "it said it has.", section: "Figure 2")
  static let traffic = Rule(
    "5.10.manners", "A server sends to its peers alone, and not too much.",
    section: "chapter 5, The cluster")
}

extension DisksScenario: ClusterScenario {
  static let chapter = 5
  static let properties = ClusterProperties(
    election: .agreement, agreement: .agreement, recovery: .agreement, linearizability: .durability,
    safety: .safety,
    hostContract: .traffic)

  func configure(_ options: inout ClusterOptions, servers count: Int, seed: UInt64) {
    options.rewritesFiles = seed.isMultiple(of: 2)
    if self == .random { options.conditions = .unreliable }
  }

  func faultPlan(servers count: Int, seed: UInt64) -> FaultPlan {
    guard self == .random else { return .none }
    var plan = FaultPlan.seeded(
      seed, servers: count, until: .milliseconds(1_500), kinds: [.crashes, .partitions])
    // Every second crash is a power cut.
    for (index, entry) in plan.faults.enumerated() where index.isMultiple(of: 2) {
      guard case .crash(let id) = entry.fault else { continue }
      plan.faults[index] = .init(
        entry.time, .powerFailure(id, leaving: .partial(seed &+ UInt64(index))))
    }
    return plan
  }

  func run(in scene: ClusterHarness, _ plan: FaultPlan) async throws -> [String] {
    if self == .forgottenWrite {
      try await scene.verifyWriteSurvivesPowerFailure()
      return []
    }
    let load = ClientWorkload(
      clientCount: 2, keyCount: 2, thinkTime: 5...30, retryTimeout: .seconds(1))
    return try await scene.withClients(load) {
      scene.cluster.schedule(plan)
      if self == .none { await scene.cluster.run(for: .milliseconds(800)) }
      if let trouble = DiskFault(rawValue: rawValue) { try await scene.injectDiskFault(trouble) }
      await scene.cluster.run(for: plan.end)
    } then: {
      try await scene.recover()
    }
  }
}

extension ClusterHarness {
  /// Two of three servers have a write. One of them crashes, and the other one loses its power:
  /// what it has on its disk is all that is left.
  fileprivate func verifyWriteSurvivesPowerFailure() async throws {
    let leader = try await waitForLeader("after the start")
    let others = others(than: leader)
    cluster.apply(.isolate(others[0]))
    try await write("1")
    cluster.apply(.crash(leader))
    cluster.apply(.powerFailure(others[1]))
    cluster.apply(.heal)
    await cluster.run(for: .milliseconds(100))
    cluster.apply(.restart(others[1]))
    let next = try await self.waitForLeader("after \(others[1]) ran again", excluding: leader)
    // The first command of a term commits what the terms before have left.
    let read = await cluster.submit(
      KeyValue.Operation.get(key: "x").command, at: next, timeout: .seconds(1))
    if read == .answered(.applied(.value("1"))) { return }
    throw Rule.durability.violation(
      "A client was told that x is 1. Then \(others[1]) lost its power, and x is gone.")
  }
}
