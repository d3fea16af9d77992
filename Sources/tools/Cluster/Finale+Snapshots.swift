internal import Commands
internal import Lab

/// Servers whose logs are cut, and one that starts when its entries are in no log any more.
extension Finale {
  /// How often every log is to be cut. A server may find that a snapshot is rarely worth the work:
  /// after `mostWrites`, once is enough.
  private static let cuts = 10

  /// Starts the last server when all others have cut their logs.
  mutating func startLast() async throws {
    let last = fleet.plan.servers
    begin("S\(last) is not there yet. The others are killed in turn, and write on")
    try await cutLogs()
    let logs = fleet.statuses.map { ($0.snapshot?.lastIncludedIndex ?? 0, $0.lastIndex ?? 0) }
    let (lost, all) = (logs.map(\.0).min() ?? 0, logs.map(\.1).max() ?? 0)
    passed(
      "There have been \(all) entries, and no log has more than \(logs.map { $1 - $0 }.max() ?? 0) "
        + "of them. The first \(lost) are in no log any more.")

    begin("S\(last) starts for the first time, with an empty disk")
    try await fleet.restart(last)
    let snapshot = try await snapshot(of: last)
    passed(
      "S\(last) got a snapshot: \(snapshot.bytes) bytes in place of \(snapshot.lastIncludedIndex) "
        + "entries.")
  }

  /// Writes until every log has been cut often enough, and kills one server after the other.
  private mutating func cutLogs() async throws {
    let writing = Progress("writing …", on: screen)
    defer { writing.end() }
    let (present, first) = (fleet.running, attempts)
    /// Where each server's log has begun.
    var starts: [Int: Set<Int>] = [:]
    var kills = 0
    while attempts - first < Self.mostWrites,
      present.contains(where: { starts[$0, default: []].count < Self.cuts })
    {
      let server = present[kills % present.count]
      try await fleet.kill(server)
      kills += 1
      if fleet.running.count >= majority { try writeSome() }
      try await fleet.restart(server)
      try writeSome()
      for status in fleet.statuses {
        if let snapshot = status.snapshot {
          starts[status.server, default: []].insert(snapshot.lastIncludedIndex)
        }
      }
    }
    if let server = present.first(where: { starts[$0] == nil }) {
      throw fleet.breach(
        "\(attempts - first) writes to \(Self.keys) keys, and S\(server) has taken no snapshot: "
          + "its log grows for ever.",
        "Steps 9.3 and 9.5: `isSnapshotDue` says when a snapshot is worth the work, and `save` "
          + "takes it then.", "§7")
    }
    let least = starts.values.map(\.count).min() ?? 0
    passed(
      "\(attempts - first) writes to \(Self.keys) keys, each acknowledged, and \(kills) times a "
        + "server was killed. Every log has been cut \(least) times or more.")
  }

  mutating func writeSome() throws {
    for _ in 1...50 { try writeOnce(to: Self.keys) }
  }

  /// Waits until the server has a snapshot.
  private func snapshot(of server: Int) async throws -> NodeStatus.Snapshot {
    let waiting = Progress("waiting for S\(server) …", on: screen)
    defer { waiting.end() }
    let deadline = ContinuousClock.now + Self.patience
    while ContinuousClock.now < deadline {
      try fleet.checkThatAllRun()
      if let snapshot = fleet.status(of: server)?.snapshot { return snapshot }
      try await Task.sleep(for: .milliseconds(20))
    }
    throw fleet.breach(
      "S\(server) has run for \(Messages.describe(Self.patience)), and has no snapshot. The first "
        + "entries that it lacks are in no log any more.",
      "A leader sends its snapshot to a follower that lacks what the leader's log has no longer.",
      "§7")
  }

  /// Has each server lead, and reads everything: what a leader answers comes from its own store.
  func readFromEach() async throws {
    for server in fleet.servers {
      try await lead(server)
      if let happened = try findLost() {
        throw fleet.breach(
          "S\(server) leads. \(happened)",
          "A snapshot has all that the entries before it have led to.", "§7")
      }
    }
    passed("Each server has led in turn. \(allIsThere)")
  }

  private func lead(_ server: Int) async throws {
    let deadline = ContinuousClock.now + Self.patience
    while try await leader().server != server {
      guard ContinuousClock.now < deadline else {
        throw fleet.breach(
          "All servers run, and S\(server) stood for election again and again, and never won.",
          "A server whose log is as up to date as the others' gets their votes.", "§5.4.1")
      }
      // It has no election timer where it has just won.
      try? fleet.elect(server)
      try await Task.sleep(for: .milliseconds(50))
    }
  }
}
