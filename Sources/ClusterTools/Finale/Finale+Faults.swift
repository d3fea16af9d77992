internal import CLI
internal import Contracts
internal import Foundation
internal import Grading
internal import Synchronization

extension Finale {
  /// How long a leader that is cut off has time to answer. A right one never does. A wrong one says
  /// "done" at once.
  private static let isolatedWriteTimeout = Duration.seconds(1)

  /// Cuts the leader off, writes to it, and kills it before the cut is healed. So no other
  /// server can ever have that write.
  ///
  /// - Throws: `RuleViolation`, where the leader says that the write is done.
  mutating func killIsolatedLeader() async throws {
    try await restartAll()
    reportPass("All \(cluster.plan.servers) run again.")
    let old = try await leader()
    try cluster.partition([[old.server]])
    reportPass("S\(old.server) leads term \(old.term), and now it reaches no other server.")
    try writeToIsolatedLeader(old.server)
    try await cluster.kill(old.server)
    try cluster.heal()
    let new = try await successor(of: old)
    reportPass("S\(old.server) is gone, and S\(new.server) leads term \(new.term).")
  }

  private mutating func writeToIsolatedLeader(_ server: Int) throws {
    let waiting = ProgressIndicator("writing to S\(server) …", on: console)
    defer { waiting.end() }
    let (key, value) = nextPair()
    // Only this server is asked. If it names another leader, that one could truly do it.
    let reply = client.send(
      .put(key: key, value: value), port: cluster.clientPorts[server - 1],
      timeout: Self.isolatedWriteTimeout)
    guard case .answered = reply else {
      reportPass("A write to S\(server) was not acknowledged: no other server can have it.")
      return
    }
    throw cluster.violation(
      "S\(server) was cut off from all the others, and acknowledged a write. That cannot "
        + "be true: no other server has the command, and a majority must hold it before it is "
        + "applied. If S\(server) dies now, the write is lost.",
      "Step 4.9: `submit` answers when the command has been applied.", "§5.3")
  }
}

// MARK: - A power cut

extension Finale {
  /// Cuts the power of all servers at once: what none of them has synced is lost for good.
  ///
  /// Three times, since some mistakes need more than one cut. What a server wrote behind the torn
  /// end of a write is gone after the second; and at the third start it has written its file anew.
  mutating func failPower() async throws {
    for _ in 1...3 {
      try write(5)
      let (key, value) = nextPair()
      var isDone = false
      try await cluster.failPower(cluster.running) { [client] in
        let reply = client.run(.put(key: key, value: value), timeout: .seconds(1))
        if case .answered = reply { isDone = true }
      }
      // No disk has it, so no right server says that it is done. One that says so must keep it.
      if isDone { acknowledged[key] = value }
      try await restartAll()
      let leader = try await leader()
      reportPass("All are back, and S\(leader.server) leads term \(leader.term).")
      if let happened = try findLostWrite() {
        throw cluster.violation(
          happened,
          "Steps 5.5 and 5.7: a server saves before it speaks, and a save ends with a sync. So "
            + "what a client was told is done outlives a power cut.", "Figure 2",
          cluster.powerFailureLosses)
      }
      reportPass(noLossMessage)
    }
  }
}

extension LocalCluster {
  /// What the servers said at their start that the last power cut had taken.
  fileprivate var powerFailureLosses: [Fact] {
    processes.withLock { processes in
      zip(1..., processes).flatMap { server, process in
        process.lines.filter { $0.hasPrefix("A power cut took ") }.map { Fact("S\(server)", $0) }
      }
    }
  }
}
