internal import Feedback

/// Chapter 9's finale, in which a server starts late and has to catch up from a snapshot.
extension Finale {
  /// The number of compactions to wait for. Some solutions rarely take snapshots, so we stop
  /// waiting after `maxWrites` writes and require only one.
  private static let targetCompactions = 10

  /// Starts the last server once all the others have compacted their logs.
  mutating func startLastServer() async throws {
    let lastServer = serverCount
    beginSection("S\(lastServer) stays down while the others accept writes and crash in turn")
    try await compactLogsWithCrashes()
    let logs = cluster.statuses.map { ($0.snapshot?.lastIncludedIndex ?? 0, $0.lastIndex ?? 0) }
    let (compactedCount, total) = (logs.map(\.0).min() ?? 0, logs.map(\.1).max() ?? 0)
    reportPass(
      "Every server has compacted the first \(compactedCount) of \(total) entries, and no log "
        + "holds more than \(logs.map { $1 - $0 }.max() ?? 0).")

    beginSection("S\(lastServer) starts for the first time, with an empty disk")
    try await cluster.restart(lastServer)
    try writeUntilSnapshot(on: lastServer)
    let snapshot = try await waitForSnapshot(on: lastServer)
    try await waitForFollowers()
    reportPass(
      "S\(lastServer) received a \(snapshot.bytes)-byte snapshot that replaces "
        + "\(snapshot.lastIncludedIndex) entries.")
  }

  /// Writes until every log has been compacted enough times, killing each server in turn.
  private mutating func compactLogsWithCrashes() async throws {
    let progress = ProgressIndicator("writing …", console: console)
    defer { progress.end() }
    let servers = cluster.runningServers
    // The snapshot indexes observed on each server.
    var snapshotIndexes: [Int: Set<Int>] = [:]
    var crashCount = 0
    while writeCount < Self.maxWrites,
      servers.contains(where: { snapshotIndexes[$0, default: []].count < Self.targetCompactions })
    {
      let server = servers[crashCount % servers.count]
      try await cluster.kill(server)
      crashCount += 1
      if cluster.runningServers.count >= quorumSize { try writeBatch(Self.batchSize / 4) }
      try await cluster.restart(server)
      // The crashes take most of the time, so they get rarer as the log grows.
      for _ in 0...writeCount / (4 * Self.batchSize) {
        try await waitForFollowers()
        try writeBatch()
      }
      try await waitForFollowers()
      for status in cluster.statuses {
        guard let snapshot = status.snapshot else { continue }
        snapshotIndexes[status.server, default: []].insert(snapshot.lastIncludedIndex)
      }
    }
    if let server = servers.first(where: { snapshotIndexes[$0] == nil }) {
      throw missingSnapshot(on: server)
    }
    let minCompactions = snapshotIndexes.values.map(\.count).min() ?? 0
    reportPass(
      "\(writeCount) writes were acknowledged despite \(crashCount) crashes. Every log was "
        + "compacted at least \(minCompactions == 1 ? "once" : "\(minCompactions) times").")
  }

  /// Keeps writing until a server has a snapshot, or the leader has had to compact again.
  ///
  /// A leader that backs up one entry per heartbeat would take minutes to reach its snapshot, but
  /// the next compaction overtakes its `nextIndex`.
  private mutating func writeUntilSnapshot(on server: Int) throws {
    let progress = ProgressIndicator("writing …", console: console)
    defer { progress.end() }
    let limit: Int = writeCount + Self.maxWrites
    while writeCount < limit, cluster.status(of: server)?.snapshot == nil { try writeBatch() }
  }

  private func waitForSnapshot(on server: Int) async throws -> ServerStatus.Snapshot {
    let progress = ProgressIndicator("waiting for S\(server) …", console: console)
    defer { progress.end() }
    let deadline = ContinuousClock.now + Self.timeout
    while ContinuousClock.now < deadline {
      try cluster.checkForUnexpectedExit()
      if let snapshot = cluster.status(of: server)?.snapshot { return snapshot }
      try await Task.sleep(for: .milliseconds(20))
    }
    throw cluster.missedDeadline(
      "S\(server) needs entries that every other server has compacted, but it received no snapshot "
        + "within \(Self.timeoutDescription).",
      "A leader sends its snapshot to a follower that needs entries the leader has compacted.",
      "§7", expected: "a snapshot on S\(server)", actual: "no snapshot")
  }

  /// Checks each server's state machine by making that server the leader and reading every key.
  func readFromEachServer() async throws {
    for server in cluster.servers {
      try await makeLeader(server)
      try checkForLostWrites(
        "A snapshot includes the effects of every entry it replaces.", "§7",
        preface: "S\(server) is the leader. ")
    }
    reportPass("Each server took a turn as leader. \(noLossMessage)")
  }

  private func makeLeader(_ server: Int) async throws {
    // The server can't win until it has caught up, and each election would restart that.
    try await waitForFollowers()
    let deadline = ContinuousClock.now + Self.timeout
    while case let currentLeader = try await leader().server, currentLeader != server {
      guard ContinuousClock.now < deadline else {
        throw cluster.missedDeadline(
          "S\(server) started many elections but never won, although all servers are running.",
          "A server votes for a candidate whose log is at least as up to date as its own.",
          "§5.4.1", expected: "S\(server) is the leader", actual: "S\(currentLeader) is the leader")
      }
      // This fails if the server has just become leader, since leaders have no election timer.
      try? cluster.fireElectionTimer(server)
      try await Task.sleep(for: .milliseconds(50))
    }
  }
}
