internal import CLI
internal import Grading

/// Servers whose logs are cut, and one that starts when its entries are in no log any more.
extension Finale {
  /// How often every log is to be cut. A server may find that a snapshot is rarely worth the work:
  /// after `mostWrites`, once is enough.
  private static let targetCompactions = 10

  /// Starts the last server when all others have cut their logs.
  mutating func startLastServer() async throws {
    let last = cluster.plan.servers
    beginSection("S\(last) is not there yet. The others are killed in turn, and write on")
    try await compactLogsWithCrashes()
    let logs = cluster.statuses.map { ($0.snapshot?.lastIncludedIndex ?? 0, $0.lastIndex ?? 0) }
    let (lost, all) = (logs.map(\.0).min() ?? 0, logs.map(\.1).max() ?? 0)
    reportPass(
      "There have been \(all) entries, and no log has more than \(logs.map { $1 - $0 }.max() ?? 0) "
        + "of them. The first \(lost) are in no log any more.")

    beginSection("S\(last) starts for the first time, with an empty disk")
    try await cluster.restart(last)
    let snapshot = try await waitForSnapshot(on: last)
    reportPass(
      "S\(last) got a snapshot: \(snapshot.bytes) bytes in place of \(snapshot.lastIncludedIndex) "
        + "entries.")
  }

  /// Writes until every log has been cut often enough, and kills one server after the other.
  private mutating func compactLogsWithCrashes() async throws {
    let writing = ProgressIndicator("writing …", on: console)
    defer { writing.end() }
    let (present, first) = (cluster.running, writeCount)
    /// Where each server's log has begun.
    var starts: [Int: Set<Int>] = [:]
    var kills = 0
    while writeCount - first < Self.maxWrites,
      present.contains(where: { starts[$0, default: []].count < Self.targetCompactions })
    {
      let server = present[kills % present.count]
      try await cluster.kill(server)
      kills += 1
      if cluster.running.count >= quorum { try writeBatch() }
      try await cluster.restart(server)
      try writeBatch()
      for status in cluster.statuses {
        if let snapshot = status.snapshot {
          starts[status.server, default: []].insert(snapshot.lastIncludedIndex)
        }
      }
    }
    if let server = present.first(where: { starts[$0] == nil }) {
      throw cluster.violation(
        "\(writeCount - first) writes to \(Self.keyCount) keys, and S\(server) has taken no snapshot: "
          + "its log grows for ever.",
        "Steps 9.3 and 9.5: `isSnapshotDue` says when a snapshot is worth the work, and `save` "
          + "takes it then.", "§7")
    }
    let least = starts.values.map(\.count).min() ?? 0
    reportPass(
      "\(writeCount - first) writes to \(Self.keyCount) keys, each acknowledged, and \(kills) times a "
        + "server was killed. Every log has been cut \(least) times or more.")
  }

  mutating func writeBatch() throws {
    for _ in 1...50 { try writeOnce(keyCount: Self.keyCount) }
  }

  /// Waits until the server has a snapshot.
  private func waitForSnapshot(on server: Int) async throws -> NodeStatus.Snapshot {
    let waiting = ProgressIndicator("waiting for S\(server) …", on: console)
    defer { waiting.end() }
    let deadline = ContinuousClock.now + Self.timeout
    while ContinuousClock.now < deadline {
      try cluster.checkForUnexpectedExit()
      if let snapshot = cluster.status(of: server)?.snapshot { return snapshot }
      try await Task.sleep(for: .milliseconds(20))
    }
    throw cluster.violation(
      "S\(server) has run for \(ResultFormatter.describe(Self.timeout)), and has no snapshot. The first "
        + "entries that it lacks are in no log any more.",
      "A leader sends its snapshot to a follower that lacks what the leader's log has no longer.",
      "§7")
  }

  /// Has each server lead, and reads everything: what a leader answers comes from its own store.
  func readFromEach() async throws {
    for server in cluster.servers {
      try await makeLeader(server)
      if let happened = try findLostWrite() {
        throw cluster.violation(
          "S\(server) leads. \(happened)",
          "A snapshot has all that the entries before it have led to.", "§7")
      }
    }
    reportPass("Each server has led in turn. \(noLossMessage)")
  }

  private func makeLeader(_ server: Int) async throws {
    let deadline = ContinuousClock.now + Self.timeout
    while try await leader().server != server {
      guard ContinuousClock.now < deadline else {
        throw cluster.violation(
          "All servers run, and S\(server) stood for election again and again, and never won.",
          "A server whose log is as up to date as the others' gets their votes.", "§5.4.1")
      }
      // It has no election timer where it has just won.
      try? cluster.elect(server)
      try await Task.sleep(for: .milliseconds(50))
    }
  }
}
