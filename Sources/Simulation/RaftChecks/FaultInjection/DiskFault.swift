internal import RaftTesting

/// A disk fault scenario. The raw values are the names that `simulate N --faults` accepts.
package enum DiskFault: String {
  /// One server loses power just before a disk operation that the seed selects.
  case powerFailure = "power-failure"
  /// Every server loses power at the same moment.
  case allLosePower = "all-lose-power"
  /// The leader loses power while a command is in flight.
  case leaderLosesPower = "leader-loses-power"
  /// A disk fails, and the host stops its server.
  case diskFails = "disk-fails"
}

extension ClusterHarness {
  /// Injects the fault, and lets the cluster run for a while.
  package func injectDiskFault(_ fault: DiskFault) async throws {
    let seed = Int(seed)
    let choices: [DiskContents.SurvivingWrites] = [.nothing, .everything, .partial(self.seed)]
    let writes = choices[(seed + seed / servers.count) % 3]
    switch fault {
    case .powerFailure:
      let (operation, victim) = seed.quotientAndRemainder(dividingBy: servers.count)
      cluster.apply(
        .powerFailureAt(servers[victim], operation: operation + 1, survivingWrites: writes))
      await cluster.run(for: .milliseconds(700))
    case .allLosePower:
      await cluster.run(for: .milliseconds(400 + seed * 7))
      for id in servers { cluster.apply(.powerFailure(id, survivingWrites: writes)) }
    case .leaderLosesPower:
      try await waitForLeader("after the cluster started")
      await cluster.run(for: .milliseconds(100 + seed * 3))
      cluster.apply(.powerFailure(try await waitForLeader("later"), survivingWrites: writes))
      await cluster.run(for: .milliseconds(400))
    case .diskFails:
      cluster.apply(.failDisk(servers[seed % servers.count], operation: 3 + seed / 2))
      await cluster.run(for: .milliseconds(700))
    }
  }
}
