internal import Contracts
internal import Curriculum
internal import Grading
internal import Raft
internal import RaftTesting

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
    modelCheck(SearchSetup.replication, handlers: .replication, maxStates: 3_000)
    check(.safe, [.voterCrashes], servers: 3...3, seeds: 3)
    check(.safe, [.figure7, .figure8], servers: 5...5, seeds: 8)
    check(.safe, [.figure8Crashes, .figure8Unreliable], servers: 5...5, seeds: 4)
    check(.linearizable, [.unreliable], servers: 3...5, seeds: 1)
    check(.safe, [.random], servers: 1...5, seeds: 20)
    mixedCluster([(.leaderCrashes, servers: 3...3), (.random, servers: 2...4)])
  }
}

/// The promises of a cluster that keeps one log.
extension Rule {
  static let elects = Rule(
    "4.10.elects",
    "A majority that can reach each other has a leader before long, whatever its logs.",
    section: "§5.2, §5.4.1")
  static let agrees = Rule(
    "4.10.agrees",
    "A leader takes clients' commands, and every server within its reach soon applies them.",
    section: "§5.3")
  static let catchesUp = Rule(
    "4.10.catches-up",
    "A server that comes back gets what it has missed, and loses what never was.", section: "§5.3")
  static let frugal = Rule(
    "4.10.frugal",
    "An entry is sent to a peer once or so, and an idle leader sends heartbeats alone.",
    section: "chapter 4, The cluster")
  static let linearizable = Rule(
    "4.10.linearizable",
    "Clients get true answers: they could come from one store that does one thing at a time.",
    section: "§8")
  static let safe = Rule(
    "4.10.safe",
    "Whatever is lost, late, repeated or crashes: what is committed stays, the same everywhere.",
    section: "Figure 3, §5.4.3")
  static let manners = Rule(
    "4.10.manners", "A server sends to its peers alone, and not too much.",
    section: "chapter 4, The cluster")
}
