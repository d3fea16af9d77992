internal import Raft

/// What may happen to the disks of servers that save by themselves, by the name that `simulate N
/// --faults` takes.
package enum DiskFault: String {
  /// One server loses its power before one of its disk's next operations. The seed says which.
  case powerFailure = "power-cut"
  /// All servers lose their power at the same moment.
  case allLosePower = "all-lose-power"
  /// The leader loses its power while a command is on its way.
  case leaderLosesPower = "leader-loses-power"
  /// A disk fails, and the host stops its server.
  case diskFails = "disk-fails"
}

extension ClusterHarness {
  /// Lets it happen, and then some time pass.
  package func injectDiskFault(_ trouble: DiskFault) async throws {
    let seed = Int(seed)
    // Of what was not synced, nothing is left, all, or some.
    let remains: [DiskContents.SurvivingWrites] = [.nothing, .everything, .partial(self.seed)]
    let remainder = remains[(seed + seed / servers.count) % 3]
    switch trouble {
    case .powerFailure:
      let (operation, victim) = seed.quotientAndRemainder(dividingBy: servers.count)
      cluster.apply(
        .powerFailureAt(servers[victim], operation: operation + 1, leaving: remainder))
      await cluster.run(for: .milliseconds(700))
    case .allLosePower:
      await cluster.run(for: .milliseconds(400 + seed * 7))
      for id in servers { cluster.apply(.powerFailure(id, leaving: remainder)) }
    case .leaderLosesPower:
      try await waitForLeader("after the start")
      await cluster.run(for: .milliseconds(100 + seed * 3))
      cluster.apply(.powerFailure(try await waitForLeader("later"), leaving: remainder))
      await cluster.run(for: .milliseconds(400))
    case .diskFails:
      cluster.apply(.failDisk(servers[seed % servers.count], operation: 3 + seed / 2))
      await cluster.run(for: .milliseconds(700))
    }
  }
}
