internal import Contracts
internal import Feedback
internal import Grading
internal import Synchronization

extension Finale {
  /// How long to wait for an isolated leader's response. A correct leader never acknowledges the
  /// write, and a buggy leader acknowledges it immediately.
  private static let isolatedWriteTimeout = Duration.seconds(1)

  /// Isolates the leader, checks that it can't acknowledge a write, and then kills it.
  mutating func killIsolatedLeader() async throws {
    try await restartStoppedServers()
    reportPass("All \(serverCount) servers are running again.")
    let oldLeader = try await self.leader()
    try cluster.partition([[oldLeader.server]])
    reportPass("S\(oldLeader.server), the leader in term \(oldLeader.term), is now isolated.")
    try writeToIsolatedLeader(oldLeader.server)
    try await cluster.kill(oldLeader.server)
    try cluster.heal()
    let leader = try await waitForNewLeader(replacing: oldLeader)
    reportPass("S\(oldLeader.server) is down, and S\(leader.server) leads term \(leader.term).")
  }

  /// Lets each learner's server lead and then lose its quorum, since most bugs need one of those.
  mutating func takeTurns() async throws {
    for server in cluster.learnerServers {
      guard let leader = try await elect(server) else {
        // A correct server can lose every time, if its peers hold leases.
        let note: String = "S\(server) didn't win an election, so it misses its turn."
        console.writeWrapped(cluster.namingOwners(in: note), indent: 6)
        continue
      }
      reportPass("S\(server) wins term \(leader.term).")
      for _ in 1...5 { try writeOnce() }
      try cluster.partition([[server]])
      try writeToIsolatedLeader(server)
      try cluster.heal()
    }
  }

  /// Fires a server's election timer until it leads. Returns nil if it keeps losing.
  private func elect(_ server: Int) async throws -> ServerStatus? {
    for _ in 1...20 {
      let leader: ServerStatus = try await leader()
      if leader.server == server { return leader }
      // The election restriction would stop a server that hasn't caught up.
      if cluster.status(of: server)?.lastIndex ?? 0 >= leader.lastIndex ?? 0 {
        try? cluster.fireElectionTimer(server)
      }
      try await Task.sleep(for: .milliseconds(100))
    }
    return nil
  }

  private mutating func writeToIsolatedLeader(_ server: Int) throws {
    let progress = ProgressIndicator("writing to S\(server) …", console: console)
    defer { progress.end() }
    let (key, value) = nextKeyValuePair()
    // Don't follow a redirect, because a new leader could legitimately commit the write.
    let response = client.send(
      .put(key: key, value: value), port: cluster.clientPorts[server - 1],
      timeout: Self.isolatedWriteTimeout)
    guard case .answered = response else {
      return reportPass("S\(server) didn't acknowledge a write that it couldn't replicate.")
    }
    throw cluster.violation(
      "S\(server) acknowledged a write while it was isolated. No other server has the entry, so "
        + "the write is lost if S\(server) crashes.",
      "Step 4.9: `submit` returns only after the command is committed and applied.", "§5.3",
      expected: "no acknowledgment", actual: "write acknowledged")
  }

  /// Simulates a power failure on every server at once, which loses all unsynced writes.
  ///
  /// The power fails three times, because some bugs show up only later. The second failure can lose
  /// records appended after a torn write, and the third tests a log file that has been rewritten.
  mutating func runPowerFailures() async throws {
    for _ in 1...3 {
      try write(5)
      let (key, value) = nextKeyValuePair()
      var isAcknowledged = false
      try await cluster.simulatePowerFailure(cluster.runningServers) { [client] in
        let response = client.run(.put(key: key, value: value), timeout: .seconds(1))
        if case .answered = response { isAcknowledged = true }
      }
      // Only a buggy server acknowledges this unsynced write. The reads below expose the bug.
      if isAcknowledged { acknowledgedValues[key] = value }
      try await restartStoppedServers()
      let leader = try await leader()
      reportPass("All servers are back, and S\(leader.server) leads term \(leader.term).")
      try checkForLostWrites(
        "Steps 5.5 and 5.7: a server writes its state and calls fsync before it responds, so an "
          + "acknowledged write survives a power failure.", "Figure 2", facts: powerFailureLosses)
      reportPass(noLossMessage)
    }
  }

  /// The data that each server reported losing in the last power failure.
  private var powerFailureLosses: [Fact] {
    zip(1..., cluster.processes.withLock { $0.map(\.outputLines) }).flatMap { server, lines in
      lines.filter { $0.hasPrefix("Power failure: ") }.map { Fact("S\(server)", $0) }
    }
  }
}
