internal import Contracts
internal import Curriculum
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 10.9: clusters whose servers are replaced while clients write.
extension MembershipChecks {
  @Checks static var cluster: [Check] {
    check(.agrees, [.none], servers: 1...5, seeds: 2)
    check(.changes, [.replaced], servers: 2...6, seeds: 3)
    check(.undisturbed, [.removedServer], servers: 3...5, seeds: 3)
    check(.elects, [.partialPartition], servers: 4...5, seeds: 6)
    check(.safe, [.run2015], servers: 5...5, seeds: 4)
    check(.safe, [.random], servers: 2...6, seeds: 8)
    check(.undisturbed, [.followerReturns], servers: 3...4, seeds: 1)
    check(.safe, [.soleLeader], servers: 3...3, seeds: 2).advising(
      "a server that wins alone sends entries before its term is on disk, which can lose a write. "
        + "Compare your `Door` with the one in Solutions/10-Membership/Changed.swift.")
  }
}

/// The promises of a cluster whose servers come and go.
extension Rule {
  static let agrees = Rule(
    "10.9.agrees", "A leader takes clients' commands, and every server soon applies them.",
    section: "§5.3")
  static let changes = Rule(
    "10.9.changes", "A change that is asked for again and again is soon made.", section: "§6")
  static let undisturbed = Rule(
    "10.9.undisturbed", "A removed or isolated server doesn't depose the leader.",
    section: "dissertation, §4.2.3")
  static let elects = Rule(
    "10.9.elects", "Where a majority can reach each other, there is soon a leader.",
    section: "dissertation, §6.2")
  static let safe = Rule(
    "10.9.safe", "While servers change: one leader a term, and what a client was told stays.",
    section: "Figure 3")
  static let traffic = Rule(
    "10.9.manners", "A server sends to others alone, and not too much.",
    section: "chapter 10, The cluster")
  static let jointConsensus = Rule(
    "10.10.cluster", "All servers can be replaced in one step, while clients write.", section: "§6")
}

extension MembershipScenario: ClusterScenario {
  static let chapter = 10
  static let properties = ClusterProperties(
    election: .elects, agreement: .agrees, recovery: .agrees, linearizability: .safe, safety: .safe,
    hostContract: .traffic)

  /// How many of the servers begin the cluster. The others are there to join it.
  private func initialServerCount(of count: Int) -> Int {
    switch self {
    case .none, .removedServer, .followerReturns, .partialPartition: count
    case .replaced, .jointConsensus, .random, .reads, .soleLeader: (count + 1) / 2
    case .run2015: 4
    }
  }

  func configure(_ options: inout ClusterOptions, servers count: Int, seed: UInt64) {
    options.initialMemberCount = initialServerCount(of: count)
    options.snapshotInterval = [1, 3, 10, nil][Int(seed % 4)]
    if self == .random || self == .reads && seed.isMultiple(of: 2) {
      options.conditions = .unreliable
    }
    // The run goes on after the first broken invariant, to show the entry being overwritten.
    if self == .run2015 { (options.stopsAtFirstFailure, options.snapshotInterval) = (false, nil) }
  }

  func faultPlan(servers count: Int, seed: UInt64) -> FaultPlan {
    self == .random || self == .reads || self == .jointConsensus && seed > 3
      ? .seeded(seed, servers: count, until: .milliseconds(2_500), kinds: [.crashes, .partitions])
      : .none
  }

  func run(in scene: ClusterHarness, _ plan: FaultPlan) async throws -> [String] {
    if self == .run2015 { return try await scene.runCompetingChanges() }
    if self == .soleLeader { return try await scene.runSoleLeader() }
    let load = ClientWorkload(
      clientCount: self == .reads ? 4 : 2, keyCount: 2, thinkTime: 5...30,
      retryTimeout: .seconds(1),
      readsFromAnyServer: self == .reads)
    let founders = Array(scene.servers.prefix(initialServerCount(of: scene.servers.count)))
    return try await scene.withClients(load) {
      scene.cluster.schedule(plan)
      switch self {
      case .replaced: try await replaceAll(founders, scene)
      case .jointConsensus:
        let others = scene.servers.filter { !founders.contains($0) }
        try await scene.change(to: others, by: Command(servers: founders, then: others))
        for id in founders { scene.cluster.apply(.crash(id)) }
      case .removedServer: try await removeFollower(scene)
      case .partialPartition:
        let old = try await scene.waitForLeader("after the start")
        try await scene.partitionPartially(old, isStar: !scene.seed.isMultiple(of: 2))
        scene.cluster.apply(.heal)
      case .followerReturns: try await scene.isolateFollower()
      case .random, .reads: await reconfigureRandomly(scene, until: plan.end)
      case .none, .run2015, .soleLeader: await scene.cluster.run(for: .milliseconds(800))
      }
      await scene.cluster.run(for: plan.end - scene.cluster.now)
    } then: {
      try await recover(scene)
    }
  }

  /// Heals everything. Then the servers that the cluster has must agree.
  private func recover(_ scene: ClusterHarness) async throws {
    scene.cluster.apply(.heal)
    scene.cluster.apply(.conditions(.reliable))
    for id in scene.servers { scene.cluster.apply(.restart(id)) }
    let leader = try await scene.waitForLeader("after all servers ran again")
    try await scene.expectConvergence(
      "after all servers ran again", on: scene.cluster.members(of: leader))
  }

  /// All others join, one after another. Then the founders leave, and are switched off.
  private func replaceAll(_ founders: [ServerID], _ scene: ClusterHarness) async throws {
    var members = founders
    for id in scene.servers where !founders.contains(id) {
      members.append(id)
      try await scene.change(to: members)
    }
    for id in founders {
      members.removeAll { $0 == id }
      try await scene.change(to: members)
      scene.cluster.apply(.crash(id))
    }
  }

  /// A follower is removed. It is not told, and its election timer elapses again and again.
  private func removeFollower(_ scene: ClusterHarness) async throws {
    let leader = try await scene.waitForLeader("after the start")
    let gone = scene.others(than: leader)[Int(scene.seed) % (scene.servers.count - 1)]
    try await scene.change(to: scene.others(than: gone))
    let (start, term) = (scene.cluster.now, scene.cluster.liveness.highestTerm)
    await scene.cluster.run(for: .seconds(3))
    guard scene.cluster.liveness.termChanges(since: start) > 0 else { return }
    throw Rule.undisturbed.violation(
      "\(gone) was removed in term \(term), and went on running. Nothing else was done, "
        + "and a later term began.", scene.serverFacts)
  }

  /// Servers join and leave as chance wants it, and a change need not succeed.
  private func reconfigureRandomly(_ scene: ClusterHarness, until end: Duration) async {
    var random = SeededGenerator(seed: scene.seed)
    while scene.cluster.now < end, !scene.cluster.hasFailures {
      let id = scene.servers[random.pick(from: scene.servers.count)]
      for _ in 0..<20 {
        if let leader = scene.cluster.latestLeader {
          let members = scene.cluster.members(of: leader)
          let others = members.filter { $0 != id }
          let new = others.count < members.count ? others : members + [id]
          if case .accepted? = await scene.cluster.propose(Command(servers: new), at: leader) {
            break
          }
        }
        await scene.cluster.run(for: .milliseconds(20))
      }
      await scene.cluster.run(for: .milliseconds(50 + random.pick(from: 200)))
    }
  }
}

extension Cluster {
  /// The leader of the latest term.
  var latestLeader: ServerID? {
    servers.filter { state(of: $0)?.role == .leader }
      .max { state(of: $0)?.currentTerm ?? 0 < state(of: $1)?.currentTerm ?? 0 }
  }

  /// Whether the last change that this server knows of is committed.
  fileprivate func hasCommittedConfiguration(_ id: ServerID) -> Bool {
    guard let log = state(of: id)?.log else { return false }
    let change = log.entries.lastIndex { $0.command.servers != nil }
    guard let change else { return true }
    return hasCommitted(
      LogIndex(log.baseIndex.number + change + 1), of: log.entries[change].term)
  }

  /// The servers that the cluster has, as this one knows it.
  func members(of id: ServerID) -> [ServerID] {
    guard let situation = state(of: id) else { return [] }
    return situation.log.entries.reversed().lazy.compactMap(\.command.servers).first
      ?? situation.persistent.snapshot?.servers
      ?? Array(servers.prefix(options.initialMemberCount ?? .max))
  }
}

extension ClusterHarness {
  /// Asks for a change until it is committed.
  ///
  /// - Parameter other: what to ask for, if it is another command than the list itself.
  func change(to new: [ServerID], by other: Command? = nil) async throws {
    let command = other ?? Command(servers: new)
    let limit = cluster.options.maxElectionTimeout * 20
    let end = cluster.now + limit
    while cluster.now < end, !cluster.hasFailures {
      let leader = cluster.latestLeader
      if let leader {
        if cluster.members(of: leader).sorted() == new.sorted(),
          cluster.hasCommittedConfiguration(leader)
        {
          return
        }
        await cluster.propose(command, at: leader)
      }
      await cluster.run(for: .milliseconds(20))
    }
    throw (other == nil ? Rule.changes : .jointConsensus).violation(
      "A client asked for “\(command)” for \(ResultFormatter.describe(limit)), and "
        + "the cluster did not change.", serverFacts)
  }
}
