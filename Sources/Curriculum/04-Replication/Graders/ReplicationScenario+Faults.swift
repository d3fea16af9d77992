internal import Curriculum
internal import Grading
internal import RaftTesting

extension ReplicationScenario: ClusterScenario {
  static let properties = ClusterProperties(
    step: "4.10", election: .elects, agreement: .agrees, recovery: .catchesUp,
    linearizability: .linearizable, safety: .safe)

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
    let downCount = seed.isMultiple(of: 2) ? (count - 1) / 2 : 0
    return FaultPlan.seeded(
      seed, servers: count, until: .seconds(2), kinds: [.all, .consumers], leavingDown: downCount)
  }

  func run(in harness: ClusterHarness, _ plan: FaultPlan) async throws -> [String] {
    switch self {
    case .none: return try await harness.noFaults()
    case .unreliable: return try await harness.unreliable()
    case .random: return try await harness.churn(plan)
    case .minorityDown: try await harness.minorityDown()
    case .concurrentStarts: try await harness.concurrentStarts()
    case .unacknowledged: try await harness.unacknowledged()
    case .everyServer: try await harness.everyServer()
    case .oddCommands: try await harness.oddCommands()
    case .blockedConsumer: try await harness.blockedConsumer()
    case .rpcBytes: try await harness.rpcBytes()
    case .rpcCount: try await harness.rpcCount()
    case .followerFailure: try await harness.followerFailure()
    case .leaderFailure: try await harness.leaderFailure()
    case .failAgree: try await harness.failAgree()
    case .failNoAgree: try await harness.failNoAgree()
    case .rejoin: try await harness.rejoin()
    case .backup: try await harness.backup()
    case .isolatedLeader: try await harness.isolatedLeader()
    case .shortLog: try await harness.shortLog()
    case .callDrops: try await harness.callDrops()
    case .leaderBriefly: try await harness.leaderBriefly()
    case .oneWay: try await harness.oneWay()
    case .pausedLeader: try await harness.pausedLeader()
    case .followerCrashes: try await harness.followerCrashes()
    case .leaderCrashes: try await harness.leaderCrashes()
    case .allCrash: try await harness.allCrash()
    case .voterCrashes: try await harness.voterCrashes()
    case .crashEveryMessage: try await harness.crashEveryMessage()
    case .figure7: try await harness.figure7()
    case .figure8: try await harness.figure8()
    case .figure8Crashes: try await harness.figure8Crashes()
    case .figure8Unreliable: try await harness.figure8Unreliable()
    }
    return []
  }
}
