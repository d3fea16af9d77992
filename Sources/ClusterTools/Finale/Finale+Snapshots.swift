internal import CLI
internal import Grading

/// Chapter 9's finale, in which a server starts after the entries it needs have been compacted.
extension Finale {
  /// The number of compactions to wait for. A server may take snapshots rarely, so after
  /// `maxWrites` writes one is enough.
  private static let targetCompactions = 10

  /// Starts the last server once all the others have compacted their logs.
  mutating func startLastServer() async throws {
    let last = cluster.plan.servers
    beginSection("S\(last) stays down while the others accept writes and crash in turn")
    try await compactLogsWithCrashes()
    let logs = cluster.statuses.map { ($0.snapshot?.lastIncludedIndex ?? 0, $0.lastIndex ?? 0) }
    let (compacted, total) = (logs.map(\.0).min() ?? 0, logs.map(\.1).max() ?? 0)
    reportPass(
      "Of \(total) entries, no log holds more than \(logs.map { $1 - $0 }.max() ?? 0). "
        + "Every server has compacted the first \(compacted).")

    beginSection("S\(last) starts for the first time, with an empty disk")
    try await cluster.restart(last)
    let snapshot = try await waitForSnapshot(on: last)
    reportPass(
      "S\(last) received a \(snapshot.bytes)-byte snapshot that replaces "
        + "\(snapshot.lastIncludedIndex) entries.")
  }

  /// Writes until every log has been compacted enough times, killing each server in turn.
  private mutating func compactLogsWithCrashes() async throws {
    let progress = ProgressIndicator("writing …", on: console)
    defer { progress.end() }
    let (servers, initialCount) = (cluster.running, writeCount)
    var writes: Int { writeCount - initialCount }
    // The snapshot indexes observed on each server.
    var snapshotIndexes: [Int: Set<Int>] = [:]
    var kills = 0
    while writes < Self.maxWrites,
      servers.contains(where: { snapshotIndexes[$0, default: []].count < Self.targetCompactions })
    {
      let server = servers[kills % servers.count]
      try await cluster.kill(server)
      kills += 1
      if cluster.running.count >= quorum { try writeBatch() }
      try await cluster.restart(server)
      try writeBatch()
      for status in cluster.statuses {
        guard let snapshot = status.snapshot else { continue }
        snapshotIndexes[status.server, default: []].insert(snapshot.lastIncludedIndex)
      }
    }
    if let server = servers.first(where: { snapshotIndexes[$0] == nil }) {
      throw cluster.violation(
        "S\(server) took no snapshot during \(writes) writes to \(Self.keyCount) keys, "
          + "so its log grows forever.",
        "Steps 9.3 and 9.5: `save` takes a snapshot whenever `isSnapshotDue` says one is needed.",
        "§7", expected: "at least one snapshot", actual: "no snapshot")
    }
    let fewest = snapshotIndexes.values.map(\.count).min() ?? 0
    reportPass(
      "\(writes) writes to \(Self.keyCount) keys were acknowledged despite \(kills) crashes. "
        + "Every log was compacted at least \(fewest) times.")
  }

  mutating func writeBatch() throws {
    for _ in 1...50 { try writeOnce(keyCount: Self.keyCount) }
  }

  private func waitForSnapshot(on server: Int) async throws -> ServerStatus.Snapshot {
    let progress = ProgressIndicator("waiting for S\(server) …", on: console)
    defer { progress.end() }
    let deadline = ContinuousClock.now + Self.timeout
    while ContinuousClock.now < deadline {
      try cluster.checkForUnexpectedExit()
      if let snapshot = cluster.status(of: server)?.snapshot { return snapshot }
      try await Task.sleep(for: .milliseconds(20))
    }
    throw cluster.violation(
      "S\(server) needs entries that every other server has compacted, but it received no snapshot "
        + "within \(Self.timeoutDescription).",
      "A leader sends its snapshot to a follower that needs entries the leader has compacted.",
      "§7", expected: "a snapshot on S\(server)", actual: "no snapshot")
  }

  /// Makes each server the leader in turn and reads every key, to check each one's state machine.
  func readFromEach() async throws {
    for server in cluster.servers {
      try await makeLeader(server)
      if let lost = try findLostWrite() {
        throw cluster.violation(
          "S\(server) is the leader. \(lost.summary)",
          "A snapshot includes the effects of every entry it replaces.", "§7",
          expected: lost.expected, actual: lost.actual)
      }
    }
    reportPass("Each server took a turn as leader. \(noLossMessage)")
  }

  private func makeLeader(_ server: Int) async throws {
    let deadline = ContinuousClock.now + Self.timeout
    while case let current = try await leader().server, current != server {
      guard ContinuousClock.now < deadline else {
        throw cluster.violation(
          "S\(server) started election after election with all servers running, but never won.",
          "A server whose log is as up to date as the others' gets their votes.", "§5.4.1",
          expected: "S\(server) is the leader", actual: "S\(current) is the leader")
      }
      // This fails if the server has just won, because a leader has no election timer.
      try? cluster.elect(server)
      try await Task.sleep(for: .milliseconds(50))
    }
  }
}
