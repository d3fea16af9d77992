internal import Lab

/// The membership changes of `soak --chapter 10`, which start together with a round's faults.
extension Soak {
  /// Starts the change for a round, if it has one. The task returns a description of the change.
  ///
  /// Additions and removals alternate, and are spread out so that the spare names last.
  func startChange(inRound number: Int) async throws -> Task<String, any Error>? {
    let spares = fleet.plan.spares
    guard spares > 0, number.isMultiple(of: rounds.count / (2 * spares) + 1) else { return nil }
    guard fleet.present.count > fleet.plan.servers else {
      let server = try await fleet.startSpare()
      return Task {
        try await fleet.admit(server)
        return "S\(server) has joined"
      }
    }
    // Every other removal is the leader's.
    let leader = fleet.servers.count.isMultiple(of: 2) ? fleet.leader?.server : nil
    let server = leader ?? fleet.present[0]
    return Task {
      try await fleet.expel(server)
      return "S\(server) has been removed"
    }
  }

  /// Waits for a change to finish now that the faults are over, and stops any removed server.
  func finish(_ change: Task<String, any Error>) async throws -> String {
    do {
      let description = try await withTaskCancellationHandler {
        try await change.value
      } onCancel: {
        change.cancel()
      }
      try await fleet.kill(fleet.running.filter(fleet.isRemoved))
      return description
    } catch let trouble as Trouble {
      throw fleet.breach("\(trouble)", "A change that's retried is soon made.", "§6")
    }
  }
}
