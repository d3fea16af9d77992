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

  static var clusterWithLeases: Check {
    check(.leases, [.leases], servers: 1...5, seeds: 12)
  }

  static func moreRuns(_ runs: Int) -> [Check] {
    .runs(runs, of: State.self, [(ReadsScenario.random, servers: 1...5)])
  }

  private static func check(
    _ promise: ReadsPromise, _ scenarios: [ReadsScenario], servers: ClosedRange<Int>, seeds: UInt64
  ) -> Check {
    .cluster(of: State.self, promise, scenarios, servers: servers, seeds: seeds)
  }
}

/// The promises of a cluster whose reads write nothing.
enum ReadsPromise: String, ClusterPromise {
  case oldLeader = "8.4.old-leader"
  case stepsDown = "8.5.steps-down"
  case keepsLeading = "8.5.keeps-leading"
  case waits = "8.5.waits"
  case clients = "8.7.clients"
  case safe = "8.7.safe"
  case manners = "8.7.manners"
  case leases = "8.9.clients"

  static var agrees: Self { .clients }
  static var elects: Self { .clients }
  static var catchesUp: Self { .clients }
  static var linearizable: Self { .clients }

  var rule: Rule { Rule(rawValue, sentence, section: "§8; dissertation, §6.2 and §6.4") }

  private var sentence: String {
    switch self {
    case .oldLeader: "A leader that is cut off does not answer with an old value."
    case .stepsDown: "A leader that no majority answers steps down, and its clients get an answer."
    case .keepsLeading: "A leader that a majority answers goes on leading."
    case .waits: "A leader that has stepped down waits like any follower: it may stand again."
    case .clients: "Clients are answered before long, and no read finds an old value."
    case .safe: "What is committed stays, the same everywhere."
    case .leases: "With leases, too, clients are answered before long, and no read is old."
    case .manners: "A server sends to its peers alone, and not too much."
    }
  }
}

extension ReadsScenario: ClusterScenario {
  typealias Promise = ReadsPromise

  static let chapter = 8

  func setting(servers count: Int, seed: UInt64) -> ClusterSetting {
    var setting = ClusterSetting()
    if hasChance, !seed.isMultiple(of: 3) { setting.options.conditions = .rough }
    setting.options.leases = self == .leases
    return setting
  }

  func plan(servers count: Int, seed: UInt64) -> FaultPlan {
    guard hasChance else { return .none }
    return .seeded(seed, servers: count, until: .milliseconds(1_800), kinds: [.all])
  }

  private var hasChance: Bool { self == .random || self == .leases }

  func play(in scene: ClusterScene<Promise>, _ plan: FaultPlan) async throws -> [String] {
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

extension ClusterScene<ReadsPromise> {
  private func ask(_ operation: KeyValue.Operation, at id: ServerID) async -> Submission {
    await cluster.submit(operation.command, at: id, patience: .milliseconds(1_200))
  }

  /// The leader is cut off, another one takes a write, and a client reads from the old one.
  fileprivate func oldLeader() async throws {
    let old = try await write("1")
    cluster.apply(.isolate(old))
    let new = try await write("2", not: old)
    guard case .heard(.applied(let answer)) = await ask(.get(key: "x"), at: old) else { return }
    throw Problem(
      promise: .oldLeader,
      happened: "\(old) was cut off, and \(new) put x to 2. Then a client read x from \(old).",
      facts: [Fact("it was answered", answer.told)], time: cluster.now)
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
      throw Problem(
        promise: .stepsDown,
        happened: "\(old) reached \(servers.count / 2 - 1) of \(others.count) others for 1.2 s.",
        facts: [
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
      cluster.apply(.crash(id))
    }
    for _ in 1...20 where !cluster.hasFindings {
      await cluster.run(for: .milliseconds(100))
      let report = cluster.situation(of: leader)?.report
      if report?.role == .leader, report?.currentTerm == term { continue }
      throw Problem(
        promise: .keepsLeading,
        happened: "\(leader) led term \(term), and a majority of \(servers.count) was up and "
          + "answered.", facts: [Fact("\(leader) is", report.told)])
    }
  }

  fileprivate func churn(
    _ plan: FaultPlan, or promise: ReadsPromise
  ) async throws -> [String] {
    let load = ClientLoad(
      clients: 4, keys: 2, pause: 5...40, persistence: .seconds(1), readsAnywhere: true)
    return try await withClients(load, breaking: promise) {
      cluster.schedule(plan)
      await cluster.run(for: max(plan.end, .milliseconds(800)))
    } then: {
      try await recover(breaking: promise)
    }
  }
}
