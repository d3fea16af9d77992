internal import Contracts
internal import Raft
package import RaftTesting

/// One phase of a cost comparison. The phases share a cluster, so later ones have a long log.
///
/// Clients send a fixed number of commands, and wait for each response. A server that sends entries
/// only with its heartbeats takes longer than the reference, but needs about as many messages.
package struct Load: Sendable {
  /// Completes a sentence such as "Your cluster sent 90 messages…".
  let description: String
  /// The resources to compare with the solution's.
  let resources: [Resource]
  let run: @Sendable (CostRun) async -> Void

  package init(
    _ description: String, comparing resources: [Resource] = Resource.allCases,
    run: @escaping @Sendable (CostRun) async -> Void
  ) {
    self.description = description
    self.resources = resources
    self.run = run
  }

  /// The loads for any cluster that accepts commands.
  package static let replication: [Load] = [
    busy, sequential, idle, laggingFollower, lossy, leaderChanges,
  ]

  package static let idle: Load = Load("while idle for 10 seconds") {
    await $0.cluster.run(for: .seconds(10))
  }

  /// Lasts long enough for a leak of one value per lost round to stand out from random variation.
  package static let lossyIdle: Load = Load("while idle for 90 seconds on a lossy network") {
    $0.cluster.apply(.conditions(NetworkConditions(dropPercent: 20)))
    await $0.cluster.run(for: .seconds(90))
  }

  /// Has no elections, which would hide a leak in a table that's cleared in every term.
  package static let longIdle: Load = Load("while idle for 30 seconds") {
    await $0.cluster.run(for: .seconds(30))
  }

  package static let reads: Load = Load("while 2 clients read from every server") {
    await $0.sendCommands(60, fromEachOf: 2, readingFrom: $0.cluster.servers)
  }

  /// Sends every read down the same path, so that a leak of one value per read stands out.
  package static let leaderReads: Load = Load("while 2 clients read from the leader") { run in
    guard let leader = await run.leader() else { return }
    await run.sendCommands(60, fromEachOf: 2, readingFrom: [leader])
  }

  package static let followerReads: Load = Load("while 2 clients read from followers") { run in
    let leader = await run.leader()
    let followers = run.cluster.servers.filter { $0 != leader }
    await run.sendCommands(60, fromEachOf: 2, readingFrom: followers)
  }

  package static let slowDisk: Load = Load("while 12 clients wrote to a leader with a slow disk") {
    guard let leader = await $0.leader(), let disk = $0.cluster.machine(leader)?.incarnation?.folder
    else { return }
    let latency = disk.syncLatency
    disk.syncLatency = 10_000...20_000
    await $0.sendCommands(40, fromEachOf: 12)
    disk.syncLatency = latency
  }

  package static let leaderChanges: Load = Load("while the leader was isolated 8 times") { run in
    for _ in 1...8 {
      guard let leader = await run.leader() else { return }
      run.cluster.apply(.isolate(leader))
      await run.cluster.run(for: .milliseconds(500))
      // A longer backlog would only measure fast log backtracking, which is optional.
      await run.sendCommands(2, fromEachOf: 1)
      run.cluster.apply(.heal)
      await run.cluster.run(for: .milliseconds(300))
    }
  }

  package static let laggingFollower: Load = Load("while a follower crashed and caught up") { run in
    let leader = await run.leader()
    guard let follower = run.cluster.servers.first(where: { $0 != leader }) else { return }
    run.cluster.apply(.crash(follower))
    await run.sendCommands(20, fromEachOf: 6)
    await run.cluster.run(for: .milliseconds(500))
    run.cluster.apply(.restart(follower))
    await run.cluster.run(for: .seconds(1))
  }

  /// Reveals a table that's pruned only when every peer has replied.
  ///
  /// The follower stays down, or the table would be empty again by the time it's measured. Only
  /// memory is compared, because designs differ in how often they retry a silent peer.
  static let followerDown: Load = Load(
    "while a follower was down for 15 seconds", comparing: [.retainedValues]
  ) { run in
    let leader = await run.leader()
    let followers = run.cluster.servers.filter { $0 != leader }
    // If the load is repeated, a second crash would leave no quorum.
    if followers.allSatisfy({ run.cluster.server($0) != nil }), let follower = followers.first {
      run.cluster.apply(.crash(follower))
    }
    await run.cluster.run(for: .seconds(15))
  }

  private static let busy: Load = Load("while 8 clients wrote") {
    await $0.sendCommands(50, fromEachOf: 8)
  }

  private static let sequential: Load = Load("while one client wrote") {
    await $0.sendCommands(60, fromEachOf: 1)
  }

  private static let lossy: Load = Load("while 2 clients wrote on a lossy network") {
    $0.cluster.apply(.conditions(NetworkConditions(dropPercent: 10, duplicatePercent: 10)))
    await $0.sendCommands(40, fromEachOf: 2)
  }
}
