internal import Curriculum
internal import Grading
internal import RaftChecks
internal import RaftTesting

/// Step 4.10: the complete server, in clusters of one to five servers.
extension ReplicationChecks {
  @Checks static var clusterChecks: [Check] {
    check(.agreement, [.none], servers: 1...5, seeds: 1)
    check(
      .agreement, [.minorityDown, .concurrentProposals, .unacknowledged], servers: 3...4, seeds: 1)
    check(.agreement, [.proposalsEverywhere], servers: 2...5, seeds: 1)
    check(
      .agreement, [.unusualCommands, .blockedConsumer, .droppedRPCs, .briefIsolation],
      servers: 3...3,
      seeds: 2)
    check(.efficiency, [.rpcBytes, .rpcCount], servers: 3...3, seeds: 1)
    check(.safety, [.followerFailure, .leaderFailure, .noQuorum], servers: 3...5, seeds: 1)
    check(
      .catchesUp, [.followerRejoins, .shortLog, .isolatedLeader, .oneWayLinks, .pausedLeader],
      servers: 3...4, seeds: 1)
    check(.catchesUp, [.rejoin], servers: 3...3, seeds: 2)
    check(.catchesUp, [.backup], servers: 5...5, seeds: 2)
    check(
      .catchesUp, [.followerCrashes, .leaderCrashes, .allCrash, .crashAfterSending],
      servers: 3...4, seeds: 1)
    modelCheck(SearchSetup.replication, handlers: .replication, maxStates: 3_000)
    check(.safety, [.voterCrashes], servers: 3...3, seeds: 3)
    check(.safety, [.figure7, .figure8], servers: 5...5, seeds: 8)
    check(.safety, [.figure8Crashes, .figure8Unreliable], servers: 5...5, seeds: 4)
    check(.linearizable, [.unreliable], servers: 3...5, seeds: 1)
    check(.safety, [.random], servers: 1...5, seeds: 20)
    mixedCluster([(.leaderCrashes, servers: 3...3), (.random, servers: 2...4)])
    swarm(seeds: 1...40)
    costComparison(Load.replication)
    logReadsCheck
  }
}

/// The safety and liveness properties of log replication.
extension Rule {
  static let electsLeader = Rule(
    "4.10.elects",
    "If a quorum of servers can communicate, they soon elect a leader, even if their logs differ.",
    section: "§5.2, §5.4.1")
  static let agreement = Rule(
    "4.10.agrees", "A leader accepts commands, and every server it can reach soon applies them.",
    section: "§5.3")
  static let catchesUp = Rule(
    "4.10.catches-up",
    "A server that rejoins gets the entries it missed and discards its conflicting entries.",
    section: "§5.3")
  static let efficiency = Rule(
    "4.10.efficient",
    "A leader sends each entry to each peer about once, and sends only heartbeats when idle.",
    section: "chapter 4, The cluster")
  static let linearizable = Rule(
    "4.10.linearizable",
    "Responses are linearizable, as if one store ran the commands one at a time.", section: "§8")
  static let safety = Rule(
    "4.10.safe", "No fault can lose a committed entry or break any other safety invariant.",
    section: "Figure 3, §5.4.3")
}
