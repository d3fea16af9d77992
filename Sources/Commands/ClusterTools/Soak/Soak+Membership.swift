internal import Platform

/// The membership changes of `soak --chapter 10`. Each one starts together with a round's faults.
extension Soak {
  /// Starts the round's membership change, if any. The task returns a description of the change.
  ///
  /// Additions and removals alternate, and are spread out so that the spare IDs don't run out.
  func startMembershipChange(inRound number: Int) async throws -> Task<String, any Error>? {
    let spares = cluster.plan.spareCount
    guard spares > 0, number.isMultiple(of: rounds.count / (2 * spares) + 1) else { return nil }
    guard cluster.members.count > cluster.plan.serverCount else {
      let server = try await cluster.startSpare()
      return Task {
        try await cluster.addToConfiguration(server)
        return "S\(server) has joined"
      }
    }
    // Every other removal targets the leader.
    let leader = cluster.servers.count.isMultiple(of: 2) ? cluster.leader?.server : nil
    let server = leader ?? cluster.members[0]
    return Task {
      try await cluster.removeFromConfiguration(server)
      return "S\(server) has been removed"
    }
  }

  /// Waits for a membership change to finish, and stops any removed server.
  func finish(_ change: Task<String, any Error>) async throws -> String {
    do {
      let description = try await withTaskCancellationHandler {
        try await change.value
      } onCancel: {
        change.cancel()
      }
      try await cluster.kill(cluster.runningServers.filter(cluster.isRemoved))
      return description
    } catch let error as WorkbookError {
      throw cluster.membershipViolation(error)
    }
  }
}
