internal import Contracts
internal import Curriculum
internal import Lab
internal import Raft
internal import RaftLab
internal import Simulator

/// 8.5 and 8.7, and parts of 8.4 and 8.9: clusters, and clients that read from them.
extension ReadsChecks {
  /// Kills: a leader that answers from its memory without asking.
  @Checks static var oldLeader: [Check] {
    check(.oldLeader, [.oldLeader], servers: 3...5, seeds: 2)
  }

  @Checks static var steppingDown: [Check] {
    check(.stepsDown, [.noMajority], servers: 2...5, seeds: 3)
    check(.keepsLeading, [.minorityCut], servers: 1...5, seeds: 2)
    whoAnswers
  }

  @Checks static var cluster: [Check] {
    check(.clients, [.none], servers: 1...5, seeds: 1)
    check(.clients, [.random], servers: 1...5, seeds: 12)
  }
}

/// The promises of a cluster whose reads write nothing.
extension Rule {
  private static let source = "§8; dissertation, §6.2 and §6.4"

  static let oldLeader = Rule(
    "8.4.old-leader", "A leader that is cut off does not answer with an old value.", section: source
  )
  static let stepsDown = Rule(
    "8.5.steps-down",
    "A leader that no majority answers steps down, and its clients get an answer.", section: source)
  static let keepsLeading = Rule(
    "8.5.keeps-leading", "A leader that a majority answers goes on leading.", section: source)
  static let waits = Rule(
    "8.5.waits", "A leader that has stepped down waits like any follower: it may stand again.",
    section: source)
  static let clients = Rule(
    "8.7.clients", "Clients are answered before long, and no read finds an old value.",
    section: source)
  static let safe = Rule(
    "8.7.safe", "What is committed stays, the same everywhere.", section: source)
  static let manners = Rule(
    "8.7.manners", "A server sends to its peers alone, and not too much.", section: source)
  static let leases = Rule(
    "8.9.clients", "With leases, too, clients are answered before long, and no read is old.",
    section: source)
}

extension ReadsScenario: ClusterScenario {
  static let chapter = 8
  static let promises = Promises(
    elects: .clients, agrees: .clients, catchesUp: .clients, linearizable: .clients, safe: .safe,
    manners: .manners)

  func adjust(_ options: inout ClusterOptions, servers count: Int, seed: UInt64) {
    if hasChance, !seed.isMultiple(of: 3) { options.conditions = .rough }
    options.leases = self == .leases
  }

  func plan(servers count: Int, seed: UInt64) -> FaultPlan {
    guard hasChance else { return .none }
    return .seeded(seed, servers: count, until: .milliseconds(1_800), kinds: [.all])
  }

  private var hasChance: Bool { self == .random || self == .leases }

  func play(in scene: ClusterScene, _ plan: FaultPlan) async throws -> [String] {
    switch self {
    case .oldLeader: try await scene.oldLeader()
    case .noMajority: try await scene.noMajority()
    case .minorityCut: try await scene.minorityCut()
    case .none, .random: return try await scene.churn(plan, or: .clients)
    case .leases: return try await scene.churn(plan, or: .leases)
    }
    return []
  }
}

extension ClusterScene {
  private func ask(_ operation: KeyValue.Operation, at id: ServerID) async -> Submission {
    await cluster.submit(operation.command, at: id, patience: .milliseconds(1_200))
  }

  /// The leader is cut off, another one takes a write, and a client reads from the old one.
  fileprivate func oldLeader() async throws {
    let old = try await write("1")
    cluster.apply(.isolate(old))
    let new = try await write("2", not: old)
    guard case .heard(.applied(let answer)) = await ask(.get(key: "x"), at: old) else { return }
    throw Rule.oldLeader.broken(
      "\(old) was cut off, and \(new) put x to 2. Then a client read x from \(old).",
      [Fact("it was answered", answer.told)], at: cluster.now)
  }

  /// Of an even number, half are left to the leader.
  fileprivate func noMajority() async throws {
    let old = try await write("1")
    let others = others(than: old)
    for id in others.dropFirst(servers.count / 2 - 1) { cluster.apply(.isolate(id)) }
    // Where there are two, no other server can win the next election: it lacks this entry.
    await cluster.propose("in vain", at: old)
    async let heard = ask(seed == 1 ? .put(key: "x", value: "2") : .get(key: "x"), at: old)
    await cluster.run(for: .milliseconds(1_200))
    let answer = await heard
    let role = cluster.situation(of: old)?.role
    if role == .leader || answer == .late {
      throw Rule.stepsDown.broken(
        "\(old) reached \(servers.count / 2 - 1) of \(others.count) others for 1.2 s.",
        [
          Fact("\(old) is", role.told),
          Fact("a client there", answer == .late ? "still waits" : "has ended"),
        ])
    }
    cluster.apply(.heal)
    try await leader("after the others came back", breaking: .waits)
  }

  fileprivate func minorityCut() async throws {
    let leader = try await write("1")
    let term = cluster.liveness.highestTerm
    for id in others(than: leader).prefix((servers.count - 1) / 2) {
      cluster.apply(.isolate(id))
    }
    for _ in 1...20 where !cluster.hasFindings {
      await cluster.run(for: .milliseconds(100))
      let report = cluster.situation(of: leader)?.report
      if report?.role == .leader, report?.currentTerm == term { continue }
      throw Rule.keepsLeading.broken(
        "\(leader) led term \(term), and a majority of \(servers.count) was up and "
          + "answered.", [Fact("\(leader) is", report.told)])
    }
  }

  fileprivate func churn(_ plan: FaultPlan, or rule: Rule) async throws -> [String] {
    let load = ClientLoad(
      clients: 4, keys: 2, pause: 5...40, persistence: .seconds(1), readsAnywhere: true)
    return try await withClients(load, breaking: rule) {
      cluster.schedule(plan)
      await cluster.run(for: max(plan.end, .milliseconds(800)))
    } then: {
      try await recover(breaking: rule)
    }
  }
}
