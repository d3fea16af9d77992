internal import Contracts
internal import Curriculum
internal import Lab
internal import Raft
internal import RaftLab
internal import Simulator

/// 5.10: servers that save by themselves, and lose their power at any moment.
extension DisksChecks {
  @Checks static var cluster: [Check] {
    check(.agrees, [.none], servers: 1...5, seeds: 1)
    check(.keeps, [.forgottenWrite], servers: 3...3, seeds: 3)
    // Of what was not synced, nothing is left, all, or some.
    powerCuts(.keeps, .powerCut, servers: [1, 3])
    check(.keeps, [.allLosePower], servers: 1...4, seeds: 8)
    check(.keeps, [.leaderLosesPower], servers: 3...4, seeds: 6)
    check(.keeps, [.diskFails], servers: 3...3, seeds: 6)
    check(.safe, [.random], servers: 1...5, seeds: 8)
  }
}

/// The promises of a cluster whose servers save by themselves.
extension Rule {
  static let agrees = Rule(
    "5.10.agrees", "A leader takes clients' commands, and every server soon applies them.",
    section: "§5.3")
  static let keeps = Rule(
    "5.10.keeps", "What a client was told stays true, whenever the power goes.",
    section: "§8, Figure 3")
  static let safe = Rule(
    "5.10.safe",
    "A server keeps every promise that has left it: its vote, its term, and the entries that "
      + "it said it has.", section: "Figure 2")
  static let manners = Rule(
    "5.10.manners", "A server sends to its peers alone, and not too much.",
    section: "chapter 5, The cluster")
}

extension DisksScenario: ClusterScenario {
  static let chapter = 5
  static let promises = Promises(
    elects: .agrees, agrees: .agrees, catchesUp: .agrees, linearizable: .keeps, safe: .safe,
    manners: .manners)

  func adjust(_ options: inout ClusterOptions, servers count: Int, seed: UInt64) {
    options.rewritesFiles = seed.isMultiple(of: 2)
    if self == .random { options.conditions = .rough }
  }

  func plan(servers count: Int, seed: UInt64) -> FaultPlan {
    guard self == .random else { return .none }
    var plan = FaultPlan.seeded(
      seed, servers: count, until: .milliseconds(1_500), kinds: [.crashes, .cuts])
    // Every second crash is a power cut.
    for (index, entry) in plan.entries.enumerated() where index.isMultiple(of: 2) {
      guard case .crash(let id) = entry.fault else { continue }
      plan.entries[index] = .init(entry.time, .cutPower(id, leaving: .part(seed &+ UInt64(index))))
    }
    return plan
  }

  func play(in scene: ClusterScene, _ plan: FaultPlan) async throws -> [String] {
    if self == .forgottenWrite {
      try await scene.forgetWrite()
      return []
    }
    let load = ClientLoad(clients: 2, keys: 2, pause: 5...30, persistence: .seconds(1))
    return try await scene.withClients(load) {
      scene.cluster.schedule(plan)
      if self == .none { await scene.cluster.run(for: .milliseconds(800)) }
      if let trouble = DiskTrouble(rawValue: rawValue) { try await scene.harmDisks(trouble) }
      await scene.cluster.run(for: plan.end)
    } then: {
      try await scene.recover()
    }
  }
}

extension ClusterScene {
  /// Two of three servers have a write. One of them crashes, and the other one loses its power:
  /// what it has on its disk is all that is left.
  fileprivate func forgetWrite() async throws {
    let leader = try await leader("after the start")
    let others = others(than: leader)
    cluster.apply(.isolate(others[0]))
    try await write("1")
    cluster.apply(.crash(leader))
    cluster.apply(.cutPower(others[1]))
    cluster.apply(.heal)
    await cluster.run(for: .milliseconds(100))
    cluster.apply(.restart(others[1]))
    let next = try await self.leader("after \(others[1]) ran again", not: leader)
    // The first command of a term commits what the terms before have left.
    let read = await cluster.submit(
      KeyValue.Operation.get(key: "x").command, at: next, patience: .seconds(1))
    if read == .heard(.applied(.value("1"))) { return }
    throw Rule.keeps.broken(
      "A client was told that x is 1. Then \(others[1]) lost its power, and x is gone.")
  }
}
