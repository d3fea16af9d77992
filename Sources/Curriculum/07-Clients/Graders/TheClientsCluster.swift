internal import Contracts
internal import Curriculum
internal import Lab
internal import Raft
internal import RaftLab
internal import Simulator

/// 7.6: the learner's clients, and servers that carry out what the learner's state machine says.
extension ClientsChecks {
  private typealias Server = NodeWith<KeepsSessions<State>>

  @Checks static var cluster: [Check] {
    check(.answers, [.none], servers: 1...5, seeds: 1)
    check(.once, [.lostAnswer], servers: 3...5, seeds: 1)
    check(.once, [.lostAnswers], servers: 1...5, seeds: 3)
    check(.once, [.leaderCrashes], servers: 3...5, seeds: 3)
    check(.once, [.random], servers: 1...5, seeds: 6)
  }

  static func moreRuns(_ runs: Int) -> [Check] {
    .runs(runs, of: Server.self, [(ClientsScenario.random, servers: 1...5)])
  }

  private static func check(
    _ promise: ClientsPromise, _ scenarios: [ClientsScenario], servers: ClosedRange<Int>,
    seeds: UInt64
  ) -> Check {
    .cluster(of: Server.self, promise, scenarios, servers: servers, seeds: seeds)
  }
}

/// A right server whose store is the learner's state machine.
struct KeepsSessions<State: ClientsChapter>: Habit {
  typealias Store = State.Machine
}

/// A server that knows the type of its clients.
protocol ServesClients { static var clients: any ClientsChapter.Type { get } }

protocol HasClients { static var clients: any ClientsChapter.Type { get } }

extension KeepsSessions: HasClients {
  static var clients: any ClientsChapter.Type { State.self }
}

extension NodeWith: ServesClients where Own: HasClients {
  static var clients: any ClientsChapter.Type { Own.clients }
}

/// The promises of a cluster to its clients.
enum ClientsPromise: String, ClusterPromise {
  case answers, once, linearizable, safe, manners

  static var agrees: Self { .answers }
  static var elects: Self { .answers }
  static var catchesUp: Self { .answers }

  var rule: Rule { Rule("7.6.\(rawValue)", sentence, section: "§8") }

  private var sentence: String {
    switch self {
    case .answers: "A client gets an answer before long, if a majority of the servers runs."
    case .once: "However often a client asks, a command is carried out once."
    case .linearizable:
      "Clients get true answers: they could come from one store that does one thing at a time."
    case .safe: "What is committed stays, the same on every server."
    case .manners: "A server sends to its peers alone, and not too much."
    }
  }
}

extension ClientsScenario: ClusterScenario {
  typealias Promise = ClientsPromise

  static let chapter = 7

  func setting(servers count: Int, seed: UInt64) -> ClusterSetting {
    var setting = ClusterSetting()
    // Commands travel with heartbeats here.
    setting.options.heartbeatInterval = .milliseconds(20)
    if self == .random { setting.options.conditions = .rough }
    return setting
  }

  func plan(servers count: Int, seed: UInt64) -> FaultPlan {
    self == .random
      ? .seeded(seed, servers: count, until: .milliseconds(1_500)) : .none
  }

  func play(in scene: ClusterScene<Promise>, _ plan: FaultPlan) async throws -> [String] {
    let cluster = scene.cluster
    let leader = try await scene.leader("after the start")
    guard let server = cluster.server(leader),
      let client = (type(of: server) as? any ServesClients.Type)?.clients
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

extension ClusterScene<ClientsPromise> {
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
    throw Problem(
      promise: .once,
      happened: "x was set to 1, and then to 2. The client of the first command had no answer, and "
        + "asked again. Then x should be 2.",
      facts: [Fact("get x", found?.told ?? "nil")], isAboutClients: true)
  }
}
