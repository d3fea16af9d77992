internal import Raft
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
  /// The longest that a seed can delay a fault, in milliseconds.
  private static let maxFaultDelay: UInt64 = 3_000

  /// Injects the fault, and lets the cluster run for a while.
  package func injectDiskFault(_ fault: DiskFault) async throws {
    let victim: ServerID = servers[choice(below: servers.count)]
    let choices: [DiskContents.SurvivingWrites] = [.nothing, .everything, .partial(seed)]
    let writes = choices[(choice(below: 3) + Int(seed / UInt64(servers.count) % 3)) % 3]
    switch fault {
    case .powerFailure:
      let operation: Int = 1 + chosenDiskOperation(seedsPerOperation: servers.count)
      cluster.apply(.powerFailureAt(victim, operation: operation, survivingWrites: writes))
      await cluster.run(for: .milliseconds(700))
    case .allLosePower:
      await cluster.run(for: .milliseconds(400) + chosenDelay(millisecondsPerSeed: 7))
      for id in servers { cluster.apply(.powerFailure(id, survivingWrites: writes)) }
    case .leaderLosesPower:
      try await waitForLeader("after the cluster started")
      await cluster.run(for: .milliseconds(100) + chosenDelay(millisecondsPerSeed: 3))
      cluster.apply(.powerFailure(try await waitForLeader("later"), survivingWrites: writes))
      await cluster.run(for: .milliseconds(400))
    case .diskFails:
      cluster.apply(.failDisk(victim, operation: 3 + chosenDiskOperation(seedsPerOperation: 2)))
      await cluster.run(for: .milliseconds(700))
    }
  }

  /// Returns the zero-based disk operation that the seed selects.
  ///
  /// Higher seeds select later operations, so a sweep can tell when it has passed the last one.
  package func chosenDiskOperation(seedsPerOperation: Int) -> Int {
    Int(seed / UInt64(seedsPerOperation) % diskOperationCount)
  }

  /// Returns a delay that grows with the seed. If that's too long, only its last two digits count.
  private func chosenDelay(millisecondsPerSeed step: UInt64) -> Duration {
    let stepCount: UInt64 = seed <= Self.maxFaultDelay / step ? seed : seed % 100
    return .milliseconds(stepCount * step)
  }
}
