internal import Contracts
internal import Curriculum
internal import Lab
internal import Raft
internal import RaftLab
internal import Simulator

/// 7.6: the learner's clients, and servers that carry out what the learner's state machine says.
extension ClientsChecks {
  @Checks static var cluster: [Check] {
    check(.answers, [.none], servers: 1...5, seeds: 1)
    check(.once, [.lostAnswer], servers: 3...5, seeds: 1)
    check(.once, [.lostAnswers], servers: 1...5, seeds: 3)
    check(.once, [.leaderCrashes], servers: 3...5, seeds: 3)
    check(.once, [.random], servers: 1...5, seeds: 6)
  }
}

/// A right server whose store is the learner's state machine.
struct KeepsSessions<State: ClientsChapter>: Habit, HasClients {
  typealias Store = State.Machine
  static var clients: any ClientsChapter.Type { State.self }
}

/// How a scenario, which has only the servers, finds the type of their clients.
protocol HasClients { static var clients: any ClientsChapter.Type { get } }

extension NodeWith: HasClients where Own: HasClients {
  static var clients: any ClientsChapter.Type { Own.clients }
}

/// The promises of a cluster to its clients.
extension Rule {
  static let answers = Rule(
    "7.6.answers", "A client gets an answer before long, if a majority of the servers runs.",
    section: "§8")
  static let once = Rule(
    "7.6.once", "However often a client asks, a command is carried out once.", section: "§8")
  static let linearizable = Rule(
    "7.6.linearizable",
    "Clients get true answers: they could come from one store that does one thing at a time.",
    section: "§8")
  static let safe = Rule(
    "7.6.safe", "What is committed stays, the same on every server.", section: "§8")
  static let manners = Rule(
    "7.6.manners", "A server sends to its peers alone, and not too much.", section: "§8")
}

extension ClientsScenario: ClusterScenario {
  static let chapter = 7
  static let promises = Promises(
    elects: .answers, agrees: .answers, catchesUp: .answers, linearizable: .linearizable,
    safe: .safe, manners: .manners)

  func adjust(_ options: inout ClusterOptions, servers count: Int, seed: UInt64) {
    // Commands travel with heartbeats here.
    options.heartbeatInterval = .milliseconds(20)
    if self == .random { options.conditions = .rough }
  }

  func plan(servers count: Int, seed: UInt64) -> FaultPlan {
    self == .random
      ? .seeded(seed, servers: count, until: .milliseconds(1_500)) : .none
  }

  func play(in scene: ClusterScene, _ plan: FaultPlan) async throws -> [String] {
    let cluster = scene.cluster
    let leader = try await scene.leader("after the start")
    guard let server = cluster.server(leader),
      let client = (type(of: server) as? any HasClients.Type)?.clients
    else { return [] }
    if self == .lostAnswer { return try await scene.loseAnswer(of: client, at: leader) }
    let counting = Counting(
      client, on: cluster, losing: [.none, .leaderCrashes].contains(self) ? 0 : 20,
      seed: scene.seed)
    cluster.schedule(plan)
    async let counts = counting.run(until: max(plan.end, .milliseconds(2_000)))
    if self == .leaderCrashes { try await scene.crashLeaders() }
    let done = await counts
    try await scene.recover()
    return try await counting.judge(done, isCalm: self == .none)
  }
}

extension ClusterScene {
  fileprivate func crashLeaders() async throws {
    for _ in 1...3 {
      try await leader("later")
      await cluster.run(for: .milliseconds(60))
      let leader = try await leader("later")
      cluster.apply(.crash(leader))
      await cluster.run(for: .milliseconds(200))
      cluster.apply(.restart(leader))
    }
  }

  fileprivate func loseAnswer(
    of type: any ClientsChapter.Type, at leader: ServerID
  ) async throws -> [String] {
    func client(losing answers: Set<Int>) -> any ClientsChapter {
      type.init(
        servers: [leader] + others(than: leader),
        network: ClientDoor(to: cluster, losing: answers), attempts: 20)
    }
    // The first answer is its number.
    let (first, second) = (client(losing: [2]), client(losing: []))
    let found = await loseAnswer({ await first.call($0) }, { await second.call($0) })
    if found == .value("2") {
      return ["The first answer to “put x 1” got lost, and its client asked again."]
    }
    throw Rule.once.broken(
      "x was set to 1, and then to 2. The client of the first command had no answer, and "
        + "asked again. Then x should be 2.",
      [Fact("get x", found?.told ?? "nil")], isAboutClients: true)
  }
}
