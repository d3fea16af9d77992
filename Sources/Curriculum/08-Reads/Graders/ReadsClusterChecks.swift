internal import Contracts
internal import Curriculum
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 8.5 and 8.7, and parts of 8.4 and 8.9: clusters, and clients that read from them.
extension ReadsChecks {
  /// Kills: a leader that answers from its memory without asking.
  @Checks static var staleLeaderChecks: [Check] {
    check(.noStaleReads, [.oldLeader], servers: 3...5, seeds: 2)
  }

  @Checks static var checkQuorumChecks: [Check] {
    check(.stepsDown, [.noMajority], servers: 2...5, seeds: 3)
    check(.keepsLeading, [.minorityCut], servers: 1...5, seeds: 2)
    stepDownChecks
  }

  @Checks static var clusterChecks: [Check] {
    check(.clients, [.none], servers: 1...5, seeds: 1)
    check(.clients, [.random], servers: 1...5, seeds: 12)
  }
}

/// The promises of a cluster whose reads write nothing.
extension Rule {
  private static let citation = "§8; dissertation, §6.2 and §6.4"

  static let noStaleReads = Rule(
    "8.4.old-leader", "A leader that is cut off does not answer with an old value.",
    section: citation
  )
  static let stepsDown = Rule(
    "8.5.steps-down",
    "A leader that no majority answers steps down, and its clients get an answer.",
    section: citation)
  static let keepsLeading = Rule(
    "8.5.keeps-leading", "A leader that a majority answers goes on leading.", section: citation)
  static let runsAgain = Rule(
    "8.5.waits", "A leader that has stepped down waits like any follower: it may stand again.",
    section: citation)
  static let clients = Rule(
    "8.7.clients", "Clients are answered before long, and no read finds an old value.",
    section: citation)
  static let safety = Rule(
    "8.7.safe", "What is committed stays, the same everywhere.", section: citation)
  static let traffic = Rule(
    "8.7.manners", "A server sends to its peers alone, and not too much.", section: citation)
  static let leases = Rule(
    "8.9.clients", "With leases, too, clients are answered before long, and no read is old.",
    section: citation)
}

extension ReadsScenario: ClusterScenario {
  static let chapter = 8
  static let properties = ClusterProperties(
    election: .clients, agreement: .clients, recovery: .clients, linearizability: .clients,
    safety: .safety,
    hostContract: .traffic)

  func configure(_ options: inout ClusterOptions, servers count: Int, seed: UInt64) {
    if hasRandomFaults, !seed.isMultiple(of: 3) { options.conditions = .unreliable }
    options.usesLeases = self == .leases
  }

  func faultPlan(servers count: Int, seed: UInt64) -> FaultPlan {
    guard hasRandomFaults else { return .none }
    return .seeded(seed, servers: count, until: .milliseconds(1_800), kinds: [.all])
  }

  private var hasRandomFaults: Bool { self == .random || self == .leases }

  func run(in scene: ClusterHarness, _ plan: FaultPlan) async throws -> [String] {
    switch self {
    case .oldLeader: try await scene.readFromDeposedLeader()
    case .noMajority: try await scene.isolateMajority()
    case .minorityCut: try await scene.isolateMinority()
    case .none, .random: return try await scene.runClients(under: plan, rule: .clients)
    case .leases: return try await scene.runClients(under: plan, rule: .leases)
    }
    return []
  }
}

extension ClusterHarness {
  private func perform(_ operation: KeyValue.Operation, at id: ServerID) async -> SubmitResult {
    await cluster.submit(operation.command, at: id, timeout: .milliseconds(1_200))
  }

  /// The leader is cut off, another one takes a write, and a client reads from the old one.
  fileprivate func readFromDeposedLeader() async throws {
    let old = try await write("1")
    cluster.apply(.isolate(old))
    let new = try await write("2", excluding: old)
    guard case .answered(.applied(let answer)) = await perform(.get(key: "x"), at: old) else {
      return
    }
    throw Rule.noStaleReads.violation(
      "\(old) was cut off, and \(new) put x to 2. Then a client read x from \(old).",
      [Fact("it was answered", answer.shortDescription)], at: cluster.now)
  }

  /// Of an even number, half are left to the leader.
  fileprivate func isolateMajority() async throws {
    let old = try await write("1")
    let others = others(than: old)
    for id in others.dropFirst(servers.count / 2 - 1) { cluster.apply(.isolate(id)) }
    // Where there are two, no other server can win the next election: it lacks this entry.
    await cluster.propose("in vain", at: old)
    async let heard = perform(seed == 1 ? .put(key: "x", value: "2") : .get(key: "x"), at: old)
    await cluster.run(for: .milliseconds(1_200))
    let answer = await heard
    let role = cluster.state(of: old)?.role
    if role == .leader || answer == .timedOut {
      throw Rule.stepsDown.violation(
        "\(old) reached \(servers.count / 2 - 1) of \(others.count) others for 1.2 s.",
        [
          Fact("\(old) is", role.shortDescription),
          Fact("a client there", answer == .timedOut ? "still waits" : "has ended"),
        ])
    }
    cluster.apply(.heal)
    try await waitForLeader("after the others came back", rule: .runsAgain)
  }

  fileprivate func isolateMinority() async throws {
    let leader = try await write("1")
    let term = cluster.liveness.highestTerm
    for id in others(than: leader).prefix((servers.count - 1) / 2) {
      cluster.apply(.isolate(id))
    }
    for _ in 1...20 where !cluster.hasFailures {
      await cluster.run(for: .milliseconds(100))
      let report = cluster.state(of: leader)?.report
      if report?.role == .leader, report?.currentTerm == term { continue }
      throw Rule.keepsLeading.violation(
        "\(leader) led term \(term), and a majority of \(servers.count) was up and "
          + "answered.", [Fact("\(leader) is", report.shortDescription)])
    }
  }

  fileprivate func runClients(under plan: FaultPlan, rule: Rule) async throws -> [String] {
    let load = ClientWorkload(
      clientCount: 4, keyCount: 2, thinkTime: 5...40, retryTimeout: .seconds(1),
      readsFromAnyServer: true)
    return try await withClients(load, rule: rule) {
      cluster.schedule(plan)
      await cluster.run(for: max(plan.end, .milliseconds(800)))
    } then: {
      try await recover(rule: rule)
    }
  }
}
