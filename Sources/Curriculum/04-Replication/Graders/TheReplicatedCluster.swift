internal import Contracts
internal import Curriculum
internal import Lab
internal import Raft
internal import RaftLab

/// 4.10: the rules and the conversations together, in clusters of one to five servers.
extension ReplicationChecks {
  @Checks static var cluster: [Check] {
    check(.agrees, [.none], servers: 1...5, seeds: 1)
    check(
      .agrees, [.minorityDown, .concurrentStarts, .unacknowledged], servers: 3...4, seeds: 1)
    check(.agrees, [.everyServer], servers: 2...5, seeds: 1)
    check(
      .agrees, [.oddCommands, .blockedConsumer, .callDrops, .leaderBriefly], servers: 3...3,
      seeds: 2)
    check(.frugal, [.rpcBytes, .rpcCount], servers: 3...3, seeds: 1)
    check(.safe, [.followerFailure, .leaderFailure, .failNoAgree], servers: 3...5, seeds: 1)
    check(
      .catchesUp, [.failAgree, .shortLog, .isolatedLeader, .oneWay, .pausedLeader],
      servers: 3...4, seeds: 1)
    check(.catchesUp, [.rejoin], servers: 3...3, seeds: 2)
    check(.catchesUp, [.backup], servers: 5...5, seeds: 2)
    check(
      .catchesUp, [.followerCrashes, .leaderCrashes, .allCrash, .crashEveryMessage],
      servers: 3...4, seeds: 1)
    Check.searched(
      ReplicationPromise.self, on: State.self, SearchStart.replication, chapter: 4,
      rules: .replication, situations: 3_000)
    check(.safe, [.voterCrashes], servers: 3...3, seeds: 3)
    check(.safe, [.figure7, .figure8], servers: 5...5, seeds: 8)
    check(.safe, [.figure8Crashes, .figure8Unreliable], servers: 5...5, seeds: 4)
    check(.linearizable, [.unreliable], servers: 3...5, seeds: 1)
    check(.safe, [.random], servers: 1...5, seeds: 20)
    Check.mixed(
      State.self, among: ModelNode.self,
      [(ReplicationScenario.leaderCrashes, servers: 3...3), (.random, servers: 2...4)])
  }

  static func moreRuns(_ runs: Int) -> [Check] {
    .runs(
      runs, of: State.self,
      [
        (ReplicationScenario.random, servers: 1...5), (.unreliable, servers: 3...5),
        (.figure8Unreliable, servers: 5...5),
      ])
  }

  private static func check(
    _ promise: ReplicationPromise, _ scenarios: [ReplicationScenario], servers: ClosedRange<Int>,
    seeds: UInt64
  ) -> Check {
    .cluster(of: State.self, promise, scenarios, servers: servers, seeds: seeds)
  }
}
