internal import Contracts
internal import Curriculum
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 7.6: the learner's clients, and servers that carry out what the learner's state machine says.
extension ClientsChecks {
  @Checks static var clusterChecks: [Check] {
    check(.availability, [.none], servers: 1...5, seeds: 1)
    check(.atMostOnce, [.lostAnswer], servers: 3...5, seeds: 1)
    check(.atMostOnce, [.lostAnswers], servers: 1...5, seeds: 3)
    check(.atMostOnce, [.leaderCrashes], servers: 3...5, seeds: 3)
    check(.atMostOnce, [.random], servers: 1...5, seeds: 6)
  }
}

/// A right server whose store is the learner's state machine.
struct SessionVariant<State: ClientsChapter>: ModelVariant, ClientTypeProviding {
  typealias Store = State.Machine
  static var clientType: any ClientsChapter.Type { State.self }
}

/// How a scenario, which has only the servers, finds the type of their clients.
protocol ClientTypeProviding { static var clientType: any ClientsChapter.Type { get } }

extension VariantNode: ClientTypeProviding where Own: ClientTypeProviding {
  static var clientType: any ClientsChapter.Type { Own.clientType }
}

/// The promises of a cluster to its clients.
extension Rule {
  static let availability = Rule(
    "7.6.answers", "A client gets an answer before long, if a majority of the servers runs.",
    section: "§8")
  static let atMostOnce = Rule(
    "7.6.once", "However often a client asks, a command is carried out once.", section: "§8")
  static let linearizability = Rule(
    "7.6.linearizable",
    "Clients get true answers: they could come from one store that does one thing at a time.",
    section: "§8")
  static let safety = Rule(
    "7.6.safe", "What is committed stays, the same on every server.", section: "§8")
  static let traffic = Rule(
    "7.6.manners", "A server sends to its peers alone, and not too much.", section: "§8")
}

extension ClientsScenario: ClusterScenario {
  static let chapter = 7
  static let properties = ClusterProperties(
    election: .availability, agreement: .availability, recovery: .availability,
    linearizability: .linearizability,
    safety: .safety, hostContract: .traffic)

  func configure(_ options: inout ClusterOptions, servers count: Int, seed: UInt64) {
    // Commands travel with heartbeats here.
    options.heartbeatInterval = .milliseconds(20)
    if self == .random { options.conditions = .unreliable }
  }

  func faultPlan(servers count: Int, seed: UInt64) -> FaultPlan {
    self == .random
      ? .seeded(seed, servers: count, until: .milliseconds(1_500)) : .none
  }

  func run(in scene: ClusterHarness, _ plan: FaultPlan) async throws -> [String] {
    let cluster = scene.cluster
    let leader = try await scene.waitForLeader("after the start")
    guard let server = cluster.server(leader),
      let client = (type(of: server) as? any ClientTypeProviding.Type)?.clientType
    else { return [] }
    if self == .lostAnswer {
      return try await scene.verifyLostResponse(clientType: client, leader: leader)
    }
    let counting = CounterWorkload(
      client, on: cluster, lossPercent: [.none, .leaderCrashes].contains(self) ? 0 : 20,
      seed: scene.seed)
    cluster.schedule(plan)
    async let counts = counting.run(until: max(plan.end, .milliseconds(2_000)))
    if self == .leaderCrashes { try await scene.crashLeaders() }
    let done = await counts
    try await scene.recover()
    return try await counting.verify(done, isFaultFree: self == .none)
  }
}

extension ClusterHarness {
  fileprivate func crashLeaders() async throws {
    for _ in 1...3 {
      try await waitForLeader("later")
      await cluster.run(for: .milliseconds(60))
      let leader = try await waitForLeader("later")
      cluster.apply(.crash(leader))
      await cluster.run(for: .milliseconds(200))
      cluster.apply(.restart(leader))
    }
  }

  fileprivate func verifyLostResponse(
    clientType type: any ClientsChapter.Type, leader: ServerID
  ) async throws -> [String] {
    func client(losing answers: Set<Int>) -> any ClientsChapter {
      type.init(
        servers: [leader] + others(than: leader),
        network: SimulatedClientNetwork(to: cluster, droppingResponses: answers), attempts: 20)
    }
    // The first answer is its number.
    let (first, second) = (client(losing: [2]), client(losing: []))
    let found = await runLostResponse({ await first.call($0) }, { await second.call($0) })
    if found == .value("2") {
      return ["The first answer to “put x 1” got lost, and its client asked again."]
    }
    throw Rule.atMostOnce.violation(
      "x was set to 1, and then to 2. The client of the first command had no answer, and "
        + "asked again. Then x should be 2.",
      [Fact("get x", found?.shortDescription ?? "nil")], isAboutClients: true)
  }
}
