internal import CLI
internal import Contracts
internal import Foundation
internal import Grading
internal import Synchronization

extension Finale {
  /// How long to wait for an isolated leader. A correct one never acknowledges the write, and a
  /// buggy one does so immediately.
  private static let isolatedWriteTimeout = Duration.seconds(1)

  /// Isolates the leader, writes to it, and kills it before healing the partition.
  ///
  /// - Throws: `RuleViolation` if the leader acknowledges the write, which no other server can
  ///   have.
  mutating func killIsolatedLeader() async throws {
    try await restartAll()
    reportPass("All \(cluster.plan.servers) servers are running again.")
    let old = try await leader()
    try cluster.partition([[old.server]])
    reportPass("S\(old.server), the leader in term \(old.term), is now isolated.")
    try writeToIsolatedLeader(old.server)
    try await cluster.kill(old.server)
    try cluster.heal()
    let new = try await successor(of: old)
    reportPass("S\(old.server) is down, and S\(new.server) leads term \(new.term).")
  }

  private mutating func writeToIsolatedLeader(_ server: Int) throws {
    let progress = ProgressIndicator("writing to S\(server) …", on: console)
    defer { progress.end() }
    let (key, value) = nextPair()
    // Don't follow a redirect, because another leader could really commit the write.
    let response = client.send(
      .put(key: key, value: value), port: cluster.clientPorts[server - 1],
      timeout: Self.isolatedWriteTimeout)
    guard case .answered = response else {
      reportPass("S\(server) didn't acknowledge a write that it couldn't replicate.")
      return
    }
    throw cluster.violation(
      "S\(server) acknowledged a write while it was isolated. No other server has the entry, so "
        + "the write is lost if S\(server) crashes.",
      "Step 4.9: `submit` returns only after the command is committed and applied.", "§5.3",
      expected: "no acknowledgment", actual: "write acknowledged")
  }
}

// MARK: - Power failures

extension Finale {
  /// Simulates a power failure on every server at once, which loses all unsynced writes.
  ///
  /// This happens three times, because some bugs need more than one failure. Records appended after
  /// a torn write are lost in the second, and by the third the server has rewritten its log.
  mutating func failPower() async throws {
    for _ in 1...3 {
      try write(5)
      let (key, value) = nextPair()
      var isAcknowledged = false
      try await cluster.failPower(cluster.running) { [client] in
        let response = client.run(.put(key: key, value: value), timeout: .seconds(1))
        if case .answered = response { isAcknowledged = true }
      }
      // No disk has the write, so only a buggy server acknowledges it. If one does, hold it to
      // that.
      if isAcknowledged { acknowledged[key] = value }
      try await restartAll()
      let leader = try await leader()
      reportPass("All servers are back, and S\(leader.server) leads term \(leader.term).")
      if let lost = try findLostWrite() {
        throw cluster.violation(
          lost.summary,
          "Steps 5.5 and 5.7: a server saves its state and calls fsync before it responds, so an "
            + "acknowledged write survives a power failure.", "Figure 2",
          cluster.powerFailureLosses, expected: lost.expected, actual: lost.actual)
      }
      reportPass(noLossMessage)
    }
  }
}

extension LocalCluster {
  /// The data that each server reported losing in the last power failure.
  fileprivate var powerFailureLosses: [Fact] {
    processes.withLock { processes in
      zip(1..., processes).flatMap { server, process in
        process.lines.filter { $0.hasPrefix("A power failure lost ") }.map {
          Fact("S\(server)", $0)
        }
      }
    }
  }
}
