internal import Contracts
internal import Curriculum
internal import Raft
internal import RaftTesting

extension ReplicationScenario: ClusterScenario {
  static let chapter = 4
  static let properties = ClusterProperties(
    election: .elects, agreement: .agrees, recovery: .catchesUp, linearizability: .linearizable,
    safety: .safe, hostContract: .manners)

  func configure(_ options: inout ClusterOptions, servers count: Int, seed: UInt64) {
    switch self {
    case .rpcBytes: options.isTraced = true
    case .unreliable, .figure8Unreliable: options.conditions = .unreliable
    case .figure7: options.disks = PaperLogs.figure7(seed: seed)
    case .figure8: options.disks = PaperLogs.figure8
    default: break
    }
  }

  func faultPlan(servers count: Int, seed: UInt64) -> FaultPlan {
    guard self == .random else { return .none }
    let down = seed.isMultiple(of: 2) ? (count - 1) / 2 : 0
    return FaultPlan.seeded(
      seed, servers: count, until: .seconds(2), kinds: [.all, .consumers], leavingDown: down)
  }

  func run(in scene: ClusterHarness, _ plan: FaultPlan) async throws -> [String] {
    switch self {
    case .none: return try await scene.noFaults()
    case .unreliable: return try await scene.unreliable()
    case .random: return try await scene.churn(plan)
    case .minorityDown: try await scene.minorityDown()
    case .concurrentStarts: try await scene.concurrentStarts()
    case .unacknowledged: try await scene.unacknowledged()
    case .everyServer: try await scene.everyServer()
    case .oddCommands: try await scene.oddCommands()
    case .blockedConsumer: try await scene.blockedConsumer()
    case .rpcBytes: try await scene.rpcBytes()
    case .rpcCount: try await scene.rpcCount()
    case .followerFailure: try await scene.followerFailure()
    case .leaderFailure: try await scene.leaderFailure()
    case .failAgree: try await scene.failAgree()
    case .failNoAgree: try await scene.failNoAgree()
    case .rejoin: try await scene.rejoin()
    case .backup: try await scene.backup()
    case .isolatedLeader: try await scene.isolatedLeader()
    case .shortLog: try await scene.shortLog()
    case .callDrops: try await scene.callDrops()
    case .leaderBriefly: try await scene.leaderBriefly()
    case .oneWay: try await scene.oneWay()
    case .pausedLeader: try await scene.pausedLeader()
    case .followerCrashes: try await scene.followerCrashes()
    case .leaderCrashes: try await scene.leaderCrashes()
    case .allCrash: try await scene.allCrash()
    case .voterCrashes: try await scene.voterCrashes()
    case .crashEveryMessage: try await scene.crashEveryMessage()
    case .figure7: try await scene.figure7()
    case .figure8: try await scene.figure8()
    case .figure8Crashes: try await scene.figure8Crashes()
    case .figure8Unreliable: try await scene.figure8Unreliable()
    }
    return []
  }
}
