package import Contracts
internal import Raft
internal import RaftTesting
package import Simulator

/// The entries that a server keeps in its log although its snapshot covers them.
///
/// Such a server never compacts a short log, which would hide every bug that needs a compacted one.
/// So a check first gives it as many committed entries as it keeps.
package enum KeptEntries {
  /// The most that Tolerances.md allows.
  package static let limit: Int = 500

  /// Returns how many entries a follower keeps, by having a separate server take snapshots.
  package static func count<State: SnapshotsContract>(
    for _: State.Type, in simulation: Simulation
  ) async -> Int {
    let server: State = ServerHistory<State>.makeServer(simulation, folder: nil)
    for length in [1, limit] {
      await server.withIsolation { server in
        _ = RunLog.withSideRun { server.receive(request(adding: length)) }
      }
      // The server may apply the entries in a task.
      try? await simulation.clock.sleep(for: .nanoseconds(1))
      await server.withIsolation { server in RunLog.withSideRun { server.takeSnapshot() } }
      let base: Int = await server.report.log.baseIndex.number
      if base > 0 { return max(0, length - base) }
    }
    return limit
  }

  /// Returns a request from S2 that fills an empty log with committed entries from term 1.
  static func request(adding count: Int) -> AppendEntries {
    AppendEntries(
      term: 1, leaderID: 2,
      entries: Array(repeating: LogEntry(term: 1, command: "a"), count: count),
      leaderCommit: LogIndex(count))
  }
}
